// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/files"
)

// classPath returns the class path of a Kafka version. Maven resolves it once. The result is cached
// until the POM changes or a JAR file is missing.
func classPath(ctx context.Context, version string) (string, error) {
	pom, err := files.Files.ReadFile(generationOf(version).pom)
	if err != nil {
		return "", err
	}
	cache, err := cacheDir()
	if err != nil {
		return "", err
	}
	kept := filepath.Join(cache, fmt.Sprintf("classpath-%s-%x", version, sha256.Sum256(pom))[:len("classpath-")+len(version)+17])
	// Test packages run in parallel processes. One of them resolves the class path, and the others
	// wait.
	unlock, err := lockFile(kept + ".lock")
	if err != nil {
		return "", err
	}
	defer unlock()
	if content, err := os.ReadFile(kept); err == nil && allExist(filepath.SplitList(string(content))) {
		return string(content), nil
	}
	if err := runMaven(ctx, map[string][]byte{"pom.xml": pom},
		"dependency:build-classpath", "-Dkafka.version="+version, "-Dmdep.outputFile="+kept); err != nil {
		return "", fmt.Errorf("resolve the jars of Kafka %s: %w", version, err)
	}
	content, err := os.ReadFile(kept)
	return strings.TrimSpace(string(content)), err
}

func allExist(paths []string) bool {
	for _, path := range paths {
		if _, err := os.Stat(path); err != nil {
			return false
		}
	}
	return len(paths) > 0
}

// runMaven runs Maven goals in a temporary directory with these files, keyed by slash-separated path.
func runMaven(ctx context.Context, project map[string][]byte, args ...string) error {
	mvn, err := exec.LookPath("mvn")
	if err != nil {
		return errors.New("mvn not found: install Apache Maven 3.10 or later")
	}
	dir, err := os.MkdirTemp("", "kafka-testbed-mvn-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	for name, content := range project {
		path := filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, content, 0o600); err != nil {
			return err
		}
	}
	cmd := exec.CommandContext(ctx, mvn, append([]string{"--quiet", "--batch-mode"}, args...)...)
	cmd.Dir = dir
	var output bytes.Buffer
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("mvn %s: %w\n%s", strings.Join(args, " "), err, strings.TrimSpace(output.String()))
	}
	return nil
}
