// SPDX-License-Identifier: MPL-2.0

// Package provider is the provider block: it reads the attributes and their environment variables,
// and hands the client and the settings to the resources.
//
//	provider.go          the provider, and the lists of its resources, data sources, functions and actions
//	schema.go            the schema of the provider block
//	values.go            the value of an attribute: from the block, or else from its environment variable
//	settings.go          the values together: options of the client, settings of the resources
//	security.go          the tls and sasl attributes
//	oauth.go             the options of OAUTHBEARER
//	bootstrap.go         the forms of bootstrap_servers
//	oldstyle.go          translates the flat attributes and the variables of Mongey/kafka and armitageee/kafka
//	oldstyle_schema.go   their types and descriptions
//	validators.go        checks of single values, and the framework's errors about integers
//	server.go            the server in front of terraform-plugin-framework, and why it is needed
//	ballast.go           makes garbage collections rarer
//	client.go            a client from the environment variables alone, for the status command
//	blocks.go            finds the provider blocks of a directory, which the commands do not read
//	list.go              terraform query: reads the objects that a list resource has found
//	generate.go          corrects the configuration that Terraform generates for an imported resource
//	failedconnection.go  reports a failed connection once, not once for each resource
package provider
