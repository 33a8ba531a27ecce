package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/basics/relay"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/testcommand"
)

// tunnels give each node a local port that stays the same when its pod is replaced. kubectl starts only when a
// client connects, because a process for each of 100 nodes would take gigabytes.
type tunnels struct {
	cluster   *cluster
	errs      io.Writer
	onConnect func(node string) (onClose func())

	ctx    context.Context // outlasts an interrupt, after which the user's command can need the nodes to clean up
	cancel context.CancelFunc
	wg     sync.WaitGroup
}

func newTunnels(c *cluster, errs io.Writer, onConnect func(string) func()) *tunnels {
	ctx, cancel := context.WithCancel(context.Background())
	return &tunnels{cluster: c, errs: output.Escaping(errs), onConnect: onConnect, ctx: ctx, cancel: cancel}
}

func (t *tunnels) close() {
	t.cancel()
	t.wg.Wait()
}

// open returns the local URLs of the nodes.
func (t *tunnels) open(nodes []v1alpha1.TestedNode) ([]testcommand.Node, error) {
	if len(nodes) == 0 {
		return nil, errors.New("cannot run the command: the status of the test lists no nodes")
	}

	var local []testcommand.Node
	for _, n := range nodes {
		pod := "pod/" + podName(t.cluster.network, n.Name)

		// Errors are expected while a test stops the pod. The first one also reveals a missing permission.
		var once sync.Once
		warn := func(err error) { once.Do(func() { fmt.Fprintf(t.errs, "Warning: %s: %v\n", pod, err) }) }

		url, err := t.listen(pod, warn, func() func() { return t.onConnect(n.Name) })
		if err != nil {
			return nil, err
		}
		ownURL, err := t.listen(pod, warn, func() func() { return func() {} })
		if err != nil {
			return nil, err
		}

		local = append(local, testcommand.Node{Name: n.Name, URL: url, OwnURL: ownURL, Stake: uint64(n.Stake)})
	}
	return local, nil
}

// listen opens a local port for a pod.
func (t *tunnels) listen(pod string, warn func(error), onConnect func() (onClose func())) (url string, err error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	context.AfterFunc(t.ctx, func() { listener.Close() })

	t.wg.Go(func() { t.serve(listener, pod, warn, onConnect) })
	return "ws://" + listener.Addr().String() + "/ws", nil
}

// forwarder is one kubectl port-forward.
type forwarder struct {
	settled chan struct{} // closed when it works or has failed
	expired chan struct{} // closed when the next one may start
	address string        // set before it has settled; empty: it has failed
}

func (t *tunnels) serve(listener net.Listener, pod string, warn func(error), onConnect func() (onClose func())) {
	var current *forwarder
	for {
		client, err := listener.Accept()
		if err != nil {
			return
		}
		if current == nil || current.hasExpired() {
			current = t.startForwarder(pod, warn)
		}

		f := current
		t.wg.Go(func() { f.relay(t.ctx, client, onConnect) })
	}
}

func (t *tunnels) startForwarder(pod string, warn func(error)) *forwarder {
	f := &forwarder{settled: make(chan struct{}), expired: make(chan struct{})}
	t.wg.Go(func() {
		defer close(f.expired)

		address, err := freeAddress(0)
		if err == nil {
			err = t.cluster.forwardOnce(t.ctx, forwardTarget{name: pod, timeout: forwardTimeout}, address, sync.OnceFunc(func() {
				f.address = address
				close(f.settled)
			}))
		}
		if f.address != "" {
			return
		}

		close(f.settled)
		if t.ctx.Err() == nil {
			warn(err)
		}
		pause.For(t.ctx, endpoint.RetryDelay)
	})
	return f
}

func (f *forwarder) hasExpired() bool {
	select {
	case <-f.expired:
		return true
	default:
		return false
	}
}

// relay connects a client to the node. If the node is down, the client sees its connection closed.
func (f *forwarder) relay(ctx context.Context, client net.Conn, onConnect func() (onClose func())) {
	defer client.Close()
	stop := context.AfterFunc(ctx, func() { client.Close() })
	defer stop()

	<-f.settled
	if f.address == "" {
		return
	}
	node, err := net.Dial("tcp", f.address)
	if err != nil {
		return
	}

	onClose := onConnect()
	defer onClose()

	relay.Join(ctx, client, node.(*net.TCPConn))
}
