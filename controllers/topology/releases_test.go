package topology_test

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/controllers/validation"
	"github.com/posnet/posnet/devnet/manifest"
	"github.com/posnet/posnet/devnet/testdriver"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const root = "../.."

var releases = []struct {
	commit         string
	hasGolden      bool  // it has the files of TestSampleTopologies
	stakingVersion int32 // of its networks with staking; 0: today's default
	isGenesisKept  bool  // today's samples can be applied to the networks of its samples
}{
	{commit: "8bc7d42"},
	{commit: "f1d728b", hasGolden: true},
	{commit: "5d71f238", hasGolden: true, stakingVersion: 2},
	{commit: "2f694022", hasGolden: true, isGenesisKept: true},
}

// Each sample and example of a release is still valid, gives the nodes the same files, and keeps its path.
func TestManifestsOfReleases(t *testing.T) {
	suitetest.FullOnly(t, "needs the git history")
	suitetest.DependOnSources(t)

	for _, r := range releases {
		if exec.Command("git", "cat-file", "-e", r.commit).Run() != nil {
			suitetest.SkipMissing(t, "git and the history of the releases are required: git fetch --unshallow")
		}

		list := git(t, "grep", "-l", "^kind: Pos", r.commit, "--", "config/samples/*.yaml", "examples/*.yaml")
		for object := range strings.FieldsSeq(list) {
			t.Run(object, func(t *testing.T) {
				_, file, _ := strings.Cut(object, ":")
				released := loadValid(t, git(t, "show", object))

				current, err := manifest.LoadObjects([]string{filepath.Join(root, file)})
				if err != nil {
					t.Fatalf("scripts name this file: %v", err)
				}

				for i, n := range released.Networks {
					if r.isGenesisKept && n.Spec.Ledger.Snapshot == "" {
						checkSameGenesis(t, n, current.Networks[i])
					}
					if n.Spec.Staking != nil {
						n.Spec.ProtocolVersion = r.stakingVersion
					}
					if r.hasGolden && path.Dir(file) == "config/samples" {
						checkSameFiles(t, n, r.commit, strings.TrimSuffix(path.Base(file), ".yaml"))
					}
				}
			})
		}
	}
}

func git(t *testing.T, args ...string) string {
	t.Helper()

	command := exec.Command("git", args...)
	command.Dir = root
	out, err := command.Output()
	if err != nil {
		t.Fatalf("%s: %v", command, err)
	}

	return string(out)
}

// loadValid returns the objects of a text, which a laptop and a cluster must accept without a warning.
func loadValid(t *testing.T, text string) *manifest.Objects {
	t.Helper()

	file := filepath.Join(t.TempDir(), "released.yaml")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	objects, err := manifest.LoadObjects([]string{file})
	if err != nil {
		t.Fatal(err)
	}

	for _, n := range objects.Networks {
		if errs := validation.Spec(&n.Spec, nil); len(errs)+len(objects.Notices) > 0 {
			t.Error(errs, objects.Notices)
		}
		for _, test := range objects.Tests {
			if err := testdriver.Check(test, n); err != nil && test.Spec.Network == n.Name {
				t.Error(err)
			}
		}
	}
	return objects
}

func namedInput(n *v1alpha1.PosNetwork) topology.Input {
	in := input(&n.Spec)
	in.Name = n.Name

	return in
}

func checkSameFiles(t *testing.T, n *v1alpha1.PosNetwork, commit, sample string) {
	t.Helper()

	want := git(t, "show", commit+":controllers/topology/testdata/"+sample+".txt")
	if got := encode(t, namedInput(n)); got != want {
		t.Errorf("the topology is\n%s\nbut the release made\n%s", got, want)
	}
}

func checkSameGenesis(t *testing.T, released, current *v1alpha1.PosNetwork) {
	t.Helper()

	existing, err := topology.New(namedInput(released))
	if err != nil {
		t.Fatal(err)
	}

	if changes, err := topology.ImmutableChanges(existing.Genesis, current.Name, &current.Spec); changes != "" || err != nil {
		t.Errorf("existing networks reject today's file, so add another sample instead: %s (error: %v)", changes, err)
	}
}
