package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apitypes "k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/usage"
)

const (
	studyNetwork = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: study, labels: {app: live}, annotations: {owner: flux}}
spec: {validators: [{name: ann, stake: 1}]}
`
	studyTest = `apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: look, labels: {app: live}}
spec: {network: study, steps: [{name: measure, for: 10s}]}
`
	study = studyNetwork + "---\n" + studyTest

	overQuota = "Error from server (Forbidden): exceeded quota: small"
	// contendedQuota is the message of Kubernetes 1.34.
	contendedQuota = `Error from server (Conflict): error when creating "STDIN": Operation cannot be fulfilled on resourcequotas "small": ` +
		"the object has been modified; please apply your changes to the latest version and try again"
)

// The pods and the claims of a run outlast its deletion. So one run after the other begins each 17 seconds.
const (
	runTime   = 10 * time.Second
	podTime   = 3 * time.Second
	claimTime = 7 * time.Second
)

// experimentCluster responds to the kubectl commands of an experiment, and fails the test at any other one.
type experimentCluster struct {
	t     *testing.T
	files string

	// refuse returns the error message for a request, such as "create network 2", or "" to grant it.
	refuse         func(request string) string
	verdicts       map[int]v1alpha1.Verdict // by run; the others pass
	runTime        time.Duration
	claimTime      time.Duration
	missingRight   string
	isNameTaken    bool
	hasOldOperator bool
	snapshot       string            // the content of the cluster's snapshot
	selector       map[string]string // of the user's own Service

	mu         sync.Mutex
	config     switchedConfig
	start      time.Time
	interrupt  context.CancelFunc
	runs       []*fakeRun // in the order of their first requests, after those of the dry runs
	requests   []string   // with their times, such as "10s delete 1"
	namespaces []string   // the flags of all requests, without repetitions
	mostAtOnce int        // networks with pods or claims
}

// fakeRun has the objects of one name.
type fakeRun struct {
	name             string
	test             *v1alpha1.PosTest
	network          *v1alpha1.PosNetwork
	created, deleted time.Time
	isDeleted        bool
}

// An experiment handles a signal. The first such call starts goroutines of the runtime, which must not belong to virtual time.
func TestMain(m *testing.M) {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	m.Run()
}

// withExperimentCluster runs a function in virtual time, in a directory of its own.
func withExperimentCluster(t *testing.T, run func(*testing.T, *experimentCluster)) {
	t.Setenv("PATH", "") // no mistake may reach the user's cluster
	t.Setenv("TMPDIR", t.TempDir())
	t.Chdir(t.TempDir())

	synctest.Test(t, func(t *testing.T) {
		run(t, &experimentCluster{
			t: t, files: study, runTime: runTime, claimTime: claimTime, start: time.Now(), refuse: func(string) string { return "" },
		})
	})
}

func (m *experimentCluster) elapsed() time.Duration { return time.Since(m.start) }

// refuseUntil refuses the requests with a prefix for some time.
func (m *experimentCluster) refuseUntil(end time.Duration, prefix, message string) {
	m.refuse = func(request string) string {
		if strings.HasPrefix(request, prefix) && m.elapsed() < end {
			return message
		}
		return ""
	}
}

const forever = 1000 * time.Hour

// interruptAt presses Ctrl-C during the first request with a prefix, once the cluster has granted it.
func (m *experimentCluster) interruptAt(prefix string) {
	refuse := m.refuse
	m.refuse = func(request string) string {
		if strings.HasPrefix(request, prefix) {
			m.interrupt()
		}
		return refuse(request)
	}
}

func (m *experimentCluster) output(cmd *exec.Cmd) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if cmd.Args[1] == "config" {
		return m.config.view()
	}
	if err := checkSelection(cmd.Args); err != nil {
		m.t.Error(err)
	}

	args, namespace, _ := strings.Cut(strings.Join(cmd.Args[1:], " "), " --context="+firstContext+" --namespace=")
	if !slices.Contains(m.namespaces, namespace) {
		m.namespaces = append(m.namespaces, namespace)
	}

	request, respond := m.parse(args, cmd.Stdin)
	m.requests = append(m.requests, fmt.Sprint(m.elapsed(), " ", request))

	if message := m.refuse(request); message != "" {
		fmt.Fprint(cmd.Stderr, message)
		return nil, errors.New("exit status 1")
	}
	return respond()
}

type response func() ([]byte, error)

func text(s string) response { return func() ([]byte, error) { return []byte(s), nil } }

func object(o any) response { return func() ([]byte, error) { return json.Marshal(o) } }

// parse returns the short name of a request, and what grants it.
func (m *experimentCluster) parse(args string, in io.Reader) (string, response) {
	var name string
	matches := func(format string) bool {
		before, after, _ := strings.Cut(format, "NAME")
		rest, hasPrefix := strings.CutPrefix(args, before)
		rest, hasSuffix := strings.CutSuffix(rest, after)
		name = rest
		return hasPrefix && hasSuffix && !strings.Contains(name, " ")
	}
	const create = "create " + fieldManager + " --filename=- --output=jsonpath={.metadata.uid}"

	switch {
	case args == "auth can-i "+m.missingRight:
		return "rights", func() ([]byte, error) { return []byte("no\n"), errors.New("exit status 1") }
	case strings.HasPrefix(args, "auth can-i "):
		return "rights", text("yes\n")
	case args == create+" --dry-run=server":
		return "dry run", text("")
	case args == create:
		return m.parseCreate(in)

	case matches("get " + networkResource + "," + testResource + " NAME --ignore-not-found --output=name"):
		m.runs = append(m.runs, &fakeRun{name: name})
		return m.describe("name", name), text(map[bool]string{true: "posnetwork.posnet.dev/" + name}[m.isNameTaken])
	case matches("get --output=json " + testResource + " NAME"):
		return m.describe("poll", name), object(m.withStatus(name))
	case matches("delete " + testResource + "," + networkResource + " --selector=posnet.dev/experiment=NAME --ignore-not-found --wait=false"):
		return m.describe("delete", name), func() ([]byte, error) {
			r := m.runs[m.index(name)]
			r.isDeleted, r.deleted = true, time.Now()
			return nil, nil
		}
	case matches("get pods,persistentvolumeclaims --selector=posnet.dev/network=NAME --output=name"):
		if m.index(name) < 0 {
			return "rights", text("")
		}
		return m.describe("remains", name), text(m.remains(m.runs[m.index(name)]))

	case matches("get --output=json pods --selector=posnet.dev/network=NAME"):
		pod := corev1.Pod{Name: podName(name, "ann"), Labels: map[string]string{"posnet.dev/validator": "ann"}}
		return m.describe("logs", name), object(corev1.PodList{Items: []corev1.Pod{pod}})
	case matches("logs NAME-ann-0 --container=node --timestamps --tail=20000"):
		return m.describe("logs", name), text("2000-01-01T00:00:01Z the last words of " + name + "\n")

	case args == "get --output=json services":
		service := corev1.Service{Name: "own", Spec: corev1.ServiceSpec{Selector: m.selector}}
		return "services", object(corev1.ServiceList{Items: []corev1.Service{service}})
	case args == "get --output=json "+snapshotResource+" saved":
		return "snapshot", object(v1alpha1.PosSnapshot{})
	case args == "get --output=json configmaps "+v1alpha1.SnapshotConfigMap("saved"):
		return "snapshot", object(corev1.ConfigMap{Data: map[string]string{v1alpha1.SnapshotDataKey: m.snapshot}})
	}

	m.t.Errorf("an experiment must not run kubectl %s", args)
	return args, text("")
}

func (m *experimentCluster) parseCreate(in io.Reader) (string, response) {
	input, _ := io.ReadAll(in)
	decode := func(into any) {
		if err := json.Unmarshal(input, into); err != nil {
			m.t.Error(err)
		}
	}

	var head metav1.PartialObjectMetadata
	decode(&head)
	r := m.runs[m.index(head.Name)]

	if head.Kind == v1alpha1.TestKind {
		return m.describe("create test", r.name), func() ([]byte, error) {
			decode(&r.test)
			r.test.UID, r.isDeleted = apitypes.UID(fmt.Sprint("uid-", len(m.requests))), false
			return []byte(r.test.UID), nil
		}
	}

	return m.describe("create network", r.name), func() ([]byte, error) {
		decode(&r.network)
		r.created = time.Now()

		alive := slices.DeleteFunc(slices.Clone(m.runs), func(r *fakeRun) bool { return m.remains(r) == "" })
		m.mostAtOnce = max(m.mostAtOnce, len(alive))
		return []byte("uid-of-network"), nil
	}
}

func (m *experimentCluster) index(name string) int {
	return slices.IndexFunc(m.runs, func(r *fakeRun) bool { return r.name == name })
}

func (m *experimentCluster) describe(action, name string) string {
	return fmt.Sprint(action, " ", m.index(name)+1)
}

func (m *experimentCluster) withStatus(name string) *v1alpha1.PosTest {
	r := m.runs[m.index(name)]
	t := r.test.DeepCopy()
	t.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionFinished, Message: "the network is starting"}}

	if time.Since(r.created) >= m.runTime {
		t.Status.Verdict = cmp.Or(m.verdicts[m.index(name)+1], v1alpha1.VerdictPassed)
		t.Status.Steps = []v1alpha1.TestStepStatus{{Name: "measure", Verdict: t.Status.Verdict, StartTime: &metav1.MicroTime{Time: r.created}}}
	} else if m.hasOldOperator {
		t.Status.Steps = []v1alpha1.TestStepStatus{{Name: "measure", StartTime: &metav1.MicroTime{Time: r.created}}}
	}
	return t
}

func (m *experimentCluster) remains(r *fakeRun) (names string) {
	if r.network == nil {
		return ""
	}

	if !r.isDeleted || time.Since(r.deleted) < podTime {
		names += "pod/" + podName(r.name, "ann") + "\n"
	}
	if !r.isDeleted || time.Since(r.deleted) < m.claimTime {
		names += "persistentvolumeclaim/" + claimName(r.name, "ann") + "\n"
	}
	return names
}

// run runs kubectl posnet test, checks its exit code and parts of its output, and returns the latter.
func (m *experimentCluster) run(flags string, wantCode int, parts ...string) string {
	m.t.Helper()
	if err := os.WriteFile("study.yaml", []byte(m.files), 0o600); err != nil {
		m.t.Fatal(err)
	}

	c := newCluster("test")
	c.outputOf = m.output
	root := newRoot("kubectl-posnet", c)
	usage.Prepare(root)

	var out, errs strings.Builder
	root.SetOut(&out)
	root.SetErr(&errs)
	root.SetArgs(strings.Fields("test -f study.yaml " + flags))

	var ctx context.Context
	ctx, m.interrupt = context.WithCancel(m.t.Context())
	defer m.interrupt()

	code := 0
	if err := root.ExecuteContext(ctx); err != nil {
		code = usage.ExitCode(err)
		fmt.Fprintln(&errs, err)
	}

	all := out.String() + errs.String()
	if code != wantCode || slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(all, part) }) {
		m.t.Errorf("exit code %d, want %d with %q in:\n%s", code, wantCode, parts, all)
	}
	return out.String()
}

// rows is like run, and returns the results.
func (m *experimentCluster) rows(flags string, wantCode int, parts ...string) []experiment.Row {
	m.t.Helper()

	var printed struct {
		Status struct {
			Results []experiment.Row `json:"results"`
		} `json:"status"`
	}
	if err := json.Unmarshal([]byte(m.run(flags+" -o json", wantCode, parts...)), &printed); err != nil {
		m.t.Fatal(err)
	}
	return printed.Status.Results
}

// expectRequests compares the requests that begin with one of some actions. Of equal ones in a row, the first one counts.
func (m *experimentCluster) expectRequests(actions, want string) {
	m.t.Helper()
	withoutTime := func(request string) string { return request[strings.Index(request, " ")+1:] }

	got := slices.CompactFunc(slices.Clone(m.requests), func(a, b string) bool { return withoutTime(a) == withoutTime(b) })
	got = slices.DeleteFunc(got, func(request string) bool {
		return !slices.Contains(strings.Fields(actions), strings.Fields(request)[1])
	})

	if text := strings.Join(got, ", "); text != want {
		m.t.Errorf("the requests are\n%s\nwant\n%s", text, want)
	}
}

func (m *experimentCluster) expectAllDeleted() {
	m.t.Helper()

	for i, r := range m.runs {
		if r.test != nil && !r.isDeleted {
			m.t.Errorf("run %d is left behind, after the requests %q", i+1, m.requests)
		}
	}
}

func (m *experimentCluster) expectElapsed(want time.Duration) {
	m.t.Helper()

	if m.elapsed() != want {
		m.t.Errorf("the command has ended after %v, want %v", m.elapsed(), want)
	}
}
