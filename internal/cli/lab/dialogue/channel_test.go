package dialogue

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/cli/testreport"
)

func TestConnectKeepsOneConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := converse(t, reply{emptyPool})

		c.refuses = true
		expectMistake(t, c.Connect(t.Context()), NotListening, "")

		c.refuses = false
		for range 2 {
			if err := c.Connect(t.Context()); err != nil || len(c.sockets) != 1 {
				t.Fatalf("got %v and %d connections, want one", err, len(c.sockets))
			}
		}

		c.Close()
		c.mustReadPool()
		if len(c.sockets) != 2 || c.openSockets() != 1 {
			t.Errorf("%d of %d connections are open, want 1 of 2", c.openSockets(), len(c.sockets))
		}
	})
}

func TestFailedRequestIsExplained(t *testing.T) {
	for name, test := range map[string]struct {
		reply   reply
		sendErr error
		cause   Cause
		problem string
	}{
		"a late response":    {reply: reply{testTimeout + 1, accepted}, cause: Unanswered, problem: "within 10s"},
		"a closed socket":    {reply: reply{io.EOF}, cause: Disconnected, problem: "the connection ended: EOF"},
		"a failure to send":  {sendErr: io.ErrClosedPipe, cause: Disconnected, problem: "closed pipe"},
		"an oversized frame": {reply: reply{websocket.ErrReadLimit}, cause: Unreadable, problem: "16 MiB or 400000 values"},
	} {
		runVirtual(t, name, func(t *testing.T) {
			c := converse(t, test.reply)
			c.sendErr = test.sendErr

			if m := expectMistake(t, c.Merge(t.Context()), test.cause, test.problem); m.Hint.IsEmpty() {
				t.Error("the mistake has no hint")
			}
			if transcript := c.Transcript(1); len(transcript) != 1 || transcript[0].Response != "" {
				t.Errorf("got the transcript %v, want a request without a response", transcript)
			}
			if c.openSockets() != 0 {
				t.Error("the connection is still open, so the next request could get this response")
			}
		})
	}
}

func TestUnsolicitedMessagesAreSkipped(t *testing.T) {
	const (
		slip      = `{"status":202,"response":{"pool":[]}}`
		malformed = `{"status":200,"response":"Hi"}`
		second    = time.Second
	)

	for name, test := range map[string]struct {
		reply                 reply
		response, unsolicited string
		took                  time.Duration
	}{
		"a correct response ends the wait":   {reply{emptyPool, poolOfOne}, emptyPool, "", 0},
		"a response may use up the timeout":  {reply{testTimeout - 1, emptyPool}, emptyPool, "", testTimeout - 1},
		"the first other message is named":   {reply{"Hi", "there", emptyPool}, emptyPool, "Hi", 0},
		"a slip yields to a response":        {reply{slip, second, emptyPool}, emptyPool, slip, second},
		"a slip waits for two seconds":       {reply{slip, 3 * second, emptyPool}, slip, "", 2 * second},
		"an error waits for two seconds":     {reply{serverError}, serverError, "", 2 * second},
		"plain text waits for six seconds":   {reply{"Hi"}, "Hi", "", 6 * second},
		"a greeting waits for six seconds":   {reply{malformed}, malformed, "", 6 * second},
		"the last wrong message is returned": {reply{"Hi", slip}, slip, "Hi", 2 * second},
		"messages do not extend the timeout": {reply{"a", 4 * second, "b", 4 * second, "c", 4 * second, "d"}, "c", "a", testTimeout},
		"a closed connection ends the wait":  {reply{slip, io.EOF}, slip, "", 0},
		"indented JSON is shown on one line": {reply{"{\r\n\t}", emptyPool}, emptyPool, "{ }", 0},
		"a message of 160 bytes stays whole": {reply{strings.Repeat("x", 160), emptyPool}, emptyPool, strings.Repeat("x", 160), 0},
	} {
		runVirtual(t, name, func(t *testing.T) {
			c := converse(t, test.reply)

			begin := time.Now()
			c.roundTrip(t.Context(), newRequest(opPool, "", parsePool))

			response, took := c.Transcript(1)[0].Response, time.Since(begin)
			if response != test.response || c.Unsolicited() != test.unsolicited || took != test.took {
				t.Errorf("got %s after %v, and skipped %q; want %+v", response, took, c.Unsolicited(), test)
			}
		})
	}
}

func TestMessageBeforeARequestIsNoResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := converse(t, reply{emptyPool, emptyPool}, reply{poolOfOne})
		c.mustReadPool()

		if pool := c.mustReadPool(); len(pool) != 1 || c.Unsolicited() != emptyPool {
			t.Errorf("got the pool %v and the unsolicited message %q", pool, c.Unsolicited())
		}
	})
}

func TestEachDefectIsWaitedForOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := converse(t)

		for i, step := range []struct {
			op, response string
			isKnown      bool
		}{
			{opMerge, `{"status":200}`, false},
			{opMerge, `{"status":200}`, true},
			{opMerge, `{"status":201}`, false},
			{opMerge, `{"status":400}`, true}, // a rejection is a correct response
			{opPool, `{"status":400}`, false},
			{opPool, `{"status":400}`, true},
			{opPool, `{"status":500}`, false},
			{opBlocks, `{"status":500}`, false},
		} {
			c.replies = []reply{{step.response}}
			parsers := map[string]func([]byte) *response{opMerge: parseMerge, opPool: parsePool, opBlocks: parseBlocks}

			begin := time.Now()
			c.roundTrip(t.Context(), newRequest(step.op, "", parsers[step.op]))

			if took := time.Since(begin); (took == 0) != step.isKnown {
				t.Errorf("step %d, %+v, took %v", i, step, took)
			}
		}
	})
}

func TestTranscriptKeepsTheLatestDistinctRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := converse(t, slices.Repeat([]reply{{chainOfOne}}, 5)...)
		for _, start := range []int{1, 2, 3, 4, 3} {
			if _, err := c.BlocksFrom(t.Context(), start); err != nil {
				t.Fatal(err)
			}
		}

		for count, starts := range map[int][]int{1: {3}, 2: {4, 3}, 9: {2, 4, 3}} {
			var want []testreport.Exchange
			for _, start := range starts {
				request := fmt.Sprintf(`{"op":"blocks","args":{"start":%d}}`, start)
				want = append(want, testreport.Exchange{Request: request, Response: chainOfOne})
			}

			if got := c.Transcript(count); !slices.Equal(got, want) {
				t.Errorf("the last %d exchanges are %v, want %v", count, got, want)
			}
		}
	})
}

func TestTranscriptShortensALongResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := converse(t, reply{emptyPool + strings.Repeat(" ", 5000)})
		c.mustReadPool()

		if response := c.Transcript(1)[0].Response; len(response) != maxExcerptBytes+len("…") {
			t.Errorf("the transcript has %d bytes of the response", len(response))
		}
	})
}
