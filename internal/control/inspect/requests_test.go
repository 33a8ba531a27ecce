package inspect

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/rpc/operations"
	"github.com/posnet/posnet/node/types"
)

// A new operation or argument needs a request with a valid value, which the generated variants do not provide.
func TestSweepCoversTheAPI(t *testing.T) {
	record := (&types.Record{Type: types.Transfer, Amount: 1}).Finalize()
	s := sweepSubject{network: &message.Status{}, record: record, event: &message.ChainEvent{Name: "a"}, isFast: true}
	written := slices.Concat(
		s.blockRequests(), s.accountRequests(), s.networkRequests(), s.eventRequests(), s.orderRequests(), poolRequests(record, record))

	for _, op := range operations.All {
		if !slices.ContainsFunc(written, func(r request) bool { return r.op == op.Name }) {
			t.Errorf("no request has the operation %s", op.Name)
		}

		for _, arg := range op.ArgNames() {
			if arg == "lockstep" { // a user's node never gets such an order, so it need not know the argument
				continue
			}

			list := written
			sends := func(r request) bool {
				return r.op == op.Name && (r.args[arg] != nil || r.isOrder && arg == "challenge")
			}
			if arg == "minHeight" {
				list = s.requests()
				sends = func(r request) bool { return r.op == op.Name && r.checksWait }
			}

			if !slices.ContainsFunc(list, sends) {
				t.Errorf("no request of %s has the argument %s", op.Name, arg)
			}
		}
	}
}

// describeArguments returns those of the requests for an operation as JSON.
func describeArguments(t *testing.T, requests []request, op message.Op) (list []string) {
	t.Helper()

	for _, r := range requests {
		if r.op == op {
			list = append(list, toJSON(t, r.args))
		}
	}

	return list
}

func TestVariantsOfARequest(t *testing.T) {
	required := operations.Required("id", "", "")
	integer := func(name string) operations.Field {
		return operations.Optional(name, operations.Integer{Min: 1, Max: 9}, "")
	}

	for name, tt := range map[string]struct {
		op      message.Op
		arg     operations.Field
		isOrder bool
		want    string
	}{
		"a required argument is omitted": {arg: required, want: `[{}]`},
		"but not from an order":          {arg: required, isOrder: true, want: `[]`},
		"an optional string has none":    {arg: operations.Optional("id", "", ""), want: `[]`},
		"an integer exceeds both limits": {arg: integer("to"), want: `[{"id":"a","to":0} {"id":"a","to":10}]`},

		"a list also has its greatest length": {
			arg: integer("limit"), want: `[{"id":"a","limit":0} {"id":"a","limit":10} {"id":"a","limit":9}]`,
		},
		"but not that of blocks": {op: message.OpBlocks, arg: integer("limit"), want: `[{"id":"a","limit":0} {"id":"a","limit":10}]`},
	} {
		op := operations.Operation{Name: tt.op, Args: []operations.Field{tt.arg}}
		variants := sweepSubject{isFast: true}.variants(&op, request{args: arguments{"id": "a"}, isOrder: tt.isOrder})

		if got := fmt.Sprint(describeArguments(t, variants, tt.op)); got != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
	}
}

func TestSweepAsksAboutTheHeightsAroundItsSubject(t *testing.T) {
	record := (&types.Record{Type: types.Transfer, Amount: 1}).Finalize()
	s := sweepSubject{
		network: &message.Status{Height: 30}, record: record, block: message.Winner{Height: 20},
		event: &message.ChainEvent{Height: 10, Kind: message.EventJail, Name: "dave"},
	}
	requests := append(s.requests(), poolRequests(record, record)...)

	for _, tt := range []struct {
		purpose string
		op      message.Op
		args    []string
	}{
		{"lists begin with the block of the probe", message.OpBlocks, []string{
			`{"certified":true,"ids":true,"limit":2,"start":19,"times":true}`,
			`{"limit":2,"start":19}`, `{"ids":true,"limit":1,"start":19}`,
		}},
		{"samples include that block", message.OpStakes, []string{`{"from":2,"to":21}`}},
		{"ranges have the event, or just miss it", message.OpEvents, []string{`{"from":10,"to":10}`, `{"from":11}`, `{"to":9}`}},
		{"an event changes the validators later", message.OpValidators, []string{`{"height":11}`, `{"height":12}`}},
		{"and so their set", message.OpValidatorSetChanges, []string{`{"from":11}`, `{"from":12}`}},
		{"a stream has it", message.OpSubscribe, []string{`{"from":1,"kinds":["jail"],"topics":["events"],"validator":"dave"}`}},
		{"the limit of a pool is exceeded", message.OpPool, []string{`{"limit":0}`, `{"limit":10001}`}},
		{"the height is omitted", message.OpBlock, []string{`{"certified":true,"ids":true,"limit":1,"offset":1,"times":true}`}},
	} {
		sent := describeArguments(t, requests, tt.op)
		for _, args := range tt.args {
			if !slices.Contains(sent, args) {
				t.Errorf("%s: no request of %s has %s", tt.purpose, tt.op, args)
			}
		}
	}
}

func TestLocalFieldsAreRemovedFromResults(t *testing.T) {
	const pool = `{"more":1,"pool":[{"prev_hash":"1","sender":"a"},{"sender":"b"}]}`

	for name, tt := range map[string]struct {
		request      request
		result, want string
	}{
		"a status keeps the chain":   {request{op: message.OpStatus}, `{"height":1,"name":"a","peers":2}`, `{"height":1}`},
		"peers keep their number":    {request{op: message.OpPeers}, `{"peers":[{"name":"a"}]}`, `{"peers":[{}]}`},
		"a pool keeps all senders":   {request{op: message.OpPool}, pool, `{"pool":[{"sender":"a"},{"sender":"b"}]}`},
		"or only one":                {request{op: message.OpPool, sender: "a"}, pool, `{"pool":[{"sender":"a"}]}`},
		"a missing pool stays so":    {request{op: message.OpPool, sender: "a"}, `{}`, `{}`},
		"a request has further ones": {request{op: message.OpPool, local: "pool.*"}, pool, `{"pool":[{},{}]}`},

		"a certificate is replaced by its verdict": {
			request{op: message.OpProof}, `{"certificate":{}}`, toJSON(t, object{"certificate": describeCertificate([]byte(`{}`))}),
		},
	} {
		var result object
		if err := json.Unmarshal([]byte(tt.result), &result); err != nil {
			t.Fatal(err)
		}

		tt.request.normalize(result, []byte(tt.result))
		if got := toJSON(t, result); got != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
	}
}
