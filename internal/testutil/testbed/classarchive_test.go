// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"os/exec"
	"strings"
	"testing"
)

// TestBrokersLoadClassesFromTheArchive protects fast starts: a JVM ignores an archive that does not
// fit, and then only starts more slowly.
func TestBrokersLoadClassesFromTheArchive(t *testing.T) {
	NeedsJava(t)
	if UsesDocker() {
		t.Skip("did not run: the shared cluster runs in Docker")
	}
	java, err := findJava(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	path, err := classPath(t.Context(), DefaultVersion)
	if err != nil {
		t.Fatal(err)
	}
	archive, err := classArchive(t.Context(), runtime{java: java, classPath: path, generation: generationOf(DefaultVersion)})
	if err != nil {
		t.Fatal(err)
	}
	// Without arguments, Kafka prints its usage and fails.
	out, _ := exec.CommandContext(t.Context(), java, "-XX:+UseSerialGC", "-XX:SharedArchiveFile="+archive, "-Xlog:class+load",
		"-cp", path+":/another.jar", "kafka.Kafka").CombinedOutput()
	if !strings.Contains(string(out), "kafka.Kafka$ source: shared objects file (top)") {
		t.Errorf("The classes are not loaded from %s:\n%s", archive, tail(string(out), 5))
	}
}
