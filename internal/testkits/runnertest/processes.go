package runnertest

import (
	"strings"
	"testing"
)

// twoProcesses runs its arguments twice, so that the runs overlap. The first prepares the till, and waits until the second has
// attached. The second waits until the first has ended. Each runs MEETING after its preparation.
const twoProcesses = `
await='await() { until [ -e "$1" ] || [ -e ended ]; do sleep 0.1; done; }'
eval "$await"
(ROLE=first MEETING="$await; touch prepared; await attached" "$@" && touch passed; touch ended) &
await prepared
ROLE=second MEETING="$await; touch attached; await ended" "$@" || rm -f passed
touch attached
wait
[ -e passed ] && posnet balance label:till -o json | grep -Eq '"balance": ?0\b' && echo "both have passed, and left no tokens"
`

// InTwoProcesses returns the command that plays a situation with HasTwoProcesses under "posnet up --".
func InTwoProcesses(command ...string) []string {
	return append([]string{"sh", "-c", twoProcesses, "sh"}, command...)
}

func checkTwoProcesses(t *testing.T, output string) {
	if !strings.Contains(output, "\nboth have passed, and left no tokens\n") {
		t.Errorf("a process has failed, or the chain has not gone back:\n%s", output)
	}
	if !strings.Contains(output, "several test processes") {
		t.Errorf("nothing warns of the second process:\n%s", output)
	}
}
