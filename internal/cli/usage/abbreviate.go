package usage

import (
	"strings"

	"github.com/spf13/cobra"
)

const (
	// maxEchoBytes is the size of the arguments, and of a line that repeats them, above which an error is abbreviated.
	maxEchoBytes = 4096
	// keptBytes remain at each end of such a line: the beginning says what failed, and the end what to do.
	keptBytes = 200

	keepsErrorsAnnotation = "keeps-errors"
)

// KeepErrors marks a command whose errors contain long text that the user must copy, such as a pending record.
func KeepErrors(cmd *cobra.Command) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[keepsErrorsAnnotation] = "true"
}

// Abbreviate returns the message of an error, without most of an oversized argument that it repeats. The errors of
// libraries and of the system do that, too.
func Abbreviate(root *cobra.Command, args []string, err error) string {
	cmd, _, _ := root.Find(args) // the root stands for an unknown command
	mustKeep := cmd.Annotations[keepsErrorsAnnotation] != "" && ExitCode(err) != ExitUsage
	if mustKeep || len(strings.Join(args, " ")) <= maxEchoBytes {
		return err.Error()
	}

	lines := strings.Split(err.Error(), "\n")
	for i, line := range lines {
		if len(line) > maxEchoBytes {
			lines[i] = strings.ToValidUTF8(line[:keptBytes]+"…"+line[len(line)-keptBytes:], "")
		}
	}
	return strings.Join(lines, "\n")
}
