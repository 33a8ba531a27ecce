package nodestatus_test

import (
	"context"
	"errors"
	"reflect"
	"testing"

	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// source is the node of alice. She and bob each have half of the stake.
type source struct {
	isBobOnline, isEmpty    bool
	validatorsErr, peersErr error
}

func (s source) Validators(context.Context, uint64) (message.Validators, error) {
	if s.isEmpty {
		return message.Validators{}, nil
	}

	return message.Validators{Height: 1, Validators: []message.Validator{
		{Name: "alice", Key: types.PublicKey{1}, EffectiveStake: 1, Online: true},
		{Name: "bob", Key: types.PublicKey{2}, EffectiveStake: 1, Online: s.isBobOnline},
	}}, s.validatorsErr
}

func (s source) Peers(context.Context) ([]message.Peer, error) { return nil, s.peersErr }

func statusOfAlice(halt *message.Halt) message.Status {
	return message.Status{Name: "alice", Key: types.PublicKey{1}, Ready: true, Voting: true, Halt: halt}
}

func reasonOf(halt *message.Halt) message.HaltReason {
	if halt == nil {
		return "none"
	}
	return halt.Reason
}

func TestQuery(t *testing.T) {
	const reported = message.HaltNoProposer
	failure := errors.New("the connection is closed")

	for name, c := range map[string]struct {
		node source
		want message.HaltReason
	}{
		"all are online":             {source{isBobOnline: true}, "none"},
		"bob is offline":             {source{}, message.HaltNoQuorum},
		"the validators are unknown": {source{isBobOnline: true, validatorsErr: failure}, reported},
		"their list is empty":        {source{isEmpty: true}, reported},
		"the peers are unknown":      {source{isBobOnline: true, peersErr: failure}, reported},
	} {
		halt := new(nodestatus.Halts).Query(t.Context(), c.node, statusOfAlice(&message.Halt{Reason: reported}))
		if got := reasonOf(halt); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestRevise(t *testing.T) {
	const warning = "bob is silent; alice is jailed"
	halt := &message.Halt{Reason: message.HaltNoQuorum, Message: "bob is silent"}
	silent := []message.Absence{{Name: "bob", Reason: message.AbsentSilent}}
	delay := &message.FaultStatus{Links: []message.LinkFault{{Validator: "bob", Delay: 1 << 40}}}

	for name, c := range map[string]struct {
		isBobOnline bool
		halt        *message.Halt
		absent      []message.Absence
		faults      *message.FaultStatus

		wantHalt    message.HaltReason
		wantAbsent  int
		wantWarning string
	}{
		"bob is silent":              {true, halt, silent, nil, message.HaltNoQuorum, 1, warning},
		"a delay explains that":      {true, halt, silent, delay, "none", 0, "alice is jailed"},
		"he is also offline":         {false, halt, silent, delay, message.HaltNoQuorum, 0, warning},
		"the status reports no halt": {true, nil, silent, delay, "none", 0, warning},
		"he has returned":            {true, halt, nil, delay, "none", 0, warning},
	} {
		s := statusOfAlice(c.halt)
		s.Absent, s.Faults, s.Warning = c.absent, c.faults, warning

		got := new(nodestatus.Halts).Revise(t.Context(), source{isBobOnline: c.isBobOnline}, s)
		if reasonOf(got.Halt) != c.wantHalt || len(got.Absent) != c.wantAbsent || got.Warning != c.wantWarning {
			t.Errorf("%s: the halt is %+v, the absences %v, the warning %q", name, got.Halt, got.Absent, got.Warning)
		}
	}
}

func TestReviseBlamesOnlyTheNodeThatWithholds(t *testing.T) {
	s := statusOfAlice(&message.Halt{Reason: message.HaltNoQuorum, Message: "bob is silent"})
	s.Warning = s.Halt.Message
	s.Absent = []message.Absence{{Name: "bob", Reason: message.AbsentSilent}}
	s.Faults = &message.FaultStatus{Rules: &message.FaultRules{Withhold: []string{"alice"}}}

	got := new(nodestatus.Halts).Revise(t.Context(), source{isBobOnline: true}, s)
	want := &message.Quorum{Stake: 1, Excluded: []message.Exclusion{{Name: "alice", Reason: message.ExcludedWithholding}}}
	if !reflect.DeepEqual(got.Quorum, want) || len(got.Absent) > 0 || got.Warning != got.Halt.Message {
		t.Errorf("the quorum is %+v, the absences %v, the warning %q", got.Quorum, got.Absent, got.Warning)
	}
}
