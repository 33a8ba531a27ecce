//go:build linux

package features

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// request asks a client for a number of items: of dev0, or else from the beginning of the chain.
type request struct {
	Op     string     `json:"op"`
	Count  int        `json:"count"`
	Record types.Hash `json:"record"` // to prove
}

// reader returns the number of items that it has read.
type reader func(request) int

func startJavaScript(t testing.TB, url string) (r reader, stop func()) {
	dir := t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS("testdata")))
	if out, err := exec.Command("npm", "install", "--offline", "--no-audit", "--prefix", dir, *npmArchive).CombinedOutput(); err != nil {
		t.Fatalf("cannot install %s: %v: %s", *npmArchive, err, out)
	}

	return startReader(t, exec.Command("node", filepath.Join(dir, "reader.mjs"), url))
}

func startPython(t testing.TB, url string) (r reader, stop func()) {
	cmd := exec.Command("bash", "../../hack/python.sh", "python3", "-B", "testdata/reader.py", url)
	cmd.Env = append(cmd.Environ(), "PYTHONPATH=../../client/python/src")

	return startReader(t, cmd)
}

// startReader starts a program that reads a request from each line, and prints its result.
func startReader(t testing.TB, cmd *exec.Cmd) (r reader, stop func()) {
	input, output, stop := startProcess(t, cmd)

	return func(r request) (count int) {
		check(t, json.NewEncoder(input).Encode(r))
		check(t, output.Decode(&count))
		return count
	}, stop
}

func goReader(t testing.TB, n *client.Network) reader {
	dev0, err := client.ParseAccount("dev0")
	check(t, err)

	return func(r request) (count int) {
		if r.Op == "follow" {
			for _, err := range n.Follow(t.Context(), client.FollowOptions{Account: dev0}) {
				check(t, err)
				if count++; count == r.Count {
					break
				}
			}
			return count
		}

		check(t, n.Read(t.Context(), func(ctx context.Context, c *client.Client) (err error) {
			count, err = readOnce(ctx, c, dev0, r)
			return err
		}))
		return count
	}
}

func readOnce(ctx context.Context, c *client.Client, account types.Account, r request) (int, error) {
	switch r.Op {
	case "status":
		_, err := c.Status(ctx)
		return 1, err
	case "balance":
		_, err := c.Balance(ctx, account)
		return 1, err
	case "history":
		page, err := c.History(ctx, account, client.HistoryArgs{Limit: r.Count})
		return len(page.Records), err
	case "blocks":
		page, err := c.Blocks(ctx, client.BlocksArgs{Limit: r.Count})
		return len(page.Blocks), err
	case "events":
		deposits := message.EventFilter{Kinds: []message.EventKind{message.EventDeposit}}
		page, err := c.Events(ctx, message.EventQuery{EventFilter: deposits, Limit: r.Count})
		return len(page.Events), err
	case "proof":
		_, _, err := light.Fetch(ctx, c, r.Record)
		return 1, err
	}
	return 0, nil
}
