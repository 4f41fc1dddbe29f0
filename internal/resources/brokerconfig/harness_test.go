// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"cmp"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	typeName          = "kafka_broker_config"
	minInSyncReplicas = "min.insync.replicas"
)

type (
	configs = map[string]string
	values  = acctest.Values
)

// ofBroker returns the configuration of one broker. config is a map of any kind.
func ofBroker(id int, config any) values { return values{"broker_id": id, "config": config} }

// ofDefault returns the configuration of the cluster default.
func ofDefault(config any) values { return values{"cluster_default": true, "config": config} }

// declare returns the configuration of an entity.
func declare(entity acctest.Entity, config any) values {
	if entity == acctest.ClusterDefault {
		return ofDefault(config)
	}
	return ofBroker(int(entity.Name[0]-'0'), config)
}

// objectOf returns the name of an entity in accept_risks.
func objectOf(entity acctest.Entity) string { return "broker/" + cmp.Or(entity.Name, "default") }

// harness is an acctest.Harness with steps for broker configs.
type harness struct {
	*acctest.Harness
	t testing.TB
}

// newHarness returns a harness for the cluster of this package, without dynamic broker configs.
func newHarness(t testing.TB) harness {
	t.Helper()
	return newHarnessOn(t, own.Cluster(t))
}

func newHarnessOn(t testing.TB, cluster *testbed.Cluster) harness {
	t.Helper()
	h := harness{acctest.NewHarness(t, cluster), t}
	h.ResetBrokerConfigs()
	return h
}

// withoutTopics hides all topics from the provider. An unknown map may have any config, and other tests leave records
// in internal topics.
func (h harness) withoutTopics() harness {
	h.Requests.Imitate(testbed.OnlyTopics(testbed.UniqueName(h.t)))
	return h
}

// validations returns the requests that test whether the cluster supports validate_only, and all
// other validations.
func (h harness) validations() (probes, others []testbed.Request) {
	for _, request := range h.Requests.Validations() {
		body, ok := request.Body.(*kmsg.IncrementalAlterConfigsRequest)
		if ok && len(body.Resources) == 1 && len(body.Resources[0].Configs) == 1 && isProbe(body.Resources[0].Configs[0].Name) {
			probes = append(probes, request)
		} else {
			others = append(others, request)
		}
	}
	return probes, others
}

func isProbe(key string) bool { return strings.HasPrefix(key, "terraform.provider.kafka.probe.") }
