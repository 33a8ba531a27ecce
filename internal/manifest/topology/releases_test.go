package topology_test

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/speccheck"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const root = "../../.."

// Each sample and example of a release is still valid, gives the nodes the same files, and keeps its path.
func TestManifestsOfReleases(t *testing.T) {
	suitetest.FullOnly(t, "needs the git history")
	suitetest.DependOnSources(t)

	for _, r := range releasetest.All() {
		source := releasetest.Source(t, r.Commit)

		for _, file := range findManifests(t, source) {
			t.Run(r.Commit+":"+file, func(t *testing.T) { checkReleasedManifest(t, r, source, file) })
		}
	}
}

func checkReleasedManifest(t *testing.T, r releasetest.Release, source, file string) {
	// In two releases, this sample has a step that changes only the image, which a laptop does not have.
	needsCluster := path.Base(file) == "image-rollout.yaml" && (r.Commit == releasetest.Second || r.Commit == releasetest.Third)

	released := loadValid(t, filepath.Join(source, file), needsCluster)

	if file == "examples/shop/no-quorum.yaml" { // users' copies stay valid, but pause.yaml replaces it
		return
	}

	current, err := manifest.LoadObjects([]string{filepath.Join(root, file)})
	if err != nil {
		t.Fatalf("scripts name this file: %v", err)
	}

	// From 0.2.0 on, today's samples can be applied to the networks of a release's samples.
	isGenesisKept := r.Version != "0.1.0"
	hasGolden := r.Commit != releasetest.First && path.Dir(file) == "config/samples"

	for i, n := range released.Networks {
		if isGenesisKept && n.Spec.Ledger.Snapshot == "" {
			checkSameGenesis(t, n, current.Networks[i])
		}
		if n.Spec.Staking != nil && r.Commit == releasetest.Third { // later releases have today's default
			n.Spec.ProtocolVersion = int32(r.ProtocolVersion)
		}
		if hasGolden {
			checkSameFiles(t, n, source, strings.TrimSuffix(path.Base(file), ".yaml"))
		}
	}
}

// findManifests returns the samples and examples of a source tree that contain objects of posnet.
func findManifests(t *testing.T, source string) (files []string) {
	t.Helper()

	tree := os.DirFS(source)
	err := fs.WalkDir(tree, ".", func(file string, _ fs.DirEntry, err error) error {
		isForUsers := strings.HasPrefix(file, "config/samples/") || strings.HasPrefix(file, "examples/")
		isTemplate := strings.Contains(file, "/chart/templates/") // it is not YAML until Helm renders it
		isManifest := path.Ext(file) == ".yaml" && !isTemplate
		if err != nil || !isForUsers || !isManifest {
			return err
		}

		text, err := fs.ReadFile(tree, file)
		if strings.Contains("\n"+string(text), "\nkind: Pos") {
			files = append(files, file)
		}
		return err
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d manifests: %v", len(files), err)
	}

	return files
}

// loadValid returns the objects of a file, which a cluster must accept without a warning. So must a laptop, unless the
// tests need a cluster: then it must refuse them.
func loadValid(t *testing.T, file string, needsCluster bool) *manifest.Objects {
	t.Helper()

	objects, err := manifest.LoadObjects([]string{file})
	if err != nil {
		t.Fatal(err)
	}

	for _, n := range objects.Networks {
		if errs := speccheck.Spec(&n.Spec, nil); len(errs)+len(objects.Notices) > 0 {
			t.Error(errs, objects.Notices)
		}
		for _, test := range objects.Tests {
			if test.Spec.Network == n.Name {
				checkTest(t, test, n, needsCluster)
			}
		}
	}
	return objects
}

func checkTest(t *testing.T, test *v1alpha1.PosTest, n *v1alpha1.PosNetwork, needsCluster bool) {
	t.Helper()

	compiled, errs := nettest.New(test)
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	if err := compiled.CheckNetwork(&n.Spec); err != nil {
		t.Error(err)
	}

	if err := plan.CheckTest(test, n); (err != nil) != needsCluster {
		t.Errorf("a laptop returns the error %v, but whether the test needs a cluster is %t", err, needsCluster)
	}
}

func namedInput(n *v1alpha1.PosNetwork) topology.Input {
	in := input(&n.Spec)
	in.Name = n.Name

	return in
}

func checkSameFiles(t *testing.T, n *v1alpha1.PosNetwork, source, sample string) {
	t.Helper()

	want, err := os.ReadFile(filepath.Join(source, "internal/manifest/topology/testdata", sample+".txt"))
	if errors.Is(err, fs.ErrNotExist) { // up to 0.8.0, the package has another path
		want, err = os.ReadFile(filepath.Join(source, "controllers/topology/testdata", sample+".txt"))
	}
	if err != nil {
		t.Fatal(err)
	}

	// Up to 0.8.0, this limit is the default. A cluster has stored it, and a user who wants it writes it.
	if *n.Spec.Storage.KeepBlocks == 0 && strings.Contains(string(want), `"keepBlocks": 100000`) {
		n.Spec.Storage.KeepBlocks = new(int64(100_000))
	}

	if got := encode(t, namedInput(n)); got != string(want) {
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
