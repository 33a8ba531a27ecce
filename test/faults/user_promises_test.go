package faults_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

const (
	// sendTimeout is the time after which the checker looks again whether it can expect a block.
	sendTimeout = 5 * time.Second
	// restBlocks and restTime are "some seconds" on a chain that grows, and on an idle one.
	restBlocks, restTime = 20, time.Second
)

// checker checks what must come true: transfers become final, and commands say what the model says. Nodes need time
// to notice a change, so it tries again until the limit of a wait.
type checker struct {
	*monitor
	payments *payments

	// refuted has the statements that were false. The run continues without them, to show what else is wrong.
	refuted map[string]bool
}

// check runs after each action.
func (c *checker) check() {
	c.t.Helper()

	if len(c.model.faults) > 0 {
		c.listFaults()
	}

	c.await("a quorum makes a transfer final", c.transferIsFinal)
	c.statement("the exit code of status is true", c.statusIsTrue)
	c.statement("send says why it waits", c.reasonIsTrue)
	c.statement("the list of faults is true", c.listIsTrue)
}

func (c *checker) statement(what string, isTrue func(view) error) {
	c.t.Helper()

	if c.refuted[what] {
		return
	}
	if err := c.eventually(what, isTrue); err != nil {
		c.t.Error(err)
		c.shell.comment("false: " + what)
		c.refuted[what] = true
	}
}

// anyNode takes turns among the nodes.
func (c *checker) anyNode(v view, names []string) (nodeView, error) {
	name := names[len(c.payments.all)%len(names)]
	node, responds := v.nodes[name]
	if !responds {
		return node, errors.New(name + " does not respond")
	}
	return node, nil
}

func (c *checker) coreNames(v view) (names []string) {
	for _, member := range c.model.core(v) {
		names = append(names, member.Name)
	}
	return names
}

func (c *checker) transferIsFinal(v view) error {
	core := c.coreNames(v)
	if core == nil {
		return nil
	}

	node, err := c.anyNode(v, core)
	if err != nil {
		return err
	}
	if err := c.payments.send(node, sendTimeout).err(); err != nil {
		return fmt.Errorf("%v run and are connected: %w", core, err)
	}
	return nil
}

func (c *checker) statusIsTrue(v view) error {
	names, want := c.coreNames(v), 0
	if c.model.isStuck(v) {
		names, want = v.names(), 1
	}
	if len(names) == 0 {
		return nil
	}

	node, err := c.anyNode(v, names)
	if err != nil {
		return err
	}
	if out := c.shell.peek("posnet status --url %s", node.address); out.exitCode != want {
		return fmt.Errorf("want exit code %d from %s: %v", want, node.Name, out)
	}
	return nil
}

// reasonIsTrue sends a transfer to a halted chain, which also gives a leak the chance to show.
func (c *checker) reasonIsTrue(v view) error {
	if !c.model.isStuck(v) {
		return nil
	}

	node, err := c.anyNode(v, v.names())
	if err != nil {
		return err
	}

	out := c.payments.send(node, 500*time.Millisecond)
	if strings.Contains(out.stderr, "builder rule") || strings.Contains(out.stderr, "are deciding") {
		return fmt.Errorf("the rule is true, and the chain has no quorum: %v", out)
	}
	return nil
}

func (c *checker) listIsTrue(v view) error {
	if len(c.model.faults) == 0 {
		return findFaults(v)
	}

	for _, s := range c.listFaults() {
		switch {
		case s.State != v1alpha1.FaultActive:
		case strings.Contains(s.Message, "the chain halts") && c.model.core(v) != nil:
			return fmt.Errorf("%v have a quorum, but the list has %v", c.coreNames(v), s)
		case strings.Contains(s.Message, "the chain continues") && c.model.isStuck(v):
			return fmt.Errorf("the chain has no quorum, but the list has %v", s)
		}
	}
	return nil
}

