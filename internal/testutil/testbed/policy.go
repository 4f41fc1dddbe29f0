// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/files"
)

// policyJar returns the path of the policy JAR file. Maven builds it once. The result is cached
// until the sources change.
func policyJar(ctx context.Context) (string, error) {
	project, err := policyProject()
	if err != nil {
		return "", err
	}
	cache, err := cacheDir()
	if err != nil {
		return "", err
	}
	sum := sha256.New()
	_ = fs.WalkDir(files.Files, "policy", func(path string, entry fs.DirEntry, _ error) error {
		sum.Write(project[path]) // sorted by path
		return nil
	})
	kept := filepath.Join(cache, fmt.Sprintf("policy-%x.jar", sum.Sum(nil)[:8]))
	unlock, err := lockFile(kept + ".lock")
	if err != nil {
		return "", err
	}
	defer unlock()
	if _, err := os.Stat(kept); err == nil {
		return kept, nil
	}
	build, err := os.MkdirTemp(cache, "policy-build-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(build) }()
	if err := runMaven(ctx, project, "--file", "policy/pom.xml", "package", "-Djar.directory="+build); err != nil {
		return "", fmt.Errorf("build files/policy: %w", err)
	}
	return kept, os.Rename(filepath.Join(build, "testbed-policy.jar"), kept)
}

// policyProject returns the files of the Maven project, keyed by slash-separated path.
func policyProject() (map[string][]byte, error) {
	project := map[string][]byte{}
	err := fs.WalkDir(files.Files, "policy", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		project[path], err = files.Files.ReadFile(path)
		return err
	})
	return project, err
}
