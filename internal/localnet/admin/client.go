package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/internal/localnet/state"
)

const (
	// infoTimeout limits the time to find out whether a network runs. It takes milliseconds.
	infoTimeout = 5 * time.Second
	// maxFileBytes limits the size of an endpoint's file, which has about 100 bytes.
	maxFileBytes = 4 << 10
	// maxResponseBytes limits a response. The nodes of the largest network need 20 KiB.
	maxResponseBytes = 1 << 20
)

// endpoint is the address at which a running network accepts changes. It is in a file of the network's
// directory, which is left over if the process was killed.
type endpoint struct {
	Address string `json:"address"` // host:port
	Token   string `json:"token"`   // a secret: only the user can read the file
}

// Network is a network that another process runs.
type Network struct {
	Info
	endpoint endpoint
	foundIn  string // the parent of Dir, as the user has named it
}

// Running returns the networks in dir that respond, sorted by name. It is no error if dir does not exist.
func Running(ctx context.Context, dir string) ([]*Network, error) {
	running, _, err := Scan(ctx, dir)

	return running, err
}

// Scan is like Running, and also returns the names of the networks whose process accepts a request but does not
// respond, as after Ctrl-Z.
func Scan(ctx context.Context, dir string) (running []*Network, suspended []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, fmt.Errorf("cannot read directory %s: %w", dir, err)
	}

	for _, entry := range entries {
		n := &Network{Info: Info{Name: entry.Name(), Dir: filepath.Join(dir, entry.Name())}, foundIn: dir}
		if !n.readEndpoint() {
			continue
		}

		if err := n.Refresh(ctx); err == nil {
			running = append(running, n)
		} else if errors.Is(err, context.DeadlineExceeded) && isSilent(dir, n.Name) {
			suspended = append(suspended, n.Name)
		}
	}

	return running, suspended, ctx.Err()
}

// SilentError returns the error for a network that has a process, but does not respond.
func SilentError(name string) error {
	return fmt.Errorf("network %s has a process, but does not respond: it may be busy or suspended: "+
		"try again, or continue it with fg", name)
}

// readEndpoint reports whether the directory has a valid endpoint.
func (n *Network) readEndpoint() bool {
	path := filepath.Join(n.Dir, state.ControlFile)
	if !isRegular(path) {
		return false // to open a pipe can block forever
	}

	data, err := jsonfile.Read(path, maxFileBytes)
	if err != nil || jsonfile.Decode(data, &n.endpoint) != nil {
		return false
	}

	address, err := netip.ParseAddrPort(n.endpoint.Address)

	return err == nil && address.Addr().IsLoopback() // the token must not be sent to another host
}

// NotRunningError means that the requested network does not run.
type NotRunningError struct {
	Dir    string
	Name   string // as the user gave it, if at all
	Cause  error
	Advice string // which the command line replaces if Dir has a stopped network
}

func (e NotRunningError) Error() string { return e.Cause.Error() + ": " + e.Advice }
func (e NotRunningError) Unwrap() error { return e.Cause }

// StartAdvice returns the advice for a directory without networks.
func StartAdvice(dir string) string {
	return "start one with " + LinesFor(dir, "").Up() + ", or set --dir"
}

// Lookup returns a network in dir if it responds.
func Lookup(ctx context.Context, dir, name string) (_ *Network, isRunning bool) {
	n := &Network{Info: Info{Name: name, Dir: filepath.Join(dir, name)}, foundIn: dir}

	return n, n.readEndpoint() && n.Refresh(ctx) == nil
}

