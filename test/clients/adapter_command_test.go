package clients_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/posnet/posnet/test/processes"
)

// commandStates are the states of results by exit code.
var commandStates = map[int]string{0: committed, 1: failed, 2: failed, 3: unknown}

func startCommand(t *testing.T) adapter {
	dir := t.TempDir()
	program, err := processes.Build(t.Context(), "posnet", dir)
	check(t, err)

	var open request
	return func(t *testing.T, r request) []result {
		if r.Op == "open" {
			open = r
		}

		args := append(commandArgs(r), "--output=json", "--url="+strings.Join(open.Addresses, ","))
		if r.Op != "open" {
			args = append(args, "--timeout="+open.timeout().String())
		}

		results := concurrently(r, func() result {
			cmd := exec.CommandContext(t.Context(), program, args...)
			cmd.Dir = dir
			return runCommand(cmd)
		})
		if r.Op == "open" && results[0].State == committed {
			results[0].State = opened
		}

		return results
	}
}

func commandArgs(r request) []string {
	switch r.Op {
	case "transfer":
		return []string{"send", "--from", r.Key, "--to", r.Receiver, fmt.Sprint(r.Amount)}
	case "mint":
		return []string{"mint", r.Receiver, fmt.Sprint(r.Amount)}
	case "resolve":
		return []string{"resolve", "--from=" + r.Key, strings.Trim(string(r.Pending), `"`)}
	}

	return []string{"balance", "dev0"}
}

func runCommand(cmd *exec.Cmd) (r result) {
	var stderr bytes.Buffer
	cmd.Stderr = &stderr

	out, err := cmd.Output()
	_ = json.Unmarshal(out, &r) // most failures print no receipt

	r.State = commandStates[cmd.ProcessState.ExitCode()]
	r.Text = fmt.Sprintf("%v: %s%s", err, out, &stderr)
	return r
}
