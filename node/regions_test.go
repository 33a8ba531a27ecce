package node

import (
	"bytes"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// regionsOfAlice puts alice at the longest distance from bob.
func regionsOfAlice(region string) config.Regions {
	return config.Regions{
		Nodes:      map[string]string{"alice": region, "bob": "moon"},
		RoundTrips: map[string]map[string]config.Duration{region: {"moon": config.Duration(config.MaxRoundTrip)}},
	}
}

// openConfigFile gives the options a file, and returns the path of the regions next to it.
func openConfigFile(t *testing.T, o *Options) (regionsPath string) {
	t.Helper()

	dir := t.TempDir()
	path := filepath.Join(dir, "config.json")
	must(t, os.WriteFile(path, o.Config.Encode(), 0o600))

	var err error
	o.ConfigFile, err = config.Open(path)
	must(t, err)

	return filepath.Join(dir, config.RegionsFile)
}

func TestRegionsFollowTheirFile(t *testing.T) {
	var log bytes.Buffer
	o := soleValidator()
	o.Logger = slog.New(slog.NewTextHandler(&log, nil))
	path := openConfigFile(t, &o)
	read := fileReader(o, "regions", (*config.File).ReadRegions)

	europe, japan := regionsOfAlice("europe").Encode(), regionsOfAlice("japan").Encode()
	for _, step := range []struct {
		content []byte
		want    string
	}{{europe, "europe"}, {japan[:30], "europe"}, {japan[:30], "europe"}, {japan, "japan"}} {
		must(t, os.WriteFile(path, step.content, 0o600))
		if got := read().Nodes["alice"]; got != step.want {
			t.Errorf("with %s, the region is %q, want %q", step.content, got, step.want)
		}
	}

	must(t, os.Remove(path))
	if got := read(); !got.IsEmpty() {
		t.Errorf("without the file, the regions are %+v", got)
	}
	if lines := strings.Count(log.String(), "\n"); lines != 1 {
		t.Errorf("want one error, got:\n%s", &log)
	}
}

// firstArrival is a p2p.Handler that passes on the time of its first message.
type firstArrival chan time.Time

func (firstArrival) LinkUp(types.PublicKey)   {}
func (firstArrival) LinkDown(types.PublicKey) {}

func (a firstArrival) Message(types.PublicKey, p2p.Kind, []byte) {
	select {
	case a <- time.Now():
	default:
	}
}

func TestNodeHasItsRegionsFromTheStartAndFollowsChanges(t *testing.T) {
	o := soleValidator()
	arrival, bobsKey := make(firstArrival, 1), testchain.KeysOf("bob").Sign
	bob, err := p2p.New(p2p.Config{
		Key: bobsKey, Network: o.Genesis.Network(), Name: "bob", Listen: "127.0.0.1:0", Handler: arrival,
		Allowed: func(types.PublicKey) bool { return true },
	})
	must(t, err)
	defer bob.Close()
	bob.Start()

	o.Config.Peers = []config.Peer{{Name: "bob", Key: bobsKey.Public(), Address: bob.Addr().String()}}
	path := openConfigFile(t, &o)
	must(t, os.WriteFile(path, regionsOfAlice("europe").Encode(), 0o600))

	start := time.Now()
	n, err := Start(t.Context(), o)
	must(t, err)
	defer n.Close()

	api, err := client.Dial(t.Context(), n.Addresses().API, client.Options{})
	must(t, err)
	defer api.Close()

	// posnet status and posnet fork read these two responses.
	checkRegions := func(region string) error {
		var peers message.Peers
		must(t, api.Do(t.Context(), message.OpPeers, nil, &peers))
		if want := []message.RoundTrip{{From: region, To: "moon", Time: config.MaxRoundTrip}}; !slices.Equal(peers.RoundTrips, want) {
			return fmt.Errorf("the node reports the round trips %+v, want %+v", peers.RoundTrips, want)
		}

		status, err := api.Status(t.Context())
		want := message.Regions{Own: region, Hash: regionsOfAlice(region).Hash()}
		if err == nil && (*status.Regions != want || status.Faults != nil) {
			return fmt.Errorf("the node reports the regions %+v and the faults %+v, want only %+v", *status.Regions, status.Faults, want)
		}
		return err
	}
	must(t, checkRegions("europe"))

	// A slow host can only make the message later.
	select {
	case at := <-arrival:
		if passed := at.Sub(start); passed < config.MaxRoundTrip/2 {
			t.Errorf("the first message arrived after %v", passed)
		}
	case <-time.After(await.Timeout):
		t.Fatal("no message has arrived")
	}

	must(t, os.WriteFile(path, regionsOfAlice("japan").Encode(), 0o600))
	await.NoError(t, "the new region", func() error { return checkRegions("japan") })
}
