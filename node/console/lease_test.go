package console_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/console"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const phone = "127.0.0.1:5000"

type leaseBackend struct {
	*fakeBackend
	repeated types.PublicKey
}

func (b *leaseBackend) RepeatReading(session types.PublicKey) { b.repeated = session }

// withLease runs a test with virtual time and one guest.
func withLease(t *testing.T, test func(*testing.T, *leaseBackend, *console.Guests, message.Guest)) {
	t.Helper()

	synctest.Test(t, func(t *testing.T) {
		backend := &leaseBackend{fakeBackend: newFakeBackend()}
		guests := console.NewGuests(backend, 0)

		guest, err := guests.Lease(t.Context(), phone, 100, 60)
		if err != nil || backend.repeated != guest.Session {
			t.Fatalf("got %+v, %v; the node repeats the reading of %s", guest, err, backend.repeated)
		}

		test(t, backend, guests, guest)
	})
}

func TestLeaseExpiresWithoutRenewal(t *testing.T) {
	withLease(t, func(t *testing.T, backend *leaseBackend, guests *console.Guests, guest message.Guest) {
		for range 3 {
			time.Sleep(4 * time.Minute)

			again, err := guests.Renew(t.Context(), guest.Token, 100, 61)
			if err != nil || again.Session != guest.Session || again.BPM != 61 {
				t.Fatalf("got %+v, %v", again, err)
			}
		}
		if _, err := guests.Renew(t.Context(), guest.Token, 1000, 61); err == nil {
			t.Error("the balance has changed")
		}

		time.Sleep(6 * time.Minute)

		_, err := guests.Renew(t.Context(), guest.Token, 100, 61)
		if errdefs.KindOf(err) != errdefs.NotFound || !backend.hasLeft(guest.Session) {
			t.Errorf("the guest is still there: %v", err)
		}
	})
}

func TestReleaseNeedsToken(t *testing.T) {
	withLease(t, func(t *testing.T, backend *leaseBackend, guests *console.Guests, guest message.Guest) {
		for _, token := range []string{"", guest.Session.String()} {
			if _, err := guests.Release(token); err == nil || backend.hasLeft(guest.Session) {
				t.Errorf("the token %q has ended the lease", token)
			}
		}

		if _, err := guests.Release(guest.Token); err != nil || !backend.hasLeft(guest.Session) {
			t.Errorf("the guest is still there: %v", err)
		}
	})
}

func TestLeasesAreLimited(t *testing.T) {
	withLease(t, func(t *testing.T, backend *leaseBackend, guests *console.Guests, _ message.Guest) {
		rush := func() (accepted int) {
			for range 50 {
				if _, err := guests.Lease(t.Context(), phone, 1, 60); err == nil {
					accepted++
				}
			}

			return accepted
		}

		backend.enter = func(_, _ uint64) error { return errors.New("not in sync") }
		if n := rush(); n != 0 {
			t.Errorf("%d rejected guests have a lease", n)
		}

		backend.enter = nil
		if n := 1 + rush(); n != 2*int(backend.limits.MaxGuests) {
			t.Errorf("there are %d leases", n)
		}
	})
}

func TestIdleLeaseIsEvicted(t *testing.T) {
	withLease(t, func(t *testing.T, backend *leaseBackend, guests *console.Guests, guest message.Guest) {
		backend.enter = func(_, _ uint64) error {
			synctest.Wait()
			if backend.hasLeft(guest.Session) {
				return nil
			}

			return errdefs.ResourceExhausted.Errorf("full")
		}

		if _, err := guests.Lease(t.Context(), phone, 1, 60); err == nil {
			t.Error("an active guest was evicted")
		}

		time.Sleep(2 * time.Minute)

		if _, err := guests.Lease(t.Context(), phone, 1, 60); err != nil {
			t.Errorf("an idle guest keeps its place: %v", err)
		}
	})
}

func TestRetryReturnsTheFirstLease(t *testing.T) {
	withLease(t, func(t *testing.T, _ *leaseBackend, guests *console.Guests, other message.Guest) {
		join := func(key string, balance uint64) message.Guest {
			guest, err := guests.LeaseOnce(t.Context(), key, phone, balance, 60)
			if err != nil {
				t.Fatal(err)
			}

			return guest
		}

		if join(other.Token, 1).Session == other.Session || join(other.Session.String(), 1).Session == other.Session {
			t.Error("a key has found the guest of another client")
		}
		time.Sleep(6 * time.Minute)

		first := join("key", 55)
		for range 3 {
			time.Sleep(4 * time.Minute)
			if again := join("key", 10); again != first {
				t.Fatalf("the retry got %+v, want %+v", again, first)
			}
		}

		time.Sleep(6 * time.Minute)
		if join("key", 55).Session == first.Session {
			t.Error("the key has outlasted its lease")
		}
	})
}

// A busy node lets both attempts wait before either has the key.
func TestAttemptsThatWaitTogetherAddOneGuest(t *testing.T) {
	withLease(t, func(t *testing.T, backend *leaseBackend, guests *console.Guests, _ message.Guest) {
		backend.enter = func(_, _ uint64) error { return context.Canceled }
		for start := time.Now(); time.Since(start) == 0; {
			_, _ = guests.Lease(t.Context(), phone, 1, 60)
		}
		backend.enter = func(_, _ uint64) error { return nil }

		var attempts sync.WaitGroup
		var got [2]message.Guest
		for i := range got {
			attempts.Go(func() { got[i], _ = guests.LeaseOnce(t.Context(), "key", phone, 1, 60) })
		}
		attempts.Wait()

		if got[0] != got[1] || got[0].Token == "" {
			t.Errorf("the attempts got %+v", got)
		}
	})
}

// The first attempt fails in the end, as one does whose connection has closed.
func TestConcurrentRetriesAddOneGuest(t *testing.T) {
	backend := &leaseBackend{fakeBackend: newFakeBackend()}
	guests := console.NewGuests(backend, 0)

	var entries atomic.Int32
	isWaiting, giveUp := make(chan struct{}), make(chan struct{})
	backend.enter = func(_, _ uint64) error {
		if entries.Add(1) > 1 {
			return nil
		}
		close(isWaiting)
		<-giveUp

		return context.Canceled
	}

	var attempts sync.WaitGroup
	attempts.Go(func() { _, _ = guests.LeaseOnce(t.Context(), "key", phone, 1, 60) })
	<-isWaiting

	retries := make([]message.Guest, 10)
	for i := range retries {
		attempts.Go(func() { retries[i], _ = guests.LeaseOnce(t.Context(), "key", phone, 1, 60) })
	}
	close(giveUp)
	attempts.Wait()

	if distinct := slices.Compact(retries); len(distinct) != 1 || distinct[0].Token == "" || entries.Load() != 2 {
		t.Errorf("after %d entries, the retries got %+v", entries.Load(), distinct)
	}
}
