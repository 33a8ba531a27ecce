package cluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/shell"
	"github.com/posnet/posnet/internal/cli/usage"
)

const (
	// firstContext is named as OpenShift does it, which resembles an address with a password.
	firstContext   = "first/api-host:6443/bob@example.org"
	firstNamespace = "team"
)

var keptFlags = []string{"--context=" + firstContext, "--namespace=" + firstNamespace}

// printedFlags returns the flags of a printed command. The namespace can be empty.
func printedFlags(namespace string) string {
	if namespace == "" {
		return shell.Words(keptFlags[0])
	}
	return shell.Words(keptFlags[0], "--namespace="+namespace)
}

// switchedConfig is the kubeconfig of all clusters in memory. Once it was read, the user switches both context and namespace.
type switchedConfig struct{ wasRead bool }

func (c *switchedConfig) view() ([]byte, error) {
	current, namespace := firstContext, firstNamespace
	if c.wasRead {
		current, namespace = "production", "shop"
	}
	c.wasRead = true

	return fmt.Appendf(nil, `{"current-context": %q, "contexts": [{"name": "production", "context": {"namespace": "live"}},
		{"name": %q, "context": {"namespace": %q}}]}`, current, firstContext, namespace), nil
}

// checkSelection returns an error if a request would follow that switch.
func checkSelection(args []string) error {
	hasNamespace := slices.ContainsFunc(args, func(arg string) bool {
		return arg == "--all-namespaces" || (strings.HasPrefix(arg, "--namespace=") && arg != "--namespace=shop")
	})

	if !hasNamespace || !slices.Contains(args, keptFlags[0]) {
		return fmt.Errorf("%q follows a switch of the context", args)
	}
	return nil
}

// runPlugin runs a command whose requests go to a function, and returns its output with its error.
func runPlugin(t *testing.T, line string, kubectl func(*exec.Cmd) ([]byte, error)) string {
	t.Setenv("PATH", "") // no mistake may reach the user's cluster
	t.Setenv("KUBERNETES_SERVICE_HOST", "")

	c := newCluster("test")
	c.outputOf = kubectl
	root := newRoot("kubectl-posnet", c)
	usage.Prepare(root)

	var out strings.Builder
	root.SetOut(&out)
	root.SetErr(&out)
	root.SetArgs(strings.Fields(line))

	err := root.ExecuteContext(t.Context())
	return fmt.Sprint(&out, err)
}

func TestFlagsOfRequests(t *testing.T) {
	const (
		view   = "config view --output=json"
		get    = "get --output=json " + networkResource
		config = `{"current-context": "a", "contexts": [{"name": "a", "context": {"namespace": "of-a"}},
			{"name": "b", "context": {"namespace": "of-b"}}, {"name": "bare", "context": {}}]}`
	)

	for _, tt := range []struct {
		line, config string
		want         []string
	}{
		{"status", config, []string{view, get + " --context=a --namespace=of-a"}},
		{"status -n own", config, []string{view, get + " --context=a --namespace=own"}},
		{"status -A", config, []string{view, get + " --all-namespaces --context=a"}},
		{"status --context b", config, []string{view, get + " --context=b --namespace=of-b"}},
		{"status --context bare", config, []string{view, get + " --context=bare --namespace=default"}},
		{"status --context b -n own", config, []string{get + " --context=b --namespace=own"}},
		{"status --kubeconfig k", config, []string{view + " --kubeconfig=k", get + " --context=a --kubeconfig=k --namespace=of-a"}},
		{"status", `{"current-context": "gone"}`, []string{view, get + " --context=gone"}},
		{"status", `{"current-context": "", "contexts": null}`, []string{view, get}},
		{"status", "unreadable", []string{view}},
		{"help status", config, nil},
		{"__complete status n", config, []string{"get " + networkResource + " --output=name"}},
	} {
		var requests []string
		runPlugin(t, tt.line, func(cmd *exec.Cmd) ([]byte, error) {
			requests = append(requests, strings.Join(cmd.Args[1:], " "))
			if cmd.Args[1] == "config" {
				return []byte(tt.config), nil
			}
			return nil, errors.New("exit status 1")
		})

		if !slices.Equal(requests, tt.want) {
			t.Errorf("%s runs %q, want %q", tt.line, requests, tt.want)
		}
	}
}

// Port forwards and logs start kubectl by themselves.
func TestNothingStartsWithAnUnknownContext(t *testing.T) {
	dir := t.TempDir()
	if err := errors.Join(os.WriteFile(dir+"/kubectl", nil, 0o700), os.WriteFile(dir+"/kubectl.exe", nil, 0o700)); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)

	c := newCluster("test")
	c.keptContext = func() (kubeContext, error) { return kubeContext{}, io.ErrUnexpectedEOF }
	if err := c.command(t.Context(), "port-forward").Start(); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("the error is %v", err)
	}
}

