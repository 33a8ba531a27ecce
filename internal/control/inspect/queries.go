package inspect

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// maxComparedItems of a list fit the operator's limit of a response, also as records with data or events of weights.
const maxComparedItems = 5

// subject is what the nodes are asked about: a block, and one of its records with an account if it has any.
type subject struct {
	height  uint64
	records uint32
	record  types.Hash
	account types.Account
}

// isStoredAt reports whether a node has the block.
func (s subject) isStoredAt(node *message.Status) bool {
	return s.height > 0 && node.EarliestHeight <= s.height && s.height <= node.Height
}

type arguments = map[string]any

// findSubject returns the newest block with records that a node has reported, or else the previous subject.
func findSubject(ctx context.Context, t Transport, head *poll.Node, previous subject) subject {
	i := slices.IndexFunc(head.Winners, func(w message.Winner) bool { return w.Records > 0 })
	switch {
	case i < 0 && (previous.record.IsZero() || !previous.isStoredAt(head.Status)):
		return subject{height: head.Status.Height, records: maxComparedItems + 1}
	case i < 0 || head.Winners[i].Height == previous.height:
		return previous
	}

	s := subject{height: head.Winners[i].Height, records: head.Winners[i].Records}

	var block message.Block
	t.Query(ctx, head, func(ctx context.Context, c poll.Client) {
		if caller, ok := c.(Caller); ok { // after an error, the subject has no record
			_ = caller.Do(ctx, message.OpBlock, arguments{"height": s.height, "limit": maxComparedItems}, &block)
		}
	})

	for _, item := range block.Items {
		if r := item.Record; r != nil && (r.Type == types.Transfer || r.Type == types.Delegate) {
			s.record, s.account = r.ID(), r.Sender
			if r.IsMint() {
				s.account = r.Receiver
			}
		}
	}

	return s
}

// query is a request to which all correct nodes give the same response.
type query struct {
	subject subject
	op      message.Op
	args    arguments

	local      string // the fields that may differ between nodes, separated by spaces
	isOfHead   bool   // the response describes the newest block of the node, and not that of the subject
	isRequired bool   // each node that stores the block has a result
}

// queries returns all that a network supports. Names are local, because a node may not know a former validator.
func (s subject) queries(network *message.Status) []query {
	list := []query{
		{op: message.OpBlock, args: arguments{"height": s.height, "limit": maxComparedItems}, local: "name", isRequired: true},
		{
			op: message.OpBlocks, args: arguments{"start": s.height - 1, "limit": 1, "items": s.records <= maxComparedItems},
			local: "blocks.name", isRequired: true,
		},
		{
			op: message.OpWinners, args: arguments{"height": s.height, "limit": 1},
			local: "winners.validator winners.commitTime winners.commitRound", isRequired: true,
		},
		{op: message.OpDraw, args: arguments{"height": s.height}, local: "winner participants.name order.name"},
		{
			op: message.OpValidators, args: arguments{"height": s.height},
			local: "validators.stake validators.online validators.height validators.voteHeight " +
				"validators.drawn validators.won validators.missed validators.guests validators.region validators.bitsPerSecond",
		},
		{op: message.OpEvents, args: arguments{"from": s.height, "to": s.height, "limit": maxComparedItems}, local: "index next"},
	}

	if !s.record.IsZero() {
		list = append(list,
			query{op: message.OpRecord, args: arguments{"id": s.record}, local: "head", isRequired: true},
			query{op: message.OpProof, args: arguments{"id": s.record}, local: "certificate", isRequired: true},
			query{op: message.OpBalance, args: arguments{"account": s.account}, local: "pendingNonce queued", isOfHead: true},
			query{op: message.OpHistory, args: arguments{"account": s.account, "limit": 1}, local: "next", isOfHead: true},
		)
	}
	if network.Params.Staking.Enabled() {
		list = append(list,
			query{op: message.OpStaking, args: arguments{}, isOfHead: true},
			query{op: message.OpDelegations, args: arguments{"account": network.Key}, isOfHead: true},
		)
	}

	for i := range list {
		list[i].subject = s
	}
	return list
}

// accountQueries returns those for the state of an account.
func accountQueries(account types.Account, network *message.Status) []query {
	list := []query{{op: message.OpBalance, args: arguments{"account": account}, local: "pendingNonce queued", isOfHead: true}}
	if network.Params.Staking.Enabled() {
		list = append(list, query{op: message.OpDelegations, args: arguments{"account": account}, isOfHead: true})
	}

	return list
}

// send returns false if a node has no response that can be compared, for example because it is overloaded.
func (q query) send(ctx context.Context, c poll.Client) (r response, ok bool) {
	caller, ok := c.(Caller)
	if !ok {
		return response{}, false
	}

	var raw json.RawMessage
	err := caller.Do(ctx, q.op, q.args, &raw)
	if q.isRequired && isNotFound(err) {
		status, err := c.Status(ctx) // it may have just pruned the block
		return response{height: q.subject.height, value: "not found"}, err == nil && q.subject.isStoredAt(&status)
	}

	var value map[string]any
	if err != nil || json.Unmarshal(raw, &value) != nil || value == nil {
		return response{}, false
	}

	for path := range strings.FieldsSeq(q.local) {
		deleteField(value, path)
	}
	if q.op == message.OpProof {
		value["certificate"] = describeCertificate(raw)
	}

	r = response{height: q.subject.height, value: value}
	if q.isOfHead {
		r.height, ok = readHead(raw)
	}
	return r, ok
}

// readHead returns the height that a response describes; false: its index is incomplete.
func readHead(raw json.RawMessage) (uint64, bool) {
	var r struct {
		Head  uint64
		Index *message.IndexStatus
	}
	if err := json.Unmarshal(raw, &r); err != nil || r.Index == nil {
		return r.Head, err == nil
	}

	return r.Index.Head, r.Index.Complete
}

// describeCertificate returns a text that stands for the certificate of a proof. Each node has the precommits that it
// has received first, so certificates cannot be compared.
func describeCertificate(raw json.RawMessage) string {
	if err := checkCertificate(raw); err != nil {
		return err.Error()
	}
	return "valid"
}

// checkCertificate verifies that of a proof.
func checkCertificate(raw json.RawMessage) error {
	var proof message.Proof
	if err := json.Unmarshal(raw, &proof); err != nil {
		return err
	}

	header, headerErr := proof.Header.ToHeader()
	validators, setErr := types.NewValidatorSet(proof.Validators)
	if err := errors.Join(headerErr, setErr); err != nil {
		return err
	}

	if proof.Certificate == nil || proof.Certificate.Block != header.Hash() {
		return errors.New("not of this block")
	}
	if err := proof.Certificate.CheckQuorum(validators); err != nil {
		return err
	}

	return types.VerifyCertificates(header.Network, []*types.Certificate{proof.Certificate})[0]
}
