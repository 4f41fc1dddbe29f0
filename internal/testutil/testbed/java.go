// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
)

const minimumJava = 25

var javaVersion = regexp.MustCompile(`version "(\d+)`)

// findJava returns the path of a supported Java: the one in JAVA_HOME, or the first one in PATH.
func findJava(ctx context.Context) (string, error) {
	if usesNoJava() {
		return "", fmt.Errorf("%s=none allows no Java: unset it, or begin the test with testbed.NeedsJava", EnvWay)
	}

	install := fmt.Sprintf("install a JDK, version %d or later (for example openjdk-%[1]d-jdk-headless), or set JAVA_HOME", minimumJava)
	java := filepath.Join(os.Getenv("JAVA_HOME"), "bin", "java")
	if os.Getenv("JAVA_HOME") == "" {
		found, err := exec.LookPath("java")
		if err != nil {
			return "", errors.New("java not found: " + install)
		}
		java = found
	}
	out, err := exec.CommandContext(ctx, java, "-version").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s does not run (%w): %s", java, err, install)
	}
	match := javaVersion.FindSubmatch(out)
	if match == nil {
		return "", fmt.Errorf("%s tells no version: %s", java, install)
	}
	if major, _ := strconv.Atoi(string(match[1])); major < minimumJava {
		return "", fmt.Errorf("%s is version %d: %s", java, major, install)
	}
	return java, nil
}