func TestDefaultNamespace(t *testing.T) {
	mounted := fstest.MapFS{"token": {}, "namespace": {Data: []byte("mounted\n")}}

	for _, tt := range []struct {
		files                fstest.MapFS
		host, variable, want string
	}{
		{mounted, "10.0.0.1", "", "mounted"},
		{mounted, "10.0.0.1", "variable", "variable"},
		{mounted, "", "variable", "default"},
		{fstest.MapFS{}, "10.0.0.1", "variable", "default"},
		{fstest.MapFS{"token": {}}, "10.0.0.1", "", "default"},
	} {
		t.Setenv("KUBERNETES_SERVICE_HOST", tt.host)
		t.Setenv("POD_NAMESPACE", tt.variable)

		if got := defaultNamespace(tt.files); got != tt.want {
			t.Errorf("%+v: the namespace is %s", tt, got)
		}
	}
}

func TestAdviceNamesTheContext(t *testing.T) {
	halt := func(m *memoryCluster) {
		m.network.Status.Phase = v1alpha1.PhaseHalted
		m.network.Status.Conditions = unreadyConditions()
	}

	checkCommands(t, map[string]commandCase{
		"of a command that a laptop shares": {
			args: "status", prepare: halt, code: usage.ExitFailed, text: "block --rounds --network=net " + printedFlags(firstNamespace),
		},
		"of the plugin's own": {
			args: "logs", prepare: func(m *memoryCluster) { clear(m.pods) },
			code: usage.ExitFailed, text: "kubectl posnet status net " + printedFlags(firstNamespace),
		},
	})
}

func TestNamespacesOfAppliedObjects(t *testing.T) {
	for _, tt := range []struct {
		flag, ofNetwork string
		want            []string // for the network and the test
		inReplay        string
	}{
		{want: []string{firstNamespace, firstNamespace}, inReplay: firstNamespace},
		{ofNetwork: firstNamespace, want: []string{firstNamespace, firstNamespace}, inReplay: firstNamespace},
		{ofNetwork: "own", want: []string{"own", firstNamespace}},
		{flag: "flag", want: []string{"flag", "flag"}, inReplay: "flag"},
	} {
		t.Chdir(t.TempDir())
		files := study
		if tt.ofNetwork != "" {
			files = strings.Replace(study, "metadata: {", "metadata: {namespace: "+tt.ofNetwork+", ", 1)
		}
		if err := os.WriteFile("study.yaml", []byte(files), 0o600); err != nil {
			t.Fatal(err)
		}

		k := &applyingCluster{t: t}
		out := runPlugin(t, "test -f study.yaml -o yaml --namespace="+tt.flag, k.output)

		replay := "delete postest look --ignore-not-found " + printedFlags(tt.want[1]) +
			" && kubectl posnet test -f study.yaml " + printedFlags(tt.inReplay) + " "
		if !slices.Equal(k.namespaces, tt.want) || !strings.Contains(strings.Join(strings.Fields(out), " "), replay) {
			t.Errorf("%+v: the objects are in %q; want %s in\n%s", tt, k.namespaces, replay, out)
		}
	}
}

// applyingCluster chooses namespaces as kubectl apply does after the switch. Its last object is a test, which fails at once.
type applyingCluster struct {
	t          *testing.T
	config     switchedConfig
	namespaces []string
	test       v1alpha1.PosTest
}

func (k *applyingCluster) output(cmd *exec.Cmd) ([]byte, error) {
	switch cmd.Args[1] {
	case "config":
		return k.config.view()
	case "get":
		if !slices.Contains(cmd.Args, "--namespace="+k.test.Namespace) {
			k.t.Errorf("%q misses the test in %s", cmd.Args, k.test.Namespace)
		}
		k.test.Status.Verdict = v1alpha1.VerdictFailed
		return json.Marshal(k.test)
	}

	if !slices.Contains(cmd.Args, keptFlags[0]) || cmd.Stdin == nil {
		return nil, errors.New("the objects would be applied elsewhere")
	}

	_, ofFlag, hasFlag := strings.Cut(strings.Join(cmd.Args, " "), " --namespace=")
	for objects := json.NewDecoder(cmd.Stdin); objects.More(); {
		k.test = v1alpha1.PosTest{Namespace: "shop"}
		if hasFlag {
			k.test.Namespace = ofFlag
		}
		if err := objects.Decode(&k.test); err != nil {
			return nil, err
		}
		if hasFlag && k.test.Namespace != ofFlag {
			return nil, errors.New("the namespace from the provided object does not match")
		}
		k.namespaces = append(k.namespaces, k.test.Namespace)
	}
	return json.Marshal(k.test)
}
