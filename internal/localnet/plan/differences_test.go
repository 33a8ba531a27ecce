package plan

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestDifferences(t *testing.T) {
	type spec = v1alpha1.PosNetworkSpec
	original := &spec{
		Validators: []v1alpha1.Validator{{Name: "a", Stake: 1}},
		Builder:    v1alpha1.Builder{When: "true"},
	}
	original.API.AllowedHosts = []string{"one"}

	for want, change := range map[string]func(*spec){
		"":                            func(*spec) {},
		`builder.when is "manual"`:    func(s *spec) { s.Builder.When = "manual" },
		"validators.a.stake is 60":    func(s *spec) { s.Validators[0].Stake = 60 },
		"paused is true":              func(s *spec) { s.Paused = true },
		"api.allowedHosts is changed": func(s *spec) { s.API.AllowedHosts = []string{"two"} },

		"validators.a is removed, validators.b is added": func(s *spec) { s.Validators[0].Name = "b" },
	} {
		edited := original.DeepCopy()
		change(edited)

		if got, err := Differences(original, edited); err != nil || strings.Join(got, ", ") != want {
			t.Errorf("got %q, %v, want %q", got, err, want)
		}
	}
}
