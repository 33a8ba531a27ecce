package node

import (
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"

	"github.com/posnet/posnet/node/engine"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

var errDisk = errors.New("the disk has failed")

type unwritableSignState struct{ store.SignState }

func (unwritableSignState) Save(store.SignValue, []byte) error { return errDisk }

type noLinks struct{}

func (noLinks) Send(types.PublicKey, p2p.Kind, []byte) bool { return false }
func (noLinks) Broadcast(p2p.Kind, []byte)                  {}
func (noLinks) Peers() []p2p.PeerInfo                       { return nil }

// The result of Wait is the exit code of the process.
func TestWaitReturnsTheFatalError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, data := soleValidator(), store.NewMemory()
		data.SignState = unwritableSignState{data.SignState}

		e, err := engine.New(engine.Options{
			Genesis: o.Genesis, Config: o.Config, Keys: o.Keys, Data: data, Links: noLinks{}, Logger: slog.New(slog.DiscardHandler),
		})
		if err != nil {
			t.Fatal(err)
		}
		e.Run()
		defer e.Close()

		if err := (&Node{engine: e}).Wait(t.Context()); !errors.Is(err, errDisk) {
			t.Errorf("got %v", err)
		}
	})
}
