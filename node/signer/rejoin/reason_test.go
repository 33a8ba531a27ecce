package rejoin

import (
	"fmt"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/parttest"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
)

// A further peer reports each second, but never a validator, so that the suspension lasts.
func TestWarnsOnlyOncePeersStopArriving(t *testing.T) {
	refused, pending := p2p.PeerInfo{LastError: "connection refused"}, p2p.PeerInfo{}

	for name, c := range map[string]struct {
		arrivals, absent int
		absentPeer       p2p.PeerInfo
		warnsAt          int
	}{
		"no peer runs":                             {0, 3, refused, 10},
		"some peers are missing":                   {3, 3, refused, 10},
		"the dials of a small network are pending": {0, 3, pending, 10},
		"no peer of a large network runs":          {0, 99, refused, 10},
		"a fault separates a large network":        {0, 99, p2p.PeerInfo{Disconnected: true}, 10},
		"a large network is slow, and then stuck":  {40, 99, refused, 47},
		"the dials of a large network are pending": {0, 99, pending, 28},
	} {
		parttest.Run(t, func(t *testing.T, n *parttest.Node) {
			g := startGuard(n, nil)
			g.Mesh = func() []p2p.PeerInfo { return slices.Repeat([]p2p.PeerInfo{c.absentPeer}, c.absent) }

			second := 0
			for ; n.Logged("voting is suspended") == 0 && second < 100; second++ {
				if second < c.arrivals {
					n.Peers.Report(parttest.Key(fmt.Sprint("peer-", second)), &peers.Status{})
				}
				if tick(t, n, g, 1); g.Reason() == "" {
					t.Fatalf("%s: the status has no reason", name)
				}
			}

			if second != c.warnsAt {
				t.Errorf("%s: the first warning came after %d s, want %d", name, second, c.warnsAt)
			}
		})
	}
}
