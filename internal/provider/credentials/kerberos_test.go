// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// An invalid Kerberos file is an error at its attribute, before the provider connects.
func TestInvalidKerberosFileIsNamed(t *testing.T) {
	garbage := filepath.Join(t.TempDir(), "garbage")
	if err := os.WriteFile(garbage, []byte("\x05\x04 garbage"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		files         kafkaapi.Kerberos
		setting, want string
	}{
		"no config":     {kafkaapi.Kerberos{ConfigPath: "/no/such"}, "krb5_config_path", "the file /no/such cannot be"},
		"no keytab":     {kafkaapi.Kerberos{KeytabPath: "/no/such"}, "keytab_path", "the file /no/such cannot be read: no such file or directory"},
		"empty keytab":  {kafkaapi.Kerberos{KeytabPath: "/dev/null"}, "keytab_path", "the file /dev/null cannot be used"},
		"broken keytab": {kafkaapi.Kerberos{KeytabPath: garbage}, "keytab_path", "the file " + garbage},
		"no cache":      {kafkaapi.Kerberos{CachePath: "/no/such"}, "keytab_path", "/no/such cannot be read: no such file or directory. Run kinit"},
		"empty cache":   {kafkaapi.Kerberos{CachePath: "/dev/null"}, "keytab_path", "the file /dev/null is not of the expected format. Run kinit"},
		"keyring":       {kafkaapi.Kerberos{CachePath: "KEYRING:persistent:1000"}, "keytab_path", "KRB5CCNAME=FILE:"},
		"broken cache":  {kafkaapi.Kerberos{CachePath: garbage}, "keytab_path", "the file " + garbage},
	} {
		var failed *SettingError
		if err := CheckKerberos(&c.files); !errors.As(err, &failed) || failed.Setting != c.setting || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// RHEL 9 and Fedora install this krb5.conf. The Kerberos library knows no value fallback.
func TestKerberosConfigOfRHEL(t *testing.T) {
	if err := CheckKerberos(&kafkaapi.Kerberos{ConfigPath: "testdata/krb5-rhel9.conf"}); err != nil {
		t.Error(err)
	}
}

func TestKerberosFilesOfAKDC(t *testing.T) {
	kdc := testbed.OwnKDC(t, testbed.KDCOptions{Users: map[string]string{"alice": "canary-secret"}})
	cache, err := kdc.Ticket(t.Context(), "alice")
	if err != nil {
		t.Fatal(err)
	}
	if err := CheckKerberos(&kafkaapi.Kerberos{ConfigPath: kdc.Config(), KeytabPath: kdc.Keytab("alice"), CachePath: cache}); err != nil {
		t.Error(err)
	}
}
