package transfers

import "github.com/posnet/posnet/node/types"

// Recognizer tells the records of loads from other records, without the secret seeds of their generators.
//
// It knows an account of a load by the amount of its mint. So it also claims the mint of another client that requests
// exactly that amount, and transfers of one token between two such accounts.
type Recognizer struct {
	mintAmount uint64
	dataBytes  int
	funded     map[types.Account]bool
}

// NewRecognizer returns a Recognizer for a network whose faucet has a limit, and for a load with so much data in each transfer.
func NewRecognizer(faucetMax uint64, dataBytes int) *Recognizer {
	return &Recognizer{mintAmount: min(tokens, faucetMax), dataBytes: dataBytes, funded: map[types.Account]bool{}}
}

// Observe reports whether a load has sent a record. It needs all records since the start of the load, in their order.
func (c *Recognizer) Observe(r *types.Record) bool {
	if r.IsMint() && r.Amount == c.mintAmount && r.Receiver.Kind == types.Keyed {
		c.funded[r.Receiver] = true
		return true
	}

	isOneToken := r.Type == types.Transfer && r.Amount == 1 && len(r.Data) == c.dataBytes
	return isOneToken && c.funded[r.Sender] && c.funded[r.Receiver]
}
