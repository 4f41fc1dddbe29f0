// SPDX-License-Identifier: MPL-2.0

package quota

import (
	"regexp"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

var entityText = regexp.MustCompile(`(?s)^(?:user=(.+?)(?:,client-id=(.+))?|client-id=(.+)|ip=(.+))$`)

// parseEntity is the inverse of QuotaEntity.String. It returns the zero value for an invalid text.
func parseEntity(text string) kafkaapi.QuotaEntity {
	parts := entityText.FindStringSubmatch(text)
	if parts == nil {
		return kafkaapi.QuotaEntity{}
	}
	return kafkaapi.QuotaEntity{User: parts[1], ClientID: parts[2] + parts[3], IP: parts[4]}
}
