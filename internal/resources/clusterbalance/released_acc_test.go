// SPDX-License-Identifier: MPL-2.0

package clusterbalance_test

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// openReleasedState uses the state files that tools/record-state.sh has recorded. The plan of the settled one is empty.
// With the other one, an apply finishes the reassignment that was interrupted, and removes its throttle.
func openReleasedState(h harness, w *cli.Workspace, release string) {
	topic := h.prefix + "events"
	h.Cluster.CreateTopicOn(h.t, topic, []int32{1}, []int32{2}, []int32{3})
	h.Cluster.Produce(h.t, topic, 3, partitionBytes)

	// With another rate than the recorded one, only private state shows that the provider set the throttle.
	reassignment := fmt.Sprintf("reassignment = { throttle_bytes_per_second = %d }", fast)
	w.Write("provider.tf", cli.ProviderBlock(h.Requests.BootstrapServers(), reassignment))
	w.Write("main.tf", h.releasedFile(release, "main.tf"))

	w.Write("terraform.tfstate", h.releasedFile(release, "settled.json"))
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
	h.ExpectNoWrites()

	h.moveWithThrottle(topic, 2, 3, 1, slow)
	w.Write("terraform.tfstate", h.releasedFile(release, "interrupted.json"))
	w.Run("apply", "-auto-approve", "-var=empty=[3]").Succeeds().Says("0 added, 1 changed, 0 destroyed").SaysNot("applies instead")

	h.expectSpread(counts{1: 2, 2: 1}, nil)
	h.expectNoThrottle(topic)
	w.Run("plan", "-detailed-exitcode", "-var=empty=[3]").Exits(cli.NoChanges)
}

// The apply of limited.json has left one copy. Without a refresh, that bounds the next apply, although
// max_bytes allows three copies.
func TestReleasedStateBoundsTheNextApply(t *testing.T) {
	t.Parallel()
	for _, release := range acctest.Releases(t, "testdata", "limited.json") {
		t.Run(release, func(t *testing.T) {
			h := newHarness(t, testbed.Shared(t))
			h.topic("skewed", 6, 1)
			r := h.Open(typeName, h.releasedFile(release, "limited.json"))

			// A demotion needs an apply, and keeps the bound.
			p := h.Walk().Plan(r, values{"max_bytes": 350_000, "demoted": []any{3}})
			p.Diagnostics.Expect(t, "the last one sets the limit: the apply copies at most 122")
			h.ApplyPlan(p).NoErrors(t)

			h.WaitFor("one replica to leave broker 1", func(context.Context) error {
				if replicas := h.spread().Replicas; replicas[1] != 5 {
					return fmt.Errorf("the brokers have the replicas %v", replicas)
				}
				return nil
			})
		})
	}
}

// demoted.json notes the first orders of a topic whose broker 1 is demoted.
func TestReleasedStateRestoresTheLeaders(t *testing.T) {
	t.Parallel()
	const topic = "maintained" // the notes have its name

	for _, release := range acctest.Releases(t, "testdata", "demoted.json") {
		t.Run(release, func(t *testing.T) {
			h := harness{Harness: acctest.NewHarness(t, testbed.Shared(t)), t: t, prefix: topic}
			h.Requests.Imitate(testbed.OnlyTopics(topic))
			h.Cluster.CreateTopicOn(t, topic, []int32{2, 1, 3}, []int32{3, 2, 1}, []int32{2, 3, 1}, []int32{3, 1, 2})

			r := h.Open(typeName, h.releasedFile(release, "demoted.json"))
			h.expectNoChanges(r, values{"demoted": []int32{1}})

			h.Apply(r, values{})
			h.expectSpread(nil, counts{1: 2, 2: 1, 3: 1})
			if lists := h.spread().Lists; !slices.Equal(lists[topic+"-1"], []int32{1, 3, 2}) {
				t.Errorf("The lists are %v", lists)
			}
		})
	}
}

// releasedFile returns a recorded file, with the registry of this CLI.
func (h harness) releasedFile(release, name string) string {
	h.t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", release, name))
	if err != nil {
		h.t.Fatal(err)
	}

	const registry = "registry.terraform.io"
	return strings.ReplaceAll(string(text), registry, cmp.Or(os.Getenv("TF_ACC_PROVIDER_HOST"), registry))
}
