// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

// A kafka_broker_config of the same configuration may declare the rate.
func TestSummaryDoesNotSayWhoHasSetARate(t *testing.T) {
	w := work{preview: reassign.Preview{Flows: map[int32]reassign.Flow{1: {}}}}
	for _, exists := range []bool{true, false} {
		text := w.durationText(conditions{throttle: 1000, limits: map[int32]throttle.Limits{1: {In: 1000, Out: 1000, Others: exists}}})
		if strings.Contains(text, "applies instead") != exists || strings.Contains(text, "outside") {
			t.Errorf("With another rate (%t): %s", exists, text)
		}
	}
}
