package dialogue

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/google/uuid"
)

// Record is a transfer. Each one has a new receiver, which identifies it in the pool and in blocks.
type Record struct {
	Sender, Receiver string
	Amount           int
}

// NewRecord returns a transfer to a new account.
func NewRecord(sender string, amount int) Record {
	return Record{Sender: sender, Receiver: uuid.NewString(), Amount: amount}
}

// String returns the record in JSON.
func (r Record) String() string {
	return fmt.Sprintf(`{"sender":%q,"receiver":%q,"amount":%d}`, r.Sender, r.Receiver, r.Amount)
}

// Find returns the item that shows the record, or nil.
func (r Record) Find(items []Item) Item {
	for _, item := range items {
		if item["receiver"] == r.Receiver {
			return item
		}
	}
	return nil
}

// CheckFields returns an error unless an item has the values of the record, and the fields that a server adds.
func (r Record) CheckFields(item Item) error {
	amount, _ := strconv.ParseFloat(fmt.Sprint(item["amount"]), 64) // decimal types are often encoded as strings
	_, hasHash := item["prev_hash"]

	switch {
	case item["sender"] != r.Sender:
		return fmt.Errorf(`"sender" is %s, expected %s`, describe(item["sender"]), r.Sender)
	case amount != float64(r.Amount):
		return fmt.Errorf(`"amount" is %s, expected %d`, describe(item["amount"]), r.Amount)
	case item["t"] == nil:
		return errors.New(`"t" is missing or null`)
	case !hasHash:
		return errors.New(`"prev_hash" is missing`)
	}
	return nil
}
