package faults_test

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const mib = 1 << 20

// spaceTest is a network on small volumes, with a client of its first node. That node is a quorum by itself.
type spaceTest struct {
	*testing.T
	nodes   []*processes.Process
	network types.Hash

	key       types.PrivateKey
	nonce     uint64
	dataBytes int // of each transfer
}

func newSpaceTest(t *testing.T, binary string, nodes int, edit func(*v1alpha1.PosNetworkSpec)) *spaceTest {
	s := &spaceTest{T: t, key: types.GenerateKey(), dataBytes: types.MaxDataBytes}
	d, err := topologytest.Sample("bench")
	s.must(err)

	d.Spec.Validators = []v1alpha1.Validator{{Name: "first", Stake: 1_000_000}}
	for i := 1; i < nodes; i++ {
		d.Spec.Validators = append(d.Spec.Validators, v1alpha1.Validator{Name: fmt.Sprint("other", i), Stake: 1000})
	}
	d.Spec.Ledger.MaxDataBytes = new(int32(types.MaxDataBytes))
	d.Spec.Ledger.Accounts = []v1alpha1.AccountBalance{{Account: s.key.Public().String(), Balance: 1}}
	if edit != nil {
		edit(&d.Spec)
	}

	n, err := processes.WriteNetwork(d, binary, t.ArtifactDir(), 0)
	s.must(err)
	s.nodes = n.Nodes
	s.network = n.Genesis.Network()

	t.Cleanup(func() { s.must(n.Stop()) })
	return s
}

func (s *spaceTest) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// mount puts the data directories of nodes on one new volume.
func (s *spaceTest) mount(size int, nodes ...*processes.Process) *smallDisk {
	d := &smallDisk{s.T, s.TempDir()}
	if err := syscall.Mount("tmpfs", d.path, "tmpfs", 0, fmt.Sprint("size=", size)); err != nil {
		s.Skipf("cannot mount a tmpfs, which requires root: %v", err)
	}
	s.Cleanup(func() {
		for _, p := range nodes {
			if err := p.Stop(); err != nil {
				s.Error(err)
			}
		}
		s.must(syscall.Unmount(d.path, syscall.MNT_DETACH))
	})

	for _, p := range nodes {
		dir := filepath.Join(d.path, p.Name)
		s.must(os.Mkdir(dir, 0o700))
		s.must(os.Symlink(dir, p.DataDir()))
	}
	return d
}

// occupy adds a file of another program.
func (d *smallDisk) occupy(size int) {
	f, err := os.Create(filepath.Join(d.path, filler))
	d.must(err)
	d.must(errors.Join(syscall.Fallocate(int(f.Fd()), 0, 0, int64(size)), f.Close()))
}

// setFree resizes the volume.
func (d *smallDisk) setFree(free uint64) {
	var stat syscall.Statfs_t
	d.must(syscall.Statfs(d.path, &stat))

	used := (stat.Blocks - stat.Bfree) * uint64(stat.Bsize)
	d.must(syscall.Mount("tmpfs", d.path, "tmpfs", syscall.MS_REMOUNT, fmt.Sprint("size=", used+free)))
}

// start starts the stopped nodes.
func (s *spaceTest) start() {
	s.Helper()
	for _, p := range s.nodes {
		if !p.IsRunning() {
			s.must(p.Start())
		}
	}
	s.await(s.nodes[0], "votes", func(status message.Status) bool { return status.Ready && status.Voting })
}

// await fails if the node exits.
func (s *spaceTest) await(p *processes.Process, what string, condition func(message.Status) bool) (last message.Status) {
	s.Helper()
	ctx, cancel := context.WithTimeout(s.Context(), stepTimeout)
	defer cancel()

	s.must(p.AwaitStatus(ctx, func(status message.Status) error {
		last = status
		if !condition(status) {
			return fmt.Errorf("want that it %s: blocks %d to %d, %s: %s",
				what, status.EarliestHeight, status.Height, cmp.Or(status.NotReadyReason, status.Warning), p.LogTail())
		}
		return nil
	}))
	return last
}

// write commits transfers of a total size.
func (s *spaceTest) write(size int) {
	s.Helper()
	s.must(s.send(size, func(error) bool { return true }))
	s.await(s.nodes[0], "commits all", func(status message.Status) bool { return status.PoolSize == 0 })
}

// send sends transfers as fast as the node accepts them.
func (s *spaceTest) send(size int, shouldRetry func(rejection error) bool) error {
	c, err := s.nodes[0].Dial(s.Context())
	if err != nil {
		return err
	}
	defer c.Close()

	for size > 0 {
		batch := s.nextTransfers()
		if err := s.merge(c, batch, shouldRetry); err != nil {
			return fmt.Errorf("after %d transfers: %w: %s", s.nonce, err, s.nodes[0].LogTail())
		}

		s.nonce += uint64(len(batch))
		size -= len(batch) * len(batch[0].Raw())
	}
	return nil
}

func (s *spaceTest) merge(c *client.Client, batch []*types.Record, shouldRetry func(error) bool) error {
	ctx, cancel := context.WithTimeout(s.Context(), stepTimeout)
	defer cancel()

	for {
		_, err := c.MergeStatus(ctx, batch...)
		if !errors.As(err, new(*client.Error)) || !shouldRetry(err) {
			return err
		}
		time.Sleep(10 * time.Millisecond)
	}
}

func (s *spaceTest) nextTransfers() (batch []*types.Record) {
	for i := range uint64(64) {
		r := &types.Record{
			Type: types.Transfer, Sender: types.KeyedAccount(s.key.Public()), Receiver: types.KeyedAccount(s.nodes[0].Config.Key),
			Nonce: s.nonce + i, Time: types.TimeOf(time.Now()), Data: make([]byte, s.dataBytes),
		}
		_, _ = rand.Read(r.Data)
		batch = append(batch, r.Sign(s.network, s.key))
	}
	return batch
}

// expectChain checks that all nodes have executed all transfers, and that the first has at least keepBlocks blocks.
func (s *spaceTest) expectChain(isPruned bool) {
	s.Helper()
	first := s.await(s.nodes[0], "is ready", func(status message.Status) bool { return status.Ready })
	head := first.Height
	if head+1-first.EarliestHeight < min(head, first.KeepBlocks) {
		s.Errorf("the first node has blocks %d to %d, and must keep %d", first.EarliestHeight, head, first.KeepBlocks)
	}

	for _, p := range s.nodes {
		status := s.await(p, "catches up", func(status message.Status) bool { return status.Ready && status.Height >= head })
		s.Logf("%s has blocks %d to %d, disk %+v", p.Name, status.EarliestHeight, status.Height, status.Disk)
		if got := status.EarliestHeight > 1; got != isPruned {
			s.Errorf("the oldest block of %s is %d", p.Name, status.EarliestHeight)
		}

		if got := s.committedNonce(p); got != s.nonce {
			s.Errorf("%s has executed %d of %d transfers", p.Name, got, s.nonce)
		}
	}
}

func (s *spaceTest) committedNonce(p *processes.Process) uint64 {
	c, err := p.Dial(s.Context())
	s.must(err)
	defer c.Close()

	balance, err := c.Balance(s.Context(), types.KeyedAccount(s.key.Public()))
	s.must(err)
	return balance.Nonce
}

func (s *spaceTest) expectLog(p *processes.Process, text string) {
	s.Helper()
	s.await(p, "logs "+text, func(message.Status) bool {
		log, err := p.CurrentLog()
		return err == nil && strings.Contains(log, text)
	})
}
