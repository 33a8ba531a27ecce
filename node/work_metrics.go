package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/node/internal/workcount"
)

// registerWorkMetrics exposes the counts of package workcount.
func registerWorkMetrics(r prometheus.Registerer) {
	r.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "posnet_disk_syncs_total",
		Help: "Syncs of the database and the double-sign state by this process.",
	}, func() float64 { return float64(workcount.Syncs()) }))

	batchSize := prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "posnet_signature_batch_size",
		Help: "Signatures of records and validators that this process has verified together.",
	}).Desc()
	r.MustRegister(prometheus.CollectorFunc(func(metrics chan<- prometheus.Metric) {
		batches, signatures, buckets := workcount.Batches()
		metrics <- prometheus.MustNewConstHistogram(batchSize, batches, float64(signatures), buckets)
	}))
}
