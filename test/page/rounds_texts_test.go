package page_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// nodeSentence is the message of each invented round. The page shows it only if it has no sentence of its own.
const nodeSentence = "<b>the words of the node</b>"

// roundsStage shows invented rounds: no test can cause each of them on a real network at will.
type roundsStage struct {
	*tab
	proxy *proxy
	node  string
}

func newRoundsStage(t *testing.T) roundsStage {
	t.Helper()

	c := testchain.New(testchain.Genesis(map[string]uint64{"alice": 1}))
	c.AddUntil(2)
	node := serveChain(t, c, 1)

	return roundsStage{tab: newTab(t), proxy: newProxy(t, node), node: node}
}

// show replaces the rounds of block 1, and opens their view.
func (s roundsStage) show(seen message.Rounds) {
	s.t.Helper()

	replacement, err := json.Marshal(seen)
	if err != nil {
		s.t.Fatal(err)
	}
	original := regexp.MustCompile(`\{"height":1,"node":.*"rounds":\[\]\}`)
	s.proxy.set(s.node, func(text string) string { return original.ReplaceAllLiteralString(text, string(replacement)) })

	s.visit("pool")
	s.visit("rounds/1")
	s.await("the view has loaded", `document.querySelector(".lead")`)
}

func (s roundsStage) openIn(language string) {
	s.t.Helper()

	s.open(s.proxy.url + "?lang=" + language + "#/api")
	s.awaitText("openapi.json")
}

// slowHeight has a round in which all validators but the last wait for three seconds, and then vote a millisecond apart.
// The first prevote arrives before the round.
func slowHeight(validators int) message.Rounds {
	seen := message.Rounds{Height: 1, Node: "alice", State: message.RoundsDecided, DurationMs: 3100}
	round := message.Round{
		Proposer: "bob", Outcome: message.RoundFailed, Reason: message.RoundNoProposal, Message: nodeSentence,
		LimitMs: 3000, EndMs: 3000 + 2*float64(validators),
		Proposals: []message.RoundProposal{}, Timeouts: []message.RoundTimeout{{Step: "propose", AtMs: 3000}},
	}

	for i := range validators {
		name := fmt.Sprint("dev", i)
		if i < 4 {
			name = []string{"alice", "bob", "carol", "dave"}[i]
		}
		seen.Validators = append(seen.Validators, message.RoundValidator{Name: name, Stake: 10})
		seen.TotalStake += 10

		for step, votes := range []*message.RoundVotes{&round.Prevotes, &round.Precommits} {
			if i < validators-1 {
				votes.Votes = append(votes.Votes, message.RoundVote{Validator: name, AtMs: float64(3001 + step*validators + i)})
				votes.Stake += 10
				votes.NilStake += 10
			}
		}
	}

	seen.QuorumStake = 2*seen.TotalStake/3 + 1
	round.Prevotes.Votes[0].AtMs = -2
	round.Prevotes.QuorumMs = &round.Prevotes.Votes[seen.QuorumStake/10].AtMs
	seen.Rounds = []message.Round{round}

	return seen
}

// constantsOf returns the values that the API defines for a type.
func constantsOf(t *testing.T, typeName string) (values []string) {
	t.Helper()

	for _, match := range regexp.MustCompile(typeName+` = "(\w+)"`).FindAllSubmatch(read(t, "../../node/rpc/message/rounds.go"), -1) {
		values = append(values, string(match[1]))
	}
	if len(values) == 0 {
		t.Fatalf("found no constants of %s", typeName)
	}

	return values
}

// everyRound has a round for each outcome and reason. Each has a reason for a vote for nil.
func everyRound(t *testing.T) message.Rounds {
	t.Helper()

	seen := slowHeight(4)
	model := seen.Rounds[0]
	model.Step, model.Proposals = "prevote", []message.RoundProposal{{AtMs: 3400, Block: types.Hash{1}}}
	seen.Rounds, seen.Step = nil, "precommit"

	nilReasons := constantsOf(t, "NilReason")
	add := func(outcome message.RoundOutcome, reason message.RoundReason) {
		round := model
		round.Round, round.Outcome, round.Reason = uint32(len(seen.Rounds)), outcome, reason
		round.Prevotes.NilReason = message.NilReason(nilReasons[len(seen.Rounds)%len(nilReasons)])
		seen.Rounds = append(seen.Rounds, round)
	}

	for _, reason := range constantsOf(t, "RoundReason") {
		add(message.RoundFailed, message.RoundReason(reason))
	}
	for _, outcome := range constantsOf(t, "RoundOutcome") {
		add(message.RoundOutcome(outcome), message.RoundMissed)
	}

	return seen
}

