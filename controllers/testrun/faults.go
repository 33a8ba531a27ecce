package testrun

import (
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/node/rpc/message"
)

func (s *step) stops(validator string) bool { return slices.Contains(s.Stop, validator) }

// group identifies nodes that exchange messages with each other.
type group struct {
	partition    int // position in the step's list, from 1; 0: not listed
	disconnected bool
}

func newGroups(s v1alpha1.TestStep) map[string]group {
	groups := map[string]group{}
	for i, names := range s.Partition {
		for _, name := range names {
			groups[name] = group{partition: i + 1}
		}
	}
	for _, name := range s.Disconnect {
		groups[name] = group{partition: groups[name].partition, disconnected: true}
	}
	return groups
}

// isDisconnected reports whether two validators must not exchange messages.
func (s *step) isDisconnected(a, b string) bool { return s.groups[a] != s.groups[b] }

// fault is a field of a step, with the validators that it lists.
type fault struct {
	field       string
	validators  []string
	description string // of its check
}

// listFaults returns the faults that the step has.
func (s *step) listFaults() []fault {
	list := slices.DeleteFunc([]fault{
		{checkDisconnect, s.Disconnect, "no message crosses the disconnected links"},
		{checkPartition, slices.Concat(s.Partition...), "no message crosses between the groups"},
		{checkStop, s.Stop, "the nodes are stopped"},
		{checkWipe, s.Wipe, "the nodes lose their data, and the others restore them"},
		{checkEquivocate, s.Equivocate, "the validators sign conflicting messages, which become evidence"},
		{checkWithhold, s.Withhold, "the validators withhold proposals or votes"},
		{checkCensor, s.Censor, "the validators propose blocks without the records that wait"},
	}, func(f fault) bool { return len(f.validators) == 0 })

	if s.Delay != nil {
		list = append(list, fault{checkDelay, s.Delay.Validators, "messages are delayed"})
	}
	return list
}

func (f fault) isMisbehavior() bool {
	return f.field == checkEquivocate || f.field == checkWithhold || f.field == checkCensor
}

// delayBetween returns the delay of messages between two validators.
func (s *step) delayBetween(a, b string) time.Duration {
	if s.Delay == nil || len(s.Delay.Validators) > 0 && !slices.Contains(s.Delay.Validators, a) && !slices.Contains(s.Delay.Validators, b) {
		return 0
	}
	return s.Delay.By.Duration
}

// faults returns the faults of one validator's node.
func (s *step) faults(test, validator string, all []string) message.Faults {
	f := message.Faults{
		Test:       test,
		Equivocate: slices.Contains(s.Equivocate, validator),
		Withhold:   slices.Contains(s.Withhold, validator),
		Censor:     slices.Contains(s.Censor, validator),
	}

	for _, other := range all {
		if other == validator || s.stops(other) {
			continue
		}
		if s.isDisconnected(validator, other) {
			f.Disconnect = append(f.Disconnect, other)
		} else if delay := s.delayBetween(validator, other); delay > 0 {
			if f.Delay == nil {
				f.Delay = map[string]time.Duration{}
			}
			f.Delay[other] = delay
		}
	}
	return f
}

func hasFaults(f message.Faults) bool { return len(f.Disconnect)+len(f.Delay) > 0 || f.Misbehaves() }

// countLinks returns how many connections between running nodes the step disconnects and delays.
func (s *step) countLinks(all []string) (disconnected, delayed int) {
	for _, name := range all {
		if !s.stops(name) {
			f := s.faults("", name, all)
			disconnected += len(f.Disconnect)
			delayed += len(f.Delay)
		}
	}
	return disconnected / 2, delayed / 2
}

// Orders returns what a driver must ensure in the current state of a test. The network can be nil.
func (t *Test) Orders(status *v1alpha1.PosTestStatus, network *v1alpha1.PosNetwork) Orders {
	if status.Verdict != "" || network == nil {
		return Orders{}
	}
	if len(status.Steps) == 0 {
		return Orders{Load: t.load != nil && t.findNetworkIssue(network) == ""}
	}
	last := len(status.Steps) - 1
	current, s := &t.steps[last], &status.Steps[last]
	o := Orders{Load: t.load != nil, Ledger: current.ledgerOrders(status.Network)}
	o.StopLoad, o.Stop, o.Faults = current.isFinal, current.Stop, map[string]message.Faults{}
	if o.LoadInterval = len(status.Steps); s.StartTime == nil {
		o.LoadInterval--
	}
	if current.Apply != nil && s.Generation == 0 && pendingEdit(status) == nil {
		o.Edit = current.Apply.Raw
	}

	for _, name := range current.Wipe {
		if !slices.Contains(s.Wiped, name) {
			o.Wipe = append(o.Wipe, name)
		}
	}
	o.Stop = slices.Concat(o.Stop, o.Wipe)

	validators := topology.ValidatorNames(&network.Spec)
	for _, name := range validators {
		if f := current.faults(t.name, name, validators); hasFaults(f) && !current.stops(name) {
			o.Faults[name] = f
		}
	}
	return o
}
