package faults_test

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
)

// refusal matches the errors for a fault that is beyond the limits of the manual.
var refusal = regexp.MustCompile("has no effect|cannot also|can fork|cannot restore|no node has reported|was not confirmed")

func chooseFault(u *user, kind string) orderedFault {
	f := orderedFault{kind: kind, nodes: chooseGroup(u, u.model.names())}
	args := f.nodes

	switch group := strings.Join(f.nodes, ","); kind {
	case "partition":
		args = []string{group}
	case "cut":
		args = []string{pick(u.random, group+":", ":"+group)}
		f.isInbound = args[0][0] == ':'
	case "delay":
		f.delay = pick(u.random, 50*time.Millisecond, 600*time.Millisecond, time.Second, message.MaxFaultDelay)
		f.nodes = pick(u.random, f.nodes, nil)
		args = append([]string{f.delay.String()}, f.nodes...)
	}
	f.text = kind + " " + strings.Join(args, " ")

	return f
}

func addFault(kind string) func(*user) {
	return func(u *user) { order(u, chooseFault(u, kind), pick(u.random, 4*time.Second, time.Hour, time.Hour)) }
}

// order reports whether a fault was confirmed.
func order(u *user, f orderedFault, d time.Duration) bool {
	f.interruptsChange = u.model.isEdited || u.look().hasPendingWeights()

	out := u.shell.try("posnet fault %s --for %v --yes -o json", f.text, d)
	if f.kind == "equivocate" && (out.exitCode == 0 || strings.Contains(out.stderr, "harm")) {
		for _, name := range f.nodes {
			u.model.equivocators[name] = true
		}
	}
	if out.exitCode != 0 {
		checkRefusal(u, out)
		return false
	}

	f.since = time.Now()
	f.until = decode[v1alpha1.FaultStatus](u.t, out).Until.Time
	u.model.faults = append(filter(u.model.faults, func(other *orderedFault) bool { return other.text != f.text }), &f)
	u.look()

	return true
}

func checkRefusal(u *user, out output) {
	u.t.Helper()

	if out.exitCode != 1 || !refusal.MatchString(out.stderr) {
		u.t.Fatal(out)
	}
}

// equivocate expects the announced effect without a transfer. It ends the fault, which must stay below a third.
func equivocate(u *user) {
	f := orderedFault{kind: "equivocate", nodes: chooseMinority(u)}
	f.text = "equivocate " + strings.Join(f.nodes, " ")

	isCalm := u.model.disturbances() == 0 && !u.model.isEdited
	if f.nodes == nil || !canSpare(u.model, f.nodes) || !order(u, f, time.Hour) {
		return
	}

	if isCalm {
		u.statement("equivocate has its effect", func(v view) error { return findUnpunished(u.model, v, f.nodes) })
	}
	u.check()
	clearAll(u)
}

func findUnpunished(m *model, v view, names []string) error {
	var accused []string
	for _, witness := range without(v.names(), names) {
		for _, e := range v.nodes[witness].Equivocators {
			accused = append(accused, e.Name)
		}
	}

	for _, name := range names {
		if m.hasStaking && v.pool(name).BannedAt == 0 {
			return errors.New(name + " is not banned")
		}
		if !m.hasStaking && !slices.Contains(accused, name) {
			return errors.New("no node has evidence against " + name)
		}
	}
	return nil
}

// chooseMinority usually returns running nodes with less than a third of the stake, as wipe and equivocate require.
// It prefers many of them, because defects are likely near a limit.
func chooseMinority(u *user) []string {
	isMinority := func(group []string) bool { return 3*u.model.sum(group) < u.model.sum(u.model.names()) }

	best := chooseRunning(u)
	for range u.random.IntN(10) {
		if group := chooseRunning(u); isMinority(group) && (!isMinority(best) || len(group) > len(best)) {
			best = group
		}
	}
	return best
}

// underFault lets an action overlap with a new fault.
func underFault(do func(*user)) func(*user) {
	return func(u *user) {
		order(u, chooseFault(u, pick(u.random, "delay", "delay", "delay", "withhold", "withhold", "cut", "partition", "censor")), time.Hour)
		u.check()

		do(u)
		u.check()
		clearAll(u)
	}
}

func wipe(u *user) { wipeGroup(u, chooseMinority(u)) }

func wipeGroup(u *user, group []string) {
	if group == nil {
		return
	}

	// The wiped nodes can be the first to have the newest block.
	var height uint64
	before := u.look()
	for _, name := range without(before.names(), group) {
		height = max(height, before.nodes[name].Height)
	}

	timeout := commandTimeout(u.model.disturbances() > 0)
	out := u.shell.tryFor(timeout, "posnet fault wipe %s --yes", strings.Join(group, " "))
	for _, name := range group {
		u.model.empty[name] = out.exitCode < 0 || out.exitCode > 0 && u.model.empty[name]
		if out.exitCode <= 0 {
			delete(u.model.archived, name)
		}
	}

	switch {
	case out.exitCode == 0:
		u.checkCaughtUp(out, height, group...)
		u.checkBlocksKept(before, out.stderr)
		u.checkRestored(out, group)
	case out.exitCode > 0 || timeout != interruptAfter:
		checkRefusal(u, out)
	}
}

func clearOne(u *user) {
	f := pick(u.random, u.model.faults...)
	out := u.shell.try("posnet fault clear %s", f.text)

	if out.exitCode != 0 && time.Now().Before(f.until) {
		u.t.Error(out)
		clearAll(u)
	}
	u.model.faults = filter(u.model.faults, func(other *orderedFault) bool { return other != f })
}

func clearAll(u *user) {
	if len(u.model.faults) == 0 {
		return
	}

	u.model.faults = nil
	u.shell.run("posnet fault clear")
	if err := findFaults(u.look()); err != nil {
		u.t.Fatal(err)
	}
}

// shortOutage checks that a fault does not outlast its end. It compares the first transfer after the fault with the
// next one. A busy host can delay either, so only a repeated difference counts.
func shortOutage(u *user) {
	const attempts = 4

	longest := orderedFault{kind: "delay", delay: message.MaxFaultDelay, text: fmt.Sprint("delay ", message.MaxFaultDelay)}
	f := pick(u.random, longest, chooseFault(u, pick(u.random, "partition", "cut", "withhold")))
	heal(u)
	u.awaitRest()

	measure := func() time.Duration {
		start := time.Now()
		u.await("a quorum makes a transfer final", u.transferIsFinal)

		return time.Since(start)
	}

	var times []string
	for range attempts {
		if !order(u, f, time.Hour) {
			return
		}
		u.payments.mint()
		clearAll(u)

		first, next := measure(), measure()
		if first < message.MaxFaultDelay/2+5*next {
			return
		}
		times = append(times, fmt.Sprint(first, " and ", next))
	}

	u.t.Errorf("%q outlasts posnet fault clear: the next two transfers took %s", f.text, strings.Join(times, ", "))
}
