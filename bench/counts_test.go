package bench

import (
	"fmt"
	"testing"
)

// countedSeries has the counters of a node that the benchmarks report, by their unit. Earlier releases lack some.
var countedSeries = map[string]string{
	"signatures":    "posnet_signature_batch_size_sum",
	"vote-messages": `posnet_p2p_messages_total{direction="sent",link="vote"}`,
	"bulk-messages": `posnet_p2p_messages_total{direction="sent",link="bulk"}`,
	"syncs":         "posnet_disk_syncs_total",
	"allocs":        "go_memstats_mallocs_total",
	"alloc-B":       "go_memstats_alloc_bytes_total",
}

// reportCounts reports the work of all nodes together, given by how much the sums of their metrics have grown.
func reportCounts(b *testing.B, grown samples, nodes int) {
	blocks := grown["posnet_blocks_committed_total"] / float64(nodes)
	records := grown["posnet_records_committed_total"] / float64(nodes)

	for unit, series := range countedSeries {
		if count, ok := grown[series]; ok {
			reportCount(b, unit, count, blocks, records)
		}
	}

	smaller := 0.0
	for _, limit := range []string{"1", "4", "16", "64", "256", "1024", "+Inf"} {
		if upTo, ok := grown[fmt.Sprintf("posnet_signature_batch_size_bucket{le=%q}", limit)]; ok {
			reportCount(b, "batches≤"+limit, upTo-smaller, blocks, 0)
			smaller = upTo
		}
	}
}

// reportCount reports a count per block, and per record if there were any.
func reportCount(b *testing.B, unit string, count, blocks, records float64) {
	b.ReportMetric(count/blocks, unit+"/block")
	if records > 0 {
		b.ReportMetric(count/records, unit+"/record")
	}
}
