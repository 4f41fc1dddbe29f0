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

// The Maven projects in files that have a plug-in for brokers.
const (
	policyPlugin  = "policy"
	storagePlugin = "storage"
)

// pluginJar returns the path of the JAR file of a plug-in. Maven builds it once. The result is cached
// until the sources change.
func pluginJar(ctx context.Context, name string) (string, error) {
	project, err := pluginProject(name)
	if err != nil {
		return "", err
	}
	cache, err := cacheDir()
	if err != nil {
		return "", err
	}
	sum := sha256.New()
	_ = fs.WalkDir(files.Files, name, func(path string, entry fs.DirEntry, _ error) error {
		sum.Write(project[path]) // sorted by path
		return nil
	})
	kept := filepath.Join(cache, fmt.Sprintf("%s-%x.jar", name, sum.Sum(nil)[:8]))
	unlock, err := lockFile(kept + ".lock")
	if err != nil {
		return "", err
	}
	defer unlock()
	if _, err := os.Stat(kept); err == nil {
		return kept, nil
	}
	build, err := os.MkdirTemp(cache, name+"-build-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(build) }()
	if err := runMaven(ctx, project, "--file", name+"/pom.xml", "package", "-Djar.directory="+build); err != nil {
		return "", fmt.Errorf("build files/%s: %w", name, err)
	}
	return kept, os.Rename(filepath.Join(build, "testbed-"+name+".jar"), kept)
}

// pluginProject returns the files of a Maven project, keyed by slash-separated path.
func pluginProject(name string) (map[string][]byte, error) {
	project := map[string][]byte{}
	err := fs.WalkDir(files.Files, name, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		project[path], err = files.Files.ReadFile(path)
		return err
	})
	return project, err
}
