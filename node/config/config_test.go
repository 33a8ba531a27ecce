package config

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/types"
)

func key(i byte) types.PrivateKey { return types.NewPrivateKey([32]byte{i}) }

func example() *Config {
	return &Config{
		Name: "alice", DataDir: "data", LogLevel: "debug",
		Listen:    Listen{P2P: "127.0.0.1:0", API: ":9000", Console: "[::1]:9090", Metrics: "0.0.0.0:9464"},
		Peers:     []Peer{{Name: "bob", Key: key(2).Public(), Address: "bob.alpha.svc:9100"}, {Name: "carol", Key: key(3).Public(), Address: "10.0.0.7:9100"}},
		Builder:   Builder{When: "pool.size >= 3", Interval: Duration(3 * time.Second), MaxRecords: 20000, MaxBytes: 4 << 20},
		Consensus: Consensus{MinBlockInterval: Duration(1500 * time.Millisecond), ProposeTimeout: Duration(3 * time.Second)},
	}
}

// writeTempFile puts content into a file and returns its path.
func writeTempFile(t *testing.T, content []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file.json")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestConfigRoundTrip(t *testing.T) {
	c := example()
	got, err := load(writeTempFile(t, c.Encode()))
	if err != nil || !reflect.DeepEqual(got, c) || !bytes.Equal(got.Encode(), c.Encode()) {
		t.Errorf("decoded as %+v, %v", got, err)
	}
	if !bytes.Contains(c.Encode(), []byte(`"minBlockInterval": "1.5s"`)) {
		t.Errorf("durations are not text: %s", c.Encode())
	}
}

func TestKeysRoundTrip(t *testing.T) {
	k := Keys{Sign: key(1), VRF: key(2)}
	got, err := LoadKeys(writeTempFile(t, k.Encode()))
	if err != nil || !reflect.DeepEqual(got, k) {
		t.Errorf("%v, %v", got, err)
	}
}

func TestInvalidConfig(t *testing.T) {
	for _, c := range []struct {
		change func(*Config)
		want   string
	}{
		{func(c *Config) { c.Name = "" }, "config: name is missing: it must be this validator's name"},
		{func(c *Config) { c.Listen.API = "" }, "config: listen.api and listen.p2p are required, each as host:port"},
		{func(c *Config) { c.Listen.P2P = "" }, "config: listen.api and listen.p2p are required, each as host:port"},
		{func(c *Config) { c.Listen.P2P = "9100" }, `config: listen.p2p is "9100": it must be host:port, such as "127.0.0.1:9000", or :port for all addresses`},
		{func(c *Config) { c.Listen.API = "::1:9000" }, `config: listen.api is "::1:9000": it must be host:port, such as "127.0.0.1:9000", or :port for all addresses`},
		{func(c *Config) { c.Listen.Console = "localhost:" }, `config: listen.console is "localhost:": it must be host:port, such as "127.0.0.1:9000", or :port for all addresses`},
		{func(c *Config) { c.Listen.Metrics = ":65536" }, `config: listen.metrics is ":65536": it must be host:port, such as "127.0.0.1:9000", or :port for all addresses`},
		{
			func(c *Config) { c.Pprof, c.Listen.Metrics = true, "" },
			"config: pprof is true, but listen.metrics is missing: set it to host:port",
		},
		{func(c *Config) { c.Builder.When = "" }, `config: builder.when is missing: it must be a rule such as "pool.size >= 3"`},
		{func(c *Config) { c.Storage.KeepBlocks = 999 }, "config: storage.keepBlocks is 999: it must be 0 (all blocks) or at least 1000"},
		{
			func(c *Config) { c.Storage = Storage{KeepBlocks: 1000, MaxBytes: 1000} },
			"config: storage.maxBytes is 1000: it must be 0 (the default) or at least 16777216",
		},
		{
			func(c *Config) { c.Storage = Storage{MaxBytes: 1 << 30} },
			"config: storage.maxBytes is set, but storage.keepBlocks is 0 (all blocks): change one of them",
		},
		{func(c *Config) { c.Builder.Interval = 0 }, "config: builder.interval is 0s: it must be at least 1ms"},
		{func(c *Config) { c.Builder.MaxRecords = 0 }, "config: builder.maxRecords is 0: it must be 1 to 50000"},
		{func(c *Config) { c.Builder.MaxRecords = 50001 }, "config: builder.maxRecords is 50001: it must be 1 to 50000"},
		{func(c *Config) { c.Builder.MaxBytes = 255 }, "config: builder.maxBytes is 255: it must be 256 to 8388608"},
		{func(c *Config) { c.Builder.MaxBytes = 9 << 20 }, "config: builder.maxBytes is 9437184: it must be 256 to 8388608"},
		{func(c *Config) { c.Consensus.ProposeTimeout = Duration(9 * time.Millisecond) }, "config: consensus.proposeTimeout is 9ms: it must be at least 10ms"},
		{func(c *Config) { c.AllowedHosts = []string{"null", "https://app.example.org"} }, `config: allowedHosts[1] is "https://app.example.org": it must be a host name in lower case, without scheme and port`},
		{func(c *Config) { c.LogLevel = "loud" }, `config: logLevel is "loud": it must be debug, info, warn or error`},
		{func(c *Config) { c.Peers[1].Key = types.PublicKey{} }, "config: peers[1] (carol): key and address are required"},
		{func(c *Config) { c.Peers[1].Address = "" }, "config: peers[1] (carol): key and address are required"},
		{func(c *Config) { c.Peers[1].Address = "10.0.0.7" }, `config: peers[1] (carol): address is "10.0.0.7": it must be host:port, such as "10.0.0.7:9100"`},
		{func(c *Config) { c.Peers[1].Address = ":9100" }, `config: peers[1] (carol): address is ":9100": it must be host:port, such as "10.0.0.7:9100"`},
		{func(c *Config) { c.Peers[1].Key = c.Peers[0].Key }, "config: peers[1] (carol): duplicate key"},
		{func(c *Config) { c.Peers = make([]Peer, types.MaxValidators+1) }, "config: 101 peers: at most 100"},
	} {
		config := example()
		c.change(config)
		path := writeTempFile(t, config.Encode())
		if got, err := load(path); err == nil || err.Error() != c.want+" (in "+path+")" || got != nil {
			t.Errorf("%v, want %s", err, c.want)
		}
	}
}

