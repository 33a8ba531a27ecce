package consensus

import (
	"strings"
	"testing"
)

func TestMayAwaitInterval(t *testing.T) {
	for name, tt := range map[string]struct {
		script string
		want   bool
	}{
		"b reports no vote":        {"height 2 c,d; status b 2 0", true},
		"a quarter has begun":      {"height 2 c,d; status b 2 0; prevote 0 nil c", true},
		"half has begun":           {"height 2 c,d; status b 2 0; prevote 0 nil c d", false},
		"b sends no status":        {"height 2 c,d; status c 2 0", false},
		"the vote of b is lost":    {"height 2 c,d; status b 2 0; status b 2 0 prevotes=b", false},
		"b is in a later round":    {"height 2 c,d; status b 2 1", false},
		"b is at an earlier block": {"height 2 c,d; status b 2 0; height 3 c,d; status b 2 0", false},
		"the first block":          {"height 1 c,d; status b 1 0", false},
	} {
		s := &scriptedDriver{t: t}
		for command := range strings.SplitSeq("core a a:1 b:1 c:1 d:1; "+tt.script, "; ") {
			s.run(command)
		}

		if got := s.core.MayAwaitInterval(testKey("b")); got != tt.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
