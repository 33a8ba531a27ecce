package node

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/freeport"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	benchRecords = 40_000 // fill at least one segment of the index
	benchSenders = 1000
)

// BenchmarkIndexThroughput commits the same signed transfers on four validators with and without the index, in
// alternating order. A new receiver for each transfer is the worst case.
func BenchmarkIndexThroughput(b *testing.B) {
	var senders []string
	for i := range benchSenders {
		senders = append(senders, fmt.Sprint("sender", i))
	}
	g := testchain.Genesis(map[string]uint64{"alice": 1, "bob": 1, "carol": 1, "dave": 1}, senders...)
	network := g.Network()

	for _, receivers := range []int{1000, benchRecords} {
		b.Run(fmt.Sprint("receivers=", receivers), func(b *testing.B) {
			byNode := make([][]*types.Record, len(g.Validators))
			for i := range benchRecords {
				sender := senders[i%benchSenders]
				r := client.NewAccount(testchain.Key(sender), network, uint64(i/benchSenders)).
					Transfer(testchain.OpenAccount(fmt.Sprint(i%receivers)), 1)
				byNode[i%len(byNode)] = append(byNode[i%len(byNode)], r)
			}

			timeToCommit(b, g, false, byNode) // the first run grows the heap and fills caches

			seconds := map[bool]float64{}
			for i := 0; b.Loop(); i++ {
				for _, indexed := range []bool{i%2 == 0, i%2 != 0} {
					seconds[indexed] += timeToCommit(b, g, indexed, byNode).Seconds()
				}
			}

			b.ReportMetric(float64(b.N*benchRecords)/seconds[true], "indexed-records/s")
			b.ReportMetric(float64(b.N*benchRecords)/seconds[false], "plain-records/s")
			b.ReportMetric(seconds[false]/seconds[true], "ratio")
		})
	}
}

func timeToCommit(b *testing.B, g *genesis.Genesis, indexed bool, byNode [][]*types.Record) time.Duration {
	ports, err := freeport.Allocate(len(g.Validators))
	if err != nil {
		b.Fatal(err)
	}
	defer ports.Release()

	var clients []*client.Client
	for i, v := range g.Validators {
		c := soleValidator().Config
		c.Name = v.Name
		c.DataDir = b.TempDir()
		c.Listen.P2P = ports.Address(i)
		c.Builder.MaxRecords = 20_000
		c.Builder.MaxBytes = 4 << 20
		for j, peer := range g.Validators {
			if j != i {
				c.Peers = append(c.Peers, config.Peer{Name: peer.Name, Key: peer.Key, Address: ports.Address(j)})
			}
		}

		n, err := Start(b.Context(), Options{Genesis: g, Config: c, Keys: testchain.KeysOf(v.Name), withoutIndex: !indexed})
		if err != nil {
			b.Fatal(err)
		}
		defer n.Close()

		api, err := client.Dial(b.Context(), n.Addresses().API, client.Options{})
		if err != nil {
			b.Fatal(err)
		}
		defer api.Close()
		clients = append(clients, api)
	}

	awaitAll := func(what string, holds func(message.Status) bool) {
		for _, c := range clients {
			await.NoError(b, what, func() error {
				s, err := c.Status(b.Context())
				if err == nil && !holds(s) {
					err = fmt.Errorf("status %+v", s)
				}
				return err
			})
		}
	}
	awaitAll("all are connected", func(s message.Status) bool { return s.Ready && s.Voting && s.Peers == len(clients)-1 })

	start := time.Now()
	var senders errgroup.Group
	for i, c := range clients {
		senders.Go(func() error { return mergeWithBackoff(b, c, byNode[i]) })
	}
	if err := senders.Wait(); err != nil {
		b.Fatal(err)
	}
	awaitAll("all is committed and indexed", func(s message.Status) bool {
		return s.Totals.Records == benchRecords && (!indexed || s.Index.Head == s.Height)
	})

	return time.Since(start)
}

func mergeWithBackoff(b *testing.B, c *client.Client, records []*types.Record) error {
	isOverload := func(err error) bool {
		var e *message.Error
		return errors.As(err, &e) &&
			(e.Status == message.StatusTooManyRequests || e.Status == message.StatusServiceUnavailable)
	}

	for batch := range slices.Chunk(records, 100) {
		err := c.Merge(b.Context(), batch...)
		for end := time.Now().Add(await.Timeout); isOverload(err) && time.Now().Before(end); {
			time.Sleep(20 * time.Millisecond)
			err = c.Merge(b.Context(), batch...)
		}
		if err != nil {
			return err
		}
	}

	return nil
}
