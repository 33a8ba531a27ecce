package runnertest

import (
	"strings"
	"testing"
)

// twoProcesses runs its arguments twice, so that the runs overlap. The first prepares the till, and waits until the second has
// attached and paid. The second waits until the first has ended, and looks for its payment. Each runs MEETING after its preparation.
const twoProcesses = `
await='await() { until [ -e "$1" ] || [ -e ended ]; do sleep 0.1; done; }'
eval "$await"
(ROLE=first MEETING="$await; touch prepared; await attached" "$@" >first.log 2>&1 || touch failed; touch ended) &
await prepared
ROLE=second MEETING="$await; posnet mint label:second 7; touch attached; await ended; posnet balance label:second >balance" "$@"
touch attached
wait
cat first.log
[ -e failed ] && grep -q "several test processes" first.log && grep -qx 7 balance && echo "the first has failed, and spared the second"
`

// InTwoProcesses returns the command that plays a situation with HasTwoProcesses under "posnet up --".
func InTwoProcesses(command ...string) []string {
	return append([]string{"sh", "-c", twoProcesses, "sh"}, command...)
}

func checkTwoProcesses(t *testing.T, output string) {
	if !strings.Contains(output, "the first has failed, and spared the second\n") {
		t.Errorf("a process has undone the payment of another, or has not reported the overlap:\n%s", output)
	}
}
