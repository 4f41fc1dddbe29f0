// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"context"
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// With eligible leader replicas, Kafka sets min.insync.replicas on the cluster default (KIP-966).
func TestMinInsyncReplicasOfKafkaStays(t *testing.T) {
	testbed.Needs(t, testbed.EligibleLeaders)
	h := newHarness(t)
	r := h.Resource(typeName)
	for _, config := range []any{nil, configs{"log.segment.delete.delay.ms": "86400000"}, configs{"log.segment.delete.delay.ms": "3600000"}, configs{}} {
		h.Apply(r, ofDefault(config)).None(t)
		h.Empty(r, ofDefault(config))
	}
	h.Destroy(r).None(t)
	h.ExpectConfigs(acctest.ClusterDefault, configs{minInSyncReplicas: "1"})
}

// The plan warns that the value stays when it is no longer declared, and the apply succeeds.
func TestDeclaredMinInsyncReplicasCannotBeReset(t *testing.T) {
	testbed.Needs(t, testbed.EligibleLeaders)
	h := newHarness(t)
	with, without := ofDefault(configs{minInSyncReplicas: "2", "log.segment.delete.delay.ms": "86400000"}), ofDefault(configs{"log.segment.delete.delay.ms": "86400000"})
	r := h.Resource(typeName)
	h.Apply(r, with).OneWarning(t).Expect(t, "will be overwritten", minInSyncReplicas+` (now "1")`)
	h.ExpectConfigs(acctest.ClusterDefault, configs{minInSyncReplicas: "2", "log.segment.delete.delay.ms": "86400000"})
	h.Empty(r, with)
	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{minInSyncReplicas: "3"})
	h.Plan(r, with).Expect(t, acctest.Update, "config", with["config"])
	h.Requests.Reset()
	h.Apply(r, with).None(t)
	h.ExpectWrite(acctest.ClusterDefault, acctest.Change{minInSyncReplicas: "2"})

	h.Requests.Reset()
	p := h.Plan(r, without)
	p.Expect(t, acctest.Update, "config", without["config"])
	p.Diagnostics.OneWarning(t).Expect(t, "Some configs of the cluster default cannot be reset", minInSyncReplicas)
	h.ApplyPlan(p).NoErrors(t)
	h.ExpectNoWrites()
	h.Empty(r, without)
	h.ExpectConfigs(acctest.ClusterDefault, configs{minInSyncReplicas: "2", "log.segment.delete.delay.ms": "86400000"})
	h.Destroy(r).None(t)

	r = h.Resource(typeName)
	h.Apply(r, with).None(t)
	h.Requests.Reset()
	p = h.Plan(r, nil)
	p.Diagnostics.OneWarning(t).Expect(t, "Some configs of the cluster default cannot be reset", minInSyncReplicas)
	h.ApplyPlan(p).NoErrors(t)
	h.ExpectWrite(acctest.ClusterDefault, acctest.Change{"log.segment.delete.delay.ms": nil})
	h.ExpectConfigs(acctest.ClusterDefault, configs{minInSyncReplicas: "2"})
}

// Without the feature, min.insync.replicas is a config like any other.
func TestMinInsyncReplicasWithoutEligibleLeaderReplicas(t *testing.T) {
	testbed.Needs(t, testbed.EligibleLeaders)
	cluster := testbed.Own(t, testbed.Options{Brokers: 1})
	h := newHarnessOn(t, cluster)
	h.disableFeature("eligible.leader.replicas.version")
	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{minInSyncReplicas: nil})
	with, without := ofDefault(configs{minInSyncReplicas: "2", "log.segment.delete.delay.ms": "86400000"}), ofDefault(configs{"log.segment.delete.delay.ms": "86400000"})
	r := h.Resource(typeName)
	for _, config := range []values{without, with, without} {
		h.Apply(r, config).None(t)
		h.Empty(r, config)
		h.ExpectConfigs(acctest.ClusterDefault, config["config"].(configs))
	}
	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{minInSyncReplicas: "3"})
	h.Plan(r, without).Expect(t, acctest.Update, "config", without["config"])
	r.ExpectState(t, "config", configs{minInSyncReplicas: "3", "log.segment.delete.delay.ms": "86400000"})
	h.Apply(r, without).None(t)
	h.ExpectConfigs(acctest.ClusterDefault, configs{"log.segment.delete.delay.ms": "86400000"})
	h.Apply(r, with)
	h.Destroy(r).None(t)
	h.ExpectConfigs(acctest.ClusterDefault, configs{})
	broker := h.Resource(typeName)
	h.Apply(broker, ofBroker(1, configs{minInSyncReplicas: "2"})).None(t)
	h.Destroy(broker).None(t)
}

// disableFeature sets the level of a feature to 0 and returns when the broker shows it.
func (h harness) disableFeature(feature string) {
	h.t.Helper()
	request := kmsg.NewPtrUpdateFeaturesRequest()
	update := kmsg.NewUpdateFeaturesRequestFeatureUpdate()
	const safeDowngrade = 2
	update.Feature, update.MaxVersionLevel, update.UpgradeType = feature, 0, safeDowngrade
	request.FeatureUpdates, request.TimeoutMillis = append(request.FeatureUpdates, update), 30000
	response, err := request.RequestWith(h.t.Context(), h.Client)
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	if err != nil {
		h.t.Fatalf("Disable %s: %v", feature, err)
	}
	for _, result := range response.Results {
		if err := kerr.ErrorForCode(result.ErrorCode); err != nil {
			h.t.Fatalf("Disable %s: %v", feature, err)
		}
	}
	h.WaitFor(feature+" to be off", func(ctx context.Context) error {
		versions := kmsg.NewPtrApiVersionsRequest()
		versions.ClientSoftwareName, versions.ClientSoftwareVersion = "test", "1"
		answer, err := versions.RequestWith(ctx, h.Client)
		if err != nil {
			return err
		}
		for _, finalized := range answer.FinalizedFeatures {
			if finalized.Name == feature && finalized.MaxVersionLevel > 0 {
				return errors.New("it is on")
			}
		}
		return nil
	})
}
