package eventlog_test

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func randomQuery(r *rand.Rand) message.EventQuery {
	q := message.EventQuery{Limit: pick(r, 0, 1, 2, 7, 63, 64, 65, 1000), Newest: r.IntN(2) == 0}
	q.From = pick(r, 0, 0, 1+r.Uint64N(45))
	q.To = pick(r, 0, 0, max(1, q.From)+r.Uint64N(20))

	if r.IntN(2) == 0 {
		account := testchain.Account
		q.Account = pick(r, account("anna"), account("ben"), account("dave"), account("zoe"), testchain.OpenAccount("a"))
	}
	if r.IntN(2) == 0 {
		name := pick(r, "alice", "carol", "dave", "erin", "dav")
		q.Validator = pick(r, name, testchain.Key(name).Public().String())
	}
	for range pick(r, 0, 0, 1, 5) {
		q.Kinds = append(q.Kinds, pick(r, message.EventKinds()...))
	}

	return q
}

// losses has the accounts that lose tokens in the source, by slashed validator.
var losses = map[string][]types.Account{
	"carol": {testchain.Account("carol")},
	"dave":  {testchain.Account("dave"), testchain.Account("anna")},
}

func matches(q message.EventQuery, e message.ChainEvent) bool {
	isValidator := func(w message.WeightChange) bool {
		return q.Validator == w.Name || q.Validator == w.Validator.String()
	}
	validators := append(slices.Clone(e.Weights), message.WeightChange{Validator: e.Validator, Name: e.Name})
	isLoss := e.Kind == message.EventSlash && slices.Contains(losses[e.Name], q.Account)

	return (q.Account == types.Account{} || q.Account == e.Account || isLoss) &&
		(q.Validator == "" || slices.ContainsFunc(validators, isValidator)) &&
		(q.Kinds == nil || slices.Contains(q.Kinds, e.Kind)) &&
		e.Height >= q.From && (q.To == 0 || e.Height <= q.To)
}

func TestPagesAreTheFilteredList(t *testing.T) {
	f := newFixture(t, source())
	f.commit(len(f.source.Blocks))

	whole, err := f.query(message.EventQuery{Limit: message.MaxEvents})
	if err != nil || whole.Next != "" || len(between(whole.Events, 28, 28)) < 130 {
		t.Fatalf("%d events, next %q: %v", len(whole.Events), whole.Next, err)
	}

	seed := suitetest.FirstSeed(t)
	r := rand.New(rand.NewPCG(seed, 0))
	for range suitetest.ByTier(t, 300, 5000) {
		q := randomQuery(r)
		want := selected(whole.Events, func(e message.ChainEvent) bool { return matches(q, e) })
		if q.Newest {
			slices.Reverse(want)
		}

		got, _ := f.readAll(q)
		for i := range got {
			got[i].Loss = 0
		}
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("seed %d: the pages of %+v have %+v, want %+v", seed, q, got, want)
		}
	}
}

func TestLossIsTheChangeOfTheDelegation(t *testing.T) {
	const slashHeight = 14 // its reward does not go to dave

	f := newFixture(t, source())
	holding := func() (tokens uint64) {
		for _, d := range f.chain.State().Staking().Delegations(testchain.Key("anna").Public()) {
			tokens += d.Tokens
			for _, u := range d.Unbonding {
				tokens += u.Amount
			}
		}
		return tokens
	}

	f.commit(slashHeight - 1)
	before := holding()
	f.commit(1)
	want := before - holding()

	q := message.EventQuery{From: slashHeight, To: slashHeight}
	q.Account = testchain.Account("anna")
	q.Kinds = []message.EventKind{message.EventSlash}
	f.prune(slashHeight - 1) // with her deposit and her exit

	for range f.source.Blocks[slashHeight:] {
		if got, _ := f.readAll(q); len(got) != 1 || got[0].Loss != want || want < 50 {
			t.Fatalf("after block %d, the slashes are %+v, want a loss of %d", f.db.Head(), got, want)
		}
		f.commit(1)
	}
}
