//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/posnet/posnet/hack/cluster"
)

// indentedBlock matches commands in the notes. The first block creates a network, and the others run until Ctrl-C.
var indentedBlock = regexp.MustCompile(`(?m)(^  .*\n)+`)

// pasteNotes starts the first commands of the installed chart's notes in a shell, whose current namespace is that of the
// network. The result waits for the shell, which ends when the network is ready.
func (n *network) pasteNotes(t *testing.T) (wait func() error) {
	t.Helper()
	if _, err := exec.LookPath("kubectl"); err != nil {
		t.Log("kubectl is not installed: applying the sample instead of the notes")
		n.applySample(t)
		return func() error { return nil }
	}

	notes, err := n.cluster.Helm(t.Context(), "get", "notes", cluster.Release, "--namespace", operatorNamespace)
	must(t, err)
	commands := indentedBlock.FindString(notes)
	if commands == "" {
		t.Fatalf("the notes have no commands:\n%s", notes)
	}

	shell := exec.CommandContext(withTimeout(t, commandTimeout), "bash", "-e")
	shell.Env = append(os.Environ(), "KUBECONFIG="+n.namespaceKubeconfig(t))
	shell.Stdin = strings.NewReader(commands)
	shell.Stdout = t.Output()
	shell.Stderr = shell.Stdout
	shell.WaitDelay = time.Second
	must(t, shell.Start())

	wait = sync.OnceValue(shell.Wait)
	t.Cleanup(func() { _ = wait() }) // after a failure, the shell must not write to a test that has ended
	return wait
}

// namespaceKubeconfig returns the path of a kubeconfig whose current namespace is that of the networks.
func (w *suite) namespaceKubeconfig(t *testing.T) string {
	t.Helper()

	text, err := w.cluster.KubeconfigText()
	must(t, err)
	config, err := clientcmd.Load([]byte(text))
	must(t, err)
	config.Contexts[config.CurrentContext].Namespace = w.namespace

	path := filepath.Join(t.TempDir(), "kubeconfig")
	must(t, clientcmd.WriteToFile(*config, path))
	return path
}
