package shrink

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/simnet"
)

const files = `
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: net}
spec:
  validators: [{name: alice, stake: 50}, {name: bob, stake: 40}, {name: carol, stake: 10}]
  builder: {when: "idle >= duration('1s')"}
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: large}
spec:
  network: net
  steps: `

func load(t *testing.T, steps string) simnet.Options {
	t.Helper()
	path := filepath.Join(t.TempDir(), "test.yaml")
	if err := os.WriteFile(path, []byte(files+steps), 0o600); err != nil {
		t.Fatal(err)
	}
	objects, err := manifest.LoadObjects([]string{path})
	if err != nil {
		t.Fatal(err)
	}

	return simnet.Options{Network: objects.Networks[0], Test: objects.Tests[0], Seed: 1}
}

// parse returns the object with these fields in YAML, without defaults.
func parse[T any](t *testing.T, fields string) *T {
	t.Helper()

	object := new(T)
	if err := yaml.UnmarshalStrict([]byte("{"+fields+"}"), object); err != nil {
		t.Fatal(err)
	}
	return object
}

func parseSpec(t *testing.T, fields string) *v1alpha1.PosTestSpec {
	t.Helper()
	return parse[v1alpha1.PosTestSpec](t, fields)
}

func wantSpec(t *testing.T, got *v1alpha1.PosTestSpec, fields string) {
	t.Helper()

	if text, want := toYAML(t, got), toYAML(t, parseSpec(t, fields)); text != want {
		t.Errorf("got\n%swant\n%s", text, want)
	}
}

func toYAML(t *testing.T, object any) string {
	t.Helper()

	text, err := yaml.Marshal(object)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// threeValidators returns those of files: alice and bob are a quorum, and carol completes none.
func threeValidators(t *testing.T) *v1alpha1.PosNetworkSpec {
	t.Helper()
	return parse[v1alpha1.PosNetworkSpec](t, "validators: [{name: alice, stake: 50}, {name: bob, stake: 40}, {name: carol, stake: 10}]")
}

func fail(t *testing.T, steps string) simnet.Options {
	t.Helper()
	o := load(t, steps)
	if err := simnet.Run(t.Context(), o); err != nil || o.Test.Status.Verdict != v1alpha1.VerdictFailed {
		t.Fatalf("the test must fail: %v, %+v", err, o.Test.Status.Conditions)
	}
	return o
}

func TestShrink(t *testing.T) {
	for name, tt := range map[string]struct{ steps, want string }{
		"only the fault that matters remains": {
			`[{name: a, stop: [carol], delay: {by: 50ms}, for: 3s},
			  {name: b, stop: [bob, carol], until: blocks >= 2, for: 9s}, {name: c, for: 2s}]`,
			"steps: 1, faults: 1, seconds: 9",
		},
		"the same expression with another cause is another failure": {
			`[{name: a, partition: [[bob], [carol]], until: blocks >= 1000, for: 4s}]`,
			"steps: 1, faults: 1, seconds: 4",
		},
		"another expression is another failure": {
			`[{name: a, until: height >= 5}, {name: b, always: height < 5, for: 2s}, {name: c, always: height < 0}]`,
			"steps: 2, faults: 0, seconds: 61",
		},
		"a step with always loses faults that do not matter": {
			`[{name: a, stop: [carol], always: blocks < 0, for: 30s}]`,
			"steps: 1, faults: 0, seconds: 1",
		},
		"an expected halt keeps one fault that causes it": {
			`[{name: a, stop: [bob, carol], always: blocks < 0, for: 30s}]`,
			"steps: 1, faults: 1, seconds: 1",
		},
	} {
		t.Run(name, func(t *testing.T) {
			o := fail(t, tt.steps)
			before := Size(o.Test)

			got, err := Shrink(t.Context(), o, func(*v1alpha1.PosTest) {})
			if err != nil || Size(got) != tt.want {
				t.Errorf("got %s, %v, want %s: %+v", Size(got), err, tt.want, got.Spec)
			}
			if Size(o.Test) != before {
				t.Error("the original test was changed")
			}
		})
	}
}

// Without always, the test fails because of after. That is another failure.
func TestShrinkTriesEachReductionOnce(t *testing.T) {
	o := fail(t, "[{name: a, after: lag < 0, for: 1s}]\n  always: height < 0")

	attempts := 0
	got, err := Shrink(t.Context(), o, func(*v1alpha1.PosTest) { attempts++ })
	if err != nil || attempts != 3 {
		t.Errorf("got %d attempts, want one without always, one without after, and one without both: %v", attempts, err)
	}
	wantSpec(t, &got.Spec, "network: net, always: height < 0, steps: [{name: a, for: 1s}]")
}

func TestFailuresOfOneExpression(t *testing.T) {
	const idle = `{name: edit, apply: {builder: {when: "pool.size > 0"}}, until: "true"}, `
	seen := map[failure]string{}
	for name, steps := range map[string]string{
		"slow chain":   `{`,
		"lagging node": `{disconnect: [carol], `,
		"no quorum":    `{stop: [bob], `,
		"no votes":     `{withhold: [bob], `,
		"no proposals": idle + `{`,
	} {
		status := &fail(t, "["+steps+`name: a, until: "blocks >= 1000 && lag == 0", for: 9s}]`).Test.Status
		got := failureOf(status)
		if other, isSeen := seen[got]; isSeen {
			t.Errorf("%s and %s are the same failure: %+v", name, other, got)
		}
		seen[got] = name

		if name == "slow chain" && got.zeroInputs != "lag" {
			t.Errorf("%s: the zero inputs are %q, want lag", name, got.zeroInputs)
		}

		status.Cause = "other words"
		if failureOf(status) != got {
			t.Errorf("%s: the failure depends on the text of the cause", name)
		}
	}
}

func TestUnusedTimeLimitShrinks(t *testing.T) {
	o := fail(t, `[{name: a, until: height >= 5, for: 2h}, {name: b, always: height < 5, for: 1s}]`)

	got, err := Shrink(t.Context(), o, func(*v1alpha1.PosTest) {})
	if limit := got.Spec.Steps[0].For.Minutes(); err != nil || limit < 1 || limit > 2 {
		t.Errorf("got %s, %v", Size(got), err)
	}
}

func TestInterruptKeepsSmallestSoFar(t *testing.T) {
	o := fail(t, `[{name: a, always: height < 0}, {name: b, for: 1s}, {name: c, for: 1s}]`)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	got, err := Shrink(ctx, o, func(best *v1alpha1.PosTest) {
		if best != o.Test {
			cancel()
		}
	})
	if !errors.Is(err, context.Canceled) || len(got.Spec.Steps) != 2 || got.Status.Verdict != v1alpha1.VerdictFailed {
		t.Errorf("got %s, %s, %v", Size(got), got.Status.Verdict, err)
	}
}
