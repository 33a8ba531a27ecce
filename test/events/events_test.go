package events

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/wallet"
	"github.com/posnet/posnet/internal/testkits/relaytest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/rpc/message"
)

func readFile(t *testing.T, path string) string {
	text, err := os.ReadFile("../../" + path)
	must(t, err)

	return string(text)
}

// constants returns the values of the constants of a type in a Go file, sorted.
func constants(t *testing.T, path, typeName string) (values []string) {
	for _, match := range regexp.MustCompile(`\w +`+typeName+` = "(\w+)"`).FindAllStringSubmatch(readFile(t, path), -1) {
		values = append(values, match[1])
	}

	return slices.Sorted(slices.Values(values))
}

func TestAllKindsAreEverywhere(t *testing.T) {
	const rules, messages = "node/ledger/staking/event.go", "node/rpc/message/events.go"

	kinds := slices.DeleteFunc(constants(t, rules, "EventKind"), func(kind string) bool { return kind == "reward" })
	if listed := slices.Sorted(slices.Values(message.EventKinds())); fmt.Sprint(listed) != fmt.Sprint(kinds) {
		t.Errorf("the rules have the kinds %v, and message.EventKinds %v", kinds, listed)
	}

	reasons := constants(t, rules, "Reason")
	if listed := constants(t, messages, "EventReason"); len(reasons) == 0 || !slices.Equal(listed, reasons) {
		t.Errorf("the rules have the reasons %v, and the messages %v", reasons, listed)
	}

	_, documented, _ := strings.Cut(readFile(t, "docs/api.md"), "\n## Events of the chain")
	for _, word := range slices.Concat(kinds, reasons) {
		if !strings.Contains(documented, "`"+word+"`") {
			t.Errorf("docs/api.md lacks %s", word)
		}
	}

	address := serve(t, smallChain(), 1)
	for _, kind := range kinds {
		out, _, err := run(t, wallet.NewEvents, "--url", address, "--kind", kind, "--limit", "1")
		row := regexp.MustCompile(`\n\d+ +\S+ +` + kind + ` +\w+ +\S+ +\w.*\n$`)
		if err != nil || !row.MatchString(out) {
			t.Errorf("posnet events --kind %s prints no row with details: %s%v", kind, out, err)
		}
	}
}

var errAtHead = errors.New("the follower has all blocks")

// follow returns the events up to the newest block of a chain.
func follow(t *testing.T, address string, o client.FollowEventsOptions) (events []message.ChainEvent, err error) {
	o.OnHeight = func(height uint64) error {
		if height == smallChain().State.Height() {
			return errAtHead
		}
		return nil
	}

	for e, err := range connect(t, address).FollowEvents(t.Context(), o) {
		if errors.Is(err, errAtHead) {
			break
		}
		if err != nil {
			return nil, err
		}
		events = append(events, e)
	}

	return events, nil
}

func TestStreamResumesWithinABlock(t *testing.T) {
	address := serve(t, testchain.EventChain(3, message.MaxEvents), 1)

	var isCut atomic.Bool
	unreliable := relaytest.Start(t, address, func(frame []byte) relaytest.Action {
		if bytes.Contains(frame, []byte(`"more":true`)) && !isCut.Swap(true) {
			return relaytest.ForwardAndClose(frame)
		}
		return relaytest.Forward(frame)
	})

	for _, filter := range []message.EventFilter{
		{}, {Account: anna}, {Validator: "dave"}, {Kinds: []message.EventKind{message.EventJail, message.EventRemoval}},
	} {
		want := readAll(t, address, filter)
		got, err := follow(t, unreliable, client.FollowEventsOptions{EventFilter: filter})
		if err != nil || len(want) == 0 || !isCut.Load() || !reflect.DeepEqual(got, want) {
			t.Fatalf("%+v: the stream has %d events, and the pages %d: %v", filter, len(got), len(want), err)
		}

		middle := want[len(want)/2]
		rest := client.FollowEventsOptions{EventFilter: filter, From: middle.Height, Index: middle.Index}
		got, err = follow(t, address, rest)
		if err != nil || !reflect.DeepEqual(got, want[len(want)/2:]) {
			t.Fatalf("%+v: the stream from %+v has %d events: %v", filter, middle, len(got), err)
		}
	}
}

func TestPagesOfHistoryHaveEachEventOnce(t *testing.T) {
	address := serve(t, smallChain(), 1)

	kinds := []message.EventKind{message.EventRefund, message.EventPayout, message.EventSlash}
	want := readAll(t, address, message.EventFilter{Account: anna, Kinds: kinds})
	slices.Reverse(want)

	for _, limit := range []string{"1", "2", "100"} {
		var got []message.ChainEvent
		for cursor, isFirst := "", true; isFirst || cursor != ""; isFirst = false {
			out, _, err := run(t, wallet.NewHistory, anna.String(), "--url", address,
				"--limit", limit, "--cursor", cursor, "-o", "json")
			must(t, err)

			var page message.EventPage
			must(t, json.Unmarshal([]byte(out), &page))
			got = append(got, page.Events...)
			cursor = page.Next
		}

		if len(want) < 3 || !reflect.DeepEqual(got, want) {
			t.Errorf("with the limit %s, the pages have %+v, want %+v", limit, got, want)
		}
	}

	slash, payout := want[len(want)-1], want[0]
	out, notes, err := run(t, wallet.NewHistory, anna.String(), "--url", address)
	rows := fmt.Sprintf(`(?s) payout +dave +\S+ +%d .* transfer .* slash +\S+ +- +%d .*dave.* undelegate `,
		payout.Amount, slash.Loss)
	if err != nil || !onlyLag.MatchString(notes) || !regexp.MustCompile(rows).MatchString(out) {
		t.Errorf("the history lacks %s: %s%s%v", rows, out, notes, err)
	}

	out, _, err = run(t, wallet.NewDelegations, anna.String(), "--url", address)
	if row := fmt.Sprintf(" %d paid to ", payout.Amount); err != nil || !strings.Contains(out, row) {
		t.Errorf("the delegations lack %q: %s%v", row, out, err)
	}
}

// onlyLag matches the notes of a command about the node of serve, which has no peers.
var onlyLag = regexp.MustCompile(`\Anode alice has block 40, and may lack newer ones: .*\n\z`)

func TestMissingEventsAreReported(t *testing.T) {
	address := serve(t, smallChain(), 5)
	const note = "the events of this node begin with block 40"

	_, historyNotes, _ := run(t, wallet.NewHistory, anna.String(), "--url", address, "--limit", "2")
	_, delegationsNotes, _ := run(t, wallet.NewDelegations, anna.String(), "--url", address)
	_, eventsNotes, _ := run(t, wallet.NewEvents, "--url", address)
	for _, notes := range []string{historyNotes, delegationsNotes, eventsNotes} {
		if !strings.Contains(notes, note) {
			t.Errorf("got %q, want %q", notes, note)
		}
	}

	// The node has this block, but not the state before it.
	_, err := follow(t, address, client.FollowEventsOptions{From: 14})
	if e, ok := errors.AsType[*client.Error](err); !ok || e.Status != 404 {
		t.Errorf("following from block 14: %v", err)
	}
}
