// Package admin finds and changes the networks that posnet up runs on this host. The process that
// runs a network serves HTTP on a free port of 127.0.0.1. The address and a secret are in a file in the
// network's directory, which only the user can read. Unlike the path of a unix socket, this works
// for every length of the directory's name, and on Windows.
package admin

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/node/types"
)

// DefaultDir is the parent of the networks' directories without --dir.
const DefaultDir = "./.posnet"

// DefaultManifest is the file that posnet up runs without --filename.
const DefaultManifest = "posnet.yaml"

// Info describes a network. It is the JSON output of the commands that change one.
type Info struct {
	Name     string     `json:"name"`
	ID       types.Hash `json:"networkId,omitzero"`
	Dir      string     `json:"dir"`
	PID      int        `json:"pid,omitempty"` // of posnet up
	URL      string     `json:"url,omitempty"` // of the first node that runs
	Nodes    []Node     `json:"nodes,omitempty"`
	Warnings []string   `json:"warnings,omitempty"` // of the last reset

	DevAccounts  int  `json:"devAccounts,omitempty"` // how many of dev0, dev1, … have tokens in the genesis
	IsHibernated bool `json:"hibernated,omitempty"`

	Commands []string `json:"commands,omitempty"` // that posnet up --tethered runs for the helpers of tests
}

// URLs returns those of all nodes.
func (i Info) URLs() (urls []string) {
	for _, n := range i.Nodes {
		urls = append(urls, n.URL)
	}
	return urls
}

// Names returns those of all nodes, in the order of URLs.
func (i Info) Names() (names []string) {
	for _, n := range i.Nodes {
		names = append(names, n.Name)
	}
	return names
}

// Node is a validator or a full node.
type Node struct {
	Name    string `json:"name"`
	URL     string `json:"url"`     // of the client API for this host: ws://HOST:PORT/ws
	Running bool   `json:"running"` // it has a process

	Archive    bool   `json:"archive,omitempty"`    // it keeps all blocks
	LastHeight uint64 `json:"lastHeight,omitempty"` // of a stopped archive, if it is known
}

// Handlers are the operations of a running network.
type Handlers struct {
	Lines CommandLines // with which the operations write their advice

	Stop  func(validator string) error
	Start func(validator string) error
	Reset func(snapshotFile string) error // empty: with the accounts of the manifest
	Set   SetFunc                         // nil: not supported
	Info  func() Info                     // required
	Down  func()                          // begins the shutdown; nil: not supported

	Faults  livefault.Target   // nil: not supported
	Mine    mining.Func        // nil: not supported
	Advance mining.AdvanceFunc // nil: not supported

	Checkpoints Checkpoints // nil: not supported
	Command     CommandFunc // nil: not supported
	Attach      AttachFunc  // nil: not supported
	Exits       ExitsFunc   // nil: not supported
}

const (
	// readHeaderTimeout limits the time of clients that send nothing.
	readHeaderTimeout = 5 * time.Second
	// shutdownTimeout is the time for the last responses before their connections are closed.
	shutdownTimeout = time.Second
)

// Directory is the directory of a network, which this process has locked.
type Directory interface {
	Path() string
	WriteSecret(name string, value any) error
	// IsLost reports whether the directory was deleted or replaced.
	IsLost() bool
}

// Serve serves requests in the background until stop is called. The address is in the network's directory.
func Serve(ctx context.Context, dir Directory, h Handlers) (stop func() error, err error) {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("cannot listen for posnet stop, start and reset: %w", err)
	}

	e := endpoint{Address: l.Addr().String(), Token: rand.Text()}
	if err := dir.WriteSecret(state.ControlFile, e); err != nil {
		return nil, errors.Join(err, l.Close())
	}

	server := http.Server{Handler: requireToken(e.Token, h.Lines.noteReaders(h.routes())), ReadHeaderTimeout: readHeaderTimeout}
	var wg sync.WaitGroup
	wg.Go(func() { _ = server.Serve(l) }) // returns when it is closed

	return func() error {
		defer wg.Wait()

		// Windows refuses this while a client reads the file. Clients ignore a file that is left over.
		if !dir.IsLost() { // otherwise it is that of another process
			_ = os.Remove(filepath.Join(dir.Path(), state.ControlFile))
		}

		ctx, cancel := context.WithTimeout(context.Background(), shutdownTimeout)
		defer cancel()
		if server.Shutdown(ctx) == nil {
			return nil
		}

		return server.Close()
	}, nil
}

func requireToken(token string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if subtle.ConstantTimeCompare([]byte(r.Header.Get("Authorization")), []byte("Bearer "+token)) != 1 {
			http.Error(w, "invalid token", http.StatusUnauthorized)
			return
		}

		next.ServeHTTP(w, r)
	})
}

func (h Handlers) routes() http.Handler {
	mux := http.NewServeMux()
	handle := func(pattern string, f func(*http.Request) error) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			if err := f(r); err != nil {
				http.Error(w, err.Error(), http.StatusConflict)
				return
			}

			// Not 200, which other programs send that use the port of a killed process.
			w.WriteHeader(http.StatusNoContent)
		})
	}

	// With this route, a POST without a handler gets the status 405, which clients report as errUnsupported.
	handle("GET /", func(*http.Request) error { return nil })
	mux.HandleFunc("GET /info", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(h.Info()) // fails only if the client is gone
	})
	handle("POST /stop/{validator}", func(r *http.Request) error { return h.Stop(r.PathValue("validator")) })
	handle("POST /start/{validator}", func(r *http.Request) error { return h.Start(r.PathValue("validator")) })
	handle("POST /reset", func(r *http.Request) error { return h.Reset(r.FormValue("snapshot")) })

	if h.Set != nil {
		mux.Handle("POST /edit", serveProgress(h.Set.serve))
	}
	if h.Down != nil {
		handle("POST /down", func(*http.Request) error {
			h.Down()
			return nil
		})
	}
	if h.Faults != nil {
		addFaultRoutes(mux, h.Faults)
	}
	if h.Checkpoints != nil {
		addCheckpointRoutes(mux, h.Checkpoints)
	}
	if h.Command != nil {
		mux.Handle("POST /run", serveCall(h.serveCommand))
	}
	if h.Attach != nil {
		mux.HandleFunc("POST /attach", h.Attach.serve)
	}
	if h.Mine != nil {
		mux.Handle("POST /mine", serveMining(h.Mine))
	}
	if h.Advance != nil {
		mux.Handle("POST /advance", serveAdvance(h.Advance))
	}
	if h.Exits != nil {
		mux.Handle("GET /exits", serveCall(h.Exits.serve))
	}

	return mux
}
