package main

import (
	"bytes"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/posnet/posnet/internal/testkits/relaytest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/types"
)

// chainFaults are changes that make a chain of testchain.FeatureChain invalid.
var chainFaults = map[string]func(c *testchain.Chain){
	"none": func(*testchain.Chain) {},
	// The amount of a signed record is changed.
	"byte": func(c *testchain.Chain) {
		b := c.Blocks[6].Clone()
		changed := *b.Records[0]
		changed.Amount ^= 1
		b.Records[0] = changed.Finalize()
		c.Blocks[6] = b
	},
	// A quorum signed a transfer from an account without tokens.
	"rich": func(c *testchain.Chain) {
		b := c.Blocks[8].Clone()
		b.Records = append(b.Records, c.Transfer("unknown", "anna", 1_000_000))
		b.Recertify()
		c.Blocks[8] = b
	},
	// A quorum signed a block with a wrong state digest.
	"state": func(c *testchain.Chain) {
		b := c.Blocks[9].Clone()
		b.Header.State = types.SumHash([]byte("another state"))
		b.Recertify()
		c.Blocks[9] = b
	},
	// Two of four validators signed, which is not a quorum.
	"few": func(c *testchain.Chain) {
		b := c.Blocks[10].Clone()
		b.Certificate.Signatures = b.Certificate.Signatures[:2]
		c.Blocks[10] = b
	},
	// All blocks are valid, but a balance in the stored state is wrong. That is the state before
	// the newest block.
	"balance": func(c *testchain.Chain) {
		last := &c.Blocks[len(c.Blocks)-2]
		for i, change := range last.Changes {
			if len(change.Key) == 34 { // of a keyed account
				value := bytes.Clone(change.Value)
				value[7]++
				last.Changes[i].Value = value
				return
			}
		}
	},
}

// forgeChain writes a data directory with a chain that has a fault, and its genesis: "forge FAULT
// DIR [EARLIEST]". With EARLIEST, the chain has no guests, and older blocks are pruned.
func forgeChain(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 || len(args) > 3 || chainFaults[args[0]] == nil {
		ts.Fatalf("usage: forge FAULT DIR [EARLIEST]")
	}
	newChain, earliest := testchain.FeatureChain, uint64(1)
	if len(args) == 3 {
		var err error
		earliest, err = strconv.ParseUint(args[2], 10, 64)
		ts.Check(err)
		newChain = testchain.FeatureChainWithoutGuests
	}
	c := newChain()
	chainFaults[args[0]](c)
	dir := ts.MkAbs(args[1])
	ts.Check(os.MkdirAll(dir, 0o700))
	ts.Check(os.WriteFile(filepath.Join(dir, "genesis.json"), c.Genesis.Encode(), 0o644))
	ts.Check(c.WriteDataDir(filepath.Join(dir, "alice", "data")))
	if earliest > 1 {
		ts.Check(c.Prune(filepath.Join(dir, "alice", "data"), earliest))
	}
}

// corruptFile changes a byte of the largest file that matches a pattern, or truncates the file to
// half of its size: "damage flip|cut PATTERN".
func corruptFile(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 || args[0] != "flip" && args[0] != "cut" {
		ts.Fatalf("usage: damage flip|cut PATTERN")
	}
	files, err := filepath.Glob(ts.MkAbs(args[1]))
	ts.Check(err)
	var largest string
	var content []byte
	for _, name := range files {
		data, err := os.ReadFile(name)
		ts.Check(err)
		if len(data) > len(content) {
			largest, content = name, data
		}
	}
	if largest == "" {
		ts.Fatalf("no file matches %s", args[1])
	}
	if args[0] == "cut" {
		content = content[:len(content)/2]
	} else {
		content[len(content)/4] ^= 1
	}
	ts.Check(os.WriteFile(largest, content, 0o600))
}

// serveTamperingProxy forwards messages to a node until the script ends, and replaces a text in
// each response: "tamper VARIABLE NODE OLD NEW" sets the variable to the port of the proxy.
func serveTamperingProxy(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 4 {
		ts.Fatalf("usage: tamper VARIABLE NODE OLD NEW")
	}
	before, after := []byte(args[2]), []byte(args[3])
	relay := &relaytest.Relay{Responses: func(frame []byte) relaytest.Action {
		return relaytest.Forward(bytes.Replace(frame, before, after, 1))
	}}
	relay.SetTarget(args[1])

	server := httptest.NewServer(relay)
	ts.Defer(server.Close)
	ts.Setenv(args[0], strings.TrimPrefix(server.URL, "http://127.0.0.1:"))
}

// replaceInFile replaces a text that a file must contain: "replace FILE OLD NEW".
func replaceInFile(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: replace FILE OLD NEW")
	}
	text := ts.ReadFile(args[0])
	if !strings.Contains(text, args[1]) {
		ts.Fatalf("%s does not contain %q", args[0], args[1])
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(strings.Replace(text, args[1], args[2], 1)), 0o600))
}
