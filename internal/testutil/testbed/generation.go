// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"fmt"
	"strconv"
	"strings"
)

// Mode is KRaft or ZooKeeper.
type Mode string

// The modes. Kafka up to 3.9 supports ZooKeeper. KRaft needs Kafka 3.0 or later here.
const (
	KRaft     Mode = "kraft"
	ZooKeeper Mode = "zookeeper"
)

// generation has the differences in running a server between Kafka's major versions.
type generation struct {
	pom       string // POM file of its JAR files, in files/
	logConfig string // logging configuration, in files/
	logFlag   string // JVM flag for logConfig, without the path
}

var generations = map[int]generation{
	2: {"pom-2.xml", "log4j.properties", "-Dlog4j.configuration=file:"},
	3: {"pom-3.xml", "log4j.properties", "-Dlog4j.configuration=file:"},
	4: {"pom.xml", "log4j2.yaml", "-Dlog4j2.configurationFile="},
}

// generationOf returns the generation of a version that checkVersion accepted.
func generationOf(version string) generation {
	major, _, _ := parseVersion(version)
	return generations[min(major, 4)]
}

// parseVersion returns the major and minor number of a version.
func parseVersion(version string) (major, minor int, ok bool) {
	first, rest, _ := strings.Cut(version, ".")
	second, _, _ := strings.Cut(rest, ".")
	major, majorErr := strconv.Atoi(first)
	minor, minorErr := strconv.Atoi(second)
	return major, minor, majorErr == nil && minorErr == nil
}

// checkVersion returns an error for versions that this package cannot run in the mode.
func (o Options) checkVersion() error {
	major, _, ok := parseVersion(o.Version)
	switch {
	case !ok || major < 2:
		return fmt.Errorf("the test bed runs Kafka 2.0 and later, not %q", o.Version)
	case o.Mode == KRaft && major < 3:
		return fmt.Errorf("the test bed runs Kafka %s with Options.Mode %q only: it has no KRaft", o.Version, ZooKeeper)
	case o.Mode == ZooKeeper && major >= 4:
		return fmt.Errorf("the test bed cannot run Kafka %s with Options.Mode %q: Kafka 4.0 dropped it", o.Version, ZooKeeper)
	case o.Mode == ZooKeeper && o.SeparateControllers:
		return fmt.Errorf("with Options.Mode %q one of the brokers is the controller, and none is separate", ZooKeeper)
	case o.Mode != KRaft && o.Mode != ZooKeeper:
		return fmt.Errorf("the test bed has no Options.Mode %q, only %q and %q", o.Mode, KRaft, ZooKeeper)
	}
	return nil
}
