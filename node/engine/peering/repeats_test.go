package peering

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/parttest"
)

// Each letter of a history is one interval: nothing happens (.), a block (b), a new link (l) or a fault (f). The result has
// an S for each status that is sent at its end.
func TestWhichStatusesAreRepeated(t *testing.T) {
	for _, c := range []struct {
		seconds       int
		history, want string
	}{
		{1, "......", "SSSSSS"},
		{2, "......", "S.S.S."},
		{3, "......", "SSSSSS"},
		{4, "......", "SSSSSS"},
		{2, ".bb...", "SSS.S."},
		{2, ".l....", "SSS.S."},
		{2, ".fff....", "SSSSS.S."},
	} {
		parttest.Run(t, func(t *testing.T, n *parttest.Node) {
			var event rune
			x := &Exchange{
				Self: n.Self, Chain: n.Chain, Peers: n.Peers, Links: n,
				NewestSnapshot: func() uint64 { return 0 },
				IsSuspended:    func() bool { return false },
				HasFaults:      func() bool { return event == 'f' },
			}

			got := ""
			for _, event = range c.history {
				switch event {
				case 'b':
					n.Commit()
				case 'l':
					x.Greet(parttest.Key("bob"))
				}

				n.Sent = nil
				x.RepeatStatus(time.Duration(c.seconds) * time.Second)
				got += []string{".", "S"}[len(n.Sent)]
			}

			if got != c.want {
				t.Errorf("%q at an interval of %v: got %q, want %q", c.history, time.Duration(c.seconds)*time.Second, got, c.want)
			}
		})
	}
}
