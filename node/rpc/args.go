package rpc

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/internal/basics/jsonscan"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/rpc/operations"
	"github.com/posnet/posnet/node/types"
)

// arguments reads the arguments of a request and keeps the first error.
type arguments struct {
	op     *operation
	values map[string][]byte
	err    error
}

// readArguments parses args and rejects unknown, duplicate and missing arguments. null means that
// the argument is absent. args is nil if the request has none.
func readArguments(o *operation, args []byte) (*arguments, error) {
	a := &arguments{op: o, values: map[string][]byte{}}
	var err error
	if args != nil {
		err = jsonscan.Object(args, func(key, value []byte) error {
			name := string(key)
			switch {
			case o.Arg(name) == nil:
				return badRequest(`Operation %q has no argument %s: it takes %s`,
					o.Name, quote(name), cmp.Or(quoteAll(o.ArgNames()), "none"))
			case a.values[name] != nil:
				return badRequest(`Operation %q has the argument %s twice`, o.Name, quote(name))
			case o.Name != message.OpMerge && !json.Valid(value): // readRecords validates the JSON of a merge
				return jsonscan.ErrSyntax
			case string(value) != "null":
				a.values[name] = value
			}
			return nil
		})
	}

	var missing []string
	for _, arg := range o.Args {
		if arg.Required && a.values[arg.Name] == nil {
			missing = append(missing, arg.Name)
		}
	}
	if err == nil && len(missing) > 0 && a.values[o.Alternative] == nil {
		err = missingArgumentsError(o.Name, missing)
	}
	return a, err
}

func missingArgumentsError(op message.Op, names []string) *message.Error {
	err := message.Errorf(message.StatusInternalServerError,
		`Operation %q requires the following "args": %s`, op, quoteAll(names))
	if op == message.OpMerge {
		return err.WithReason("") // the dialogue of the teaching programs has this response, byte for byte
	}

	return err.WithReason(message.ReasonMissingArgument)
}

func quoteAll[T ~string](names []T) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = strconv.Quote(string(name))
	}
	return strings.Join(quoted, ", ")
}

func (a *arguments) fail(name, format string, args ...any) {
	if a.err == nil {
		a.err = badRequest("Operation %q: %q %s", a.op.Name, name, fmt.Sprintf(format, args...))
	}
}

// integer reads an integer with the range and default of operations.All. It returns 0 if the operation has no such
// argument.
func (a *arguments) integer(name string) int64 {
	arg := a.op.Arg(name)
	if arg == nil {
		return 0
	}

	limits, _ := arg.Type.(operations.Integer)
	return a.integerIn(name, limits.Default, limits.Min, limits.Max)
}

// integerIn reads an integer whose range is not the published one, for example because it depends on the network.
// An absent argument has the default value.
func (a *arguments) integerIn(name string, defaultValue, low, high int64) int64 {
	value := a.values[name]
	if value == nil {
		return defaultValue
	}
	n, err := strconv.ParseInt(string(value), 10, 64)
	if err != nil || n < low || n > high {
		a.fail(name, "is %s: it must be an integer from %d to %d", quoteJSON(value), low, high)
	}
	return n
}

// boolean reads a Boolean. An absent argument has the default value.
func (a *arguments) boolean(name string, defaultValue bool) bool {
	switch value := a.values[name]; string(value) {
	case "":
		return defaultValue
	case "false":
	case "true":
		return true
	default:
		a.fail(name, "is %s: it must be true or false", quoteJSON(value))
	}
	return false
}

// text reads a string and passes it to set.
func (a *arguments) text(name string, set func([]byte) error) {
	value := a.values[name]
	if value == nil || a.err != nil {
		return
	}
	if value[0] != '"' {
		a.fail(name, "is %s: it must be a string", quoteJSON(value))
		return
	}
	text, err := jsonscan.Unquote(value)
	if err != nil {
		a.fail(name, "is not a valid JSON string: %v", err)
	} else if err := set(text); err != nil {
		a.fail(name, "is invalid: %v", err)
	}
}

func (a *arguments) hash(name string) (h types.Hash) {
	a.text(name, h.UnmarshalText)
	return h
}

func (a *arguments) account(name string) (account types.Account) {
	a.text(name, account.UnmarshalText)
	return account
}

// decode reads an array or object. expected describes valid values.
func (a *arguments) decode(name, expected string, into any) {
	if value := a.values[name]; value != nil && json.Unmarshal(value, into) != nil {
		a.fail(name, "is %s: it must be %s", quoteJSON(value), expected)
	}
}

// topics reads a non-empty array of topics.
func (a *arguments) topics(name string) []message.Topic { return choices(a, name, allTopics) }

// choices reads a non-empty array of allowed values.
func choices[T ~string](a *arguments, name string, allowed []T) (list []T) {
	expected := "an array of " + quoteAll(allowed)
	a.decode(name, expected, &list)
	isUnknown := func(value T) bool { return !slices.Contains(allowed, value) }
	if len(list) == 0 || slices.ContainsFunc(list, isUnknown) {
		a.fail(name, "is %s: it must be %s", quoteJSON(a.values[name]), expected)
	}
	return list
}
