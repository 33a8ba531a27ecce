package test

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/posnet/posnet/internal/basics/processgroup"
	"github.com/posnet/posnet/internal/cli/usage"
)

const (
	// maxBuildBytes is many times the size of posnet, also with debug information.
	maxBuildBytes = 1 << 30
	// maxResponseBytes is ten times the largest status.
	maxResponseBytes = 16 << 20
	// maxLogBytes keeps the end of what a build prints, where a panic is.
	maxLogBytes = 1 << 20
	// buildStopTimeout is how long an interrupted build has to stop its nodes.
	buildStopTimeout = 30 * time.Second
	// shortHashBytes give eight digits.
	shortHashBytes = 4
)

// build is a private copy of a program of "--vary program". A rebuild during the experiment does not change it.
type build struct {
	path string
	hash [sha256.Size]byte
}

func (b build) shortHash() string { return hex.EncodeToString(b.hash[:shortHashBytes]) }

// findBuild returns the file that a value of the factor names, with the extension that Windows may need.
func findBuild(value string) (string, error) {
	path, err := usage.ExpandHome(value)
	if err == nil {
		path, err = filepath.Abs(path) // so that the PATH is not searched
	}
	if err == nil {
		path, err = exec.LookPath(path)
	}
	if err != nil {
		return "", fmt.Errorf("%w: give the path of an executable build of posnet, such as bin/posnet", cmp.Or(errors.Unwrap(err), err))
	}

	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > maxBuildBytes {
		return "", fmt.Errorf("it is no file of at most %d GiB: give the path of a build of posnet", maxBuildBytes>>30)
	}
	return path, nil
}

// copyBuild copies a program into a new directory below parent.
func copyBuild(value, parent string) (b build, err error) {
	path, err := findBuild(value)
	if err != nil {
		return b, err
	}

	content, err := os.ReadFile(path)
	if err != nil {
		return b, err
	}
	dir, err := os.MkdirTemp(parent, "")
	if err != nil {
		return b, err
	}

	b = build{path: filepath.Join(dir, programName+filepath.Ext(path)), hash: sha256.Sum256(content)}
	return b, os.WriteFile(b.path, content, 0o700)
}

// call passes a request to the build. It also returns what the build has printed, which explains an error.
func (b build) call(ctx context.Context, request caseRequest) (response caseResponse, log []byte, err error) {
	input, err := json.Marshal(request)
	if err != nil {
		return response, nil, err
	}

	var stderr logTail
	stdout := limitedBuffer{limit: maxResponseBytes}
	cmd := exec.Command(b.path, runCaseName)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = bytes.NewReader(input), &stdout, &stderr
	cmd.WaitDelay = time.Second // a process that it has left behind can keep the pipes open

	stop := os.Kill // a simulation has nothing to clean up, and a changed rule may loop without end
	if request.Processes != nil {
		stop = os.Interrupt
	}

	err = runInGroup(ctx, cmd, stop)
	if err == nil && (json.Unmarshal(stdout.content, &response) != nil || response.Version == "") {
		err = errors.New("its output is no result")
	}
	return response, append(stderr.content, stdout.content[:min(len(stdout.content), maxLogBytes)]...), err
}

// runInGroup runs a command, and leaves none of its processes behind. The end of the context sends it a signal, and kills it later.
func runInGroup(ctx context.Context, cmd *exec.Cmd, stop os.Signal) error {
	group, err := processgroup.Start(cmd)
	if err != nil {
		return err
	}
	defer group.Close()

	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()

	select {
	case err := <-exited:
		return err
	case <-ctx.Done():
		group.Signal(stop)
	}

	select {
	case err := <-exited:
		return err
	case <-time.After(buildStopTimeout):
		group.Signal(os.Kill)
		return <-exited
	}
}

// limitedBuffer fails beyond its limit, which closes the pipe of a program that prints without end.
type limitedBuffer struct {
	content []byte
	limit   int
}

func (b *limitedBuffer) Write(p []byte) (int, error) {
	if len(b.content)+len(p) > b.limit {
		return 0, fmt.Errorf("it has printed more than %d MiB", b.limit>>20)
	}

	b.content = append(b.content, p...)
	return len(p), nil
}

// logTail keeps the last maxLogBytes.
type logTail struct{ content []byte }

func (t *logTail) Write(p []byte) (int, error) {
	t.content = append(t.content, p...)
	t.content = t.content[max(0, len(t.content)-maxLogBytes):]

	return len(p), nil
}
