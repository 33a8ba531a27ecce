package faults_test

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
)

// shop receives all payments.
const shop = "label:shop"

var shopAccount, _ = client.ParseAccount(shop)

func isPayment(item message.Item) bool { return item.Receiver == shopAccount }

// payment is the JSON output of send, mint and resolve.
type payment struct {
	ID, State, Pending string
	Height             uint64
}

// payments are the user's transfers on one chain. The first has the amount 1, the next 2, and so on. So a payment is
// recognized even if a command has signed it again.
type payments struct {
	t     *testing.T
	shell *shell
	all   []payment
}

func (p *payments) send(node nodeView, timeout time.Duration) output {
	amount := len(p.all) + 1

	return p.add(p.shell.try("posnet send --from dev%d --to %s %d --url %s --timeout %v -o json",
		amount%devAccounts, shop, amount, node.address, timeout))
}

func (p *payments) mint() {
	p.add(p.shell.try("posnet mint %s %d --timeout 1s -o json", shop, len(p.all)+1))
}

func (p *payments) add(out output) output {
	var result payment
	if out.stdout != "" {
		result = decode[payment](p.t, out)
	}
	if (out.exitCode == 0) != (result.State == "committed") {
		p.t.Errorf("the exit code contradicts the state: %v", out)
	}
	p.all = append(p.all, result)

	return out
}

// resolve asks for the result of the oldest payment that has none.
func (p *payments) resolve() {
	i := slices.IndexFunc(p.all, func(paid payment) bool { return paid.Pending != "" })
	if i < 0 {
		return
	}

	if out := p.shell.try("posnet resolve --timeout 1s -o json %s", p.all[i].Pending); out.stdout != "" {
		p.all[i] = decode[payment](p.t, out)
	}
}

// check compares the results with the chain: a payment is in the block that was reported, and in no other.
func (p *payments) check(h *history) {
	p.t.Helper()

	heights := map[uint64][]uint64{} // by amount
	for height := range h.height() + 1 {
		b, _ := h.block(height)
		for _, item := range filter(b.Items, isPayment) {
			heights[item.Amount] = append(heights[item.Amount], height)
		}
	}

	for i, paid := range p.all {
		found := heights[uint64(i+1)]
		isLost := paid.State == "committed" && !slices.Contains(found, paid.Height)

		if len(found) > 1 || isLost || paid.State == "dropped" && len(found) > 0 {
			p.t.Errorf("the payment of %d is %s at height %d, but it is in the blocks %v", i+1, paid.State, paid.Height, found)
		}
	}
}
