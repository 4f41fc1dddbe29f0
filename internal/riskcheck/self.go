// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Self returns how brokers see Terraform. Call it after a request has succeeded.
func (f *Facts) Self(ctx context.Context) risk.Self {
	return f.self.Value(func() risk.Self {
		id := f.kafka.Identity(ctx)
		return risk.Self{
			Names:          id.Names,
			OutsideACLs:    id.OutsideACLs,
			ClientID:       id.ClientID,
			Protocol:       id.Protocol,
			Mechanism:      string(id.Mechanism),
			HasCertificate: id.HasCertificate,
			Address:        id.Address,
			Protected:      f.settings.Protected,
		}
	})
}

// LiveBrokers returns the brokers that are running, with the addresses at which Terraform reaches them.
func (f *Facts) LiveBrokers(ctx context.Context) ([]kafkaapi.Broker, error) {
	cluster, err := f.kafka.Cluster(ctx)
	return cluster.Brokers, err
}
