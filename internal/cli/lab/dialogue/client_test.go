package dialogue

import (
	"io"
	"testing"
	"testing/synctest"

	"github.com/posnet/posnet/internal/cli/testreport"
)

func TestRequestsOfTheAssignment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := converse(t, reply{accepted}, reply{poolOfOne}, reply{chainOfOne}, reply{chainOfOne}, reply{poolOfOne})

		if err := c.Merge(t.Context(), Record{"a", "b", 1}, Record{"c", "d", 20}); err != nil {
			t.Error(err)
		}
		if pool := c.mustReadPool(); len(pool) != 1 || pool[0]["amount"] != 1.0 {
			t.Errorf("got the pool %v", pool)
		}
		if page, err := c.Chain(t.Context()); err != nil || len(page.Blocks) != 1 {
			t.Errorf("got the chain %v, %v", page, err)
		}
		if page, err := c.BlocksFrom(t.Context(), 7); err != nil || len(page.Blocks) != 1 {
			t.Errorf("got the blocks %v, %v", page, err)
		}
		c.mustReadPool()

		c.expectRequests(
			`{"op":"merge","args":{"pool":[{"sender":"a","receiver":"b","amount":1},{"sender":"c","receiver":"d","amount":20}]}}`,
			`{"op":"pool"}`, `{"op":"blocks"}`, `{"op":"blocks","args":{"start":7}}`, `{"op":"pool"}`,
		)
		c.expectNoSlip()
		if len(c.sockets) != 1 || c.Unsolicited() != "" {
			t.Errorf("got %d connections and the unsolicited message %q, want one and none", len(c.sockets), c.Unsolicited())
		}
	})
}

func TestMergeMustRespondWith202(t *testing.T) {
	for response, problem := range map[string]string{
		`{"status":200}`:   "the status is 200, expected 202",
		`{"status":201}`:   "the status is 201, expected 202",
		`{"status":399}`:   "the status is 399, expected 202",
		`{"status":"202"}`: `"status" is the string "202", expected a number`,
		`{}`:               `"status" is missing or null`,
	} {
		runVirtual(t, response, func(t *testing.T) {
			c := converse(t, reply{response})

			if err := c.Merge(t.Context()); err != nil {
				t.Errorf("the client does not continue: %v", err)
			}
			c.expectSlip("merge", problem, testreport.Exchange{Request: c.requests[0], Response: response})
		})
	}
}

func TestMergeFailsFromStatus400(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := converse(t, reply{`{"status":400}`})

		m := expectMistake(t, c.Merge(t.Context()), ErrorStatus, "the status is 400, expected 202")
		if m.Op != "merge" || m.Status != 400 {
			t.Errorf("got the operation %q and the status %d", m.Op, m.Status)
		}
		c.expectNoSlip()
	})
}

func TestMergeIsNeverRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := converse(t, reply{emptyPool, io.EOF})
		c.mustReadPool()

		expectMistake(t, c.Merge(t.Context()), Disconnected, "EOF")
	})
}

func TestMergeWithoutPoolMustRespondWith500(t *testing.T) {
	for name, test := range map[string]struct {
		reply   reply
		problem string
	}{
		"status 500":  {reply{serverError}, ""},
		"status 400":  {reply{`{"status":400}`}, "the status is 400, expected 500"},
		"status 202":  {reply{accepted}, "the status is 202, expected 500"},
		"no status":   {reply{`{}`}, `"status" is missing or null, expected a number`},
		"no response": {reply{io.EOF}, "the connection ended: EOF"},
	} {
		runVirtual(t, name, func(t *testing.T) {
			c := converse(t, test.reply)

			problem := ""
			if err := c.MergeWithoutPool(t.Context(), "{}"); err != nil {
				problem = err.Error()
			}

			if problem != test.problem || c.openSockets() != 0 {
				t.Errorf("got %q and %d open connections, want %q and none", problem, c.openSockets(), test.problem)
			}
			c.expectRequests(`{"op":"merge","args":{}}`)
		})
	}
}

func TestAcceptanceAfterAnErrorIsNoticed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := converse(t, reply{serverError, accepted})

		if err := c.MergeWithoutPool(t.Context(), ""); err != nil || c.Unsolicited() != accepted {
			t.Errorf("got %v and the unsolicited message %q", err, c.Unsolicited())
		}
		c.expectRequests(`{"op":"merge"}`)
	})
}

