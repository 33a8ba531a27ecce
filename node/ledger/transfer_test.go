package ledger

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// step applies a record and checks the error.
type step struct {
	record      types.VerifiedRecord
	want        string // error text, or empty
	forbidden   bool   // the error is a types.FieldError with Forbidden
	notYetValid bool   // the error is ErrNotYetValid
}

// scenario applies records to one block, on a network that may differ from newGenesis.
type scenario struct {
	name    string
	network func(*genesis.Genesis)
	before  []types.VerifiedRecord // in the previous block
	steps   []step
}

func (sc scenario) run(t *testing.T) {
	g := newGenesis()
	if sc.network != nil {
		sc.network(g)
	}
	s := newTestState(t, g)
	commitBlock(t, s, sc.before...)
	before := s.Digest()
	exec := s.NewExecution(2, 5, key(alice), key(alice))
	for i, st := range sc.steps {
		err := exec.Apply(st.record)
		t.Run(fmt.Sprint(i), func(t *testing.T) { st.check(t, err) })
	}
	if s.Digest() != before || reloadState(t, g, s.Entries()).Digest() != before {
		t.Error("the execution changed the state")
	}
}

func (st step) check(t *testing.T, err error) {
	wantError(t, err, st.want)
	var rejected *types.FieldError
	if st.notYetValid != errors.Is(err, ErrNotYetValid) {
		t.Errorf("the error is ErrNotYetValid: %v, want %v", !st.notYetValid, st.notYetValid)
	}
	if isRejected := errors.As(err, &rejected); isRejected != (st.want != "" && !st.notYetValid) {
		t.Errorf("the error is a types.FieldError: %v, want %v", isRejected, !isRejected)
	}
	if rejected != nil && rejected.Forbidden != st.forbidden {
		t.Errorf("the error has Forbidden %v, want %v", rejected.Forbidden, st.forbidden)
	}
}

func wantApplied(r types.VerifiedRecord) step                  { return step{record: r} }
func wantRejected(r types.VerifiedRecord, want string) step    { return step{record: r, want: want} }
func wantForbidden(r types.VerifiedRecord, want string) step   { return step{r, want, true, false} }
func wantNotYetValid(r types.VerifiedRecord, want string) step { return step{r, want, false, true} }

// noOpen follows the account in the error of a network without open accounts.
const noOpen = ", an open account: this network has keyed accounts only (64 hex digits): " +
	"use one of those, or a network with ledger.openAccounts: on a laptop, stop this network and run posnet up --sample classroom"

func disableOpenAccounts(g *genesis.Genesis) {
	g.Params.OpenAccounts = false
	g.Accounts = g.Accounts[:1]
}

