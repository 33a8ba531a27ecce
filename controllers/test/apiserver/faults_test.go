package apiserver

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// setFaults writes the annotation without the checks of the command.
func (r *testEnv) setFaults(network string, faults ...string) {
	r.t.Helper()

	requests := []livefault.Request{}
	for _, fault := range faults {
		requests = append(requests, livefault.NewRequest(fault, r.clock.Now(), time.Hour))
	}
	list, _ := json.Marshal(requests)
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.AnnotationFaults, list)

	if err := r.client.Patch(r.t.Context(), r.get(network), client.RawPatch(apitypes.MergePatchType, patch)); err != nil {
		r.t.Fatal(err)
	}
}

// awaitFaults waits until each fault has a state, followed by the beginning of its message.
func (r *testEnv) awaitFaults(network string, want ...string) {
	r.t.Helper()
	r.await(network, fmt.Sprintf("the faults are %q", want), func(n *v1alpha1.PosNetwork) bool {
		return slices.EqualFunc(n.Status.Faults, want, func(f v1alpha1.FaultStatus, want string) bool {
			return strings.HasPrefix(fmt.Sprint(f.State, " ", f.Message), want)
		})
	})
}

func TestFaults(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", fourValidators+activeBuilder)
	r.awaitReady("alpha")
	before := r.pods("alpha")

	r.setFaults("alpha", "partition alice,bob", "equivocate dave", "wipe dave", "explode")
	r.awaitFaults("alpha", "Active no group has a quorum", "Rejected equivocate leaves evidence", "Rejected", "Rejected")

	// A rollout waits for the end of a fault.
	r.setFaults("alpha", "delay 1ms")
	r.awaitFaults("alpha", "Active the chain continues")
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.LogLevel = "warn" })
	r.await("alpha", "the rollout waits", func(n *v1alpha1.PosNetwork) bool {
		return strings.Contains(formatStatus(n), "waiting for the end of the faults")
	})
	r.assertPodsUnchanged("alpha", before, "")
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.LogLevel = "" })

	r.setFaults("alpha", "stop dave")
	r.awaitFaults("alpha", "Active the chain continues without dave")
	r.awaitDeleted(before["dave"])

	// It ends by itself.
	r.clock.Step(time.Hour + time.Second)
	r.awaitFaults("alpha")
	r.awaitReady("alpha")
}

func TestFaultHoldsAcrossRestarts(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", fourValidators+activeBuilder)
	r.awaitReady("alpha")
	r.setFaults("alpha", "withhold alice bob")
	r.awaitFaults("alpha", "Active")

	// Only the file can give a new process its fault while no operator runs.
	r.stop()
	since := message.Timestamp(types.TimeOf(time.Now()))
	r.kubelet.InjectFaults(faults{Crashes: map[apitypes.UID]int32{r.pods("alpha")["alice"].UID: 1}})
	r.delete(r.pods("alpha")["bob"])
	for _, name := range []string{"alice", "bob"} {
		if s := r.awaitProcess("alpha", name, since); !livefault.HasOrder(&s) || s.Faults.Withhold == nil {
			t.Errorf("%s has started with the faults %v", name, s.Faults)
		}
	}

	// A long absence is a gap.
	r.clock.Step(time.Minute)
	r.startOperator()
	r.await("alpha", "the status shows the gap", func(n *v1alpha1.PosNetwork) bool {
		f := n.Status.Faults[0]
		return f.State == v1alpha1.FaultActive && strings.Contains(f.Message, "gap: the operator was absent")
	})

	r.setFaults("alpha")
	r.awaitFaults("alpha")
	if peers := (&corev1.ConfigMap{ObjectMeta: r.objectMeta("alpha-peers")}); !r.exists(peers) || peers.Data[faultfile.Name] != "" {
		t.Errorf("after the end, the ConfigMap has %v", peers.Data)
	}
	r.awaitReady("alpha")
}

// awaitProcess returns the first status of a validator's process that has started after a time.
func (r *testEnv) awaitProcess(network, validator string, since message.Timestamp) (s message.Status) {
	r.t.Helper()
	await.NoError(r.t, validator+" has restarted", func() (err error) {
		if pod := r.pods(network)[validator]; pod != nil {
			s, err = r.nodeStatus(pod)
		}
		if err == nil && s.StartedAt <= since {
			err = fmt.Errorf("it started at %v", s.StartedAt)
		}
		return err
	})
	return s
}
