package testcommand

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/transfers"
	"github.com/posnet/posnet/node/types"
)

// testRecords recognizes the records that a test or the nodes have sent.
type testRecords struct {
	names     recordNames
	hasLoad   bool
	dataBytes int // of each transfer of the load
	load      *transfers.Recognizer

	probeTimes []types.Time // all records of a probe have the start time of its step

	// The entries of the steps whose records have not been seen yet.
	delegations map[types.RecordType][]v1alpha1.TestDelegation
}

func newTestRecords(spec *v1alpha1.PosTestSpec, ran []v1alpha1.TestStepStatus, names recordNames) *testRecords {
	t := &testRecords{names: names, hasLoad: spec.Load != nil, delegations: map[types.RecordType][]v1alpha1.TestDelegation{}}
	if t.hasLoad {
		t.dataBytes = int(spec.Load.DataBytes)
	}

	for _, step := range spec.Steps {
		t.delegations[types.Delegate] = append(t.delegations[types.Delegate], step.Delegate...)
		t.delegations[types.Undelegate] = append(t.delegations[types.Undelegate], step.Undelegate...)

		for _, s := range ran {
			if step.Probe != "" && s.Name == step.Name && s.StartTime != nil {
				t.probeTimes = append(t.probeTimes, types.TimeOf(s.StartTime.Time))
			}
		}
	}
	return t
}

// observe reports whether a record is not from the user's command. It needs all records of the test, in their order.
func (t *testRecords) observe(r *types.Record) bool {
	switch {
	case r.IsSystem(), r.Type == types.StakeChange, r.Type == types.Unjail:
		return true
	case r.Type == types.Delegate, r.Type == types.Undelegate:
		return t.takeDelegation(r)
	case slices.Contains(t.probeTimes, r.Time):
		return true
	}

	_, isNamed := t.names[r.Receiver] // the accounts of a load are random
	return t.hasLoad && !isNamed && t.load.Observe(r)
}

// takeDelegation reports whether a step has ordered a record. Each entry explains only one record.
func (t *testRecords) takeDelegation(r *types.Record) bool {
	entry := v1alpha1.TestDelegation{
		Account: t.names[r.Sender], Validator: t.names[types.KeyedAccount(r.Validator)], Amount: int64(r.Amount),
	}

	i := slices.Index(t.delegations[r.Type], entry)
	if i >= 0 {
		t.delegations[r.Type] = slices.Delete(t.delegations[r.Type], i, i+1)
	}
	return i >= 0
}
