package converge_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var keys = map[string]types.PublicKey{}

func key(name string) types.PublicKey {
	if _, ok := keys[name]; !ok {
		keys[name] = types.NewPrivateKey(types.SumHash([]byte(name))).Public()
	}
	return keys[name]
}

// parseStakes parses stakes such as "alice 30, bob 27". The name bob' stands for bob with another
// key.
func parseStakes(t *testing.T, online, chain, desired string) converge.Stakes {
	t.Helper()
	s := converge.Stakes{CountsForQuorum: map[types.PublicKey]bool{}}
	for _, name := range strings.Fields(online) {
		s.CountsForQuorum[key(name)] = true
	}
	each := func(list string, f func(name string, stake uint64)) {
		for _, one := range strings.Split(list, ", ") {
			var name string
			var stake uint64
			if _, err := fmt.Sscanf(one, "%s %d", &name, &stake); err != nil {
				t.Fatalf("%q: %v", one, err)
			}
			f(name, stake)
		}
	}
	each(chain, func(name string, stake uint64) {
		s.Chain.Validators = append(s.Chain.Validators, message.Validator{
			Name: strings.TrimSuffix(name, "'"), Key: key(name), VRFKey: key(name + "/vrf"), Stake: stake, EffectiveStake: stake,
		})
	})
	each(desired, func(name string, stake uint64) {
		s.Desired = append(s.Desired, genesis.Validator{Name: strings.TrimSuffix(name, "'"), Key: key(name), VRFKey: key(name + "/vrf"), Stake: stake})
	})
	return s
}

func TestChanges(t *testing.T) {
	const four = "alice 30, bob 27, carol 23, dave 20"
	const all = "alice bob carol dave"
	for name, tt := range map[string]struct {
		online, chain, desired string
		send, waiting, blocked string
	}{
		"nothing to do": {online: all, chain: four, desired: four},
		"different stakes": {online: all, chain: four, desired: "alice 31, bob 27, carol 20, dave 20",
			send: "the stake of carol changes from 23 to 20, the stake of alice changes from 30 to 31"},
		"one joins": {online: all + " erin", chain: four, desired: four + ", erin 40", send: "erin joins with a stake of 40"},
		"one joins, and has not caught up": {online: all, chain: four, desired: four + ", erin 40",
			waiting: "erin joins with a stake of 40 once caught up"},
		"one leaves": {online: all, chain: four, desired: "alice 30, bob 27, carol 23", send: "dave leaves with its stake of 20"},
		"one replaces another": {online: all, chain: four, desired: "alice 30, bob 27, carol 23, erin 20",
			waiting: "erin joins with a stake of 20 once caught up; then dave leaves with its stake of 20"},
		"one replaces an offline one": {online: "alice bob carol", chain: four, desired: "alice 30, bob 27, carol 23, erin 20",
			send: "dave leaves with its stake of 20", waiting: "erin joins with a stake of 20 once caught up"},
		"all are replaced": {online: all, chain: four, desired: "erin 9",
			waiting: "erin joins with a stake of 9 once caught up; then carol leaves with its stake of 23, dave leaves with its stake of 20, alice leaves with its stake of 30, bob leaves with its stake of 27"},
		"an offline validator gets more stake": {online: "alice bob carol", chain: four, desired: "alice 30, bob 27, carol 23, dave 50",
			blocked: "the stake of dave changes from 20 to 50: blocked, because 80 of a total stake of 130 would be online; more than two thirds are required. Revert the change, or wait for validators to be online: dave"},
		"an offline validator gets slightly more stake": {online: "alice bob carol", chain: four, desired: "alice 30, bob 27, carol 23, dave 30",
			send: "the stake of dave changes from 20 to 30"},
		"an online validator leaves while another is offline": {online: "alice bob carol", chain: four, desired: "alice 30, bob 5, dave 20",
			send:    "the stake of bob changes from 27 to 5",
			blocked: "carol leaves with its stake of 23: blocked, because 35 of a total stake of 55 would be online; more than two thirds are required. Revert the change, or wait for validators to be online: dave"},
		"one of two changes is blocked": {online: "alice bob carol", chain: four, desired: "alice 35, bob 27, carol 23, dave 90",
			send:    "the stake of alice changes from 30 to 35",
			blocked: "the stake of dave changes from 20 to 90: blocked, because 85 of a total stake of 175 would be online; more than two thirds are required. Revert the change, or wait for validators to be online: dave"},
		"a decrease that needs an increase first": {online: "alice bob carol", chain: four, desired: "alice 1, bob 80, carol 1, dave 20",
			send: "the stake of alice changes from 30 to 1, the stake of bob changes from 27 to 80, the stake of carol changes from 23 to 1"},
		"the quorum is lost": {online: "alice bob", chain: four, desired: "alice 30, bob 27, carol 23, dave 1",
			blocked: "the stake of dave changes from 20 to 1: blocked until a quorum is online, which has to commit these changes"},
		"a new key": {online: "alice bob carol", chain: four, desired: "alice 30, bob 27, carol 23, dave' 20",
			send: "dave leaves with its stake of 20", waiting: "dave joins with a stake of 20 once caught up"},
		"a new key, with an online node": {online: "alice bob carol dave'", chain: four, desired: "alice 30, bob 27, carol 23, dave' 20",
			send: "dave leaves with its stake of 20, dave joins with a stake of 20"},
		"a new key, with the old node online": {online: all, chain: four, desired: "alice 30, bob 27, carol 23, dave' 20",
			send: "dave leaves with its stake of 20", waiting: "dave joins with a stake of 20 once caught up"},
		"a total above the maximum in between": {online: "alice bob", chain: "alice 6000000000000000, bob 1000000000000000, carol 2000000000000000",
			desired: "alice 1000000000000000, bob 6000000000000000, carol 2000000000000000",
			blocked: "the stake of alice changes from 6000000000000000 to 1000000000000000, the stake of bob changes from 1000000000000000 to 6000000000000000: blocked, because no order of these changes keeps a quorum online. Change the stakes in smaller steps"},
		"a new key of the only validator": {online: "alice", chain: "alice 5", desired: "alice' 5",
			blocked: "alice joins with a stake of 5, alice leaves with its stake of 5: blocked, because no order of these changes keeps a quorum online. Change the stakes in smaller steps"},
		"the maximum total": {online: "alice bob", chain: "alice 9007199254740980, bob 11", desired: "alice 11, bob 9007199254740980",
			send: "the stake of alice changes from 9007199254740980 to 11, the stake of bob changes from 11 to 9007199254740980"},
	} {
		t.Run(name, func(t *testing.T) {
			c := converge.NewChanges(parseStakes(t, tt.online, tt.chain, tt.desired))
			if got := topology.FormatChanges(c.Send); got != tt.send {
				t.Errorf("submitted:\n got %s\nwant %s", got, tt.send)
			}
			if c.Waiting != tt.waiting {
				t.Errorf("waiting:\n got %s\nwant %s", c.Waiting, tt.waiting)
			}
			if c.BlockedReason != tt.blocked {
				t.Errorf("blocked:\n got %s\nwant %s", c.BlockedReason, tt.blocked)
			}
		})
	}
}

