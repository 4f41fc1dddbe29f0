// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
)

const (
	// EnvImage names an image to use instead of apache/kafka. It needs cat and java on its PATH, and
	// Kafka's JAR files in /opt/kafka/libs.
	EnvImage = "KAFKA_IMAGE"

	imageClassPath = "/opt/kafka/libs/*"
)

// FindDocker returns an error of one line if no Docker engine answers.
func FindDocker(ctx context.Context) error {
	if err := exec.CommandContext(ctx, "docker", "info").Run(); err != nil {
		return errors.New("no Docker engine answers (docker info): install and start Docker")
	}
	return nil
}

// StartDocker is [Start] with each server in a container.
func StartDocker(ctx context.Context, o Options) (*Cluster, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, err
	}
	if err := o.checkDocker(); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, 3*startTimeout) // Docker may have to pull an image
	defer cancel()
	if err := FindDocker(ctx); err != nil {
		return nil, err
	}

	return startWith(ctx, o, runtime{image: imageOf(o.Version), classPath: imageClassPath, generation: generationOf(o.Version)})
}

func imageOf(version string) string { return cmp.Or(os.Getenv(EnvImage), "apache/kafka:"+version) }

// checkDocker returns an error if containers cannot run a cluster with these options.
func (o Options) checkDocker() error {
	version := cmp.Or(o.Version, DefaultVersion)
	major, minor, _ := parseVersion(version)
	callsThisMachine := func(l Listener) bool {
		return l.SASL != nil && (slices.Contains(l.SASL.Mechanisms, OAuthBearer) || slices.Contains(l.SASL.Mechanisms, GSSAPI))
	}

	switch {
	case o.Mode == ZooKeeper || major < 3 || major == 3 && minor < 7:
		return errors.New("ZooKeeper and Kafka before 3.7 need the JVM, because apache/kafka has no image for them")
	case version != DefaultVersion && os.Getenv(EnvImage) != "":
		return fmt.Errorf("brokers of Kafka %s need the JVM or the official image, and %s is set", version, EnvImage)
	case slices.ContainsFunc(o.Listeners, callsThisMachine):
		return errors.New("OAuth and Kerberos need the JVM, because containers cannot reach servers on this machine's loopback address")
	}
	return nil
}

// ImageJars downloads everything that clusters in Docker need from Maven, and returns the class path
// of [DefaultVersion] for building an image.
func ImageJars(ctx context.Context) (string, error) {
	for _, plugin := range []string{policyPlugin, storagePlugin} {
		if _, err := pluginJar(ctx, plugin); err != nil {
			return "", err
		}
	}
	return classPath(ctx, DefaultVersion)
}
