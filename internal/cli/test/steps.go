package test

import (
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest"
)

func (f *testFlags) checkStepFlags() error {
	if len(f.steps) > 0 && (f.random || f.conformance) {
		return usage.Errorf("--step cannot be combined with --random or --conformance, because they choose their own steps")
	}

	for _, text := range f.steps {
		if _, value, _ := strings.Cut(text, "="); strings.TrimSpace(value) == "" {
			return usage.Errorf("--step %.200q is invalid: write NAME.FIELD=VALUE, such as slow.delay.by=50ms", text)
		}
	}
	return nil
}

// editTest applies --rate, --load and --step to a test.
func (f *testFlags) editTest(t *v1alpha1.PosTest) error {
	f.applyRate(t)
	if err := editLoad(t, f.loads); err != nil || len(f.steps) == 0 {
		return err
	}

	var settings []manifest.Setting
	for _, text := range f.steps {
		path, value, _ := strings.Cut(text, "=")
		settings = append(settings, manifest.Setting{Path: path, Value: value})
	}

	if err := manifest.EditSteps(t, settings); err != nil {
		return usage.Errorf("cannot change a step of test %s: %v", t.Name, err)
	}
	return nil
}