func TestEveryReasonHasASentence(t *testing.T) {
	t.Parallel()

	s := newRoundsStage(t)
	seen := everyRound(t)

	for language, votedNil := range map[string]string{"en": "alice voted nil", "zh": "alice 投了空票"} {
		s.openIn(language)
		s.show(seen)
		s.must(`for (const round of document.querySelectorAll("details.round")) round.open = true`, nil)
		s.await("each round says why this node voted nil",
			fmt.Sprintf(`document.body.innerText.split(%q).length - 1 === %d`, votedNil, len(seen.Rounds)))
		s.assertNoText(`undefined|NaN|the words of the node`)

		if language == "zh" {
			s.checkChinese(votedNil)
		}
	}

	seen.Rounds[0].Reason = "ofALaterRelease"
	s.show(seen)
	s.awaitText(nodeSentence)
	s.checkProblems()
}

func TestRoundsSayWhatTheNodeDoesNotKnow(t *testing.T) {
	t.Parallel()

	s := newRoundsStage(t)
	s.openIn("en")
	s.visit("rounds/1")
	s.awaitText(`alice has forgotten the rounds`)

	seen := slowHeight(4)
	s.show(seen)
	s.awaitText(`as alice saw it.*nothing arrived.*Missing: dave`)
	s.assertNoText(`(?i)unknown|restarted|fetched|no record`)

	seen.State, seen.Resumed = message.RoundsFetched, true
	seen.Rounds[0].Unrecorded = []string{"dave"}
	later := seen.Rounds[0]
	later.Round, later.Lock = 5, &message.RoundLock{Round: 2, Block: types.Hash{1}}
	seen.Rounds = append(seen.Rounds, later)
	s.show(seen)
	s.awaitText(`fetched.*restarted.*Round 0.*Unknown.*: dave.*no record: 4\..*Round 5.*alice is locked on the block.*round 2`)

	s.click("Table")
	s.awaitText(`dave\s+10\s+unknown\s+unknown`)
	s.assertNoText(`Missing|dave\s+10\s+nothing arrived`)
}

func TestNodeThatWasBehindBlamesNoValidator(t *testing.T) {
	t.Parallel()

	s := newRoundsStage(t)
	s.openIn("en")

	const hasRedLane = `[...document.querySelectorAll(".lane > div > small")]
		.some((label) => getComputedStyle(label).color === getComputedStyle(document.querySelector("summary .bad")).color)`

	s.show(slowHeight(4))
	s.assert("a silent validator is red", hasRedLane)

	for name, fallBehind := range map[string]func(*message.Rounds){
		"fetched":   func(r *message.Rounds) { r.State = message.RoundsFetched },
		"restarted": func(r *message.Rounds) { r.Resumed = true },
		"skipped":   func(r *message.Rounds) { r.Rounds[0].Skipped = true },
		"missed":    func(r *message.Rounds) { r.Rounds[0].Reason = message.RoundMissed },
		"dropped":   func(r *message.Rounds) { r.Rounds[0].Unrecorded = []string{"dave"} },
		"overtaken": func(r *message.Rounds) { r.Rounds[0].Precommits.QuorumMs = new(-5.0) },
	} {
		seen := slowHeight(4)
		fallBehind(&seen)
		s.show(seen)

		s.assert("no lane is red in the case "+name, "!"+hasRedLane)
		s.assertNoText(`Missing|nothing arrived|no quorum`)
	}
}

