package shrink

import (
	"regexp"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// An expression is right only for the faults that it was written for: without them, a correct network can violate
// it in the same way as a defective one. No correct network is at hand to compare with. So this file decides from
// the test alone which changes leave its expressions right.

// outlook is what the protocol promises under the faults of a step.
type outlook struct {
	commits bool // connected validators that follow the protocol and have their data are a quorum
	halts   bool // no connected validators are a quorum
}

func outlookOf(s *v1alpha1.TestStep, nodes []topology.Validator) outlook {
	var names []string
	var total uint64
	for _, v := range nodes {
		names = append(names, v.Name)
		total += v.Stake
	}

	groups := testfault.NewNetwork(s, names).Groups()
	unreliable := slices.Concat(testfault.Killed(s), testfault.Misbehaving(s))
	connected := map[int]uint64{}
	reliable := map[int]uint64{}
	for _, v := range nodes {
		group, isRunning := groups[v.Name]
		if isRunning && !slices.Contains(s.Withhold, v.Name) {
			connected[group] += v.Stake
		}
		if !slices.Contains(unreliable, v.Name) {
			reliable[group] += v.Stake
		}
	}

	o := outlook{halts: true}
	for group, stake := range connected {
		o.halts = o.halts && !quorum.IsReached(stake, total)
		o.commits = o.commits || quorum.IsReached(reliable[group], total)
	}
	return o
}

// keepsOutlook reports whether the promises for a step also hold for a reduced one. Fewer names can also lose a
// quorum, because a validator that leaves a group of a partition joins another one.
func keepsOutlook(s, reduced *v1alpha1.TestStep, nodes []topology.Validator) bool {
	before, after := outlookOf(s, nodes), outlookOf(reduced, nodes)

	return (after.halts || !before.halts) && (after.commits || !before.commits)
}

// expressionsOf returns the text of all expressions that apply in a step.
func expressionsOf(spec *v1alpha1.PosTestSpec, s *v1alpha1.TestStep) string {
	return strings.TrimSpace(strings.Join([]string{spec.Always, s.Until, s.Always, s.After}, " "))
}

var (
	// progressTerms are the words of an expression that the outlook decides.
	progressTerms = regexp.MustCompile(
		`\b(height|blocks|lag|onlineStake|maxBlockTime|pool|load\.\w+|true|false)\b|duration\([^)]*\)`)
	letters = regexp.MustCompile(`[a-zA-Z]`)
)

// needsEffects reports whether an expression from a step on can depend on more than the outlook: on a certain fault,
// as jailed.dave does, or on stakes that the test has changed.
func needsEffects(spec *v1alpha1.PosTestSpec, from int) bool {
	hasOtherStakes := false
	for i := range spec.Steps {
		s := &spec.Steps[i]
		hasOtherStakes = hasOtherStakes || changesStakes(s)

		text := expressionsOf(spec, s)
		if i < from || text == "" {
			continue
		}
		if letters.MatchString(progressTerms.ReplaceAllString(text, "")) || hasOtherStakes && len(testfault.Of(s)) > 0 {
			return true
		}
	}
	return false
}

func changesStakes(s *v1alpha1.TestStep) bool {
	return s.Apply != nil || len(s.Delegate)+len(s.Undelegate) > 0
}

func hasEffects(s *v1alpha1.TestStep) bool { return changesStakes(s) || len(testfault.Of(s)) > 0 }
