package releases_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"sync"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// usedCommands has each command that has run.
var usedCommands sync.Map

// exemptCommands says why a command is no client of today's nodes.
var exemptCommands = map[string]string{
	"up":         "it runs the nodes of its own release",
	"test":       "it runs the nodes of its own release",
	"node":       "it runs a node of its own release",
	"init":       "it only writes a manifest",
	"lab":        "it checks the server of a student",
	"version":    "it contacts no node",
	"completion": "it contacts no node",
	"manual":     "it contacts no node",
}

// commands returns those that the help lists.
func (u *user) commands(t *testing.T) (names []string) {
	help := u.posnet(t, "help")
	for _, match := range regexp.MustCompile(`(?m)^  ([a-z-]+) +[A-Z]`).FindAllStringSubmatch(help.Stdout, -1) {
		names = append(names, match[1])
	}
	if !slices.Contains(names, "send") {
		t.Fatalf("cannot find the commands in the help:\n%s", help.Stdout)
	}

	return names
}

func (u *user) checkAllCommandsRan(t *testing.T) {
	for _, name := range u.commands(t) {
		if _, isUsed := usedCommands.Load(name); !isUsed && exemptCommands[name] == "" {
			t.Errorf("no test runs the command %s: add one, or a reason to exemptCommands", name)
		}
	}
}

type receipt struct {
	ID      types.Hash
	Height  uint64
	Pending string
}

// submit runs a command that sends a record, and finds that in the reported block.
func (u *user) submit(t *testing.T, format string, values ...any) receipt {
	t.Helper()

	r := decode[receipt](t, u.posnet(t, format+" -o json", values...))
	wantEqual(t, "height", r.Height, u.network.committed(t, r.ID).Height)

	return r
}

func (u *user) testWallet(t *testing.T) {
	mine := decode[struct{ Account types.Account }](t, u.posnet(t, "key new mine -o json")).Account

	minted := u.submit(t, "mint mine 700")
	sent := u.submit(t, "send --from mine --to dev50 23")
	wantEqual(t, "exit code of an overdraft", u.posnet(t, "send --from mine --to dev50 678").ExitCode, 1)

	wantEqual(t, "balance", u.network.balance(t, mine).Balance, 677)
	u.posnet(t, "balance mine").want(t, "677")
	u.posnet(t, "history mine -o json").want(t, minted.ID.String(), sent.ID.String())
	u.posnet(t, `call {"op":"block","args":{"height":%d,"ids":true}}`, sent.Height).want(t, sent.ID.String())
	u.posnet(t, "status -o json").want(t, u.network.status(t).NetworkID.String())
}

func (u *user) testLoad(t *testing.T) {
	before := u.network.status(t).Totals.Records

	report := decode[struct{ Sent, Committed uint64 }](t, u.posnet(t, "load --from %s --rate 20 --for 1s -o json", u.key))
	if report.Sent == 0 || report.Committed != report.Sent {
		t.Errorf("the load reports %+v", report)
	}

	// The load can have seen its last block on another node.
	await.NoError(t, "the chain has the load", func() error {
		if added := u.network.status(t).Totals.Records - before; added < report.Sent {
			return fmt.Errorf("it has %d of %d records", added, report.Sent)
		}
		return nil
	})
}

func (u *user) testWatch(t *testing.T) {
	winner := decode[message.Winner](t, u.posnet(t, "watch --count 1 -o json --url %s", u.network.url))

	block, err := u.network.client.Block(t.Context(), int64(winner.Height), client.BlockArgs{})
	check(t, err)
	wantEqual(t, "hash", winner.Hash, block.Hash)
}

// testVerification runs all commands that verify. trusted is an earlier block.
func (u *user) testVerification(t *testing.T, trusted message.Block) {
	id := u.network.status(t).NetworkID
	receiver := decode[struct{ Account types.Account }](t, u.posnet(t, "key new receiver -o json")).Account
	sent := u.submit(t, "send --from %s --to receiver 431", u.key)

	u.posnet(t, "verify %s -o json", u.network.url).want(t, id.String())

	for _, anchor := range []string{"--network " + id.String(), fmt.Sprintf("--trust %d:%s", trusted.Index, trusted.Hash)} {
		u.posnet(t, "proof %s --write proof.json %s", sent.ID, anchor).want(t)
		u.posnet(t, "proof --check proof.json %s", anchor).want(t, fmt.Sprintf("is in block %d ", sent.Height))
	}

	// The state has a proof only in the next block.
	u.submit(t, "send --from %s --to dev50 1 --network %s", u.key, id)
	u.posnet(t, "snapshot save").want(t, receiver.String())

	// The nodes of the copy would be those of the release, so echo replaces them.
	u.posnet(t, "fork %s --network %s --dir fork --binary echo", u.network.url, id).want(t)
	u.run(t, "grep", "-r", receiver.String(), "fork").want(t, "431")
}