func TestTransfers(t *testing.T) {
	openDave, openCarol := open(dave), open(carol)
	for _, sc := range []scenario{
		{name: "balance of a keyed sender", steps: []step{
			wantRejected(pay(keyed(carol), keyed(dave), 21, 0), "amount is 21: the sender has 20"),
			wantApplied(pay(keyed(carol), keyed(dave), 15, 0)),
			wantRejected(pay(keyed(carol), keyed(dave), 6, 1), "amount is 6: the sender has 5"),
			wantApplied(pay(keyed(carol), keyed(dave), 5, 1)),
			wantApplied(pay(keyed(dave), keyed(carol), 20, 0)),
			wantApplied(pay(keyed(carol), openDave, 20, 2)),
		}},
		{name: "nonces are consecutive", before: []types.VerifiedRecord{pay(keyed(carol), keyed(dave), 1, 0)}, steps: []step{
			wantRejected(pay(keyed(carol), keyed(dave), 1, 0), "nonce is 0, which was already used: the next nonce of 0000000b is 1"),
			wantNotYetValid(pay(keyed(carol), keyed(dave), 1, 2), "nonce is 2: the next nonce of 0000000b is 1, so the record must wait for those in between"),
			wantApplied(pay(keyed(carol), keyed(dave), 1, 1)),
			wantApplied(pay(keyed(carol), keyed(dave), 1, 2)),
			wantRejected(pay(keyed(carol), keyed(dave), 2, 2), "nonce is 2, which was already used: the next nonce of 0000000b is 3"),
		}},
		{name: "transfer to oneself", steps: []step{
			wantRejected(pay(keyed(carol), keyed(carol), 21, 0), "amount is 21: the sender has 20"),
			wantApplied(pay(keyed(carol), keyed(carol), 20, 0)),
			wantApplied(pay(keyed(carol), keyed(carol), 20, 1)),
			wantApplied(pay(openCarol, openCarol, 30, 0)),
		}},
		{name: "records of an open sender are identified by id", steps: []step{
			wantApplied(pay(openCarol, openDave, 10, 0)),
			wantRejected(pay(openCarol, openDave, 10, 0), "t is 0.000000005: the same record was already accepted, send a copy with a different t"),
			wantApplied(pay(openCarol, openDave, 11, 0)),
			wantRejected(pay(openCarol, openDave, 12, 0), "amount is 12: the sender has 9"),
		}},
		{name: "an id of an earlier block is rejected", before: []types.VerifiedRecord{pay(openCarol, openDave, 10, 0)}, steps: []step{
			wantRejected(pay(openCarol, openDave, 10, 0), "t is 0.000000005: the same record was already accepted, send a copy with a different t"),
		}},
		{name: "without open accounts", network: disableOpenAccounts, steps: []step{
			wantForbidden(pay(openCarol, keyed(dave), 1, 0), "sender is "+openCarol.String()+noOpen),
			wantForbidden(pay(keyed(carol), openDave, 1, 0), "receiver is "+openDave.String()+noOpen),
			wantForbidden(mint(openDave, 1, 5), "receiver is "+openDave.String()+noOpen),
			wantForbidden(reading(openCarol, 70, 0), "author is "+openCarol.String()+noOpen),
			wantApplied(mint(keyed(dave), 1, 5)),
			wantApplied(pay(keyed(carol), keyed(dave), 1, 0)),
		}},
		{name: "the faucet", steps: []step{
			wantApplied(mint(openDave, 1000, 5)),
			wantRejected(mint(openDave, 1000, 5), "t is 0.000000005: the same record was already accepted, send a copy with a different t"),
			wantApplied(mint(openDave, 1000, 6)),
			wantApplied(pay(openDave, keyed(dave), 2000, 0)),
			wantForbidden(mint(openDave, 1001, 7), "amount is 1001: the faucet of this network mints at most 1000 tokens per record"),
		}},
		{name: "faucet disabled", network: func(g *genesis.Genesis) { g.Params.Faucet = false }, steps: []step{
			wantForbidden(mint(openDave, 1, 5), "sender is GENESIS: the faucet of this network is disabled"),
		}},
		{name: "maximum supply", network: func(g *genesis.Genesis) {
			g.Params.FaucetMax = types.MaxAmount
		}, steps: []step{ // 50 from genesis and 1 for the first block
			wantRejected(mint(openDave, types.MaxAmount-50, 5), "amount is 9007199254740941: 51 tokens exist already, and the maximum supply is 9007199254740991"),
			wantApplied(mint(openDave, types.MaxAmount-51, 5)),
			wantRejected(mint(openDave, 1, 5), "amount is 1: 9007199254740991 tokens exist already, and the maximum supply is 9007199254740991"),
		}},
		{name: "readings", steps: []step{
			wantNotYetValid(reading(keyed(dave), 70, 1), "nonce is 1: the next nonce of 0000000c is 0, so the record must wait for those in between"),
			wantApplied(reading(keyed(dave), 70, 0)),
			wantApplied(reading(keyed(dave), 70, 1)),
			wantRejected(reading(keyed(dave), 70, 1), "nonce is 1, which was already used: the next nonce of 0000000c is 2"),
			wantApplied(reading(openDave, 0, 0)),
			wantRejected(reading(openDave, 0, 0), "t is 0.000000005: the same record was already accepted, send a copy with a different t"),
		}},
	} {
		t.Run(sc.name, sc.run)
	}
}

// TestEmptyAccountsHaveNoEntry checks that empty accounts do not affect the digest.
func TestEmptyAccountsHaveNoEntry(t *testing.T) {
	g := newGenesis()
	g.Params.BlockReward = 0
	s := newTestState(t, g)
	commitBlock(t, s, pay(open(carol), open(dave), 10, 0), pay(open(dave), open(carol), 10, 0))
	for _, e := range s.Entries() {
		if string(e.Key) == "a\x02"+string(open(dave).Bytes()) {
			t.Error("an account that is empty after the block has an entry")
		}
	}
	changes := commitBlock(t, s, pay(open(carol), keyed(carol), 30, 0))
	var deleted bool
	for _, c := range changes {
		deleted = deleted || c.Value == nil && string(c.Key) == "a\x02"+string(open(carol).Bytes())
	}
	if !deleted {
		t.Error("the entry of an emptied account is not deleted")
	}
	if got := referenceRoot(entriesByKey(s.Entries())); s.Digest() != got {
		t.Errorf("the digest is %s, in the reference %s", s.Digest(), got)
	}
}

// invalidKeys contains a key of small order, for which anyone can forge signatures, and bytes
// that are not a curve point.
var invalidKeys = []types.PublicKey{{1}, {2}}

// Invalid keys are rejected for accounts and validators, both by Apply and by CheckRecord.
func TestInvalidKeysAreRejected(t *testing.T) {
	for _, bad := range invalidKeys {
		s := newTestState(t, newGenesis())
		for field, r := range map[string]types.VerifiedRecord{
			"receiver":  pay(keyed(carol), types.KeyedAccount(bad), 1, 0),
			"receiver ": mint(types.KeyedAccount(bad), 1, 5),
			"validator": assumeVerified(types.Record{Type: types.StakeChange, Validator: bad, VRFKey: vrfKey(7), Name: "mallory", Stake: 1}),
		} {
			want := strings.TrimSpace(field) + " is " + bad.String() + ", not a valid ed25519 public key: it must be the canonical encoding of a curve point that is not of small order"
			wantError(t, s.NewExecution(1, 5, key(alice), key(alice)).Apply(r), want)
			wantError(t, s.CheckRecord(r.Record(), 5), want)
		}
	}
}
