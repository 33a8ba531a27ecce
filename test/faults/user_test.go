package faults_test

import (
	"flag"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/freeport"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
)

var (
	users     = flag.Int("users", 3, "number of seeds that run at a time")
	program   = flag.String("posnet", "", "absolute path of the program for TestRandomUser; empty: that of this tree")
	waitLimit = flag.Duration("wait", await.Timeout, "time that TestRandomUser waits for what must happen")
)

const (
	actionsPerSeed = 24
	// Without a search, as many seeds run as fit in about three minutes. lastSeedStart leaves the last ones a minute,
	// and tierSeeds is more than any host starts until then.
	lastSeedStart = 2 * time.Minute
	tierSeeds     = 1000
)

// TestRandomUser does what the manual offers, in random order. A seed determines the manifest and the choices, but
// neither the keys nor the timing.
//
// Half of the networks include a node of the last release. The checker knows only the client API,
// the output of commands, and its own actions. It requires:
//
//   - All nodes report the same hash for a height, and no honest validator is accused.
//   - A confirmed payment is in exactly one block.
//   - An archive keeps each block that it has served, unless the user wipes it.
//   - A wipe or a removal deletes no last copy of a block within keepBlocks, unless it says so. A restored node has its blocks.
//   - No validator moves to another address, unless a start says so. Console and metrics never move.
//   - An edit does not halt a chain that continues without some validators.
//   - A connected quorum makes a transfer final. No node stores a block that the listed faults rule out.
//   - The output of up, start, status, send and fault is true. After a change, nodes get time to notice it.
//
// Small and full volumes need root on Linux.
//
// -posnet PATH tests another build, -wait 20s gives up sooner, and -artifacts keeps the logs.
func TestRandomUser(t *testing.T) {
	if _, err := exec.LookPath("pkill"); err != nil {
		suitetest.SkipMissing(t, "pkill is missing: install procps")
	}

	installReleasedNode(t, installProgram(t))

	seeds := suitetest.SeedsFrom(t, 1, tierSeeds, tierSeeds) // the timing varies each run, so a fixed seed finds new cases

	start := time.Now()
	isDue := func(n uint64) bool {
		hasTime := suitetest.IsSearch() || time.Since(start) < lastSeedStart
		return n < uint64(len(seeds)) && hasTime
	}

	var started atomic.Uint64
	var wg sync.WaitGroup
	for range *users {
		wg.Go(func() {
			for n := started.Add(1) - 1; isDue(n); n = started.Add(1) - 1 {
				suitetest.RunSeed(t, seeds[n], func(t *testing.T) { playSeed(t, seeds[n]) })
			}
		})
	}
	wg.Wait()
}

func playSeed(t *testing.T, seed uint64) {
	u := newUser(t, seed)
	save(u)
	up(u)

	if u.random.IntN(2) == 0 { // many networks begin small
		addValidators(u)
	}

	if u.random.IntN(2) == 0 { // or few seeds would reach a revert
		saveCheckpoint(u)
	}

	habits := chooseHabits(u.random)
	for step := range uint64(actionsPerSeed) {
		// With a generator for each step, an action that depends on the timing hardly changes the later ones.
		u.random = rand.New(rand.NewPCG(seed, step+1))
		a := chooseAction(u, habits)

		u.shell.comment(a.name)
		a.do(u)

		// A transfer after each action would leave no chain idle, and give each change time.
		if u.look(); u.random.IntN(4) > 0 {
			u.check()
		}
	}

	u.shell.comment("the end")
	u.checkChain()
	u.shell.run("posnet down")
	leaveSmallVolumes(u)
	if err := verifyError(u.shell.try("posnet verify .posnet/%s", networkName)); err != nil {
		u.t.Fatal(err)
	}
}

// user has one network in a directory of its own.
type user struct {
	*checker
	random  *rand.Rand
	ports   *freeport.Block   // those of the client API, of p2p, of the console and of the metrics
	volumes map[string]string // the newest small volume of each node

	hasReleasedNode bool // one node runs the last release
}

