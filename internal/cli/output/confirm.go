package output

import (
	"bufio"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/basics/input"
)

// Confirm asks a question, and reports whether the user has answered yes. An error or an interrupt is no consent.
func Confirm(cmd *cobra.Command, question string) bool {
	out := Escaping(cmd.ErrOrStderr())
	fmt.Fprintf(out, "%s [y/N] ", question)

	line, _ := input.Await(cmd.Context(), func() (string, error) { return bufio.NewReader(cmd.InOrStdin()).ReadString('\n') })
	if !strings.HasSuffix(line, "\n") { // no terminal has ended the line of the question
		fmt.Fprintln(out)
	}

	answer := strings.ToLower(strings.TrimSpace(line))
	return answer == "y" || answer == "yes"
}
