package pool

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/node/types"
)

const second = types.Time(time.Second)

func TestOrderAndStats(t *testing.T) {
	p := newPool()
	if s := p.Stats(); s != (Stats{}) {
		t.Errorf("an empty pool has %+v", s)
	}
	a, b, c := unsignedTransfer(1), unsignedTransfer(2), unsignedTransfer(3)
	for i, r := range []types.VerifiedRecord{a, b, c} {
		wantError(t, p.Add(r, types.Time(10+i)*second), "")
	}
	wantReady(t, p, a, b, c)
	want := Stats{Size: 3, Bytes: 3 * len(a.Record().Raw()), Oldest: 10 * second, Newest: 12 * second}
	if s := p.Stats(); s != want {
		t.Errorf("the statistics are %+v, want %+v", s, want)
	}
	p.Drop(recordIDs(a)[0], "")
	p.Drop(recordIDs(a)[0], "again")
	if s := p.Stats(); s.Oldest != 11*second || s.Size != 2 {
		t.Errorf("without the oldest record the statistics are %+v", s)
	}
	p.Drop(recordIDs(c)[0], "")
	if s := p.Stats(); s.Newest != 11*second || s.Oldest != s.Newest {
		t.Errorf("the newest arrived at %v, want 11", s.Newest)
	}
	p.Drop(recordIDs(b)[0], "")
	if s := p.Stats(); s != (Stats{}) {
		t.Errorf("an emptied pool has %+v", s)
	}
}

func TestClockStepsBack(t *testing.T) {
	p := newPool()
	p.Add(unsignedTransfer(1), 10*second)
	p.Add(unsignedTransfer(2), 5*second)
	if s := p.Stats(); s.Oldest != s.Newest || s.Newest != 10*second {
		t.Errorf("after the clock stepped back the statistics are %+v, want a span of 0", s)
	}
}

func TestGetAndCollect(t *testing.T) {
	p := newPool()
	a, b, c := unsignedTransfer(1), signedTransfer(1, 0, 1), unsignedTransfer(3)
	p.Add(a, 1)
	p.Add(b, 1)
	wantError(t, p.Add(a, 2), ErrDuplicate.Error())
	if got, ok := p.Get(recordIDs(b)[0]); !ok || got != b || !p.Has(recordIDs(a)[0]) || p.Has(recordIDs(c)[0]) {
		t.Error("a record in the pool is not found, or one that is not there is")
	}
	found, missing := p.Collect(recordIDs(b, c, a))
	if !slices.Equal(found, []types.VerifiedRecord{b, {}, a}) || !slices.Equal(missing, recordIDs(c)) {
		t.Errorf("collected %v, missing %v", found, missing)
	}
}

// A record with a nonce gap is queued and counts in no figure but Queued. It becomes
// ready with the record that closes the gap.
func TestNonceGaps(t *testing.T) {
	p := New(authority, ledgerNonces{testKey(1): 5}.next)
	five, six, seven, eight, other := signedTransfer(1, 5, 1), signedTransfer(1, 6, 1), signedTransfer(1, 7, 1), signedTransfer(1, 8, 1), signedTransfer(2, 1, 1)
	for _, r := range []types.VerifiedRecord{eight, six, seven, other} {
		wantError(t, p.Add(r, 1*second), "")
	}
	if s := p.Stats(); s != (Stats{Queued: 4}) {
		t.Errorf("with nonce gaps only, the statistics are %+v", s)
	}
	if got := p.NextNonce(testKey(1), 5); got != 5 {
		t.Errorf("the next nonce is %d, want 5", got)
	}
	wantError(t, p.Add(unsignedTransfer(1), 2*second), "")
	wantError(t, p.Add(five, 3*second), "")
	wantReady(t, p, unsignedTransfer(1), five, six, seven, eight)
	wantQueued(t, p, other)
	if s := p.Stats(); s.Size != 5 || s.Newest.Sub(s.Oldest) != time.Second || s.Queued != 1 {
		t.Errorf("without the gap the statistics are %+v", s)
	}
	if got := p.NextNonce(testKey(1), 5); got != 9 {
		t.Errorf("the next nonce is %d, want 9", got)
	}
	if got := p.NextNonce(testKey(9), 3); got != 3 {
		t.Errorf("the next nonce of a signer without records is %d, want 3", got)
	}
}

