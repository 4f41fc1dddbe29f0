// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func TestUnreadCompressionHasAReason(t *testing.T) {
	found, reason := recompressedAmong(described{
		{Entity: kafkaapi.Topic("deleted"), Err: kafkaapi.ErrUnknownTopic},
		{Entity: kafkaapi.Topic("hidden"), Err: errors.New("no permission")},
		{Entity: kafkaapi.Topic("plain"), Configs: []kafkaapi.Config{{Name: risk.Compression, Value: "producer"}}},
		{Entity: kafkaapi.Topic("packed"), Configs: []kafkaapi.Config{{Name: risk.Compression, Value: "zstd"}}},
	})
	if !slices.Equal(found, []string{"packed"}) || !strings.Contains(reason.Text, "permission") {
		t.Errorf("%q, with the reason %q", found, reason.Text)
	}
}
