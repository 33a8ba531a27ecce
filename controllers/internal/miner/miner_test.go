package miner

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/internal/testkits/await"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var networkID = types.Hash{1}

// fixture is a network with a request for five blocks. It has no nodes, so a run waits for three seconds and then fails.
type fixture struct {
	Miner
	ctx     context.Context
	request mining.Request // zero: there is no annotation
	stored  *v1alpha1.MiningStatus
	nodes   mining.Network
}

func newFixture(t *testing.T) *fixture {
	return &fixture{
		ctx:     t.Context(),
		request: mining.Request{ID: "first", NetworkID: networkID.String(), Blocks: 5},
		nodes:   mining.Network{ID: networkID, Authority: types.NewPrivateKey(types.Hash{2})},
	}
}

func (f *fixture) sync() *v1alpha1.MiningStatus {
	var n v1alpha1.PosNetwork
	n.Status.Mining = f.stored
	if f.request != (mining.Request{}) {
		n.Annotations = map[string]string{v1alpha1.AnnotationMine: f.request.String()}
	}

	return f.Sync(f.ctx, &n, f.nodes, !f.nodes.ID.IsZero())
}

// syncAfter lets virtual time pass before it.
func (f *fixture) syncAfter(d time.Duration) *v1alpha1.MiningStatus {
	time.Sleep(d)
	synctest.Wait()

	return f.sync()
}

// checkStatus requires only that the message contains that of want.
func checkStatus(t *testing.T, got *v1alpha1.MiningStatus, want v1alpha1.MiningStatus) {
	t.Helper()

	if got == nil {
		t.Fatalf("there is no status, want %+v", want)
	}
	if want.Message != "" && strings.Contains(got.Message, want.Message) {
		want.Message = got.Message
	}
	if *got != want {
		t.Errorf("the status is %+v, want %+v", *got, want)
	}
}

func running(id string) v1alpha1.MiningStatus {
	return v1alpha1.MiningStatus{ID: id, State: v1alpha1.MiningRunning}
}

func failed(id, reason string) v1alpha1.MiningStatus {
	return v1alpha1.MiningStatus{ID: id, State: v1alpha1.MiningFailed, Message: reason}
}

func TestRequestsThatStartNoRun(t *testing.T) {
	succeeded := v1alpha1.MiningStatus{ID: "first", State: v1alpha1.MiningSucceeded, TargetHeight: 5, Height: 5}

	for name, tt := range map[string]struct {
		change func(*fixture)
		want   v1alpha1.MiningStatus
	}{
		"an invalid annotation": {func(f *fixture) { f.request.ID = "a b" }, failed("", "the annotation posnet.dev/mine is invalid")},
		"missing keys":          {func(f *fixture) { f.nodes = mining.Network{} }, failed("first", "lacks the genesis")},
		"another chain":         {func(f *fixture) { f.nodes.ID = types.Hash{9} }, failed("first", "is for another chain")},
		"one that was served":   {func(f *fixture) { f.stored = new(succeeded) }, succeeded},
		"one that has failed":   {func(f *fixture) { f.stored = new(failed("first", "halted")) }, failed("first", "halted")},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			tt.change(f)

			checkStatus(t, f.sync(), tt.want)
			if f.job != nil {
				t.Error("a run has started")
			}
		})
	}
}

func TestNoStatusWithoutARequest(t *testing.T) {
	f := newFixture(t)
	f.request = mining.Request{}
	f.stored = new(running("first"))

	if got := f.sync(); got != nil {
		t.Errorf("the status is %+v", got)
	}
}

func TestRequestIsServedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.stored = new(failed("earlier", "halted"))
		checkStatus(t, f.sync(), running("first"))

		early := f.syncAfter(time.Second)
		checkStatus(t, f.syncAfter(3*time.Second), failed("first", "no node responds"))
		checkStatus(t, early, running("first"))

		f.request.Renewals++
		checkStatus(t, f.syncAfter(time.Second), failed("first", "no node responds"))
	})
}

func TestWhatEndsARun(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(f *fixture, stopOperator func())
		want   v1alpha1.MiningStatus
	}{
		"a reset of the network": {func(f *fixture, _ func()) { f.nodes.ID = types.Hash{9} }, failed("first", "the network was reset")},
		"not unreadable keys":    {func(f *fixture, _ func()) { f.nodes = mining.Network{} }, running("first")},
		"the end of the context": {func(_ *fixture, stop func()) { stop() }, failed("first", "context canceled")},
		"the end of its lease":   {func(f *fixture, _ func()) { f.job.expiry.Reset(0) }, failed("first", "was not renewed for 10s")},

		"a withdrawal": {func(f *fixture, _ func()) {
			request := f.request
			f.request = mining.Request{}
			f.sync()
			f.request = request
		}, failed("first", "the request was withdrawn")},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()

				f := newFixture(t)
				f.ctx = ctx
				f.sync()
				synctest.Wait()

				tt.change(f, cancel)
				f.sync()
				checkStatus(t, f.syncAfter(time.Second), tt.want)
			})
		})
	}
}

