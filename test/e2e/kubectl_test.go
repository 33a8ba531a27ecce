//go:build e2e

package e2e

import (
	"archive/zip"
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// testKubectl uses the network of the sample with kubectl posnet, while a restart breaks the
// forwarded ports.
func testKubectl(t *testing.T, w *suite) {
	suitetest.NeedProgram(t, "kubectl")
	n := w.quickstart(t)
	p := newPlugin(t, w)
	if out := p.run(t, "status", "quickstart"); !strings.Contains(out, "4/4") {
		t.Errorf("the status is\n%s", out)
	}
	p.awaitCompletion(t, "dave", "replace", "quickstart", "d")
	p.run(t, "send", "--from", "dev0", "--to", "dev1", "50")
	if out := p.run(t, "balance", "dev1"); out != "1000050\n" {
		t.Errorf("dev1 has %s tokens", out)
	}
	if out := p.run(t, "mine", "50"); !strings.HasPrefix(out, "mined 50 blocks, up to height ") {
		t.Errorf("mine printed %q", out)
	}

	blocks := p.command(t.Context(), "watch", "-o", "json")
	var errs bytes.Buffer
	blocks.Stderr = &errs
	stdout, err := blocks.StdoutPipe()
	must(t, err)
	must(t, blocks.Start())
	lines := bufio.NewReader(stdout)
	if _, err := lines.ReadString('\n'); err != nil { // it reconnects only after the first connection
		t.Fatalf("watch prints no block: %v\n%s", err, errs.String())
	}
	before := n.podIncarnations(t)
	p.run(t, "restart")
	for pod, incarnation := range n.podIncarnations(t) {
		if before[pod] == incarnation {
			t.Errorf("pod %s has not restarted", pod)
		}
	}
	isPlugin := func(e metav1.ManagedFieldsEntry) bool { return e.Manager == "posnet" }
	if !slices.ContainsFunc(n.get(t).ManagedFields, isPlugin) {
		t.Error("the restart was not written by the field manager posnet")
	}
	p.run(t, "load", "--rate", "50", "--for", "5s")
	must(t, blocks.Process.Signal(syscall.SIGINT))
	printed, err := io.ReadAll(lines)
	must(t, err)
	must(t, blocks.Wait())
	if bytes.Count(printed, []byte("\n")) < 5 || !strings.Contains(errs.String(), "connecting again") {
		t.Errorf("watch printed\n%s\n%s", printed, errs.String())
	}

	before = n.podIncarnations(t)
	p.run(t, "replace", "quickstart", "dave")
	if pod := n.podKey("dave").Name; n.podIncarnations(t)[pod] == before[pod] {
		t.Errorf("pod %s was not replaced", pod)
	}
	n.awaitRunning(t)

	logs := p.run(t, "logs", "--tail", "5")
	for _, validator := range []string{"alice", "bob", "carol", "dave"} {
		if !strings.Contains(logs, "  "+validator+" ") {
			t.Errorf("the logs have no line of %s:\n%s", validator, logs)
		}
	}
	file := filepath.Join(t.TempDir(), "report.zip")
	p.run(t, "report", "--file", file)
	checkReport(t, file)
}

// commandTimeout is longer than testTimeout, because one command can start a network and run all steps of a test.
const commandTimeout = 3 * testTimeout

// plugin runs kubectl posnet.
type plugin struct {
	kubeconfig, namespace, dir string
}

func newPlugin(t *testing.T, w *suite) *plugin {
	t.Helper()

	dir, err := w.pluginDir()
	must(t, err)
	return &plugin{kubeconfig: w.cluster.Kubeconfig, namespace: w.namespace, dir: dir}
}

// buildPlugin builds the command into a directory, as posnet, as the plugin and as its completion.
func buildPlugin(dir string) error {
	path, err := programtest.Build(dir)
	if err != nil {
		return err
	}

	link := func(name string) error { return os.Link(path, filepath.Join(dir, name)) }
	return errors.Join(link("kubectl-posnet"), link("kubectl_complete-posnet"))
}

func (p *plugin) kubectl() programtest.Program {
	env := []string{"KUBECONFIG=" + p.kubeconfig, "PATH=" + p.dir + string(os.PathListSeparator) + os.Getenv("PATH")}
	return programtest.Program{Path: "kubectl", Env: env, Timeout: commandTimeout, WaitDelay: time.Second}
}

func (p *plugin) args(args []string) []string {
	return append([]string{"posnet", "--namespace=" + p.namespace}, args...)
}

func (p *plugin) command(ctx context.Context, args ...string) *exec.Cmd {
	return p.kubectl().Command(ctx, p.args(args)...)
}

func (p *plugin) run(t *testing.T, args ...string) string {
	t.Helper()
	return p.kubectl().MustRun(t, p.args(args)...)
}

// awaitCompletion waits until kubectl completes the last argument to a word. On a busy host, a completion can time out.
func (p *plugin) awaitCompletion(t *testing.T, want string, args ...string) {
	t.Helper()

	await.NoError(t, "kubectl completes "+want, func() error {
		cmd := p.command(t.Context(), args...)
		cmd.Args = slices.Insert(cmd.Args, 1, "__complete")

		out, err := cmd.Output()
		if err == nil && !strings.HasPrefix(string(out), want+"\n") {
			return fmt.Errorf("the completions are %q", out)
		}
		return err
	})
}

// checkReport checks that a report has the logs of the validators and no Secret.
func checkReport(t *testing.T, path string) {
	t.Helper()
	report, err := zip.OpenReader(path)
	must(t, err)
	defer report.Close()
	for _, name := range []string{"network.yaml", "objects.yaml", "objects.txt", "kubernetes-version.yaml", "logs/alice.txt", "logs/dave.txt"} {
		if _, err := report.Open(name); err != nil {
			t.Errorf("the report has no %s", name)
		}
	}
	for _, file := range report.File {
		r, err := file.Open()
		must(t, err)
		content, err := io.ReadAll(r)
		must(t, err)
		if bytes.Contains(content, []byte("kind: Secret\n")) {
			t.Errorf("%s contains a Secret", file.Name)
		}
	}
}
