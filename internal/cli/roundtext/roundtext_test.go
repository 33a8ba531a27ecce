package roundtext

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/charmbracelet/x/ansi"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var proposed, other = types.Hash{0xaa}, types.Hash{0xbb}

// example is a height in progress with each kind of vote.
func example() message.Rounds {
	r := message.Rounds{Height: 7, Node: "alice", State: message.RoundsInProgress, Step: "prevote", TotalStake: 70, QuorumStake: 47}
	for _, name := range []string{"alice", "bob", "carol", "dave", "erin", "frank", "grace"} {
		r.Validators = append(r.Validators, message.RoundValidator{Name: name, Stake: 10, Offline: name == "erin"})
	}

	r.Rounds = []message.Round{{
		Proposer: "bob", Outcome: message.RoundInProgress, Message: strings.Repeat("it took 500 ms and ", 10),
		Lock:      &message.RoundLock{Block: other},
		Proposals: []message.RoundProposal{{AtMs: -20, Block: proposed}},
		Timeouts:  []message.RoundTimeout{{Step: "propose", AtMs: 3000}},
		Prevotes: message.RoundVotes{NilReason: message.NilLocked, Votes: []message.RoundVote{
			{Validator: "bob", AtMs: -12, Block: proposed},
			{Validator: "alice", AtMs: 3000},
			{Validator: "carol", AtMs: 3001, Block: other, Relayed: true},
			{Validator: "dave", AtMs: 3002, Block: proposed},
			{Validator: "dave", AtMs: 3003},
		}},
		Unrecorded: []string{"frank"},
	}}
	return r
}

func wantMatches(t *testing.T, text string, patterns ...string) {
	t.Helper()

	for _, pattern := range patterns {
		if !regexp.MustCompile("(?m)" + pattern).MatchString(text) {
			t.Errorf("no match for %s in:\n%s", pattern, text)
		}
	}
}

func TestKindsOfVotesDiffer(t *testing.T) {
	wantMatches(t, Format(example()),
		`^  alice +10 +nil +3\.000 s +-$`,
		`^  bob +10 +block +-0\.012 s +-$`,
		`^  carol +10 +bb000000 +3\.001 s \* +-$`,
		`^  dave +10 +block +3\.002 s +-\n +voted twice +nil +3\.003 s$`,
		`^  erin +10 +- +-$`,
		`^  frank +10 +\? +\?$`,
		`^  SUM +70 +nil +20 +0\n +block +20\n +bb000000 +10$`,
		`^  QUORUM +47 +not reached +not reached$`,
		`^  lock +alice .*bb000000`, `^  timeout .*propose at 3\.000 s`, `^  prevote +alice .*locked`,
		`^missing prevotes: erin, grace \(20 of 70`, // the vote of frank may have arrived
		`^not connected to alice: erin \(10 of 70`,
	)
}

func TestTwoProposalsAreNamedByHash(t *testing.T) {
	r := example()
	r.Rounds[0].Proposals = append(r.Rounds[0].Proposals, message.RoundProposal{Block: other})

	wantMatches(t, Format(r), `^  bob +10 +aa000000 `, `^  carol +10 +bb000000 `)
}

func TestQuorumNamesItsValue(t *testing.T) {
	r := example()
	r.Rounds[0].Prevotes = message.RoundVotes{Block: proposed, BlockStake: 47, QuorumMs: new(5.0)}
	r.Rounds[0].Precommits = message.RoundVotes{Block: proposed, BlockStake: 10, NilStake: 50, QuorumMs: new(9.0)}

	wantMatches(t, Format(r), `^  QUORUM +47 +block +0\.005 s +nil +0\.009 s$`)
}

func TestOnlyAWaitHasMissingVotes(t *testing.T) {
	decided, proposing := example(), example()
	decided.Rounds[0].Outcome = message.RoundCommitted
	proposing.Step = "propose"

	for _, r := range []message.Rounds{decided, proposing} {
		if text := Format(r); strings.Contains(text, "missing") {
			t.Errorf("votes are missing in:\n%s", text)
		}
	}
}

func TestIncompleteRecordSaysSo(t *testing.T) {
	r := example()
	r.State = message.RoundsDecided
	r.Resumed = true
	r.Rounds = []message.Round{{Round: 1}, {Round: 2}, {Round: 300}}

	wantMatches(t, Format(r), `\Ablock 7 took 301 rounds, as`, `^alice restarted`, `^round 0: not in`, `^rounds 3 to 299: not in`)

	for _, state := range []message.RoundsState{message.RoundsFetched, message.RoundsForgotten, message.RoundsInProgress, "new"} {
		r.State = state
		if text := Format(r); strings.Contains(text, "took") {
			t.Errorf("the state %s looks decided:\n%s", state, text)
		}
	}

	r.State, r.Step = message.RoundsDecided, "decided"
	if text := Format(r); strings.Contains(text, "took") {
		t.Errorf("a block that the node lacks looks stored:\n%s", text)
	}
}