func findFaults(v view) error {
	for name, node := range v.nodes {
		if node.Faults != nil {
			return fmt.Errorf("the network has no faults, but %s reports %v", name, node.Faults)
		}
	}
	return nil
}

// checkCaughtUp checks a command that has called nodes ready or restored. A rollout may have restarted them since.
func (c *checker) checkCaughtUp(out output, height uint64, names ...string) {
	c.t.Helper()

	v := c.look()
	for _, name := range names {
		switch node, responds := v.nodes[name]; {
		case !responds && !c.model.isEdited:
			c.t.Fatalf("%s does not respond after %v", name, out)
		case responds && node.Height < height && !c.model.isStranded(v, name):
			c.t.Fatalf("%s has %d of %d blocks after %v", name, node.Height, height, out)
		}
	}
}

// awaitRest waits until a network without disturbances is as in its manifest, and then for some more seconds.
func (c *checker) awaitRest() {
	c.t.Helper()

	height := c.reader.history.height()
	c.await("the network is as in its manifest", func(v view) error { return c.findDifference(v, height) })
	clear(c.model.empty)
	if !c.model.isEdited {
		return
	}

	first := c.look()
	last, busyAt := first, time.Now()
	c.await("the chain grows or is idle", func(v view) error {
		isBusy := slices.ContainsFunc(c.model.names(), func(name string) bool { return v.nodes[name].Step != "idle" })
		if isBusy || v.height != last.height {
			last, busyAt = v, time.Now()
		}
		if hasLostCandidate(v) {
			return errors.Join(errors.New("it repeats empty rounds"), c.transferIsFinal(v))
		}

		if v.height < first.height+restBlocks && time.Since(busyAt) < restTime {
			return fmt.Errorf("it works on block %d", v.height+1)
		}
		return c.findDifference(v, height)
	})
	c.model.isEdited = false
}

// hasLostCandidate reports whether all nodes repeat the rounds of a block whose records restarts have lost. Only a new
// record ends that, as docs/protocol.md states.
func hasLostCandidate(v view) bool {
	for _, node := range v.nodes {
		if node.Step != "pause" || node.PoolSize > 0 {
			return false
		}
	}
	return len(v.nodes) > 0
}

func (c *checker) findDifference(v view, height uint64) error {
	if !slices.Equal(v.names(), c.model.names()) {
		return fmt.Errorf("the nodes %v respond", v.names())
	}

	weights := map[string]uint64{}
	for _, member := range v.members() {
		weights[member.Name] = member.EffectiveStake

		// Its node may be silent only because it restarts.
		if _, stays := c.model.stakes[member.Name]; !stays {
			return fmt.Errorf("%s was removed, and has the weight %d", member.Name, member.EffectiveStake)
		}
	}

	for name, stake := range c.model.stakes {
		switch node, pool := v.nodes[name], v.pool(name); {
		case !node.Ready || node.Height < height || weights[name] > 0 && !node.Voting:
			return fmt.Errorf("%s has %d of %d blocks, and does not vote: %s %s", name, node.Height, height, node.NotReadyReason, node.Warning)
		case node.BuilderRule != c.model.rule():
			return fmt.Errorf("%s has the rule %s", name, node.BuilderRule)
		case c.model.hasStaking && c.model.equivocators[name]: // a banned key gets no stake again
		case c.model.hasStaking && pool.ConfiguredStake != stake:
			return fmt.Errorf("the bond of %s is %d", name, pool.ConfiguredStake)
		case !c.model.hasStaking && weights[name] != stake, weights[name] < stake/2, stake == 0 && weights[name] > 0:
			return fmt.Errorf("the weight of %s is %d; its state is %q", name, weights[name], pool.State)
		}
	}
	return nil
}

// checkExits fails if a node has exited without being killed.
func (c *checker) checkExits() {
	c.t.Helper()

	for line := range strings.Lines(c.shell.peek("posnet logs").stdout) {
		if strings.Contains(line, "the validator exited") && !strings.Contains(line, "killed") {
			c.t.Error(line)
		}
	}
}
