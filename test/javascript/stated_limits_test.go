package javascript_test

import (
	"strconv"
	"testing"

	"github.com/posnet/posnet/internal/testkits/limitstest"
)

func TestManualStatesTheLimits(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)

	const row = "response of a node"
	env := []string{
		"MAX_BYTES=" + strconv.Itoa(limitstest.Figure(t, row, 0)),
		"MAX_VALUES=" + strconv.Itoa(limitstest.Figure(t, row, 2)),
	}

	write(t, dir, "responses.js", read(t, "../../node/web/client/responses.js")) // the package does not export it
	mustRun(t, dir, env, "node", "--test-reporter=spec", "limits.test.js")
}
