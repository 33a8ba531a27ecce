package testfault

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// The limits of the fields of TestStep.
const (
	maxNames = 100
	maxCuts  = 10
	minDelay = time.Millisecond
)

// Command describes a fault as a subcommand of posnet fault.
type Command struct {
	Arguments string // their syntax
	Example   string // of arguments
	Short     string // help
	Expect    string // its effect on a chain that continues; empty: none but the absence of its validators

	parse func(args []string, s *step) error
}

// Parse reads a fault from its kind and its arguments, such as "delay 200ms dave".
func Parse(text string) (Fault, error) {
	words := strings.Fields(text)
	kinds := Commands()
	i := slices.IndexFunc(kinds, func(k *Kind) bool { return len(words) > 0 && k.Field == words[0] })
	if i < 0 {
		return Fault{}, fmt.Errorf("%s is no fault: it must begin with one of %s",
			printable.Quote(text, types.MaxNameBytes), strings.Join(Fields(), ", "))
	}

	kind, args := kinds[i], words[1:]
	usage := fmt.Sprintf("the arguments are %s, as in %s %s", kind.Command.Arguments, kind.Field, kind.Command.Example)
	if len(args) == 0 {
		return Fault{}, fmt.Errorf("%s has no arguments: %s", kind.Field, usage)
	}

	var s step
	if err := kind.Command.parse(args, &s); err != nil {
		return Fault{}, fmt.Errorf("%s: %w: %s", kind.Field, err, usage)
	}
	return Of(&s)[0], nil
}

// Commands returns the kinds of faults that posnet fault offers.
func Commands() []*Kind {
	return slices.DeleteFunc(slices.Clone(Kinds), func(k *Kind) bool { return k.IsTestOnly })
}

// Fields returns the names of the Commands.
func Fields() (names []string) {
	for _, k := range Commands() {
		names = append(names, k.Field)
	}
	return names
}

// parseNames reads lists of validators that are separated by commas.
func parseNames(lists ...string) (names []string, err error) {
	for _, list := range lists {
		for name := range strings.SplitSeq(list, ",") {
			switch {
			case types.CheckName(name) != nil:
				return nil, fmt.Errorf("%s is not the name of a validator", printable.Quote(name, types.MaxNameBytes))
			case slices.Contains(names, name):
				return nil, fmt.Errorf("%s is listed twice", name)
			case len(names) == maxNames:
				return nil, fmt.Errorf("more than %d validators are listed", maxNames)
			}
			names = append(names, name)
		}
	}
	return names, nil
}

func parsePartition(args []string, s *step) error {
	if _, err := parseNames(args...); err != nil {
		return err
	}

	for _, group := range args {
		s.Partition = append(s.Partition, strings.Split(group, ","))
	}
	return nil
}

func parseCuts(args []string, s *step) error {
	if len(args) > maxCuts {
		return fmt.Errorf("more than %d cuts are listed", maxCuts)
	}

	parseSide := func(list string) ([]string, error) {
		if list == "" {
			return nil, nil
		}
		return parseNames(list)
	}

	for _, arg := range args {
		senders, receivers, hasColon := strings.Cut(arg, ":")
		if !hasColon || arg == ":" {
			return fmt.Errorf("%s needs a colon, and validators before or after it", printable.Quote(arg, types.MaxNameBytes))
		}

		from, fromErr := parseSide(senders)
		to, toErr := parseSide(receivers)
		if err := errors.Join(fromErr, toErr); err != nil {
			return err
		}
		s.Cut = append(s.Cut, v1alpha1.TestCut{From: from, To: to})
	}
	return nil
}

func parseDelay(args []string, s *step) error {
	by, err := time.ParseDuration(args[0])
	if err != nil || by < minDelay || by > message.MaxFaultDelay {
		return fmt.Errorf("%s is not a duration from %v to %v",
			printable.Quote(args[0], types.MaxNameBytes), minDelay, message.MaxFaultDelay)
	}

	s.Delay = &v1alpha1.TestDelay{}
	s.Delay.By.Duration = by
	s.Delay.Validators, err = parseNames(args[1:]...)
	return err
}