func TestUsedNonces(t *testing.T) {
	p := New(authority, ledgerNonces{testKey(1): 5, authority: 5}.next)
	first := signedTransfer(1, 5, 10)
	for _, r := range []types.VerifiedRecord{first, signedTransfer(1, 7, 10), signedTransfer(2, 5, 10), stakeRecord(5, 1)} {
		wantError(t, p.Add(r, 1), "")
	}
	wantError(t, p.Add(signedTransfer(1, 5, 11), 1), "nonce is 5: the pool has another record of this signer with this nonce, "+recordIDs(first)[0].String())
	var refusal *types.FieldError
	if err := p.Add(stakeRecord(5, 2), 1); !errors.As(err, &refusal) || refusal.Field != "nonce" {
		t.Errorf("a second stake record with the nonce gives %v, want a refusal", err)
	}
	if err := p.Add(signedTransfer(1, 4, 1), 1); !errors.As(err, &refusal) || err.Error() != "nonce is 4: it was used, the next is 5" {
		t.Errorf("a used nonce gives %v, want a refusal", err)
	}
}

func TestCommit(t *testing.T) {
	p := newPool()
	a, b, rival, later, gap, free := signedTransfer(1, 0, 1), signedTransfer(1, 1, 1), signedTransfer(1, 1, 2), signedTransfer(1, 2, 1), signedTransfer(1, 4, 1), unsignedTransfer(1)
	for i, r := range []types.VerifiedRecord{a, rival, later, free, gap, unsignedTransfer(2)} {
		wantError(t, p.Add(r, types.Time(10+i)), "")
	}
	if arrival := p.Commit(newBlock(a, b, free), 20); arrival != (10+13)/2 {
		t.Errorf("the records arrived at %v on average, want 11", arrival)
	}
	wantReady(t, p, later, unsignedTransfer(2))
	wantQueued(t, p, gap)
	wantDropped(t, p, rival, "another record of its signer with the same nonce, or a later one, is in block 7")
	for _, r := range []types.VerifiedRecord{a, free} {
		if _, dropped := p.DropReason(recordIDs(r)[0]); dropped {
			t.Errorf("the committed record %v is dropped", recordIDs(r)[0])
		}
	}
	if arrival := p.Commit(newBlock(later, signedTransfer(1, 3, 1)), 21); arrival != 12 {
		t.Errorf("the record arrived at %v, want 12", arrival)
	}
	wantReady(t, p, unsignedTransfer(2), gap) // the block closed the gap
	if s := p.Stats(); s.Newest != 21 {
		t.Errorf("the record is ready since %v, want 21", s.Newest)
	}
	if arrival := p.Commit(newBlock(signedTransfer(8, 0, 1)), 22); arrival != 0 {
		t.Errorf("a block without records of the pool gives the arrival %v", arrival)
	}
}

// A snapshot can advance the ledger beyond the pool by any number of nonces.
func TestResync(t *testing.T) {
	ledger := ledgerNonces{}
	p := New(authority, ledger.next)
	for _, r := range []types.VerifiedRecord{signedTransfer(1, 0, 1), signedTransfer(1, 5, 1), signedTransfer(2, 0, 1), signedTransfer(2, 9, 1), signedTransfer(3, 0, 1)} {
		wantError(t, p.Add(r, 1), "")
	}
	ledger[testKey(1)], ledger[testKey(2)] = 5, 1<<50
	p.Resync(9)
	wantReady(t, p, signedTransfer(3, 0, 1), signedTransfer(1, 5, 1))
	wantQueued(t, p)
	wantDropped(t, p, signedTransfer(2, 9, 1), "its nonce was used in a block that this node does not have")
}

// The order of a map would make a run of the simulator depend on more than its seed.
func TestResyncIsDeterministic(t *testing.T) {
	ledger := ledgerNonces{}
	p := New(authority, ledger.next)

	var queued []types.VerifiedRecord
	for signer := 1; signer <= 50; signer++ {
		queued = append(queued, signedTransfer(signer, 1, 1))
		wantError(t, p.Add(queued[signer-1], 1), "")
		ledger[testKey(signer)] = 1
	}

	p.Resync(9)
	wantReady(t, p, queued...)
}

