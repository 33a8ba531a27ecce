package inspect

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// These limit the requests of one poll. Nodes and queries take turns.
const (
	comparedNodes   = 4
	queriesPerPoll  = 3
	accountsPerPoll = 3
	// oldSubjectPeriod is the number of polls of which one asks about the first subject: nodes read old blocks from
	// their disks, and new ones from memory.
	oldSubjectPeriod = 3
)

// comparison sends the same requests to several nodes, and finds responses that contradict each other.
type comparison struct {
	first, newest subject // zero: none yet
	polls         int
	accounts      []types.Account // that the test has read so far; it can name only the dev accounts
	contradiction string          // it stays, because a test can skip an observation
}

// response is that of one node to a query.
type response struct {
	node   *poll.Node
	height uint64 // that it describes
	value  any    // decoded JSON, or a text that stands for it
}

// run returns the number of responses that match another one, and describes a difference; empty: there is none.
func (m *comparison) run(ctx context.Context, t Transport, last poll.View) (matches int, difference string) {
	if m.contradiction != "" {
		return 0, m.contradiction
	}

	m.polls++
	s := m.newest
	if m.polls%oldSubjectPeriod == 0 {
		s = m.first
	}

	// The other nodes get the time until the next poll for this block.
	m.newest = findSubject(ctx, t, last.Head, m.newest)
	if m.first.record.IsZero() {
		m.first = m.newest
	}

	nodes := selectNodes(last, comparedNodes, func(n *poll.Node) bool { return s.isStoredAt(n.Status) })
	if len(nodes) < 2 {
		return 0, ""
	}

	for _, q := range m.selectQueries(s, last.Head.Status) {
		n, text := compareResponses(collect(ctx, t, nodes, q))
		if matches += n; text != "" {
			args, _ := json.Marshal(q.args) // has only numbers and texts
			m.contradiction = fmt.Sprintf("%s, in the responses to %s %s", text, q.op, args)
			break
		}
	}

	return matches, m.contradiction
}

// addAccounts adds accounts to those that are compared for the rest of the test.
func (m *comparison) addAccounts(accounts map[string]types.Account) {
	for _, name := range slices.Sorted(maps.Keys(accounts)) {
		if !slices.Contains(m.accounts, accounts[name]) {
			m.accounts = append(m.accounts, accounts[name])
		}
	}
}

// selectQueries returns those whose turn it is.
func (m *comparison) selectQueries(s subject, network *message.Status) (selected []query) {
	for i := range min(accountsPerPoll, len(m.accounts)) {
		account := m.accounts[(m.polls*accountsPerPoll+i)%len(m.accounts)]
		selected = append(selected, accountQueries(account, network)...)
	}

	all := s.queries(network)
	for i := range queriesPerPoll {
		selected = append(selected, all[(m.polls+m.polls/len(all)+i*len(all)/queriesPerPoll)%len(all)])
	}

	return selected
}

func collect(ctx context.Context, t Transport, nodes []*poll.Node, q query) (responses []response) {
	for _, n := range nodes {
		t.Query(ctx, n, func(ctx context.Context, c poll.Client) {
			if r, ok := q.send(ctx, c); ok {
				r.node = n
				responses = append(responses, r)
			}
		})
	}

	return responses
}

// compareResponses describes the response that contradicts the most others of its height.
func compareResponses(responses []response) (matches int, description string) {
	var most []string
	for _, r := range responses {
		others := slices.DeleteFunc(slices.Clone(responses), func(o response) bool {
			return o.node == r.node || o.height != r.height
		})

		var names []string
		var first *difference
		for _, other := range others {
			if d := findDifference("", r.value, other.value); d != nil && (first == nil || *d == *first) {
				first = d
				names = append(names, other.node.Name)
			}
		}

		if len(others) > len(names) {
			matches++
		}
		if len(names) > len(most) {
			slices.Sort(names)
			most = names
			description = fmt.Sprintf("%s contradicts %s about height %d: %v",
				r.node.Name, strings.Join(names, ", "), r.height, first)
		}
	}

	return matches, description
}
