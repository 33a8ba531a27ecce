// Package cluster creates a local kind cluster that runs posnet. It requires Go and Docker. It
// finds or builds a node image, builds the image of posnet and installs the chart.
// hack/kind and test/e2e use it.
package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

const modulePath = "github.com/posnet/posnet"

// Host is the local host.
type Host struct {
	root    string    // the directory of the source
	out     io.Writer // for progress
	started time.Time
}

// NewHost returns the host with the source directory of this module, which contains the charts and
// scripts. It prints progress to out.
func NewHost(ctx context.Context, out io.Writer) (*Host, error) {
	h := &Host{out: out, started: time.Now()}
	root, err := h.output(ctx, "go", "list", "-m", "-f", "{{.Dir}}", modulePath)
	if err != nil {
		return nil, fmt.Errorf("find the source of %s; run this within a clone of it: %w", modulePath, err)
	}
	h.root = root
	return h, nil
}

// SourcePath returns the path of a file in the source directory.
func (h *Host) SourcePath(elements ...string) string {
	return filepath.Join(append([]string{h.root}, elements...)...)
}

// EnsureDocker checks that the Docker daemon responds. Otherwise, the error says what to do.
func (h *Host) EnsureDocker(ctx context.Context) error {
	_, err := h.output(ctx, "docker", "info")
	if err == nil {
		return nil
	}

	advice := "start Docker or Docker Desktop"
	switch {
	case errors.Is(err, exec.ErrNotFound):
		advice = "install Docker"
	case strings.Contains(err.Error(), "permission denied"):
		advice = "give this user access to Docker, for example through the group docker"
	}

	if _, err := exec.LookPath("podman"); err == nil {
		advice += `; with Podman, create a cluster yourself and run ` +
			`"make docker-build docker-push deploy CONTAINER_TOOL=podman IMG=REGISTRY/posnet:TAG"`
	}
	return fmt.Errorf("the kind cluster needs Docker: %s\n%w", advice, err)
}

// LogStep prints the time since NewHost and a message.
func (h *Host) LogStep(format string, args ...any) {
	fmt.Fprintf(h.out, "== %5s  "+format+"\n", append([]any{time.Since(h.started).Round(time.Second)}, args...)...)
}

// run runs a command and prints its output.
func (h *Host) run(ctx context.Context, name string, args ...string) error {
	cmd := h.command(ctx, name, args...)
	cmd.Stdout, cmd.Stderr = h.out, h.out
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s %s: %w", name, strings.Join(args, " "), err)
	}
	return nil
}

// Kustomize returns the objects that "kubectl apply -k" would apply for a source directory.
func (h *Host) Kustomize(ctx context.Context, elements ...string) (string, error) {
	return h.runTool(ctx, "kustomize", "build", h.SourcePath(elements...))
}

// runTool runs a tool of hack/tools, which hack/tool.sh provides, and returns its output.
func (h *Host) runTool(ctx context.Context, name string, args ...string) (string, error) {
	program, err := h.output(ctx, "bash", h.SourcePath("hack", "tool.sh"), name)
	if err != nil {
		return "", err
	}
	return h.output(ctx, program, args...)
}

// output runs a command and returns its standard output. Its standard error is in the error.
func (h *Host) output(ctx context.Context, name string, args ...string) (string, error) {
	cmd := h.command(ctx, name, args...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w\n%s", name, strings.Join(args, " "), err, bytes.TrimSpace(stderr.Bytes()))
	}
	return strings.TrimSpace(string(out)), nil
}

func (h *Host) command(ctx context.Context, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = h.root
	return cmd
}
