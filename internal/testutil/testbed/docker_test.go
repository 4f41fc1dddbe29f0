// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"os/exec"
	"strings"
	"testing"
)

func TestDockerRejectsClustersThatNeedTheJVM(t *testing.T) {
	t.Setenv(EnvImage, "localhost/kafka:test")
	oauth := &SASL{Mechanisms: []string{OAuthBearer}, Tokens: Tokens{JWKS: "http://127.0.0.1/keys"}}

	for want, o := range map[string]Options{
		"ZooKeeper": {Version: "3.9.2", Mode: ZooKeeper},
		EnvImage:    {Version: "4.0.0"},
		"OAuth":     {Listeners: []Listener{{Name: "SASL", Protocol: "SASL_PLAINTEXT", SASL: oauth}}},
	} {
		_, err := StartDocker(t.Context(), o)
		if err == nil || !strings.Contains(err.Error(), "need the JVM") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v", want, err)
		}
	}
}

func TestImageIsOfficialUnlessNamed(t *testing.T) {
	for named, want := range map[string]string{"": "apache/kafka:4.4.0", "localhost/kafka:test": "localhost/kafka:test"} {
		t.Setenv(EnvImage, named)
		if got := imageOf("4.4.0"); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestAccContainersStopStartAndAreRemoved(t *testing.T) {
	if !UsesDocker() {
		t.Skip("did not run: make testacc-docker runs it")
	}
	c := Own(t, Options{Brokers: 2})
	expectContainers := func(after string, err error, want int) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s: %v", after, err)
		}
		names, err := exec.Command("docker", "ps", "--all", "--filter", "name="+c.run.pod.name, "--format", "{{.Names}}").Output()
		if got := strings.Fields(string(names)); err != nil || len(got) != want {
			t.Fatalf("After %s there are the containers %v (%v), want %d", after, got, err, want)
		}
	}

	expectContainers("Stop", c.Stop(t.Context(), 2), 2)
	expectContainers("Restart", c.Restart(t.Context(), 2), 3)
	checkClientLeavesStoppedBroker(t, c)
	expectContainers("Close", c.Close(), 0)
}
