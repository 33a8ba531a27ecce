package rpc_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// fakeFaults is a node that accepts each order of the authority and always issues the same challenge.
type fakeFaults struct{ current *message.FaultStatus }

var (
	testAuthority = seededKey(9)
	testChallenge = message.Challenge{Network: network, Challenge: types.SumHash([]byte("a challenge"))}
)

func (f *fakeFaults) Challenge() message.Challenge { return testChallenge }

func (f *fakeFaults) Apply(o *message.FaultOrder) (message.FaultStatus, error) {
	if !o.IsSignedBy(testAuthority.Public()) {
		return message.FaultStatus{}, message.Errorf(message.StatusForbidden, "The order is not signed by the network's authority, %s", testAuthority.Public().Short())
	}
	s := message.FaultStatus{Test: o.Test, SecondsLeft: int(o.Duration.Seconds()), Links: []message.LinkFault{}}
	for _, name := range o.Disconnect {
		s.Links = append(s.Links, message.LinkFault{Validator: name, Disconnected: true, Delay: o.Delay[name], Received: 1})
	}
	if f.current = &s; len(s.Links) == 0 {
		f.current = nil
	}
	return s, nil
}

func (f *fakeFaults) Status() *message.FaultStatus { return f.current }

func (f *fakeFaults) AcceptMining(*message.MiningOrder, uint64) error { return nil }

// TestFaultOrderInGoldenFile checks that the golden file has the orders that the Go client sends.
func TestFaultOrderInGoldenFile(t *testing.T) {
	text, err := os.ReadFile("testdata/faults.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range []message.Faults{
		{},
		{Test: "no-quorum", Disconnect: []string{"carol", "dave"}, Delay: map[string]time.Duration{"dave": 200 * time.Millisecond}, Duration: 20 * time.Second},
	} {
		signature := message.NewFaultOrder(f, testChallenge, testAuthority).Signature
		if !strings.Contains(string(text), fmt.Sprintf(`"signature":"%v"`, signature)) {
			t.Errorf("testdata/faults.txt has no order with the signature %v of %+v", signature, f)
		}
	}
}

func TestNoFaultInjector(t *testing.T) {
	s := connect(t, serve(t, newFakeBackend(), rpc.Options{}))
	if response := s.request(`{"op":"challenge"}`); !strings.Contains(response, "follows no orders of tests") {
		t.Error(response)
	}
}
