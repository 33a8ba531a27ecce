package test

import (
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
)

// recordingCluster lets each run fail, so that it has a command which repeats it.
type recordingCluster struct {
	refusedImage string

	checked, ran []ClusterCase
	replays      []string
}

func (*recordingCluster) ReplayFlags([]string) []string { return nil }

func (c *recordingCluster) Check(_ context.Context, one ClusterCase) error {
	c.checked = append(c.checked, one)
	if c.refusedImage != "" && one.Network.Spec.Image == c.refusedImage {
		return errors.New("the registry is not allowed")
	}
	return nil
}

func (c *recordingCluster) Run(_ context.Context, one ClusterCase, r *testreport.Run, _ *testreport.Progress) error {
	c.ran, c.replays = append(c.ran, one), append(c.replays, r.Replay)
	r.Test.Status.Verdict = v1alpha1.VerdictFailed

	return nil
}

// run is kubectl posnet test -f study.yaml. Its tests must be an experiment, or be refused.
func (c *recordingCluster) run(t *testing.T, args ...string) error {
	t.Helper()

	f := &ClusterFlags{}
	cmd := &cobra.Command{}
	f.AddFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		isExperiment, err := f.IsExperiment(cmd)
		if err == nil && !isExperiment {
			t.Fatalf("%q would apply the files", args)
		}
		if err == nil {
			_, err = f.RunExperiments(cmd, c)
		}
		return err
	}

	if args[0] != "-f" {
		args = append([]string{"-f", "study.yaml"}, args...)
	}
	cmd.SetArgs(args)
	cmd.SetOut(io.Discard)
	cmd.SetErr(io.Discard)

	return cmd.ExecuteContext(t.Context())
}

// inCluster returns the runs of an experiment.
func inCluster(t *testing.T, args ...string) *recordingCluster {
	t.Helper()

	c := &recordingCluster{}
	if err := c.run(t, args...); err != nil {
		t.Fatalf("%q: %v", args, err)
	}
	return c
}

// expectRefusal requires an error with a text before the cluster is asked, and returns its exit code.
func expectRefusal(t *testing.T, text string, args ...string) int {
	t.Helper()

	c := &recordingCluster{}
	err := c.run(t, args...)
	if err == nil || !strings.Contains(err.Error(), text) || len(c.checked)+len(c.ran) > 0 {
		t.Errorf("%q: got %v after %d runs, want an error with %q", args, err, len(c.ran), text)
	}
	return usage.ExitCode(err)
}

const (
	oneStep  = "steps: [{name: look, for: 1s}]"
	withLoad = "load: {rate: 7}, " + oneStep
)

