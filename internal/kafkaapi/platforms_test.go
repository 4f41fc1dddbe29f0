// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"errors"
	"slices"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/fakebroker"
)

func TestConfluentServerCountsAsKRaft(t *testing.T) {
	for name, tt := range map[string]struct {
		feature               string
		level                 int16
		lacks                 []kmsg.Key
		kRaft, hasConstraints bool
	}{
		"Confluent Server":       {feature: "confluent.metadata.version", level: 130, kRaft: true, hasConstraints: true},
		"the lowest level":       {feature: "confluent.metadata.version", level: 1, kRaft: true, hasConstraints: true},
		"without DescribeQuorum": {feature: "confluent.metadata.version", level: 130, lacks: []kmsg.Key{kmsg.DescribeQuorum}},
		"not finalized":          {feature: "confluent.metadata.version"},
		"Apache Kafka":           {feature: "metadata.version", level: 27, kRaft: true},
	} {
		t.Run(name, func(t *testing.T) {
			release := kversion.V4_1_0()
			release.SetMaxKeyVersion(int16(kmsg.DescribeQuorum), 0)
			c, fake := fakeClient(t, kfake.NumBrokers(1))
			fakebroker.Offer(fake, release, fakebroker.Without(append(tt.lacks, kmsg.LeaderAndISR)...), func(r *kmsg.ApiVersionsResponse) {
				r.FinalizedFeatures = []kmsg.ApiVersionsResponseFinalizedFeature{{Name: tt.feature, MaxVersionLevel: tt.level}}
			})

			_, err := c.ValidateTopic(t.Context(), NewTopic{Name: "orders"})
			if errors.Is(err, ErrNotValidated) == tt.kRaft || c.ValidatesBrokerConfigs(t.Context()) != tt.kRaft {
				t.Errorf("The validation returns %v, and that of brokers %t", err, c.ValidatesBrokerConfigs(t.Context()))
			}
			if got := c.Abilities(); got.HasKRaft != tt.kRaft || got.HasConstraints != tt.hasConstraints {
				t.Errorf("The abilities are %+v", got)
			}
			if tt.kRaft && !c.ACLDialect().IgnoresRanges {
				t.Error("The level counts as a metadata.version of Kafka 4.4")
			}
		})
	}
}

func TestClustersThatOverestimateWithoutCopies(t *testing.T) {
	for name, tt := range map[string]struct {
		fetch int16
		// level is that of metadata.version, 0 for a cluster with ZooKeeper.
		level int16
		want  bool
	}{
		"Kafka 3.8":                {fetch: 16, level: 20},
		"Kafka 3.9 with ZooKeeper": {fetch: 17},
		"Kafka 3.9":                {fetch: 17, level: 21, want: true},
		"4.4-IV0":                  {fetch: 18, level: 31, want: true},
		"4.4-IV1":                  {fetch: 18, level: 32},
	} {
		t.Run(name, func(t *testing.T) {
			release, lacks := kversion.V4_1_0(), kmsg.LeaderAndISR
			release.SetMaxKeyVersion(int16(kmsg.DescribeQuorum), 0)
			release.SetMaxKeyVersion(int16(kmsg.LeaderAndISR), 0)
			release.SetMaxKeyVersion(int16(kmsg.Fetch), tt.fetch)
			features := []kmsg.ApiVersionsResponseFinalizedFeature{{Name: "metadata.version", MaxVersionLevel: tt.level}}
			if tt.level == 0 {
				lacks, features = kmsg.DescribeQuorum, nil
			}

			c, fake := fakeClient(t, kfake.NumBrokers(1))
			fakebroker.Offer(fake, release, fakebroker.Without(lacks), func(r *kmsg.ApiVersionsResponse) { r.FinalizedFeatures = features })
			if _, err := c.Cluster(t.Context()); err != nil {
				t.Fatal(err)
			}

			if got := c.ConfigDialect(); got.OverestimatesWithoutCopies != tt.want || got.HasZooKeeper != (tt.level == 0) {
				t.Errorf("The dialect is %+v", got)
			}
		})
	}
}

