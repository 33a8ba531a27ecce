package evidence

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/parttest"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/node/types"
)

func TestConflictingVotesAreStoredAndRelayedOnce(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		relayed, stored := 0, 0
		config := Config{
			Chain: n.Chain, Store: n.Data.Store, Logger: n.Logger, Enqueue: n.Enqueue, Fail: n.Must,
			Broadcast: func(types.SignedMessage) { relayed++ },
			OnStored:  func(types.PublicKey) { stored++ },
		}
		c, err := Open(config)
		n.Must(err)
		c.StartHeight(time.Time{}, 0)

		forged := n.Vote("dave", types.Prevote, 1, types.Hash{3})
		forged.Block = types.Hash{4}
		c.Observe(n.Vote("dave", types.Prevote, 1, types.Hash{1}))
		c.Observe(forged)
		if stored != 0 {
			t.Fatal("a forged vote is evidence")
		}

		c.Observe(n.Vote("dave", types.Prevote, 1, types.Hash{2}))
		c.AddDoubleSign(n.Forged.DoubleSign("dave", 1).DoubleSign)
		if stored != 1 || relayed != 2 {
			t.Errorf("stored %d times, %d votes relayed", stored, relayed)
		}

		reopened, err := Open(config)
		n.Must(err)
		if list := reopened.DoubleSigns(); len(list) != 1 || list[0].Validator != parttest.Key("dave") {
			t.Errorf("after a restart: %+v", list)
		}
	})
}
