// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var opListConfigResources = api{name: "ListConfigResources", key: 74, acl: "DESCRIBE_CONFIGS", onCluster: true}

// ListConfigResources returns the names of all client metrics subscriptions, or of all groups that have
// configs, sorted (ListConfigResources 74). Before Kafka 3.7, and for groups before 4.1, it returns
// ErrUnsupported. It sends a frame, because sarama does not have the request.
func (c *Client) ListConfigResources(ctx context.Context, entities EntityType) ([]string, error) {
	r := kmsg.NewPtrListConfigResourcesRequest()
	r.ResourceTypes = []int8{int8(entities)}
	request := transport.Request[*kmsg.ListConfigResourcesResponse]{Message: newFrame[*kmsg.ListConfigResourcesResponse](opListConfigResources, r)}
	if entities != EntityClientMetrics { // the only type that version 0 knows
		request.MinVersion = 1
	}
	response, err := c.transport.Send(ctx, request)
	if err != nil {
		return nil, err
	}
	if response.ErrorCode != 0 {
		return nil, newError(opListConfigResources, Entity{}, response.ErrorCode, "", nil)
	}
	names := convert(response.ConfigResources, func(r kmsg.ListConfigResourcesResponseConfigResource) string { return r.Name })
	slices.Sort(names)
	return names, nil
}
