package liveness

import (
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

// assessChanged returns who counts among a, b, c and d with equal stakes and the full node e.
func assessChanged(change func(statuses)) (counting string, halt *message.Halt) {
	var list message.Validators
	all := statuses{}
	for name := range strings.SplitSeq("abcde", "") {
		all[name] = &message.Status{Name: name, Key: types.PublicKey{name[0]}, Ready: true, Voting: true}
		if name != "e" {
			list.Validators = append(list.Validators, message.Validator{Name: name, Key: all[name].Key, EffectiveStake: 1})
		}
	}
	change(all)

	var reports []Report
	for name := range strings.SplitSeq("abcde", "") {
		reports = append(reports, Report{Name: name, Status: all[name]})
	}

	standings, network := Assess(&list, reports)
	for i, s := range standings {
		if s.Counts {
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
		"earlier releases report nothing": {func(statuses) {}, "abcde", ""},
		"a third misses its votes":        {func(s statuses) { s.accuse("ab", "d", message.AbsentSilent) }, "abce", ""},
		"a liar repeats itself":           {func(s statuses) { s.accuse("aaae", "d", message.AbsentSilent) }, "abcde", ""},
		"a reason of a later release":     {func(s statuses) { s.accuse("abc", "d", "new") }, "abce", ""},
		"it sends nothing":                {func(s statuses) { s.impair("d", "abce", cut) }, "abce", ""},
		"it receives nothing":             {func(s statuses) { s.impair("abce", "d", cut) }, "abce", ""},
		"a newcomer sends nothing":        {func(s statuses) { s.impair("e", "abcd", cut) }, "abcd", ""},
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
		isHaltRight := halt == nil && tt.halt == "" || halt != nil && tt.halt != "" && strings.Contains(halt.Message, tt.halt)

		if counting != tt.counting || !isHaltRight {
			t.Errorf("%s: got %q and the halt %v, want %q and %q", name, counting, halt, tt.counting, tt.halt)
		}
	}
}
