package blockbuilder_test

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"uuid"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/blockbuilder"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/types"
)

// keyCache caches the results of testKey.
var keyCache sync.Map

func testKey(n int) types.PublicKey {
	if k, made := keyCache.Load(n); made {
		return k.(types.PublicKey)
	}
	var k types.PublicKey
	binary.BigEndian.PutUint32(k[:], uint32(n)+1)
	for k.Check() != nil { // about half of all values are curve points
		k[4]++
	}
	keyCache.Store(n, k)
	return k
}

func keyedAccount(n int) types.Account { return types.KeyedAccount(testKey(n)) }

func openAccount(n int) types.Account {
	var id uuid.UUID
	binary.BigEndian.PutUint32(id[:], uint32(n)+1)
	return types.OpenAccount(id)
}

// The test network has one validator, an authority, and keyed and open accounts with 100 tokens
// each.
const (
	alice        = 0
	authority    = 1
	firstAccount = 10
	guest        = 5
)

// testingT is implemented by *testing.T, *testing.B and *rapid.T.
type testingT interface {
	Helper()
	Fatal(args ...any)
}

func newState(t testingT, keyedAccounts int, balance uint64) *ledger.State {
	t.Helper()
	vrf := types.NewPrivateKey([32]byte{1}).Public()
	g := &genesis.Genesis{
		Name: "test", Authority: testKey(authority),
		Params:     genesis.Params{OpenAccounts: true, MaxUnsignedPerSecond: 5, Guests: true, MaxGuests: 5, MaxGuestBalance: 100},
		Validators: []genesis.Validator{{Name: "alice", Key: testKey(alice), VRFKey: vrf, Stake: 1}},
		Accounts:   []genesis.Account{{Account: openAccount(firstAccount), Balance: balance}},
	}
	for i := range keyedAccounts {
		g.Accounts = append(g.Accounts, genesis.Account{Account: keyedAccount(firstAccount + i), Balance: balance})
	}
	s, err := ledger.New(g)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func verifiedRecord(r types.Record) types.VerifiedRecord {
	return types.AssumeRecordVerified(r.Finalize())
}

func signedTransfer(from int, nonce, amount uint64) types.VerifiedRecord {
	return verifiedRecord(types.Record{Type: types.Transfer, Time: 1, Sender: keyedAccount(from), Receiver: keyedAccount(from + 1), Amount: amount, Nonce: nonce})
}

func unsignedTransfer(amount uint64) types.VerifiedRecord {
	return unsignedTransferTo(openAccount(firstAccount+1), amount)
}

func unsignedTransferTo(to types.Account, amount uint64) types.VerifiedRecord {
	return verifiedRecord(types.Record{Type: types.Transfer, Time: 1, Sender: openAccount(firstAccount), Receiver: to, Amount: amount})
}

func entryRecord(nonce uint64) types.VerifiedRecord {
	return verifiedRecord(types.Record{Type: types.Entry, Time: 1, Session: testKey(guest), Validator: testKey(alice), Amount: 10, BPM: 70, Nonce: nonce})
}

func leaveRecord(nonce uint64) types.VerifiedRecord {
	return verifiedRecord(types.Record{Type: types.Leave, Time: 1, Session: testKey(guest), Nonce: nonce})
}

func readingRecord(author types.Account, nonce uint64) types.VerifiedRecord {
	return verifiedRecord(types.Record{Type: types.Reading, Time: 1, Sender: author, BPM: 70, Nonce: nonce})
}

func stakeRecord(nonce, amount uint64) types.VerifiedRecord {
	vrf := types.NewPrivateKey([32]byte{2}).Public()
	return verifiedRecord(types.Record{Type: types.StakeChange, Time: 1, Validator: testKey(3), VRFKey: vrf, Name: "bob", Stake: amount, Nonce: nonce})
}

func recordIDs(records []types.VerifiedRecord) []types.Hash {
	out := make([]types.Hash, len(records))
	for i, r := range records {
		out[i] = r.Record().ID()
	}
	return out
}

func TestSelectRecords(t *testing.T) {
	const carol, dave = firstAccount, firstAccount + 1
	all := blockbuilder.Limits{Records: types.MaxBlockRecords, Bytes: types.MaxBlockBytes}
	size := len(signedTransfer(carol, 0, 1).Record().Raw())
	type list = []types.VerifiedRecord
	for _, c := range []struct {
		name    string
		given   list
		limits  blockbuilder.Limits
		packed  []int // indexes in given
		dropped map[int]string
	}{
		{"nothing", nil, all, nil, nil},
		{"in the order of arrival", list{signedTransfer(dave, 0, 1), unsignedTransfer(1), signedTransfer(carol, 0, 1), stakeRecord(0, 5), entryRecord(0), readingRecord(openAccount(3), 0)}, all, []int{0, 1, 2, 3, 4, 5}, nil},
		{"several of one signer", list{signedTransfer(carol, 0, 1), signedTransfer(dave, 0, 1), signedTransfer(carol, 1, 1), unsignedTransfer(1), signedTransfer(carol, 2, 1)}, all, []int{0, 1, 2, 3, 4}, nil},
		{"a missing nonce", list{signedTransfer(carol, 1, 1), signedTransfer(dave, 0, 1)}, all, []int{1}, nil},
		{"a guest comes and goes", list{entryRecord(0), entryRecord(1), leaveRecord(2)}, all, []int{0, 1, 2}, nil},
		{"two changes of stake", list{stakeRecord(0, 5), stakeRecord(1, 0)}, all, []int{0, 1}, nil},
		{"rejected records are dropped", list{signedTransfer(carol, 0, 101), unsignedTransfer(60), unsignedTransfer(50), leaveRecord(0), unsignedTransfer(40)}, all, []int{1, 4},
			map[int]string{0: "amount is 101: the sender has 100", 2: "amount is 50: the sender has 40", 3: "session is not a guest in the draw"}},
		{"records after a dropped one of the same signer remain", list{signedTransfer(carol, 0, 101), signedTransfer(carol, 1, 1), unsignedTransfer(1)}, all, []int{2},
			map[int]string{0: "amount is 101: the sender has 100"}},
		{"records", list{signedTransfer(carol, 0, 1), signedTransfer(dave, 0, 1), unsignedTransfer(1)}, blockbuilder.Limits{Records: 2, Bytes: 1 << 20}, []int{0, 1}, nil},
		{"exact byte limit", list{signedTransfer(carol, 0, 1), signedTransfer(dave, 0, 1), unsignedTransfer(1)}, blockbuilder.Limits{Records: 9, Bytes: 2 * size}, []int{0, 1}, nil},
		{"one byte less", list{signedTransfer(carol, 0, 1), signedTransfer(dave, 0, 1), unsignedTransfer(1)}, blockbuilder.Limits{Records: 9, Bytes: 2*size - 1}, []int{0}, nil},
		{"unsigned records above the rate limit remain", list{unsignedTransfer(1), unsignedTransfer(2), unsignedTransfer(3), unsignedTransfer(4), unsignedTransfer(5), unsignedTransfer(6), unsignedTransfer(7), signedTransfer(carol, 0, 1)}, all,
			[]int{0, 1, 2, 3, 4, 7}, nil},
		{"transfers funded by a pending record remain", list{
			unsignedTransfer(1), unsignedTransfer(2), unsignedTransfer(3), unsignedTransfer(4), unsignedTransfer(5), unsignedTransferTo(keyedAccount(carol), 6), // the last one is not valid yet
			signedTransfer(carol, 0, 106), signedTransfer(dave, 0, 206), signedTransfer(dave+2, 0, 1),
		}, all, []int{0, 1, 2, 3, 4}, map[int]string{8: "amount is 1: the sender has 0"}},
		{"no space", list{unsignedTransfer(1)}, blockbuilder.Limits{}, nil, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newState(t, 2, 100)
			got, err := blockbuilder.SelectRecords(s.NewExecution(1, 5, testKey(alice), testKey(alice)), slices.Values(c.given), c.limits)
			if err != nil {
				t.Fatal(err)
			}
			var want list
			var bytes int
			for _, i := range c.packed {
				want = append(want, c.given[i])
				bytes += len(c.given[i].Record().Raw())
			}
			if !slices.Equal(got.Selected, want) || got.Bytes != bytes {
				t.Errorf("selected\n  %v in %d bytes, want\n  %v in %d bytes", recordIDs(got.Selected), got.Bytes, recordIDs(want), bytes)
			}
			dropped := map[int]string{}
			for _, d := range got.Dropped {
				dropped[slices.Index(c.given, d.Record)] = d.Err.Error()
			}
			if fmt.Sprint(dropped) != fmt.Sprint(c.dropped) {
				t.Errorf("dropped\n  %v\nwant\n  %v", dropped, c.dropped)
			}
		})
	}
}

