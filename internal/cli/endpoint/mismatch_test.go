package endpoint

import "testing"

func TestFallbackToOtherProject(t *testing.T) {
	stored := []string{"dev"}

	for name, tt := range map[string]struct {
		fallback
		want bool
	}{
		"an unknown network":          {fallback{stored: stored}, true},
		"a project that has not run":  {fallback{}, true},
		"the project's network":       {fallback{stored: stored, isOwn: true}, false},
		"the name of another network": {fallback{stored: stored, wantedName: "staging"}, false},
		"only the same name":          {fallback{stored: stored, wantedName: "dev"}, true},
		"the same name and id":        {fallback{stored: stored, wantedName: "dev", isOwn: true}, false},
	} {
		if got := tt.isOtherProject(); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestVariableWithOtherNetwork(t *testing.T) {
	for name, tt := range map[string]struct {
		variableMatch
		want bool
	}{
		"the same id":                    {variableMatch{responds: true, hasID: true}, false},
		"another id":                     {variableMatch{responds: true}, true},
		"another id at the last address": {variableMatch{responds: true, hasLastAddress: true}, true},
		"no response":                    {variableMatch{}, true},
		"none at the last address":       {variableMatch{hasLastAddress: true}, false},
	} {
		if got := tt.isOtherNetwork(); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
