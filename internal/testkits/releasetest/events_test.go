package releasetest

import (
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/engine"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

func TestStoredBlocksGetTheirEvents(t *testing.T) {
	forEachFixture(t, []string{basicKind, stakingKind}, func(f *fixture) {
		q := message.EventQuery{To: f.status.Height, Limit: message.MaxEvents}
		want, err := f.executeStoredBlocks().Events(f.Context(), q)
		f.must(err)

		for _, kind := range []message.EventKind{message.EventSlash, message.EventJail, message.EventBan} {
			hasKind := slices.ContainsFunc(want.Events, func(e message.ChainEvent) bool { return e.Kind == kind })
			if hasKind != f.genesis.Params.Staking.Enabled() {
				f.Errorf("there is an event of the kind %s: %v", kind, hasKind)
			}
		}

		var got message.EventPage
		address := f.startAlone("false")
		c, err := client.Dial(f.Context(), address, client.Options{})
		f.must(err)
		defer c.Close()

		await.NoError(f, "the events are complete", func() (err error) {
			if got, err = c.Events(f.Context(), q); err == nil && !got.Index.Complete {
				return fmt.Errorf("they are %+v", got.Index)
			}
			return err
		})
		if want.Next != "" || !reflect.DeepEqual(got.Events, want.Events) {
			f.Errorf("the events are %+v, want %+v", got.Events, want)
		}
	})
}

// executeStoredBlocks returns a new node that has received the blocks of alice. It does not run.
func (f *fixture) executeStoredBlocks() *engine.Backend {
	id := store.Identity{Network: f.status.NetworkID, Validator: f.keys("alice").Sign.Public()}
	stored, err := store.Open(f.path(networkDir, "alice", "data"), id, nil)
	f.must(err)
	defer func() { f.must(stored.Close()) }()

	data := store.NewMemory()
	c, err := chain.Open(f.genesis, data.Store)
	f.must(err)

	for height := range f.status.Height {
		b, certificate, err := chain.NewHistory(stored.Store).Block(height + 1)
		f.must(err)

		var records []types.VerifiedRecord
		for _, r := range b.Records {
			records = append(records, types.AssumeRecordVerified(r))
		}
		executed, err := c.Next().Execute(b.Header, records)
		f.must(err)
		f.must(c.Advance(chain.DecidedBlock{ExecutedBlock: executed, Raw: b.Encode(), Certificate: certificate}))
	}
	_, err = c.Persist(func([]chain.DecidedBlock) {})
	f.must(err)

	file, err := config.Open(f.path(networkDir, "alice", "config.json"))
	f.must(err)
	e, err := engine.New(engine.Options{
		Genesis: f.genesis, Config: file.Config(), Keys: f.keys("alice"), Data: data,
		Links: &struct{ *p2p.Mesh }{}, Logger: slog.New(slog.DiscardHandler),
	})
	f.must(err)
	f.Cleanup(e.Close)

	return e.Backend()
}
