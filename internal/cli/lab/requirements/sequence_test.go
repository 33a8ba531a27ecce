package requirements

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
)

// packValid puts all records except the overdrafts into the chain of the model.
func packValid(l *ledger, records ...*record) {
	for _, r := range records {
		l.add(r, time.Time{})
		if r.fate != mustDrop {
			r.inBlock = dialogue.Item{}
		}
	}
}

// fundedDriver returns a check whose mints are packed.
func fundedDriver(seed uint64) *driver {
	d := newDriver(Options{Seed: seed})
	s := d.sequence

	packValid(d.ledger, s.fundWhole(), s.fundPart(), s.fundShort(), s.fundTwice())
	packValid(d.ledger, slices.Concat(s.fundTogether(), s.fundTwin())...)

	return d
}

// margins returns by how much each payment with a fate exceeds the balance of its sender.
func margins(l *ledger, records []*record, f fate) (list []int) {
	for _, r := range records {
		if r.fate == f && !r.isMint() {
			list = append(list, r.Amount-l.balance(r.Sender))
		}
	}
	slices.Sort(list)

	return list
}

// A builder may order a block freely, and may ignore the block's own records in the balances.
func TestFatesHoldInAnyOrderOfAStage(t *testing.T) {
	for seed := range uint64(20) {
		d := fundedDriver(seed)

		for _, next := range []func() stage{d.paymentStage, d.overdraftStage, d.transferStage, d.auditStage} {
			s := next()
			received, spent := map[string]int{}, map[string]int{}
			for _, r := range filter(s.records, func(r *record) bool { return r.fate != mustDrop }) {
				received[r.Receiver] += r.Amount
				spent[r.Sender] += r.Amount
			}

			for _, r := range filter(s.records, func(r *record) bool { return !r.isMint() }) {
				owned := d.ledger.balance(r.Sender)
				isValid := r.Amount > 0 && spent[r.Sender] <= owned
				if r.fate == mustDrop {
					isValid = r.Amount > owned+received[r.Sender]
				}
				if !isValid || r.subject != s.subject {
					t.Errorf("seed %d, stage %s: the sender of %+v has %d", seed, s.subject, r, owned)
				}
			}
			packValid(d.ledger, s.records...)
		}
	}
}

func TestStagesProbeBothSidesOfABalance(t *testing.T) {
	d := fundedDriver(1)

	payments := d.paymentStage().records
	if got := margins(d.ledger, payments, mustPack); len(got) != 3 || got[2] != 0 {
		t.Errorf("payments: got the margins %v, want one whole balance among three", got)
	}
	if got := margins(d.ledger, d.overdraftStage().records, mustDrop); len(got) != 3 || got[0] != 1 || got[2] < 300 {
		t.Errorf("overdrafts: got the margins %v, want one token and hundreds among three", got)
	}

	packValid(d.ledger, payments...)
	audit := d.auditStage().records
	if got := margins(d.ledger, audit, mustPack); !slices.Equal(got, []int{0, 0, 0, 0, 0}) {
		t.Errorf("audit: got the margins %v, want whole balances", got)
	}
	if got := margins(d.ledger, audit, mustDrop); !slices.Equal(got, []int{1, 1, 1, 1, 1}) {
		t.Errorf("audit: got the margins %v, want one token more than the balances", got)
	}

	d.findings.failEarlier(pay)
	if got := margins(d.ledger, d.auditStage().records, mustPack); !slices.Equal(got, []int{-1, -1, -1, -1, -1}) {
		t.Errorf("audit of a server that may keep the last token: got the margins %v", got)
	}
}

func TestTransfersSpendTwiceFromOneAccount(t *testing.T) {
	d := newDriver(Options{})
	packValid(d.ledger, newRecord(zeros, d.sequence.twice, 300, mustPack, mint))

	for range 20 {
		got := margins(d.ledger, d.transferStage().records, mustPack)
		if len(got) != 2 || got[0] < 50-300 || got[1] != 101-300 {
			t.Fatalf("got the margins %v, want a payment of 50 to 100, and one of 101", got)
		}
	}
}

func TestLostMintsAreNotSpent(t *testing.T) {
	d := newDriver(Options{})
	if records := slices.Concat(d.paymentStage().records, d.extraStage().records); len(records) > 0 {
		t.Errorf("accounts without tokens send %v", records)
	}

	records := fundedDriver(1).extraStage().records
	if len(records) != 2 || records[0].Sender != records[1].Sender || records[0].Amount != 60 || records[1].Amount != 60 {
		t.Errorf("got %v, want two payments of 60 from one account", records)
	}
}

func TestOverdraftOfAnIndebtedAccountIsPositive(t *testing.T) {
	m := replay("send overdraft; [overdraft]")

	if r := m.sequence.overdraft(balance, "ada", "bob", 1)[0]; r.Amount != 1 {
		t.Errorf("got the amount %d, want 1", r.Amount)
	}
}

func TestSeedDeterminesAmountsButNotAccounts(t *testing.T) {
	first, again, other := fundedDriver(1).ledger.records[0], fundedDriver(1).ledger.records[0], fundedDriver(2).ledger.records[0]

	if first.Amount != again.Amount || first.Amount == other.Amount || first.Receiver == again.Receiver {
		t.Errorf("got %v and %v for one seed, and %v for another", first, again, other)
	}
}

func TestBetweenIncludesBothEnds(t *testing.T) {
	s := newSequence(1, nil)

	seen := map[int]bool{}
	for range 100 {
		seen[s.between(3, 5)] = true
	}
	if got := slices.Sorted(maps.Keys(seen)); !slices.Equal(got, []int{3, 4, 5}) {
		t.Errorf("got %v", got)
	}
}