// Of two records of a signer with the same nonce, the first one stays.
func TestConflictingRecords(t *testing.T) {
	e1, e2, l := entryRecord(1, 3, 70, 1), entryRecord(1, 3, 80, 2), leaveRecord(1, 3, 1)
	waits := func(r types.VerifiedRecord) string {
		return "nonce is 3: the pool has another record of this signer with this nonce, " + recordIDs(r)[0].String()
	}
	for _, c := range []struct {
		name         string
		first, later types.VerifiedRecord
		want         string
		stays        types.VerifiedRecord
	}{
		{"a newer entry", e1, e2, waits(e1), e1},
		{"an older entry", e2, e1, waits(e2), e2},
		{"a leave after an entry", e2, l, waits(e2), e2},
		{"an entry after a leave", l, e2, waits(l), l},
		{"a second leave", l, leaveRecord(1, 3, 9), waits(l), l},
		{"a payment", e1, signedTransfer(1, 3, 1), waits(e1), e1},
		{"an entry after a payment", signedTransfer(1, 3, 1), e1, waits(signedTransfer(1, 3, 1)), signedTransfer(1, 3, 1)},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := New(authority, ledgerNonces{testKey(1): 3}.next)
			for _, r := range []types.VerifiedRecord{unsignedTransfer(1), c.first, unsignedTransfer(2)} {
				wantError(t, p.Add(r, 7), "")
			}
			wantError(t, p.Add(c.later, 8), c.want)
			wantReady(t, p, unsignedTransfer(1), c.stays, unsignedTransfer(2))
			want := Stats{Size: 3, Bytes: 2*len(unsignedTransfer(1).Record().Raw()) + len(c.stays.Record().Raw()), Oldest: 7, Newest: 7}
			if c.stays.Record().Type != types.Transfer {
				want.Guests = 1
			}
			if s := p.Stats(); s != want {
				t.Errorf("the statistics are %+v, want %+v", s, want)
			}
			p.Drop(recordIDs(c.stays)[0], "")
			if p.NextNonce(testKey(1), 3) != 3 || p.Stats().Guests != 0 {
				t.Error("the record that stayed cannot be dropped")
			}
		})
	}
}

func TestAddAll(t *testing.T) {
	p := newPool()
	old, e1, e2, gap := unsignedTransfer(1), entryRecord(1, 0, 70, 1), entryRecord(4, 0, 80, 2), signedTransfer(2, 1, 1)
	p.Add(old, 1)
	p.Add(e1, 1)
	p.Add(gap, 1)
	<-p.Changed()
	before := p.Stats()
	fresh, err := p.AddAll([]types.VerifiedRecord{unsignedTransfer(2), e2, signedTransfer(2, 0, 1), signedTransfer(2, 0, 2)}, 2)
	wantError(t, err, "pool[3].nonce is 0: the pool has another record of this signer with this nonce, "+recordIDs(signedTransfer(2, 0, 1))[0].String())
	var place *types.RecordError
	var refusal *types.FieldError
	if fresh != nil || !errors.As(err, &place) || place.Index != 3 || !errors.As(err, &refusal) {
		t.Errorf("the refused batch gives %v and %#v", fresh, err)
	}
	wantReady(t, p, old, e1)
	wantQueued(t, p, gap)
	if s := p.Stats(); s != before {
		t.Errorf("a refused batch left %+v, want %+v", s, before)
	}
	select {
	case <-p.Changed():
		t.Error("a refused batch is reported as a change")
	default:
	}
	fresh, err = p.AddAll([]types.VerifiedRecord{unsignedTransfer(2), old, e2, unsignedTransfer(2), signedTransfer(3, 1, 1), signedTransfer(3, 0, 1), signedTransfer(2, 0, 1)}, 2)
	wantError(t, err, "")
	if !slices.Equal(recordIDs(fresh...), recordIDs(unsignedTransfer(2), e2, signedTransfer(3, 1, 1), signedTransfer(3, 0, 1), signedTransfer(2, 0, 1))) {
		t.Errorf("new are %v", recordIDs(fresh...))
	}
	wantReady(t, p, old, e1, unsignedTransfer(2), e2, signedTransfer(3, 0, 1), signedTransfer(3, 1, 1), signedTransfer(2, 0, 1), gap)
	<-p.Changed()
	if fresh, err := p.AddAll([]types.VerifiedRecord{old}, 3); err != nil || len(fresh) != 0 {
		t.Errorf("a batch sent twice gives %v, %v", fresh, err)
	}
}

func TestDropRequeuesLaterNonces(t *testing.T) {
	p := newPool()
	const n = maxRequeued + 2
	for nonce := range n + 1 {
		wantError(t, p.Add(signedTransfer(1, nonce, 1), 1), "")
	}
	p.Drop(recordIDs(signedTransfer(1, 0, 1))[0], "amount is 1: the sender has 0")
	wantDropped(t, p, signedTransfer(1, 0, 1), "amount is 1: the sender has 0")
	if s := p.Stats(); s.Size != 0 || s.Queued != maxRequeued {
		t.Errorf("behind a dropped record the statistics are %+v, want %d queued", s, maxRequeued)
	}
	wantDropped(t, p, signedTransfer(1, n, 1), "the record of its signer with nonce 0 was dropped")
	wantError(t, p.Add(signedTransfer(1, 0, 2), 1), "") // a replacement
	if s := p.Stats(); s.Size != maxRequeued+1 || s.Queued != 0 || p.DroppedTotal() != 3 {
		t.Errorf("with a replacement the statistics are %+v, and %d are dropped", s, p.DroppedTotal())
	}
	p.Drop(recordIDs(signedTransfer(1, 50, 1))[0], "")
	if got := p.NextNonce(testKey(1), 0); got != 50 {
		t.Errorf("the next nonce is %d, want 50", got)
	}
}

