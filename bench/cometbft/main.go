// Command cometbft is a CometBFT node that takes the place of posnet's cmd/node in a
// benchmark. It starts from the same files. It serves the part of the client API that
// package loadgen needs. Its app is posnet's ledger: each node verifies each signature once,
// and commits the accounts to Pebble with one sync per block.
//
// CometBFT is configured for one machine: no pause after a commit, fast gossip and a large
// mempool.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"

	cmtconfig "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/proxy"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc"
)

func main() {
	genesisFile := flag.String("genesis", "", "the genesis file of a posnet network")
	configFile := flag.String("config", "", "the config file of one of its nodes")
	keysFile := flag.String("keys", "", "the keys file of the node")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, *genesisFile, *configFile, *keysFile); err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, genesisFile, configFile, keysFile string) error {
	g, err := genesis.Load(genesisFile)
	if err != nil {
		return err
	}
	file, err := config.Open(configFile)
	if err != nil {
		return err
	}
	c := file.Config()
	keys, err := config.LoadKeys(keysFile)
	if err != nil {
		return err
	}
	dir := filepath.Join(filepath.Dir(configFile), c.DataDir)
	settings, err := newSettings(dir, c, g)
	if err != nil {
		return err
	}
	a, err := openApp(filepath.Join(dir, "ledger"), g, keys.Sign.Public())
	if err != nil {
		return err
	}
	seed, public := keys.Sign.Seed(), keys.Sign.Public()
	key := ed25519.PrivKey(slices.Concat(seed[:], public[:]))
	n, err := node.NewNode(ctx, settings, newSigner(settings, key), &p2p.NodeKey{PrivKey: key},
		proxy.NewConsensusSyncLocalClientCreator(a), genesisDoc(g), cmtconfig.DefaultDBProvider,
		node.DefaultMetricsProvider(settings.Instrumentation), log.NewFilter(log.NewTMLogger(log.NewSyncWriter(os.Stderr)), log.AllowError()))
	if err != nil {
		return errors.Join(err, a.close())
	}
	l, err := net.Listen("tcp", c.Listen.API)
	if err != nil {
		return errors.Join(err, a.close())
	}
	if err := n.Start(); err != nil {
		return errors.Join(err, a.close())
	}
	err = rpc.New(newBackend(c.Name, g, n, a), rpc.Options{}).Serve(ctx, l)
	err = errors.Join(err, n.Stop())
	n.Wait()
	return errors.Join(err, a.close())
}
