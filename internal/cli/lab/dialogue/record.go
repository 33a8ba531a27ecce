package dialogue

import (
	"fmt"
	"strconv"

	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

// Record is a transfer.
type Record struct {
	Sender, Receiver string
	Amount           int
}

// String returns the record in JSON.
func (r Record) String() string {
	return fmt.Sprintf(`{"sender":%q,"receiver":%q,"amount":%d}`, r.Sender, r.Receiver, r.Amount)
}

// Item is a record as a server shows it. The lab does not prescribe the types of all fields.
type Item map[string]any

func (item Item) hasAmount(amount int) bool {
	shown, _ := item["amount"].(float64)
	if text, ok := item["amount"].(string); ok { // decimal types are often encoded as strings
		shown, _ = strconv.ParseFloat(text, 64)
	}
	return shown == float64(amount)
}

// Likeness is greater the more of the record an item shows. It lets a check recognize a record with a wrong field.
func (r Record) Likeness(item Item) int {
	likeness := 0
	for _, value := range item {
		if value == r.Receiver { // under any name
			likeness += 2
			break
		}
	}

	for _, isEqual := range []bool{item["sender"] == r.Sender, item["receiver"] == r.Receiver, item.hasAmount(r.Amount)} {
		if isEqual {
			likeness++
		}
	}
	return likeness
}

// Compare returns how an item differs from the record, or which field it lacks; empty: it is complete.
func (r Record) Compare(item Item) phrase.Text {
	_, hasHash := item["prev_hash"]

	switch {
	case item["sender"] != r.Sender:
		return phrase.Of("%q is %s, expected %v", "sender", Describe(item["sender"]), r.Sender)
	case item["receiver"] != r.Receiver:
		return phrase.Of("%q is %s, expected %v", "receiver", Describe(item["receiver"]), r.Receiver)
	case !item.hasAmount(r.Amount):
		return phrase.Of("%q is %s, expected %v", "amount", Describe(item["amount"]), r.Amount)
	case item["t"] == nil:
		return phrase.Of(`"t" is missing or null`)
	case !hasHash:
		return phrase.Of(`"prev_hash" is missing`)
	}
	return phrase.Text{}
}
