package releases_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// lastReceiver gets the record at which the readers stop.
const lastReceiver = "dev99"

// startReaders follows the chain in Go and JavaScript.
func (u *user) startReaders(t *testing.T) []func() result {
	return []func() result{
		u.start(t, u.path("bin/reader"), lastReceiver),
		u.start(t, "node", u.path("examples/shop/reader.js"), lastReceiver),
	}
}

// checkReader checks that a reader has got each record once and in order.
func checkReader(t *testing.T, r result, blocks []message.Block) {
	var want []types.Hash
	for _, block := range blocks {
		for _, item := range block.Items[1:] { // without the signers
			want = append(want, item.ID())
		}
	}

	ways := decode[map[string][]types.Hash](t, r)
	if len(ways) == 0 {
		t.Errorf("%s has read nothing", r.Command)
	}
	for way, got := range ways {
		if !slices.Equal(got, want) {
			t.Errorf("%s: the %d records of %s differ from the %d of the chain", r.Command, len(got), way, len(want))
		}
	}
}

func (u *user) testJavaScript(t *testing.T) {
	sender := decode[types.Account](t, u.run(t, "node", u.path("examples/shop/sender.js")))
	wantEqual(t, "delegated tokens", u.network.awaitEvent(t, message.EventDeposit, message.EventFilter{Account: sender}).Amount, 50)
}

func (u *user) testShop(t *testing.T) {
	u.run(t, "node", u.path("examples/shop/src/check.ts"), "0").want(t, "payments booked once each")
}

func (u *user) testNotary(t *testing.T) {
	check(t, os.WriteFile(filepath.Join(u.home, "contract"), []byte("terms"), 0o600))

	u.run(t, u.path("bin/notary"), "stamp", "contract").want(t)
	u.run(t, u.path("bin/notary"), "check", "contract", u.network.status(t).NetworkID.String()).want(t, "contract")
}

func (u *user) testPython(t *testing.T) {
	// Debian installs the package for its own interpreter only.
	pythons := []string{"python3", "/usr/bin/python3"}
	i := slices.IndexFunc(pythons, func(python string) bool { return exec.Command(python, "-c", "import cryptography").Run() == nil })
	if i < 0 {
		suitetest.SkipMissing(t, "no python3 has the package cryptography: install python3-cryptography")
	}

	r := u.run(t, pythons[i], u.path("examples/python/send.py"), u.key, "dev50", "5", "order-17")
	r.want(t)

	var id types.Hash
	check(t, id.UnmarshalText(regexp.MustCompile(`[0-9a-f]{64}`).Find([]byte(r.Stdout))))
	wantEqual(t, "data", string(u.network.committed(t, id).Record.Data), "order-17")
}
