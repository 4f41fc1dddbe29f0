// SPDX-License-Identifier: MPL-2.0

package terraformcli

import (
	"context"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/go-version"
	"github.com/hashicorp/hc-install/product"
	"github.com/hashicorp/hc-install/releases"
)

const (
	// terraformVersion is the version that is downloaded. Resource identity needs 1.12, list
	// resources and actions need 1.14.
	terraformVersion = "1.17.3"

	// downloadTimeout leaves a slow connection enough time for 30 MB.
	downloadTimeout = 15 * time.Minute

	openTofuModule = "github.com/opentofu/opentofu"
)

// terraformInstaller downloads Terraform from HashiCorp's release site and verifies its signature.
func terraformInstaller() installer {
	return installer{
		name: Terraform, version: terraformVersion,
		notice: "Downloading Terraform " + terraformVersion + " from HashiCorp, once.",
		install: func(ctx context.Context, dir string) error {
			_, err := (&releases.ExactVersion{
				Product: product.Terraform, Version: version.Must(version.NewVersion(terraformVersion)),
				InstallDir: dir, Timeout: downloadTimeout, HTTPClient: downloadClient(),
			}).Install(ctx)
			return err
		},
	}
}

// downloadClient gives up soon where the site cannot be reached, and waits for a proxy that scans a
// file before it forwards it.
func downloadClient() *http.Client {
	return &http.Client{Transport: &http.Transport{
		Proxy:                 http.ProxyFromEnvironment,
		DialContext:           (&net.Dialer{Timeout: 15 * time.Second}).DialContext,
		TLSHandshakeTimeout:   30 * time.Second,
		ResponseHeaderTimeout: 2 * time.Minute,
	}}
}

// openTofuInstaller builds OpenTofu from its Go module, in the version that tools/tofu pins.
func openTofuInstaller(ctx context.Context) (installer, error) {
	root, err := Root(ctx)
	if err != nil {
		return installer{}, err
	}
	source := filepath.Join(root, "tools", "tofu")
	pinned, err := output(goCommand(ctx, source, "list", "-m", "-f", "{{.Version}}", openTofuModule))
	if err != nil {
		return installer{}, err
	}
	pinned = strings.TrimPrefix(pinned, "v")
	return installer{
		name: OpenTofu, version: pinned,
		notice: "Building OpenTofu " + pinned + " from source, once. This takes about 12 minutes on 2 cores.",
		install: func(ctx context.Context, dir string) error {
			// Without the flag the version ends in -dev.
			build := goCommand(ctx, source, "build", "-trimpath", "-ldflags=-s -w -X "+openTofuModule+"/version.dev=no",
				"-o", filepath.Join(dir, OpenTofu), openTofuModule+"/cmd/tofu")
			build.Env = append(build.Environ(), "CGO_ENABLED=0")
			_, err := output(build)
			return err
		},
	}, nil
}
