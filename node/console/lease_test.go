package console_test

import (
	"errors"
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
