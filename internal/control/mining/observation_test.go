package mining

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// observe returns the nodes a, b, c and so on with these statuses.
func observe(statuses ...*message.Status) (seen observation) {
	for i, s := range statuses {
		seen = append(seen, observedNode{Node: namedNode(i), status: s})
	}

	return seen
}

func disconnected(peer string) message.LinkFault {
	return message.LinkFault{Validator: peer, Disconnected: true}
}

func cut(peer string) message.LinkFault { return message.LinkFault{Validator: peer, Cut: true} }

func delayed(peer string) message.LinkFault { return message.LinkFault{Validator: peer, Delay: 1} }

func linkFaults(links ...message.LinkFault) *message.FaultStatus {
	return &message.FaultStatus{Links: links}
}

func TestNodesWithTheNewestBlockDecideOnAHalt(t *testing.T) {
	running := func(height uint64) *message.Status { return &message.Status{Height: height} }
	halted := func(height uint64) *message.Status { return &message.Status{Height: height, Halt: noQuorum} }

	for name, tt := range map[string]struct {
		seen observation
		want string
	}{
		"no node responds":            {observe(nil, nil), "no node responds"},
		"one expects a block":         {observe(nil, halted(5), running(5), halted(5)), ""},
		"all are halted":              {observe(halted(5), halted(5)), "the chain is halted: too few validators vote"},
		"its volume is full":          {observe(&message.Status{Height: 5, VolumeFull: true, NotReadyReason: "no space"}), "no space"},
		"another one has space":       {observe(&message.Status{Height: 5, VolumeFull: true}, running(5)), ""},
		"a lagging one is halted":     {observe(halted(4), running(5)), ""},
		"a lagging one is not halted": {observe(running(4), halted(5), running(4)), "the chain is halted"},
	} {
		t.Run(name, func(t *testing.T) { checkError(t, tt.seen.halt(), tt.want) })
	}
}

// In each case, a has the peers b and c.
func TestOnlyTheUserMakesAValidatorAbsent(t *testing.T) {
	type status = message.Status
	withholding := &message.FaultStatus{Misbehavior: message.Misbehavior{Withhold: &message.FaultEffect{}}}
	censoring := &message.FaultStatus{Misbehavior: message.Misbehavior{Censor: &message.FaultEffect{}}}

	for name, tt := range map[string]struct {
		a                   *status
		isStopped, isAbsent bool
	}{
		"it runs":                         {a: &status{}},
		"it has crashed":                  {},
		"it is stopped":                   {isStopped: true, isAbsent: true},
		"it lacks a quorum":               {a: &status{Halt: noQuorum}},
		"it lacks a quorum, with a delay": {a: &status{Halt: noQuorum, Faults: linkFaults(delayed("b"))}},
		"a fault takes its quorum":        {a: &status{Halt: noQuorum, Faults: linkFaults(disconnected("b"))}, isAbsent: true},
		"it reports that it is cut off":   {a: &status{Halt: &message.Halt{Reason: message.HaltCutOff}}, isAbsent: true},
		"it withholds its votes":          {a: &status{Faults: withholding}, isAbsent: true},
		"it censors":                      {a: &status{Faults: censoring}},
		"its votes reach one peer":        {a: &status{Faults: linkFaults(cut("b"), delayed("c"))}},
		"its votes reach no peer":         {a: &status{Faults: linkFaults(cut("b"), disconnected("c"))}, isAbsent: true},
	} {
		seen := observe(tt.a, &status{}, &status{})
		seen[0].IsStopped = tt.isStopped

		want := ""
		if tt.isAbsent {
			want = "a"
		}
		if got := namesOf(seen.absent()); got != want {
			t.Errorf("%s: %q are absent, want %q", name, got, want)
		}
	}

	if got := observe(&status{Faults: censoring}).absent(); len(got) > 0 {
		t.Error("a validator is absent because it has no peers")
	}
}

// Nodes reject an order with a longer list, which full nodes could cause.
func TestAbsentFitInAnOrder(t *testing.T) {
	seen := observe(make([]*message.Status, types.MaxValidators+1)...)
	for i := range seen {
		seen[i].IsStopped = true
	}

	if got := len(seen.absent()); got != types.MaxValidators {
		t.Errorf("%d are absent, want %d", got, types.MaxValidators)
	}
}

func TestFullNodeExplainsAStall(t *testing.T) {
	seen := observe(&message.Status{Height: 5}, nil, &message.Status{Height: 5, VolumeFull: true, NotReadyReason: "no space"})
	if err := seen.stallCause(); !strings.Contains(err.Error(), "no space") {
		t.Errorf("got %v", err)
	}
}
