// Package config defines the configuration file of a single node. Relative paths in the file are
// relative to its directory.
package config

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/node/types"
)

// maxFileBytes limits the size of configuration files. A hundred peers take 20 kB.
const maxFileBytes = 1 << 20

// Duration is a time.Duration with a text form in JSON, such as "1.5s".
type Duration time.Duration

// MarshalText implements encoding.TextMarshaler.
func (d Duration) MarshalText() ([]byte, error) { return []byte(time.Duration(d).String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Duration) UnmarshalText(b []byte) error {
	v, err := time.ParseDuration(string(b))
	if err != nil || v < 0 {
		return fmt.Errorf("%.64q is not a duration: use a number with a unit, such as \"500ms\", \"3s\" or \"2m\"", b)
	}
	*d = Duration(v)
	return nil
}

// Peer is another validator of the network.
type Peer struct {
	Name    string          `json:"name"`
	Key     types.PublicKey `json:"key"`
	Address string          `json:"address"` // host:port of the p2p listener
}

// Listen contains the listen addresses. An empty address disables the listener. Port 0 selects a
// free port.
type Listen struct {
	P2P     string `json:"p2p"`
	API     string `json:"api"`
	Console string `json:"console,omitempty"`
	Metrics string `json:"metrics,omitempty"`
}

// Builder configures when the node creates a block and how large it can be.
type Builder struct {
	When       string   `json:"when"`     // a CEL expression, see docs/rules.md
	Interval   Duration `json:"interval"` // maximum time between evaluations of the rule; at least 1ms
	MaxRecords int      `json:"maxRecords"`
	MaxBytes   int      `json:"maxBytes"`
}

// Consensus configures timing.
type Consensus struct {
	MinBlockInterval Duration `json:"minBlockInterval"` // minimum time between commits; can be 0
	ProposeTimeout   Duration `json:"proposeTimeout"`   // timeout for the proposal in round 0
}

// MinKeepBlocks is the smallest number of blocks that a node can keep. It lets peers that were
// offline for a few minutes catch up by block sync instead of state sync. Snapshots are the same
// number of heights apart.
const MinKeepBlocks = 1000

// minStorageBytes is the smallest limit for the size of the stored blocks. Two of the largest ones fit.
const minStorageBytes = 2 * types.MaxBlockBytes

// Storage configures pruning.
type Storage struct {
	// KeepBlocks is the minimum number of newest blocks to keep, at least MinKeepBlocks, or 0 for
	// all. After state sync, blocks before the snapshot are missing in any case.
	KeepBlocks uint64 `json:"keepBlocks,omitempty"`
	// MaxBytes limits the size of the stored blocks with their indexes, even if fewer than KeepBlocks remain. If it
	// is 0, there is no such limit. It requires KeepBlocks.
	MaxBytes uint64 `json:"maxBytes,omitempty"`
}

// Config is the content of the configuration file.
type Config struct {
	Name string `json:"name"` // name of the validator
	// Key is the validator's public signing key. If it is zero, the key from the genesis applies.
	// It is set for validators that were added later or changed their keys.
	Key     types.PublicKey `json:"key,omitzero"`
	DataDir string          `json:"dataDir"` // empty: store data in memory only
	Listen  Listen          `json:"listen"`
	Peers   []Peer          `json:"peers,omitzero"`
	// PeersFile is the path of a file with a PeerList that replaces Peers. The configuration file
	// itself can then be immutable.
	PeersFile string    `json:"peersFile,omitempty"`
	Builder   Builder   `json:"builder"`
	Consensus Consensus `json:"consensus"`
	Storage   Storage   `json:"storage,omitzero"`
	// AllowedHosts are additional host names for the client API and for web pages that use it. IP
	// addresses and localhost are always allowed. "null" admits local files, but also every website.
	AllowedHosts []string `json:"allowedHosts,omitempty"`
	LogLevel     string   `json:"logLevel,omitempty"` // debug, info (default), warn or error
	// Pprof serves profiles of the process at /debug/pprof/ on Listen.Metrics, which it requires. It is omitted
	// when false: a pod restarts if the bytes of its config change, and a pinned image may not know the field.
	Pprof bool `json:"pprof,omitempty"`
	// GuestsClosed rejects guests although the genesis allows them. It is omitted when false, like Pprof.
	GuestsClosed bool `json:"guestsClosed,omitempty"`
	// FirstStart states that the validator has never signed on this network. It is for nodes that
	// start without files; the others read the FirstStartFile.
	FirstStart bool `json:"-"`
	// HasStarted states that the chain has had a block. A node takes it from the StartedFile.
	HasStarted bool `json:"-"`
}

// PeerList is the content of a peers file. All nodes of a network can share it, because a node
// ignores its own entry.
type PeerList struct {
	Peers []Peer `json:"peers"`
}

// Encode returns indented JSON.
func (l PeerList) Encode() []byte { return encode(l) }

// Keys contains the private keys of a validator. The file must be readable by its owner only.
type Keys struct {
	Sign types.PrivateKey `json:"sign"` // signs votes and authenticates to peers
	VRF  types.PrivateKey `json:"vrf"`  // creates VRF proofs
}

// readConfig reads and validates a configuration file and its peers file. data is the content of
// both, or nil if one of them cannot be read.
func readConfig(path string) (data []byte, c *Config, err error) {
	if data, err = read(path, "config"); err != nil {
		return nil, nil, err
	}
	if c, err = parse(data, path); err != nil || c.PeersFile == "" {
		return data, c, err
	}
	if len(c.Peers) > 0 {
		return data, nil, fmt.Errorf("config: peers and peersFile are both set: remove one of them (in %s)", path)
	}
	peersPath := c.peersPath(path)
	peers, err := read(peersPath, "peers")
	if err != nil {
		return nil, nil, err
	}
	data = slices.Concat(data, peers)
	var list PeerList
	if err := decode(peers, peersPath, "peers", &list); err != nil {
		return data, nil, err
	}
	c.Peers = slices.DeleteFunc(list.Peers, func(p Peer) bool { return p.Name == c.Name })
	if err := c.checkPeers(); err != nil {
		return data, nil, fmt.Errorf("%w (in %s)", err, peersPath)
	}
	return data, c, nil
}

// peersPath returns the path of the peers file, given that of the configuration file.
func (c *Config) peersPath(configPath string) string {
	if filepath.IsAbs(c.PeersFile) {
		return c.PeersFile
	}

	return filepath.Join(filepath.Dir(configPath), c.PeersFile)
}

func parse(data []byte, path string) (*Config, error) {
	c := &Config{}
	if err := decode(data, path, "config", c); err != nil {
		return nil, err
	}
	if err := c.Check(); err != nil {
		return nil, fmt.Errorf("%w (in %s)", err, path)
	}
	return c, nil
}

// LoadKeys reads a key file.
func LoadKeys(path string) (Keys, error) {
	data, err := read(path, "keys")
	if err != nil {
		return Keys{}, err
	}
	return decodeKeys(data, path)
}

func decodeKeys(data []byte, path string) (k Keys, err error) {
	if err := decode(data, path, "keys", &k); err != nil {
		return Keys{}, err
	}
	if k.Sign.Public().IsZero() || k.VRF.Public().IsZero() {
		return Keys{}, fmt.Errorf("keys: %s must contain \"sign\" and \"vrf\", each with 64 hex digits", path)
	}
	return k, nil
}

func read(path, name string) ([]byte, error) {
	data, err := jsonfile.Read(path, maxFileBytes)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return data, nil
}

func decode(data []byte, path, name string, into any) error {
	if err := jsonfile.Decode(data, into); err != nil {
		return fmt.Errorf("%s: %w (in %s)", name, err, path)
	}
	return nil
}

// Encode returns indented JSON.
func (c *Config) Encode() []byte { return encode(c) }

// Encode returns indented JSON, including the private keys.
func (k Keys) Encode() []byte { return encode(k) }

func encode(v any) []byte {
	data, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		panic("config: cannot encode: " + err.Error()) // cannot happen with these field types
	}
	return append(data, '\n')
}

