package test

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/validator"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
)

func (f *testFlags) parsePrograms() (err error) {
	if f.programs, err = validator.ParsePrograms(f.nodes); err != nil {
		return usage.Invalid(err)
	}

	return nil
}

// checkProgramNames requires that a valid test runs each program, from its start or after an edit. Otherwise it
// would pass without it.
func (f *testFlags) checkProgramNames(c *testCase) error {
	n := c.network
	names := topology.ValidatorNames(&n.Spec)

	for _, s := range c.test.Spec.Steps {
		if s.Apply == nil {
			continue
		}

		var err error
		if n, err = manifest.Merge(n, s.Apply.Raw); err != nil {
			return fmt.Errorf("test %s: step %q: apply%w", c.test.Name, s.Name, err)
		}
		for _, name := range topology.ValidatorNames(&n.Spec) {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}

	if err := validator.CheckProgramNames(f.programs, n.Name, names); err != nil {
		return usage.Errorf("test %s: %w", c.test.Name, err)
	}

	return nil
}