// resolve continues a command whose result is unknown.
func (u *user) resolve(t *testing.T, r result) {
	t.Helper()

	var unknown receipt
	if r.ExitCode != 3 || json.Unmarshal([]byte(r.Stdout), &unknown) != nil {
		t.Fatalf("want an unknown result, got %+v", r)
	}
	wantEqual(t, "resolved record", u.submit(t, "resolve %s", unknown.Pending).ID, unknown.ID)
}

func (u *user) testMining(t *testing.T) {
	before := u.network.status(t).Height
	mined := decode[struct{ Height uint64 }](t, u.posnet(t, "mine 3 -o json")).Height

	if after := u.network.status(t).Height; mined < before+3 || after < mined {
		t.Errorf("mining 3 blocks reports height %d, and the chain grew from %d to %d", mined, before, after)
	}
}

func (u *user) testCheckpoint(t *testing.T) {
	u.submit(t, "send --from %s --to label:saved 5", u.key)
	u.posnet(t, "checkpoint save paid").want(t)
	u.posnet(t, "checkpoint list").want(t, "paid")

	u.submit(t, "send --from %s --to label:saved 7", u.key)
	u.posnet(t, "revert paid").want(t)
	u.network.client = u.network.dial(t) // the nodes have restarted

	account := decode[struct{ Account types.Account }](t, u.posnet(t, "balance label:saved -o json")).Account
	wantEqual(t, "reverts", u.network.status(t).Reverts, 1)
	wantEqual(t, "balance after the revert", u.network.balance(t, account).Balance, 5)
}

func (u *user) testFault(t *testing.T) {
	u.posnet(t, "fault delay 10ms alice --for 1h").want(t)
	wantEqual(t, "alice has a fault", u.network.status(t).Faults != nil, true)

	u.posnet(t, "fault clear").want(t)
	wantEqual(t, "faults of alice", u.network.status(t).Faults, nil)
}

func (u *user) testBlock(t *testing.T) {
	sent := u.submit(t, "send --from %s --to dev50 4817", u.key)
	block, err := u.network.client.Block(t.Context(), int64(sent.Height), client.BlockArgs{})
	check(t, err)

	u.posnet(t, "block %d", sent.Height).want(t, "dev50")
	u.posnet(t, "block %d -o json", sent.Height).want(t, block.Hash.String(), "4817")
}

// testSet adds only one token of stake, so that the same validators have a quorum.
func (u *user) testSet(t *testing.T) {
	firstValidator := func() message.Validator {
		set, err := u.network.client.Validators(t.Context(), 0)
		check(t, err)

		return set.Validators[0]
	}

	before := firstValidator()
	u.posnet(t, `set {"validators":[{"name":%q,"stake":%d}]}`, before.Name, before.Stake+1).want(t)

	// The command can have seen the change on another node.
	await.NoError(t, "the new stake", func() error {
		if stake := firstValidator().Stake; stake != before.Stake+1 {
			return fmt.Errorf("%s has the stake %d, and had %d", before.Name, stake, before.Stake)
		}
		return nil
	})
}

// testControl stops and starts nodes. It ends the network.
func (u *user) testControl(t *testing.T) {
	n := u.network
	u.posnet(t, "logs").want(t, "alice")

	u.posnet(t, "stop carol").want(t)
	u.posnet(t, "stop dave").want(t)
	withoutQuorum := u.posnet(t, "send --from %s --to dev50 1 --timeout 3s -o json", u.key)
	u.posnet(t, "start dave").want(t)
	u.resolve(t, withoutQuorum)

	before := n.status(t).NetworkID
	u.posnet(t, "reset").want(t)
	n.client = n.dial(t)
	if n.status(t).NetworkID == before {
		t.Error("the network has kept its id after a reset")
	}

	u.posnet(t, "down").want(t)
	await.NoError(t, "the end of the network", func() error {
		if n.client.Err() == nil {
			return fmt.Errorf("%s is still connected", n.url)
		}
		return nil
	})
}

// testDelegation follows tokens through two epochs. Some stay with dave.
func (u *user) testDelegation(t *testing.T) {
	own := message.EventFilter{Account: accountOf(t, u.key)}

	u.submit(t, "delegate --from %s --to dave 50000", u.key)
	wantEqual(t, "bonded tokens", u.network.awaitEvent(t, message.EventBond, own).Amount, 50000)

	u.submit(t, "undelegate --from %s --validator dave 1000", u.key)
	if paid := u.network.awaitEvent(t, message.EventPayout, own).Amount; paid < 999 {
		t.Errorf("the payout is %d tokens, want 1000 with rounding and rewards", paid)
	}
}

// testPenalty reads the state of dave, who was slashed.
func (u *user) testPenalty(t *testing.T, state string) {
	slash := u.network.awaitEvent(t, message.EventSlash, message.EventFilter{Account: accountOf(t, u.key)})

	u.posnet(t, "status").want(t, state)
	u.posnet(t, "delegations %s", u.key).want(t, "dave", state)
	u.posnet(t, "history %s", slash.Validator).want(t, "delegate")

	u.posnet(t, "events --kind slash --account %s -o json", u.key).want(t, fmt.Sprintf(`"loss": %d`, slash.Loss))
}