func TestClientAdaptsToAServerThatRequiresArgs(t *testing.T) {
	runVirtual(t, "an error status", func(t *testing.T) {
		c := converse(t, reply{emptyPool}, reply{serverError}, reply{chainOfOne}, reply{chainOfOne})
		c.mustReadPool()

		for range 2 {
			if page, err := c.Chain(t.Context()); err != nil || len(page.Blocks) != 1 {
				t.Errorf("got %v, %v", page, err)
			}
		}

		const withArgs = `{"op":"blocks","args":{"start":0}}`
		c.expectRequests(`{"op":"pool"}`, `{"op":"blocks"}`, withArgs, withArgs)
		c.expectSlip("blocks", "the status is 500", testreport.Exchange{Request: `{"op":"blocks"}`, Response: serverError})
		if c.slips[0].Hint.IsEmpty() {
			t.Error("the slip has no hint")
		}
	})

	runVirtual(t, "a handler that crashes", func(t *testing.T) {
		c := converse(t, reply{io.EOF}, reply{poolOfOne})
		c.mustReadPool()

		c.expectRequests(`{"op":"pool"}`, `{"op":"pool","args":{}}`)
		c.expectSlip("pool", "the connection ended", testreport.Exchange{Request: `{"op":"pool"}`})
	})
}

func TestArgsAreNotBlamedForOtherFailures(t *testing.T) {
	runVirtual(t, "the server also fails with them", func(t *testing.T) {
		c := converse(t, reply{`{"status":501}`}, reply{serverError})

		_, err := c.Pool(t.Context())
		expectMistake(t, err, ErrorStatus, "the status is 501")
		c.expectNoSlip()

		if transcript := c.Transcript(3); len(transcript) != 1 || transcript[0].Request != `{"op":"pool"}` {
			t.Errorf("got the transcript %v, want only the first attempt", transcript)
		}
	})

	runVirtual(t, "the request has worked without them", func(t *testing.T) {
		c := converse(t, reply{emptyPool}, reply{serverError})
		c.mustReadPool()

		_, err := c.Pool(t.Context())
		expectMistake(t, err, ErrorStatus, "the status is 500")
	})

	runVirtual(t, "the response is unreadable", func(t *testing.T) {
		_, err := converse(t, reply{"Hi"}).Pool(t.Context())
		expectMistake(t, err, Unreadable, "not JSON")
	})
}

func TestClientAdaptsToOneRequestPerConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := converse(t, reply{emptyPool, io.EOF}, reply{poolOfOne, io.EOF}, reply{accepted, io.EOF}, reply{accepted, io.EOF})
		c.mustReadPool()

		if pool := c.mustReadPool(); len(pool) != 1 {
			t.Errorf("got the pool %v, want that of the second connection", pool)
		}
		for range 2 {
			if err := c.Merge(t.Context()); err != nil {
				t.Error(err)
			}
		}
		c.expectSlip("pool", "the connection ended", testreport.Exchange{Request: `{"op":"pool"}`})
	})
}

func TestServerMayDisconnectAfterAnError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := converse(t, reply{emptyPool}, reply{`{"status":400}`, io.EOF}, reply{emptyPool})
		c.mustReadPool()
		expectMistake(t, c.Merge(t.Context()), ErrorStatus, "400")

		c.mustReadPool()
		c.expectNoSlip()
		if c.openSockets() != 1 {
			t.Error("the client has not kept the new connection")
		}
	})
}

func TestReadIsRepeatedOnlyAfterAnEarlierRequest(t *testing.T) {
	runVirtual(t, "a new connection", func(t *testing.T) {
		_, err := converse(t, reply{io.EOF}).BlocksFrom(t.Context(), 1)
		expectMistake(t, err, Disconnected, "EOF")
	})

	runVirtual(t, "the repetition fails, too", func(t *testing.T) {
		c := converse(t, reply{emptyPool, io.EOF})
		c.mustReadPool()
		c.refuses = true

		_, err := c.Pool(t.Context())
		expectMistake(t, err, NotListening, "no longer accepts connections")
		c.expectNoSlip()
	})
}

func TestNetworkRecognizesANode(t *testing.T) {
	for name, test := range map[string]struct {
		response    string
		network     string
		isNode      bool
		openSockets int
	}{
		"a node":                         {`{"status":200,"response":{"network":"demo\n","networkId":"ab"}}`, `demo\u000a`, true, 1},
		"a server that accepts anything": {emptyPool, "", false, 1},
		"a server that may disconnect":   {serverError, "", false, 0},
	} {
		runVirtual(t, name, func(t *testing.T) {
			c := converse(t, reply{test.response})

			network, isNode := c.Network(t.Context())
			if network != test.network || isNode != test.isNode || c.openSockets() != test.openSockets {
				t.Errorf("got %q, %v and %d open connections, want %+v", network, isNode, c.openSockets(), test)
			}
			c.expectRequests(`{"op":"status"}`)
			c.expectNoSlip()
		})
	}
}