// In a network with the maximum number of validators, one has to leave before another one joins.
func TestChangesAtMaxValidators(t *testing.T) {
	s := converge.Stakes{CountsForQuorum: map[types.PublicKey]bool{key("new"): true}}
	for i := range types.MaxValidators {
		name := fmt.Sprint("v", i)
		s.CountsForQuorum[key(name)] = true
		s.Chain.Validators = append(s.Chain.Validators, message.Validator{Name: name, Key: key(name), Stake: 1, EffectiveStake: 1})
		s.Desired = append(s.Desired, genesis.Validator{Name: name, Key: key(name), Stake: 1})
	}
	s.Desired[7] = genesis.Validator{Name: "new", Key: key("new"), Stake: 1}
	if c := converge.NewChanges(s); topology.FormatChanges(c.Send) != "v7 leaves with its stake of 1, new joins with a stake of 1" {
		t.Errorf("submitted: %s; %+v", topology.FormatChanges(c.Send), c)
	}
}

// Changes that get closer to a quorum are submitted even if there is none by the newest block.
func TestChangesRestoreQuorum(t *testing.T) {
	s := parseStakes(t, "alice bob", "alice 30, bob 27, carol 90", "alice 90, bob 90, carol 90")
	s.Chain.Validators[2].EffectiveStake = 1
	c := converge.NewChanges(s)
	if got, want := topology.FormatChanges(c.Send), "the stake of alice changes from 30 to 90, the stake of bob changes from 27 to 90"; got != want {
		t.Errorf("submitted:\n got %s\nwant %s", got, want)
	}
}

// fakeChain is a chain that applies stake changes.
type fakeChain struct {
	newest, previous map[string]uint64 // stakes by the newest block, and by the one before
	online           map[string]bool
}

