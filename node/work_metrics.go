package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/node/internal/workcount"
)

var (
	batchSizeMetric = prometheus.NewDesc("posnet_signature_batch_size",
		"Signatures of records and validators that this process has verified together.", nil, nil)
	syncsMetric = prometheus.NewDesc("posnet_disk_syncs_total",
		"Syncs of the database and the double-sign state by this process.", nil, nil)
)

// collectWork is a prometheus.CollectorFunc for package workcount.
func collectWork(metrics chan<- prometheus.Metric) {
	batches, signatures, buckets := workcount.Batches()

	metrics <- prometheus.MustNewConstHistogram(batchSizeMetric, batches, float64(signatures), buckets)
	metrics <- prometheus.MustNewConstMetric(syncsMetric, prometheus.CounterValue, float64(workcount.Syncs()))
}
