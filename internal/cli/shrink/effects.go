package shrink

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

type step = v1alpha1.TestStep

// effect is something that a step does to the network.
type effect struct {
	name   string      // such as "the stop of dave"; empty: it is of no use in an explanation
	remove func(*step) // from a copy of the step
	parts  []effect
}

// fewerEffects returns the copies of a step that do less to the network by one change.
func fewerEffects(s *step) []*step {
	var all []*step
	for _, whole := range effectsOf(s) {
		for _, e := range append([]effect{whole}, whole.parts...) {
			fewer := s.DeepCopy()
			e.remove(fewer)
			all = append(all, fewer)
		}
	}
	return all
}

func effectsOf(s *step) []effect {
	var all []effect
	for _, f := range testfault.Of(s) {
		all = append(all, faultEffect(s, f))
	}
	if s.Apply != nil {
		all = append(all, editEffect(s.Apply.Raw))
	}

	for i, d := range s.Delegate {
		all = append(all, effect{
			name:   fmt.Sprintf("the delegation of %s to %s", d.Account, d.Validator),
			remove: func(s *step) { s.Delegate = without(s.Delegate, i) },
		})
	}
	for i, d := range s.Undelegate {
		all = append(all, effect{
			name:   fmt.Sprintf("the undelegation of %s from %s", d.Account, d.Validator),
			remove: func(s *step) { s.Undelegate = without(s.Undelegate, i) },
		})
	}
	return all
}

func faultEffect(s *step, f testfault.Fault) effect {
	e := effect{name: nameFault(f.Field, f.Validators...), remove: f.Remove}
	for i := range f.Lists(s) {
		list := func(s *step) *[]string { return f.Lists(s)[i] }
		e.parts = append(e.parts, elements(s, list, func(name string) string { return nameFault(f.Field, name) })...)
	}

	switch f.Field {
	case testfault.Partition:
		groups := func(s *step) *[][]string { return &s.Partition }
		e.parts = append(e.parts, elements(s, groups, func(g []string) string { return nameFault(f.Field, g...) })...)

	case testfault.Cut:
		e.name = nameCuts(s.Cut...)
		cuts := func(s *step) *[]v1alpha1.TestCut { return &s.Cut }
		e.parts = append(e.parts, elements(s, cuts, func(c v1alpha1.TestCut) string { return nameCuts(c) })...)

	case testfault.Delay:
		for _, d := range smaller(s.Delay.By.Duration, time.Millisecond) {
			e.parts = append(e.parts, effect{remove: func(s *step) { s.Delay.By.Duration = d }})
		}
	}
	return e
}

// elements returns those of a list as effects. No list becomes empty: in cut and delay, that stands for more validators.
func elements[T any](s *step, list func(*step) *[]T, name func(T) string) []effect {
	if len(*list(s)) < 2 {
		return nil
	}

	var all []effect
	for i, element := range *list(s) {
		all = append(all, effect{name: name(element), remove: func(s *step) { *list(s) = without(*list(s), i) }})
	}
	return all
}

// faultNouns has the faults whose field is no noun.
var faultNouns = map[string]string{
	testfault.Equivocate: "equivocation by",
	testfault.Withhold:   "withholding by",
	testfault.Censor:     "censorship by",
	testfault.Forge:      "forgery by",
}

func nameFault(field string, validators ...string) string {
	if field == testfault.Cut { // a validator does not identify a link
		return ""
	}

	noun := cmp.Or(faultNouns[field], field+" of")
	return fmt.Sprintf("the %s %s", noun, cmp.Or(testfault.ListNames(validators), "all messages"))
}

func nameCuts(cuts ...v1alpha1.TestCut) string {
	return "the " + strings.Replace(testfault.Of(&step{Cut: cuts})[0].String(), ":", "", 1)
}

func editEffect(edit []byte) effect {
	e := effect{name: "the edit", remove: func(s *step) { s.Apply = nil }}

	paths := fieldsOf(edit)
	if len(paths) > 0 {
		e.name += " of " + testfault.ListNames(paths)
	}
	if len(paths) < 2 {
		return e
	}

	for _, path := range paths {
		e.parts = append(e.parts, effect{
			name:   "the edit of " + path,
			remove: func(s *step) { s.Apply.Raw = withoutField(edit, path) },
		})
	}
	return e
}