func newUser(t *testing.T, seed uint64) *user {
	ports, err := freeport.Allocate(2*len(nodeNames) + 2)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(ports.Release)

	random := rand.New(rand.NewPCG(seed, 0))
	sh := &shell{t: t, dir: t.ArtifactDir()}
	m := &monitor{t: t, shell: sh, model: newModel(randomManifest(random)), reader: &reader{}}
	m.addresses = addressBook{console: ports.Address(2 * len(nodeNames)), metrics: ports.Address(2*len(nodeNames) + 1)}
	m.addresses.nodes = map[string]string{}
	u := &user{checker: &checker{monitor: m, refuted: map[string]bool{}}, random: random, ports: ports, volumes: map[string]string{}}

	u.hasReleasedNode = seed%2 == 1

	t.Cleanup(func() {
		os.WriteFile(filepath.Join(sh.dir, "actions.sh"), []byte(strings.Join(sh.script, "\n")), 0o600) // for -artifacts
		if t.Failed() {
			u.logFailure()
		}

		u.reader.close()
		sh.peek("pkill -CONT %s", processOf(".*"))
		if err := sh.peek("posnet down").err(); err != nil {
			t.Error(err)
		}
	})

	return u
}

// follow begins the record of a new chain.
func (u *user) follow(network types.Hash) {
	clear(u.addresses.nodes)
	u.reader.close()
	u.reader = &reader{history: newHistory(network)}
	for i := range nodeNames {
		u.reader.ports = append(u.reader.ports, &apiPort{address: u.ports.Address(i)})
	}

	u.payments = &payments{t: u.t, shell: u.shell}
}

// checkChain ends all disturbances, and compares the whole chain with the user's record.
func (u *user) checkChain() {
	heal(u)
	u.awaitRest()
	u.check()

	// After a removal, posnet does not restart the last validator at the cost of its pending records, and says so.
	isClosed := u.addresses.checkGateway(u.model.hasGuests) != nil
	if isClosed && strings.Contains(u.shell.peek("posnet logs").stdout, "lose its pending records") {
		downAndUp(u)
		u.awaitRest()
	}
	u.await("the console and the metrics have their addresses", func(view) error { return u.addresses.checkGateway(u.model.hasGuests) })

	u.payments.check(u.reader.history)
	u.checkExits()
}

func (u *user) logFailure() {
	v, _ := u.reader.read(u.model.frozen) // a fork is reported already
	for _, name := range v.names() {
		n := v.nodes[name]
		u.t.Logf("%s at %s: height %d, round %d, %s, %d peers, %d records, voting %v, ready %v; %s %s",
			name, n.address, n.Height, n.Round, n.Step, n.Peers, n.PoolSize, n.Voting, n.Ready, n.NotReadyReason, n.Warning)
	}
	for _, member := range v.members() {
		u.t.Logf("%s has the weight %d, and is drawn from height %d", member.Name, member.EffectiveStake, member.DrawFrom)
	}

	u.t.Logf("the actions, for sh in an empty directory:\n%s\nposnet down", strings.Join(u.shell.script, "\n"))
}

// installProgram puts posnet in a directory of the PATH, and returns that.
func installProgram(t *testing.T) string {
	dir := t.TempDir()
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))

	var err error
	if *program != "" {
		err = os.Symlink(*program, filepath.Join(dir, "posnet"))
	} else {
		_, err = programtest.Build(dir)
	}
	if err != nil {
		t.Fatal(err)
	}

	return dir
}

// releasedProgram is the name of the last release's node in the PATH.
const releasedProgram = "released-node"

func installReleasedNode(t *testing.T, dir string) {
	build := programtest.Program{Path: "go", Dir: releasetest.Source(t, releasetest.Latest().Commit)}
	build.MustRun(t, "run", "-trimpath", "-exec", "cp", "./cmd/node", filepath.Join(dir, releasedProgram))
}

// TestUserKnowsAllCommands fails for a new command or fault, until it is an action or exempt.
func TestUserKnowsAllCommands(t *testing.T) {
	installProgram(t)
	commands := listCommands(&shell{t: t, dir: t.TempDir()}, "")

	var used []string
	for _, a := range actions {
		used = append(used, a.commands...)
	}

	for _, command := range commands {
		if slices.Contains(used, command) == (exemptCommands[command] != "") {
			t.Errorf("posnet %s must be either in actions, or in exemptCommands with a reason", command)
		}
	}

	for command := range exemptCommands {
		used = append(used, command)
	}
	if unknown := without(used, commands); len(unknown) > 0 {
		t.Errorf("posnet has no commands %q", unknown)
	}
}

// listCommands returns those that the program offers for completion. An exempt group counts as one.
func listCommands(sh *shell, group string) (commands []string) {
	if exemptCommands[group] != "" || !strings.Contains(sh.run("posnet %s --help", group).stdout, "[command]") {
		return []string{group}
	}

	for line := range strings.Lines(sh.run("posnet __complete %s ''", group).stdout) {
		if name, _, isCommand := strings.Cut(line, "\t"); isCommand {
			commands = append(commands, listCommands(sh, strings.TrimSpace(group+" "+name))...)
		}
	}
	return commands
}
