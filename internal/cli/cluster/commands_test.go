package cluster

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/livefault"
)

func operatorIsGone(m *memoryCluster) {
	m.isOperatorDown = true
	m.network.Status.LastHeartbeatTime.Time = m.start.Add(-time.Hour)
}

func TestStatus(t *testing.T) {
	checkCommands(t, map[string]commandCase{
		"ready": {args: "status", text: "Running"},
		"not ready": {
			args: "status -o json", prepare: func(m *memoryCluster) { m.network.Status.Conditions = unreadyConditions() },
			code: usage.ExitFailed, text: "not ready: net: bob is down",
		},
		"another network is not ready": {
			args: "status", prepare: func(m *memoryCluster) { m.others = append(m.others, forwardingNetwork("new", "")) },
			code: usage.ExitFailed, text: "not ready: new:",
		},
		"an old heartbeat": {args: "status net", prepare: operatorIsGone, code: usage.ExitUnknown, seconds: 21, text: "Unknown"},
		"an old heartbeat is renewed": {
			args:    "status net",
			prepare: func(m *memoryCluster) { operatorIsGone(m); m.events[5] = func() { m.isOperatorDown = false } },
			seconds: 5,
		},
		"a pod is missing": {
			args: "status net", prepare: func(m *memoryCluster) { m.isOperatorDown = true; delete(m.pods, "bob") },
			code: usage.ExitUnknown, seconds: 21, text: "whose pods are down (bob)",
		},
		"no right to list pods": {args: "status net", prepare: func(m *memoryCluster) { m.failures["get pods"] = forbidden }},
		"no cluster": {
			args: "status net", prepare: func(m *memoryCluster) { m.failures["get"] = "connection refused" },
			code: usage.ExitUnknown, text: "connection refused",
		},
	})
}

func TestClusterCannotAdvanceItsTime(t *testing.T) {
	checkCommands(t, map[string]commandCase{"mine": {args: "mine --advance 1h", code: usage.ExitFailed, text: "cannot advance"}})
}

func TestUnreadableSpecIsNotReady(t *testing.T) {
	stored := storedNetwork{PosNetwork: *networkWith(readyConditions()...), Spec: []byte(`{"validators":1}`)}

	if err := readinessError([]v1alpha1.PosNetwork{stored.decode()}, new(cluster).title); !matches(err, "cannot read the spec") {
		t.Errorf("got %v", err)
	}
}

func TestEditWarnsOfOtherManagers(t *testing.T) {
	for manager, want := range map[string]int{"helm": 1, managerName: 0} {
		inMemory(t, func(t *testing.T, m *memoryCluster) {
			m.network.ManagedFields = []metav1.ManagedFieldsEntry{
				{Manager: manager, FieldsV1: metav1.NewFieldsV1(`{"f:spec":{"f:api":{"f:forwardTo":{}}}}`)},
				{Manager: "flux", FieldsV1: metav1.NewFieldsV1(`{"f:spec":{"f:api":{"f:service":{}}}}`)},
			}

			var warnings []string
			edit := specEdit{path: []string{"spec", "api", "forwardTo"}, value: "next"}
			err := m.connect().edit(t.Context(), "net", edit, func(text string) { warnings = append(warnings, text) })
			if err != nil || len(m.writes) != 1 || len(warnings) != want {
				t.Errorf("%s: got the writes %q and the warnings %q: %v", manager, m.writes, warnings, err)
			}
		})
	}
}

