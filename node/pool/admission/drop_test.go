package admission

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/pool"
)

func TestExpire(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		signed, gap, unsigned := f.transfer("alice", 1, 0), f.transfer("bob", 1, 1), mint(1)
		if err := f.submit(signed, gap, unsigned); err != nil {
			t.Fatal(err)
		}
		time.Sleep(pool.QueueTimeout + 1)
		f.Expire()
		if f.Pool.Has(gap.ID()) || !f.Pool.Has(unsigned.ID()) {
			t.Error("the record with a nonce gap alone must expire")
		}
		time.Sleep(ledger.UnsignedMaxAge)
		f.Expire()
		reason, _ := f.Pool.DropReason(unsigned.ID())
		if !f.Pool.Has(signed.ID()) || !strings.Contains(reason, "expire after 2h0m0s") {
			t.Errorf("the unsigned record alone must expire: %q", reason)
		}
	})
}
