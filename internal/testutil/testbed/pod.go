// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// spareBrokers is the number of brokers that can be added to a cluster in Docker, because a running
// container cannot publish more ports.
const spareBrokers = 2

// pod is an idle container whose network and process namespaces the containers of a cluster share, as
// in Kubernetes. The servers thus have the same addresses as on the JVM.
//
// It runs cat on a pipe from this process. When the pipe closes, even after SIGKILL, cat ends and the
// system kills all other processes of the namespace.
type pod struct {
	name  string
	flags []string // of docker run, for the servers
	cmd   *exec.Cmd
	pipe  io.Closer
}

// startPod starts the pod of the cluster in dir, and publishes the client ports of the nodes.
func startPod(ctx context.Context, run *runtime, dir string, ports map[int]nodePorts) (*pod, error) {
	user, err := containerUser(ctx)
	if err != nil {
		return nil, err
	}

	p := &pod{name: filepath.Base(dir)}
	p.flags = []string{"--network", "container:" + p.name, "--pid", "container:" + p.name, "--user", user}
	// Tests write keystores to temporary directories.
	for _, path := range []string{os.TempDir(), dir, run.policyJar, run.storageJar} {
		if path != "" {
			p.flags = append(p.flags, "--volume", path+":"+path)
		}
	}

	args := []string{"run", "--rm", "--interactive", "--name", p.name, "--entrypoint", "cat"}
	for _, ofNode := range ports {
		for _, port := range append([]int{ofNode.client}, ofNode.listeners...) {
			args = append(args, "--publish", fmt.Sprintf("%s:%d:%d", loopback, port, port))
		}
	}
	p.cmd = exec.Command("docker", append(args, run.image)...)
	run.watchdog.join(p.cmd)

	if err := p.start(ctx); err != nil {
		return nil, fmt.Errorf("run the image %s (%s names another one): %w", run.image, EnvImage, err)
	}
	return p, nil
}

// containerUser returns the user in a container who owns the files of this process.
func containerUser(ctx context.Context) (string, error) {
	options, err := exec.CommandContext(ctx, "docker", "info", "--format", "{{.SecurityOptions}}").Output()
	if err != nil {
		return "", fmt.Errorf("docker info: %w", err)
	}
	if strings.Contains(string(options), "rootless") {
		return "0:0", nil
	}
	return fmt.Sprintf("%d:%d", os.Getuid(), os.Getgid()), nil
}

// start starts the container and waits until cat repeats a line.
func (p *pod) start(ctx context.Context) error {
	in, err := p.cmd.StdinPipe()
	if err != nil {
		return err
	}
	out, err := p.cmd.StdoutPipe()
	if err != nil {
		return err
	}
	var messages bytes.Buffer
	p.pipe, p.cmd.Stderr = in, &messages

	if err := p.cmd.Start(); err != nil {
		return err
	}
	stop := context.AfterFunc(ctx, func() { _ = p.cmd.Process.Kill() })
	defer stop()

	fmt.Fprintln(in)
	if _, err := out.Read(make([]byte, 1)); err != nil {
		p.close()
		return fmt.Errorf("%s\n%s", p.cmd.ProcessState, tail(messages.String(), maxPrinted))
	}
	return nil
}

func (p *pod) containerOf(n *node) string { return fmt.Sprintf("%s-node-%d", p.name, n.id) }

// javaArguments returns the arguments with which docker runs java for a node. The start scripts of
// the image are not used, because they accept only one keystore for all listeners.
func (p *pod) javaArguments(image string, n *node, env map[string]string) []string {
	args := slices.Concat([]string{"run", "--rm", "--name", p.containerOf(n), "--workdir", n.dir}, p.flags)
	for key, value := range env {
		if key == "KAFKA_LISTENERS" {
			value = strings.ReplaceAll(value, loopback, "") // published ports arrive at another interface
		}
		args = append(args, "--env", key+"="+value)
	}
	return append(args, "--entrypoint", "java", image)
}

// signal sends a signal to the server of a node. It is sent by name, because macOS has other numbers.
func (p *pod) signal(n *node, sig syscall.Signal) error {
	names := map[syscall.Signal]string{syscall.SIGTERM: "TERM", syscall.SIGKILL: "KILL", syscall.SIGSTOP: "STOP", syscall.SIGCONT: "CONT"}
	if output, err := exec.Command("docker", "kill", "--signal", names[sig], p.containerOf(n)).CombinedOutput(); err != nil {
		return fmt.Errorf("send SIG%s to node %d: %w: %s", names[sig], n.id, err, bytes.TrimSpace(output))
	}
	return nil
}

// close ends the pod, and with it all servers.
func (p *pod) close() {
	_ = p.pipe.Close()
	_ = p.cmd.Wait()
}
