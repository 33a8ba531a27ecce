package posnettest

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
)

const installHint = `run "go get -tool github.com/posnet/posnet/cmd/posnet", or put the program into the PATH`

// findProgram returns an absolute path, because commands run in another directory.
func findProgram(path string) (string, error) {
	var err error
	if path == "" {
		path, err = defaultProgram()
	} else {
		path, err = exec.LookPath(path)
	}
	if err != nil {
		return "", fmt.Errorf("cannot find the posnet program: %w: %s", err, installHint)
	}

	return filepath.Abs(path)
}

// moduleDir is a directory of the module under test. A test can change the working directory later.
var moduleDir, _ = os.Getwd() // empty stands for the current one

// defaultProgram prefers the tool of the module, which has the version of this package.
var defaultProgram = sync.OnceValues(func() (string, error) {
	tool := exec.Command("go", "tool", "-n", "posnet") // compiles it if needed, and prints its path
	tool.Dir = moduleDir

	out, err := tool.Output()
	if err == nil {
		return strings.TrimSpace(string(out)), nil
	}

	exit, hasExited := errors.AsType[*exec.ExitError](err)
	if hasExited && !bytes.Contains(exit.Stderr, []byte("no such tool")) {
		return "", fmt.Errorf("go tool posnet: %s", bytes.TrimSpace(exit.Stderr))
	}
	return exec.LookPath("posnet")
})

// networkInfo is what posnet up --tethered prints.
type networkInfo struct {
	Nodes []struct {
		Name string `json:"name"`
		URL  string `json:"url"`
	} `json:"nodes"`
	DevAccounts int `json:"devAccounts"`
}

// process is a posnet up that ends with its standard input.
type process struct {
	program, dir string
	info         networkInfo

	up     *exec.Cmd
	tether io.Closer
	stderr bytes.Buffer // may be read after Wait
}

// startProcess returns when the network is ready. It keeps its files in dir.
func startProcess(program, dir string, files []string) (*process, error) {
	args := []string{"up", "--tethered", "--api-port=0", "--p2p-port=0", "--console-port=0", "--metrics-port=0"}
	for _, file := range files {
		args = append(args, "--filename="+file)
	}

	p := &process{program: program, dir: dir}
	p.up = p.command(args...)
	p.up.Stderr = &p.stderr

	stdout, err := p.up.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if p.tether, err = p.up.StdinPipe(); err != nil {
		return nil, err
	}
	if err := p.up.Start(); err != nil {
		return nil, err
	}

	line, err := bufio.NewReader(stdout).ReadBytes('\n')
	if err == nil {
		err = json.Unmarshal(line, &p.info)
	}
	if err != nil {
		return nil, fmt.Errorf("the network did not start: %w", cmp.Or(p.stop(), err))
	}
	return p, nil
}

// command runs in the directory of the network, so that no posnet.yaml or POSNET_DIR of the user has an effect.
func (p *process) command(args ...string) *exec.Cmd {
	cmd := exec.Command(p.program, args...)
	cmd.Dir = p.dir
	cmd.Env = append(cmd.Environ(), "POSNET_DIR=", "POSNET_URL=")

	return cmd
}

// run returns the output of a posnet command.
func (p *process) run(args ...string) (string, error) {
	out, err := p.command(args...).CombinedOutput()
	text := strings.TrimSpace(string(out))
	if err != nil {
		return "", fmt.Errorf("posnet %s: %w: %s", strings.Join(args, " "), err, text)
	}
	return text, nil
}

// stop returns when all validators have exited.
func (p *process) stop() error {
	_ = p.tether.Close() // Wait reports why the process has ended

	err := p.up.Wait()
	text := strings.TrimSpace(p.stderr.String())

	switch {
	case err == nil:
		return nil
	case strings.Contains(text, "unknown flag: --tethered"):
		return fmt.Errorf("%s is too old: %s", p.program, installHint)
	}
	return fmt.Errorf("posnet up: %w: %s", err, text)
}
