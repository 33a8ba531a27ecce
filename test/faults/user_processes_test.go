package faults_test

import (
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// interruptAfter is when the user gives up on a command that waits for nodes which it has disturbed.
const interruptAfter = 8 * time.Second

// networkInfo is the JSON output of up and reset.
type networkInfo struct{ NetworkID types.Hash }

// up can give the program of the last release to another node each time, which upgrades one and downgrades one.
func up(u *user) {
	_, apiPort, _ := net.SplitHostPort(u.ports.Address(0))
	_, p2pPort, _ := net.SplitHostPort(u.ports.Address(len(nodeNames)))
	_, consolePort, _ := net.SplitHostPort(u.addresses.console)
	_, metricsPort, _ := net.SplitHostPort(u.addresses.metrics)
	flags := fmt.Sprintf("--api-port %s --p2p-port %s --console-port %s --metrics-port %s", apiPort, p2pPort, consolePort, metricsPort)

	if u.hasReleasedNode {
		flags += fmt.Sprintf(` --node %s="$(command -v %s)"`, pick(u.random, u.model.names()...), releasedProgram)
	}

	out := u.shell.run("posnet up --detach -o json %s", flags)
	if u.reader.history == nil {
		u.follow(decode[networkInfo](u.t, out).NetworkID)
	}

	// A start counts the ports up again. It must name each validator that moves.
	maps.DeleteFunc(u.addresses.nodes, func(name, last string) bool { return strings.Contains(out.stderr, name+" from "+last) })
	u.checkCaughtUp(out, u.reader.history.height(), u.model.names()...)
}

func downAndUp(u *user) {
	u.shell.run("posnet down")
	if left := u.shell.peek("pgrep %s", processOf(".*")).stdout; left != "" {
		u.t.Fatalf("the processes %q run after posnet down", left)
	}

	u.model.faults = nil
	clear(u.model.stopped)
	clear(u.model.frozen)
	leaveSmallVolumes(u)
	up(u)
}

func reset(u *user) {
	u.checkChain()

	var flags string
	if u.random.IntN(2) == 0 {
		u.shell.run("posnet snapshot save saved >saved.yaml")
		flags = "--snapshot saved.yaml"
	}

	out := u.shell.run("posnet reset -o json %s", flags)
	u.follow(decode[networkInfo](u.t, out).NetworkID)
	u.model.founders = u.model.names()
	clear(u.model.equivocators)
	clear(u.model.archived)
	u.model.checkpoints = nil
	checkCheckpoints(u)
	u.checkCaughtUp(out, 0, u.model.names()...)
}

func chooseRunning(u *user) []string { return chooseGroup(u, filter(u.model.names(), u.model.runs)) }

func stop(u *user) { stopNodes(u, chooseGroup(u, u.model.names())) }

func start(u *user) { startNodes(u, chooseGroup(u, slices.Sorted(maps.Keys(u.model.stopped)))) }

func restart(u *user) {
	group := chooseRunning(u)
	stopNodes(u, group)
	startNodes(u, group)
}

func stopNodes(u *user, names []string) {
	for _, name := range names {
		out := u.shell.run("posnet stop %s", name)
		u.model.stopped[name] = true

		if _, responds := u.look().nodes[name]; responds {
			u.t.Fatalf("%s responds after %v", name, out)
		}
	}
}

func startNodes(u *user, names []string) {
	for _, name := range names {
		before := u.look()
		wasStoppedByFault := hasFault(u.model.faults, name, "stop")
		_, isInManifest := u.model.stakes[name]

		delete(u.model.stopped, name)
		isCalm := u.model.disturbances() == 0
		mayWait := len(u.model.faults)+len(u.model.frozen)+len(u.model.full) > 0
		out := u.shell.tryFor(commandTimeout(mayWait), "posnet start %s", name)

		switch {
		case wasStoppedByFault && strings.Contains(out.stderr, "a fault stops"):
			u.model.stopped[name] = true
		case !isInManifest, out.exitCode < 0 && mayWait:
		case strings.Contains(out.stderr, "lacks blocks") && u.model.isStranded(u.look(), name):
		case strings.Contains(out.stderr, "volume") && u.model.full[name]:
		case out.exitCode != 0:
			u.t.Fatal(out)
		case isCalm && !u.model.isEdited && len(before.nodes) == len(u.model.stakes)-1:
			u.checkCaughtUp(out, before.height, name)
		default:
			u.checkCaughtUp(out, 0, name)
		}
	}
}

func commandTimeout(mayWait bool) time.Duration {
	if mayWait {
		return interruptAfter
	}
	return stepTimeout
}

// kill relies on posnet up to start the nodes again.
func kill(u *user) {
	if group := chooseRunning(u); group != nil {
		u.shell.try("pkill -KILL %s", processOf("("+strings.Join(group, "|")+")"))
	}
}

// loseDisks deletes the data of less than a third of the stake. Unlike posnet fault wipe, that can happen while no
// other node can restore it.
func loseDisks(u *user) {
	heal(u)
	u.awaitRest()

	v := u.look()
	group := chooseMinority(u)
	lost := filter(v.members(), func(member message.Validator) bool { return slices.Contains(group, member.Name) })
	if 3*stakeOf(lost) >= v.validators.TotalStake {
		return
	}

	stopNodes(u, group)
	for _, name := range group {
		u.shell.run("rm -r %s", dataDir(name))
		delete(u.model.archived, name)
		u.model.empty[name] = true
	}

	others := without(u.model.names(), group)
	stopNodes(u, pick(u.random, others, chooseGroup(u, others)))
	startNodes(u, group)
}

func freeze(u *user) {
	for _, name := range chooseRunning(u) {
		// The reader must know the node's port to avoid it.
		if _, responds := u.look().nodes[name]; !responds {
			continue
		}

		pid, _ := strconv.Atoi(strings.TrimSpace(u.shell.peek("pgrep %s", processOf(name)).stdout))
		u.shell.try("pkill -STOP %s", processOf(name))

		if u.shell.peek("pgrep %s", processOf(name)).stdout == fmt.Sprintln(pid) {
			u.model.frozen[name] = pid
		} else { // it has just restarted
			u.shell.try("pkill -CONT %s", processOf(name))
		}
	}
}

func thaw(u *user) {
	if len(u.model.frozen) > 0 {
		clear(u.model.frozen)
		u.shell.try("pkill -CONT %s", processOf(".*"))
		u.look()
	}
}

// suspend does what Ctrl-Z and fg do.
func suspend(u *user) {
	thaw(u)

	_, apiPort, _ := net.SplitHostPort(u.ports.Address(0))
	all := fmt.Sprintf(`-f "up --detach -o json --api-port %s |$PWD/.posnet/"`, apiPort)
	u.shell.run("pkill -STOP %s", all)
	defer u.shell.run("pkill -CONT %s", all)

	out := u.shell.try("posnet %s --dir .posnet", pick(u.random, "status", "balance dev0", "verify", "fault list"))
	if out.exitCode == 0 || !strings.Contains(out.stderr, "suspended") {
		u.t.Errorf("the network is suspended: %v", out)
	}
}

// heal does all that the network needs to be healthy.
func heal(u *user) {
	endDisturbances(u)
	giveUpArchives(u)
}

func endDisturbances(u *user) {
	thaw(u)
	enlargeVolumes(u)
	clearAll(u)
	startNodes(u, slices.Sorted(maps.Keys(u.model.stopped)))
}
