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

// AttributeKeywords returns the only attributes that Kafka names in the name of a certificate, such as CN.
func AttributeKeywords() []string { return transport.AttributeKeywords() }

// EmailAttribute returns an email address as Kafka spells it in the name of a certificate, if it is in ASCII.
func EmailAttribute(address string) (text string, ok bool) { return transport.EmailAttribute(address) }

// LogsInWith reports whether the client logs in with a credential.
func (c *Client) LogsInWith(credential ScramCredential) bool {
	return c.transport.LogsInAs(credential.User, credential.Mechanism)
}

// HasPassword reports whether the client logs in with a password.
func (c *Client) HasPassword(password string) bool { return c.transport.HasPassword(password) }
