package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/relaytest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const devBalance = 1_000_000

// startNetwork starts four validators with dev accounts and no pause between blocks.
func startNetwork(t testing.TB, rule string) *inprocess.Network {
	t.Helper()
	design, err := topologytest.Sample("classroom")
	if err != nil {
		t.Fatal(err)
	}
	design.Spec.Builder.When = rule
	design.Spec.Consensus.MinBlockInterval = &metav1.Duration{}

	return inprocess.Start(t, design, 0)
}

// startSend sends tokens from dev0 to dev1 in the background.
func startSend(ctx context.Context, url string, args ...string) <-chan error {
	result := make(chan error, 1)
	go func() {
		_, err := posnet(ctx, append([]string{"send", "--from=dev0", "--to=dev1", "--url", url}, args...)...)
		result <- err
	}()

	return result
}

func devAccount(n *inprocess.Network, i int) *client.Account {
	return client.NewAccount(topology.DevKey(i), n.Genesis.Network(), 0)
}

// awaitSpent waits until dev0 has spent exactly so many tokens and no node has a record left.
func awaitSpent(t *testing.T, n *inprocess.Network, tokens uint64) {
	t.Helper()
	for _, node := range n.Nodes {
		await.NoError(t, fmt.Sprintf("dev0 has spent %d tokens", tokens), func() error {
			status, _ := node.Backend().Status(t.Context())
			b, err := node.Backend().Balance(t.Context(), devAccount(n, 0).Address())
			if b.Balance != devBalance-tokens || status.PoolSize+status.PoolQueued > 0 {
				return fmt.Errorf("%+v, pool %d, queued %d, %v", b, status.PoolSize, status.PoolQueued, err)
			}
			return nil
		})
	}
}

func TestConcurrentSends(t *testing.T) {
	suitetest.Long(t)

	n := startNetwork(t, "pool.size >= 1")
	trusting := []string{"1"}
	verifying := []string{"1", "--network", n.Genesis.Network().String()}

	spent := uint64(0)
	for _, test := range []struct {
		nodes int
		args  []string
	}{{1, trusting}, {1, verifying}, {4, trusting}, {4, verifying}} {
		var results []<-chan error
		for i := range 10 {
			url := n.Nodes[i%test.nodes].Addresses().API
			results = append(results, startSend(t.Context(), url, test.args...))
		}
		for _, result := range results {
			if err := <-result; err != nil {
				t.Fatalf("%+v: %v", test, err)
			}
		}

		spent += 10
		awaitSpent(t, n, spent)
	}
}

func TestSendCountsPendingTransfers(t *testing.T) {
	n := startNetwork(t, "pool.size >= 2")
	url := n.Nodes[0].Addresses().API
	first := startSend(t.Context(), url, "900000")
	awaitRecord(t, n)

	err := <-startSend(t.Context(), url, "900000")
	if err == nil || !strings.Contains(err.Error(), "100000 tokens after its pending transfers") {
		t.Fatalf("got %v", err)
	}

	for _, result := range []<-chan error{startSend(t.Context(), url, "7"), first} {
		if err := <-result; err != nil {
			t.Fatal(err)
		}
	}
	awaitSpent(t, n, 900_007)
}

// Another client has sent two records that cannot be paid. They are dropped after the command took the next nonce.
func TestSendBehindDroppedRecords(t *testing.T) {
	t.Parallel()

	n := startNetwork(t, "pool.size >= 4 || height > 1 && pool.size >= 1")
	sender := devAccount(n, 0)
	receiver := devAccount(n, 1).Address()

	c := n.Nodes[0].Dial()
	for range 3 {
		if err := c.Merge(t.Context(), sender.Transfer(receiver, 900_000)); err != nil {
			t.Fatal(err)
		}
	}

	if err := <-startSend(t.Context(), n.Nodes[0].Addresses().API, "7"); err != nil {
		t.Fatal(err)
	}
	awaitSpent(t, n, 900_007)
	if b, err := c.Balance(t.Context(), sender.Address()); err != nil || b.Nonce != 4 {
		t.Errorf("want two transfers and two replacements: %+v, %v", b, err)
	}
}

// interceptMerges forwards to a node, and edits its response to each accepted merge.
func interceptMerges(t *testing.T, address string, edit relaytest.Edit) string {
	return relaytest.Start(t, address, func(response []byte) relaytest.Action {
		if bytes.HasPrefix(response, []byte(`{"status":202`)) {
			return edit(response)
		}
		return relaytest.Forward(response)
	})
}

