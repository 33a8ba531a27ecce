package testcommand

import "time"

// runnerClock converts the times of this host to those of the test's runner, which writes the status of the test. In a cluster,
// the runner is the operator, whose clock can differ from this host's by any amount.
//
// Each status gives a sample of that offset: the time in the status, and the local time of its arrival. The delivery takes time,
// so each sample makes the runner's clock seem behind by that delay. The clock keeps the sample with the smallest delay.
//
// Before the first sample, it assumes that both clocks agree.
type runnerClock struct {
	hasSample bool
	runner    time.Time // in the status
	local     time.Time // when that status arrived
}

// observe takes a sample. It is better than the current one if the runner's time is later than the current one predicts.
func (c *runnerClock) observe(runner, local time.Time) {
	if !c.hasSample || runner.After(c.convert(local)) {
		*c = runnerClock{hasSample: true, runner: runner, local: local}
	}
}

// convert returns what the runner's clock showed at a local time.
func (c *runnerClock) convert(local time.Time) time.Time {
	if !c.hasSample {
		return local
	}
	return c.runner.Add(local.Sub(c.local))
}
