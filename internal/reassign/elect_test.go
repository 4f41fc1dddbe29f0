// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

func TestElectionsAreSplit(t *testing.T) {
	batches := batchesOf(kafkaapi.TopicPartitions{"a": make([]int32, 1500), "b": make([]int32, 501)})
	if len(batches) != 3 || len(batches[1]["a"]) != 500 || len(batches[1]["b"]) != 500 || len(batches[2]["b"]) != 1 {
		t.Errorf("There are %d batches", len(batches))
	}
}
