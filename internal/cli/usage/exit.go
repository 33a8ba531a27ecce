package usage

import (
	"errors"
	"fmt"
)

// Exit codes.
const (
	ExitFailed  = 1
	ExitUsage   = 2 // invalid arguments or flags
	ExitUnknown = 3 // the result is unknown, such as that of a transfer that may still be included
)

// usageError is an error in the arguments or flags of a command.
type usageError struct{ error }

// Errorf returns an error in the arguments or flags.
func Errorf(format string, args ...any) error { return usageError{fmt.Errorf(format, args...)} }

// Invalid marks err as an error in the arguments or flags.
func Invalid(err error) error { return usageError{err} }

// unknownError means that the command does not know the answer: the exit code is ExitUnknown.
type unknownError struct{ error }

// Unknown marks err as the reason why the result of a command is unknown.
func Unknown(err error) error { return unknownError{err} }

// Reason returns the error that Unknown has marked, and any other error unchanged.
func Reason(err error) error {
	if unknown, ok := errors.AsType[unknownError](err); ok {
		return unknown.error
	}
	return err
}

// ExitError ends the program with the exit code of a child process, which has printed its own error.
type ExitError struct{ Code int }

func (e ExitError) Error() string { return fmt.Sprintf("exit code %d", e.Code) }

// ExitCode returns the exit code for the error of a command.
func ExitCode(err error) int {
	var exit ExitError
	switch {
	case errors.As(err, &exit):
		return exit.Code
	case errors.As(err, new(usageError)):
		return ExitUsage
	case errors.As(err, new(unknownError)):
		return ExitUnknown
	}
	return ExitFailed
}
