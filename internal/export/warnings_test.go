// SPDX-License-Identifier: MPL-2.0

package export_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/export"
)

const (
	aboutThePlan = "\nIf the plan only imports, its apply writes nothing to Kafka. " +
		"Otherwise check each change and warning before you apply it:\n  terraform apply"
	harm       = "delete the objects and reset the configs that the new files lack"
	fakeSecret = "ssl.key.password"
	ownBlock   = `provider "kafka" {}`
)

// fakeExport exports a fake cluster into one directory. It has the topics billing and shipping, and a broker with a secret.
type fakeExport struct {
	t   *testing.T
	dir string
}

func newFakeExport(t *testing.T, variable string) fakeExport {
	t.Helper()
	cluster := kfake.MustCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "billing", "shipping"))
	t.Cleanup(cluster.Close)
	cluster.ControlKey(kmsg.DescribeConfigs.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		describe, ok := request.(*kmsg.DescribeConfigsRequest)
		if !ok || describe.Resources[0].ResourceType != kmsg.ConfigResourceTypeBroker {
			return nil, nil, false
		}
		return describeSecret(describe), nil, true
	})

	t.Setenv("KAFKA_BOOTSTRAP_SERVERS", cluster.ListenAddrs()[0])
	t.Setenv("KAFKA_UNMANAGED_KEYS", variable)
	return fakeExport{t, t.TempDir()}
}

func describeSecret(request *kmsg.DescribeConfigsRequest) kmsg.Response {
	response := &kmsg.DescribeConfigsResponse{Version: request.Version}
	for _, asked := range request.Resources {
		described := kmsg.DescribeConfigsResponseResource{ResourceType: asked.ResourceType, ResourceName: asked.ResourceName}
		if asked.ResourceName != "" {
			described.Configs = []kmsg.DescribeConfigsResponseResourceConfig{
				{Name: fakeSecret, IsSensitive: true, Source: kmsg.ConfigSourceDynamicBrokerConfig, ConfigType: kmsg.ConfigTypePassword},
				{Name: "log.cleaner.threads", Value: new("2"), Source: kmsg.ConfigSourceDynamicBrokerConfig, ConfigType: kmsg.ConfigTypeInt},
			}
		}
		response.Resources = append(response.Resources, described)
	}
	return response
}

// run returns the output of an export that must have this exit code.
func (f fakeExport) run(code int, args ...string) string {
	f.t.Helper()
	var output strings.Builder
	if got := export.Run(f.t.Context(), "test", append([]string{"-dir", f.dir}, args...), &output, &output); got != code {
		f.t.Fatalf("Exit code %d, want %d:\n%s", got, code, &output)
	}
	return output.String()
}

func (f fakeExport) write(name, text string) {
	f.t.Helper()
	if err := os.WriteFile(filepath.Join(f.dir, name), []byte(text), 0o600); err != nil {
		f.t.Fatal(err)
	}
}

func (f fakeExport) read(name string) string {
	f.t.Helper()
	text, err := os.ReadFile(filepath.Join(f.dir, name))
	if err != nil {
		f.t.Fatal(err)
	}
	return string(text)
}

// expectCounts fails the test unless the text has each part that many times.
func expectCounts(t *testing.T, text string, counts map[string]int) {
	t.Helper()
	for part, want := range counts {
		if got := strings.Count(text, part); got != want {
			t.Errorf("%q is there %d times, want %d:\n%s", part, got, want, text)
		}
	}
}

// The patterns of the variable stay patterns, and stay text in HCL.
const (
	oddVariable = ` retention.ms, confluent.*,,a\*[b-c],${x}"`
	oddEntries  = `"retention.ms", "confluent.*", "a\\*[b-c]", "$${x}\""]`
)

func TestAttributeForASecretHasTheEntriesOfTheVariable(t *testing.T) {
	f := newFakeExport(t, oddVariable)

	expectCounts(t, f.run(export.Complete, "topics", "broker_configs"), map[string]int{aboutThePlan: 1, "KAFKA_UNMANAGED_KEYS": 0})
	expectCounts(t, f.read("provider.tf"), map[string]int{
		"This attribute hides KAFKA_UNMANAGED_KEYS.\n  unmanaged_keys = [\"" + fakeSecret + `", ` + oddEntries: 1,
	})
}