// askedVersions makes a fake offer ApiVersions from oldest to newest. The result returns the versions that clients have sent.
func askedVersions(fake *kfake.Cluster, oldest, newest int16) func() []int16 {
	var mu sync.Mutex
	var asked []int16
	fakebroker.Offer(fake, kversion.V3_9_0(), func(r *kmsg.ApiVersionsResponse) {
		mu.Lock()
		defer mu.Unlock()
		asked = append(asked, r.Version)

		own := kmsg.ApiVersionsResponseApiKey{ApiKey: int16(kmsg.ApiVersions), MinVersion: oldest, MaxVersion: newest}
		fakebroker.Without(kmsg.ApiVersions)(r)
		if r.Version > newest {
			r.Version, r.ErrorCode, r.ApiKeys = 0, kerr.UnsupportedVersion.Code, nil
		}
		r.ApiKeys = append(r.ApiKeys, own)
	})

	return func() []int16 {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(asked)
	}
}

func TestOnlyTheFirstRequestMayHaveAVersionThatIsNotOffered(t *testing.T) {
	for name, tt := range map[string]struct {
		oldest, newest int16
		logsIn         bool
	}{
		"Kafka 3.9":                     {oldest: 0, newest: 4, logsIn: true},
		"no old versions":               {oldest: 2, newest: 3, logsIn: true},
		"neither old nor new":           {oldest: 1, newest: 2, logsIn: true},
		"neither old nor new, no login": {oldest: 1, newest: 2},
	} {
		t.Run(name, func(t *testing.T) {
			options, opts := []kfake.Opt{kfake.NumBrokers(1)}, Options{}
			if tt.logsIn {
				options = append(options, kfake.EnableSASL(), kfake.Superuser("PLAIN", "terraform", "password"))
				opts.SASL = password(MechanismPlain, "terraform", "password")
			}
			fake := newFake(t, options...)
			asked := askedVersions(fake, tt.oldest, tt.newest)

			opts.BootstrapServers = fake.ListenAddrs()
			if _, err := newTestClient(t, opts).AllReassignments(t.Context()); err != nil { // a frame
				t.Fatal(err)
			}

			const first = 3
			isWrong := func(v int16) bool { return v > first || v < tt.oldest }
			if got := asked(); got[0] != first || slices.ContainsFunc(got, isWrong) {
				t.Errorf("The client has sent the versions %v", got)
			}
		})
	}
}

func TestRequestsOfKafka4WorkAfterALogin(t *testing.T) {
	fake := newFake(t, kfake.NumBrokers(1), kfake.EnableSASL(), kfake.Superuser("PLAIN", "terraform", "password"))
	c := newTestClient(t, Options{
		BootstrapServers: fake.ListenAddrs(), SASL: password(MechanismPlain, "terraform", "password"),
	})

	if _, complete, err := c.RegisteredBrokers(t.Context()); err != nil || !complete {
		t.Errorf("Version 2 of DescribeCluster has not listed all brokers: %v", err)
	}
}

func TestTopicWithoutCountsFailsAloneIfThereAreNoDefaults(t *testing.T) {
	c, fake := fakeClient(t, kfake.NumBrokers(1))
	fakebroker.Offer(fake, kversion.V2_3_0(), fakebroker.Without(kmsg.DescribeConfigs))

	errs := c.creationWriter().run(t.Context(), []creation{
		{Name: "without", Partitions: 1, inherited: new([]string)},
		{Name: "with", Partitions: 1, ReplicationFactor: 1, inherited: new([]string)},
	})
	if !errors.Is(errs[0], ErrNoDefaultCounts) || errs[1] != nil {
		t.Errorf("The errors are %v", errs)
	}
	if names, err := c.TopicNames(t.Context()); err != nil || !slices.Equal(names, []string{"with"}) {
		t.Errorf("The topics are %v (%v)", names, err)
	}
}

func TestClusterWithoutCreateTopicsNeedsNoCounts(t *testing.T) {
	c, fake := fakeClient(t, kfake.NumBrokers(1))
	fakebroker.Offer(fake, kversion.V2_3_0(), fakebroker.Without(kmsg.DescribeConfigs, kmsg.CreateTopics))

	if _, err := c.CreateTopic(t.Context(), NewTopic{Name: "orders"}); !errors.Is(err, ErrUnsupported) {
		t.Errorf("The error is %v", err)
	}
}
