// SPDX-License-Identifier: MPL-2.0

// Package files embeds the files that describe the brokers: Compose files, Maven projects and
// logging configurations. With them, the test brokers start from any directory.
package files

import "embed"

// Files are the Compose files, the logging configurations, a POM file for each major Kafka version,
// and the Maven projects of the plug-ins.
//
//go:embed compose.yaml compose.policy.yaml pom.xml pom-2.xml pom-3.xml log4j2.yaml log4j.properties policy/pom.xml policy/src
//go:embed storage/pom.xml storage/src
var Files embed.FS
