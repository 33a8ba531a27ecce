package ledger

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

func TestCheckRecord(t *testing.T) {
	restricted := func(g *genesis.Genesis) {
		disableOpenAccounts(g)
		g.Params.Faucet, g.Params.Guests = false, false
	}
	nearlyAll := func(g *genesis.Genesis) {
		g.Params.BlockReward, g.Params.FaucetMax = 0, types.MaxAmount
	}
	before := []types.VerifiedRecord{
		pay(keyed(carol), keyed(dave), 1, 0), pay(open(carol), keyed(dave), 1, 0), mint(keyed(dave), 1, 5), entry(eve, alice, 10, 70, 0),
	}
	for _, c := range []struct {
		name      string
		network   func(*genesis.Genesis)
		record    types.VerifiedRecord
		want      string
		forbidden bool
	}{
		{"valid", nil, pay(keyed(carol), keyed(dave), 1, 1), "", false},
		{"insufficient balance", nil, pay(keyed(60), keyed(dave), 1, 0), "", false},
		{"next nonce missing", nil, pay(keyed(carol), keyed(dave), 1, 2), "", false},
		{"largest nonce gap", nil, pay(keyed(carol), keyed(dave), 1, 10_001), "", false},
		{"nonce gap too large", nil, pay(keyed(carol), keyed(dave), 1, 10_002), "nonce is 10002: the next nonce of 0000000b is 1, and the pool accepts nonces up to 10000 ahead", false},
		{"used nonce", nil, pay(keyed(carol), keyed(dave), 7, 0), "nonce is 0, which was already used: the next nonce of 0000000b is 1", false},
		{"used id", nil, pay(open(carol), keyed(dave), 1, 0), "t is 0.000000005: the same record was already accepted, send a copy with a different t", false},
		{"used mint", nil, mint(keyed(dave), 1, 5), "t is 0.000000005: the same record was already accepted, send a copy with a different t", false},
		{"open record", nil, pay(open(carol), keyed(dave), 2, 0), "", false},
		{"open record without open accounts", restricted, reading(open(carol), 2, 0), "author is " + open(carol).String() + noOpen, true},
		{"payment to an open account without open accounts", restricted, pay(keyed(carol), open(dave), 1, 0), "receiver is " + open(dave).String() + noOpen, true},
		{"mint", nil, mint(keyed(dave), 1, 6), "", false},
		{"mint without faucet", restricted, mint(keyed(dave), 1, 6), "sender is GENESIS: the faucet of this network is disabled", true},
		{"large mint", nil, mint(keyed(dave), 1001, 6), "amount is 1001: the faucet of this network mints at most 1000 tokens per record", true},
		{"mint up to the maximum supply", nearlyAll, mint(keyed(dave), types.MaxAmount-51, 6), "", false},
		{"mint beyond the maximum supply", nearlyAll, mint(keyed(dave), types.MaxAmount-50, 6), "amount is 9007199254740941: 51 tokens exist already, and the maximum supply is 9007199254740991", false},
		{"reading", nil, reading(keyed(dave), 70, 0), "", false},
		{"reading of a guest", nil, reading(keyed(eve), 70, 1), "author is a guest in the draw, which must send readings as entry records", false},
		{"stake change", nil, stake(carol, "bob", 1, 0), "", false}, // bob may be removed before this record is applied
		{"stake change with an invalid VRF key", nil, stakeWith(carol, types.PublicKey{1}, "carol", 1, 0), "vrfKey is not a valid ed25519 public key: it must be the canonical encoding of a curve point that is not of small order", false},
		{"entry", nil, entry(frank, bob, 10, 70, 0), "", false},
		{"update of the reading", nil, entry(eve, alice, 10, 70, 1), "", false},
		{"update of the balance", nil, entry(eve, alice, 11, 70, 1), "balance is 11: the guest entered the draw with 10, which cannot change during a session", false},
		{"guest with a large balance", nil, entry(frank, bob, 101, 70, 0), "balance is 101: the maximum guest balance of this network is 100", true},
		{"guest without a host", nil, entry(frank, carol, 10, 70, 0), "validator is 0000000b, which is not a validator: the host of a guest must be a validator", false},
		{"too many guests", func(g *genesis.Genesis) { g.Params.MaxGuests = 1 }, entry(frank, bob, 10, 70, 0), "session cannot enter the draw: it has 1 guests, the maximum of this network", false},
		{"leave", nil, leave(eve, 1), "", false},
		{"leave before its entry", nil, leave(frank, 1), "", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := newGenesis()
			if c.network != nil {
				c.network(g)
			}
			s := newTestState(t, g)
			if g.Params.Faucet {
				commitBlock(t, s, before...)
			}
			digest := s.Digest()
			err := s.CheckRecord(c.record.Record(), 5)
			wantError(t, err, c.want)
			var rejected *types.FieldError
			if errors.As(err, &rejected) != (c.want != "") || rejected != nil && rejected.Forbidden != c.forbidden {
				t.Errorf("the error is %#v, want a types.FieldError with Forbidden %v", err, c.forbidden)
			}
			if s.Digest() != digest {
				t.Error("CheckRecord changed the state")
			}
		})
	}
}
