package replay_test

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/validation"
	"github.com/posnet/posnet/node/validation/replay"
)

// replayBlocks replays blocks up to the first error, and returns the number of valid ones.
func replayBlocks(t testing.TB, g *genesis.Genesis, blocks []testchain.Block) (valid int, c *replay.Chain, err error) {
	t.Helper()
	if c, err = replay.New(g); err != nil {
		t.Fatal(err)
	}
	for i, one := range blocks {
		b := &replay.Block{Block: one.Block, Certificate: one.Certificate}
		if err := c.Check(b); err != nil {
			return i, c, err
		}
		if err := c.Add(b); err != nil {
			return i, c, err
		}
		if err := b.Verify(); err != nil {
			return i, c, err
		}
	}
	return len(blocks), c, nil
}

// A valid chain with all features passes and results in the expected state.
func TestReplayValidChain(t *testing.T) {
	made := testchain.FeatureChain()
	valid, c, err := replayBlocks(t, made.Genesis, made.Blocks)
	if err != nil {
		t.Fatal(err)
	}
	if c.State().Digest() != made.State.Digest() || c.Next().Head != made.Next.Head || valid != testchain.FeatureChainBlocks {
		t.Errorf("the replay ends at %+v, want %+v", c.Next().Head, made.Next.Head)
	}
}

func validationErrorOf(t *testing.T, err error) *validation.ValidationError {
	t.Helper()
	var f *validation.ValidationError
	if !errors.As(err, &f) {
		t.Fatalf("got %v, want a ValidationError", err)
	}
	return f
}
