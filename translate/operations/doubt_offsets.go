package operations

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

const (
	// maxSampledOffsetPartitions is about as many as the samples' budget can serve. Each further one would only cost requests.
	maxSampledOffsetPartitions = 48
	// proofBytes is how much of the ranges that nothing speaks against a pass may compare. A doubt is elsewhere, but records that
	// look alike are found only that way.
	proofBytes = 512 << 10
)

// CompareOffsets ends a diagnosis. It translates the offsets in doubt, and adds the results to each flow's RecordComparisons,
// together with those of earlier diagnoses that still hold.
func (r *DoubtReader) CompareOffsets(ctx context.Context, s *session.Session, snap *snapshot.Snapshot, doubts []finding.RecordDoubt) error {
	r.budget.renewHourly(snap.TakenAt)
	defer r.budget.beginDiagnosis()
	if len(doubts) == 0 && len(r.offsets) == 0 {
		return nil
	}
	var flows []*doubtfulFlow
	for _, view := range flow.NewModel(snap).Flows {
		flows = append(flows, r.newDoubtfulFlow(view, doubts))
	}
	if !r.IsForbidden {
		if err := r.compareAll(ctx, s, flows); err != nil {
			return err
		}
	}
	for i, f := range flows {
		f.addTo(&snap.Flows[i], r.IsAskedFor)
	}
	r.offsets.forgetUnseen(snap.TakenAt)
	return ctx.Err()
}

func (r *DoubtReader) compareAll(ctx context.Context, s *session.Session, flows []*doubtfulFlow) error {
	for _, pass := range []doubtPass{{}, {samples: &r.budget.offsetSamples}, {}} { // the last is for the samples that have found a harm
		for _, f := range flows {
			if err := r.compare(ctx, s, f, pass); err != nil {
				return err
			}
		}
	}
	return nil
}

// doubtfulFlow has the doubts of one flow, and the results so far.
type doubtfulFlow struct {
	*flow.Flow
	hasDoubts         bool
	decisive, sampled []finding.RecordDoubt // not read yet, the most unusual first
	results           map[comparisonKey]snapshot.RecordComparison
	stop              snapshot.GapReadStop
}

func keyOfDoubt(d finding.RecordDoubt) comparisonKey {
	return comparisonKey{d.Group, kafka.TopicPartition{Topic: d.Topic, Partition: d.Partition}}
}

func keyOfComparison(c snapshot.RecordComparison) comparisonKey {
	return comparisonKey{c.Group, kafka.TopicPartition{Topic: c.Topic, Partition: c.Partition}}
}

// newDoubtfulFlow leaves out the doubts that --records or an earlier diagnosis has dealt with.
func (r *DoubtReader) newDoubtfulFlow(view *flow.Flow, doubts []finding.RecordDoubt) *doubtfulFlow {
	f := &doubtfulFlow{Flow: view, results: r.offsets.recall(view)}
	isCompared := lists.SetOf(view.RecordComparisons, keyOfComparison)
	for _, d := range doubts {
		if d.Flow != view.Name() {
			continue
		}
		switch f.hasDoubts = true; {
		case isCompared[keyOfDoubt(d)], r.offsets.hasSettled(view, d):
		case d.Kind == finding.DecisiveDoubt:
			f.decisive = append(f.decisive, d)
		default:
			f.sampled = append(f.sampled, d)
		}
	}
	slices.SortStableFunc(f.sampled, func(a, b finding.RecordDoubt) int {
		return cmp.Or(cmp.Compare(b.Kind, a.Kind), cmp.Compare(b.Offsets, a.Offsets))
	})
	if r.IsForbidden {
		f.stop = snapshot.GapReadForbidden
	}
	return f
}

// takeDoubts returns those for a pass, and removes them from the flow.
func (f *doubtfulFlow) takeDoubts(pass doubtPass) (taken []finding.RecordDoubt) {
	if pass.samples == nil {
		taken, f.decisive = f.decisive, nil
		return taken
	}
	// The most unusual kind gets a pass of its own, since the partitions of one pass have equal shares.
	partitions := map[kafka.TopicPartition]bool{}
	for _, d := range f.sampled {
		if d.Kind == f.sampled[0].Kind && len(partitions) < maxSampledOffsetPartitions {
			partitions[keyOfDoubt(d).TopicPartition] = true
		}
	}
	isTaken := func(d finding.RecordDoubt) bool { return partitions[keyOfDoubt(d).TopicPartition] }
	taken = lists.Filter(f.sampled, isTaken)
	f.sampled = slices.DeleteFunc(f.sampled, func(d finding.RecordDoubt) bool { return isTaken(d) || d.Kind == taken[0].Kind })
	return taken
}

