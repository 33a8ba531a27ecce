package test

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/config/samples"
	"github.com/posnet/posnet/internal/cli/testcommand"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/document"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/simnet"
	"github.com/posnet/posnet/node/config"
)

// LoadFiles reads the values of -f, and refuses one that names a file without objects. The command that should have written a
// test there may have failed, and other tests would pass in its place.
func LoadFiles(paths []string) (*manifest.Objects, error) {
	objects, err := manifest.LoadObjects(paths)
	if err != nil {
		return nil, err
	}

	if i := slices.IndexFunc(paths, objects.IsEmptyFile); i >= 0 {
		return nil, fmt.Errorf("%s contains no objects: write a test or a network into it", document.Name(paths[i]))
	}
	return objects, nil
}

// fileSource has the tests of the user's files on a laptop, and gives a test to each network that has none.
type fileSource struct {
	objects  *manifest.Objects
	command  testcommand.Options
	programs map[string]string
	isRandom bool   // all networks get a random test instead of their own
	seed     uint64 // of that test
	errs     io.Writer
}

// cases also warns about the objects that the tests do not use.
func (s fileSource) cases(edit networkEditor) ([]testCase, error) {
	objects := s.objects.Clone()
	if s.isRandom {
		objects.Tests = nil
	}

	var used []any
	for _, n := range objects.Networks {
		if err := edit(n); err != nil {
			return nil, err
		}
		used = append(used, n)
		Warn(s.errs, config.HostWarnings(n.Spec.API.AllowedHosts)...)
	}
	for _, t := range objects.Tests {
		used = append(used, t)
	}
	Warn(s.errs, objects.Unused(used...)...)

	var cases []testCase
	for _, t := range objects.Tests {
		c, err := s.findNetwork(t, objects, edit)
		if err != nil {
			return nil, fmt.Errorf("test %s: %w", t.Name, err)
		}
		c.test = t
		c.testFile = objects.Source(t)
		cases = append(cases, c)
	}

	for _, n := range objects.Networks {
		if slices.ContainsFunc(cases, func(c testCase) bool { return c.network == n }) {
			continue
		}

		c := s.newCase(n, objects)
		if err := s.supplyTest(&c, len(objects.Tests) > 0); err != nil {
			return nil, err
		}
		cases = append(cases, c)
	}

	if len(cases) == 0 {
		return nil, errors.New("the files contain no network")
	}
	return cases, nil
}

// newCase returns a case without a test, on one of the networks of objects.
func (s fileSource) newCase(n *v1alpha1.PosNetwork, objects *manifest.Objects) testCase {
	return testCase{
		network: n, networkFile: objects.Source(n), snapshots: objects.Snapshots, objects: objects.Unstructured,
		command: s.command, programs: s.programs,
	}
}

// supplyTest gives a test to a network without one. A command gets the built-in faults, unless the user has written a test.
func (s fileSource) supplyTest(c *testCase, hasWrittenTests bool) error {
	switch {
	case s.isRandom:
		c.test = simnet.RandomTest(c.network, s.seed)
	case s.command.IsGiven() && !hasWrittenTests:
		return c.useBuiltInTest(s.errs)
	default:
		c.test = nettest.Default(c.network)
	}
	return nil
}

// findNetwork finds the network of a test in the given files. If those have no network at all, it tries the posnet.yaml next
// to the test, that of the project, and the built-in network. The tests of these other files do not run.
func (s fileSource) findNetwork(t *v1alpha1.PosTest, given *manifest.Objects, edit networkEditor) (testCase, error) {
	n, notGiven := networkOf(t, given.Networks)
	if notGiven == nil {
		return s.newCase(n, given), nil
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
			fmt.Fprintf(s.errs, "test %s uses the network of %s\n", t.Name, path)
			return s.newCase(n, objects), edit(n)
		}
	}

	if t.Spec.Network != devNetwork {
		return testCase{}, notGiven
	}
	fmt.Fprintf(s.errs, "test %s uses %s\n", t.Name, devSource)
	return s.onDevNetwork(given, edit)
}

// The network that posnet up runs without a manifest.
const (
	devNetwork = "dev"
	devSource  = "the built-in network"
)

func (s fileSource) onDevNetwork(given *manifest.Objects, edit networkEditor) (testCase, error) {
	text, err := samples.Files.ReadFile(devNetwork + ".yaml")
	if err != nil {
		return testCase{}, err
	}

	n, networkErr := manifest.Read(devSource, bytes.NewReader(text))
	objects, parseErr := document.Parse(text)
	if err := cmp.Or(networkErr, parseErr); err != nil {
		return testCase{}, err
	}

	c := s.newCase(n, given)
	c.networkFile = devSource
	c.objects = []map[string]any{objects[0].Fields}

	return c, edit(n)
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