func (c *fakeChain) isQuorum(stakes map[string]uint64) bool {
	var online, total uint64
	for name, stake := range stakes {
		total += stake
		if c.online[name] {
			online += stake
		}
	}
	return 3*online > 2*total
}

func (c *fakeChain) stakes(desired map[string]uint64) converge.Stakes {
	s := converge.Stakes{CountsForQuorum: map[types.PublicKey]bool{}}
	for _, name := range testNames {
		s.CountsForQuorum[key(name)] = c.online[name]
		if c.newest[name]+c.previous[name] > 0 {
			s.Chain.Validators = append(s.Chain.Validators, message.Validator{
				Name: name, Key: key(name), VRFKey: key(name + "/vrf"), Stake: c.newest[name], EffectiveStake: c.previous[name],
			})
		}
		if desired[name] > 0 {
			s.Desired = append(s.Desired, genesis.Validator{Name: name, Key: key(name), VRFKey: key(name + "/vrf"), Stake: desired[name]})
		}
	}
	return s
}

var testNames = []string{"a", "b", "c", "d", "e", "f"}

// For random stakes and offline nodes: no single change loses the quorum, the chain reaches the
// desired stakes once all nodes are online, and blocked changes would have lost the quorum.
func TestChangesKeepQuorum(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		draw := func(what string) map[string]uint64 {
			return rapid.MapOfN(rapid.SampledFrom(testNames), rapid.Uint64Range(1, 9), 1, len(testNames)).Draw(rt, what)
		}
		desired := draw("desired")
		c := &fakeChain{newest: draw("chain"), online: map[string]bool{}}
		for _, name := range testNames {
			c.online[name] = rapid.IntRange(0, 3).Draw(rt, "online") > 0
		}
		c.previous = c.newest
		if rapid.Bool().Draw(rt, "changed") {
			c.previous = draw("before")
		}
		before := c.previous
		took := c.applyChanges(rt, desired)
		if took.BlockedReason == "" && took.Waiting == "" && len(took.Send) == 0 && fmt.Sprint(c.newest) != fmt.Sprint(desired) {
			rt.Fatalf("no change and no message for %v, desired %v", c.newest, desired)
		}
		if c.isQuorum(before) && c.isQuorum(c.newest) && took.BlockedReason != "" {
			c.checkBlocked(rt, desired)
		}
		for _, name := range testNames {
			c.online[name] = true
		}
		for range 3 { // joining validators come before leaving ones
			c.applyChanges(rt, desired)
		}
		if fmt.Sprint(c.newest) != fmt.Sprint(desired) {
			rt.Fatalf("the final stakes are %v, want %v", c.newest, desired)
		}
	})
}

// applyChanges applies the changes that can be submitted now.
func (c *fakeChain) applyChanges(rt *rapid.T, desired map[string]uint64) converge.Changes {
	changes := converge.NewChanges(c.stakes(desired))
	if len(changes.Send) > 0 && !c.isQuorum(c.previous) {
		rt.Fatalf("%s: submitted while the quorum is lost", topology.FormatChanges(changes.Send))
	}
	for _, one := range changes.Send {
		had := c.isQuorum(c.newest)
		if c.newest[one.Name] != one.OldStake || one.OldStake == one.Stake {
			rt.Fatalf("%s, but %s has %d", one, one.Name, c.newest[one.Name])
		}
		next := map[string]uint64{}
		for name, stake := range c.newest {
			next[name] = stake
		}
		if next[one.Name] = one.Stake; one.Stake == 0 {
			delete(next, one.Name)
		}
		c.newest = next
		if had && !c.isQuorum(next) {
			rt.Fatalf("%s: the quorum is lost with %v, online %v", one, next, c.online)
		}
	}
	c.previous = c.newest
	return changes
}

// checkBlocked checks that there would be no quorum after all changes, with the joining nodes
// online.
func (c *fakeChain) checkBlocked(rt *rapid.T, desired map[string]uint64) {
	after := &fakeChain{online: map[string]bool{}}
	for _, name := range testNames {
		after.online[name] = c.online[name] || c.newest[name] == 0
	}
	if after.isQuorum(desired) {
		rt.Fatalf("changes are blocked although %v has a quorum with %v online", desired, slices.Sorted(func(yield func(string) bool) {
			for name, is := range after.online {
				if is && !yield(name) {
					return
				}
			}
		}))
	}
}
