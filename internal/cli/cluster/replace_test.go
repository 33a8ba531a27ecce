package cluster

import (
	"maps"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
)

// deletions returns the commands that begin the replacement of a node.
func deletions(at, name string) []string {
	return []string{at + " delete persistentvolumeclaims data-net-" + name + "-0", at + " delete pods net-" + name + "-0"}
}

const forcesDave = ` delete --raw=/api/v1/namespaces/default/pods/net-dave-0 ` +
	`{"apiVersion":"v1","kind":"DeleteOptions","gracePeriodSeconds":0,"preconditions":{"uid":"old"}}`

func TestReplaceDeletesNothingAfterRefusal(t *testing.T) {
	const args, mayStillRun = "replace net dave", "host h4 does not respond, and dave may still run"

	checkCommands(t, map[string]commandCase{
		"a lost host": {
			args: args, prepare: func(m *memoryCluster) { m.loseHost("h4") },
			code: usage.ExitFailed, text: "shut the host down first. --accept-risk replaces it",
		},
		"a deleted Node": {
			args: args, prepare: func(m *memoryCluster) { delete(m.nodes, "h4") },
			code: usage.ExitFailed, text: mayStillRun,
		},
		"a silent kubelet": {
			args: args, prepare: func(m *memoryCluster) { m.downHost = "h4" },
			code: usage.ExitFailed, seconds: 31, text: mayStillRun,
		},
		"an error hides the Lease": {
			args: args, prepare: func(m *memoryCluster) { m.failures["get leases"] = "timeout" },
			code: usage.ExitUnknown, text: "timeout",
		},
		"the pods are unknown": {
			args: args + " --accept-risk", prepare: func(m *memoryCluster) { m.failures["get pods"] = forbidden },
			code: usage.ExitUnknown, text: forbidden,
		},
		"a silent operator": {
			args: args, prepare: func(m *memoryCluster) { m.isOperatorDown = true },
			code: usage.ExitUnknown, seconds: 31, text: "not replaced: the status of net may be outdated",
		},
		"the pods contradict the status": {
			args: args + " --timeout 4500ms", prepare: func(m *memoryCluster) { m.isOperatorDown = true; delete(m.pods, "bob") },
			code: usage.ExitUnknown, seconds: 4, text: "not replaced: the status of net may be outdated: it counts nodes whose pods are down (bob)",
		},
		"no quorum without it": {
			args: args, prepare: func(m *memoryCluster) { *m.validator("bob") = v1alpha1.ValidatorStatus{Name: "bob", EffectiveStake: 1} },
			code: usage.ExitFailed, text: "the chain cannot continue without dave",
		},
		"a host that accepts pods": {args: "replace net --host h4", code: usage.ExitFailed, seconds: 1, text: "kubectl cordon h4"},
		"an unknown validator":     {args: "replace net eve", code: usage.ExitUsage, text: `has no validator "eve"`},
		"an unknown host":          {args: "replace net --host h9", code: usage.ExitUsage, text: "has no node on host h9"},
		"no validator":             {args: "replace net", code: usage.ExitUsage},
		"an empty host":            {args: "replace net --host=", code: usage.ExitUsage, text: "is empty"},
		"a host and a validator":   {args: args + " --host h4", code: usage.ExitUsage, text: "excludes VALIDATOR"},
	})
}

// A user who names the validator may accept this risk.
func TestReplaceWarnsOfTheLastCopy(t *testing.T) {
	const lastCopy = "the last copy of the chain may be on the volume of dave"

	othersAreOffline := func(m *memoryCluster) {
		for _, name := range []string{"alice", "bob", "carol"} {
			*m.validator(name) = v1alpha1.ValidatorStatus{Name: name, EffectiveStake: 1}
		}
	}

	checkCommands(t, map[string]commandCase{
		"before it advises consent": {args: "replace net dave", prepare: othersAreOffline, code: usage.ExitFailed, text: lastCopy},
		"with consent": {
			args: "replace net dave --accept-risk", prepare: othersAreOffline,
			seconds: 2, text: "Warning: " + lastCopy, writes: deletions("1s", "dave"),
		},
	})
}

