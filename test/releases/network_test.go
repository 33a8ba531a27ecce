package releases_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// network is run by the program of this tree. Its client observes what the old ones have done. Package posnettest
// would hide the directory, in which old commands find the network.
type network struct {
	dir    string
	url    string // of alice, who never stops
	client *client.Client
}

func startNetwork(t *testing.T, manifest string, flags ...string) *network {
	n := &network{dir: t.TempDir()}
	n.apply(t, manifest)

	args := strings.Fields("up --tethered -f network.yaml --api-port=0 --p2p-port=0 --console-port=0 --metrics-port=0")
	up := n.program().Command(context.Background(), append(args, flags...)...) // the tether ends it
	up.Stderr = t.Output()
	tether, err := up.StdinPipe()
	check(t, err)
	stdout, err := up.StdoutPipe()
	check(t, err)

	check(t, up.Start())
	t.Cleanup(func() {
		tether.Close()
		up.Wait()
	})

	var ready admin.Info
	check(t, json.NewDecoder(stdout).Decode(&ready))
	n.url = ready.URL
	n.client = n.dial(t)

	return n
}

// restart returns the address of the node.
func (n *network) restart(t *testing.T, name string) string {
	n.posnet(t, "stop "+name)

	var started admin.Info
	check(t, json.Unmarshal(n.posnet(t, "start "+name+" -o json"), &started))

	i := slices.IndexFunc(started.Nodes, func(node admin.Node) bool { return node.Name == name })
	if i < 0 {
		t.Fatalf("%s is not in %+v", name, started.Nodes)
	}
	return started.Nodes[i].URL
}

// posnet runs the command of this tree, which must succeed. No argument can contain a space.
func (n *network) posnet(t *testing.T, args string) []byte {
	t.Helper()
	return []byte(n.program().MustRun(t, strings.Fields(args)...))
}

func (n *network) dial(t *testing.T) *client.Client { return dial(t, n.url) }

func dial(t *testing.T, url string) *client.Client {
	c, err := client.Dial(t.Context(), url, client.Options{})
	check(t, err)
	t.Cleanup(c.Close)

	return c
}

func (n *network) apply(t *testing.T, manifest string) {
	check(t, os.WriteFile(filepath.Join(n.dir, "network.yaml"), []byte(manifest), 0o600))
}

func (n *network) environment() []string {
	return []string{"POSNET_DIR=" + filepath.Join(n.dir, ".posnet"), "POSNET_URL=" + n.url, "POSNET_URLS=" + n.url, "no_proxy=*"}
}

// program returns the command of this tree.
func (n *network) program() programtest.Program {
	return programtest.Program{Dir: n.dir, Env: n.environment()}
}

func (n *network) status(t *testing.T) message.Status {
	status, err := n.client.Status(t.Context())
	check(t, err)

	return status
}

func (n *network) balance(t *testing.T, account types.Account) message.Balance {
	balance, err := n.client.Balance(t.Context(), account)
	check(t, err)

	return balance
}

// committed waits until alice has a record in a block: a client may have used another node.
func (n *network) committed(t *testing.T, id types.Hash) (found message.Record) {
	t.Helper()

	await.NoError(t, "the record "+id.String(), func() (err error) {
		if found, err = n.client.Record(t.Context(), id); err == nil && found.State != message.Committed {
			return fmt.Errorf("it is %s", found.State)
		}
		return err
	})

	return found
}

func (n *network) blocks(t *testing.T) (blocks []message.Block) {
	for head := n.status(t).Height; uint64(len(blocks)) < head; {
		page, err := n.client.Blocks(t.Context(), client.BlocksArgs{Start: int64(len(blocks))})
		check(t, err)
		blocks = append(blocks, page.Blocks...)
	}

	return blocks
}

// awaitEvent returns the first event of a kind that matches a filter.
func (n *network) awaitEvent(t *testing.T, kind message.EventKind, filter message.EventFilter) message.ChainEvent {
	t.Helper()
	filter.Kinds = []message.EventKind{kind}

	var page message.EventPage
	await.NoError(t, "the event "+string(kind), func() (err error) {
		if page, err = n.client.Events(t.Context(), message.EventQuery{EventFilter: filter}); err == nil && len(page.Events) == 0 {
			return errors.New("the chain has none")
		}
		return err
	})

	return page.Events[0]
}

// awaitExcuse returns the first block that excuses a validator.
func (n *network) awaitExcuse(t *testing.T) (block message.Block) {
	await.NoError(t, "an excuse", func() error {
		for _, block = range n.blocks(t) {
			if len(block.Items[0].Excused) > 0 {
				return nil
			}
		}
		return errors.New("no block has one")
	})

	return block
}

func accountOf(t *testing.T, name string) types.Account {
	account, err := client.ParseAccount(name)
	check(t, err)

	return account
}
