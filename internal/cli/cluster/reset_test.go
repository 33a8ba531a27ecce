package cluster

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
)

func TestReset(t *testing.T) {
	const args, patch = "reset net --yes", " patch " + networkResource + ` net --patch={"metadata":{"resourceVersion":"7"`
	oldID, newID := strings.Repeat("a", 64), strings.Repeat("b", 64)
	request := []string{"0s" + patch + `},"spec":{"reset":{"networkId":"` + oldID + `","snapshot":null}}}`}
	withdrawn := func(at string) []string {
		return []string{request[0], at + patch + `},"spec":{"reset":null}}`}
	}

	before := func(change func(*memoryCluster)) func(*memoryCluster) {
		return func(m *memoryCluster) {
			m.network.ResourceVersion = "7"
			m.network.Status.NetworkID = oldID
			change(m)
		}
	}
	// reports lets the operator respond after two seconds.
	reports := func(id string, state v1alpha1.ResetState, conditions ...metav1.Condition) func(*memoryCluster) {
		return before(func(m *memoryCluster) {
			m.events[2] = func() {
				s := &m.network.Status
				s.ObservedGeneration, s.NetworkID, s.Conditions = m.network.Generation, id, conditions
				if state != "" {
					s.Reset = &v1alpha1.ResetStatus{NetworkID: oldID, State: state}
				}
			}
		})
	}
	stalled := metav1.Condition{Type: v1alpha1.ConditionStalled, Status: metav1.ConditionTrue}
	progressing := func(reason string) metav1.Condition {
		return metav1.Condition{Type: v1alpha1.ConditionProgressing, Reason: reason, Message: "the cause"}
	}
	succeeds := reports(newID, v1alpha1.ResetComplete, readyConditions()...)

	checkCommands(t, map[string]commandCase{
		"it waits for the new chain": {args: args, prepare: succeeds, seconds: 2, text: newID, writes: request},
		"the user agrees":            {args: "reset -o json", input: "y\n", prepare: succeeds, seconds: 2, text: oldID, writes: request},
		"the user declines":          {args: "reset", input: "\n", prepare: succeeds, code: usage.ExitFailed, text: "[y/N]"},
		"no user is there":           {args: "reset", prepare: succeeds, code: usage.ExitFailed, text: "--yes"},
		"no chain":                   {args: args, code: usage.ExitFailed, text: "has no chain"},
		"an empty snapshot":          {args: args + " --snapshot=", prepare: succeeds, code: usage.ExitUsage},
		"a missing file":             {args: args + " --snapshot=monday", prepare: succeeds, code: usage.ExitFailed, text: "possnapshot/NAME"},
		"a missing PosSnapshot": {
			args: args + " --snapshot=possnapshot/x", code: usage.ExitFailed, text: "PosSnapshot x",
			prepare: before(func(m *memoryCluster) { m.failures["get "+snapshotResource] = "(NotFound)" }),
		},
		"a pause": {args: args, prepare: before(func(m *memoryCluster) { m.network.Spec.Paused = true }), code: usage.ExitFailed},
		"its snapshot does not stay in the spec": {
			args: args + " --snapshot=possnapshot/x", seconds: 3,
			prepare: func(m *memoryCluster) { succeeds(m); m.events[3] = m.events[2] },
			writes:  []string{strings.Replace(request[0], "null", `"x"`, 1), strings.Replace(request[0], "0s", "2s", 1)},
		},
		"status shows an ignored request": {
			args: "status", text: "the cause",
			prepare: before(func(m *memoryCluster) {
				m.network.Spec.Reset = &v1alpha1.Reset{NetworkID: newID}
				m.network.Status.Reset = &v1alpha1.ResetStatus{NetworkID: newID, State: v1alpha1.ResetIgnored, Message: "the cause"}
			}),
		},
		"one is running": {
			args: args, code: usage.ExitFailed,
			prepare: before(func(m *memoryCluster) { m.network.Status.Reset = &v1alpha1.ResetStatus{State: v1alpha1.ResetRunning} }),
		},
		"a restored manifest has the same request": {
			args: args, code: usage.ExitFailed, text: "the cause",
			prepare: before(func(m *memoryCluster) {
				m.network.Spec.Reset = &v1alpha1.Reset{NetworkID: oldID}
				m.network.Status.Reset = &v1alpha1.ResetStatus{NetworkID: oldID, State: v1alpha1.ResetComplete, Message: "the cause"}
			}),
		},
		"the operator takes the request as done": {
			args: args, prepare: reports(oldID, v1alpha1.ResetComplete, readyConditions()...),
			code: usage.ExitFailed, seconds: 2, writes: withdrawn("2s"),
		},
		"an older CRD": {
			args: args, prepare: before(func(m *memoryCluster) { m.hasOlderCRD = true }), code: usage.ExitFailed, text: "CRD", writes: request,
		},
		"an invalid spec": {
			args: args, prepare: reports(oldID, v1alpha1.ResetWaiting, stalled, progressing("InvalidSpec")),
			code: usage.ExitFailed, seconds: 2, text: "the cause", writes: withdrawn("2s"),
		},
		"a damaged chain waits for a snapshot": {
			args: args + " --timeout 4500ms", prepare: reports(oldID, v1alpha1.ResetWaiting, stalled, progressing("WaitingForSnapshot")),
			code: usage.ExitUnknown, seconds: 4, text: "no request remains", writes: withdrawn("4.5s"),
		},
		"the new chain fails": {
			args: args, prepare: reports(newID, v1alpha1.ResetComplete, stalled, unreadyConditions()[0]),
			code: usage.ExitFailed, seconds: 2, text: "bob is down", writes: request,
		},
		"a deployment tool reverts it": {
			args: args, prepare: before(func(m *memoryCluster) { m.events[1] = func() { m.network.Spec.Reset = nil } }),
			code: usage.ExitFailed, seconds: 1, text: "another client", writes: request,
		},
	})
}

func TestResetSparesTheChainAfterTheConfirmedOne(t *testing.T) {
	inMemory(t, func(t *testing.T, m *memoryCluster) {
		m.network.Status.NetworkID = "next"

		f := resetFlags{cluster: m.connect()}
		if _, err := f.reset(t.Context(), v1alpha1.Reset{NetworkID: "confirmed"}, func(string) {}); err == nil || len(m.writes) > 0 {
			t.Errorf("got %v after %q", err, m.writes)
		}
	})
}
