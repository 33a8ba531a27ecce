package pool

import (
	"encoding/binary"
	"fmt"
	"slices"
	"testing"
	"uuid"

	"github.com/posnet/posnet/node/types"
)

func testKey(n int) types.PublicKey {
	var k types.PublicKey
	binary.BigEndian.PutUint32(k[:], uint32(n)+1)
	return k
}

func openAccount(n int) types.Account {
	var id uuid.UUID
	binary.BigEndian.PutUint32(id[:], uint32(n)+1)
	return types.OpenAccount(id)
}

var authority = testKey(99)

// ledgerNonces contains the next nonces of accounts, 0 for unknown ones.
type ledgerNonces map[types.PublicKey]uint64

func (n ledgerNonces) next(k types.PublicKey) uint64 { return n[k] }

func newPool() *Pool { return New(authority, ledgerNonces{}.next) }

// newBlock returns a block with these records.
func newBlock(records ...types.VerifiedRecord) *types.Block {
	b := &types.Block{Header: types.Header{Height: 7}}
	for _, r := range records {
		b.Records = append(b.Records, r.Record())
	}
	return b
}

func verifiedRecord(r types.Record) types.VerifiedRecord {
	return types.AssumeRecordVerified(r.Finalize())
}

func signedTransfer[N int | uint64](from int, nonce N, amount uint64) types.VerifiedRecord {
	return verifiedRecord(types.Record{Type: types.Transfer, Time: 1, Sender: types.KeyedAccount(testKey(from)), Receiver: openAccount(0), Amount: amount, Nonce: uint64(nonce)})
}

func unsignedTransfer(n uint64) types.VerifiedRecord {
	return verifiedRecord(types.Record{Type: types.Transfer, Time: 1, Sender: openAccount(1), Receiver: openAccount(2), Amount: n})
}

func entryRecord(session int, nonce, bpm uint64, t types.Time) types.VerifiedRecord {
	return verifiedRecord(types.Record{Type: types.Entry, Time: t, Session: testKey(session), Validator: testKey(0), Amount: 10, BPM: bpm, Nonce: nonce})
}

func leaveRecord(session int, nonce uint64, t types.Time) types.VerifiedRecord {
	return verifiedRecord(types.Record{Type: types.Leave, Time: t, Session: testKey(session), Nonce: nonce})
}

func stakeRecord(nonce, amount uint64) types.VerifiedRecord {
	return verifiedRecord(types.Record{Type: types.StakeChange, Time: 1, Validator: testKey(5), Name: "x", Stake: amount, Nonce: nonce})
}

func recordIDs(records ...types.VerifiedRecord) []types.Hash {
	out := make([]types.Hash, len(records))
	for i, r := range records {
		out[i] = r.Record().ID()
	}
	return out
}

func wantError(t testing.TB, err error, want string) {
	t.Helper()
	if got := fmt.Sprint(err); err == nil && want != "" || err != nil && got != want {
		t.Errorf("the error is\n  %v\nwant\n  %s", err, want)
	}
}

// wantReady checks which records are ready, and their order.
func wantReady(t testing.TB, p *Pool, want ...types.VerifiedRecord) {
	t.Helper()
	if got := recordIDs(slices.Collect(p.Ready())...); !slices.Equal(got, recordIDs(want...)) {
		t.Errorf("ready are\n  %v\nwant\n  %v", got, recordIDs(want...))
	}
}

// wantQueued checks which records are queued, and their order.
func wantQueued(t testing.TB, p *Pool, want ...types.VerifiedRecord) {
	t.Helper()
	if got := recordIDs(slices.Collect(p.Queued())...); !slices.Equal(got, recordIDs(want...)) {
		t.Errorf("queued are\n  %v\nwant\n  %v", got, recordIDs(want...))
	}
}

// wantDropped checks that a record was dropped for a reason.
func wantDropped(t testing.TB, p *Pool, rec types.VerifiedRecord, want string) {
	t.Helper()
	if reason, _ := p.DropReason(recordIDs(rec)[0]); reason != want || p.Has(recordIDs(rec)[0]) {
		t.Errorf("record %v is dropped because %q, want %q", recordIDs(rec)[0], reason, want)
	}
}
