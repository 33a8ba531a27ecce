package faults_test

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/cli/usage"
)

// action is something that the manual offers.
type action struct {
	name     string
	commands []string // of posnet, for TestUserKnowsAllCommands
	weight   int
	applies  func(*model) bool
	do       func(*user)
}

var actions = []action{
	{"add validators", nil, 24, func(m *model) bool { return len(m.stakes) < maxNodes }, addValidators},
	{"remove validators", nil, 5, hasPeers, removeValidators},
	{"change stakes", nil, 6, always, changeStakes},
	{"change the configuration", nil, 3, always, changeConfiguration},
	{"change the configuration without the manifest", []string{"set"}, 2, isUndisturbed, setConfiguration},
	{"slow down the chain", []string{"set"}, 2, isUndisturbed, slowDown},
	{"hibernate", nil, 1, always, hibernate},
	{"pause", nil, 1, always, pause},
	{"make blocks until nodes prune", nil, 3, func(m *model) bool { return !m.hasPruned && len(m.stakes) <= 4 }, prune},
	{"move to a small volume", nil, 2, always, useSmallVolume},
	{"fill a volume", nil, 5, hasRoom, fillVolume},
	{"enlarge the volumes", nil, 20, func(m *model) bool { return len(m.full) > 0 }, enlargeVolumes},
	{"edit while validators are away", nil, 6, hasPeers, editWhileAway},

	{"stop", []string{"stop"}, 10, hasRoom, stop},
	{"start", []string{"start"}, 16, func(m *model) bool { return len(m.stopped) > 0 }, start},
	{"restart", nil, 4, always, restart},
	{"kill", nil, 5, always, kill},
	{"lose disks", nil, 5, hasPeers, loseDisks},
	{"freeze", nil, 3, hasRoom, freeze},
	{"thaw", nil, 30, func(m *model) bool { return len(m.frozen) > 0 }, thaw},
	{"suspend", nil, 1, always, suspend},
	{"down and up", []string{"down", "up"}, 3, always, downAndUp},
	{"reset", []string{"reset", "snapshot save"}, 1, always, reset},
	{"save a checkpoint", []string{"checkpoint save"}, 14, always, saveCheckpoint},
	{"save a checkpoint under a fault", nil, 4, hasRoom, underFault(saveCheckpoint)},
	{"revert", []string{"revert"}, 24, hasCheckpoints, revert},
	{"kill posnet during a revert", nil, 6, hasCheckpoints, killDuringRevert},
	{"delete a checkpoint", []string{"checkpoint delete", "checkpoint list"}, 3, hasCheckpoints, deleteCheckpoint},

	{"disconnect", []string{"fault disconnect"}, 3, hasRoom, addFault("disconnect")},
	{"partition", []string{"fault partition"}, 3, hasRoom, addFault("partition")},
	{"cut", []string{"fault cut"}, 4, hasRoom, addFault("cut")},
	{"stop for some time", []string{"fault stop"}, 3, hasRoom, addFault("stop")},
	{"withhold", []string{"fault withhold"}, 6, hasRoom, addFault("withhold")},
	{"censor", []string{"fault censor"}, 3, hasRoom, addFault("censor")},
	{"delay", []string{"fault delay"}, 6, hasRoom, addFault("delay")},
	{"equivocate", []string{"fault equivocate"}, 3, hasPeers, equivocate},
	{"wipe", []string{"fault wipe"}, 8, hasPeers, wipe},
	{"wipe each node in turn", nil, 8, hasOldBlocks, wipeInTurn},
	{"exchange all nodes", nil, 6, hasOldBlocks, exchangeNodes},
	{"wipe under a fault", nil, 10, hasRoom, underFault(wipe)},
	{"restart under a fault", nil, 6, hasRoom, underFault(restart)},
	{"add validators under a fault", nil, 2, hasRoom, underFault(addValidators)},
	{"remove validators under a fault", nil, 3, hasRoom, underFault(removeValidators)},
	{"clear one fault", nil, 8, hasFaults, clearOne},
	{"clear all faults", []string{"fault clear"}, 8, hasFaults, clearAll},
	{"a short outage", nil, 5, hasPeers, shortOutage},
	{"end all disturbances", nil, 12, func(m *model) bool { return m.disturbances() > 0 }, heal},

	{"pay", []string{"send", "status", "fault list"}, 2, always, (*user).check},
	{"mint", []string{"mint"}, 2, always, func(u *user) { u.payments.mint() }},
	{"mine", []string{"mine"}, 4, always, mine},
	{"resolve", []string{"resolve"}, 3, always, func(u *user) { u.payments.resolve() }},
	{"delegate", []string{"delegate"}, 6, hasStaking, delegate},
	{"undelegate", []string{"undelegate"}, 3, hasStaking, undelegate},
	{"join as a guest", []string{"call"}, 5, func(m *model) bool { return m.hasGuests }, join},
	{"send load", []string{"load"}, 1, always, sendLoad},
	{"audit", []string{"verify", "proof", "logs"}, 2, always, audit},
	{"wait", nil, 3, always, func(*user) { time.Sleep(2 * time.Second) }},
}

