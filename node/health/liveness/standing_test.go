package liveness

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

type statuses map[string]*message.Status

func (all statuses) accuse(witnesses, name string, reason message.AbsenceReason) {
	for witness := range strings.SplitSeq(witnesses, "") {
		all[witness].Absent = append(all[witness].Absent, message.Absence{Name: name, Reason: reason, Seconds: 20})
	}
}

func (all statuses) impair(senders, receivers string, link message.LinkFault) {
	for sender := range strings.SplitSeq(senders, "") {
		all[sender].Faults = &message.FaultStatus{}
		for link.Validator = range strings.SplitSeq(receivers, "") {
			all[sender].Faults.Links = append(all[sender].Faults.Links, link)
		}
	}
}

// changedReports returns the reports of a, b, c and d with equal stakes and of the full node e.
func changedReports(change func(statuses)) (list *message.Validators, reports []Report) {
	list = &message.Validators{}
	all := statuses{}
	for name := range strings.SplitSeq("abcde", "") {
		all[name] = &message.Status{Name: name, Key: types.PublicKey{name[0]}, Ready: true, Voting: true}
		if name != "e" {
			list.Validators = append(list.Validators, message.Validator{Name: name, Key: all[name].Key, EffectiveStake: 1})
		}
	}
	change(all)

	for name := range strings.SplitSeq("abcde", "") {
		reports = append(reports, Report{Name: name, Status: all[name]})
	}
	return list, reports
}

// assessChanged returns the nodes that count.
func assessChanged(change func(statuses)) (counting string, halt *message.Halt) {
	list, reports := changedReports(change)

	standings, network := Assess(list, reports)
	for i, s := range standings {
		if s.CountsForQuorum {
			counting += reports[i].Name
		}
	}
	return counting, network.Halt()
}

func TestAssess(t *testing.T) {
	cut := message.LinkFault{Cut: true}

	for name, tt := range map[string]struct {
		change         func(statuses)
		counting, halt string
	}{
		"no node reports an absence":  {func(statuses) {}, "abcde", ""},
		"a third misses its votes":    {func(s statuses) { s.accuse("ab", "d", message.AbsentSilent) }, "abce", ""},
		"a liar repeats itself":       {func(s statuses) { s.accuse("aaae", "d", message.AbsentSilent) }, "abcde", ""},
		"a reason of a later release": {func(s statuses) { s.accuse("abc", "d", "new") }, "abce", ""},
		"it sends nothing":            {func(s statuses) { s.impair("d", "abce", cut) }, "abce", ""},
		"it receives nothing":         {func(s statuses) { s.impair("abce", "d", cut) }, "abce", ""},
		"a newcomer sends nothing":    {func(s statuses) { s.impair("e", "abcd", cut) }, "abcd", ""},
		"a doubt is no halt": {func(s statuses) {
			s["c"].Ready = false
			s["d"].Ready = false
		}, "abe", ""},
		"one is behind and one stopped": {func(s statuses) {
			s.accuse("ab", "c", message.AbsentBehind)
			delete(s, "d")
		}, "abe", "offline: d; behind: c"},
		"all volumes are full": {func(s statuses) {
			for _, status := range s {
				status.Ready = false
				status.VolumeFull = true
			}
		}, "", "behind: a, b, c, d"},
		"a full node is believed if no validator can speak": {func(s statuses) {
			s.accuse("e", "a", message.AbsentBehind)
			for name := range strings.SplitSeq("bcd", "") {
				s[name].Ready = false
			}
		}, "e", ""},
		"but not otherwise": {func(s statuses) { s.accuse("e", "a", message.AbsentBehind) }, "abcde", ""},
		"its votes are relayed": {func(s statuses) {
			s.impair("d", "ab", cut)
			s.accuse("ab", "d", message.AbsentBehind)
		}, "abcde", ""},
		"a long delay explains the lag": {func(s statuses) {
			s.impair("abc", "d", message.LinkFault{Delay: 5 * time.Second})
			s.accuse("abc", "d", message.AbsentBehind)
		}, "abcde", ""},
		"a short delay does not": {func(s statuses) {
			s.impair("abc", "d", message.LinkFault{Delay: time.Second})
			s.accuse("abc", "d", message.AbsentBehind)
		}, "abce", ""},
		"the largest group is named": {func(s statuses) {
			s.impair("cd", "abcde", cut)
			s.impair("abe", "cd", cut)
		}, "abe", "only 2 of 4 stake can vote, and blocks need more than two thirds (cut off: c, d)"},
	} {
		counting, halt := assessChanged(tt.change)
		if counting != tt.counting || !haltSays(halt, tt.halt) {
			t.Errorf("%s: got %q and the halt %v, want %q and %q", name, counting, halt, tt.counting, tt.halt)
		}
	}
}

