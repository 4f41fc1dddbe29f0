// SPDX-License-Identifier: MPL-2.0

package cli

import (
	"archive/zip"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/terraformcli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// terraform init installs the provider from a release ZIP file in a filesystem mirror, and a plan
// works. The file comes from dist/, or is built in the same way.
func TestAccInstallFromMirror(t *testing.T) {
	t.Parallel()
	w := Bare(t)
	cluster := testbed.Shared(t)
	topic := cluster.UniqueTopic(t, 1, 1)
	mirror := w.Path("mirror")
	version := mirrorRelease(t, mirror)
	w.ConfigureCLI(fmt.Sprintf("provider_installation {\n  filesystem_mirror {\n    path    = %q\n    include = [\"kafka-layout/*\"]\n  }\n}\n", filepath.ToSlash(mirror)))
	exact := fmt.Sprintf(`kafka = { source = "kafka-layout/kafka", version = "= %s" }`, version)
	configuration := strings.Replace(ProviderBlock(cluster.BootstrapServers()), `kafka = { source = "kafka-layout/kafka" }`, exact, 1)
	w.Write("main.tf", configuration+fmt.Sprintf("resource \"kafka_topic_config\" \"installed\" {\n  topic  = %q\n  config = { \"retention.ms\" = \"3600000\" }\n}\n", topic))

	w.Run("init").Succeeds().Says("Installed kafka-layout/kafka v"+version, "has been successfully initialized")
	w.Run("plan", "-detailed-exitcode").Exits(Changes).Says("Plan: 1 to add, 0 to change, 0 to destroy").SaysNot("overrides are in effect")

	w.Write("main.tf", strings.Replace(configuration, exact, `kafka = { source = "kafka-layout/kafka", version = "= 99.0.0" }`, 1))
	w.Run("init", "-upgrade").Exits(Failed).Says("no available releases match the given constraints 99.0.0")
}

const installedRoot = `
terraform {
  backend "local" { path = "other.tfstate" }
}

module "core" { source = "./core" }
`

const installedModule = `
terraform {
  required_providers {
    kafka = { source = "kafka-layout/kafka", version = %[1]q }
  }
}

resource "kafka_topic_config" "this" {
  topic  = %[2]q
  config = { "max.message.bytes" = "2097152" }
}

resource "kafka_topic_assignment" "this" {
  topic      = %[2]q
  assignment = { 0 = [1], 1 = [1] }
}

resource "kafka_broker_config" "this" {
  broker_id = 1
  config    = { "log.cleaner.backoff.ms" = "20000" }
}
`

// A provider in the plugin directory works with a backend and a module, without a CLI configuration.
func TestAccInstallIntoPluginDirectory(t *testing.T) {
	t.Parallel()
	Bare(t) // skips the test before a cluster starts
	cluster := testbed.Own(t, testbed.Options{Brokers: 1})

	for name, install := range map[string]func(t *testing.T, plugins string) (version string){
		"make install": makeInstall,
		"release ZIP":  mirrorRelease,
	} {
		t.Run(name, func(t *testing.T) {
			w, home := Bare(t), t.TempDir()
			w.Setenv("HOME", home)
			version := install(t, filepath.Join(home, ".terraform.d", "plugins"))

			if err := os.Mkdir(w.Path("core"), 0o755); err != nil {
				t.Fatal(err)
			}
			w.Write("main.tf", ProviderBlock(cluster.BootstrapServers())+installedRoot)
			w.Write("core/main.tf", fmt.Sprintf(installedModule, version, cluster.UniqueTopic(t, 1, 1)))

			w.Run("init").Succeeds().Says("Installed kafka-layout/kafka")
			w.Run("apply", "-auto-approve").Succeeds().Says("3 added")
			w.Run("plan", "-detailed-exitcode").Succeeds()
			w.Run("destroy", "-auto-approve").Succeeds()
		})
	}
}

// makeInstall runs make install for a plugin directory, and returns a version constraint that it must meet.
func makeInstall(t *testing.T, plugins string) (version string) {
	t.Helper()
	root, err := terraformcli.Root(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	bin := t.TempDir()
	cmd := exec.CommandContext(t.Context(), "make", "install", "PLUGINS="+plugins, "INSTALLED_TFRC="+filepath.Join(bin, "tfrc"))
	cmd.Dir, cmd.Env = root, append(os.Environ(), "GOBIN="+bin)
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("make install: %v\n%s", err, output)
	}
	return "~> 0.1"
}

// mirrorRelease copies a release ZIP file for this platform to a filesystem mirror and returns its
// version.
func mirrorRelease(t *testing.T, mirror string) (version string) {
	t.Helper()
	root, err := terraformcli.Root(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	host := os.Getenv("TF_ACC_PROVIDER_HOST") // terraform-plugin-testing uses the same variable for OpenTofu
	if host == "" {
		host = "registry.terraform.io"
	}
	packed := filepath.Join(mirror, host, "kafka-layout", "kafka")
	if err := os.MkdirAll(packed, 0o755); err != nil {
		t.Fatal(err)
	}
	prefix, suffix := terraformcli.ProviderName+"_", fmt.Sprintf("_%s_%s.zip", runtime.GOOS, runtime.GOARCH)
	released, err := filepath.Glob(filepath.Join(root, "dist", prefix+"*"+suffix))
	if err != nil {
		t.Fatal(err)
	}
	if len(released) == 0 {
		const packedHere = "0.0.1-packed"
		t.Log("dist/ has no release zip: the binary under test is packed as one")
		if err := pack(filepath.Join(packed, prefix+packedHere+suffix), Provider(t), terraformcli.ProviderName+"_v"+packedHere); err != nil {
			t.Fatal(err)
		}
		return packedHere
	}
	name := filepath.Base(released[len(released)-1])
	t.Logf("The release zip is dist/%s", name)
	zipped, err := os.ReadFile(released[len(released)-1])
	if err == nil {
		err = os.WriteFile(filepath.Join(packed, name), zipped, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSuffix(strings.TrimPrefix(name, prefix), suffix)
}

// pack writes a ZIP file with one executable, like a release.
func pack(path, binary, name string) (err error) {
	target, err := os.Create(path)
	if err != nil {
		return err
	}
	defer func() {
		if closed := target.Close(); err == nil {
			err = closed
		}
	}()
	source, err := os.Open(binary)
	if err != nil {
		return err
	}
	defer func() { _ = source.Close() }()
	archive := zip.NewWriter(target)
	header := &zip.FileHeader{Name: name, Method: zip.Store}
	header.SetMode(0o755)
	entry, err := archive.CreateHeader(header)
	if err != nil {
		return err
	}
	if _, err := io.Copy(entry, source); err != nil {
		return err
	}
	return archive.Close()
}
