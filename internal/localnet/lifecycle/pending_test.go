package lifecycle

import (
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
)

func TestRecordsLostByRestart(t *testing.T) {
	for peers, want := range map[int]int{0: 5, 1: 0} {
		if got := RecordsLostByRestart(message.Status{Peers: peers, PoolSize: 3, PoolQueued: 2}); got != want {
			t.Errorf("with %d peers: got %d", peers, got)
		}
	}
}
