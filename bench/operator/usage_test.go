package operator

import (
	"errors"
	"net/http"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"github.com/prometheus/procfs"
)

// usage is what the operator has used and done so far.
type usage struct {
	processor, peakMemory      float64 // seconds, bytes
	statusWrites, objectWrites float64
	reconciles                 float64
	seconds                    float64 // of the wall clock
	liveHeap, collections      float64 // bytes after the last garbage collection, and their number
}

// since returns the usage between two readings, with the peak of the later one.
func (u usage) since(before usage) usage {
	u.processor -= before.processor
	u.statusWrites -= before.statusWrites
	u.objectWrites -= before.objectWrites
	u.reconciles -= before.reconciles
	u.seconds -= before.seconds
	return u
}

func (u usage) cores() float64 { return u.processor / u.seconds }

// otherReconciles returns the number of reconciles that wrote no status. Each writes at most one.
func (u usage) otherReconciles() float64 { return max(0, u.reconciles-u.statusWrites) }

func (b *bench) readUsage() (u usage) {
	b.Helper()
	process, err := procfs.NewProc(b.operator.Process.Pid)
	b.check(err)
	stat, err := process.Stat()
	b.check(err)
	status, err := process.NewStatus()
	b.check(err)
	u.processor, u.peakMemory = stat.CPUTime(), float64(status.VmHWM)
	u.seconds = float64(time.Now().UnixMilli()) / 1000

	response, err := http.Get("http://" + b.metrics + "/metrics")
	b.check(err)
	defer response.Body.Close()
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(response.Body)
	b.check(err)
	u.statusWrites = sum(families["posnet_operator_status_writes_total"])
	u.objectWrites = sum(families["posnet_operator_object_writes_total"])
	live, cycles := families["go_gc_heap_live_bytes"], families["go_gc_duration_seconds"]
	if live != nil && cycles != nil { // an old baseline can lack them
		u.liveHeap = live.GetMetric()[0].GetGauge().GetValue()
		u.collections = float64(cycles.GetMetric()[0].GetSummary().GetSampleCount())
	}
	times := families["controller_runtime_reconcile_time_seconds"]
	if times == nil {
		b.check(errors.New("the operator has no metric of the time of its reconciles"))
	}
	for _, m := range times.GetMetric() {
		u.reconciles += float64(m.GetHistogram().GetSampleCount())
	}
	return u
}

func sum(f *dto.MetricFamily) (total float64) {
	for _, m := range f.GetMetric() {
		total += m.GetCounter().GetValue()
	}
	return total
}
