package local

import (
	"io"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/posnet/posnet/internal/cli/output"
)

// hasInheritedIgnoredInterrupt is read before main, because a handler for the signal hides it.
var hasInheritedIgnoredInterrupt = signal.Ignored(syscall.SIGINT)

// ownsTerminal reports whether the live screen may cover the terminal, and read its keys.
//
// In an interactive shell, "posnet up &" runs in the background, where the terminal would suspend it. A script has no job
// control, so the same command stays in the foreground there. Its shell only makes it ignore SIGINT, and closes its input.
func (f *upFlags) ownsTerminal(out io.Writer) bool {
	isInBackground := !output.IsInForeground() || hasInheritedIgnoredInterrupt
	hasKeyboard := output.IsTerminal(os.Stdin) || slices.Contains(f.files, "-") // the screen then opens the terminal itself

	return output.IsTerminal(out) && hasKeyboard && !isInBackground
}
