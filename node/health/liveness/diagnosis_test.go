package liveness

import (
	"cmp"
	"strings"
	"testing"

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
			v := message.Validator{Name: name, Key: types.PublicKey{name[0]}, EffectiveStake: 1}
			v.Online = !strings.Contains(tt.offline, name)
			v.DrawFrom = uint64(strings.Count(tt.newcomers, name))
			list.Validators = append(list.Validators, v)
			peers = append(peers, message.Peer{Name: name, Key: v.Key, Online: v.Online, Suspended: tt.suspended == name})
		}

		if got := cmp.Or(Diagnose(s, list, peers[1:]).Halt, &message.Halt{}); got.Reason != tt.want {
			t.Errorf("%+v: got %+v", tt, got)
		}
	}
}

// view is what one node reports.
type view struct {
	status message.Status
	list   message.Validators
	peers  []message.Peer
}

// viewOf returns the view of a node among a, b, c and d with equal stakes, and the full nodes e and f. All are connected.
func viewOf(self string) *view {
	v := &view{status: message.Status{Name: self, Key: types.PublicKey{self[0]}, Height: 10, Ready: true, Voting: true}}

	for name := range strings.SplitSeq("abcdef", "") {
		key := types.PublicKey{name[0]}
		if name < "e" {
			v.list.Validators = append(v.list.Validators, message.Validator{Name: name, Key: key, EffectiveStake: 1, Online: true})
		}
		if name != self {
			v.peers = append(v.peers, message.Peer{Name: name, Key: key, Online: true, Height: 10})
		}
	}
	return v
}

func (v *view) disconnect(names string) *view {
	for i, validator := range v.list.Validators {
		v.list.Validators[i].Online = validator.Online && !strings.Contains(names, validator.Name)
	}
	for i, peer := range v.peers {
		v.peers[i].Online = peer.Online && !strings.Contains(names, peer.Name)
	}
	return v
}

func (v *view) announce(faults ...string) *view {
	v.status.Faults = &message.FaultStatus{}
	for _, fault := range faults {
		v.status.Faults.Active = append(v.status.Faults.Active, message.ActiveFault{Fault: fault})
	}
	return v
}

func (v *view) change(edit func(*message.Status)) *view {
	edit(&v.status)
	return v
}

func TestDiagnoseNamesCause(t *testing.T) {
	suspend := func(s *message.Status) { s.Voting = false }
	withholdForTest := func(s *message.Status) { s.Faults.Withhold = &message.FaultEffect{} }
	missB := func(s *message.Status) {
		s.Absent = []message.Absence{{Name: "b", Reason: message.AbsentBehind, Seconds: 9}}
	}
	stopB := func(s *message.Status) { *s = WithStopped(*s, []string{"b"}) }

	for name, tt := range map[string]struct {
		view *view
		want string
	}{
		"no faults":                        {viewOf("a"), ""},
		"the node itself is suspended":     {viewOf("a").disconnect("d").change(suspend), "(offline: d; not voting yet: a)"},
		"a test makes it withhold":         {viewOf("a").disconnect("d").announce().change(withholdForTest), "withholding votes: a)"},
		"a peer is behind":                 {viewOf("a").disconnect("d").change(missB), "(offline: d; behind: b)"},
		"offline outranks behind":          {viewOf("a").disconnect("bd").change(missB), "only 2 of 4 stake is online"},
		"offline outranks withholding":     {viewOf("a").disconnect("d").announce("withhold c d"), "d; withholding votes: c)"},
		"a stop counts on an open link":    {viewOf("a").disconnect("d").change(stopB), "only 2 of 4 stake is online"},
		"a hidden peer counts as running":  {viewOf("e").disconnect("abcdf").announce("disconnect e"), "e is cut off"},
		"unless it is stopped":             {viewOf("e").disconnect("abcdf").announce("disconnect e", "stop a b"), "2 of 4"},
		"a full node relays for this node": {viewOf("a").disconnect("f").announce("cut b,c,d:a"), ""},
		"unless it is offline":             {viewOf("a").disconnect("ef").announce("cut b,c,d:a"), "a is cut off"},
		"a withholding peer serves blocks": {viewOf("e").announce("withhold d", "cut a,b,c,f:e"), ""},
		"an offline peer does not":         {viewOf("e").disconnect("d").announce("cut a,b,c,f:e"), "e is cut off"},
		"only voters count as sources":     {viewOf("e").announce("withhold d", "cut e:", "cut a:e"), "e is cut off"},
		"a quorum of them suffices":        {viewOf("e").announce("withhold d", "cut e:", "cut d:e"), ""},
		"a truncated notice is ignored":    {viewOf("a").announce("cut :a b…"), ""},
	} {
		if halt := Diagnose(tt.view.status, tt.view.list, tt.view.peers).Halt; !haltSays(halt, tt.want) {
			t.Errorf("%s: got %+v, want %q", name, halt, tt.want)
		}
	}
}

func TestNodeThatCatchesUpReportsNoHalt(t *testing.T) {
	for name, tt := range map[string]struct {
		isReady, wantHalt bool
		peerHeight        uint64
	}{
		"not ready, and a peer is ahead":  {peerHeight: 11},
		"not ready, and no peer is ahead": {peerHeight: 10, wantHalt: true},
		"ready, and a peer is ahead":      {peerHeight: 11, isReady: true, wantHalt: true},
	} {
		v := viewOf("a").disconnect("cd")
		v.status.Ready = tt.isReady
		v.peers[0].Height = tt.peerHeight

		if halt := Diagnose(v.status, v.list, v.peers).Halt; (halt != nil) != tt.wantHalt {
			t.Errorf("%s: got %+v", name, halt)
		}
	}
}

func TestCacheKeepsDiagnosisUntilNodesOrFaultsChange(t *testing.T) {
	var cache Cache

	for _, tt := range []struct {
		view *view
		want string
	}{
		{viewOf("a"), ""},
		{viewOf("a").announce("cut :a"), "a is cut off"},
		{viewOf("a").announce("cut :b"), ""},
		{viewOf("a").announce("cut :b").disconnect("cd"), "only 2 of 4 stake is online"},
	} {
		halt := cache.Diagnose(tt.view.status, tt.view.list, tt.view.peers).Halt
		if !haltSays(halt, tt.want) {
			t.Errorf("got %+v, want %q", halt, tt.want)
		}
		if again := cache.Diagnose(tt.view.status, tt.view.list, tt.view.peers).Halt; again != halt {
			t.Errorf("%q was computed again", tt.want)
		}
	}
}
