package apiserver

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/reset"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// These tests need the managed fields of a real API server. A suspended network is reset without any pod.
const suspended = singleValidator + "  hibernate: true\n"

// requestAsCommand sends the patch of the nightly Job, and returns the id that it names.
func (r *testEnv) requestAsCommand(name string) string {
	r.t.Helper()

	const patch = `[{"op":"add","path":"/spec/reset","value":{}},{"op":"copy","from":"/status/networkId","path":"/spec/reset/networkId"}]`
	n := r.get(name)
	if err := r.client.Patch(r.t.Context(), n, client.RawPatch(apitypes.JSONPatchType, []byte(patch)), client.FieldOwner("posnet")); err != nil {
		r.t.Fatal(err)
	}
	return n.Spec.Reset.NetworkID
}

func (r *testEnv) awaitReleased(name string, state v1alpha1.ResetState) *v1alpha1.PosNetwork {
	r.t.Helper()

	return r.await(name, fmt.Sprintf("the reset is %s, and no command owns it", state), func(n *v1alpha1.PosNetwork) bool {
		return isObserved(n) && reset.HasState(n, state) && !reset.ReadOwners(n.ManagedFields).HasCommand
	})
}

// deploy applies a manifest as Helm 4 does: server-side, and without force.
func (r *testEnv) deploy(name, spec string) {
	r.t.Helper()

	u := manifest(r.t, r.namespace, name, spec)
	if err := r.client.Apply(r.t.Context(), client.ApplyConfigurationFromUnstructured(u), client.FieldOwner("helm")); err != nil {
		r.t.Fatal(err)
	}
}

func hasChain(n *v1alpha1.PosNetwork) bool { return n.Status.NetworkID != "" }

func TestCommandTakesNoFieldFromGit(t *testing.T) {
	t.Parallel()
	r := newEnvWithoutPods(t)
	r.deploy("alpha", suspended+"  paused: false\n")
	r.await("alpha", "it has a chain", hasChain)
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.LogLevel = "debug" })

	// Without controllers, the old claim is never deleted, so a reset stays Running.
	old := r.requestAsCommand("alpha")
	n := r.awaitReleased("alpha", v1alpha1.ResetRunning)
	if n.Generation != 3 || n.Spec.Reset.NetworkID != old {
		t.Fatalf("the operator has changed the spec: generation %d has %+v", n.Generation, n.Spec.Reset)
	}

	fromGit := suspended + "  reset: {networkId: " + strings.Repeat("a", 64) + "}\n"
	for _, spec := range []string{suspended, fromGit, fromGit + "  pprof: true\n", suspended} {
		r.deploy("alpha", spec)
	}
	if n := r.get("alpha"); n.Spec.Reset != nil || n.Spec.LogLevel != "debug" {
		t.Errorf("the spec is %+v", n.Spec)
	}
}

func TestWaitingRequestOfACommandIsWithdrawn(t *testing.T) {
	suitetest.Long(t)
	t.Parallel()
	r := newEnvWithoutPods(t)
	r.deploy("alpha", suspended)
	r.await("alpha", "it has a chain", hasChain)
	r.deploy("alpha", suspended+"  paused: true\n")

	old := r.requestAsCommand("alpha")
	r.awaitReleased("alpha", v1alpha1.ResetWaiting)

	r.stop()
	r.clock.Step(reset.CommandTimeout + time.Minute)
	r.deploy("alpha", suspended) // the pause ends during the day
	r.startOperator()

	n := r.await("alpha", "the request is gone", func(n *v1alpha1.PosNetwork) bool { return isObserved(n) && n.Spec.Reset == nil })
	if n.Status.NetworkID != old || n.Status.Reset != nil {
		t.Errorf("the chain %s has become %s, with the reset %+v", old, n.Status.NetworkID, n.Status.Reset)
	}
	await.NoError(t, "there is a Warning", func() error {
		if events := r.events("alpha"); !slices.ContainsFunc(events, func(e string) bool { return strings.Contains(e, "Warning ResetWithdrawn") }) {
			return fmt.Errorf("the Events are %q", events)
		}
		return nil
	})
}
