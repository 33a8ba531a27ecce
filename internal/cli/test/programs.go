package test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/validator"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// checkPrograms requires that a valid test runs each program and each image that it names, from its start or after an edit.
// Otherwise it would pass without them.
func checkPrograms(c testCase) error {
	// The image of a whole network says where a cluster finds posnet. Only that of a step or a validator is under test.
	n := c.network.DeepCopy()
	n.Spec.Image = ""

	if err := checkImages(&n.Spec, c.programs); err != nil {
		return err
	}
	names := topology.ValidatorNames(&n.Spec)

	edits, err := manifest.StepEdits(n, c.test)
	if err != nil {
		return err
	}
	for _, e := range edits {
		if err := checkImages(&e.After.Spec, c.programs); err != nil {
			return fmt.Errorf("step %q: %w", e.Step, err)
		}

		for _, name := range topology.ValidatorNames(&e.After.Spec) {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}

	if err := validator.CheckProgramNames(c.programs, n.Name, names); err != nil {
		return usage.Invalid(err)
	}

	return nil
}

// stockImage has the same node as this program.
const stockImage = "posnet/posnet:" + release.Version

// checkImages returns an error if a validator would run the stock node in place of another image.
func checkImages(spec *v1alpha1.PosNetworkSpec, programs map[string]string) error {
	for _, v := range spec.Validators {
		image := cmp.Or(v.Image, spec.Image, stockImage)
		if strings.TrimPrefix(image, "docker.io/") == stockImage {
			continue
		}

		alone := *spec
		alone.Validators = []v1alpha1.Validator{v}
		for _, replica := range topology.ValidatorNames(&alone) {
			if _, isReplaced := programs[replica]; !isReplaced {
				return fmt.Errorf("validator %s has the image %.200q, which only a cluster runs: "+
					"use kubectl posnet test, remove the image, or run a program instead with --node %[1]s=PATH", replica, image)
			}
		}
	}
	return nil
}
