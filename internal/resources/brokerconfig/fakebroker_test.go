// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// fakeBroker is broker 0. It stores its own configs, and has log.retention.hours=720 in its file.
type fakeBroker struct {
	*acctest.Terraform
	own configs
	// reads counts the requests for its configs.
	reads atomic.Int32
}

// startFakeBroker offers the requests of a version of Kafka, apart from those that it lacks.
func startFakeBroker(t *testing.T, version *kversion.Versions, lacks ...kmsg.Key) *fakeBroker {
	t.Helper()
	cluster := kfake.MustCluster(kfake.NumBrokers(1))
	t.Cleanup(cluster.Close)
	b := &fakeBroker{own: configs{}, Terraform: acctest.New(t, values{"bootstrap_servers": cluster.ListenAddrs(), "plan_validation": "off"})}

	version.SetMaxKeyVersion(int16(kmsg.DescribeQuorum), 0) // kversion has it only for some versions
	var offered []kmsg.ApiVersionsResponseApiKey
	version.EachMaxKeyVersion(func(key, newest int16) {
		if !slices.Contains(lacks, kmsg.Key(key)) {
			offered = append(offered, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: newest})
		}
	})

	cluster.Control(func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		switch request := request.(type) {
		case *kmsg.ApiVersionsRequest:
			return &kmsg.ApiVersionsResponse{Version: request.Version, ApiKeys: offered}, nil, true
		case *kmsg.DescribeConfigsRequest:
			return b.describe(request), nil, true
		case *kmsg.IncrementalAlterConfigsRequest:
			return b.alter(request), nil, true
		default:
			return nil, nil, false
		}
	})
	return b
}

func (b *fakeBroker) describe(request *kmsg.DescribeConfigsRequest) kmsg.Response {
	type synonym = kmsg.DescribeConfigsResponseResourceConfigConfigSynonym
	b.reads.Add(1)

	described := kmsg.DescribeConfigsResponseResource{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: "0"}
	described.Configs = []kmsg.DescribeConfigsResponseResourceConfig{
		{Name: "log.retention.hours", Value: new("720"), Source: kmsg.ConfigSourceStaticBrokerConfig},
	}
	for static, value := range (configs{
		"compression.gzip.level":         "-1",
		"compression.type":               "producer",
		"log.cleaner.threads":            "1",
		"log.retention.hours":            "720",
		"process.roles":                  "broker",
		"unclean.leader.election.enable": "false",
	}) {
		name := strings.Replace(static, ".hours", ".ms", 1)
		synonyms := []synonym{{Name: static, Value: &value, Source: kmsg.ConfigSourceStaticBrokerConfig}}
		if own, isSet := b.own[name]; isSet {
			synonyms = slices.Insert(synonyms, 0, synonym{Name: name, Value: &own, Source: kmsg.ConfigSourceDynamicBrokerConfig})
		}

		// Kafka gives a log.retention.ms that is set at no level neither a value nor synonyms.
		config := kmsg.DescribeConfigsResponseResourceConfig{Name: name, Source: kmsg.ConfigSourceDefaultConfig}
		if first := synonyms[0]; first.Name == name {
			config.Value, config.Source, config.ConfigSynonyms = first.Value, first.Source, synonyms
		}
		described.Configs = append(described.Configs, config)
	}
	return &kmsg.DescribeConfigsResponse{Version: request.Version, Resources: []kmsg.DescribeConfigsResponseResource{described}}
}

func (b *fakeBroker) alter(request *kmsg.IncrementalAlterConfigsRequest) kmsg.Response {
	for _, config := range request.Resources[0].Configs {
		delete(b.own, config.Name)
		if config.Op == kmsg.IncrementalAlterConfigOpSet {
			b.own[config.Name] = *config.Value
		}
	}
	altered := kmsg.IncrementalAlterConfigsResponseResource{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: "0"}
	return &kmsg.IncrementalAlterConfigsResponse{Version: request.Version, Resources: []kmsg.IncrementalAlterConfigsResponseResource{altered}}
}
