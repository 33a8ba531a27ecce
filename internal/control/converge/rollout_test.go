package converge_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/node/health/liveness"
)

// parseNetwork returns a network of validators a, b, c and so on. Each is described by its stake,
// by o(nline), d(own) or p(od not ready, node online), by the applied template and that of the pod, n(ew) or o(ld) (-: no pod, ?:
// unknown), and by why the pod does not start.
func parseNetwork(t *testing.T, allowQuorumLoss bool, words ...string) converge.Rollout {
	t.Helper()
	n := converge.Rollout{AllowQuorumLoss: allowQuorumLoss, Policy: converge.Cluster}
	var stakes []converge.StakeRange
	for i, word := range words {
		var stake uint64
		var rest string
		word, failure, _ := strings.Cut(word, " ")
		if _, err := fmt.Sscanf(word, "%d%s", &stake, &rest); err != nil || len(rest) != 3 {
			t.Fatalf("%q: %v", word, err)
		}
		v := converge.Validator{
			Name: string(rune('a' + i)), CountsForQuorum: rest[0] != 'd', PodReady: rest[0] == 'o', Applied: rest[1] == 'n',
		}
		v.Failure.Message = failure
		switch rest[2] {
		case 'n':
			v.Pod = converge.PodCurrent
		case 'o':
			v.Pod = converge.PodOld
		case '?':
			v.Pod = converge.PodUnknown
		}
		n.Validators = append(n.Validators, v)
		stakes = append(stakes, converge.NewStakeRange(v.Name, stake))
	}

	n.Forecast = converge.NewForecast(stakes)
	return n
}

func TestNextStep(t *testing.T) {
	for name, tt := range map[string]struct {
		words   []string
		allow   bool
		want    string // apply, pauses, delete
		message string // part of progress or blocked reason
	}{
		"nothing to do":                           {words: []string{"30onn", "27onn", "23onn"}},
		"nothing to do, with one offline":         {words: []string{"30onn", "27onn", "23onn", "20dnn crashes"}},
		"the least stake first":                   {words: []string{"30ooo", "27ooo", "23ooo", "20ooo"}, want: "apply d", message: "0 of 4 validators have the new template"},
		"one after the other":                     {words: []string{"30ooo", "27ooo", "23ooo", "20onn"}, want: "apply c", message: "1 of 4"},
		"equal stakes are ordered by name":        {words: []string{"25ooo", "25ooo", "25ooo", "25ooo"}, want: "apply a"},
		"waiting for an offline node":             {words: []string{"30ooo", "27ooo", "23ooo", "20dnn"}, message: "1 of 4 validators have the new template; waiting for d"},
		"waiting for the readiness of a pod":      {words: []string{"30ooo", "27ooo", "23ooo", "20pnn"}, message: "waiting for d"},
		"waiting for a new pod":                   {words: []string{"30ooo", "27ooo", "23ooo", "20ono"}, message: "waiting for d"},
		"waiting for a missing pod":               {words: []string{"30ooo", "27ooo", "23ooo", "20dn-"}, message: "waiting for d"},
		"offline nodes first":                     {words: []string{"30doo", "27ooo", "23ooo", "20ooo"}, want: "apply a"},
		"missing pods first":                      {words: []string{"30do-", "27do-", "23ooo", "20ooo"}, want: "apply b"},
		"blocked by a failed pod":                 {words: []string{"30do-", "27ooo", "23ooo", "20dnn no image"}, message: "d does not start"},
		"a reverted change":                       {words: []string{"30oon", "27oon", "23oon", "20onn"}, want: "apply a b c"},
		"unknown revisions":                       {words: []string{"30oo?", "27oo?", "23ooo", "20ooo"}, message: "0 of 4"},
		"offline under the old template":          {words: []string{"30onn", "27onn", "23onn", "20dno"}, want: "delete d"},
		"failed pods at once":                     {words: []string{"30doo no image", "27doo no image", "23doo no image", "20doo no image"}, want: "apply a b c d"},
		"a failed pod, while waiting for another": {words: []string{"30doo no image", "27ooo", "23ooo", "20dnn"}, want: "apply a", message: "waiting for d"},
		"a pod that does not start":               {words: []string{"30ooo", "27ooo", "23ooo", "20dnn its image cannot be pulled"}, message: "d does not start with the new template: its image cannot be pulled. No other validator is restarted. Correct the spec, or revert the change"},
		"a reverted change with a failed pod":     {words: []string{"30onn", "27onn", "23onn", "20dno no image"}, want: "delete d"},
		"a failed pod, with others pending": {
			words: []string{"30ooo", "27ooo", "23ooo", "20dno no image"}, want: "delete d", message: "waiting for d",
		},
		"the critical one last":                 {words: []string{"100ooo", "50ooo", "10onn"}, allow: true, want: "apply b"},
		"the critical one, allowed":             {words: []string{"100ooo", "20onn", "20onn"}, allow: true, want: "apply a, pauses a"},
		"the critical one, forbidden":           {words: []string{"100ooo", "20onn", "20onn"}, message: "a has a third of the stake or more: restarting it would pause the chain. To allow this, set spec.disruption.allowQuorumLoss to true"},
		"the critical one, forbidden, offline":  {words: []string{"100doo", "20onn", "20onn"}, message: "a has a third"},
		"the critical one, forbidden, crashing": {words: []string{"100doo crashes", "20ooo"}, want: "apply a"},
		"the critical one, forbidden, no pod":   {words: []string{"100do-", "20onn"}, want: "apply a"},
		"the critical one, allowed, offline":    {words: []string{"100doo"}, allow: true, want: "apply a, pauses a"},
		"a single validator":                    {words: []string{"5ooo"}, allow: true, want: "apply a, pauses a"},
		"exactly two thirds remain":             {words: []string{"1ooo", "1ooo", "1ooo"}, message: "a has a third of the stake or more"},
		"a full node first":                     {words: []string{"1ooo", "1ooo", "0ooo"}, want: "apply c"},
		"full nodes one after the other":        {words: []string{"1ooo", "0dnn", "0ooo"}, message: "waiting for b"},
	} {
		t.Run(name, func(t *testing.T) {
			s := parseNetwork(t, tt.allow, tt.words...).Next()
			if got := formatStep(s); got != tt.want {
				t.Errorf("the step is %q, want %q", got, tt.want)
			}
			if text := s.Progress + "\n" + s.BlockedReason; !strings.Contains(text, tt.message) || tt.message == "" && s.BlockedReason != "" {
				t.Errorf("the message is %q, want %q", text, tt.message)
			}
			if s.Waiting != "" {
				t.Errorf("the step waits: %s", s.Waiting)
			}
		})
	}
}