func (r *DoubtReader) compare(ctx context.Context, s *session.Session, f *doubtfulFlow, pass doubtPass) (err error) {
	for doubts := f.takeDoubts(pass); len(doubts) > 0 && err == nil; doubts = f.takeDoubts(pass) {
		hasBudget := r.read(ctx, s, pass, func(ctx context.Context, o fetch.Options) (stats fetch.Stats) {
			stats, err = r.translate(ctx, s, f, doubts, o)
			return stats
		})
		if !hasBudget && pass.samples == nil {
			f.stop = cmp.Or(f.stop, snapshot.GapReadOverLimit)
		}
	}
	return err
}

func (r *DoubtReader) translate(
	ctx context.Context, s *session.Session, f *doubtfulFlow, doubts []finding.RecordDoubt, o fetch.Options,
) (fetch.Stats, error) {
	byKey := map[comparisonKey]finding.RecordDoubt{}
	for _, d := range doubts {
		byKey[keyOfDoubt(d)] = d
	}
	// A topic's name has no character that a pattern would take for a wildcard.
	topics := sorted.Set(lists.Map(doubts, func(d finding.RecordDoubt) string { return d.Topic }))
	requests, err := r.Comparer.requestsOf(f.Model.Snap, f.Flow.Flow, topics)
	if errors.As(err, &planner.ClusterReadError{}) {
		return fetch.Stats{}, nil // the diagnosis already reports the cluster that could not be read
	}
	if err != nil {
		return fetch.Stats{}, withKind(err)
	}
	requests = slices.DeleteFunc(requests, func(x planner.TranslationRequest) bool { _, isWanted := byKey[keyOf(&x)]; return !isWanted })

	o.Ledgers, o.CountedHoles = r.Comparer.optionsFor(f.Name(), f.Dst).Ledgers, countedHolesOf(f.Flow)
	o.ComparisonBytes = new(atomic.Int64)
	o.ComparisonBytes.Store(proofBytes)
	answers, stats := translateOrExplain(ctx, s, requests, o)
	for i, result := range planner.ToRecordComparisons(requests, answers) {
		r.take(f, byKey[keyOf(&requests[i])], &answers[i], result)
	}
	return stats, nil
}

// take keeps a result that is finished, or that shows a harm for certain. Any other leaves the verdict as the offsets have it.
func (r *DoubtReader) take(f *doubtfulFlow, d finding.RecordDoubt, answer *planner.TranslationResult, result snapshot.RecordComparison) {
	isDecisive, isFinished := d.Kind == finding.DecisiveDoubt, answer.Failure == nil && !answer.OverBudget && answer.Target != nil
	mayShowHarm := result.TargetOnly != nil || result.Absent.Total().Max > 0 && d.Kind == finding.DeficitAhead
	if isFinished || showsHarm(result) {
		f.results[keyOfDoubt(d)] = result
		r.offsets.keep(f.Flow, d, &result)
	} else if !isDecisive && answer.RecordMatch != nil {
		r.offsets.keep(f.Flow, d, nil)
	}
	switch {
	case isFinished:
	case answer.Failure != nil && (isDecisive || answer.Failure.Denied):
		f.stop = stopOf(answer.Failure)
	case isDecisive:
		f.stop = cmp.Or(f.stop, snapshot.GapReadOverLimit)
	case mayShowHarm || showsHarm(result):
		d.Kind = finding.DecisiveDoubt
		f.decisive = append(f.decisive, d)
	}
}

func showsHarm(c snapshot.RecordComparison) bool {
	return c.TargetOnly != nil && c.TargetOnly.MinSkipped > 0 || c.Absent.Total().Min > 0
}

func (f *doubtfulFlow) addTo(stored *snapshot.Flow, isAskedFor bool) {
	for _, c := range stored.RecordComparisons {
		delete(f.results, keyOfComparison(c))
	}
	for _, result := range f.results {
		stored.RecordComparisons = append(stored.RecordComparisons, result)
	}
	slices.SortStableFunc(stored.RecordComparisons, func(a, b snapshot.RecordComparison) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), keyOfComparison(a).Compare(keyOfComparison(b).TopicPartition))
	})
	if !isAskedFor && (f.hasDoubts || len(f.results) > 0) {
		stored.DoubtReading = &snapshot.DoubtReading{Stop: f.stop}
	}
}
