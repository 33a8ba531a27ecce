package quota_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/internal/quota"
)

// recordingQuota takes shares and records which were revoked.
type recordingQuota struct {
	*quota.Quota
	revoked []string
}

func (h *recordingQuota) take(name, address string) *quota.Share {
	return h.Take(address, 1, func() { h.revoked = append(h.revoked, name) })
}

func (h *recordingQuota) expectRevoked(t *testing.T, names ...string) {
	t.Helper()
	if !slices.Equal(h.revoked, names) {
		t.Errorf("revoked %v, want %v", h.revoked, names)
	}
	h.revoked = nil
}

const idleTimeout = 10 * time.Second

func TestLongestIdleOfLargestHolderIsRevoked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &recordingQuota{Quota: quota.New(4, idleTimeout)}
		h.take("small", "10.0.0.1:1")
		time.Sleep(time.Second)
		first := h.take("first", "10.0.0.2:1")
		time.Sleep(time.Second)
		h.take("second", "10.0.0.2:2")
		h.take("third", "10.0.0.2:3")
		time.Sleep(time.Second)
		first.Use()
		if h.take("new", "10.0.0.3:1") == nil {
			t.Fatal("no share although one address holds three of four")
		}
		if len(h.revoked) != 1 || h.revoked[0] == "small" || h.revoked[0] == "first" {
			t.Errorf("revoked %v", h.revoked)
		}
	})
}

// The client with the most shares cannot displace others, or its own shares that are in use.
func TestLargestHolderEvictsOnlyItsIdleShares(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &recordingQuota{Quota: quota.New(3, idleTimeout)}
		h.take("other", "10.0.0.1:1")
		h.take("a", "10.0.0.2:1")
		b := h.take("b", "10.0.0.2:2")
		if h.take("c", "10.0.0.2:3") != nil {
			t.Error("a share although all are in use")
		}
		h.expectRevoked(t)
		time.Sleep(idleTimeout)
		b.Use()
		if h.take("c", "10.0.0.2:3") == nil {
			t.Error("no share although one is idle")
		}
		h.expectRevoked(t, "a")
	})
}

func TestPinnedShareIsNotRevoked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &recordingQuota{Quota: quota.New(2, idleTimeout)}
		h.take("pinned", "10.0.0.2:1").Pin()
		h.take("idle", "10.0.0.2:2")
		time.Sleep(2 * idleTimeout)
		if h.take("new", "10.0.0.1:1") == nil {
			t.Error("no share")
		}
		h.expectRevoked(t, "idle")
		if h.take("newer", "10.0.0.3:1") != nil {
			t.Error("a share although the others are pinned or in use")
		}
	})
}

func TestWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &recordingQuota{Quota: quota.New(2, idleTimeout)}
		a, b := h.take("a", "10.0.0.2:1"), h.take("b", "10.0.0.2:2")
		wait := func(timeout time.Duration) (*quota.Share, time.Duration) {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			began := time.Now()
			share := h.Wait(ctx, "10.0.0.1:1", 1, func() {})
			return share, time.Since(began)
		}

		time.AfterFunc(time.Second, a.Release)
		share, took := wait(time.Minute)
		if share == nil || took.Round(time.Second/10) != time.Second {
			t.Errorf("got %v after %v, want the share released after 1 s", share, took)
		}
		share.Release()
		share.Release() // has no effect

		a = h.take("a", "10.0.0.2:1")
		if share, took = wait(2 * time.Second); share == nil || took != 2*time.Second {
			t.Errorf("got %v after %v, want a share in use, revoked after 2 s", share, took)
		}
		h.expectRevoked(t, "b")
		share.Release()
		b.Release() // was revoked: has no effect

		h.take("b", "10.0.0.2:2")
		time.Sleep(idleTimeout / 2)
		a.Use()
		if share, took = wait(time.Minute); share == nil || took > idleTimeout {
			t.Errorf("got %v after %v, want an idle share, revoked within %v", share, took, idleTimeout)
		}
		h.expectRevoked(t, "b")
		if h.take("c", "10.0.0.2:3") != nil {
			t.Error("more shares than the quota has")
		}
	})
}

// Clients can choose any address within an IPv6 /64 network.
func TestOrigin(t *testing.T) {
	for _, test := range []struct {
		holder, client string
		revoked        bool
	}{
		{"[2001:db8::1]:1", "[2001:db8::2]:1", false},
		{"[2001:db8::1]:1", "[2001:db8:0:1::1]:1", true},
		{"10.0.0.1:1", "[::ffff:10.0.0.1]:1", false},
		{"10.0.0.1:1", "10.0.0.2:1", true},
		{"pipe", "bufconn", false},
	} {
		h := &recordingQuota{Quota: quota.New(2, idleTimeout)}
		h.take("a", test.holder)
		h.take("b", test.holder)
		if got := h.take("c", test.client) != nil; got != test.revoked {
			t.Errorf("%s displaces %s: %v, want %v", test.client, test.holder, got, test.revoked)
		}
	}
}
