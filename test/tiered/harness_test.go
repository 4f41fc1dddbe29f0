// SPDX-License-Identifier: MPL-2.0

package tiered_test

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

type (
	values  = acctest.Values
	configs = map[string]string
)

const (
	day      = 24 * time.Hour
	mebibyte = 1 << 20
)

var brokers = testbed.PackageCluster{Options: testbed.Options{Brokers: 2, Tiered: true}}

func TestMain(m *testing.M) { brokers.Main(m) }

var (
	plain = configs{"segment.bytes": "1048576"}
	// tiered keeps one or two segments on the brokers' disks.
	tiered = with(plain, configs{"remote.storage.enable": "true", "local.retention.bytes": "1048576"})
	// remote keeps no record there.
	remote = configs{"remote.storage.enable": "true", "local.retention.ms": "1000"}
)

func with(base, more configs) configs {
	all := maps.Clone(base)
	maps.Copy(all, more)
	return all
}

// harness is a provider that sees only the topics of its test, and also fails on all unchecked risks.
type harness struct {
	*acctest.Harness
	t      *testing.T
	prefix string
}

func newHarness(t *testing.T) harness {
	t.Helper()
	// Tiered storage differs most between versions, so make test has it on all but the default one.
	if version, _ := testbed.Selected(); version == testbed.DefaultVersion {
		testbed.Slow(t, "it needs brokers with tiered storage")
	}

	h := harness{Harness: acctest.NewHarness(t, brokers.Cluster(t)), t: t, prefix: testbed.UniqueName(t) + "."}
	h.Requests.Imitate(testbed.OnlyTopics(h.prefix))
	h.Provider["fail_on_risks"] = strings.Split(cli.AllRisks, ",")
	return h
}

// topic is a kafka_topic with one partition on broker 1.
type topic struct {
	name     string
	resource *acctest.Resource
	config   values
	configs  configs
}

// create returns a new topic, which stays until the cluster ends.
func (h harness) create(name string, own configs) topic {
	h.t.Helper()
	config := values{
		"name": h.prefix + name, "partitions": 1, "replication_factor": 1, "placement": values{"brokers": []any{1}},
		"config": own, "deletion_protection": false,
	}
	t := topic{name: h.prefix + name, resource: h.Create("kafka_topic", config), config: config, configs: own}
	h.Cluster.WaitTopic(h.t, t.name, 1)
	return t
}

// with returns the configuration with more configs.
func (t topic) with(more configs) values { return t.config.With("config", with(t.configs, more)) }
