package validator

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"os"
	"os/exec"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/localnet/logs"
)

// parkTimeout is about the time that a new process would cost. A node closes in milliseconds, unless a client hangs.
const parkTimeout = 200 * time.Millisecond

// child is a process of this program.
type child struct {
	cmd    *exec.Cmd
	stdin  io.Writer
	exited <-chan struct{}
	parked chan struct{} // receives each parkedReply

	mu     sync.Mutex
	stderr *logs.StderrWriter // of its current node
}

func startChild(dir string, stderr *logs.StderrWriter, flags ...string) (*child, error) {
	program, err := executable()
	if err = cmp.Or(CheckMain(), err); err != nil {
		return nil, err
	}

	c := &child{stderr: stderr, parked: make(chan struct{}, 1)}
	c.cmd = newCommand(c, program, childArgument, dir)
	c.cmd.Args[0] = os.Args[0]
	c.cmd.Args = append(c.cmd.Args, flags...)
	if c.stdin, err = c.cmd.StdinPipe(); err != nil {
		return nil, err
	}

	var release func()
	err = shareOf(dir).start(c.cmd, func() (err error) {
		release, err = startTethered(c.cmd)
		return err
	})
	if err != nil {
		return nil, err
	}

	c.exited = watchExit(c.cmd)
	go func() {
		<-c.exited
		release()
	}()

	return c, nil
}

// Write receives the output of the process.
func (c *child) Write(output []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	text, isParked := bytes.CutSuffix(output, []byte{parkedReply})
	_, err := c.stderr.Write(text)
	if isParked && len(c.parked) == 0 {
		c.parked <- struct{}{}
	}

	return len(output), err
}

// send reports false if the process has exited.
func (c *child) send(request byte) bool {
	_, err := c.stdin.Write([]byte{request})
	return err == nil
}

// park reports whether the process has closed its node, with all files and ports. Otherwise the process has exited.
func (c *child) park() bool {
	c.send(parkRequest)

	select {
	case <-c.parked:
		return true
	case <-c.exited:
	case <-time.After(parkTimeout):
	}

	c.kill()
	return false
}

// resume lets a parked process start a node from the files as they are now. It reports false if the process has exited.
func (c *child) resume(stderr *logs.StderrWriter) bool {
	c.mu.Lock()
	c.stderr = stderr
	c.mu.Unlock()

	return c.send(resumeRequest)
}

func (c *child) kill() {
	_ = c.cmd.Process.Kill() // fails only if it has exited
	<-c.exited
}

// wait has the result of Run.
func (c *child) wait(ctx context.Context) error {
	if wait(ctx, c.cmd, c.exited, c.stderr, func() { c.send(stopRequest) }, c.kill) {
		return nil
	}
	return exitOf(c.cmd, c.stderr).explain()
}
