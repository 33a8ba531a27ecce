package inspect_test

import (
	"io"
	"maps"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/nettest"
)

// pollsPerProbe is what a correct node needs without sweeps: three polls wait for a block.
const pollsPerProbe = 4

func TestCorrectNodePassesTheProbe(t *testing.T) {
	for name, change := range map[string]func(*probedNetwork){
		"a validator":                      func(*probedNetwork) {},
		"one that refuses an overdraft":    func(p *probedNetwork) { p.node.defect = refusesOverdraft },
		"a client that cannot send a list": func(p *probedNetwork) { p.Clients["v0"] = struct{ poll.Client }{p.node} },

		"a full node, which never proposes": func(p *probedNetwork) {
			p.node.defect = neverProposes
			p.Targets[0].Stake = 0
		},
		"protocol version 0, which allows any time": func(p *probedNetwork) {
			p.node.defect = noTimeLimit
			p.peer.Report.ProtocolVersion = 0
		},
	} {
		p := newProbedNetwork("")
		change(p)

		if got := p.probe(pollsPerProbe); got != (nettest.ProbeResult{Order: p.order, ProgressTime: p.Now}) {
			t.Errorf("%s: got %+v at %v", name, got, p.Now)
		}
	}
}

func TestProbeNamesTheRuleThatANodeBreaks(t *testing.T) {
	const accepted = `it has accepted record \w+, which is pooled`

	for d, want := range map[defect]struct {
		rule     string
		evidence string // a regular expression
		isBroken bool   // otherwise the node may still keep the rule
	}{
		refusesAll:       {"accept a mint", "was rejected: refuses all records", false},
		overloaded:       {"reject a mint above the limit", "it has not rejected record", false},
		noFaucetLimit:    {"reject a mint above the limit", accepted, true},
		noTimeLimit:      {"reject a mint with a time in the future", accepted, true},
		anyKey:           {"reject a forged signature", accepted, true},
		anyNetwork:       {"reject a signature for another network", accepted, true},
		noDataLimit:      {"reject data above the limit", accepted, true},
		anyAuthority:     {"reject a change of stake", accepted, true},
		sendsNothing:     {"pass records on to its peers", "was accepted, and has not arrived", false},
		receivesNothing:  {"take records from its peers", "was accepted, and has not arrived", false},
		acceptsLists:     {"reject all records of a list with an invalid one", "it has not rejected record", false},
		postponesLists:   {"reject all records of a list with an invalid one", "it has not rejected record", false},
		keepsPartOfLists: {"reject all records of a list with an invalid one", `it has accepted record \w+ of that list`, true},
		replacesWaiting:  {"reject all records of a list with a nonce that is taken", "it has not rejected record", false},
		staleNonce:       {"count records in the pending nonce", "the nonces up to 2, and reports 0 as the next", true},
		wrongBalance:     {"execute transfers", "has balance 1 and nonce 3 instead of 0 and 3", false},
		wrongNonce:       {"execute transfers", "has balance 0 and nonce 2 instead of 0 and 3", false},
		reusesNonces:     {"reject a nonce that was used", accepted, true},
		commitsOverdraft: {"drop an overdraft", `it has accepted record \w+ in block 8`, true},
		keepsOverdraft:   {"drop an overdraft", "it has not dropped record", false},
		neverProposes:    {"propose a block in its turn", "no such block after height 5", false},
		proposesEmpty:    {"put records into its blocks", "no such block after height 5", false},
	} {
		got := newProbedNetwork(d).probe(pollsPerProbe)

		hasEvidence := regexp.MustCompile(want.evidence).MatchString(got.Evidence)
		if !strings.HasPrefix(got.Rule, want.rule) || !hasEvidence || got.IsBroken != want.isBroken || got.IsPeerFault {
			t.Errorf("%s: got %+v, want %+v", d, got, want)
		}
	}
}

func TestProbeNeedsTheNodeAndAPeer(t *testing.T) {
	for down, isPeerFault := range map[string]bool{"v0": false, "v1": true} {
		p := newProbedNetwork("")
		began := p.poll().ProgressTime
		p.Nodes[down].Err = io.EOF

		got := p.poll()
		if got.Rule != "take part in the probe" || got.IsPeerFault != isPeerFault || got.IsBroken || !got.ProgressTime.Equal(began) {
			t.Errorf("without %s: got %+v, want progress at %v", down, got, began)
		}

		p.order.Time++
		if got := p.poll(); !got.ProgressTime.IsZero() {
			t.Errorf("without %s, the next probe has begun: %+v", down, got)
		}
	}
}

func TestAnyNodeCanBeProbed(t *testing.T) {
	p := newProbedNetwork("")
	p.peer.defect = noFaucetLimit
	p.order.Node = "v1"

	if got := p.probe(pollsPerProbe); !got.IsBroken {
		t.Errorf("got %+v", got)
	}
}

func TestProgressTimeAdvancesOnlyWithTheRules(t *testing.T) {
	p := newProbedNetwork("")
	began := p.Now.Add(time.Second)

	for range 2 {
		if got := p.poll(); got.Rule != "accept a mint" || !got.ProgressTime.Equal(began) {
			t.Errorf("without a block: got %+v, want progress at %v", got, began)
		}
	}

	p.commitBlock()
	if got := p.poll(); !got.ProgressTime.Equal(p.Now) {
		t.Errorf("after a block: got %+v, want progress at %v", got, p.Now)
	}
}

func TestNodeMustRememberItsFirstProbe(t *testing.T) {
	const rule = "remember the results of its first probe"

	for name, tt := range map[string]struct {
		firstPolls int
		between    func(*probedNetwork)
		evidence   string // empty: the node passes
	}{
		"it remembers":    {pollsPerProbe, func(*probedNetwork) {}, ""},
		"it has lost all": {pollsPerProbe, loseAccounts, "its account has balance 0 and nonce 0 instead of 0 and 3"},

		"it has invented a token": {pollsPerProbe, func(p *probedNetwork) {
			for a, b := range p.accounts {
				b.Balance++
				p.accounts[a] = b
			}
		}, "its account has balance 1 and nonce 3"},
		"it remembers only the second of three probes": {pollsPerProbe, func(p *probedNetwork) {
			first := maps.Clone(p.accounts)
			p.order.Time++
			p.probe(pollsPerProbe)

			for a := range first {
				delete(p.accounts, a)
			}
		}, "its account has balance 0 and nonce 0"},

		"the first probe was incomplete": {pollsPerProbe - 1, loseAccounts, ""},
		"it was of another test": {pollsPerProbe, func(p *probedNetwork) {
			loseAccounts(p)
			p.ledger(nettest.LedgerOrders{})
		}, ""},
		"it was of another node": {pollsPerProbe, func(p *probedNetwork) {
			loseAccounts(p)
			p.order.Node = "v1"
			p.Targets[1].Stake = 0
		}, ""},
	} {
		p := newProbedNetwork("")
		p.probe(tt.firstPolls)
		tt.between(p)
		p.order.Time++

		got := p.probe(pollsPerProbe)
		if tt.evidence == "" && got.Rule != "" || tt.evidence != "" && (got.Rule != rule || !strings.Contains(got.Evidence, tt.evidence)) {
			t.Errorf("%s: got %+v, want the evidence %q", name, got, tt.evidence)
		}
	}
}

func loseAccounts(p *probedNetwork) { clear(p.accounts) }
