// Package processgroup starts a program so that it can be stopped together with its child processes. They are killed
// if this process ends, even by SIGKILL. StartInteractive has an exception.
package processgroup

import "os/exec"

// Run is like command.Run for a program that may need the terminal, see StartInteractive. When it has exited, its
// group is killed.
func Run(command *exec.Cmd) error {
	g, err := StartInteractive(command)
	if err != nil {
		return err
	}
	defer g.Close()

	return command.Wait()
}

// InterpreterError means that a program exists, but what would run it does not.
type InterpreterError struct {
	Path    string // of the program
	Problem string // with its remedy
}

func (e InterpreterError) Error() string { return e.Path + ": " + e.Problem }
