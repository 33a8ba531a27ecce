package cluster

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
)

// memoryCluster responds to kubectl commands. It has the network net, whose validators alice, bob, carol and dave run on
// the hosts h1 to h4. Time is virtual, and a command polls once per second.
type memoryCluster struct {
	network  v1alpha1.PosNetwork
	others   []v1alpha1.PosNetwork
	tests    []v1alpha1.PosTest
	snapshot v1alpha1.PosSnapshot
	pods     map[string]*corev1.Pod // by validator
	nodes    map[string]*corev1.Node

	isOperatorDown bool   // the heartbeat stays as it is
	downHost       string // its kubelet renews no Lease and removes no pod
	hasOlderCRD    bool   // which drops spec.reset
	lockedSecret   string
	failures       map[string]string // error messages, by the beginning of the command
	events         map[int]func()    // by second

	config switchedConfig
	start  time.Time
	writes []string // with their seconds, such as "1s delete pods net-dave-0"
	strays []error  // of the requests that would have followed a switch of the context
}

func newMemoryCluster() *memoryCluster {
	m := &memoryCluster{
		pods: map[string]*corev1.Pod{}, nodes: map[string]*corev1.Node{},
		failures: map[string]string{}, events: map[int]func(){}, start: time.Now(),
	}

	m.network.Name = "net"
	m.network.Status.Phase = v1alpha1.PhaseRunning
	m.network.Status.LastHeartbeatTime = &metav1.Time{Time: m.start}
	m.network.Status.Conditions = readyConditions()
	m.snapshot.Status.Conditions = readyConditions()

	for i, name := range []string{"alice", "bob", "carol", "dave"} {
		host := fmt.Sprint("h", i+1)
		m.network.Spec.Validators = append(m.network.Spec.Validators, v1alpha1.Validator{Name: name, Stake: 1})
		m.network.Status.ValidatorStatuses = append(m.network.Status.ValidatorStatuses, v1alpha1.ValidatorStatus{
			Name: name, Stake: 1, EffectiveStake: 1, Online: true, Voting: true,
		})
		m.nodes[host] = &corev1.Node{}
		m.pods[name] = &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{
				Name: "net-" + name + "-0", Namespace: "default", UID: "old", Labels: map[string]string{"posnet.dev/validator": name},
			},
			Status: corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}},
		}
		m.place(name, host)
	}
	return m
}

func readyConditions() []metav1.Condition {
	return []metav1.Condition{
		{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue},
		{Type: v1alpha1.ConditionDiverged, Status: metav1.ConditionFalse},
	}
}

func unreadyConditions() []metav1.Condition {
	return []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Message: "bob is down"}}
}

func (m *memoryCluster) validator(name string) *v1alpha1.ValidatorStatus {
	all := m.network.Status.ValidatorStatuses
	return &all[slices.IndexFunc(all, func(v v1alpha1.ValidatorStatus) bool { return v.Name == name })]
}

func (m *memoryCluster) place(name, host string) {
	m.validator(name).Host = host
	m.pods[name].Spec.NodeName = host
}

// recreatePod starts a new pod at once, on the host of alice.
func (m *memoryCluster) recreatePod(podName string) {
	name := strings.Split(podName, "-")[1]
	m.pods[name].UID = "new"
	m.place(name, "h1")
}

// loseHost stops a kubelet, and lets Kubernetes notice that.
func (m *memoryCluster) loseHost(host string) {
	m.downHost = host
	m.nodes[host].Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown}}
}

func (m *memoryCluster) output(cmd *exec.Cmd) ([]byte, error) {
	if cmd.Args[1] == "config" {
		return m.config.view()
	}
	if err := checkSelection(cmd.Args); err != nil {
		m.strays = append(m.strays, err)
	}

	for _, second := range slices.Sorted(maps.Keys(m.events)) {
		if time.Since(m.start) >= time.Duration(second)*time.Second {
			m.events[second]()
			delete(m.events, second)
		}
	}
	if !m.isOperatorDown {
		m.network.Status.LastHeartbeatTime = &metav1.Time{Time: time.Now()}
	}

	usualFlags := []string{"--output=json", "--ignore-not-found", "--wait=false", "--type=merge", "--filename=-", fieldManager}
	usualFlags = append(usualFlags, keptFlags...)
	args := slices.DeleteFunc(slices.Clone(cmd.Args[1:]), func(arg string) bool { return slices.Contains(usualFlags, arg) })
	for prefix, message := range m.failures {
		if strings.HasPrefix(strings.Join(args, " "), prefix) {
			fmt.Fprint(cmd.Stderr, message)
			return nil, errors.New("exit status 1")
		}
	}

	if args[0] == "get" {
		return m.get(args[1], args[2:])
	}

	if cmd.Stdin != nil {
		input, _ := io.ReadAll(cmd.Stdin)
		args = append(args, string(input))
	}
	m.writes = append(m.writes, fmt.Sprint(time.Since(m.start), " ", strings.Join(args, " ")))
	return m.write(args)
}