func TestExpire(t *testing.T) {
	p := newPool()
	for _, r := range []types.VerifiedRecord{signedTransfer(1, 0, 1), signedTransfer(1, 2, 1), unsignedTransfer(1)} {
		wantError(t, p.Add(r, 10), "")
	}
	p.Add(signedTransfer(3, 7, 1), 11)
	p.Expire(10)
	wantQueued(t, p, signedTransfer(1, 2, 1), signedTransfer(3, 7, 1))
	p.Expire(11)
	wantQueued(t, p, signedTransfer(3, 7, 1))
	wantReady(t, p, signedTransfer(1, 0, 1), unsignedTransfer(1))
	wantDropped(t, p, signedTransfer(1, 2, 1), "no record with a lower nonce that it waits for came within 10m0s")
}

func TestChanged(t *testing.T) {
	p := newPool()
	notified := func() bool {
		select {
		case <-p.Changed():
			return true
		default:
			return false
		}
	}
	a, b := signedTransfer(1, 0, 1), unsignedTransfer(1)
	for _, c := range []struct {
		name string
		do   func()
		want bool
	}{
		{"nothing", func() {}, false},
		{"two added", func() { p.Add(a, 1); p.Add(b, 1) }, true},
		{"after that", func() {}, false},
		{"a duplicate", func() { p.Add(a, 1) }, false},
		{"a drop", func() { p.Drop(recordIDs(b)[0], "") }, true},
		{"a drop of nothing", func() { p.Drop(recordIDs(b)[0], "") }, false},
		{"a block", func() { p.Commit(newBlock(a), 1) }, true},
		{"a snapshot", func() { p.Resync(1) }, true},
	} {
		if c.do(); notified() != c.want {
			t.Errorf("%s: a change is reported: %v, want %v", c.name, !c.want, c.want)
		}
	}
}

// TestReadyDuringChanges removes records during an iteration.
func TestReadyDuringChanges(t *testing.T) {
	p := newPool()
	const n = 2000
	all := make([]types.VerifiedRecord, n)
	for i := range all {
		all[i] = unsignedTransfer(uint64(i + 1))
		p.Add(all[i], 1)
	}
	const batchEnd = 4 + 16 + 64 + 256 // the last record of what the iterator reads at a time
	var seen int
	for range p.Ready() {
		if seen++; seen == batchEnd {
			p.Commit(newBlock(append(slices.Clone(all[:600]), all[700:1000]...)...), 1)
		}
	}
	if want := batchEnd + 100 + 1000; seen != want {
		t.Errorf("%d records are seen, want %d", seen, want)
	}
	for range p.Ready() {
		break // stopping early is allowed
	}
}

// Iterators continue correctly if a record moves to the other list.
func TestReadyDuringRequeue(t *testing.T) {
	p := newPool()
	p.Add(signedTransfer(2, 1, 1), 1) // queued
	for nonce := range 3 {
		p.Add(signedTransfer(1, nonce, 1), 1)
	}
	p.Add(unsignedTransfer(1), 1)
	seen, at := p.nextBatch(&p.ready, nil, make([]types.VerifiedRecord, 0, 2))
	p.Drop(recordIDs(signedTransfer(1, 0, 1))[0], "")
	rest, _ := p.nextBatch(&p.ready, at, make([]types.VerifiedRecord, 0, 9))
	if got, want := recordIDs(append(seen, rest...)...), recordIDs(signedTransfer(1, 0, 1), signedTransfer(1, 1, 1), unsignedTransfer(1)); !slices.Equal(got, want) {
		t.Errorf("seen are %v, want %v", got, want)
	}
}

