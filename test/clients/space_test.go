package clients_test

import (
	"strings"
	"time"

	"github.com/posnet/posnet/internal/testkits/inprocess"
)

// Concurrent calls share a connection, which a client may close after the first refusal.
func nodesWithoutSpace(f *fixture) {
	f.network = inprocess.Start(f.T, newDesign(f.T, 2), 0)

	addresses := []string{f.address()}
	if f.client != command {
		addresses = append(addresses, f.network.Nodes[1].Addresses().API)
	}

	for _, size := range []uint64{inprocess.SizeWithoutRecords, inprocess.SizeWithoutBlocks} {
		inprocess.LimitStorage(size, f.network.Nodes...)

		for _, r := range []request{f.transfer(1).times(4), f.mint(1).times(4)} {
			f.withShortTimeout(func(timeout time.Duration) bool {
				isOpen := f.call(opening(timeout, addresses...))[0].State == opened
				if !isOpen && f.client != command { // its query fails at a node that is not ready
					return false
				}

				for _, got := range f.call(r) {
					if !strings.Contains(got.Text, "storage.size") {
						f.Logf("%s with %d bytes, after %v: %s", r.Op, size, timeout, got.Text)
						return false
					}
				}
				return true
			})
		}
	}
}
