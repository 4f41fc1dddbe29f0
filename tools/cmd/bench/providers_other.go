// SPDX-License-Identifier: MPL-2.0

//go:build !linux

package main

// watchProviders returns nothing on systems without /proc.
func watchProviders(int) (taken func() providers) { return func() providers { return providers{} } }
