package p2p

import (
	"strconv"
	"testing"
)

func TestPayloadIsDecodedOnce(t *testing.T) {
	payload := &Payload{Bytes: []byte("7")}
	calls := 0
	decode := func(raw []byte) (int, error) {
		calls++
		return strconv.Atoi(string(raw))
	}

	for receiver := range 2 {
		if got, err := Decode(payload, decode); got != 7 || err != nil {
			t.Errorf("receiver %d: got %d, %v", receiver, got, err)
		}
	}
	if got, ok := payload.Decoded(); got != 7 || !ok || calls != 1 {
		t.Errorf("after %d calls, the payload has %v, %t", calls, got, ok)
	}
}

func TestEachReceiverRejectsInvalidPayload(t *testing.T) {
	payload := &Payload{Bytes: []byte("seven")}
	decode := func(raw []byte) (int, error) { return strconv.Atoi(string(raw)) }

	for receiver := range 2 {
		if got, err := Decode(payload, decode); err == nil {
			t.Errorf("receiver %d accepts it as %d", receiver, got)
		}
	}
	if got, ok := payload.Decoded(); ok {
		t.Errorf("the payload has the value %v", got)
	}
}