func TestNodeThatWasBehindBlamesNoValidator(t *testing.T) {
	for name, fallBehind := range map[string]func(*message.Rounds){
		"fetched":   func(r *message.Rounds) { r.State = message.RoundsFetched },
		"restarted": func(r *message.Rounds) { r.Resumed = true },
		"skipped":   func(r *message.Rounds) { r.Rounds[0].Skipped = true },
		"missed":    func(r *message.Rounds) { r.Rounds[0].Reason = message.RoundMissed },
		"overtaken": func(r *message.Rounds) { r.Rounds[0].Precommits.QuorumMs = new(-5.0) },
	} {
		t.Run(name, func(t *testing.T) {
			r := example()
			r.State = message.RoundsDecided
			r.Rounds[0].Outcome = message.RoundFailed
			r.Rounds[0].Proposals = nil
			wantMatches(t, Format(r), `^  grace +10 +- +-$`, `^  QUORUM +47 +not reached`, `^  proposal +none`)

			fallBehind(&r)
			wantMatches(t, Format(r), `^  grace +10 +\? +\?$`, `^  QUORUM +47 +not seen`, `^  proposal +unknown`)
		})
	}
}

func TestTextFitsATerminal(t *testing.T) {
	r := example()
	r.Validators[0].Name = "validator-number-100"
	r.Validators[0].Stake = 1_000_000
	r.Rounds[0].Precommits = r.Rounds[0].Prevotes

	for line := range strings.SplitSeq(Format(r), "\n") {
		if ansi.StringWidth(line) > lineWidth || strings.HasPrefix(strings.TrimSpace(line), "ms") {
			t.Errorf("got the line %q", line)
		}
	}
}

func TestTextOfANodeStaysText(t *testing.T) {
	hostile := "\x1b[2J\r\t\f\xff\u202e\nforged" + strings.Repeat("x", 100_000)
	votes := message.RoundVotes{NilReason: message.NilReason(hostile), Votes: []message.RoundVote{{Validator: hostile}}}
	r := message.Rounds{
		Node: hostile, State: message.RoundsState(hostile), Step: hostile, Resumed: true,
		Validators: []message.RoundValidator{{Name: hostile, Offline: true}},
		Rounds: []message.Round{
			{Outcome: message.RoundFailed, Message: hostile, Prevotes: votes, Precommits: votes, Lock: &message.RoundLock{}},
			{Round: 2, Outcome: message.RoundCommitted, Proposer: hostile, PassMs: new(1.0), Timeouts: []message.RoundTimeout{{Step: hostile}}},
			{Round: 1<<32 - 1, Outcome: message.RoundFailed, Skipped: true, Unrecorded: []string{hostile}},
		},
	}

	failures, _ := Failures(1, r, message.Draw{Order: []message.Slot{{}, {Name: hostile}}})
	repetition, _ := Repetition(1, r)
	text := strings.Join(append(failures, Format(r), ExplainGap(r), repetition), "\n")

	hasControl := strings.ContainsFunc(text, func(r rune) bool { return r != '\n' && !unicode.IsPrint(r) })
	if hasControl || len(text) > 10_000 {
		t.Errorf("got %d bytes: %.2000q", len(text), text)
	}
}

func TestFailures(t *testing.T) {
	failed := func(number uint32) message.Round {
		return message.Round{Round: number, Outcome: message.RoundFailed, Message: "why"}
	}
	committed := message.Round{Round: 1, Outcome: message.RoundCommitted}
	order := []message.Slot{{Name: "bob"}, {Name: "carol", Key: types.PublicKey{1}}}
	complete := message.Draw{Order: order, Participants: make([]message.Participant, 2)}
	const unknown = "the node does not report who was drawn"

	for name, tt := range map[string]struct {
		blockRound  uint32
		rounds      []message.Round
		draw        message.Draw
		want        []string
		isExplained bool
	}{
		"the first round":    {0, nil, complete, nil, true},
		"an abandoned round": {0, []message.Round{{Round: 1, Outcome: message.RoundAbandoned}}, complete, nil, true},
		"a reason":           {1, []message.Round{failed(0), committed}, complete, []string{"round 0: why"}, true},
		"a repeated block":   {0, []message.Round{failed(0), committed}, complete, []string{"round 0: why"}, true},
		"no draw":            {1, nil, message.Draw{}, []string{"round 0: " + unknown}, false},
		"a part of the order": {
			2, nil, message.Draw{Order: order[:1], Participants: complete.Participants},
			[]string{"round 0: bob was drawn", "round 1: " + unknown}, false,
		},
		"hundreds of rounds": {
			500, []message.Round{failed(0), failed(499)}, complete,
			[]string{
				"round 0: why", "round 1: a guest of carol was drawn", "round 2: bob was drawn",
				"rounds 3 to 497: not listed here", "round 498: bob was drawn", "round 499: why",
			},
			false,
		},
	} {
		got, isExplained := Failures(tt.blockRound, message.Rounds{Rounds: tt.rounds}, tt.draw)
		if !slices.Equal(got, tt.want) || isExplained != tt.isExplained {
			t.Errorf("%s: got %q and %v, want %q and %v", name, got, isExplained, tt.want, tt.isExplained)
		}
	}
}

func TestOnlyAnEarlierBlockIsRepeated(t *testing.T) {
	r := message.Rounds{Rounds: []message.Round{{Round: 2, Outcome: message.RoundCommitted}, {Round: 3, Outcome: message.RoundAbandoned}}}

	for blockRound, want := range map[uint32]bool{0: true, 2: false} {
		if line, got := Repetition(blockRound, r); got != want {
			t.Errorf("a block of round %d: got %q", blockRound, line)
		}
	}
}
