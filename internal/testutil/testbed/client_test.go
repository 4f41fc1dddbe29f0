// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
)

// checkClientLeavesStoppedBroker stops broker 2 of a cluster whose ports stay open, behind a proxy or in Docker.
func checkClientLeavesStoppedBroker(t *testing.T, c *Cluster) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), startTimeout)
	defer cancel()

	var admin *kadm.Client
	if err := poll(ctx, func() error { // with KRaft, each answer names a random broker as the controller
		admin = c.Admin(t)
		metadata, err := admin.BrokerMetadata(ctx)
		if err == nil && metadata.Controller != 2 {
			err = fmt.Errorf("the controller is %d", metadata.Controller)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}

	c.TakeDown(t, 2)

	if _, err := admin.DeleteTopic(ctx, UniqueName(t)); !errors.Is(err, kerr.UnknownTopicOrPartition) {
		t.Errorf("A client that knew broker 2 as the controller got %v, want the answer of a running broker", err)
	}
	for range 10 { // a client starts at a random seed
		if _, err := c.Admin(t).BrokerMetadata(ctx); err != nil {
			t.Fatalf("A new client got %v", err)
		}
	}
}
