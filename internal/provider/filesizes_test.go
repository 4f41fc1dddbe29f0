// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/inputfile"
	"github.com/kafka-layout/terraform-provider-kafka/internal/provider"
)

// Each file of a login is read up to its limit. The error about a larger one names the file and the limit.
func TestFilesOfLoginsHaveALimit(t *testing.T) {
	const (
		tls       = "KAFKA_TLS_ENABLED=true "
		oauth     = tls + "KAFKA_SASL_MECHANISM=OAUTHBEARER "
		assertion = oauth + "KAFKA_SASL_OAUTHBEARER_TOKEN_URL=https://127.0.0.1:1 KAFKA_SASL_OAUTHBEARER_CLIENT_ID=a "
		kerberos  = "KAFKA_SASL_MECHANISM=GSSAPI "
		aws       = tls + "KAFKA_SASL_MECHANISM=AWS_MSK_IAM KAFKA_SASL_AWS_MSK_IAM_REGION=eu-north-1 "
	)
	for _, variables := range []string{
		tls + "KAFKA_TLS_CA_CERTIFICATE=FILE",
		tls + "KAFKA_TLS_CLIENT_CERTIFICATE=FILE KAFKA_TLS_CLIENT_KEY=FILE",
		tls + "SSL_CERT_FILE=FILE",
		"KAFKA_SASL_MECHANISM=OAUTHBEARER KAFKA_SASL_OAUTHBEARER_TOKEN_URL=https://127.0.0.1:1 " +
			"KAFKA_SASL_OAUTHBEARER_CLIENT_ID=a KAFKA_SASL_OAUTHBEARER_CLIENT_SECRET=b SSL_CERT_FILE=FILE",
		oauth + "KAFKA_SASL_OAUTHBEARER_TOKEN_FILE=FILE",
		assertion + "KAFKA_SASL_OAUTHBEARER_CLIENT_ASSERTION_FILE=FILE",
		kerberos + "KRB5_CONFIG=FILE",
		kerberos + "KRB5CCNAME=FILE",
		kerberos + "KAFKA_SASL_GSSAPI_USERNAME=a KAFKA_SASL_GSSAPI_REALM=A KAFKA_SASL_GSSAPI_KEYTAB_PATH=FILE",
		aws + "AWS_CONFIG_FILE=FILE",
		aws + "AWS_SHARED_CREDENTIALS_FILE=FILE",
		aws + "AWS_CA_BUNDLE=FILE",
	} {
		t.Run(variables[strings.LastIndex(variables, " ")+1:], func(t *testing.T) {
			clearEnvironment(t)
			path := filepath.Join(t.TempDir(), "wrong")
			write(t, path, nil)
			for variable := range strings.FieldsSeq(variables + " KAFKA_BOOTSTRAP_SERVERS=127.0.0.1:1") {
				name, value, _ := strings.Cut(variable, "=")
				t.Setenv(name, strings.ReplaceAll(value, "FILE", path))
			}

			for _, size := range []inputfile.Limit{inputfile.Credentials, inputfile.Credentials + 1} {
				if err := os.Truncate(path, int64(size)); err != nil {
					t.Fatal(err)
				}
				client, err := provider.NewClient(t.Context(), func(string) {})
				if client != nil {
					_ = client.Close()
				}

				isRejected := err != nil && strings.Contains(err.Error(), path+" is larger than the limit of 16 MiB")
				if isRejected != (size > inputfile.Credentials) {
					t.Errorf("With %d bytes, the error is %.300v", size, err)
				}
			}
		})
	}
}