func TestInvalidConfigJSON(t *testing.T) {
	good := string(example().Encode())
	for _, c := range []struct{ text, want string }{
		{"", "config: the file must contain one JSON object"},
		{good + good, "invalid JSON: invalid character '{' after top-level value"},
		{good[:200], "config: line 12: invalid JSON: unexpected end of JSON input"},
		{strings.Replace(good, `"when"`, `"wenn"`, 1), `config: unknown field "builder.wenn"`},
		{strings.Replace(good, `"interval": "3s"`, `"interval": "3s", "interval": "4s"`, 1), `duplicate field "builder.interval"`},
		{strings.Replace(good, `"3s"`, `"3"`, 1), `config: "3" is not a duration: use a number with a unit, such as "500ms", "3s" or "2m"`},
		{strings.Replace(good, `"3s"`, `"-3s"`, 1), `config: "-3s" is not a duration: use a number with a unit, such as "500ms", "3s" or "2m"`},
		{strings.Replace(good, `"3s"`, `"3 parsecs"`, 1), `config: "3 parsecs" is not a duration`},
		{strings.Replace(good, `"3s"`, `3`, 1), "builder.interval is a JSON number: it must be a string"},
		{strings.Replace(good, `20000`, `2e4`, 1), "builder.maxRecords is a JSON number 2e4: it must be an integer"},
		{strings.Replace(good, key(2).Public().String(), "bob", 1), "config: public key has 3 characters: it must have 64 hex digits"},
	} {
		path := writeTempFile(t, []byte(c.text))
		_, err := load(path)
		if err == nil || !strings.Contains(err.Error(), c.want) || !strings.HasSuffix(err.Error(), " (in "+path+")") {
			t.Errorf("%v, want %s", err, c.want)
		}
	}
	path := writeTempFile(t, bytes.Repeat([]byte(" "), maxFileBytes+1))
	if _, err := load(path); err == nil || err.Error() != "config: "+path+" is larger than 1048576 bytes: check the path" {
		t.Error(err)
	}
	if _, err := load(path + "x"); err == nil || err.Error() != "config: open "+path+"x: no such file or directory" {
		t.Error(err)
	}
}

// Errors about a key file do not contain its content.
func TestInvalidKeys(t *testing.T) {
	secret := strings.Repeat("ab", 32)
	for _, c := range []struct{ text, want string }{
		{`{}`, "keys: PATH must contain \"sign\" and \"vrf\", each with 64 hex digits"},
		{fmt.Sprintf(`{"sign": %q}`, secret), "keys: PATH must contain \"sign\" and \"vrf\", each with 64 hex digits"},
		{fmt.Sprintf(`{"sign": %q, "vrf": %q}`, secret, secret[1:]), "keys: private key must have 64 hex digits (got 63 characters) (in PATH)"},
		{fmt.Sprintf(`{"sign": %q, "vrf": %q}`, secret, "x"+secret[1:]), "keys: private key must have 64 hex digits (got 64 characters) (in PATH)"},
		{fmt.Sprintf(`{"sign": %q, "verify": %q}`, secret, secret), "keys: unknown field \"verify\" (in PATH)"},
		{fmt.Sprintf(`{"sign": %q, "sign": %q, "vrf": %q}`, secret, secret, secret), "keys: duplicate field \"sign\" (in PATH)"},
		{secret, "keys: the file must contain one JSON object (in PATH)"},
		{`{"sign": 7}`, "keys: line 1: sign is a JSON number: it must be a string (in PATH)"},
	} {
		path := writeTempFile(t, []byte(c.text))
		_, err := LoadKeys(path)
		if want := strings.ReplaceAll(c.want, "PATH", path); err == nil || err.Error() != want {
			t.Errorf("%v, want %s", err, want)
		}
		if err != nil && strings.Contains(err.Error(), "abab") {
			t.Errorf("the error contains the private key: %v", err)
		}
	}
}

func TestDurationText(t *testing.T) {
	for text, want := range map[string]time.Duration{`"0s"`: 0, `"1m30s"`: 90 * time.Second, `"1.5ms"`: 1500 * time.Microsecond} {
		var d Duration
		if err := json.Unmarshal([]byte(text), &d); err != nil || time.Duration(d) != want {
			t.Errorf("%s: %v, %v", text, time.Duration(d), err)
		}
	}
}

func load(path string) (*Config, error) {
	_, c, err := readConfig(path)
	return c, err
}
