//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func testNetworkTests(t *testing.T, w *suite) { runSamples(t, w, "no-quorum", "join-under-load") }

func testConformance(t *testing.T, w *suite) { runSamples(t, w, "conformance") }

// runSamples runs samples with kubectl posnet test.
func runSamples(t *testing.T, w *suite, samples ...string) {
	suitetest.NeedProgram(t, "kubectl")
	p := newPlugin(t, w)
	for _, sample := range samples {
		file := w.host.SourcePath("config", "samples", "tests", sample+".yaml")
		if out := p.run(t, "test", "-f", file); !strings.Contains(out, "Passed: all steps passed") {
			t.Errorf("%s:\n%s", sample, out)
		}
		p.delete(t, file)
	}
}

const byzantineTest = `apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: byzantine}
spec:
  network: byzantine
  steps:
    - {name: sign twice, equivocate: [carol], until: "blocks >= 3 && equivocations >= 1"}
    - {name: lose a disk, wipe: [dave], until: "blocks >= 1 && lag == 0 && restarts.dave == 1", for: 2m}
`

// testByzantine lets one validator equivocate and wipes another one, while a command uses the network.
func testByzantine(t *testing.T, w *suite) {
	suitetest.NeedProgram(t, "kubectl")

	n := w.create(t, "byzantine", fourValidators+"  disruption: {allowDestructiveTests: true}\n")
	p := newPlugin(t, w)
	file := filepath.Join(t.TempDir(), "test.yaml")
	must(t, os.WriteFile(file, []byte(byzantineTest), 0o600))

	n.awaitRunning(t)
	status, err := n.dial(t, "alice").Status(t.Context())
	must(t, err)
	claim := n.claimUID(t, "dave")

	report := filepath.Join(t.TempDir(), "report.html")
	out := p.run(t, "test", "-f", file, "--report", report, "--ready-line", "^ready$", "--", "sh", "-c",
		`test -n "$POSNET_URL" && test -n "$POSNET_URLS" && posnet call '{"op":"status"}' && echo ready && `+
			`{ posnet watch >/dev/null 2>&1 & sleep 30; }`)
	if !strings.Contains(out, "Passed: all steps passed") || !strings.Contains(out, "the command has exited") {
		t.Errorf("the output is\n%s", out)
	}
	if n.claimUID(t, "dave") == claim {
		t.Error("dave still has its volume claim")
	}

	page, err := os.ReadFile(report)
	must(t, err)
	printed := status.NetworkID.String() // by the command
	for _, part := range []string{"sign twice", "lose a disk", printed} {
		if !strings.Contains(string(page), part) {
			t.Errorf("the report does not contain %q", part)
		}
	}

	checkFaults(t, n, p)
	checkFaultHolds(t, n, p)
	p.delete(t, file)
}

// checkFaults breaks a running network with kubectl posnet fault.
func checkFaults(t *testing.T, n *network, p *plugin) {
	n.awaitRunning(t)
	claim := n.claimUID(t, "dave")

	for _, step := range []struct{ args, want string }{
		{"partition alice,bob --for 10m", "no group has a quorum"},
		{"list", "Active"},
		{"clear", "no faults"},
		{"stop dave --for 10m", "the chain continues without dave"},
		{"clear", "no faults"},
		{"wipe dave", "restarted without data"},
	} {
		args := strings.Fields("fault " + step.args + " --network=" + n.key.Name)
		if out := p.run(t, args...); !strings.Contains(out, step.want) {
			t.Fatalf("fault %s:\n%s", step.args, out)
		}
		if step.args == "clear" {
			n.awaitRunning(t)
		}
	}

	if n.claimUID(t, "dave") == claim {
		t.Error("dave still has its volume claim")
	}
}

// checkFaultHolds deletes one pod and kills another while both withhold. The operator reports a gap if a process
// lacks its fault at the first poll.
func checkFaultHolds(t *testing.T, n *network, p *plugin) {
	fault := func(args string) string { return p.run(t, strings.Fields("fault "+args+" --network="+n.key.Name)...) }

	n.awaitRunning(t)
	fault("withhold alice bob --for 10m")
	fault("delay 10ms --for 10m")

	alice, bob := n.pod(t, "alice"), n.pod(t, "bob")
	n.deletePod(t, "alice")
	must(t, n.kube.Delete(t.Context(), bob, client.GracePeriodSeconds(0)))
	n.awaitNewPod(t, "alice", alice.UID)
	n.awaitNewPod(t, "bob", bob.UID)
	fault("withhold alice bob --for 11m") // returns when the operator has polled both

	if out := fault("clear delay 10ms"); !strings.Contains(out, "Active") || strings.Contains(out, "gap") || strings.Contains(out, "10ms") {
		t.Errorf("want only withhold, without a gap:\n%s", out)
	}
	fault("clear withhold")
	n.awaitRunning(t)
}

func (n *network) claimUID(t *testing.T, validator string) apitypes.UID {
	t.Helper()
	var claim corev1.PersistentVolumeClaim
	key := client.ObjectKey{Namespace: n.key.Namespace, Name: resources.ClaimName(n.key.Name, validator)}
	must(t, n.kube.Get(t.Context(), key, &claim))
	return claim.UID
}

// delete deletes the objects of a file.
func (p *plugin) delete(t *testing.T, file string) {
	t.Helper()
	cmd := exec.CommandContext(withTimeout(t, testTimeout),
		"kubectl", "delete", "--namespace="+p.namespace, "--kubeconfig="+p.kubeconfig, "--filename="+file)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
