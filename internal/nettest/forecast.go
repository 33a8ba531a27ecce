package nettest

import (
	"cmp"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/blockbuilder"
	"github.com/posnet/posnet/node/config"
)

const (
	// promptBlockTime is the longest time for which a test waits for a block that no step has asked for.
	promptBlockTime = 30 * time.Second
	// maxForecast is the time after which a block counts as not due at all.
	maxForecast = 10 * time.Minute
	// While nothing is committed, the load generator sends the transfers of backlogSeconds, but from
	// minBacklog to maxBacklog. After that, it sends one per second.
	backlogSeconds = 10
	minBacklog     = 1000
	maxBacklog     = 20000
	// transferBytes is a lower bound of the encoded size of a signed transfer: two keys and a signature.
	transferBytes = 128
)

// forecast is what the builder rules of a network say about its next block.
type forecast struct {
	isDue      bool          // a rule becomes true with the test's load, or without any
	delay      time.Duration // after the previous block
	isPossible bool          // a rule is true for some pool, or is manual on a chain that has blocks
	err        error         // all rules fail, whatever the pool
	rule       string        // that of the first validator
}

// explainNever names a rule if none was true for any pool; empty: one was.
func (f forecast) explainNever() string {
	if f.isDue || f.isPossible || f.rule == "" {
		return ""
	}
	return fmt.Sprintf("the chain may never commit a block again: the builder rule %q is true for none of the pools "+
		"that were tried, from empty to huge", f.rule)
}

func (f forecast) isPrompt() bool { return f.isDue && f.delay <= promptBlockTime }

// isIdle reports whether the rules wait for more records or time than a short test has.
func (f forecast) isIdle() bool { return (f.isDue || f.isPossible) && !f.isPrompt() }

// forecastBlock evaluates the builder rules of the validators for the pools that a load, which can be nil,
// would produce.
func forecastBlock(n *v1alpha1.PosNetwork, load *v1alpha1.TestLoad) forecast {
	height := uint64(n.Status.Height) + 1
	offered := ptr.Deref(load, v1alpha1.TestLoad{})
	minInterval := ptr.Deref(n.Spec.Consensus.MinBlockInterval, metav1.Duration{}).Duration

	var f forecast
	var failures []error
	builders := map[config.Builder]bool{}
	for _, v := range topology.Validators(&n.Spec) {
		if v.Stake == 0 || builders[v.Builder] {
			continue
		}
		builders[v.Builder] = true
		rule, err := blockbuilder.Compile(v.Builder.When)
		if err != nil {
			continue // the validation of the network reports it
		}

		f.rule = cmp.Or(f.rule, v.Builder.When)
		isPossible, err := probeRule(rule, height)
		isMined := blockbuilder.IsManual(v.Builder.When) && n.Status.Height > 0
		f.isPossible = f.isPossible || isPossible || isMined
		if err != nil {
			failures = append(failures, err)
		}

		delay, isDue := ruleDelay(rule, height, offered)
		if offered.Rate == 0 { // no change of the pool triggers an evaluation
			delay += time.Duration(v.Builder.Interval)
		}
		if isDue && (!f.isDue || delay < f.delay) {
			f.isDue = true
			f.delay = delay
		}
	}

	f.delay = max(f.delay, minInterval)
	if len(failures) > 0 && len(failures) == len(builders) {
		f.err = failures[0]
	}
	return f
}

// ruleDelay returns about how long after a block a rule becomes true, under a load.
func ruleDelay(rule *blockbuilder.Rule, height uint64, load v1alpha1.TestLoad) (time.Duration, bool) {
	rate := load.Rate
	backlog := min(max(int(rate)*backlogSeconds, minBacklog), maxBacklog)
	for delay := time.Second; delay <= maxForecast; delay += max(time.Second, (delay / 10).Truncate(time.Second)) {
		in := blockbuilder.Inputs{Height: height, Idle: delay}
		if rate > 0 {
			in.Size = min(int(rate)*int(delay/time.Second), backlog)
			in.Bytes = in.Size * (transferBytes + int(load.DataBytes))
			in.Span = delay - time.Second/time.Duration(rate)
			in.Age = delay
		}

		if isTrue, err := rule.Eval(in); err == nil && isTrue {
			return delay, true
		}
	}
	return 0, false
}

// probeRule evaluates a rule for pools from empty to huge. It returns an error if the rule fails for all.
func probeRule(rule *blockbuilder.Rule, heights ...uint64) (isPossible bool, err error) {
	hasValue := false
	for _, height := range heights {
		for _, size := range []int{0, 1, 7, 1000, 1_000_000} {
			age := time.Duration(size) * time.Second
			isTrue, failure := rule.Eval(blockbuilder.Inputs{
				Height: height, Size: size, Bytes: size * transferBytes,
				Span: age / 2, Age: age, Idle: age + time.Second,
			})

			isPossible = isPossible || isTrue
			hasValue = hasValue || failure == nil
			err = failure
		}
	}

	if hasValue {
		return isPossible, nil
	}
	return false, err
}
