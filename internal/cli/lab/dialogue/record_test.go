package dialogue

import "testing"

var payment = Record{Sender: "a", Receiver: "b", Amount: 5}

func TestCompareRequiresAllFiveFields(t *testing.T) {
	const absent = "absent"

	for _, test := range []struct {
		field string
		value any
		want  string
	}{
		{"note", "further fields are allowed", ""},
		{"amount", "5.00", ""},
		{"t", "12:00", ""},
		{"prev_hash", "ab", ""},
		{"sender", "b", `"sender" is the string "b", expected a`},
		{"receiver", absent, `"receiver" is missing or null, expected b`},
		{"amount", 5.5, `"amount" is 5.5, expected 5`},
		{"amount", "five", `"amount" is the string "five", expected 5`},
		{"t", nil, `"t" is missing or null`},
		{"prev_hash", absent, `"prev_hash" is missing`},
	} {
		item := Item{"sender": "a", "receiver": "b", "amount": 5.0, "t": 1.0, "prev_hash": nil}
		item[test.field] = test.value
		if test.value == absent {
			delete(item, test.field)
		}

		if got := payment.Compare(item).String(); got != test.want {
			t.Errorf("%v: got %q, want %q", item, got, test.want)
		}
	}
}

func TestLikenessGrowsWithWhatAnItemShows(t *testing.T) {
	ascending := []Item{
		{"sender": "x", "receiver": "y", "amount": 6.0},
		{"amount": 5.0},
		{"to": "b", "payee": "b"}, // the receiver counts under any name, but only once
		{"to": "b", "sender": "a"},
		{"receiver": "b", "sender": "a"},
		{"receiver": "b", "sender": "a", "amount": 5.0},
	}

	if got := payment.Likeness(ascending[0]); got != 0 {
		t.Errorf("another record has the likeness %d", got)
	}
	for i, item := range ascending[1:] {
		if payment.Likeness(item) <= payment.Likeness(ascending[i]) {
			t.Errorf("%v does not match the record better than %v", item, ascending[i])
		}
	}
}
