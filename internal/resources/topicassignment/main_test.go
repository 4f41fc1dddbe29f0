// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// own is the cluster of this package's tests, which move replicas and stop brokers: five brokers in
// three racks, two of which have two brokers. A test runs in parallel only if it leaves the brokers
// and their rates alone, and does not depend on the reassignments of other topics.
var own = testbed.PackageCluster{Options: testbed.Options{Brokers: 5}, Prepare: limitThrottled}

// limitThrottled gives every broker a rate that is too low to copy a few megabytes during a test.
// It applies only to topics that hold has throttled.
func limitThrottled(c *testbed.Cluster) error {
	client, err := c.NewClient()
	if err != nil {
		return err
	}
	defer client.Close()
	rate := "1000"
	changes := []kadm.AlterConfig{
		{Name: "leader.replication.throttled.rate", Value: &rate},
		{Name: "follower.replication.throttled.rate", Value: &rate},
	}
	var ids []int32
	for _, b := range c.Brokers() {
		ids = append(ids, int32(b.ID))
	}
	answers, err := kadm.NewClient(client).AlterBrokerConfigs(context.Background(), changes, ids...)
	if err != nil {
		return err
	}
	for _, answer := range answers {
		if answer.Err != nil {
			return fmt.Errorf("set the rates of broker %s: %w", answer.Name, answer.Err)
		}
	}
	return nil
}

func TestMain(m *testing.M) { own.Main(m) }
