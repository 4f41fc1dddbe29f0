// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"maps"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// retentionNames are synonyms, and the first one that is set wins.
var retentionNames = []string{"log.retention.ms", "log.retention.minutes", "log.retention.hours"}

var fakeDefaults = configs{
	"compression.gzip.level":            "-1",
	"compression.type":                  "producer",
	"leader.replication.throttled.rate": "9223372036854775807",
	"log.cleaner.threads":               "1",
	"log.cleanup.policy":                "delete",
	"log.retention.bytes":               "-1",
	"process.roles":                     "broker",
	"unclean.leader.election.enable":    "false",
}

// pluginSecret is unknown to brokers, so they hide its value, and describe it only if it is set.
const pluginSecret = "com.example.token"

func hours(count string) configs { return configs{"log.retention.hours": count} }

// fakeBroker describes and stores the configs of the brokers from 0 on, and of the cluster default.
type fakeBroker struct {
	*acctest.Terraform
	cluster *kfake.Cluster
	// files and dynamic have the configs by the ID of the broker, which is empty for the cluster default.
	files, dynamic map[string]configs
	// stuck has the values that the brokers go on using, like real ones that have rejected a config.
	stuck atomic.Pointer[configs]
	// reads counts the requests for its configs.
	reads atomic.Int32
}

// startFakeBroker starts broker 0, with log.retention.hours=720 in its file.
func startFakeBroker(t *testing.T, version *kversion.Versions, lacks ...kmsg.Key) *fakeBroker {
	t.Helper()
	return startFakeBrokers(t, []configs{hours("720")}, version, lacks...)
}

// startFakeBrokers starts a broker for each file. They offer the requests of a version of Kafka, apart from those that it lacks.
func startFakeBrokers(t *testing.T, files []configs, version *kversion.Versions, lacks ...kmsg.Key) *fakeBroker {
	t.Helper()
	cluster := kfake.MustCluster(kfake.NumBrokers(len(files)))
	t.Cleanup(cluster.Close)

	b := &fakeBroker{
		Terraform: acctest.New(t, values{"bootstrap_servers": cluster.ListenAddrs(), "plan_validation": "off"}),
		cluster:   cluster,
		files:     map[string]configs{},
		dynamic:   map[string]configs{"": {}},
	}
	b.stuck.Store(&configs{})
	for id, file := range files {
		b.files[strconv.Itoa(id)], b.dynamic[strconv.Itoa(id)] = file, configs{}
	}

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
		case *kmsg.DescribeLogDirsRequest: // kfake lists no directory while it has no topic
			return &kmsg.DescribeLogDirsResponse{Version: request.Version, Dirs: []kmsg.DescribeLogDirsResponseDir{{Dir: "/data"}}}, nil, true
		default:
			return nil, nil, false
		}
	})
	return b
}

// interceptBroker0 lets respond handle the requests for the configs of broker 0. If it handles one without a
// response, the broker hangs.
func (b *fakeBroker) interceptBroker0(respond func(version int16) (response kmsg.Response, handled bool)) {
	b.cluster.ControlKey(int16(kmsg.DescribeConfigs), func(request kmsg.Request) (kmsg.Response, error, bool) {
		b.cluster.KeepControl()
		if describe, _ := request.(*kmsg.DescribeConfigsRequest); describe.Resources[0].ResourceName != "0" {
			return nil, nil, false
		}
		response, handled := respond(request.GetVersion())
		return response, nil, handled
	})
}

// expectStored fails the test unless exactly these configs are set on an entity.
func (b *fakeBroker) expectStored(t *testing.T, entity acctest.Entity, want configs) {
	t.Helper()
	if got := b.dynamic[entity.Name]; !maps.Equal(got, want) {
		t.Errorf("The configs of %s are %v, want %v", entity, got, want)
	}
}

func (b *fakeBroker) describe(request *kmsg.DescribeConfigsRequest) kmsg.Response {
	b.reads.Add(1)

	response := &kmsg.DescribeConfigsResponse{Version: request.Version}
	for _, asked := range request.Resources {
		described := kmsg.DescribeConfigsResponseResource{ResourceType: asked.ResourceType, ResourceName: asked.ResourceName}
		for _, name := range slices.Concat(slices.Collect(maps.Keys(fakeDefaults)), retentionNames) {
			if config := b.config(asked.ResourceName, name); asked.ResourceName != "" || config.Source == kmsg.ConfigSourceDynamicDefaultBrokerConfig {
				described.Configs = append(described.Configs, config)
			}
		}
		isAsked := len(asked.ConfigNames) == 0 || slices.Contains(asked.ConfigNames, pluginSecret)
		if secret := b.config(asked.ResourceName, pluginSecret); secret.Value != nil && isAsked {
			secret.Value, secret.IsSensitive = nil, true
			for i := range secret.ConfigSynonyms {
				secret.ConfigSynonyms[i].Value = nil
			}
			described.Configs = append(described.Configs, secret)
		}
		response.Resources = append(response.Resources, described)
	}
	return response
}

// config describes one config of a broker, or of the cluster default if broker is empty.
func (b *fakeBroker) config(broker, name string) kmsg.DescribeConfigsResponseResourceConfig {
	names := []string{name}
	if i := slices.Index(retentionNames, name); i >= 0 {
		names = retentionNames[i:]
	}

	var synonyms []kmsg.DescribeConfigsResponseResourceConfigConfigSynonym
	add := func(level configs, source kmsg.ConfigSource) {
		for _, name := range names {
			if value, isSet := level[name]; isSet {
				synonyms = append(synonyms, kmsg.DescribeConfigsResponseResourceConfigConfigSynonym{Name: name, Value: &value, Source: source})
			}
		}
	}
	if broker != "" {
		add(b.dynamic[broker], kmsg.ConfigSourceDynamicBrokerConfig)
	}
	add(b.dynamic[""], kmsg.ConfigSourceDynamicDefaultBrokerConfig)
	add(b.files[broker], kmsg.ConfigSourceStaticBrokerConfig)
	add(fakeDefaults, kmsg.ConfigSourceDefaultConfig)

	// Kafka gives a log.retention.ms that is set at no level neither a value nor synonyms.
	config := kmsg.DescribeConfigsResponseResourceConfig{Name: name, Source: kmsg.ConfigSourceDefaultConfig}
	if len(synonyms) > 0 && synonyms[0].Name == name {
		config.Value, config.Source, config.ConfigSynonyms = synonyms[0].Value, synonyms[0].Source, synonyms
	}
	if value, isStuck := (*b.stuck.Load())[name]; isStuck && broker != "" {
		config.Value = &value
	}
	return config
}

func (b *fakeBroker) alter(request *kmsg.IncrementalAlterConfigsRequest) kmsg.Response {
	entity := request.Resources[0].ResourceName
	for _, config := range request.Resources[0].Configs {
		delete(b.dynamic[entity], config.Name)
		if config.Op == kmsg.IncrementalAlterConfigOpSet {
			b.dynamic[entity][config.Name] = *config.Value
		}
	}
	altered := kmsg.IncrementalAlterConfigsResponseResource{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: entity}
	return &kmsg.IncrementalAlterConfigsResponse{Version: request.Version, Resources: []kmsg.IncrementalAlterConfigsResponseResource{altered}}
}
