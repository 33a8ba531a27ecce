package main

import (
	"crypto/rand"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const mib = 1 << 20

// Only alice keeps all blocks, so only she has a bound.
const boundedManifest = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: small}
spec:
  validators: [{name: alice, stake: 1, storage: {archive: true}}, {name: pruner, stake: 0}]
  storage: {size: 64Mi, keepBlocks: 100000}
  builder: {when: "pool.size >= 1"}
  consensus: {minBlockInterval: 1ms}
  ledger: {maxDataBytes: 4096, accounts: [{account: "%s", balance: 1}]}
`

// filler sends large transfers to the first node of a project.
type filler struct {
	*testing.T
	node     *client.Client
	key      types.PrivateKey
	accepted uint64 // transfers
}

func (f *filler) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *filler) start(project shell, exitCode int) {
	f.Helper()

	up := fmt.Sprintf("code=0; %s || code=$?; test $code -eq %d", upInBackground, exitCode)
	node, err := client.Dial(f.Context(), project.prints(up, `ws://\S+/ws`), client.Options{})
	f.must(err)
	f.Cleanup(func() { node.Close() })
	f.node = node
}

func (f *filler) status() message.Status {
	f.Helper()

	s, err := f.node.Status(f.Context())
	f.must(err)
	return s
}

// send sends a quarter of a mebibyte, and waits for its block.
func (f *filler) send() error {
	f.Helper()

	self, network := types.KeyedAccount(f.key.Public()), f.status().NetworkID
	var batch []*types.Record
	for i := range uint64(64) {
		r := &types.Record{
			Type: types.Transfer, Sender: self, Receiver: self, Nonce: f.accepted + i, Time: types.TimeOf(time.Now()),
			Data: make([]byte, types.MaxDataBytes),
		}
		rand.Read(r.Data)
		batch = append(batch, r.Sign(network, f.key))
	}

	if _, err := f.node.MergeStatus(f.Context(), batch...); err != nil {
		return err
	}
	f.accepted += uint64(len(batch))

	await.NoError(f.T, "the block", func() error {
		if s := f.status(); s.Totals.Records < f.accepted && !s.VolumeFull {
			return fmt.Errorf("%d of %d transfers are committed", s.Totals.Records, f.accepted)
		}
		return nil
	})
	return nil
}

func (f *filler) sentBytes() uint64 { return f.accepted * types.MaxDataBytes }

func TestNodeStaysWithinStorageSize(t *testing.T) {
	suitetest.FullOnly(t, "writes 70 MiB to each of two nodes")
	t.Parallel()

	project := newProject(t)
	f := &filler{T: t, key: types.GenerateKey()}
	project.write("posnet.yaml", fmt.Sprintf(boundedManifest, f.key.Public()))
	f.start(project, 0)
	started := f.status().StartedAt

	// The warning precedes the first rejection.
	for disk := f.status().Disk; disk.Free >= 20*mib && f.sentBytes() < 64*mib; disk = f.status().Disk {
		f.must(f.send())
	}
	project.prints("posnet status 2>&1", `Warning: .*alice.*storage\.size`)

	var rejection error
	for rejection == nil && f.sentBytes() < 64*mib {
		rejection = f.send()
	}
	if rejection == nil || !strings.Contains(rejection.Error(), "storage.size") {
		t.Fatalf("after %d MiB, the rejection is %v", f.sentBytes()/mib, rejection)
	}
	project.run("test $(du -sk .posnet/small/alice/data | cut -f1) -le 65536")
	project.fails("posnet status", `storage\.size`) // although the node still votes

	// A larger size applies when the command returns.
	project.run("posnet set 'storage: {size: 256Mi}'")
	for f.sentBytes() < 70*mib {
		f.must(f.send())
	}
	before := f.status()
	if before.StartedAt != started {
		t.Error("the node has restarted")
	}

	// The next start has the size of the file again, which the data exceeds.
	project.run("posnet down")
	f.start(project, 3)
	if s := f.status(); s.Ready || s.HeadHash != before.HeadHash || !strings.Contains(s.NotReadyReason, "storage.size") {
		t.Fatalf("a node above its bound has the status %+v", s)
	}
	project.run("posnet block 1")
	if err := f.send(); err == nil {
		t.Error("a node above its bound accepts records")
	}

	// It stores no empty block either.
	project.run("posnet stop pruner")
	project.fails("posnet mine", `storage\.size`)
	project.run("posnet block 1")
	if height := f.status().Height; height != before.Height {
		t.Errorf("a node above its bound has gone from block %d to %d", before.Height, height)
	}

	// The size of a node replaces that of the network, which the data of the other node still exceeds.
	project.run("posnet set 'validators: [{name: alice, storage: {size: 256Mi}}]'")
	f.must(f.send())
	if got := f.status().Totals.Records; got != f.accepted {
		t.Errorf("the chain has %d of %d accepted transfers", got, f.accepted)
	}

	pruner := project.prints("posnet start pruner -o json", `(?s)"pruner".*?(ws://[^"]+)`)
	project.run(fmt.Sprintf("until posnet call status --url %s | grep -q '\"records\":%d,'; do sleep 0.1; done", pruner, f.accepted))
}

func TestStorageSizeOutlastsOtherCommands(t *testing.T) {
	suitetest.FullOnly(t, "starts a network four times")
	t.Parallel()

	project := newProject(t)
	expectBound := func(after string, size int) {
		t.Helper()
		project.prints(after+" >&2; posnet call status", fmt.Sprintf(`"bound":%d\b`, size*mib))
	}
	const restart = "posnet down; " + upInBackground

	// Earlier releases stored their default, and wrote no file for the nodes.
	project.run(upInBackground + "; posnet set 'storage: {size: 1Gi}'; posnet down; rm .posnet/dev/*/storage.json")
	expectBound(upInBackground, 10<<10)

	expectBound("posnet set 'storage: {size: 64Mi}'", 64)
	project.run("posnet checkpoint save small")

	expectBound("posnet set 'storage: {size: 1Gi}'", 1<<10)
	expectBound(restart, 1<<10)
	expectBound("posnet fault wipe alice", 1<<10)
	expectBound("posnet revert small", 1<<10)

	expectBound("posnet set 'validators: [{name: alice, storage: {size: 2Gi}}]'", 2<<10)
	expectBound("posnet revert small", 2<<10)
	expectBound("posnet down; posnet revert small; "+upInBackground, 2<<10)
	expectBound("posnet set --reset 'logLevel: warn'", 2<<10)
}
