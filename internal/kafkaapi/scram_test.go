// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const keyAlterScram = int16(kmsg.AlterUserSCRAMCredentials)

func scramIterations(t *testing.T, c *Client, credential ScramCredential) int32 {
	t.Helper()
	iterations, err := c.ScramIterations(testContext(t), credential)
	if err != nil {
		t.Fatal(err)
	}
	return iterations
}

// A write whose response is lost is repeated. Deleting a credential that the lost request has deleted
// is a success.
func TestLostCredentialWritesAreRepeated(t *testing.T) {
	client, _, recorder := recordedClient(t, 0)
	credential := ScramCredential{User: testbed.UniqueName(t), Mechanism: MechanismScramSHA256}
	recorder.Next(keyAlterScram, testbed.LoseAnswer())
	if err := client.SetScramCredential(testContext(t), credential, 4096, "secret"); err != nil {
		t.Fatal(err)
	}
	if got := scramIterations(t, client, credential); got != 4096 {
		t.Errorf("The credential has %d iterations, want 4096", got)
	}
	recorder.Next(keyAlterScram, testbed.LoseAnswer())
	if err := client.DeleteScramCredential(testContext(t), credential); err != nil {
		t.Fatal(err)
	}
	if got := scramIterations(t, client, credential); got != 0 {
		t.Errorf("The deleted credential has %d iterations", got)
	}
	if n := recorder.Count(keyAlterScram); n != 4 {
		t.Errorf("%d requests, want 4: %s", n, recorder)
	}
}

// Brokers learn of a new credential one after the other.
func TestCredentialIsMissingOnlyIfNoBrokerListsIt(t *testing.T) {
	client, _, recorder := recordedClient(t, 0)
	credential := ScramCredential{User: testbed.UniqueName(t), Mechanism: MechanismScramSHA512}
	if err := client.SetScramCredential(testContext(t), credential, 5000, "secret"); err != nil {
		t.Fatal(err)
	}
	var once sync.Once
	recorder.Intercept(func(q testbed.Request) (verdict testbed.Verdict) {
		if q.Key == int16(kmsg.DescribeUserSCRAMCredentials) {
			once.Do(func() {
				verdict = testbed.EditAnswer(func(response kmsg.Response) { response.(*kmsg.DescribeUserSCRAMCredentialsResponse).Results = nil })
			})
		}
		return verdict
	})
	if got := scramIterations(t, client, credential); got != 5000 {
		t.Errorf("One broker does not list the credential yet, and it has %d iterations, want 5000", got)
	}
	if err := client.DeleteScramCredential(testContext(t), credential); err != nil {
		t.Error(err)
	}
}

// One of the credentials in a request is invalid. The others are stored.
func TestRejectedCredentialDoesNotAffectOthers(t *testing.T) {
	client, _ := sharedClient(t)
	user := testbed.UniqueName(t)
	writes := []scramWrite{{User: user, Mechanism: MechanismScramSHA256, iterations: 4096}, {User: user + "-2", Mechanism: MechanismScramSHA256, iterations: 100}}
	for i := range writes {
		writes[i].salt, writes[i].password = []byte("salt"), []byte("secret")
	}
	errs := client.writeScram(testContext(t), writes)
	if errs[0] != nil || errs[1] == nil || !strings.Contains(errs[1].Error(), "Too few iterations") {
		t.Errorf("Got %v", errs)
	}
	if got := scramIterations(t, client, writes[0].ScramCredential); got != 4096 {
		t.Errorf("The valid credential has %d iterations", got)
	}
	if err := client.DeleteScramCredential(testContext(t), writes[0].ScramCredential); err != nil {
		t.Error(err)
	}
}
