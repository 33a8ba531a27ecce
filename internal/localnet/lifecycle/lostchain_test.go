package lifecycle

import "testing"

func TestIsChainLost(t *testing.T) {
	for name, tt := range map[string]struct {
		validators []Storage
		hadBlocks  bool
		want       bool
	}{
		"a new network":             {validators: []Storage{NeverStarted, NeverStarted}},
		"nothing is lost":           {validators: []Storage{NoBlocks}, hadBlocks: true},
		"all data is lost":          {validators: []Storage{DataLost, DataLost}, want: true},
		"a validator joins":         {validators: []Storage{DataLost, NeverStarted}, want: true},
		"a peer has blocks":         {validators: []Storage{DataLost, HasBlocks}, hadBlocks: true},
		"a peer may have blocks":    {validators: []Storage{DataLost, UnknownBlocks}, hadBlocks: true},
		"the chain has no block":    {validators: []Storage{DataLost, NoBlocks}},
		"the peer has lost its own": {validators: []Storage{DataLost, NoBlocks}, hadBlocks: true, want: true},
	} {
		if got := IsChainLost(tt.validators, tt.hadBlocks); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