func TestReplaceForcesOnlyWithConsent(t *testing.T) {
	const refusal = "do not delete its pod by force"

	checkCommands(t, map[string]commandCase{
		"an overdue pod": {
			args: "replace net dave", prepare: func(m *memoryCluster) { m.hangsAfterHeartbeat("h4") },
			code: usage.ExitFailed, seconds: 62, text: refusal, writes: deletions("1s", "dave"),
		},
		"an overdue pod, with consent": {
			args: "replace net dave --accept-risk", prepare: func(m *memoryCluster) { m.downHost = "h4" },
			seconds: 63, writes: append(deletions("1s", "dave"), "1m2s"+forcesDave),
		},
		"the loss is noticed after the deletion": {
			args:    "replace net dave",
			prepare: func(m *memoryCluster) { m.hangsAfterHeartbeat("h4"); m.events[9] = func() { m.loseHost("h4") } },
			code:    usage.ExitFailed, seconds: 9, text: refusal, writes: deletions("1s", "dave"),
		},
		"a lost host, with consent": {
			args: "replace net dave --accept-risk", prepare: func(m *memoryCluster) { m.loseHost("h4") },
			seconds: 2, writes: append(deletions("1s", "dave"), "1s"+forcesDave),
		},
		"a locked key, with consent": {
			args: "replace net dave --accept-risk", prepare: func(m *memoryCluster) { m.lockedSecret = "net-dave-keys" },
			seconds: 2, writes: append([]string{"1s annotate secrets net-dave-keys posnet.dev/in-use-on-"}, deletions("1s", "dave")...),
		},
		"a locked key, without": {
			args: "replace net dave", prepare: func(m *memoryCluster) { m.lockedSecret = "net-dave-keys" },
			seconds: 2, writes: deletions("1s", "dave"),
		},
		"a proxy rejects the UID": {
			args:    "replace net dave --accept-risk",
			prepare: func(m *memoryCluster) { m.loseHost("h4"); m.failures["delete --raw"] = "(NotFound)" },
			seconds: 2,
			writes: append(deletions("1s", "dave"),
				"1s delete pods --field-selector=metadata.name=net-dave-0,spec.nodeName=h4 --force --grace-period=0"),
		},
		"another pod has the name": {
			args: "replace net dave --accept-risk",
			prepare: func(m *memoryCluster) {
				m.loseHost("h4")
				m.failures["delete --raw"] = "(Conflict)"
				m.events[5] = func() { m.recreatePod("net-dave-0") }
			},
			seconds: 5, writes: deletions("1s", "dave"),
		},
	})
}

// hangsAfterHeartbeat stops the kubelet of a host after a command has read its Lease once.
func (m *memoryCluster) hangsAfterHeartbeat(host string) { m.events[1] = func() { m.downHost = host } }

func TestReplace(t *testing.T) {
	const done = "dave of net runs with a new volume"
	twoOnH4 := func(m *memoryCluster) {
		m.place("carol", "h4")
		m.nodes["h4"].Spec.Unschedulable = true
	}

	checkCommands(t, map[string]commandCase{
		"a healthy validator": {args: "replace net dave", seconds: 2, text: done, writes: deletions("1s", "dave")},
		"no right to read hosts": {
			args: "replace net dave",
			prepare: func(m *memoryCluster) {
				m.failures = map[string]string{"get nodes": forbidden, "get leases": forbidden}
			},
			seconds: 2, text: done, writes: deletions("1s", "dave"),
		},
		"the pod stays if its claim does": {
			args: "replace net dave", prepare: func(m *memoryCluster) { m.failures["delete persistent"] = forbidden },
			code: usage.ExitUnknown, seconds: 1, text: forbidden,
		},
		"the new process does not vote": {
			args:    "replace net dave --timeout 9500ms",
			prepare: func(m *memoryCluster) { m.events[2] = func() { m.validator("dave").Voting = false } },
			code:    usage.ExitUnknown, seconds: 9, text: "waiting until dave votes", writes: deletions("1s", "dave"),
		},
		"the operator ends before the old process": {
			args: "replace net dave --timeout 59500ms",
			prepare: func(m *memoryCluster) {
				m.hangsAfterHeartbeat("h4")
				m.events[3] = func() { m.isOperatorDown = true }
				m.events[50] = func() { m.recreatePod("net-dave-0") }
			},
			code: usage.ExitUnknown, seconds: 59, text: "may be outdated", writes: deletions("1s", "dave"),
		},
		"two voters take turns": {
			args: "replace net --host h4", prepare: twoOnH4,
			seconds: 4, text: done, writes: append(deletions("1s", "carol"), deletions("3s", "dave")...),
		},
		"each step is judged again": {
			args:    "replace net --host h4",
			prepare: func(m *memoryCluster) { twoOnH4(m); m.events[3] = func() { delete(m.pods, "bob") } },
			code:    usage.ExitFailed, seconds: 3, text: "cannot continue without dave", writes: deletions("1s", "carol"),
		},
		"a step waits for all its pods": {
			args: "replace net --host h4 --accept-risk --timeout 4500ms",
			prepare: func(m *memoryCluster) {
				twoOnH4(m)
				m.loseHost("h4")
				m.failures["delete --raw=/api/v1/namespaces/default/pods/net-carol-0"] = "(Conflict)"
			},
			code: usage.ExitUnknown, seconds: 4, writes: slices.Concat(deletions("1s", "carol"), deletions("1s", "dave"), []string{"1s" + forcesDave}),
		},
		"a banned validator is skipped": {
			args:    "replace net --host h4",
			prepare: func(m *memoryCluster) { twoOnH4(m); m.validator("carol").Staking.State = v1alpha1.ValidatorBanned },
			code:    usage.ExitFailed, seconds: 2, text: "carol is banned", writes: deletions("1s", "dave"),
		},
		"a skipped validator is reported after the last step": {
			args: "replace net --host h4",
			prepare: func(m *memoryCluster) {
				twoOnH4(m)
				m.place("bob", "h4")
				m.validator("alice").EffectiveStake = 9
				m.validator("bob").Staking.State = v1alpha1.ValidatorBanned
			},
			code: usage.ExitFailed, seconds: 4, text: "bob is banned", writes: append(deletions("1s", "carol"), deletions("3s", "dave")...),
		},
		"a host without nodes": {
			args: "replace net --host h4", prepare: func(m *memoryCluster) { m.place("dave", "h1") },
			seconds: 1, text: "network net has no node on host h4",
		},
	})
}

