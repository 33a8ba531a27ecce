package loadgen

import (
	"fmt"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
)

func (g *Generator) currentHeight() uint64 {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.height
}

// onBlock checks that each record of the generator's accounts is the one in flight.
func (g *Generator) onBlock(b *message.Block) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if b.Index <= g.height {
		return // known from another node
	}
	if b.Index != g.height+1 {
		g.fail(fmt.Errorf("block %d follows block %d: a node left out blocks", b.Index, g.height))
		return
	}
	g.height = b.Index
	now, committed := time.Now(), 0
	for _, item := range b.Items {
		a := g.accounts[item.Record.Sender]
		if a == nil {
			continue
		}
		t := a.commit(item.Record)
		if t == nil {
			g.fail(fmt.Errorf("block %d has the record with nonce %d of account %s, which is not the next one in flight: it was committed twice or out of order", b.Index, item.Record.Nonce, a.address))
			return
		}
		committed++
		g.stats.addRecord(t, now)
	}
	g.stats.InFlight -= committed
	g.stats.addBlock(now, committed)
	g.checkDone()
}
