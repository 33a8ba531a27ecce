package liveness

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
)

func TestDiagnoseCountsVoters(t *testing.T) {
	silence := func(names ...string) func(*message.Status) {
		return func(s *message.Status) {
			for _, name := range names {
				s.Absent = append(s.Absent, message.Absence{Name: name, Reason: message.AbsentSilent, Seconds: 9})
			}
		}
	}
	unheard := func(s *message.Status) { s.Unheard = []string{"b"} }

	oneProposer, oneLarge := viewOf("a"), viewOf("a")
	for i := range 3 {
		oneProposer.list.Validators[i].DrawFrom = 1
	}
	oneLarge.list.Validators[1].EffectiveStake = 2

	caches := map[string]*Cache{"a": {}, "d": {}} // they must notice each difference between two cases
	for _, tt := range []struct {
		name string
		view *view
		want string
	}{
		{"all vote", viewOf("a"), "&{4 [] spare}"},
		{"a first vote is missing", viewOf("a").change(unheard), "&{4 [] }"},
		{"a fault has unknown effects", viewOf("a").announce("equivocate b"), "&{4 [] }"},
		{"one validator can propose", oneProposer, "&{4 [] tight}"},
		{"one validator has over a third", oneLarge, "&{5 [] tight}"},
		{"one is offline", viewOf("a").disconnect("d"), "&{3 [{d offline}] tight}"},
		{"one withholds", viewOf("a").announce("withhold d"), "&{3 [{d withholding}] tight}"},
		{"the node itself withholds", viewOf("d").announce("withhold d"), "&{3 [{d withholding}] tight}"},
		{"one is silent during a fault", viewOf("a").announce("censor c").change(silence("b")), "&{3 [{b silent}] tight}"},
		{"one is disconnected", viewOf("a").disconnect("d").announce("disconnect d"), "&{3 [{d isolated}] tight}"},
		{"the node itself is disconnected", viewOf("d").disconnect("abcef").announce("disconnect d"), "<nil>"},
		{
			"the honest ones wait", viewOf("d").announce("withhold c d").change(silence("a", "b")),
			"&{2 [{c withholding} {d withholding}] }",
		},
		{"two are silent", viewOf("a").change(silence("c", "d")), "&{2 [{c silent} {d silent}] }"},
	} {
		cache := caches[tt.view.status.Name]
		if got := fmt.Sprint(cache.Diagnose(tt.view.status, tt.view.list, tt.view.peers).Quorum); got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.want)
		}
	}
}
