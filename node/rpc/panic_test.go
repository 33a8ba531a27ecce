package rpc_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/console"
	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const panickingRequest = `{"op":"genesis"}`

type panickingBackend struct{ *fakeBackend }

func (panickingBackend) Genesis(context.Context) (message.Genesis, error) { panic("planted defect") }

func (panickingBackend) RecordStatuses([]*types.Record) ([]message.RecordStatus, error) {
	panic("planted defect")
}

func (panickingBackend) Head() uint64 { return 1 }

func (panickingBackend) WaitBlock(ctx context.Context, height uint64) error {
	if height == 1 { // only a stream waits for a block that exists
		panic("planted defect")
	}

	<-ctx.Done()
	return ctx.Err()
}

func overWebsocket(request string) func(*testing.T, string) {
	return func(t *testing.T, address string) {
		ws := connect(t, address)
		ws.send(request)
		ws.awaitClose()
	}
}

func TestPanicIsLoggedAsAnError(t *testing.T) {
	for name, provoke := range map[string]func(*testing.T, string){
		"query":  overWebsocket(panickingRequest),
		"stream": overWebsocket(`{"op":"subscribe","args":{"topics":["blocks"],"from":1}}`),
		"merge": overWebsocket(`{"op":"merge","args":{"details":true,"pool":[{"amount":1,` +
			`"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2"}]}}`),
		"POST": func(t *testing.T, address string) {
			client := http.Client{Transport: &http.Transport{DialContext: virtualtest.Dial}}
			if response, err := client.Post("http://"+address, "", strings.NewReader(panickingRequest)); err == nil {
				t.Errorf("got the status %s, want a closed connection", response.Status)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			virtualtest.Test(t, func(t *testing.T) {
				var log inprocess.Log
				logger := slog.New(slog.NewJSONHandler(&log, &slog.HandlerOptions{Level: slog.LevelError}))
				address := serve(t, panickingBackend{newFakeBackend()}, rpc.Options{Logger: logger})

				provoke(t, address)
				synctest.Wait()

				records := log.Find("handler panicked")
				if len(records) != 1 || !strings.Contains(fmt.Sprint(records[0]["stack"]), "panickingBackend.") {
					t.Errorf("the log has %v, want one record with the place of the panic", records)
				}
				if got := connect(t, address).request(`{"op":"status"}`); !strings.HasPrefix(got, `{"status":200`) {
					t.Errorf("after the panic, the node responds with %s", got)
				}
			})
		})
	}
}

func TestGuestLeavesTheDrawAfterAPanic(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		guests := &fakeGuests{maxGuests: 1, readingsBySession: map[types.PublicKey]string{}}
		ws := connect(t, serve(t, panickingBackend{newFakeBackend()}, rpc.Options{Guests: console.NewGuests(guests, 0)}))
		if got := ws.request(fmt.Sprintf(joinRequest, 100, 60)); guests.readings() == "" {
			t.Fatalf("the guest did not join: %s", got)
		}

		ws.send(panickingRequest)
		ws.awaitClose()
		synctest.Wait()

		if left := guests.readings(); left != "" {
			t.Errorf("the draw still has the guest %s", left)
		}
	})
}
