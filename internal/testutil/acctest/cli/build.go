// SPDX-License-Identifier: MPL-2.0

package cli

import (
	"context"
	"path/filepath"
	"sync"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/terraformcli"
)

// built is the path of the provider binary of this test process.
var built = sync.OnceValues(build)

// Provider returns the path of the provider binary. Each test process brings it up to date once.
func Provider(t testing.TB) string {
	t.Helper()
	path, err := built()
	if err != nil {
		t.Fatalf("Build the provider: %v", err)
	}
	return path
}

// build builds the provider in bin/, which make clean removes, because a test process cannot remove
// it after the last test. The provider uses the race detector if the tests do.
func build() (string, error) {
	ctx := context.Background()
	root, err := terraformcli.Root(ctx)
	if err != nil {
		return "", err
	}

	if raceDetector {
		return terraformcli.BuildProvider(ctx, ".", filepath.Join(root, "bin", "acctest-race"), "-race")
	}
	return terraformcli.BuildProvider(ctx, ".", filepath.Join(root, "bin", "acctest"))
}