func TestStandingOfValidator(t *testing.T) {
	const behind, silent = message.AbsentBehind, message.AbsentSilent
	counts := Standing{CountsForQuorum: true}

	for name, tt := range map[string]struct {
		change func(statuses)
		want   Standing // of d
	}{
		"it does not respond":       {func(s statuses) { delete(s, "d") }, Standing{State: Offline}},
		"it is not ready":           {func(s statuses) { s["d"].Ready = false }, Standing{}},
		"its volume is full":        {func(s statuses) { s["d"].VolumeFull = true }, Standing{State: Behind}},
		"it is an archive":          {func(s statuses) { s["d"].Archive = &message.ArchiveStatus{} }, counts},
		"it is a stranded archive":  {func(s statuses) { s["d"].Archive = &message.ArchiveStatus{MissingTo: 7} }, Standing{State: Behind}},
		"it warns, but votes":       {func(s statuses) { s["d"].Warning = "the clock is wrong" }, counts},
		"it is suspended, briefly":  {func(s statuses) { s["d"].Voting = false }, Standing{}},
		"one witness is too little": {func(s statuses) { s.accuse("a", "d", silent) }, counts},
		"two see it silent":         {func(s statuses) { s.accuse("ab", "d", silent) }, Standing{State: Silent}},
		"two see it behind":         {func(s statuses) { s.accuse("ab", "d", behind) }, Standing{State: Behind}},
		"it explains its suspension": {func(s statuses) {
			s["d"].Voting = false
			s["d"].Warning = "voting is suspended"
		}, Standing{State: Suspended}},
		"its own cause outranks that of its peers": {func(s statuses) {
			s["d"].Faults = &message.FaultStatus{Misbehavior: message.Misbehavior{Withhold: &message.FaultEffect{}}}
			s.accuse("abc", "d", silent)
		}, Standing{State: Withholding}},
		"so does an ordered fault": {func(s statuses) {
			s.impair("abce", "d", message.LinkFault{Disconnected: true})
			s.accuse("abc", "d", behind)
		}, Standing{State: cutOff}},
		"different reasons add up, and behind wins a tie": {func(s statuses) {
			s.accuse("a", "d", silent)
			s.accuse("b", "d", behind)
		}, Standing{State: Behind}},
		"the reason with more stake wins": {func(s statuses) {
			s.accuse("ac", "d", silent)
			s.accuse("b", "d", behind)
		}, Standing{State: Silent}},
		"a node that is not ready is no witness": {func(s statuses) {
			s.accuse("ab", "d", silent)
			s["a"].Ready = false
		}, counts},
		"one witness suffices if no other is ready": {func(s statuses) {
			s.accuse("c", "d", silent)
			s["a"].Ready = false
			delete(s, "b")
		}, Standing{State: Silent}},
		"a full node cannot show a silence": {func(s statuses) {
			s.accuse("e", "d", silent)
			maps.DeleteFunc(s, func(name string, _ *message.Status) bool { return name < "d" })
		}, counts},
		"one witness repeats that it is unheard": {func(s statuses) { s["a"].Unheard = []string{"d", "c", "d"} }, counts},
		"two miss its first vote": {func(s statuses) {
			s["a"].Unheard = []string{"d"}
			s["b"].Unheard = []string{"c", "d"}
		}, Standing{CountsForQuorum: true, IsUnheard: true}},
	} {
		if standings, _ := Assess(changedReports(tt.change)); standings[3] != tt.want {
			t.Errorf("%s: got %+v, want %+v", name, standings[3], tt.want)
		}
	}
}

