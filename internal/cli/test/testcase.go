package test

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/testcommand"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/node/genesis"
)

// testCase is a test with everything that it runs on. A run changes none of it.
type testCase struct {
	test     *v1alpha1.PosTest
	network  *v1alpha1.PosNetwork
	settings settings // already applied to the test and the network

	command  testcommand.Options
	programs map[string]string // of nodes

	networkFile string             // or the name of a built-in network
	testFile    string             // if the user has written the test
	snapshots   manifest.Snapshots // those that the network can name
	objects     []map[string]any   // all of the files, as the user wrote them
}

// snapshot returns the one that the network names. It is nil if the network names none, or no file has it.
func (c testCase) snapshot() *genesis.Snapshot { return c.snapshots[c.network.Spec.Ledger.Snapshot] }

// source has the tests of a command: those of files, the built-in one, or the conformance test.
type source interface {
	// cases returns new copies of the tests with their networks. It edits each network before it derives a test from it.
	cases(edit networkEditor) ([]testCase, error)
}

type networkEditor func(*v1alpha1.PosNetwork) error

// loadCases returns the tests of a source with the settings, if the driver can run them all.
func loadCases(from source, s settings, d driver) ([]testCase, error) {
	cases, err := from.cases(s.editNetwork)
	if err != nil {
		return nil, err
	}

	for i := range cases {
		c := &cases[i]
		c.settings = s
		if err := s.editTest(c.test); err != nil {
			return nil, err
		}

		if err := d.check(*c); err != nil {
			return nil, fmt.Errorf("%s: test %s: %w", cmp.Or(c.testFile, c.networkFile), c.test.Name, err)
		}
		if err := c.command.CheckRepeat(c.test, &c.network.Spec); err != nil {
			return nil, err
		}
	}

	hasLoad := func(c testCase) bool { return c.test.Spec.Load != nil }
	if slices.ContainsFunc(s.loads, setsData) && !slices.ContainsFunc(cases, hasLoad) {
		return nil, usage.Errorf("dataBytes would have no effect, because no test has a load: add --rate")
	}
	return cases, nil
}
