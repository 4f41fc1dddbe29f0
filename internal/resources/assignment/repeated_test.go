// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// reassigningKafka is a cluster that can move replicas.
type reassigningKafka struct{ Kafka }

func (reassigningKafka) Abilities() kafkaapi.Abilities { return kafkaapi.Abilities{Reassigns: true} }

// problemsOf returns the errors for new lists of partitions that are on brokers 1 and 2, with a min.insync.replicas of 2.
func problemsOf(wanted placement.Assignment) diag.Diagnostics {
	s := snapshotWith(slices.Repeat(placement.Assignment{{1, 2}}, len(wanted)), nil)
	p := operation{
		Part:     &Part{run: &runstate.Run{}, kafka: reassigningKafka{}},
		Topic:    "orders",
		declared: declaration{assignment: wanted, skipChecks: []string{checkDiskSpace}},
	}
	p.findProblems(comparison{snapshot: s, wanted: wanted, held: s.target, minInSync: 2, health: kafkaapi.NewHealth(s.brokers, nil)})
	return p.diags
}

// eachPartition returns the lists of 100 partitions.
func eachPartition(list func(partition int32) []int32) (all placement.Assignment) {
	for partition := range int32(100) {
		all = append(all, list(partition))
	}
	return all
}

func TestErrorsOfManyPartitionsAreCounted(t *testing.T) {
	same := func(list ...int32) placement.Assignment { return eachPartition(func(int32) []int32 { return list }) }
	validate := func(a placement.Assignment) diag.Diagnostics { return Fields{Assignment: mapOf(a)}.Validate() }
	named := map[string]attr.Value{}
	for partition := range 100 {
		named[fmt.Sprint("p", partition)] = mapOf(onBroker1(1)).Elements()["0"]
	}

	const morePartitions, moreErrors = "This error also applies to 97 more partitions.", "This list leaves out 85 more errors."
	for name, tt := range map[string]struct {
		got    diag.Diagnostics
		errors int
		ends   string
	}{
		"an unknown broker":  {problemsOf(same(1, 1001)), 3, morePartitions},
		"too few replicas":   {problemsOf(same(1)), 3, morePartitions},
		"a broker twice":     {validate(same(1, 1)), 3, morePartitions},
		"four partitions":    {problemsOf(same(1)[:4]), 3, "This error also applies to 1 more partition."},
		"three partitions":   {problemsOf(same(1)[:3]), 3, "to skip_checks."},
		"a broker each":      {problemsOf(eachPartition(func(p int32) []int32 { return []int32{1, 1000 + p} })), 15, moreErrors},
		"empty lists":        {validate(same()), 15, moreErrors},
		"keys that are text": {Fields{Assignment: types.MapValueMust(replicaLists, named)}.Validate(), 15, moreErrors},
	} {
		if len(tt.got) != tt.errors || tt.got.ErrorsCount() != tt.errors {
			t.Errorf("%s: %d messages, want %d errors", name, len(tt.got), tt.errors)
			continue
		}
		last, hasPath := tt.got[tt.errors-1].(diag.DiagnosticWithPath)
		if !hasPath || !strings.HasSuffix(last.Detail(), tt.ends) || !strings.HasPrefix(last.Path().String(), attrAssignment) {
			t.Errorf("%s: the last error is %v, want the end %q", name, tt.got[tt.errors-1], tt.ends)
		}
	}
}

func TestRepeatedErrorHidesNoOther(t *testing.T) {
	wanted := append(eachPartition(func(int32) []int32 { return []int32{1, 1001} }), []int32{1, 1002})

	got := problemsOf(wanted)
	if len(got) != 4 || !strings.Contains(got[2].Detail(), "97 more") || !strings.HasPrefix(got[3].Summary(), "Broker 1002 does not exist") {
		t.Errorf("Got %v", got)
	}
}

func TestShownTitleIsStillCountedAtTheLimitOfTitles(t *testing.T) {
	var all diag.Diagnostics
	for partition := range 5 {
		for title := range shownTitles {
			all.AddError(fmt.Sprint("Title ", title), fmt.Sprint("Partition ", partition))
		}
	}

	got := firstErrors(all)
	if len(got) != shownTitles*shownPerTitle {
		t.Fatalf("Got %d errors, want %d of each title", len(got), shownPerTitle)
	}
	if last := got[len(got)-1].Detail(); last != "Partition 2\n\nThis error also applies to 2 more partitions." {
		t.Errorf("The last error says %q", last)
	}
}

func TestErrorsHideNoWarning(t *testing.T) {
	warning := diag.NewWarningDiagnostic("A warning", "Its detail.")
	failure := diag.NewErrorDiagnostic("An error", "Its detail.")

	for _, all := range []diag.Diagnostics{{warning}, {warning, failure}} {
		if got := firstErrors(all); !got.Equal(all) {
			t.Errorf("Got %v, want %v", got, all)
		}
	}
}
