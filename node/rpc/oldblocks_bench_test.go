package rpc_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/types"
)

// BenchmarkOldBlocks reports what a request costs in old blocks of 10,000 records, as a multiple of its cost in blocks
// of 10. The requests alternate between several blocks of each size.
func BenchmarkOldBlocks(b *testing.B) {
	const blocksPerSize = 3

	c := testchain.New(testchain.Genesis(map[string]uint64{"alice": 1}, "ann"))
	for range blocksPerSize {
		for _, size := range []int{10, 10_000} {
			records := make([]*types.Record, size)
			for i := range records {
				records[i] = c.Transfer("ann", "bob", 1)
			}
			c.Add(records...)
		}
	}
	s := connect(b, serveChain(b, c, "alice"))

	for op, args := range map[string]string{
		"record": `"id":"ID"`, "proof": `"id":"ID"`,
		"draw": `"height":HEIGHT`, "validators": `"height":HEIGHT`, "block": `"height":HEIGHT,"items":false`,
	} {
		b.Run(op, func(b *testing.B) {
			seconds := map[int]float64{} // by the size of the block
			for i := 0; b.Loop(); i++ {
				for _, block := range c.Blocks {
					id := block.Records[i*37%len(block.Records)].ID()
					values := strings.NewReplacer("ID", id.String(), "HEIGHT", fmt.Sprint(block.Header.Height))
					request := fmt.Sprintf(`{"op":%q,"args":{%s}}`, op, values.Replace(args))

					start := time.Now()
					got := s.request(request)
					seconds[len(block.Records)] += time.Since(start).Seconds()

					if strings.HasPrefix(got, `{"status":429`) { // a connection has a limited rate
						time.Sleep(time.Second)
					} else if !strings.HasPrefix(got, `{"status":200`) {
						b.Fatal(got)
					}
				}
			}
			b.ReportMetric(seconds[10_000]/seconds[10], "ratio")
		})
	}
}