// A run without nodes ends before its lease, so this test reads the timer of the lease.
func TestLeaseEndsTenSecondsAfterTheLastRenewal(t *testing.T) {
	for name, tt := range map[string]struct {
		renewals []int // of the request at each call, six seconds apart
		want     time.Duration
	}{
		"no renewal":                     {nil, 10 * time.Second},
		"an unchanged request is none":   {[]int{0}, 10 * time.Second},
		"a renewal extends the lease":    {[]int{1}, 16 * time.Second},
		"each renewal extends it":        {[]int{1, 2}, 22 * time.Second},
		"a renewal extends it only once": {[]int{1, 1}, 16 * time.Second},
	} {
		for at, want := range map[time.Duration]bool{tt.want - time.Millisecond: true, tt.want: false} {
			synctest.Test(t, func(t *testing.T) {
				start := time.Now()
				f := newFixture(t)
				f.sync()

				for _, renewals := range tt.renewals {
					f.request.Renewals = renewals
					f.syncAfter(6 * time.Second)
				}
				time.Sleep(at - time.Since(start))
				synctest.Wait()

				if lasts := f.job.expiry.Stop(); lasts != want {
					t.Errorf("%s: after %v, the lease lasts: %v", name, at, lasts)
				}
			})
		}
	}
}

// The last orders of a run would replace those of the next one.
func TestNextRequestWaitsForTheEndOfTheRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// This job ends only when the test finishes it.
		f := newFixture(t)
		var cause error
		first := &job{request: f.request, status: running("first"), cancel: func(err error) { cause = err }}
		f.job = first

		f.request.ID = "second"
		checkStatus(t, f.sync(), running("second"))
		checkStatus(t, f.syncAfter(5*time.Second), running("second"))
		if cause == nil {
			t.Error("the first run was not canceled")
		}

		finish(&first.status, cause)
		checkStatus(t, f.sync(), running("second"))
		checkStatus(t, f.syncAfter(5*time.Second), failed("second", "no node responds"))
	})
}

// serveNode returns a node at a height that refuses all orders.
func serveNode(t *testing.T, height uint64) mining.Node {
	node := mining.Node{Name: "alice", Key: types.PublicKey{3}}

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, err := new(websocket.Upgrader).Upgrade(w, r, nil)
		if err != nil {
			return
		}
		defer conn.Close()

		for err == nil {
			var request struct {
				Op message.Op
				ID json.RawMessage
			}
			if conn.ReadJSON(&request) != nil {
				return
			}

			response := map[string]any{"id": request.ID, "status": message.StatusForbidden, "error": "not\n  now."}
			if request.Op == message.OpStatus {
				status := message.Status{NetworkID: networkID, Key: node.Key, Height: height}
				response = map[string]any{"id": request.ID, "status": message.StatusOK, "response": status}
			}
			err = conn.WriteJSON(response)
		}
	}))
	t.Cleanup(server.Close)

	node.Address = server.Listener.Addr().String()
	return node
}

func TestStatusHasTheProgressOfTheRun(t *testing.T) {
	for name, tt := range map[string]struct {
		stored *v1alpha1.MiningStatus
		want   v1alpha1.MiningStatus
	}{
		"a new run counts from the height of the chain": {
			nil, v1alpha1.MiningStatus{ID: "first", State: v1alpha1.MiningFailed, TargetHeight: 17, Height: 12, Message: "not now"},
		},
		"that of an earlier operator keeps its target": {
			&v1alpha1.MiningStatus{ID: "first", State: v1alpha1.MiningRunning, TargetHeight: 12, Height: 9},
			v1alpha1.MiningStatus{ID: "first", State: v1alpha1.MiningSucceeded, TargetHeight: 12, Height: 12},
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.stored = tt.stored
			f.nodes.Nodes = []mining.Node{serveNode(t, 12)}

			await.NoError(t, "the end of the run", func() error {
				if f.sync().State == v1alpha1.MiningRunning {
					return errors.New("it is running")
				}
				return nil
			})
			checkStatus(t, f.sync(), tt.want)
		})
	}
}