func TestSignsHaveOneMeaning(t *testing.T) {
	t.Parallel()

	s := newRoundsStage(t)
	s.openIn("en")

	seen := slowHeight(4)
	seen.Validators[3].Name = "kim"
	round := &seen.Rounds[0]
	round.Proposals = []message.RoundProposal{{AtMs: 1, Block: types.Hash{1}}, {AtMs: 2, Block: types.Hash{2}}}
	round.Prevotes.Block, round.Prevotes.BlockStake, round.Prevotes.NilStake = types.Hash{1}, 30, 0
	round.Precommits.QuorumMs = &round.Precommits.Votes[2].AtMs
	s.show(seen)

	s.assert("two blocks have two letters, and none is the initial of a validator",
		`new Set([..."ABCK", ...[...document.querySelectorAll(".lane .proposal")].map((e) => e.dataset.letter)]).size === 6`)

	for _, place := range []string{".lanes", ".glyphs"} {
		s.assert("a quorum for nil differs from one for a block in "+place,
			fmt.Sprintf(`new Set([...document.querySelectorAll("%s .crossing")].map((e) => e.innerText)).size === 2`, place))
	}
}

// The certificate of the block has only the signature of alice.
func TestCommitCountsOnlyItsCertificate(t *testing.T) {
	t.Parallel()

	s := newRoundsStage(t)
	s.openIn("en")

	for name, tt := range map[string]struct {
		state            message.RoundsState
		roundMs, delayMs float64
		isLate           bool
	}{
		"a healthy network":     {message.RoundsDecided, 10, 5, false},
		"a busy host":           {message.RoundsDecided, 10, 900, false},
		"an overloaded host":    {message.RoundsDecided, 1000, 3000, false},
		"a delayed validator":   {message.RoundsDecided, 10, 2000, true},
		"a delay and busy host": {message.RoundsDecided, 300, 2000, true},
		"a fetched block":       {message.RoundsFetched, 10, 2000, false},
	} {
		alice, block := testchain.KeysOf("alice").Sign.Public(), types.Hash{1}
		votes := message.RoundVotes{Stake: 100, Block: block, BlockStake: 100, QuorumMs: &tt.roundMs, Votes: []message.RoundVote{
			{Validator: "alice", AtMs: tt.roundMs, Block: block},
			{Validator: "dave", AtMs: tt.roundMs + tt.delayMs, Block: block},
		}}

		s.show(message.Rounds{
			Height: 1, Node: "alice", State: tt.state, DurationMs: tt.roundMs, TotalStake: 100, QuorumStake: 67,
			Validators: []message.RoundValidator{{Name: "alice", Key: alice, Stake: 80}, {Name: "dave", Stake: 20}},
			Rounds: []message.Round{{
				Proposer: "alice", Outcome: message.RoundCommitted, EndMs: tt.roundMs, Prevotes: votes, Precommits: votes,
				Proposals: []message.RoundProposal{}, Timeouts: []message.RoundTimeout{},
			}},
		})

		sentence := s.awaitText(`Round 0[^\n]*\n?[^\n]*stake committed[^\n]*`)[0]
		if !strings.Contains(sentence, " 80 of 100 ") || strings.Contains(sentence, "dave") != tt.isLate {
			t.Errorf("%s: got %q", name, sentence)
		}
	}
}

func TestLanesShowTheWaitAndTheOrder(t *testing.T) {
	t.Parallel()

	s := newRoundsStage(t)
	s.openIn("en")

	for _, validators := range []int{4, 50} {
		s.show(slowHeight(validators))
		s.check(fmt.Sprint("rounds-", validators))
		s.checkProjectorWidths(fmt.Sprint("rounds-", validators))

		const boxes = `const boxes = (selector) => [...document.querySelectorAll(".lanes " + selector)].map((e) => e.getBoundingClientRect());`
		for claim, expression := range map[string]string{
			"each validator has a lane":           fmt.Sprintf(`boxes(".who").length === %d`, validators),
			"the wait has its length":             `document.querySelector(".lanes .pause").innerText === "3 s"`,
			"votes a millisecond apart are apart": `boxes(".precommit").every((box, i, all) => !i || box.left > all[i - 1].left + 3)`,
			"an early vote is before the round":   `boxes(".prevote")[0].left + boxes(".prevote")[0].width / 2 < boxes(".during")[0].left`,
		} {
			s.assert(fmt.Sprint(claim, " with ", validators), "(() => {"+boxes+"return "+expression+"})()")
		}

		s.click("Table")
		s.awaitText(`alice\s+10\s+nil · −2\.0 ms.*3,000\.0 ms\s+bob\s+10\s+nothing arrived\s+nil · 3,002\.0 ms`)
	}
}
