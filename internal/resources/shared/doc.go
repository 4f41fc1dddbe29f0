// SPDX-License-Identifier: MPL-2.0

// Package shared has the helpers for the plugin framework that resources, data sources and actions have in common.
//
//	object.go      Object: the life cycle of a resource that stands for one object, such as an ACL
//	datasource.go  DataSource: the common parts of all data sources
//	list.go        List: a list resource, which finds objects for terraform query
//	owner.go       tells planned resources of one type apart
//	state.go       private state, imports, and the state that other providers wrote
//	refreshed.go   the state of a destroyed resource as its plan has refreshed it
//	timeouts.go    the timeouts block, and the time that a write gets after an interrupt
//	validators.go  validators of attributes
package shared