// Minimum values.
const (
	MinBuilderInterval = time.Millisecond // the rule is also evaluated at each change of the pool
	MinProposeTimeout  = 10 * time.Millisecond
)

// Check validates the configuration.
func (c *Config) Check() error {
	switch {
	case c.Name == "":
		return fmt.Errorf("config: name is missing: it must be this validator's name")
	case c.Listen.API == "" || c.Listen.P2P == "":
		return fmt.Errorf("config: listen.api and listen.p2p are required, each as host:port")
	case c.Builder.When == "":
		return fmt.Errorf("config: builder.when is missing: it must be a rule such as \"pool.size >= 3\"")
	case time.Duration(c.Builder.Interval) < MinBuilderInterval:
		return fmt.Errorf("config: builder.interval is %v: it must be at least %v", time.Duration(c.Builder.Interval), MinBuilderInterval)
	case c.Builder.MaxRecords < 1 || c.Builder.MaxRecords > types.MaxBlockRecords:
		return fmt.Errorf("config: builder.maxRecords is %d: it must be 1 to %d", c.Builder.MaxRecords, types.MaxBlockRecords)
	case c.Builder.MaxBytes < types.MaxRecordBytes || c.Builder.MaxBytes > types.MaxBlockBytes:
		return fmt.Errorf("config: builder.maxBytes is %d: it must be %d to %d", c.Builder.MaxBytes, types.MaxRecordBytes, types.MaxBlockBytes)
	case time.Duration(c.Consensus.ProposeTimeout) < MinProposeTimeout:
		return fmt.Errorf("config: consensus.proposeTimeout is %v: it must be at least %v", time.Duration(c.Consensus.ProposeTimeout), MinProposeTimeout)
	case c.Storage.KeepBlocks > 0 && c.Storage.KeepBlocks < MinKeepBlocks:
		return fmt.Errorf("config: storage.keepBlocks is %d: it must be 0 (all blocks) or at least %d", c.Storage.KeepBlocks, MinKeepBlocks)
	case c.Storage.MaxBytes > 0 && c.Storage.MaxBytes < minStorageBytes:
		return fmt.Errorf("config: storage.maxBytes is %d: it must be 0 (the default) or at least %d",
			c.Storage.MaxBytes, minStorageBytes)
	case c.Storage.MaxBytes > 0 && c.Storage.KeepBlocks == 0:
		return fmt.Errorf("config: storage.maxBytes is set, but storage.keepBlocks is 0 (all blocks): change one of them")
	case c.Pprof && c.Listen.Metrics == "":
		return fmt.Errorf("config: pprof is true, but listen.metrics is missing: set it to host:port")
	}
	if _, err := c.Level(); err != nil {
		return err
	}
	if err := c.Listen.check(); err != nil {
		return err
	}
	for i, name := range c.AllowedHosts {
		if !hostName.MatchString(name) {
			return fmt.Errorf("config: allowedHosts[%d] is %.256q: it must be a host name in lower case, without scheme and port", i, name)
		}
	}
	return c.checkPeers()
}

