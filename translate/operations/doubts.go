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

// A healthy estate has doubts too: markers, compaction, restarts and groups that lag. Those are only sampled. The rest of the
// budget is for the doubts that a verdict depends on, and for the samples that have found a harm.
const (
	doubtBytesPerHour = 64 << 20
	doubtTime         = 10 * time.Second // for each diagnosis

	// sampleBytes is for the gaps of one diagnosis, and again for its offsets.
	sampleBytes        = 3 << 19
	sampleBytesPerHour = 8 << 20
	// gapSampleTime is for each diagnosis. It leaves time for the offsets, which come later.
	gapSampleTime = 4 * time.Second
)

// doubtBudget has what is left. A run that is shorter than an hour thus has one budget, also with --wait.
type doubtBudget struct {
	renewedAtMs               int64
	all                       allowance
	gapSamples, offsetSamples allowance
	// askedFor has what a diagnosis has used of the budget of --records.
	askedFor fetch.ReadBudget
}

// allowance is what is left of one part of the budget.
type allowance struct {
	ofHour, ofDiagnosis int64 // bytes
	time                time.Duration
}

func (a *allowance) limit(b fetch.ReadBudget) fetch.ReadBudget {
	return fetch.ReadBudget{Bytes: min(b.Bytes, a.ofHour, a.ofDiagnosis), Time: min(b.Time, a.time)}
}

func (a *allowance) charge(used fetch.ReadBudget) {
	a.ofHour, a.ofDiagnosis, a.time = a.ofHour-used.Bytes, a.ofDiagnosis-used.Bytes, a.time-used.Time
}

func (b *doubtBudget) renewHourly(nowMs int64) {
	if b.renewedAtMs != 0 && nowMs-b.renewedAtMs < time.Hour.Milliseconds() {
		return
	}
	b.renewedAtMs = nowMs
	b.all.ofHour, b.gapSamples.ofHour, b.offsetSamples.ofHour = doubtBytesPerHour, sampleBytesPerHour, sampleBytesPerHour
	b.beginDiagnosis()
}

func (b *doubtBudget) beginDiagnosis() {
	b.all.ofDiagnosis, b.all.time = doubtBytesPerHour, doubtTime
	b.gapSamples.ofDiagnosis, b.gapSamples.time = sampleBytes, gapSampleTime
	b.offsetSamples.ofDiagnosis, b.offsetSamples.time = sampleBytes, doubtTime
	b.askedFor = fetch.ReadBudget{}
}

// doubtPass is one call of the reader.
type doubtPass struct {
	samples *allowance // nil for decisive doubts
	// maxBytes and maxTime are 0 for all that is left.
	maxBytes int64
	maxTime  time.Duration
}

type fetchFunc func(context.Context, fetch.Options) fetch.Stats

// read calls fetchWith within what the budget has left for a pass, and charges it. It reports false if nothing is left.
func (r *DoubtReader) read(ctx context.Context, s *session.Session, pass doubtPass, fetchWith fetchFunc) bool {
	ctx, cancel := s.ContextWithDeadline(ctx)
	defer cancel()
	if r.IsAskedFor && pass.samples == nil {
		return r.readAsAsked(ctx, s, fetchWith)
	}
	limit := r.budget.all.limit(fetch.ReadBudget{Bytes: cmp.Or(pass.maxBytes, doubtBytesPerHour), Time: cmp.Or(pass.maxTime, doubtTime)})
	if pass.samples != nil {
		limit = pass.samples.limit(limit)
	}
	if limit.Bytes < fetch.SingleRecordBytes || limit.Time <= 0 || ctx.Err() != nil {
		return false
	}
	o := fetch.Options{CompareRecords: true, Budget: limit, PageBytes: fetch.SingleRecordBytes, Unasked: &r.unasked}
	used := measure(ctx, o, fetchWith)
	if r.budget.all.charge(used); pass.samples != nil {
		pass.samples.charge(used)
	}
	return true
}

// readAsAsked lets all passes of a diagnosis share --read-budget, in which a limit of 0 is none.
func (r *DoubtReader) readAsAsked(ctx context.Context, s *session.Session, fetchWith fetchFunc) bool {
	limit, spent := r.Comparer.Budget, &r.budget.askedFor
	if limit.Bytes > 0 && spent.Bytes >= limit.Bytes || limit.Time > 0 && spent.Time >= limit.Time {
		return false
	}
	limit.Bytes, limit.Time = max(0, limit.Bytes-spent.Bytes), max(0, limit.Time-spent.Time)
	used := measure(ctx, fetch.Options{CompareRecords: true, Budget: limit, Progress: s.Progress}, fetchWith)
	spent.Bytes, spent.Time = spent.Bytes+used.Bytes, spent.Time+used.Time
	return true
}

// measure returns the bytes and the time that a call has used.
func measure(ctx context.Context, o fetch.Options, fetchWith fetchFunc) (used fetch.ReadBudget) {
	begun := time.Now()
	for _, ofCluster := range fetchWith(ctx, o).UsageByCluster {
		used.Bytes += ofCluster.Bytes
	}
	used.Time = time.Since(begun)
	return used
}
