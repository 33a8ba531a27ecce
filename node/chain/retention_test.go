package chain

import "testing"

func TestMayPrune(t *testing.T) {
	for name, c := range map[string]struct {
		earliest, keepBlocks uint64
		neededFrom           []uint64
		want                 bool
	}{
		"one block too many":             {earliest: 11, keepBlocks: 9, want: true},
		"as many as it keeps":            {earliest: 11, keepBlocks: 10},
		"an archive":                     {earliest: 11, keepBlocks: 0},
		"the newest block":               {earliest: 20, keepBlocks: 1},
		"no block after a snapshot":      {earliest: 21, keepBlocks: 1},
		"only later blocks are needed":   {earliest: 11, keepBlocks: 1, neededFrom: []uint64{12, 15}, want: true},
		"one reader needs it":            {earliest: 11, keepBlocks: 1, neededFrom: []uint64{15, 11}},
		"a reader needs even older ones": {earliest: 11, keepBlocks: 1, neededFrom: []uint64{0, 15}},
	} {
		if got := mayPrune(c.earliest, 20, c.keepBlocks, c.neededFrom); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
