// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"maps"
	"net/url"
	"slices"
	"unicode/utf8"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// listScram returns all credentials with the real names of their users. With ZooKeeper, Kafka 2.7 to 3.5.1 list
// the names percent-encoded (KAFKA-15243), so "a%40b" may be that user or "a@b". A request by name is right.
func (c *Client) listScram(ctx context.Context, to transport.Target) (map[ScramCredential]scramResult, error) {
	listed, err := c.describeScram(ctx, to, nil)

	doubtful := map[string]bool{}
	for credential := range listed {
		if decoded := decodeUser(credential.User); decoded != credential.User {
			doubtful[credential.User], doubtful[decoded] = true, true
		}
	}
	if len(doubtful) == 0 {
		return listed, err
	}

	byName, err := c.describeScram(ctx, to, slices.Sorted(maps.Keys(doubtful)))
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(listed, func(credential ScramCredential, _ scramResult) bool { return doubtful[credential.User] })
	maps.Copy(listed, byName)
	return listed, nil
}

// decodeUser undoes Kafka's Sanitizer, which never writes "+" for a space. It returns the name as it is unless that
// encodes a possible user: Kafka's names are UTF-8, and ZooKeeper has no node "." or "..".
func decodeUser(name string) string {
	decoded, err := url.PathUnescape(name)
	if err != nil || !utf8.ValidString(decoded) || decoded == "." || decoded == ".." {
		return name
	}
	return decoded
}
