package clients_test

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/node/types"
)

// commandStates are the states of results by exit code.
var commandStates = map[int]string{0: committed, 1: failed, 2: failed, 3: unknown}

func startCommand(t *testing.T) adapter {
	path, err := programtest.Build(t.TempDir())
	check(t, err)
	posnet := programtest.Program{Path: path, Dir: t.TempDir()}

	var open request
	return func(t *testing.T, r request) []result {
		if r.Op == "open" {
			open = r
			posnet.Env = []string{"POSNET_URL=" + r.Env["POSNET_URL"], "POSNET_URLS=" + r.Env["POSNET_URLS"]}
		}

		args := append(commandArgs(r), "--output=json")
		if open.Env == nil {
			args = append(args, "--url="+strings.Join(open.Addresses, ","))
		}
		if r.Op != "open" && r.Op != "block" {
			args = append(args, "--timeout="+open.timeout().String())
		}

		results := concurrently(r, func() result { return commandResult(posnet.Run(t.Context(), args...)) })
		if r.Op == "open" && results[0].State == committed {
			results[0].State = opened
		}
		if r.Op == "block" { // its index is its height
			results[0].Height = uint64(results[0].Index)
		}

		return results
	}
}

func commandArgs(r request) []string {
	switch r.Op {
	case "transfer":
		return []string{"send", "--from", r.Key, "--to", r.Receiver, fmt.Sprint(r.Amount)}
	case "block":
		return []string{"block", "1"}
	case "mint":
		return []string{"mint", r.Receiver, fmt.Sprint(r.Amount)}
	case "resolve":
		args := []string{"resolve", commandPending(r.Pending)}
		if r.Key != "" {
			args = append(args, "--from="+r.Key)
		}
		return args
	}

	return []string{"balance", "dev0"}
}

// commandPending returns the argument of resolve. stored is that of a receipt, or the JSON that a library stores.
func commandPending(stored json.RawMessage) string {
	var p client.Pending
	if json.Unmarshal(stored, &p) != nil {
		return strings.Trim(string(stored), `"`)
	}

	body := slices.Concat(binary.BigEndian.AppendUint64(nil, p.Height), p.NetworkID[:], p.Record.Raw())
	checksum := types.SumHash(body)
	return base64.RawURLEncoding.EncodeToString(append(body, checksum[:4]...))
}

func commandResult(end programtest.Result) (r result) {
	_ = json.Unmarshal([]byte(end.Stdout), &r) // most failures print no receipt

	r.State = commandStates[end.ExitCode]
	r.Text = fmt.Sprintf("%v: %s%s", end.Err, end.Stdout, end.Stderr)
	return r
}
