package liveness

import (
	"cmp"
	"reflect"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/networktests/testfault"
	"github.com/posnet/posnet/internal/protocol/faultfile"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Each case is the view of a, in a network of a, b, c and d with equal stakes.
func TestDiagnose(t *testing.T) {
	for _, tt := range []struct {
		offline, suspended, newcomers, faults string
		want                                  message.HaltReason
	}{
		{offline: "d"},
		{offline: "cd", want: message.HaltNoQuorum},
		{suspended: "a"},
		{suspended: "c", offline: "d", want: message.HaltNoQuorum},
		{newcomers: "abc"},
		{newcomers: "abcd", offline: "d"},
		{newcomers: "abc", offline: "d", want: message.HaltNoProposer},
		{newcomers: "abc", faults: "cut d:", want: message.HaltNoProposer},
		{newcomers: "abc", faults: "withhold d", want: message.HaltNoProposer},
		{faults: "withhold a;censor b c d;delay 10s"},
		{faults: "withhold c;withhold d", want: message.HaltNoQuorum},
		{faults: "cut a:"},
		{faults: "cut c,d:a"},
		{faults: "cut :a", want: message.HaltCutOff},
		{faults: "cut a,b:", want: message.HaltNoQuorum},
		{faults: "cut c: :d", want: message.HaltNoQuorum},
		{faults: "disconnect a", offline: "bcd", want: message.HaltCutOff},
		{faults: "partition a,b", offline: "cd", want: message.HaltNoQuorum},
		{faults: "partition a,b…"},
	} {
		s := message.Status{Name: "a", Key: types.PublicKey{'a'}, Ready: true, Voting: tt.suspended != "a", Faults: &message.FaultStatus{}}
		for fault := range strings.SplitSeq(tt.faults, ";") {
			s.Faults.Active = append(s.Faults.Active, message.ActiveFault{Fault: fault})
		}

		var list message.Validators
		var peers []message.Peer
		for name := range strings.SplitSeq("abcd", "") {
			v := message.Validator{Name: name, Key: types.PublicKey{name[0]}, EffectiveStake: 1, Online: !strings.Contains(tt.offline, name)}
			v.DrawFrom = uint64(strings.Count(tt.newcomers, name))
			list.Validators = append(list.Validators, v)
			peers = append(peers, message.Peer{Name: name, Key: v.Key, Online: v.Online, Suspended: tt.suspended == name})
		}

		if got := cmp.Or(Diagnose(s, list, peers[1:]), &message.Halt{}); got.Reason != tt.want {
			t.Errorf("%+v: got %+v", tt, got)
		}
	}
}

func FuzzParseNotice(f *testing.F) {
	for _, kind := range testfault.Kinds {
		f.Add(kind.Field + " " + kind.Command.Example)
	}
	f.Add("cut a,b:c :d e:")
	f.Add("partition a,b c")

	f.Fuzz(func(t *testing.T, text string) {
		got := parseNotice(strings.Join(strings.Fields(text), " "))
		fault, err := testfault.Parse(text)
		if err != nil {
			return
		}

		rule := fault.Rule()
		want := faultfile.Fault{Disconnect: rule.Disconnect, Cut: rule.Cut, Withhold: rule.Withhold}
		if fault.Field == testfault.Stop {
			want.Stop = fault.Validators
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %+v, want %+v", text, got, want)
		}
	})
}
