//go:build unix

package processgroup

import (
	"os/exec"
	"syscall"
)

// removerScript deletes a directory when its input ends.
const removerScript = `trap '' HUP INT TERM; read line; rm -rf -- "$0"`

// RemoveIfKilled deletes a directory if this process ends before it has called stop, even by SIGKILL. Without a shell, it does nothing.
func RemoveIfKilled(dir string) (stop func()) {
	remover := exec.Command(shell, "-c", removerScript, dir)
	remover.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}

	if _, err := remover.StdinPipe(); err != nil || remover.Start() != nil {
		return func() {}
	}
	return func() {
		_ = remover.Process.Kill() // it may have exited
		_ = remover.Wait()
	}
}
