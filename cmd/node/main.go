// Command node runs one validator of a posnet network.
package main

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/basics/redact"
	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/internal/cli/runnode"
	"github.com/posnet/posnet/internal/cli/usage"
)

// version is a variable so that the linker can set it: see VERSION in the Makefile.
var version = release.Version

func main() { os.Exit(runProgram(os.Args[1:], os.Stderr)) }

// runProgram runs a command, prints its error, and returns the exit code.
func runProgram(args []string, stderr io.Writer) int {
	c := command()
	c.SetArgs(args)
	c.SetErr(redact.New(args, os.Environ()).Writer(stderr))

	if err := c.Execute(); err != nil {
		fmt.Fprintln(c.ErrOrStderr(), "Error:", err)
		return 1
	}
	return 0
}

func command() *cobra.Command {
	c := runnode.New(version)
	c.Example = strings.Replace(c.Example, "posnet node", "node", 1)
	c.Version = version
	c.SilenceErrors = true
	c.SilenceUsage = true
	c.AddCommand(newLoad())
	usage.Prepare(c)

	return c
}