var hostName = regexp.MustCompile(`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`)

func (l Listen) check() error {
	for _, a := range []struct{ field, address string }{{"p2p", l.P2P}, {"api", l.API}, {"console", l.Console}, {"metrics", l.Metrics}} {
		if a.address != "" && !isHostPort(a.address) {
			return fmt.Errorf("config: listen.%s is %.256q: it must be host:port, such as \"127.0.0.1:9000\", or :port for all addresses", a.field, a.address)
		}
	}
	return nil
}

// isHostPort reports whether text is host:port. The host can be empty, and the port can be a
// service name.
func isHostPort(text string) bool {
	_, port, err := net.SplitHostPort(text)
	if err != nil || port == "" {
		return false
	}
	number, err := strconv.Atoi(port)
	return err != nil || number >= 0 && number <= 1<<16-1
}

// Level returns the log level.
func (c *Config) Level() (slog.Level, error) {
	level := slog.LevelInfo
	if c.LogLevel == "" {
		return level, nil
	}
	if err := level.UnmarshalText([]byte(c.LogLevel)); err != nil {
		return level, fmt.Errorf("config: logLevel is %.64q: it must be debug, info, warn or error", c.LogLevel)
	}
	return level, nil
}

func (c *Config) checkPeers() error {
	if len(c.Peers) > types.MaxValidators {
		return fmt.Errorf("config: %d peers: at most %d", len(c.Peers), types.MaxValidators)
	}
	seen := map[types.PublicKey]bool{}
	for i, p := range c.Peers {
		if p.Key.IsZero() || p.Address == "" {
			return fmt.Errorf("config: peers[%d] (%s): key and address are required", i, displayName(p.Name))
		}
		if !isHostPort(p.Address) || p.Address[0] == ':' {
			return fmt.Errorf("config: peers[%d] (%s): address is %.256q: it must be host:port, such as \"10.0.0.7:9100\"", i, displayName(p.Name), p.Address)
		}
		if seen[p.Key] {
			return fmt.Errorf("config: peers[%d] (%s): duplicate key", i, displayName(p.Name))
		}
		seen[p.Key] = true
	}
	return nil
}

// displayName returns a peer name for error messages. Invalid names are quoted and truncated.
func displayName(name string) string {
	if name == "" || types.CheckName(name) == nil {
		return name
	}
	return fmt.Sprintf("%.64q", name)
}
