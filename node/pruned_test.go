package node

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/internal/verify"
	"github.com/posnet/posnet/internal/verify/source"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
)

// Everything that reads the changes of the validator set works on a node that has pruned most of them.
func TestClientsOfPrunedChanges(t *testing.T) {
	suitetest.Long(t)
	t.Parallel()

	const blocks, oldest = 30, 25

	o := soleValidator()
	o.Genesis.ProtocolVersion = 3
	o.Config.DataDir = filepath.Join(t.TempDir(), "data")
	o.Config.Storage.KeepBlocks = config.MinKeepBlocks

	made := testchain.New(o.Genesis)
	for i := range uint64(blocks) {
		made.Add(made.Stake(o.Config.Name, 1000+i))
	}
	made.AddUntil(oldest - 1 + config.MinKeepBlocks) // the changes within keepBlocks stay for backfill

	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	check(made.WriteDataDir(o.Config.DataDir))
	check(made.Prune(o.Config.DataDir, oldest))

	ctx := t.Context()
	n, err := Start(ctx, o)
	check(err)
	defer n.Close()
	c, err := client.Dial(ctx, n.Addresses().API, client.Options{})
	check(err)
	defer c.Close()

	await.NoError(t, "the changes are pruned", func() error {
		changes, err := c.ValidatorSetChanges(ctx, 1, 1)
		if err == nil && changes[0].Header.Height != oldest-1 {
			err = fmt.Errorf("the first one has height %d", changes[0].Header.Height)
		}
		return err
	})

	proof, _, err := light.Fetch(ctx, c, made.Blocks[oldest-1].Records[0].ID())
	check(err)
	if v, err := proof.Verify(); err != nil || !v.SkippedSets || len(proof.ValidatorSetChanges) != 1 {
		t.Errorf("the proof has %d changes: %v", len(proof.ValidatorSetChanges), err)
	}

	snapshot, err := light.FetchVerifiedSnapshot(ctx, n.Addresses().API, light.SnapshotOptions{MaxBytes: 1 << 20})
	check(err)
	if !snapshot.SkippedSets {
		t.Error("the snapshot does not report the skipped sets")
	}

	var stakes message.Stakes
	check(c.Do(ctx, message.OpStakes, nil, &stakes))
	if s := stakes.Samples[0]; s.Height != oldest || s.TotalStake != made.Blocks[oldest-1].Set.Total() {
		t.Errorf("the first sample of the stakes is %+v", s)
	}
	if err := c.Do(ctx, message.OpStakes, map[string]int{"to": oldest - 1}, &stakes); err == nil {
		t.Errorf("got the stakes of pruned heights: %+v", stakes)
	}

	check(n.Close())
	dir, err := source.OpenDataDir(o.Config.DataDir)
	check(err)
	defer dir.Close()
	report, err := verify.Run(ctx, o.Genesis, []source.Source{dir}, nil, nil)
	if err != nil || !report.Sound || !report.Chains[0].SkippedSets {
		t.Errorf("got %+v, %v", report, err)
	}
}
