// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// Identity is how brokers see the client.
type Identity = transport.Identity

// Identity returns the client's user and connection. Call it after a request has succeeded.
func (c *Client) Identity(ctx context.Context) Identity { return c.transport.Identity(ctx) }

// LogsInWith reports whether the client logs in with a credential.
func (c *Client) LogsInWith(credential ScramCredential) bool {
	return c.transport.LogsInAs(credential.User, credential.Mechanism)
}

// HasPassword reports whether the client logs in with a password.
func (c *Client) HasPassword(password string) bool { return c.transport.HasPassword(password) }
