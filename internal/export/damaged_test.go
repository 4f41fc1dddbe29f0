// SPDX-License-Identifier: MPL-2.0

package export_test

import (
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/export"
)

func TestDamagedCredentialFailsTheExport(t *testing.T) {
	cluster := kfake.MustCluster(kfake.NumBrokers(1))
	t.Cleanup(cluster.Close)
	cluster.ControlKey(int16(kmsg.DescribeUserSCRAMCredentials), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		return &kmsg.DescribeUserSCRAMCredentialsResponse{Version: request.GetVersion(), Results: []kmsg.DescribeUserSCRAMCredentialsResponseResult{
			{User: "alice", CredentialInfos: []kmsg.DescribeUserSCRAMCredentialsResponseResultCredentialInfo{{Mechanism: 2, Iterations: 4096}}},
			{User: "stranger", ErrorCode: kerr.UnknownServerError.Code},
		}}, nil, true
	})
	t.Setenv("KAFKA_BOOTSTRAP_SERVERS", cluster.ListenAddrs()[0])

	var output strings.Builder
	dir := t.TempDir()
	code := export.Run(t.Context(), "test", []string{"-dir", dir, "users"}, &output, &output)
	if code != export.Failed || !strings.Contains(output.String(), `"stranger"`) {
		t.Errorf("Exit code %d:\n%s", code, &output)
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) > 0 {
		t.Errorf("There are files: %v, %v", files, err)
	}
}
