// SPDX-License-Identifier: MPL-2.0

package export

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"github.com/kafka-layout/terraform-provider-kafka/internal/inputfile"
)

// mongeyState returns a state with the attributes that Mongey/kafka writes, in an encoding.
func mongeyState(t testing.TB, in encoding.Encoding) string {
	t.Helper()
	text, err := os.ReadFile("testdata/mongey.json")
	if err != nil {
		t.Fatal(err)
	}
	encoded, err := in.NewEncoder().String(strings.ReplaceAll(string(text), "\n", "\r\n"))
	if err != nil {
		t.Fatal(err)
	}
	return encoded
}

func save(t testing.TB, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "team.json")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func expectManaged(t *testing.T, path string, objects ...object) {
	t.Helper()
	want := managed{}
	for _, o := range objects {
		want[o] = true
	}
	if got, err := readManaged([]string{path}); err != nil || !maps.Equal(got, want) {
		t.Errorf("The state manages\n%v (%v), want\n%v", got, err, want)
	}
}

func topicNamed(name string) object { return object{"topics", identity{Name: name}} }

func quotaOf(q quotaIdentity) object { return object{"quotas", identity{quotaIdentity: q}} }

func readACL(principal, topic string) object {
	return object{"acls", identity{aclIdentity: aclIdentity{principal, "*", "Read", "Allow", "Topic", topic, "Literal"}}}
}

func TestManaged_stateOfMongeyInEachEncoding(t *testing.T) {
	for name, in := range map[string]encoding.Encoding{
		"UTF-8":             unicode.UTF8,
		"UTF-8 with a mark": unicode.UTF8BOM,
		"UTF-16LE":          unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
		"UTF-16BE":          unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	} {
		t.Run(name, func(t *testing.T) {
			expectManaged(t, save(t, mongeyState(t, in)),
				topicNamed("NAME.old"), topicNamed("NAME.deposed"), topicNamed("NAME.tainted"),
				readACL("User:NAME-jürgen", "NAME.old"),
				quotaOf(quotaIdentity{EntityType: "user", EntityName: "NAME-old"}),
				quotaOf(quotaIdentity{EntityType: "client-id"}),
				object{"users", identity{userIdentity: userIdentity{"NAME-old", "SCRAM-SHA-256"}}})
		})
	}
}

func TestManaged_releasedState(t *testing.T) {
	expectManaged(t, "../provider/testdata/released/76c035a/settled.json",
		topicNamed("orders"), topicNamed("events"), readACL("User:alice", "orders"),
		quotaOf(quotaIdentity{EntityType: "user", EntityName: "alice"}),
		object{"users", identity{userIdentity: userIdentity{"alice", "SCRAM-SHA-256"}}},
		object{"broker_configs", identity{Broker: "default"}}, object{"broker_configs", identity{Broker: "1"}},
		object{"group_configs", identity{Group: "billing"}}, object{"client_metrics", identity{Name: "producers"}})
}

func TestManaged_outputOfShow(t *testing.T) {
	const ours = `"mode": "managed", "provider_name": "registry.opentofu.org/kafka-layout/kafka"`
	expectManaged(t, save(t, `{"format_version": "1.0", "values": {"root_module": {"child_modules": [
		{"child_modules": [{"resources": [
			{`+ours+`, "type": "kafka_topic_config", "index": 0, "values": {"topic": "a"}},
			{`+ours+`, "type": "kafka_topic_assignment", "deposed_key": "00000001", "values": {"topic": "b"}},
			{`+ours+`, "type": "kafka_broker_config", "values": {"broker_id": 0}},
			{`+ours+`, "type": "kafka_cluster_balance", "values": {}},
			{"mode": "data", "type": "kafka_topic", "values": {"name": "c"}}]}]},
		{"resources": [
			{`+ours+`, "type": "kafka_quota", "values": {"entity": {"user": "<default>", "client_id": "web"}}},
			{`+ours+`, "type": "kafka_quota", "values": {"entity": {"user": null, "client_id": "<default>"}}},
			{`+ours+`, "type": "kafka_quota", "values": {"entity": {"ip": "10.0.0.1"}}}]}]}}}`),
		topicNamed("a"), topicNamed("b"), object{"broker_configs", identity{Broker: "0"}},
		quotaOf(quotaIdentity{User: "<default>", ClientID: "web"}),
		quotaOf(quotaIdentity{EntityType: "client-id"}),
		quotaOf(quotaIdentity{EntityType: "ip", EntityName: "10.0.0.1"}))
}

