package network_test

import (
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/node/rpc/message"
)

// A class joins at the teacher's signal, before a block has its entries. It fits, and the surplus is refused.
func TestClassJoinsAtOnce(t *testing.T) {
	t.Parallel()
	const class, surplus = 100, 5

	design := newSampleDesign(t, "classroom")
	design.Spec.Console.MaxGuests = class

	n := inprocess.Start(t, design, 0)
	api, err := client.Dial(t.Context(), n.Nodes[0].Addresses().API, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer api.Close()

	join := func(args map[string]any) (guest message.Guest, status int) {
		err := api.Do(t.Context(), message.OpJoin, args, &guest)
		if refusal, ok := errors.AsType[*message.Error](err); ok {
			return guest, refusal.Status
		}
		if err != nil {
			t.Error(err)
		}
		return guest, message.StatusOK
	}

	var students sync.WaitGroup
	var guests [class + surplus]message.Guest
	var statuses [class + surplus]int
	for i := range guests {
		students.Go(func() { guests[i], statuses[i] = join(map[string]any{"balance": 10, "bpm": 70, "lease": true}) })
	}
	students.Wait()

	counts := map[int]int{}
	for _, status := range statuses {
		counts[status]++
	}
	if counts[message.StatusOK] != class || counts[message.StatusTooManyRequests] != surplus {
		t.Fatalf("the statuses are %v", counts)
	}

	await.NoError(t, "the class is in the draw", func() error {
		if s, err := api.Status(t.Context()); err != nil || s.Guests != class {
			return fmt.Errorf("%d guests (%w)", s.Guests, err)
		}
		return nil
	})

	for i, guest := range guests {
		if statuses[i] != message.StatusOK {
			continue
		}
		if _, status := join(map[string]any{"balance": 10, "bpm": 71, "token": guest.Token}); status != message.StatusOK {
			t.Errorf("the renewal of guest %d gets status %d", i, status)
		}
	}
}