func TestRestart(t *testing.T) {
	restart := []string{`0s patch posnetworks.posnet.dev net --patch={"spec":{"template":{"annotations":{"kubectl.kubernetes.io/restartedAt"`}
	rollsOut := func(m *memoryCluster) {
		m.network.Generation++
		m.events[60] = func() { m.network.Status.ObservedGeneration++ }
	}
	failsFrom := func(from, to int) func(*memoryCluster) {
		return func(m *memoryCluster) {
			rollsOut(m)
			m.events[from] = func() { m.failures["get"] = "connection refused" }
			m.events[to] = func() { clear(m.failures) }
		}
	}

	checkCommands(t, map[string]commandCase{
		"it waits for the rollout": {args: "restart", prepare: rollsOut, seconds: 60, text: "have restarted", writes: restart},
		"the rollout is too slow": {
			args: "restart --timeout 9500ms", prepare: rollsOut, code: usage.ExitUnknown, seconds: 9, writes: restart,
		},
		"a short outage": {args: "restart", prepare: failsFrom(1, 11), seconds: 60, writes: restart},
		"a long outage":  {args: "restart", prepare: failsFrom(1, 12), code: usage.ExitUnknown, seconds: 11, writes: restart},
		"the operator ends meanwhile": {
			args:    "restart --timeout 99500ms",
			prepare: func(m *memoryCluster) { rollsOut(m); m.events[5] = func() { m.isOperatorDown = true } },
			code:    usage.ExitUnknown, seconds: 99, text: "may be outdated", writes: restart,
		},
		"a jailed validator": {
			args: "restart",
			prepare: func(m *memoryCluster) {
				m.network.Status.Conditions = unreadyConditions()
				m.network.Status.Conditions[0].Reason = v1alpha1.ConditionValidatorJailed
			},
			text: "bob is down\nall validators of net have restarted", writes: restart,
		},
		"a paused network": {
			args: "restart", prepare: func(m *memoryCluster) { m.network.Spec.Paused = true },
			code: usage.ExitFailed, text: "not restarted",
		},
		"no operator": {args: "restart", prepare: operatorIsGone, code: usage.ExitUnknown, seconds: 21},
		"several networks": {
			args: "restart", prepare: func(m *memoryCluster) { m.others = append(m.others, forwardingNetwork("new", "")) },
			code: usage.ExitUsage, text: "name one of net, new",
		},
	})
}

func TestFault(t *testing.T) {
	patch := "patch posnetworks.posnet.dev net"
	bobIsStopped := func(m *memoryCluster) {
		requests, _ := json.Marshal([]livefault.Request{livefault.NewRequest("stop bob", m.start, time.Minute)})
		m.network.Annotations = map[string]string{v1alpha1.AnnotationFaults: string(requests)}
		m.validator("bob").Online = false
		m.events[5] = func() { m.validator("bob").Online = true }
	}

	checkCommands(t, map[string]commandCase{
		"an unconfirmed stop is withdrawn": {
			args: "fault stop bob --yes --for 5s", code: usage.ExitFailed, seconds: 5,
			text: "was not confirmed", writes: []string{"0s " + patch, "5s " + patch},
		},
		"no stop without an operator": {args: "fault stop bob --yes", prepare: operatorIsGone, code: usage.ExitUnknown, seconds: 21},
		"clear waits for the start":   {args: "fault clear", prepare: bobIsStopped, seconds: 5, writes: []string{"0s " + patch}},
	})
}

func TestFork(t *testing.T) {
	creations := []string{"0s create", "0s create"}
	becomesReady := func(m *memoryCluster) {
		m.events[5] = func() { m.others[0].Status.Conditions = readyConditions() }
	}

	checkCommands(t, map[string]commandCase{
		"the clients stay": {args: "fork net next", prepare: becomesReady, seconds: 5, text: "next runs", writes: creations},
		"the clients move when it is ready": {
			args: "fork net next --take-service", prepare: becomesReady, seconds: 5,
			writes: slices.Concat(creations, []string{`5s patch posnetworks.posnet.dev net --patch={"spec":{"api":{"forwardTo":"next"}}}`}),
		},
		"it does not become ready": {args: "fork net next --take-service --timeout 9500ms", code: usage.ExitUnknown, seconds: 9, writes: creations},
		"the snapshot does not become ready": {
			args: "fork net next --timeout 9500ms", prepare: func(m *memoryCluster) { m.snapshot.Status.Conditions = unreadyConditions() },
			code: usage.ExitUnknown, seconds: 9, writes: creations[:1],
		},
		"the name is taken": {args: "fork net net", code: usage.ExitFailed, text: "network net exists"},
	})
}

