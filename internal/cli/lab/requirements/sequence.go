package requirements

import (
	"math/rand/v2"
	"slices"
	"uuid"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
)

// The double spender has a balance that suffices for one of its payments, but not for both.
const (
	doubleBalance = 100
	doubleAmount  = 60
)

// sequence makes the records of a check. The seed determines their amounts and their order. The accounts are new in
// each check, so that it can be repeated without a restart.
//
// A builder may order a block freely, and may ignore the block's own records in the balances. So a payment spends only
// tokens from earlier blocks, and the sender of an overdraft receives nothing in the same stage.
type sequence struct {
	random *rand.Rand
	ledger *ledger

	// The accounts, named by what they do first.
	whole  string // pays its whole balance
	part   string // pays a part of it to payee
	short  string // cannot pay ghost
	twice  string // receives twice, and pays twice
	twin   string // receives two equal mints
	double string // tries to spend twice in one block
	payee  string
	ghost  string
}

func newSequence(seed uint64, l *ledger) *sequence {
	s := &sequence{random: rand.New(rand.NewPCG(seed, 0)), ledger: l}
	for _, account := range []*string{&s.whole, &s.part, &s.short, &s.twice, &s.twin, &s.double, &s.payee, &s.ghost} {
		*account = uuid.New().String()
	}
	return s
}

func (s *sequence) between(low, high int) int { return low + s.random.IntN(high-low+1) }

func newRecord(sender, receiver string, amount int, f fate, subject string) *record {
	return &record{Record: dialogue.Record{Sender: sender, Receiver: receiver, Amount: amount}, fate: f, subject: subject}
}

func (s *sequence) mint(receiver string, low, high int) *record {
	return newRecord(zeros, receiver, s.between(low, high), mustPack, mint)
}

// filler returns a mint whose only purpose is to make a block due.
func (s *sequence) filler() *record { return s.mint(uuid.New().String(), 1, 50_000) }

// The mints that fund the accounts. A server that compares amounts as text finds 950 more than 1500, and 1000 less than
// 800, so part and short get such amounts.
func (s *sequence) fundWhole() *record { return s.mint(s.whole, 10_000, 50_000) }
func (s *sequence) fundPart() *record  { return s.mint(s.part, 1100, 1800) }
func (s *sequence) fundShort() *record { return s.mint(s.short, 700, 899) }
func (s *sequence) fundTwice() *record { return s.mint(s.twice, 200, 5000) }

func (s *sequence) fundTogether() []*record {
	return []*record{s.mint(s.double, doubleBalance, doubleBalance), s.fundTwice()}
}

func (s *sequence) fundTwin() []*record { return withTwin(s.mint(s.twin, 10, 400)) }

func withTwin(r *record) []*record {
	return []*record{r, newRecord(r.Sender, r.Receiver, r.Amount, r.fate, r.subject)}
}

// payment returns no record if the sender lacks the amount, because an earlier record was lost.
func (s *sequence) payment(subject, sender, receiver string, amount int) []*record {
	if amount <= 0 || amount > s.ledger.balance(sender) {
		return nil
	}
	return []*record{newRecord(sender, receiver, amount, mustPack, subject)}
}

func (s *sequence) overdraft(subject, sender, receiver string, excess int) []*record {
	return []*record{newRecord(sender, receiver, max(0, s.ledger.balance(sender))+excess, mustDrop, subject)}
}

// payments are those of senders that have received one mint.
func (s *sequence) payments() []*record {
	return slices.Concat(
		s.payment(pay, s.part, s.payee, s.between(901, 999)),
		s.payment(pay, s.whole, uuid.New().String(), s.ledger.balance(s.whole)),
		s.payment(pay, s.part, uuid.New().String(), 1),
	)
}

// overdrafts are next to each other and to mints, which a builder must keep.
func (s *sequence) overdrafts() []*record {
	return slices.Concat(
		s.overdraft(overdraft, s.short, s.ghost, 1),
		s.overdraft(overdraft, uuid.New().String(), s.ghost, 1),
		[]*record{s.filler(), s.filler()},
		s.overdraft(overdraft, s.short, uuid.New().String(), s.between(300, 900)),
		[]*record{s.filler()},
	)
}

// transfers give the accounts longer histories. The assignment does not say whether an account may pay itself.
func (s *sequence) transfers() []*record {
	receiver := func() string { return []string{s.part, s.payee, s.twin}[s.random.IntN(3)] }
	third := s.ledger.balance(s.twice) / 3

	records := slices.Concat(
		s.payment(balance, s.twice, receiver(), s.between(third/2, third)),
		s.payment(balance, s.twice, receiver(), third+1),
		[]*record{s.mint(receiver(), 1, 3000), newRecord(s.twin, s.twin, s.between(1, 10), mayPack, balance)},
	)
	s.random.Shuffle(len(records), func(i, k int) { records[i], records[k] = records[k], records[i] })

	return records
}

// audit finds the balances that the server has computed: an account can pay all it has, but not one token more. A
// server that keeps back the last token has failed already, and reserve leaves it that token.
func (s *sequence) audit(reserve int) []*record {
	all := func(account string) []*record {
		return s.payment(balance, account, uuid.New().String(), s.ledger.balance(account)-reserve)
	}
	more := func(account string) []*record { return s.overdraft(balance, account, uuid.New().String(), 1) }

	probes := [][]*record{
		all(s.payee), all(s.short), more(s.whole), more(s.ghost),
		slices.Concat(more(s.part), all(s.part)),
		slices.Concat(more(s.twice), all(s.twice)),
		slices.Concat(more(s.twin), all(s.twin)),
	}
	s.random.Shuffle(len(probes), func(i, k int) { probes[i], probes[k] = probes[k], probes[i] })

	return slices.Concat(probes...)
}

// doubleSpend returns two payments of which exactly one must be packed, or none if the mint was lost.
func (s *sequence) doubleSpend() (records []*record) {
	if s.ledger.balance(s.double) != doubleBalance {
		return nil
	}

	for range 2 {
		records = append(records, newRecord(s.double, uuid.New().String(), doubleAmount, mayPack, extra))
	}
	return records
}
