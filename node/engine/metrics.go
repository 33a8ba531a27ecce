package engine

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/posnet/posnet/node/types"
)

// metrics contains the Prometheus metrics of the engine.
type metrics struct {
	blocks          prometheus.Counter
	records         prometheus.Counter
	invalidMessages prometheus.Counter
	failedRounds    prometheus.Counter
	stateSyncs      prometheus.Counter
	backfilled      prometheus.Counter
	commitDuration  prometheus.Histogram
	withholding     *prometheus.GaugeVec // the validators of consensus.Status.Withholding
	blockInterval   prometheus.Histogram
	lastCommit      time.Time
}

// newMetrics registers the metrics, unless r is nil.
func newMetrics(r prometheus.Registerer, e *Engine) *metrics {
	factory := promauto.With(r)
	counter := func(name, help string) prometheus.Counter {
		return factory.NewCounter(prometheus.CounterOpts{Namespace: "posnet", Name: name, Help: help})
	}
	gauge := func(name, help string, f func() float64) {
		factory.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "posnet", Name: name, Help: help}, f)
	}
	factory.NewCounterFunc(prometheus.CounterOpts{
		Namespace: "posnet", Name: "records_dropped_total", Help: "Records dropped from the pool because no block could include them.",
	}, func() float64 { return float64(e.pool.DroppedTotal()) })
	gauge("chain_height", "Height of the newest committed block.", func() float64 { return float64(e.backend.Head()) })
	gauge("chain_earliest_height", "Height of the oldest block that is kept.", func() float64 { return float64(e.chain.EarliestHeight()) })
	gauge("backfill_remaining_blocks", "Older blocks that the node should keep and that a peer offers.", func() float64 {
		return float64(e.backfill.remainingBlocks())
	})
	gauge("pool_records", "Records that the next block could include.", func() float64 { return float64(e.pool.Stats().Size) })
	gauge("pool_bytes", "Encoded bytes of the records that the next block could include.", func() float64 { return float64(e.pool.Stats().Bytes) })
	gauge("pool_queued_records", "Records that wait for a lower nonce of their signer.", func() float64 { return float64(e.pool.Stats().Queued) })
	gauge("pool_admission_limit_records", "Pool size above which clients get status 429 while a block is in progress.", func() float64 { return float64(e.admission.Limit()) })
	gauge("consensus_round", "Round of the current height.", func() float64 { return float64(e.consensusStatus.Load().Round) })
	gauge("p2p_peers", "Connected validators.", func() float64 { return float64(len(e.peers.Connected())) })
	gauge("consensus_evidence_count", "Stored evidence of equivocation.", func() float64 { return float64(e.evidence.Votes.Len()) })
	gauge("ready", "1 while the node is caught up with its peers.", func() float64 {
		if e.checkReady() == nil {
			return 1
		}
		return 0
	})
	return &metrics{
		blocks:          counter("blocks_committed_total", "Blocks committed by this process."),
		records:         counter("records_committed_total", "Records in the blocks committed by this process."),
		invalidMessages: counter("p2p_invalid_messages_total", "Invalid messages of peers."),
		stateSyncs:      counter("statesync_installs_total", "State syncs of this process."),
		backfilled:      counter("backfill_blocks_total", "Older blocks fetched by this process."),
		failedRounds:    counter("consensus_failed_rounds_total", "Rounds that ended without a block, at the heights committed by this process."),
		withholding: factory.NewGaugeVec(prometheus.GaugeOpts{
			Namespace: "posnet", Name: "withholding",
			Help: "1 for each validator that announced a candidate for the current height but did not propose a block.",
		}, []string{"proposer"}), // Prometheus adds the label "validator" with the name of this node
		commitDuration: factory.NewHistogram(prometheus.HistogramOpts{
			Namespace: "posnet", Name: "block_commit_duration_seconds", Help: "Time to apply a decided block and write it to disk.",
			Buckets: prometheus.ExponentialBuckets(0.0001, 2, 14),
		}),
		blockInterval: factory.NewHistogram(prometheus.HistogramOpts{
			Namespace: "posnet", Name: "block_interval_seconds", Help: "Time from one commit to the next.",
			Buckets: prometheus.ExponentialBuckets(0.001, 2, 18),
		}),
	}
}

// observeBlock counts a block and the time it took to write.
func (m *metrics) observeBlock(b *types.Block, cert *types.Certificate, now time.Time, took time.Duration) {
	m.blocks.Inc()
	m.records.Add(float64(b.VisibleRecords()))
	m.failedRounds.Add(float64(cert.Round))
	m.commitDuration.Observe(took.Seconds())
	if !m.lastCommit.IsZero() {
		m.blockInterval.Observe(now.Sub(m.lastCommit).Seconds())
	}
	m.lastCommit = now
}