func TestSendPaysOnce(t *testing.T) {
	n := startNetwork(t, "pool.size >= 1")

	// The response is lost.
	var isLost atomic.Bool
	url := interceptMerges(t, n.Nodes[0].Addresses().API, func(response []byte) relaytest.Action {
		if !isLost.Swap(true) {
			return relaytest.Close()
		}
		return relaytest.Forward(response)
	})
	if err := <-startSend(t.Context(), url, "5"); err != nil {
		t.Fatal(err)
	}
	awaitSpent(t, n, 5)

	// The node reports conflicts that do not exist.
	var merges atomic.Int32
	url = interceptMerges(t, n.Nodes[0].Addresses().API, func(response []byte) relaytest.Action {
		if merges.Add(1) > 2 {
			return relaytest.Forward(response)
		}
		conflict := []byte(`400,"error":"nonce","reason":"NonceConflict"`)
		return relaytest.Forward(bytes.Replace(response, []byte(`202,"error":"Accepted"`), conflict, 1))
	})
	if err := <-startSend(t.Context(), url, "5", "--network", n.Genesis.Network().String()); err != nil {
		t.Fatal(err)
	}
	awaitSpent(t, n, 10)
}

func TestUnknownResultHasID(t *testing.T) {
	n := startClassroom(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	url := interceptMerges(t, n.Nodes[0].Addresses().API, func([]byte) relaytest.Action {
		cancel()
		return relaytest.Close()
	})

	out, err := posnet(ctx, "mint", "dev0", "1", "-ojson", "--url", url)
	var result struct {
		ID    types.Hash
		State string
	}
	json.Unmarshal([]byte(out), &result)
	if usage.ExitCode(err) != usage.ExitUnknown || result.State != "unknown" {
		t.Fatalf("%v\n%s", err, out)
	}
	if r, err := n.Nodes[0].Dial().Record(t.Context(), result.ID); err != nil || r.State != message.Pooled {
		t.Errorf("the node has %+v, %v", r, err)
	}
}

// Another node may still have a mint that this one has dropped. A script that repeats it after exit code 1 would pay twice.
func TestMintThatOneNodeDropsIsUnknown(t *testing.T) {
	t.Parallel()

	url := relaytest.Start(t, startClassroom(t).Nodes[0].Addresses().API, func(response []byte) relaytest.Action {
		return relaytest.Forward(bytes.ReplaceAll(response, []byte(`"state":"pooled"`), []byte(`"state":"dropped"`)))
	})
	if _, err := posnet(t.Context(), "mint", "dev0", "1", "--url", url); usage.ExitCode(err) != usage.ExitUnknown {
		t.Errorf("got %v", err)
	}
}

func TestNoTokensGoToAHash(t *testing.T) {
	t.Parallel()

	// Half of all hashes are valid keys.
	isKey := func(h types.Hash) bool { return types.PublicKey(h).Check() == nil }

	n := startNetwork(t, "pool.size >= 1")
	for !isKey(n.Genesis.Network()) {
		n = startNetwork(t, "pool.size >= 1")
	}
	url := n.Nodes[0].Addresses().API

	hashes := map[string]types.Hash{"the network": n.Genesis.Network()}
	var spent uint64
	for ; len(hashes) < 3; spent++ {
		var sent struct{ ID types.Hash }
		out, err := posnet(t.Context(), "send", "--from=dev0", "--to=dev1", "1", "-ojson", "--url", url)
		must(t, errors.Join(err, json.Unmarshal([]byte(out), &sent)))
		if isKey(sent.ID) {
			hashes["a record"] = sent.ID
		}

		status, err := n.Nodes[0].Backend().Status(t.Context())
		must(t, err)
		if isKey(status.HeadHash) {
			hashes["a block"] = status.HeadHash
		}
	}

	for subject, hash := range hashes {
		for _, line := range []string{"send --from dev0 --to %s 5 --url %s", "mint %s 5 --url %s"} {
			if _, err := posnet(t.Context(), strings.Fields(fmt.Sprintf(line, hash, url))...); usage.ExitCode(err) != usage.ExitUsage {
				t.Errorf("%s, with the hash of %s: got %v", line, subject, err)
			}
		}
	}

	// No node knows this account as a hash.
	_, err := posnet(t.Context(), "send", "--from=dev0", "--to", types.GenerateKey().Public().String(), "1", "--url", url)
	must(t, err)
	awaitSpent(t, n, spent+1)
}

// BenchmarkSend measures the time from connecting until a transfer is final, without the start of a process.
func BenchmarkSend(b *testing.B) {
	url := startNetwork(b, "pool.size >= 1").Nodes[0].Addresses().API
	for b.Loop() {
		if err := <-startSend(b.Context(), url, "1"); err != nil {
			b.Fatal(err)
		}
	}
}

// A script can pass an optional reference.
func TestEmptyDataIsNoData(t *testing.T) {
	suitetest.Long(t)
	t.Parallel()

	n := startNetwork(t, "pool.size >= 1")
	url := n.Nodes[0].Addresses().API

	if err := <-startSend(t.Context(), url, "--data", ""); usage.ExitCode(err) != usage.ExitUsage {
		t.Errorf("without an amount: got %v", err)
	}
	must(t, <-startSend(t.Context(), url, "5", "--data", ""))
	awaitSpent(t, n, 5)
}