func TestReplaceStopsIfItsNodeIsRemoved(t *testing.T) {
	const removed = "dave has been removed"

	leavesSpec := func(m *memoryCluster) { m.network.Spec.Validators = m.network.Spec.Validators[:3] }
	leavesStatus := func(m *memoryCluster) { m.network.Status.ValidatorStatuses = m.network.Status.ValidatorStatuses[:3] }
	removesDave := func(keepsPod bool) func(*memoryCluster) {
		return func(m *memoryCluster) {
			m.network.Spec.Disruption.AllowDestructiveTests = true
			m.events[2] = func() {
				leavesSpec(m)
				leavesStatus(m)
				if !keepsPod {
					delete(m.pods, "dave")
				}
			}
		}
	}

	checkCommands(t, map[string]commandCase{
		"it has no pod": {
			args: "replace net dave", prepare: removesDave(false),
			code: usage.ExitFailed, seconds: 2, text: removed, writes: deletions("1s", "dave"),
		},
		"its new pod has not ended yet": {
			args: "replace net dave", prepare: removesDave(true),
			code: usage.ExitFailed, seconds: 2, text: removed, writes: deletions("1s", "dave"),
		},
		"a wipe": {
			args: "fault wipe dave --yes", prepare: removesDave(false),
			code: usage.ExitFailed, seconds: 2, text: removed, writes: append([]string{"0s patch"}, deletions("1s", "dave")...),
		},
		"only the status lacks it": {
			args:    "replace net dave --timeout 4500ms",
			prepare: func(m *memoryCluster) { m.events[2] = func() { leavesStatus(m) } },
			code:    usage.ExitUnknown, seconds: 4, text: "waiting until dave votes", writes: deletions("1s", "dave"),
		},
		"it still runs, until it has left the chain": {
			args: "replace net dave", prepare: leavesSpec,
			seconds: 2, text: "runs with a new volume", writes: deletions("1s", "dave"),
		},
	})
}

func TestWipe(t *testing.T) {
	const args = "fault wipe dave --yes"
	wipe := append([]string{"0s patch"}, deletions("1s", "dave")...) // the patch stores the other faults
	allowed := func(change func(*memoryCluster)) func(*memoryCluster) {
		return func(m *memoryCluster) {
			m.network.Spec.Disruption.AllowDestructiveTests = true
			change(m)
		}
	}

	checkCommands(t, map[string]commandCase{
		"the network does not allow it": {args: args, code: usage.ExitFailed, text: "allowDestructiveTests"},
		"the node is restored": {
			args: args, prepare: allowed(func(*memoryCluster) {}),
			seconds: 2, text: "restored by the others", writes: wipe,
		},
		"the chains differ afterwards": {
			args: args, prepare: allowed(func(m *memoryCluster) { m.network.Status.Conditions[1].Status = metav1.ConditionTrue }),
			code: usage.ExitFailed, seconds: 2, text: "the chains differ", writes: wipe,
		},
		"--yes accepts no risk": {
			args: args, prepare: allowed(func(m *memoryCluster) { m.loseHost("h4") }),
			code: usage.ExitFailed, text: "kubectl posnet replace net dave --accept-risk", writes: wipe[:1],
		},
		"a test runs": {
			args: args, prepare: allowed(func(m *memoryCluster) { m.tests = []v1alpha1.PosTest{testOf("net", "")} }),
			code: usage.ExitFailed, text: "test check runs on network net",
		},
		"the tests are unknown": {
			args: args, prepare: allowed(func(m *memoryCluster) { m.failures["get "+testResource] = forbidden }),
			code: usage.ExitUnknown, text: forbidden,
		},
	})
}

func testOf(network string, verdict v1alpha1.Verdict) v1alpha1.PosTest {
	t := v1alpha1.PosTest{ObjectMeta: metav1.ObjectMeta{Name: "check"}}
	t.Spec.Network = network
	t.Status.Verdict = verdict
	return t
}

func TestPodsByValidator(t *testing.T) {
	pod := func(name, validator string) corev1.Pod {
		return corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{"posnet.dev/validator": validator}}}
	}

	pods := podsByValidator([]corev1.Pod{pod("net-alice-0", "alice"), pod("debug-copy", "alice"), pod("other-bob-0", "bob")}, "net")
	if len(pods) != 1 || pods["alice"].Name != "net-alice-0" {
		t.Errorf("got pods of %v", slices.Collect(maps.Keys(pods)))
	}
}