func TestRecordLimits(t *testing.T) {
	p := newPool()
	for i := range MaxPerSigner {
		wantError(t, p.Add(signedTransfer(1, i, 1), 1), "")
	}
	wantError(t, p.Add(signedTransfer(1, MaxPerSigner, 1), 1), ErrSignerFull.Error())
	wantError(t, p.Add(signedTransfer(2, 0, 1), 1), "")
	for i := range uint64(MaxUnsigned) {
		wantError(t, p.Add(unsignedTransfer(i+1), 1), "")
	}
	wantError(t, p.Add(unsignedTransfer(MaxUnsigned+1), 1), ErrUnsignedFull.Error())
	p.Drop(recordIDs(unsignedTransfer(1))[0], "")
	if _, err := p.AddAll([]types.VerifiedRecord{unsignedTransfer(MaxUnsigned + 1), unsignedTransfer(MaxUnsigned + 2)}, 1); !errors.Is(err, ErrUnsignedFull) {
		t.Errorf("two unsigned records with room for one: %v", err)
	}
	wantError(t, p.Add(unsignedTransfer(MaxUnsigned+1), 1), "")
	for i := 0; p.Stats().Size < MaxRecords; i++ {
		if err := p.Add(signedTransfer(100+i/MaxPerSigner, i%MaxPerSigner, 1), 1); err != nil {
			t.Fatalf("with %d of %d records: %v", p.Stats().Size, MaxRecords, err)
		}
	}
	wantError(t, p.Add(signedTransfer(3, 0, 1), 1), ErrFull.Error())
	wantError(t, p.Add(signedTransfer(2, 0, 1), 1), ErrDuplicate.Error())
	for i := range ReservedForAuthority { // the authority's room
		wantError(t, p.Add(stakeRecord(uint64(i), 1), 1), "")
	}
	wantError(t, p.Add(stakeRecord(ReservedForAuthority, 1), 1), ErrFull.Error())
	p.Commit(newBlock(stakeRecord(0, 1)), 1)
	wantError(t, p.Add(stakeRecord(ReservedForAuthority, 1), 1), "")
	wantError(t, p.Add(signedTransfer(3, 0, 1), 1), ErrFull.Error())
}

func TestByteLimit(t *testing.T) {
	p := newPool()
	p.ready.bytes = MaxBytes - len(unsignedTransfer(1).Record().Raw()) // no record is large enough to reach it before the count
	wantError(t, p.Add(unsignedTransfer(1), 1), "")
	wantError(t, p.Add(unsignedTransfer(2), 1), ErrFull.Error())
	wantError(t, p.Add(stakeRecord(0, 1), 1), "")
}

// Records with a nonce gap have a separate limit. Above it, the oldest are dropped.
func TestQueueLimit(t *testing.T) {
	p := newPool()
	for who := range 11 {
		for nonce := range MaxQueued / 10 {
			if err := p.Add(signedTransfer(who, nonce+1, 1), 1); err != nil {
				t.Fatal(err)
			}
		}
	}
	s := p.Stats()
	if s.Size != 0 || s.Queued > MaxQueued || p.queued.bytes > MaxQueuedBytes {
		t.Errorf("the statistics are %+v: at most %d may be queued", s, MaxQueued)
	}
	if s.Queued < MaxQueued*3/4 {
		t.Errorf("%d records are queued: there is room for about %d", s.Queued, MaxQueued)
	}
	wantDropped(t, p, signedTransfer(0, 1, 1), "a lower nonce of its signer is missing, and newer records that wait for one took its place")
	if !p.Has(recordIDs(signedTransfer(10, 1, 1))[0]) {
		t.Error("a new record with a gap was dropped instead of the oldest")
	}
	for i := range MaxRecords {
		if err := p.Add(signedTransfer(100+i/MaxPerSigner, i%MaxPerSigner, 1), 1); err != nil {
			t.Fatalf("with a full queue, record %d: %v", i, err)
		}
	}
}

func TestDropReason(t *testing.T) {
	p := newPool()
	id := func(i int) types.Hash { return types.Hash{byte(i), byte(i >> 8), 1} }
	if _, ok := p.DropReason(id(0)); ok {
		t.Error("a reason is known before any record was dropped")
	}
	for i := range MaxDropped {
		p.dropped.add(id(i), errors.New("first"))
	}
	p.dropped.add(id(0), errors.New("second"))
	if reason, ok := p.DropReason(id(0)); !ok || reason != "second" {
		t.Errorf("the reason is %q, want the last one", reason)
	}
	p.dropped.add(id(MaxDropped), errors.New("third"))
	p.dropped.add(id(MaxDropped+1), errors.New("third"))
	for i, want := range map[int]bool{0: false, 1: false, 2: true, MaxDropped: true} {
		if _, ok := p.DropReason(id(i)); ok != want {
			t.Errorf("the reason of record %d is known: %v, want %v", i, ok, want)
		}
	}
	if len(p.dropped.reasons) != MaxDropped {
		t.Errorf("%d reasons are remembered, want %d", len(p.dropped.reasons), MaxDropped)
	}
}
