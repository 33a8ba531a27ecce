package test

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/simnet"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
)

// testCase is a test with everything that it runs on.
type testCase struct {
	test     *v1alpha1.PosTest
	network  *v1alpha1.PosNetwork
	source   string            // the file of the network
	snapshot *genesis.Snapshot // nil: the network names none
	programs map[string]string // of nodes

	objects []map[string]any // all of the files, as the user wrote them
}

// loadCases returns the valid tests of the files, and warns about what they do not use.
func (f *testFlags) loadCases(errs io.Writer) ([]testCase, error) {
	if f.cluster != nil {
		return f.loadClusterCases(errs)
	}
	if f.conformance {
		return f.conformanceCases(errs)
	}
	if f.isBuiltIn {
		return f.builtInCases()
	}

	objects, err := f.readFiles()
	if err != nil {
		return nil, err
	}
	objects = objects.Clone() // each combination of --vary edits its own
	if f.random {
		objects.Tests = nil
	}
	if len(objects.Tests) == 0 {
		f.selectBuiltIn()
	}

	var used []any
	for _, n := range objects.Networks {
		if err := f.applySpecs(n); err != nil {
			return nil, err
		}
		used = append(used, n)
		Warn(errs, config.HostWarnings(n.Spec.API.AllowedHosts)...)
	}
	for _, t := range objects.Tests {
		used = append(used, t)
	}
	Warn(errs, objects.Unused(used...)...)

	cases, err := f.pairTests(objects)
	if err != nil {
		return nil, err
	}

	for i := range cases {
		c := &cases[i]
		c.programs = f.programs
		if f.isBuiltIn {
			if err := c.useBuiltInTest(errs); err != nil {
				return nil, err
			}
		}
		if err := f.editTest(c.test); err != nil {
			return nil, err
		}

		if err := plan.CheckTest(c.test, c.network); err != nil {
			return nil, fmt.Errorf("%s: test %s: %w", cmp.Or(objects.Source(c.test), c.source), c.test.Name, err)
		}
		if err := cmp.Or(f.checkPrograms(c), f.CheckRepeat(c.test, &c.network.Spec)); err != nil {
			return nil, err
		}
	}
	return cases, nil
}

// applySpecs merges the values of --spec and --vary into a network. It precedes all that depends on the network, such as the
// steps of a random test.
func (f *testFlags) applySpecs(n *v1alpha1.PosNetwork) error {
	err := f.edits.Apply(n)
	if err == nil {
		err = f.applySettings(n)
	}
	if err != nil {
		return fmt.Errorf("network %s: %w", n.Name, err)
	}
	return nil
}

// pairTests returns each test with its network. A network without a test gets the default one, or a random one.
func (f *testFlags) pairTests(objects *manifest.Objects) ([]testCase, error) {
	var cases []testCase
	for _, t := range objects.Tests {
		c, err := f.caseOf(t, objects)
		if err != nil {
			return nil, fmt.Errorf("test %s: %w", t.Name, err)
		}
		cases = append(cases, c)
	}

	for _, n := range objects.Networks {
		if slices.ContainsFunc(cases, func(c testCase) bool { return c.network == n }) {
			continue
		}

		t := nettest.Default(n)
		if f.random {
			t = simnet.RandomTest(n, f.seed)
		}
		c, err := newCase(t, n, objects)
		if err != nil {
			return nil, err
		}
		cases = append(cases, c)
	}

	if len(cases) == 0 {
		return nil, errors.New("the files contain no network")
	}
	return cases, nil
}

// newCase returns a test on one of the networks of objects.
func newCase(t *v1alpha1.PosTest, n *v1alpha1.PosNetwork, objects *manifest.Objects) (testCase, error) {
	c := testCase{test: t, network: n, source: objects.Source(n), objects: objects.Unstructured}
	err := c.findSnapshot(objects.Snapshots)

	return c, err
}

// findSnapshot sets the snapshot that the network names, if it names one.
func (c *testCase) findSnapshot(snapshots manifest.Snapshots) error {
	name := c.network.Spec.Ledger.Snapshot
	if name == "" {
		return nil
	}

	if c.snapshot = snapshots[name]; c.snapshot == nil {
		return fmt.Errorf("%s: spec.ledger.snapshot is %s, but no file contains this snapshot: add its file with -f", c.source, name)
	}
	return nil
}

// caseOf finds the network of a test in the given files. If those have no network at all, it tries the posnet.yaml next
// to the test, that of the project, and the built-in network. The tests of these other files do not run.
func (f *testFlags) caseOf(t *v1alpha1.PosTest, given *manifest.Objects) (testCase, error) {
	n, notGiven := networkOf(t, given.Networks)
	if notGiven == nil {
		return newCase(t, n, given)
	}
	if len(given.Networks) > 0 {
		return testCase{}, notGiven
	}

	for _, path := range defaultManifests(given.Source(t)) {
		objects, err := manifest.LoadObjects([]string{path})
		if err != nil {
			return testCase{}, err
		}
		if n, err := networkOf(t, objects.Networks); err == nil {
			fmt.Fprintf(f.errs, "test %s uses the network of %s\n", t.Name, path)
			if err := f.applySpecs(n); err != nil {
				return testCase{}, err
			}
			return newCase(t, n, objects)
		}
	}

	if t.Spec.Network != devNetwork {
		return testCase{}, notGiven
	}
	fmt.Fprintf(f.errs, "test %s uses %s\n", t.Name, devSource)
	return f.onDevNetwork(t, given)
}

// defaultManifests returns the existing files that may have the network for the file of a test.
func defaultManifests(testFile string) (paths []string) {
	adjacent := filepath.Join(filepath.Dir(testFile), admin.DefaultManifest)
	if _, err := os.Lstat(adjacent); err == nil {
		paths = append(paths, adjacent)
	}
	if path, isFound := admin.ProjectManifest(); isFound {
		paths = append(paths, path)
	}
	return paths
}

// networkOf returns the network of a test. Namespaces count only if several networks have the name.
func networkOf(t *v1alpha1.PosTest, networks []*v1alpha1.PosNetwork) (*v1alpha1.PosNetwork, error) {
	var named []*v1alpha1.PosNetwork
	for _, n := range networks {
		if n.Name != t.Spec.Network {
			continue
		}
		if n.Namespace == t.Namespace {
			return n, nil
		}
		named = append(named, n)
	}

	switch len(named) {
	case 0:
		return nil, fmt.Errorf("network %s is in none of the files: add its manifest with -f", t.Spec.Network)
	case 1:
		return named[0], nil
	}
	return nil, fmt.Errorf("network %s is in %d namespaces: set metadata.namespace to one", t.Spec.Network, len(named))
}

// Warn prints lines of printable text as warnings.
func Warn(errs io.Writer, lines ...string) {
	for _, line := range lines {
		fmt.Fprintln(errs, "Warning:", line)
	}
}