func TestAwaitVerdict(t *testing.T) {
	for name, tt := range map[string]struct {
		change  func(*v1alpha1.PosTest)
		verdict v1alpha1.Verdict
		err     string
	}{
		"it passes":      {func(t *v1alpha1.PosTest) { t.Status.Verdict = v1alpha1.VerdictPassed }, v1alpha1.VerdictPassed, ""},
		"it is replaced": {func(t *v1alpha1.PosTest) { *t = testOf("net", v1alpha1.VerdictPassed) }, "", "was deleted"},
		"it never runs":  {func(*v1alpha1.PosTest) {}, "", "no status after"},
	} {
		inMemory(t, func(t *testing.T, m *memoryCluster) {
			test := testOf("net", "")
			test.UID = "own"
			m.tests = []v1alpha1.PosTest{test}
			m.events[5] = func() { tt.change(&m.tests[0]) }

			err := m.connect().awaitVerdict(t.Context(), &test, func() error { return nil })
			if test.Status.Verdict != tt.verdict || !matches(err, tt.err) {
				t.Errorf("%s: got %q, %v", name, test.Status.Verdict, err)
			}
		})
	}
}

func TestReportKeepsExistingFile(t *testing.T) {
	t.Chdir(t.TempDir())
	const path = "report.zip"
	if err := os.WriteFile(path, []byte("mine"), 0o600); err != nil {
		t.Fatal(err)
	}

	inMemory(t, commandCase{args: "report net --file " + path, code: usage.ExitFailed}.check)
	if data, err := os.ReadFile(path); string(data) != "mine" {
		t.Errorf("the file has %q, %v", data, err)
	}
}

func TestStatusOfAllNamespaces(t *testing.T) {
	// The namesake has no pods, so that its status is wrong unless the operator renews it.
	withNamesake := func(change func(*v1alpha1.PosNetworkStatus)) func(*memoryCluster) {
		return func(m *memoryCluster) {
			m.network.Namespace = "default"
			other := m.network.DeepCopy()
			other.Namespace = "team"
			change(&other.Status)
			m.others = append(m.others, *other)
		}
	}
	withoutNodes := func(s *v1alpha1.PosNetworkStatus) { s.ValidatorStatuses = nil }

	checkCommands(t, map[string]commandCase{
		"all are ready": {args: "status -A", prepare: withNamesake(withoutNodes), text: "\nteam  "},
		"one is not": {
			args: "status -A", code: usage.ExitFailed, text: "not ready: team/net",
			prepare: withNamesake(func(s *v1alpha1.PosNetworkStatus) { s.ValidatorStatuses, s.Conditions = nil, unreadyConditions() }),
		},
		"one is outdated": {
			args: "status -A", prepare: withNamesake(func(*v1alpha1.PosNetworkStatus) {}),
			code: usage.ExitUnknown, seconds: 21, text: "Running   0/0     0        -            0/0\nteam        net       Unknown",
		},
		"a name": {args: "status -A net", code: usage.ExitUsage},
	})
}

func TestStatusWarnsOnlyIfAMoveHelps(t *testing.T) {
	for _, hasFreeHost := range []bool{false, true} {
		o := conditions.Observation{HasHosts: func(int) bool { return hasFreeHost }}
		for name, host := range map[string]string{"alice": "h1", "bob": "h2", "carol": "h3", "dave": "h3"} {
			o.Nodes = append(o.Nodes, conditions.Node{Name: name, Stake: 1, Host: host})
		}

		var out strings.Builder
		warnOfConcentration(&out, []v1alpha1.PosNetwork{{Status: conditions.Status(o, v1alpha1.PosNetworkStatus{})}})
		if strings.Contains(out.String(), "h3") != hasFreeHost {
			t.Errorf("a host is free: %t, and the warning is %q", hasFreeHost, &out)
		}
	}
}