func TestExportShowsTheEntriesThatItDoesNotWrite(t *testing.T) {
	for name, c := range map[string]struct {
		variable, mainFile, kind, list string
	}{
		"no secret":                    {oddVariable, "", "topics", "[" + oddEntries},
		"a secret beside an own block": {oddVariable, ownBlock, "broker_configs", "[" + oddEntries},
		"the variable has the secret":  {"ssl.*", "", "broker_configs", `["ssl.*"]`},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFakeExport(t, c.variable)
			f.write("main.tf", c.mainFile)

			expectCounts(t, f.run(export.Complete, c.kind), map[string]int{
				aboutThePlan: 1, "KAFKA_UNMANAGED_KEYS": 1, "which hides the variable: " + c.list + "\n": 1,
			})
			if c.mainFile == "" { // The attribute would hide the entries that a pipeline adds later.
				expectCounts(t, f.read("provider.tf"), map[string]int{"unmanaged_keys": 0})
			}
		})
	}
}

func TestExportIsQuietWithoutEntriesAndOldFiles(t *testing.T) {
	f := newFakeExport(t, " , ")
	f.write("acls.tf", "")

	expectCounts(t, f.run(export.Complete, "topics", "-force"), map[string]int{aboutThePlan: 1, "Warning": 0})
}

// The plan also covers the files of the first export, whose objects may have changed since.
func TestSecondExportPromisesNoPlanWithoutChanges(t *testing.T) {
	f := newFakeExport(t, "")

	for _, kind := range []string{"broker_configs", "topics"} {
		expectCounts(t, f.run(export.Complete, kind), map[string]int{aboutThePlan: 1, "changes nothing": 0})
	}
}

func TestErrorThatOffersForceNamesItsHarm(t *testing.T) {
	f := newFakeExport(t, "")
	f.run(export.Complete, "topics", "-name-regex", "billing")
	f.write("state.json", `{"version": 4, "resources": []}`)

	expectCounts(t, f.run(export.Failed, "topics"), map[string]int{"-force": 1, harm: 1})
	expectCounts(t, f.run(export.Failed, "topics", "-managed", filepath.Join(f.dir, "state.json")), map[string]int{"-force": 0, harm: 0})
	expectCounts(t, f.read("topics.tf"), map[string]int{"shipping": 0})
}

func TestForcedExportWarnsOnce(t *testing.T) {
	const lacksManaged = "The new topics.tf lacks the objects of -managed"
	state := filepath.Join(t.TempDir(), "state.json")
	if err := os.WriteFile(state, []byte(`{"version": 4, "resources": [{"mode": "managed", "type": "kafka_topic",
		"provider": "provider[\"registry.terraform.io/kafka-layout/kafka\"]", "instances": [{"attributes": {"name": "billing"}}]}]}`), 0o600); err != nil {
		t.Fatal(err)
	}

	for name, c := range map[string]struct {
		args []string
		want map[string]int
	}{
		"other objects":     {[]string{"-name-regex", "shipping"}, map[string]int{aboutThePlan: 1, lacksManaged: 0}},
		"managed objects":   {[]string{"-managed", state}, map[string]int{aboutThePlan: 1, lacksManaged: 1}},
		"no object is left": {[]string{"-name-regex", "none"}, map[string]int{"There is nothing to export.": 1}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFakeExport(t, "")
			f.run(export.Complete, "topics", "-name-regex", "billing")

			output := f.run(export.Complete, append(c.args, "topics", "-force")...)
			expectCounts(t, output, map[string]int{"Warning:": 1, harm: 1, "create deleted objects again": 1})
			expectCounts(t, output, c.want)
		})
	}
}

func TestHiddenFileConfiguresNothing(t *testing.T) {
	f := newFakeExport(t, "")
	f.write(".old.tf", ownBlock)

	expectCounts(t, f.run(export.Complete, "topics"), map[string]int{".old.tf": 0})
	expectCounts(t, f.read("provider.tf"), map[string]int{"required_providers": 1})
}