// TestSelectRecordsWithStaleTrial checks that no record is dropped if the execution cannot be used.
func TestSelectRecordsWithStaleTrial(t *testing.T) {
	s := newState(t, 1, 100)
	given := []types.VerifiedRecord{unsignedTransfer(1), unsignedTransfer(2)}
	got, err := blockbuilder.SelectRecords(s.NewExecution(7, 5, testKey(alice), testKey(alice)), slices.Values(given), blockbuilder.Limits{Records: 9, Bytes: 9999})
	if err == nil || len(got.Selected)+len(got.Dropped) > 0 {
		t.Errorf("an execution of the wrong height returns %+v, %v", got, err)
	}
}

// TestSelectionIsValidAndComplete selects random records. The block must be valid, complete and
// within the limits.
func TestSelectionIsValidAndComplete(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := newState(t, 3, 100)
		var given []types.VerifiedRecord
		for who := range 3 {
			for nonce := range rapid.Uint64Range(0, 8).Draw(t, "nonces") {
				if rapid.IntRange(0, 9).Draw(t, "missing") > 0 {
					given = append(given, signedTransfer(firstAccount+who, nonce, rapid.Uint64Range(1, 60).Draw(t, "amount")))
				}
			}
		}
		for amount := range rapid.Uint64Range(0, 20).Draw(t, "open") {
			given = append(given, unsignedTransfer(amount+1))
		}
		given = sortByNonce(rapid.Permutation(given).Draw(t, "arrival"))
		limits := blockbuilder.Limits{Records: rapid.IntRange(0, 50).Draw(t, "records"), Bytes: rapid.IntRange(0, 10_000).Draw(t, "bytes")}
		trial := s.NewExecution(1, 5, testKey(alice), testKey(alice))
		got, err := blockbuilder.SelectRecords(trial, slices.Values(given), limits)
		if err != nil {
			t.Fatal(err)
		}
		checkSelection(t, s, trial, given, limits, got)
	})
}

