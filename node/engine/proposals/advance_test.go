package proposals

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/parttest"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/engine/duties"
	"github.com/posnet/posnet/node/types"
)

func TestProposerMayLearnOfAnAdvanceFirst(t *testing.T) {
	for ahead, isRejected := range map[string]bool{"1h": false, "59m": true} {
		parttest.Run(t, func(t *testing.T, n *parttest.Node) {
			dir := t.TempDir()
			offset, err := clockfile.Open(dir)
			n.Must(err)

			var reason error
			b := New(Config{
				Chain: n.Chain, Pool: n.Pool, Verifier: n.Verifier, Admission: n.Admission, System: duties.None(duties.Config{}),
				Peers: n.Peers, Links: n, Line: n.Line, Clock: n.Clock, Offset: offset, Logger: n.Logger, Step: n.Step, Enqueue: n.Enqueue,
				OnRejected: func(_ *types.Proposal, err error) { reason = err },
			})
			n.Must(os.WriteFile(filepath.Join(dir, clockfile.Name), []byte(`{"ahead": "`+ahead+`"}`), 0o600))

			block := n.Forged.Add(n.Forged.Transfer("anna", "ben", 1))
			p := &types.Proposal{Height: 1, Header: block.Header, RecordIDs: block.IDs(), Validator: block.Header.Proposer}
			p.Header.Time = types.TimeOf(n.Clock.Now().Add(time.Hour))
			n.Peers.Connect(p.Validator)

			if b.Check(p, false); (reason != nil) != isRejected {
				t.Errorf("after an advance of %s, a block that is an hour ahead gives %v", ahead, reason)
			}
		})
	}
}