// Find returns the running network with a name in dir. Without a name, exactly one network must be running.
func Find(ctx context.Context, dir, name string) (*Network, error) {
	running, suspended, err := Scan(ctx, dir)
	if silent := checkSuspended(name, suspended); silent != nil {
		return nil, silent
	}
	if err != nil {
		return nil, err
	}
	if n, isFound := selectNetwork(name, running); isFound {
		return n, nil
	}

	var names []string
	for _, n := range running {
		names = append(names, n.Name)
	}

	for _, stored := range Stored(dir) {
		isWanted := stored == name || name == "" && len(running) == 0
		if isWanted && isSilent(dir, stored) {
			return nil, SilentError(stored)
		}
	}

	stopped := NotRunningError{Dir: dir, Name: name}
	switch list := strings.Join(names, ", "); {
	case len(running) == 0:
		stopped.Cause = fmt.Errorf("no network is running in %s", dir)
		stopped.Advice = StartAdvice(dir)
	case name != "":
		stopped.Cause = fmt.Errorf("network %s is not running in %s", name, dir)
		stopped.Advice = "running networks are " + list
	default:
		return nil, fmt.Errorf("several networks are running in %s: name one of %s, by adding --network NETWORK", dir, list)
	}

	return nil, stopped
}

// isSilent reports whether a network that does not respond has a process. Without an endpoint it is not tested,
// because the test takes the lock for a moment, which would fail a start.
func isSilent(dir, name string) bool {
	if !isRegular(filepath.Join(dir, name, state.ControlFile)) {
		return false
	}
	locked, err := IsLocked(dir, name)

	return locked && err == nil
}

// Refresh updates Info.
func (n *Network) Refresh(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, infoTimeout)
	defer cancel()

	_, body, err := n.request(ctx, http.MethodGet, "/info")
	if err != nil {
		return err
	}

	// A copy of a directory has the endpoint of the original.
	var info Info
	if json.Unmarshal(body, &info) != nil || !isSameFile(info.Dir, n.Dir) {
		return fmt.Errorf("network %s does not respond: another program listens on %s", n.Name, n.endpoint.Address)
	}
	n.Info = info

	return nil
}

func isSameFile(a, b string) bool {
	first, firstErr := os.Stat(a)
	second, secondErr := os.Stat(b)

	return firstErr == nil && secondErr == nil && os.SameFile(first, second)
}

// Stop kills a validator.
func (n *Network) Stop(ctx context.Context, validator string) error {
	return n.change(ctx, "/stop/"+url.PathEscape(validator))
}

// Start starts a validator.
func (n *Network) Start(ctx context.Context, validator string) error {
	return n.change(ctx, "/start/"+url.PathEscape(validator))
}

// Reset starts a new chain, with the accounts of the snapshot in a file unless its path is empty.
func (n *Network) Reset(ctx context.Context, snapshotFile string) error {
	return n.change(ctx, "/reset?"+url.Values{"snapshot": {snapshotFile}}.Encode())
}

var errUnsupported = errors.New("the posnet that runs it does not support this command: stop it with Ctrl-C")

// change has no time limit, because a node may have to replay a long chain. The network limits its own waits.
func (n *Network) change(ctx context.Context, path string) error {
	status, body, err := n.request(ctx, http.MethodPost, path)
	switch {
	case err != nil || status == http.StatusNoContent:
		return err
	case status == http.StatusMethodNotAllowed:
		return fmt.Errorf("network %s: %w", n.Name, errUnsupported)
	}

	return errors.New(strings.TrimSpace(string(body)))
}

func (n *Network) request(ctx context.Context, method, path string) (int, []byte, error) {
	response, err := n.send(ctx, method, path)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()

	body, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes))
	if err != nil {
		return 0, nil, fmt.Errorf("network %s: %w", n.Name, err)
	}

	return response.StatusCode, body, nil
}

func (n *Network) send(ctx context.Context, method, path string) (*http.Response, error) {
	r, err := http.NewRequestWithContext(ctx, method, "http://"+n.endpoint.Address+path, nil)
	if err != nil {
		return nil, err
	}
	r.Header.Set("Authorization", "Bearer "+n.endpoint.Token)
	if method == http.MethodPost {
		r.Header.Set(readerHeader, n.Lines().header())
	}

	response, err := direct.Do(r)
	if err != nil {
		return nil, fmt.Errorf("network %s does not respond: %w", n.Name, errors.Unwrap(err)) // without the URL
	}

	return response, nil
}

// direct ignores redirects and the proxy settings of the environment.
var direct = http.Client{
	Transport:     &http.Transport{DisableKeepAlives: true},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}