func (m *memoryCluster) get(resource string, args []string) ([]byte, error) {
	list := func(items any) ([]byte, error) { return json.Marshal(map[string]any{"items": items}) }
	networks := append([]v1alpha1.PosNetwork{m.network}, m.others...)

	switch {
	case resource == networkResource && (len(args) == 0 || args[0] == "--all-namespaces"):
		return list(networks)
	case resource == networkResource:
		return json.Marshal(networks[slices.IndexFunc(networks, func(n v1alpha1.PosNetwork) bool { return n.Name == args[0] })])
	case resource == testResource && len(args) == 0:
		return list(m.tests)
	case resource == testResource:
		return json.Marshal(m.tests[0])
	case resource == "possnapshots.posnet.dev":
		return json.Marshal(m.snapshot)
	case resource == "pods":
		return list(slices.Collect(maps.Values(m.pods)))
	case resource == "secrets" && args[0] == m.lockedSecret:
		return []byte("h4"), nil
	case resource == "nodes" && m.nodes[args[0]] == nil:
		return nil, nil
	case resource == "nodes":
		return json.Marshal(m.nodes[args[0]])
	case resource != "leases.coordination.k8s.io" || !slices.Contains(args, "--namespace=kube-node-lease"):
		return nil, errors.New("Error from server (NotFound)")
	case args[0] == m.downHost:
		return []byte("long ago"), nil
	}
	return []byte(time.Now().String()), nil
}

func (m *memoryCluster) write(args []string) ([]byte, error) {
	switch {
	case args[0] == "create" && strings.Contains(args[2], `"kind":"PosNetwork"`):
		created := v1alpha1.PosNetwork{ObjectMeta: metav1.ObjectMeta{Name: "next"}}
		created.Status.Conditions = unreadyConditions()
		m.others = append(m.others, created)
	case args[0] == "create":
		return []byte("possnapshot/saved"), nil
	case args[0] == "patch" && strings.Contains(args[3], `"reset"`):
		m.network.Generation++
		m.network.Spec.Reset = nil
		if err := json.Unmarshal([]byte(strings.TrimPrefix(args[3], "--patch=")), &m.network); err != nil || m.hasOlderCRD {
			m.network.Spec.Reset = nil
		}
		return json.Marshal(m.network)
	case args[0] != "delete":
	case strings.HasPrefix(args[1], "--raw="):
		m.recreatePod(args[1][strings.LastIndex(args[1], "/")+1:])
	case args[1] == "pods" && slices.Contains(args, "--force"):
		m.recreatePod(strings.Split(args[2], "=")[2])
	case args[1] == "pods" && m.pods[strings.Split(args[2], "-")[1]].Spec.NodeName != m.downHost:
		m.recreatePod(args[2])
	}
	return nil, nil
}

// connect returns a cluster whose kubectl commands go to m.
func (m *memoryCluster) connect() *cluster {
	c := newCluster("test")
	c.outputOf = m.output
	c.context, c.namespace = firstContext, firstNamespace // for a test without a command; the flags of newRoot clear them

	return c
}

// inMemory runs a function in virtual time, with a memoryCluster instead of kubectl.
func inMemory(t *testing.T, run func(*testing.T, *memoryCluster)) {
	t.Setenv("PATH", "") // no mistake may reach the user's cluster
	synctest.Test(t, func(t *testing.T) {
		m := newMemoryCluster()
		run(t, m)

		if err := errors.Join(m.strays...); err != nil {
			t.Error(err)
		}
	})
}

// commandCase is one run of kubectl posnet.
type commandCase struct {
	args    string
	input   string
	prepare func(*memoryCluster)

	code    int
	seconds int      // until the exit
	text    string   // a part of the output or the error
	writes  []string // the beginnings of all commands that change the cluster
}

func checkCommands(t *testing.T, cases map[string]commandCase) {
	for name, tt := range cases {
		t.Run(name, func(t *testing.T) { inMemory(t, tt.check) })
	}
}

func (tt commandCase) check(t *testing.T, m *memoryCluster) {
	if tt.prepare != nil {
		tt.prepare(m)
	}

	var out bytes.Buffer
	root := newRoot("kubectl-posnet", m.connect())
	usage.Prepare(root)
	root.SetIn(strings.NewReader(tt.input))
	root.SetOut(&out)
	root.SetErr(&out)
	root.SetArgs(strings.Fields(tt.args))

	code := 0
	if err := root.ExecuteContext(t.Context()); err != nil {
		code = usage.ExitCode(err)
		fmt.Fprintln(&out, err)
	}

	seconds := int(time.Since(m.start) / time.Second)
	if code != tt.code || seconds != tt.seconds || !strings.Contains(out.String(), tt.text) {
		t.Errorf("exit code %d after %d seconds, want %d after %d, with %q in:\n%s", code, seconds, tt.code, tt.seconds, tt.text, &out)
	}
	if !slices.EqualFunc(m.writes, tt.writes, strings.HasPrefix) {
		t.Errorf("the changes are:\n%s\nwant:\n%s", cmp.Or(strings.Join(m.writes, "\n"), "none"), strings.Join(tt.writes, "\n"))
	}
}

const forbidden = "Error from server (Forbidden)"
