// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestWritesOfAUserTakeTurnsWithZooKeeper(t *testing.T) {
	testbed.Needs(t, testbed.UserNodes)
	recorder := testbed.Record(t, testbed.Shared(t))
	c := newTestClient(t, Options{BootstrapServers: recorder.BootstrapServers()})
	credential := ScramCredential{User: testbed.UniqueName(t), Mechanism: MechanismScramSHA256}
	entity := QuotaEntity{User: credential.User}
	t.Cleanup(func() {
		_ = c.DeleteScramCredential(context.Background(), credential)
		_ = c.AlterQuotas(context.Background(), QuotaChange{Entity: entity, Remove: []string{"producer_byte_rate"}}, false)
	})

	// A slow response gives the other write the time to overlap, however fast this machine is.
	var unanswered atomic.Int32
	defer recorder.Intercept(func(q testbed.Request) testbed.Verdict {
		if !q.IsWrite() {
			return testbed.Forward()
		}
		if unanswered.Add(1) > 1 {
			t.Errorf("%s overlaps with another write", q)
		}
		return testbed.EditAnswer(func(kmsg.Response) {
			time.Sleep(500 * time.Millisecond)
			unanswered.Add(-1)
		})
	})()

	var both sync.WaitGroup
	var ofCredential, ofQuota error
	both.Go(func() { ofCredential = c.SetScramCredential(t.Context(), credential, 4096, "canary-password") })
	both.Go(func() {
		ofQuota = c.AlterQuotas(t.Context(), QuotaChange{Entity: entity, Set: Quotas{"producer_byte_rate": 1e6}}, false)
	})
	both.Wait()

	if err := errors.Join(ofCredential, ofQuota); err != nil || len(recorder.Writes()) != 2 {
		t.Errorf("The writes gave %v:\n%s", err, recorder)
	}
}