func TestWitnessesNeedThirdOfStake(t *testing.T) {
	for stake, want := range map[uint64]State{99: Voting, 100: Silent} {
		list, reports := changedReports(func(s statuses) { s.accuse("a", "d", message.AbsentSilent) })
		list.Validators[0].EffectiveStake = stake
		list.Validators[1].EffectiveStake = 298 - stake

		if standings, _ := Assess(list, reports); standings[3].State != want {
			t.Errorf("a witness with %d of 300: got %q, want %q", stake, standings[3].State, want)
		}
	}
}

func TestLateNodeDoesNotCountButCausesNoHalt(t *testing.T) {
	list, reports := changedReports(func(statuses) {})
	reports[0].IsLate = true
	reports[1].IsLate = true

	standings, network := Assess(list, reports)
	if want := []Standing{{}, {}, {CountsForQuorum: true}}; !slices.Equal(standings[:3], want) || network.Halt() != nil {
		t.Errorf("got %+v and the halt %v", standings, network.Halt())
	}
}

func TestReportsAreMatchedByNameAndKey(t *testing.T) {
	list, reports := changedReports(func(s statuses) {
		s["b"].Key = types.PublicKey{'x'}
		s["c"].VolumeFull = true
		delete(s, "d")
	})
	slices.Reverse(reports)

	standings, network := Assess(list, reports)
	if want := parseNetwork("a b:offline c:behind d:offline e:0 b:0"); !slices.Equal(network.Nodes, want.Nodes) {
		t.Errorf("got the nodes %+v, want %+v", network.Nodes, want.Nodes)
	}

	want := []Standing{{CountsForQuorum: true}, {State: Offline}, {State: Behind}, {CountsForQuorum: true}, {CountsForQuorum: true}}
	if !slices.Equal(standings, want) {
		t.Errorf("got the standings %+v, want %+v", standings, want)
	}
}

func TestNodesHaveNoStakeUntilValidatorsAreKnown(t *testing.T) {
	_, reports := changedReports(func(s statuses) { delete(s, "b") })

	_, network := Assess(nil, reports)
	if want := parseNetwork("a:0 b:0:offline c:0 d:0 e:0"); !slices.Equal(network.Nodes, want.Nodes) {
		t.Errorf("got %+v, want %+v", network.Nodes, want.Nodes)
	}
}

// Each case is the view of a, which reports that b is behind.
func TestFaultsExplainAbsence(t *testing.T) {
	delays := &message.FaultStatus{Links: []message.LinkFault{{Delay: time.Second}, {Delay: 2 * time.Second}, {Delay: time.Second}}}
	cut := func(route string) *message.FaultStatus {
		return &message.FaultStatus{Active: []message.ActiveFault{{Fault: "cut " + route}}}
	}

	for name, tt := range map[string]struct {
		faults  *message.FaultStatus
		seconds int
		want    State
	}{
		"without faults, any lag counts":              {nil, 5, Behind},
		"the longest delay adds six times its length": {delays, 8 + 6*2 - 1, Voting},
		"and no more":                       {delays, 8 + 6*2, Behind},
		"its reports are dropped":           {cut("b:a"), 60, Voting},
		"those of another peer are dropped": {cut("c:a"), 60, Behind},
	} {
		absent := []message.Absence{{Name: "b", Reason: message.AbsentBehind, Seconds: tt.seconds}}

		if got := Absences(message.Status{Name: "a", Faults: tt.faults, Absent: absent})["b"]; got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