const (
	onlyReads  = "it only reads what the checker reads from the client API"
	noNetwork  = "it uses no network"
	ownNetwork = "it runs a network of its own"
)

var exemptCommands = map[string]string{
	"balance": onlyReads, "delegations": onlyReads, "events": onlyReads, "history": onlyReads, "watch": onlyReads,
	"block":      onlyReads,
	"completion": noNetwork, "help": noNetwork, "init": noNetwork, "key": noNetwork, "manual": noNetwork, "version": noNetwork,
	"fork": ownNetwork, "test": ownNetwork,
	"node":      "it runs one node by hand, outside a local network",
	"lab init":  noNetwork,
	"lab check": "it needs the builder rule of the lab; test/lab runs it",
}

func always(*model) bool       { return true }
func hasPeers(m *model) bool   { return len(m.stakes) > 1 }
func hasFaults(m *model) bool  { return len(m.faults) > 0 }
func hasStaking(m *model) bool { return m.hasStaking }

func hasOldBlocks(m *model) bool { return m.hasPruned && len(m.stakes) <= 4 }

func isUndisturbed(m *model) bool { return m.disturbances() == 0 }

// hasRoom limits the disturbances, because a chain that is always halted shows little.
func hasRoom(m *model) bool { return hasPeers(m) && m.disturbances() < 3 }

// chooseHabits returns the actions of one user, each as often as it is likely. Users who repeat a few actions find
// other defects than those who do everything; this is known as swarm testing.
func chooseHabits(random *rand.Rand) (habits []action) {
	for _, a := range actions {
		habits = append(habits, slices.Repeat([]action{a}, a.weight*pick(random, 1, 4, 4, 12))...)
	}
	return habits
}

func chooseAction(u *user, habits []action) action {
	for {
		if a := pick(u.random, habits...); a.applies(u.model) {
			return a
		}
	}
}

// chooseGroup returns some of the names, as people would group them: by age, by stake, or at random.
func chooseGroup(u *user, names []string) []string {
	if len(names) == 0 {
		return nil
	}

	newcomers := without(names, u.model.founders)
	small := filter(names, func(name string) bool { return u.model.stakes[name] < u.model.largestStake()/2 })
	some := filter(names, func(string) bool { return u.random.IntN(2) == 0 })
	one := []string{pick(u.random, names...)}

	group := pick(u.random, one, one, some, small, newcomers, without(names, newcomers), without(names, newcomers))
	if len(group) == 0 || len(group) == len(names) && u.random.IntN(4) > 0 {
		return one
	}
	return group
}

func delegate(u *user) {
	for _, name := range chooseGroup(u, u.model.names()) {
		u.shell.try("posnet delegate --from dev0 --to %s %d --timeout 1s", name, 1+u.model.stakes[name]*9/10)
	}
}

func undelegate(u *user) {
	for _, name := range chooseGroup(u, u.model.names()) {
		u.shell.try("posnet undelegate --from dev0 --validator %s all --timeout 1s", name)
	}
}

func join(u *user) {
	if v := u.look(); len(v.nodes) > 0 {
		u.shell.try(`posnet call --url %s '{"op": "join", "args": {"balance": %d, "bpm": 70, "lease": %t}}'`,
			v.nodes[pick(u.random, v.names()...)].address, pick(u.random, 10, 1000), u.random.IntN(2) == 0)
	}
}

// mine must succeed on a calm network. On another one, it may fail with a reason, or take so long that it is interrupted.
func mine(u *user) {
	isCalm := u.model.disturbances() == 0 && !u.model.isEdited
	if isCalm {
		u.awaitRest()
	}

	out := u.shell.tryFor(commandTimeout(!isCalm), "posnet mine %d -o json", pick(u.random, 1, 5, 60))
	switch {
	case isCalm && out.exitCode == 0:
		u.checkCaughtUp(out, decode[struct{ Height uint64 }](u.t, out).Height, u.model.names()...)
	case isCalm, out.exitCode > 0 && !miningFailure.MatchString(out.stderr):
		u.t.Fatal(out)
	}
}

var miningFailure = regexp.MustCompile("the chain is halted|no node responds")

// sendLoad relies on the command, which fails unless each transfer is committed once.
func sendLoad(u *user) {
	heal(u)
	u.awaitRest()
	u.shell.run("posnet load --rate 100 --for 1s")
}

func audit(u *user) {
	u.checkChain()

	u.await("a payment has a proof", func(v view) error {
		if err := u.payments.send(v.nodes[u.model.names()[0]], sendTimeout).err(); err != nil {
			return err
		}
		return u.shell.peek("posnet proof %s", u.payments.all[len(u.payments.all)-1].ID).err()
	})
	u.await("the chain is valid", func(view) error { return verifyError(u.shell.peek("posnet verify")) })
}

// verifyError accepts the result of posnet verify for a pruned chain, of which it can check only a part.
func verifyError(out output) error {
	if out.exitCode == usage.ExitUnknown {
		return nil
	}
	return out.err()
}