func formatStep(s converge.RolloutStep) string {
	var parts []string
	if len(s.Release) > 0 {
		parts = append(parts, "apply "+strings.Join(s.Release, " "))
	}
	if s.ChainPausedBy != "" {
		parts = append(parts, "pauses "+s.ChainPausedBy)
	}
	if len(s.Delete) > 0 {
		parts = append(parts, "delete "+strings.Join(s.Delete, " "))
	}
	return strings.Join(parts, ", ")
}

// risingStakes returns the ranges of four validators whose stakes start at 30, 27, 23 and 20.
func risingStakes(a, b, c, d uint64) []converge.StakeRange {
	return []converge.StakeRange{
		{Name: "a", Low: 30, High: a},
		{Name: "b", Low: 27, High: b},
		{Name: "c", Low: 23, High: c},
		{Name: "d", Low: 20, High: d},
	}
}

// The stake of a lost key counts as offline.
func TestNextStepOrphanedStake(t *testing.T) {
	n := parseNetwork(t, true, "30ooo", "27ooo", "23ooo", "20ooo")
	n.Forecast = converge.NewForecast(append(risingStakes(30, 27, 23, 20), converge.NewStakeRange("", 20)))
	want := "restarting d would leave 80 of a total stake of 120 online; more than two thirds are required. Waiting for more validators to be online"
	if s := n.Next(); formatStep(s) != "" || s.Waiting != want || s.BlockedReason != "" {
		t.Errorf("the step is %+v", s)
	}
	n.Forecast = converge.NewForecast(append(risingStakes(30, 27, 23, 20), converge.NewStakeRange("", 10)))
	if s := n.Next(); formatStep(s) != "apply d" {
		t.Errorf("the step is %+v", s)
	}
}

func TestNextStepStakeRange(t *testing.T) {
	n := parseNetwork(t, false, "30ooo", "27ooo", "23ooo", "20ooo")
	n.Forecast = converge.NewForecast(risingStakes(30, 27, 23, 30)) // c has the smallest weight now
	if s := n.Next(); formatStep(s) != "apply c" {
		t.Errorf("the step is %+v", s)
	}
	n.Forecast = converge.NewForecast(risingStakes(60, 60, 60, 50))
	if s := n.Next(); formatStep(s) != "" || !strings.Contains(s.BlockedReason, "d has a third of the stake or more") {
		t.Errorf("the step is %+v", s)
	}
}

func TestRolloutAwaitsFirstVote(t *testing.T) {
	for want, standing := range map[string]liveness.Standing{
		"no vote of d has arrived":         {CountsForQuorum: true, IsUnheard: true},
		"its peers receive no votes of it": {State: liveness.Silent, IsUnheard: true},
	} {
		r := parseNetwork(t, true, "25ooo", "25ooo", "25ooo", "1onn")
		r.Validators[3] = r.Validators[3].WithStanding(standing)

		if step := r.Next(); step.Release != nil || !strings.Contains(step.Waiting+step.BlockedReason, want) {
			t.Errorf("got %+v, want no restart and %q", step, want)
		}
	}
}

func TestRolloutRepairsSilentValidators(t *testing.T) {
	for _, stake := range []string{"25", "60"} {
		r := parseNetwork(t, true, "20ooo", "20ooo", stake+"ooo", stake+"ooo")
		for _, i := range []int{2, 3} {
			r.Validators[i] = r.Validators[i].WithStanding(liveness.Standing{State: liveness.Silent})
		}

		if step := r.Next(); fmt.Sprint(step.Release) != "[c]" {
			t.Errorf("stake %s: got %+v, want the restart of c", stake, step)
		}
	}
}

func TestRolloutPassesStrandedArchive(t *testing.T) {
	r := parseNetwork(t, false, "25ooo", "25ooo", "25ooo", "25ooo", "0dnn")
	r.Validators[4].IsStranded = true

	if step := r.Next(); fmt.Sprint(step.Release) != "[a]" {
		t.Errorf("got %+v, want the restart of a", step)
	}
}
