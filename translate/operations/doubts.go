package operations

import (
	"cmp"
	"context"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
)

// DoubtReader reads records for a diagnosis where the offsets leave a doubt, with the reader of translate, and only in the
// partitions concerned. It serves all snapshots of one process, one at a time. They share its budget, and what it has settled.
type DoubtReader struct {
	// Comparer makes the requests. It has the ledgers of the state files, and the history.
	Comparer *RecordComparer
	// IsForbidden is set by --records=false, and IsAskedFor by --records. The budget is then that of Comparer.
	IsForbidden, IsAskedFor bool

	budget     doubtBudget
	unasked    fetch.Unasked
	gaps       gapMemory
	offsets    offsetMemory
	hasBrowsed bool // it has looked for a few lost records among markers
}

// doubtPageBytes is the size of a partition's first fetch. It has room for one batch of a producer with the default batch.size.
const doubtPageBytes = 17 << 10

// A healthy estate has doubts too: markers, compaction, restarts and groups that lag. Those are only sampled. The rest of the
// budget is for the doubts that a verdict depends on, and for the samples that have found a harm.
const (
	doubtBytesPerHour = 64 << 20
	doubtTime         = 10 * time.Second // for each diagnosis

	// sampleBytes is for the gaps of one diagnosis, and again for its offsets.
	sampleBytes        = 3 << 19
	sampleBytesPerHour = 8 << 20
	// gapSampleTime leaves time for the offsets, which come later.
	gapSampleTime = 2 * time.Second
)

// doubtBudget has what is left. A run that is shorter than an hour thus has one budget, also with --wait.
type doubtBudget struct {
	renewedAtMs               int64
	bytes                     int64
	time                      time.Duration
	gapSamples, offsetSamples sampleBudget
}

type sampleBudget struct{ ofHour, ofDiagnosis int64 }

func (b *sampleBudget) left() int64 { return min(b.ofHour, b.ofDiagnosis) }

func (b *doubtBudget) renewHourly(nowMs int64) {
	if b.renewedAtMs != 0 && nowMs-b.renewedAtMs < time.Hour.Milliseconds() {
		return
	}
	b.renewedAtMs, b.bytes = nowMs, doubtBytesPerHour
	b.gapSamples.ofHour, b.offsetSamples.ofHour = sampleBytesPerHour, sampleBytesPerHour
	b.beginDiagnosis()
}

func (b *doubtBudget) beginDiagnosis() {
	b.time, b.gapSamples.ofDiagnosis, b.offsetSamples.ofDiagnosis = doubtTime, sampleBytes, sampleBytes
}

// doubtPass is one call of the reader.
type doubtPass struct {
	samples  *sampleBudget // nil for decisive doubts
	maxBytes int64         // of the samples' budget; 0 for all that is left
	maxTime  time.Duration // 0 for all that is left
}

// read calls fetchWith within what the budget has left for a pass, and charges it. It reports false if nothing is left.
func (r *DoubtReader) read(
	ctx context.Context, s *session.Session, pass doubtPass, fetchWith func(context.Context, fetch.Options) fetch.Stats,
) bool {
	reading, cancel := s.ContextWithDeadline(ctx)
	defer cancel()
	if r.IsAskedFor && pass.samples == nil {
		fetchWith(reading, fetch.Options{CompareRecords: true, Budget: r.Comparer.Budget, Progress: s.Progress})
		return true
	}
	limit := fetch.ReadBudget{Bytes: r.budget.bytes, Time: r.budget.time}
	if pass.samples != nil {
		limit.Bytes = min(limit.Bytes, pass.samples.left(), cmp.Or(pass.maxBytes, limit.Bytes))
	}
	limit.Time = min(limit.Time, cmp.Or(pass.maxTime, limit.Time))
	if limit.Bytes < doubtPageBytes || limit.Time <= 0 || reading.Err() != nil {
		return false
	}
	begun := time.Now()
	stats := fetchWith(reading, fetch.Options{CompareRecords: true, Budget: limit, PageBytes: doubtPageBytes, Unasked: &r.unasked})
	r.budget.time -= time.Since(begun)
	for _, used := range stats.UsageByCluster {
		r.budget.bytes -= used.Bytes
		if pass.samples != nil {
			pass.samples.ofHour, pass.samples.ofDiagnosis = pass.samples.ofHour-used.Bytes, pass.samples.ofDiagnosis-used.Bytes
		}
	}
	return true
}