// writeStudy writes study.yaml to a new working directory. The arguments are fields of the network and of each test.
func writeStudy(t *testing.T, network string, tests ...string) {
	t.Helper()
	t.Chdir(t.TempDir())

	text := "{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: net}, " +
		"spec: {validators: [{name: ann, stake: 1}, {name: ben, stake: 5}], " + network + "}}\n"
	for i, test := range tests {
		text += "---\n{apiVersion: posnet.dev/v1alpha1, kind: PosTest, metadata: {name: " + string(rune('a'+i)) + "}, " +
			"spec: {network: net, " + test + "}}\n"
	}

	if err := os.WriteFile("study.yaml", []byte("---\n"+text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func expectEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()

	if !equality.Semantic.DeepEqual(got, want) {
		a, _ := yaml.Marshal(got)
		b, _ := yaml.Marshal(want)
		t.Errorf("%s is\n%swant\n%s", what, a, b)
	}
}

func TestClusterChecksAllCombinationsFirst(t *testing.T) {
	writeStudy(t, "", oneStep, withLoad)

	if c := inCluster(t, "--vary", "image=a,b,c", "--runs", "2"); len(c.checked) != 6 || len(c.ran) != 12 {
		t.Errorf("%d checks and %d runs", len(c.checked), len(c.ran))
	}

	c := &recordingCluster{refusedImage: "c"}
	if err := c.run(t, "--vary", "image=a,b,c"); err == nil || !strings.Contains(err.Error(), "image=c") || len(c.ran) > 0 {
		t.Errorf("got %v after %d runs", err, len(c.ran))
	}
}

func TestInvalidClusterFlags(t *testing.T) {
	writeStudy(t, "", withLoad)

	for args, text := range map[string]string{
		"--runs 1 -- pytest":                     "command after --",
		"--vary image=a,b -- pytest":             "command after --",
		"-f https://example.com/a.yaml --runs 1": "URL",
		"--runs 0":                               "--runs",
		"--runs 1 --parallel 0":                  "--parallel",
		"--runs 1 --parallel 17":                 "--parallel",
		"--runs 1 --rate 0":                      "--rate",
		"--runs 1 --step look":                   "--step",
		"--runs 1 --load image":                  "--load",
		"--runs 1 --load imgae=a":                "imgae",
		"--runs 1 --load rate=0":                 "rate",
		"--vary load.rate=1,2 --load rate=3":     "--load",
		"--vary latency=0,5ms":                   "latency",
		"--vary program=a,b":                     "image",
		"--baseline":                             "--vary",

		"--spec {}":          "--spec requires",
		"--step look.for=2s": "--step requires",
		"--rate 5":           "--rate requires",
		"--load image=a":     "--load requires",
		"--csv rows.csv":     "--csv requires",
		"--parallel 1":       "--parallel requires",
	} {
		if code := expectRefusal(t, text, strings.Fields(args)...); code != usage.ExitUsage {
			t.Errorf("%s: the exit code is %d", args, code)
		}
	}
}

func TestClusterExperimentNeedsBothObjects(t *testing.T) {
	writeStudy(t, "")
	expectRefusal(t, "no PosTest", "--runs", "1")

	const test = "{apiVersion: posnet.dev/v1alpha1, kind: PosTest, metadata: {name: a}, spec: {network: net}}"
	if err := errors.Join(os.Rename("study.yaml", "posnet.yaml"), os.WriteFile("study.yaml", []byte(test), 0o600)); err != nil {
		t.Fatal(err)
	}
	expectRefusal(t, "in none of the files", "--runs", "1")
}

// splitCommand undoes shell.Words for words without single quotes.
func splitCommand(line string) (words []string) {
	for i, part := range strings.Split(line, "'") {
		if isQuoted := i%2 == 1; isQuoted {
			words = append(words, part)
		} else {
			words = append(words, strings.Fields(part)...)
		}
	}
	return words
}

func TestReplayRepeatsTheRun(t *testing.T) {
	t.Setenv("MSYSTEM", "MINGW64") // on Windows, too, the command is for a POSIX shell
	const digest = "@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"

	for _, args := range []string{
		"--runs | 2 | --parallel | 1",
		"--vary | image=node:old,node:new | --baseline",
		"--vary | image=1.10,1.20",
		"--vary | image=registry.example:5000/node:1" + digest + ",node:new",
		"--vary | template.resources.limits.memory=1Gi,2Gi | --vary | load.rate=11,12",
		`--vary | template.resources=[{}, {requests: {cpu: "2"}}]`,
		"--vary | steps.look.for=3s,4s | --vary | validators.ann.template.resources.requests.cpu=1,2",
		"--vary | image=a,b | --spec | {logLevel: debug} | --rate | 13 | --step | look.for=5s | --load | resources.limits.cpu=3",
	} {
		writeStudy(t, "api: {service: {type: NodePort}}", withLoad, oneStep)
		first := inCluster(t, strings.Split(args, " | ")...)

		for i, replay := range first.replays {
			again := inCluster(t, splitCommand(strings.TrimPrefix(replay, "kubectl posnet test "))...)
			if len(again.ran) != 2 {
				t.Fatalf("%s: %d runs of two tests", replay, len(again.ran))
			}

			want := first.ran[i]
			same := slices.IndexFunc(again.ran, func(c ClusterCase) bool { return c.Test.Name == want.Test.Name })
			expectEqual(t, "the run of "+replay, again.ran[same], want)
		}
	}
}

func TestFactorsWithEffectInACluster(t *testing.T) {
	writeStudy(t, "", oneStep)

	for factors, hasEffect := range map[string]bool{
		"image=a,b":                          true,
		"validators.ann.image=a,b":           true,
		"image=a,b | validators.ann.image=c": true,
		"image=a,b | validators.ann.image=c | validators.ben.image=d": false,

		"template.resources.requests.cpu=1,2":               true,
		"template.resources.requests.cpu=1,1000m":           false,
		"template.nodeSelector.disk=ssd,hdd":                true,
		"validators.ann.template.resources.limits.cpu=1,2":  true,
		"validators.ann.template.nodeSelector.disk=ssd,hdd": true,
		"validators.ann.storage.size=1Gi,2Gi":               true,
		"inheritedMetadata.labels.a=b,c":                    true,

		"storage.storageClassName=slow,quick":                              true,
		"storage.size=1Gi,2Gi":                                             true,
		"storage.size=1Gi,1024Mi":                                          false,
		"disruption.allowQuorumLoss=false,true":                            true,
		"console.enabled=false,true":                                       true,
		"validators.ann.region=europe,japan | validators.ben.region=japan": true,
		"logLevel=info,debug":                                              true,
		"consensus.proposeTimeout=1s,2s":                                   true,
		"faucet.enabled=false | faucet.maxAmount=5,6":                      false,
		"load.rate=1,2":                                                    true,
		"steps.look.apply.image=a,b":                                       true,
		"steps.look.for=1s,1000ms":                                         false,
	} {
		var args []string
		for factor := range strings.SplitSeq(factors, " | ") {
			args = append(args, "--vary", factor)
		}

		if hasEffect {
			inCluster(t, args...)
		} else {
			expectRefusal(t, "equal runs", args...)
		}
	}
}
