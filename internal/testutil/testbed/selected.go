// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"cmp"
	"os"
	"strings"
)

// zooKeeperSuffix follows the version in [EnvVersion] if the mode is ZooKeeper.
const zooKeeperSuffix = "-" + string(ZooKeeper)

// Selected returns the Kafka that the tests run on: that of [EnvVersion], or else [DefaultVersion] with KRaft.
func Selected() (version string, mode Mode) {
	version, hasZooKeeper := strings.CutSuffix(cmp.Or(os.Getenv(EnvVersion), DefaultVersion), zooKeeperSuffix)
	if hasZooKeeper {
		return version, ZooKeeper
	}
	return version, KRaft
}

// selection returns the value of [EnvVersion] that selects the Kafka of the options.
func (o Options) selection() string {
	if o.Mode == ZooKeeper {
		return o.Version + zooKeeperSuffix
	}
	return o.Version
}

// orSelected gives options without a version the [Selected] Kafka.
func (o Options) orSelected() Options {
	if o.Version != "" {
		return o
	}

	version, mode := Selected()
	o.Version, o.Mode = version, cmp.Or(o.Mode, mode)
	if o.Mode == ZooKeeper {
		o.SeparateControllers = false // ZooKeeper is the node that outlives the brokers
	}
	return o
}
