package operations

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

const (
	// maxSampledOffsetPartitions is about as many as the samples' budget can serve. Each further one would only cost requests.
	maxSampledOffsetPartitions = 48
	// proofBytes is how much a first attempt compares of the ranges that nothing speaks against. A doubt is elsewhere, but records
	// that look alike are found only that way.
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

// compareAll takes one kind of doubt at a time from all flows, since the partitions of one pass have equal shares.
func (r *DoubtReader) compareAll(ctx context.Context, s *session.Session, flows []*doubtfulFlow) (err error) {
	compare := func(a attempt, doubtsOf func(*doubtfulFlow) []finding.RecordDoubt) {
		for _, f := range flows {
			if doubts := doubtsOf(f); len(doubts) > 0 && err == nil {
				err = r.compare(ctx, s, f, doubts, a)
			}
		}
	}
	compare(firstAttempt, func(f *doubtfulFlow) []finding.RecordDoubt { return f.decisive })
	for kind := finding.DeficitAhead; kind > finding.NoRecordDoubt; kind-- {
		compare(sampleAttempt, func(f *doubtfulFlow) []finding.RecordDoubt { return f.takeSample(kind) })
	}
	compare(firstAttempt, func(f *doubtfulFlow) []finding.RecordDoubt { return f.escalated })
	compare(lastAttempt, func(f *doubtfulFlow) []finding.RecordDoubt { return f.retried })
	return err
}

// attempt says how much the offsets of one pass may read.
type attempt int

const (
	sampleAttempt attempt = iota // within the samples' budget
	firstAttempt                 // within the whole budget, and proofBytes
	lastAttempt                  // within the whole budget
)

// doubtfulFlow has the doubts of one flow, and the results so far.
type doubtfulFlow struct {
	*flow.Flow
	hasDoubts         bool
	decisive, sampled []finding.RecordDoubt // not read yet, the largest first
	// escalated needs more than a sample, and retried more than the first attempt.
	escalated, retried []finding.RecordDoubt
	results            map[comparisonKey]snapshot.RecordComparison
	// ledgers and records spare a later attempt what an earlier one has read.
	ledgers *fetch.Ledgers
	records *fetch.RecordStore
	stop    snapshot.GapReadStop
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
	isTaken := lists.SetOf(view.RecordComparisons, keyOfComparison)
	for _, d := range slices.Concat(r.offsets.lossesToRecount(view), doubts) {
		if d.Flow != view.Name() {
			continue
		}
		switch f.hasDoubts = true; {
		case isTaken[keyOfDoubt(d)], r.offsets.hasSettled(view, d):
		case d.Kind == finding.DecisiveDoubt:
			f.decisive, isTaken[keyOfDoubt(d)] = append(f.decisive, d), true
		default:
			f.sampled = append(f.sampled, d)
		}
	}
	slices.SortStableFunc(f.sampled, func(a, b finding.RecordDoubt) int { return cmp.Compare(b.Offsets, a.Offsets) })
	if r.IsForbidden {
		f.stop = snapshot.GapReadForbidden
	}
	return f
}

// takeSample chooses the partitions with the largest doubts of a kind. It returns all their doubts, and removes them from the flow.
func (f *doubtfulFlow) takeSample(kind finding.RecordDoubtKind) []finding.RecordDoubt {
	partitions := map[kafka.TopicPartition]bool{}
	for _, d := range f.sampled {
		if d.Kind == kind && len(partitions) < maxSampledOffsetPartitions {
			partitions[keyOfDoubt(d).TopicPartition] = true
		}
	}
	isTaken := func(d finding.RecordDoubt) bool { return partitions[keyOfDoubt(d).TopicPartition] }
	taken := lists.Filter(f.sampled, isTaken)
	f.sampled = slices.DeleteFunc(f.sampled, isTaken)
	return taken
}

func (r *DoubtReader) compare(ctx context.Context, s *session.Session, f *doubtfulFlow, doubts []finding.RecordDoubt, a attempt) (err error) {
	var pass doubtPass
	if a == sampleAttempt {
		pass.samples = &r.budget.offsetSamples
	}
	hasBudget := r.read(ctx, s, pass, func(ctx context.Context, o fetch.Options) (stats fetch.Stats) {
		stats, err = r.translate(ctx, s, f, doubts, a, o)
		return stats
	})
	switch {
	case hasBudget:
	case a == sampleAttempt:
		f.escalated = append(f.escalated, lists.Filter(doubts, isUnexplained)...)
	default:
		f.stop = cmp.Or(f.stop, snapshot.GapReadOverLimit)
	}
	return err
}

// isUnexplained reports whether a doubt is worth more than a sample, unless the sample explains it.
func isUnexplained(d finding.RecordDoubt) bool { return d.Kind >= finding.PassedSurplus }

func (r *DoubtReader) translate(
	ctx context.Context, s *session.Session, f *doubtfulFlow, doubts []finding.RecordDoubt, a attempt, o fetch.Options,
) (fetch.Stats, error) {
	byKey := map[comparisonKey]finding.RecordDoubt{}
	for _, d := range doubts {
		byKey[keyOfDoubt(d)] = d
	}
	// A topic's name has no character that a pattern would take for a wildcard.
	topics := sorted.Set(lists.Map(doubts, func(d finding.RecordDoubt) string { return d.Topic }))
	accepted := plan.Options{IgnoreTargetOnly: topicsIgnoredIn(r.Comparer.Files, f.Flow)}
	requests, err := r.Comparer.requestsOf(f.Model.Snap, f.Flow.Flow, topics, accepted)
	if errors.As(err, &planner.ClusterReadError{}) {
		return fetch.Stats{}, nil // the diagnosis already reports the cluster that could not be read
	}
	if err != nil {
		return fetch.Stats{}, withKind(err)
	}
	requests = slices.DeleteFunc(requests, func(x planner.TranslationRequest) bool { _, isWanted := byKey[keyOf(&x)]; return !isWanted })
	addStoredConsumption(ctx, s, r.Comparer.Files, f.Flow, requests)

	f.ledgers = cmp.Or(f.ledgers, r.Comparer.optionsFor(f.Name(), f.Dst).Ledgers, &fetch.Ledgers{})
	f.records = cmp.Or(f.records, &fetch.RecordStore{Now: time.Now})
	o.Ledgers, o.Records, o.CountedHoles = f.ledgers, f.records, countedHolesOf(f.Flow)
	if a != lastAttempt {
		o.ComparisonBytes = new(atomic.Int64)
		o.ComparisonBytes.Store(proofBytes)
	}
	answers, stats := translateOrExplain(ctx, s, requests, o)
	for i, result := range planner.ToRecordComparisons(requests, answers) {
		r.take(f, byKey[keyOf(&requests[i])], a, &answers[i], result)
	}
	return stats, nil
}

// take keeps a result that answers its doubt, or that shows a harm for certain. Any other leaves the verdict as the offsets have it.
// An exact offset is an answer even if the log below it was not all compared.
func (r *DoubtReader) take(
	f *doubtfulFlow, d finding.RecordDoubt, a attempt, answer *planner.TranslationResult, result snapshot.RecordComparison,
) {
	wasRead := answer.Failure == nil && answer.Target != nil
	leavesSurplus := answer.RecordMatch != nil && answer.RecordMatch.Safe.Grade().Assumptions&proof.AssumeSurplusIsRepeat != 0
	isAnswer := wasRead && !answer.OverBudget && (result.Exact || answer.UnreadBytes == 0) && !(leavesSurplus && a == sampleAttempt)
	if isAnswer || showsHarm(result) {
		f.results[keyOfDoubt(d)] = result
		r.offsets.keep(f.Flow, d, &result)
	} else if d.Kind != finding.DecisiveDoubt && answer.RecordMatch != nil {
		r.offsets.keep(f.Flow, d, nil)
	}
	mayShowHarm := result.TargetOnly != nil || showsHarm(result)
	switch {
	case isAnswer:
	case answer.Failure != nil:
		f.stop = stopOf(answer.Failure)
	case a == sampleAttempt && (mayShowHarm || isUnexplained(d)):
		f.escalated = append(f.escalated, d)
	case a == firstAttempt && (mayShowHarm || d.Kind >= finding.DeficitAhead):
		f.retried = append(f.retried, d)
	case a != sampleAttempt:
		f.stop = cmp.Or(f.stop, snapshot.GapReadOverLimit)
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