// sortByNonce sorts the records of each signer by nonce and keeps the positions of the signers.
func sortByNonce(given []types.VerifiedRecord) []types.VerifiedRecord {
	bySigner := map[types.PublicKey][]types.VerifiedRecord{}
	for _, rec := range given {
		if signer, signed := rec.Record().Signer(testKey(authority)); signed {
			bySigner[signer] = append(bySigner[signer], rec)
		}
	}
	for _, list := range bySigner {
		slices.SortFunc(list, func(a, b types.VerifiedRecord) int { return cmp.Compare(a.Record().Nonce, b.Record().Nonce) })
	}
	out := slices.Clone(given)
	for i, rec := range given {
		if signer, signed := rec.Record().Signer(testKey(authority)); signed {
			out[i], bySigner[signer] = bySigner[signer][0], bySigner[signer][1:]
		}
	}
	return out
}

func checkSelection(t *rapid.T, s *ledger.State, trial *ledger.BlockExecution, given []types.VerifiedRecord, limits blockbuilder.Limits, got blockbuilder.Selection) {
	again := s.NewExecution(1, 5, testKey(alice), testKey(alice))
	bytes := 0
	for _, rec := range got.Selected {
		if err := again.Apply(rec); err != nil {
			t.Fatalf("a selected record is invalid: %v", err)
		}
		bytes += len(rec.Record().Raw())
	}
	if bytes != got.Bytes || bytes > limits.Bytes || len(got.Selected) > limits.Records {
		t.Fatalf("%d records with %d bytes, reported as %d: the limits are %+v", len(got.Selected), bytes, got.Bytes, limits)
	}
	rest := slices.DeleteFunc(slices.Clone(given), func(r types.VerifiedRecord) bool {
		return slices.Contains(got.Selected, r) || slices.ContainsFunc(got.Dropped, func(d blockbuilder.Dropped) bool { return d.Record == r })
	})
	if len(rest)+len(got.Selected)+len(got.Dropped) != len(given) {
		t.Fatalf("of %d records %d are selected, %d dropped and %d left", len(given), len(got.Selected), len(got.Dropped), len(rest))
	}
	if len(got.Selected) == limits.Records || bytes+types.MaxRecordBytes > limits.Bytes {
		return // the block is full
	}
	for _, rec := range rest {
		funded := slices.ContainsFunc(rest, func(r types.VerifiedRecord) bool { return r.Record().Receiver == rec.Record().Sender })
		if err := trial.Apply(rec); err == nil || !errors.Is(err, ledger.ErrNotYetValid) && !funded {
			t.Fatalf("a valid record was not selected (%v)", err)
		}
	}
}
