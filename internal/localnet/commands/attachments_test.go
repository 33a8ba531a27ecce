package commands

import (
	"errors"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/localnet/admin"
)

// A step "+a" attaches a helper of process a, and "+A" a suite of it. "-a" or "-A" ends that and keeps its changes, "<A" ends
// a suite that has taken turns, and "xA" kills it. "revert" is that of a test. A final "!" means that the step is refused.
func TestRevertSparesOtherProcesses(t *testing.T) {
	for name, c := range map[string]struct {
		steps   string
		reverts uint32
	}{
		"no tests":                      {"revert", 1},
		"one process with two helpers":  {"+a +A revert <A -a", 2},
		"a helper ends before a suite":  {"+a +A -a revert <A", 2},
		"one process after another":     {"+a revert -a revert +B revert <B", 4},
		"two processes":                 {"+a +b revert! -a -b revert", 1},
		"two suites":                    {"+A +B revert! <A revert <B", 2},
		"a suite that is about to end":  {"+a +A +B <A <B -a", 1},
		"a killed suite":                {"+A +B xB revert <A", 2},
		"a script that runs":            {"+A +b <A! -b", 0},
		"a script that has ended":       {"+A +b -b revert! <A! +C revert <C", 2},
		"a suite that only seeds":       {"+A +B -B revert! <A!", 0},
		"a suite after an ended script": {"+A +b -b +C <C revert! <A!", 0},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(f *fixture) {
				f.must(onlyError(f.Checkpoints.Save(f.t.Context(), "first")))

				helpers := attachedHelpers{}
				for step := range strings.FieldsSeq(c.steps) {
					step, mustBeRefused := strings.CutSuffix(step, "!")
					if err := helpers.play(f, step); (err != nil) != mustBeRefused {
						f.t.Errorf("%s in %q: %v", step, c.steps, err)
					}
				}

				if got := f.model.State().Reverts; got != c.reverts {
					f.t.Errorf("the network was reverted %d times, want %d", got, c.reverts)
				}
			})
		})
	}
}

// attachedHelpers has the function that ends each helper, by its letter.
type attachedHelpers map[string]func(admin.Departure) admin.AttachmentResult

func (h attachedHelpers) play(f *fixture, step string) error {
	if step == "revert" {
		return onlyError(f.Checkpoints.Revert(f.t.Context(), "first"))
	}

	action, helper := step[0], step[1:]
	if action == '+' {
		process := strings.ToLower(helper)
		_, h[helper] = f.Attach(f.t.Context(), admin.Attachment{Process: process, IsSuite: helper != process})
		return nil
	}

	departures := map[byte]admin.Departure{'-': admin.DepartureKeep, '<': admin.DepartureRevert, 'x': admin.DepartureLost}
	if result := h[helper](departures[action]); result.Error != "" {
		return errors.New(result.Error)
	}
	return nil
}
