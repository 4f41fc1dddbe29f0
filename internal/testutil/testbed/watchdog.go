// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"fmt"
	"io"
	"os/exec"
	"syscall"
)

// watchdog kills the processes of the cluster when this process ends for any reason.
//
// It is a shell that reads from a pipe, and the leader of the process group of all servers. When
// this process ends, even with SIGKILL, the system closes the pipe, and the shell kills its group.
// This also works for suspended processes and needs no list of process IDs.
type watchdog struct {
	cmd  *exec.Cmd
	pipe io.WriteCloser
}

func startWatchdog() (*watchdog, error) {
	cmd := exec.Command("/bin/sh", "-c", "trap '' HUP INT TERM\nread -r _\nkill -KILL 0")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	pipe, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start the watchdog: %w", err)
	}
	return &watchdog{cmd: cmd, pipe: pipe}, nil
}

// join adds a command to the process group before its start.
func (w *watchdog) join(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: w.cmd.Process.Pid}
}

// close kills the group, including the watchdog.
func (w *watchdog) close() {
	_ = w.pipe.Close()
	_ = w.cmd.Wait()
}