func TestManaged_stateWithoutResources(t *testing.T) {
	for _, text := range []string{
		`{"version": 4, "terraform_version": "1.11.4", "serial": 1, "lineage": "x", "outputs": {}, "resources": []}`,
		`{"version": 4, "lineage": "x"}`,
		`{"format_version": "1.0"}`,
		`{"format_version": "1.0", "terraform_version": "1.11.4", "values": {"outputs": {}, "root_module": {}}}`,
	} {
		expectManaged(t, save(t, text))
	}
}

// Each error names the file, and quotes nothing of it. The command fails before it connects.
func TestManaged_otherFiles(t *testing.T) {
	state := mongeyState(t, unicode.UTF8)
	wide := mongeyState(t, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM))
	unnamed := errors.New("one of its topics lacks the attributes")
	for path, want := range map[string]error{
		t.TempDir():                        errDirectory,
		filepath.Join(t.TempDir(), "none"): fs.ErrNotExist,
		save(t, ""):                        errEmpty,
		save(t, "\xff\xfe\r\x00\n\x00"):    errEmpty,
		save(t, state[:len(state)/2]):      errCut,
		save(t, wide[:len(wide)/4*2]):      errCut,
		save(t, state+state):               errNotJSON,
		save(t, "password = canary-text"):  errNotJSON,

		save(t, mongeyState(t, charmap.Windows1252)):                                           errEncoding,
		save(t, `{"lineage": "x", "encrypted_data": "canary-", "encryption_version": "v0"}`):   errEncrypted,
		save(t, `{"format_version": "1.2", "planned_values": {}, "variables": "canary-plan"}`): errPlan,

		save(t, mongeyState(t, unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM))): errEncoding,
		save(t, "\x00{\x00}"): errEncoding,

		save(t, `null`):           errFormat,
		save(t, `{}`):             errFormat,
		save(t, `["canary-a"]`):   errFormat,
		save(t, `{"version": 4}`): errFormat,

		save(t, `{"version": 3, "lineage": "x", "backend": {"secret": "canary-b"}}`): errFormat,
		save(t, `{"version": "canary-c", "resources": []}`):                          errFormat,
		save(t, `{"version": 4, "resources": [{"url": "canary-d"}]}`):                errFormat,
		save(t, `{"format_version": "1.0", "provider_schemas": {}}`):                 errFormat,
		save(t, `{"format_version": "1.0", "values": {}}`):                           errFormat,
		save(t, strings.Replace(state, `"name": "NAME.old"`, `"name": null`, 1)):     unnamed,
	} {
		_, err := readManaged([]string{"testdata/mongey.json", path})
		if err == nil || !errors.Is(err, want) && !strings.Contains(err.Error(), want.Error()) {
			t.Errorf("The error is %v, want %v", err, want)
			continue
		}

		var stdout, stderr strings.Builder
		code := Run(t.Context(), "test", []string{"-list", "-managed", path}, &stdout, &stderr)
		if text := stderr.String(); code != Failed || stdout.Len() > 0 || !strings.Contains(text, path) || strings.Contains(text, "canary-") {
			t.Errorf("%v: exit code %d, output %q and %q", want, code, &stdout, text)
		}
	}
}

func FuzzReadManaged(f *testing.F) {
	f.Add(mongeyState(f, unicode.UTF8))
	f.Add(mongeyState(f, unicode.UTF16(unicode.BigEndian, unicode.UseBOM)))
	f.Add(`{"format_version": "canary-", "values": {"root_module": {"child_modules": [{"resources": [{"type": 1}]}]}}}`)
	f.Fuzz(func(t *testing.T, text string) {
		if _, err := readManaged([]string{save(t, text)}); err != nil && strings.Contains(err.Error(), "canary-") {
			t.Errorf("The error quotes the state: %v", err)
		}
	})
}

func TestManaged_tooLargeFile(t *testing.T) {
	path := save(t, "")
	if err := os.Truncate(path, int64(inputfile.Terraform)+1); err != nil {
		t.Fatal(err)
	}
	if _, err := readManaged([]string{path}); err == nil || !strings.Contains(err.Error(), path+" is larger than the limit of 256 MiB") {
		t.Errorf("The error is %v", err)
	}
}
