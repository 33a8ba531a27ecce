package faults

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// fileFixture is the node alice, whose file has a delay of 2s for ten seconds, and one of 1s for an hour.
type fileFixture struct {
	*testing.T
	dir      string
	file     faultfile.File
	injector *Injector
	mesh     *fakeMesh
	source   p2p.FaultSource
}

func testWithFile(t *testing.T, isBinding bool, test func(*fileFixture)) {
	delay := func(by, lasts time.Duration) faultfile.Fault {
		notice := message.FaultNotice{Fault: "delay " + by.String(), Until: message.Timestamp(types.TimeOf(time.Now().Add(lasts)))}
		return faultfile.Fault{Notice: notice, Delay: faultfile.Routes{{}}, DelayBy: by}
	}

	synctest.Test(t, func(t *testing.T) {
		f := &fileFixture{T: t, dir: t.TempDir(), file: faultfile.File{Test: "live", Binding: isBinding}}
		f.file.Faults = []faultfile.Fault{delay(2*time.Second, 10*time.Second), delay(time.Second, time.Hour)}
		f.write(f.file.Encode(network))

		f.injector, f.mesh = newInjector()
		defer f.injector.Close()
		f.source = f.injector.FollowFile(f.dir, "alice")

		test(f)
	})
}

func (f *fileFixture) write(data []byte) {
	if err := os.WriteFile(filepath.Join(f.dir, faultfile.Name), data, 0o600); err != nil {
		f.Fatal(err)
	}
}

func (f *fileFixture) wantDelayAfter(wait, want time.Duration) {
	f.Helper()
	time.Sleep(wait)
	synctest.Wait()
	f.source.BeforeWrite()

	f.injector.mu.Lock()
	defer f.injector.mu.Unlock()

	known, added := f.mesh.faults[testKey("bob").Public()].Delay, f.source.OfNewPeer("eve").Delay
	if known != want || added != want {
		f.Fatalf("the delay is %v, and %v for a new peer, want %v", known, added, want)
	}
}

func TestBindingFileNeedsNoOrders(t *testing.T) {
	testWithFile(t, true, func(f *fileFixture) {
		f.wantDelayAfter(0, 2*time.Second)
		f.wantDelayAfter(10*time.Second-1, 2*time.Second)
		f.wantDelayAfter(1, time.Second)
		f.wantDelayAfter(time.Minute, time.Second)

		f.injector.order(f.T, message.Faults{})
		f.write([]byte("{"))
		f.wantDelayAfter(checkInterval, time.Second)

		f.write(f.file.Encode(types.Hash{1}))
		f.wantDelayAfter(checkInterval, 0)
		f.write(f.file.Encode(network))
		f.wantDelayAfter(checkInterval, time.Second)
	})
}

func TestFileLapsesWithoutOrders(t *testing.T) {
	testWithFile(t, false, func(f *fileFixture) {
		f.wantDelayAfter(20*time.Second, time.Second)

		// The order is late, and names a peer that the node does not know yet.
		f.injector.order(f.T, f.file.Order("alice", []string{"bob", "eve"}))
		f.wantDelayAfter(message.MaxFaultDuration-1, time.Second)
		f.wantDelayAfter(1, 0)
		f.wantDelayAfter(time.Minute, 0)
	})
}

func TestOrderOverridesOutdatedFile(t *testing.T) {
	testWithFile(t, false, func(f *fileFixture) {
		f.injector.order(f.T, message.Faults{})
		f.wantDelayAfter(0, 0)
		f.wantDelayAfter(2*checkInterval, 0)
	})
}

func TestFrozenTimeDoesNotCount(t *testing.T) {
	testWithFile(t, false, func(f *fileFixture) {
		f.injector.timer.Stop()
		f.wantDelayAfter(time.Minute, time.Second)
		f.wantDelayAfter(message.MaxFaultDuration, 0)
	})
}
