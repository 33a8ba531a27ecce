package ledger

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

func newDataState(t *testing.T, limit uint32) *State {
	g := newGenesis()
	g.Params.MaxDataBytes = limit
	g.ProtocolVersion = g.Params.LowestVersion()
	return newTestState(t, g)
}

func withData(size int) types.Record {
	return types.Record{Type: types.Transfer, Sender: keyed(carol), Receiver: keyed(dave), Data: make([]byte, size)}
}

func TestRecordsNeedTheirFeature(t *testing.T) {
	for _, c := range []struct {
		limit  uint32
		record types.Record
		want   string
	}{
		{0, withData(1), "data is not allowed: ledger.maxDataBytes"},
		{8, withData(9), "data has 9 bytes: ledger.maxDataBytes"},
		{8, types.Record{Type: types.Delegate, Sender: keyed(carol), Nonce: 3}, "type is delegate: this network has no"},
		{0, types.Record{Type: types.Undelegate, Sender: keyed(carol)}, "type is undelegate"},
		{0, types.Record{Type: types.Unjail}, "type is unjail"},
		{0, types.Record{Type: types.Equivocation}, "type is evidence"},
		{8, types.Record{Type: types.Signers}, "type is signers"},
		{8, types.Record{Type: types.StakeChange, CommissionPercent: 1}, "commissionPercent is 1"},
		{0, types.Record{Type: types.StakeChange, Maintenance: true}, "maintenance is true"},
	} {
		s := newDataState(t, c.limit)
		r := assumeVerified(c.record)

		for _, err := range []error{s.CheckRecord(r.Record(), 1), s.NewExecution(1, 1, key(alice), key(alice)).Apply(r)} {
			var field *types.FieldError
			if !errors.As(err, &field) || !field.Forbidden || !strings.HasPrefix(err.Error(), c.want) {
				t.Errorf("got %v, want it forbidden with %q", err, c.want)
			}
		}
	}
}

func TestDataWithoutAmountCreatesNoReceiver(t *testing.T) {
	s := newDataState(t, 8)
	commitBlock(t, s, assumeVerified(withData(8)))

	if _, exists := s.accounts[keyed(dave)]; exists {
		t.Error("the receiver has an entry")
	}
	if got := s.Account(keyed(carol)); got != (AccountState{Balance: 20, Nonce: 1}) {
		t.Errorf("the sender is %+v", got)
	}
}

// newVersion0Genesis returns newGenesis as a file of protocol version 0, which has no limit for unsigned records.
func newVersion0Genesis(t *testing.T) *genesis.Genesis {
	t.Helper()

	file, err := json.Marshal(newGenesis())
	if err != nil {
		t.Fatal(err)
	}

	g, err := genesis.Parse(bytes.Replace(file, []byte(`,"maxUnsignedPerSecond":100`), nil, 1))
	if err != nil || g.Version() != 0 {
		t.Fatalf("no genesis of version 0: %v", err)
	}
	return g
}

func TestVersion0KeepsUnsignedRecordsForever(t *testing.T) {
	const year = 365 * 86400 * second
	g := newVersion0Genesis(t)
	s := newTestState(t, g)

	old := mint(keyed(dave), 1, 5)
	commitBlockAt(t, s, year, old, mint(keyed(dave), 1, 2*year))
	commitBlockAt(t, s, 3*year)

	loaded := reloadState(t, g, s.Entries())
	if loaded.Digest() != s.Digest() {
		t.Errorf("the loaded state has digest %s, want %s", loaded.Digest(), s.Digest())
	}
	wantError(t, loaded.CheckRecord(old.Record(), 3*year),
		"t is 0.000000005: the same record was already accepted, send a copy with a different t")
}

func TestVersion0AcceptsAnyKey(t *testing.T) {
	for _, bad := range invalidKeys {
		commitBlock(t, newTestState(t, newVersion0Genesis(t)),
			pay(keyed(carol), types.KeyedAccount(bad), 1, 0),
			assumeVerified(types.Record{Type: types.StakeChange, Validator: bad, VRFKey: vrfKey(7), Name: "mallory", Stake: 1}))
	}
}
