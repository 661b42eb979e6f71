package operations

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// RecordComparer compares records for a diagnosis.
type RecordComparer struct {
	Budget fetch.ReadBudget // for each flow
	// Files may have ledgers, once AddStoredProofs has read them.
	Files []*ProofFile
	// IsRepeated spreads the reading of long logs over the diagnoses of watch, and reuses results that still hold.
	IsRepeated bool
	// IsWanted, unless nil, selects the groups for which a repeated diagnosis reads records.
	IsWanted func(flow, group string) bool
	// Followed, unless nil, returns what this process has translated in a flow, or nil if it does not follow that.
	Followed func(ctx context.Context, flow string) *follow.Shared
	// ConsumedOnTarget may be nil.
	ConsumedOnTarget ConsumedOnTarget

	ledgers map[string]*fetch.Ledgers // by flow
	kept    map[string]*keptComparisons
	records *fetch.RecordStore
}

// repeatedComparisonBytes is how much each repeated diagnosis reads of ranges that nothing speaks against.
const repeatedComparisonBytes = 32 << 20

func (c *RecordComparer) optionsFor(name string, target *flow.Cluster) fetch.Options {
	o := fetch.Options{CompareRecords: true, Budget: c.Budget, KeepsProgress: c.IsRepeated}
	if !c.IsRepeated && len(c.Files) == 0 {
		return o
	}
	if c.ledgers == nil {
		c.ledgers = map[string]*fetch.Ledgers{}
	}
	if c.ledgers[name] == nil {
		c.ledgers[name] = &fetch.Ledgers{}
		isOfOtherTarget := func(l statefile.Ledger) bool { return l.Target.TopicID != target.TopicID(l.TargetTopic) }
		for _, file := range c.Files {
			c.ledgers[name].Restore(slices.DeleteFunc(slices.Clone(file.ledgers), isOfOtherTarget))
		}
	}
	o.Ledgers = c.ledgers[name]
	o.Ledgers.Retain(func(topic string) bool { return target.TopicID(topic) != "" })
	if c.IsRepeated {
		c.records = cmp.Or(c.records, &fetch.RecordStore{Now: time.Now})
		o.Records = c.records
		o.ComparisonBytes = new(atomic.Int64)
		o.ComparisonBytes.Store(repeatedComparisonBytes)
	}
	return o
}

// AddComparisons translates the committed offsets in snap by comparing records, and stores the results in each flow's RecordComparisons.
// The diagnose command can then count skipped records and duplicates exactly.
func (c *RecordComparer) AddComparisons(ctx context.Context, s *session.Session, snap *snapshot.Snapshot) error {
	reading, cancel := s.ContextWithDeadline(ctx)
	defer cancel()
	for i, view := range flow.NewModel(snap).Flows {
		f := &snap.Flows[i]
		positions, err := c.requestsOf(snap, f, snap.Scope.Topics, plan.Options{})
		if errors.As(err, &planner.ClusterReadError{}) {
			continue // the diagnosis already reports the cluster that could not be read
		}
		if err != nil {
			return withKind(err)
		}
		o := c.optionsFor(f.Name(), flow.ClusterByAlias(snap, f.Target))
		o.Progress, o.CountedHoles = s.Progress, countedHolesOf(view)
		if c.IsRepeated {
			f.RecordComparisons = c.nextComparison(reading, s, view, o).run(positions)
		} else {
			answers, _ := translateOrExplain(reading, s, positions, o)
			f.RecordComparisons = planner.ToRecordComparisons(positions, answers)
		}
	}
	return ctx.Err()
}

// requestsOf returns the offsets of the selected groups in the topics that the patterns match.
func (c *RecordComparer) requestsOf(
	snap *snapshot.Snapshot, f *snapshot.Flow, topics []string, o plan.Options,
) ([]planner.TranslationRequest, error) {
	wants, err := planner.NewDraft(snap, planner.Selection{
		Flow:    f.Name(),
		Groups:  snap.Scope.Groups,
		Topics:  topics,
		Options: o,

		TranslatesReturnedTopics: true,
		ConsumedOnTarget:         c.ConsumedOnTarget.along(mm2.FlowID{Source: f.Source, Target: f.Target}),
	})
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(wants.OffsetsToTranslate(), func(x planner.TranslationRequest) bool { return !x.HasSource() }), nil
}

// countedHolesOf keeps a comparison from counting again what the snapshot has.
func countedHolesOf(f *flow.Flow) func(planner.ClusterPartition) []loss.Hole {
	return func(source planner.ClusterPartition) []loss.Hole {
		place := func(read *snapshot.GapRead) (string, int32) { return read.Topic, read.Partition }
		if read := flow.FindPartition(f.GapReads, source.Topic, source.Partition, place); read != nil {
			return read.Holes
		}
		return nil
	}
}

func (c *RecordComparer) nextComparison(ctx context.Context, s *session.Session, f *flow.Flow, o fetch.Options) repeatedComparison {
	name := f.Name()
	if c.kept == nil {
		c.kept = map[string]*keptComparisons{}
	}
	c.kept[name] = cmp.Or(c.kept[name], &keptComparisons{contradicted: map[kafka.TopicPartition]bool{}})
	next := repeatedComparison{
		keptComparisons: c.kept[name],
		flow:            f,
		isWanted:        func(group string) bool { return c.IsWanted == nil || c.IsWanted(name, group) },
	}
	if c.Followed != nil {
		next.followed = c.Followed(ctx, name)
	}
	next.translate = func(requests []planner.TranslationRequest) ([]planner.TranslationResult, []kafka.TopicPartition) {
		answers, _ := translateOrExplain(ctx, s, requests, next.withFollowersReading(o))
		return answers, o.Ledgers.TakeContradicted()
	}
	return next
}

// withFollowersReading leaves the comparison of long ranges to the follower, if there is one, and uses what that has read.
func (c repeatedComparison) withFollowersReading(o fetch.Options) fetch.Options {
	if c.followed == nil {
		return o
	}
	hasOwnEvidence := func(l statefile.Ledger) bool {
		return c.contradicted[kafka.TopicPartition{Topic: l.Topic, Partition: l.Partition}]
	}
	o.Ledgers.Restore(slices.DeleteFunc(c.followed.Ledgers.Export(), hasOwnEvidence))
	o.Records, o.ComparisonBytes = c.followed.Records, new(atomic.Int64)
	o.Budget.HeldBack = follow.MaxHeldBack
	return o
}

// translateOrExplain puts an error into each result, so that the diagnosis goes on without the records.
func translateOrExplain(
	ctx context.Context, s *session.Session, requests []planner.TranslationRequest, o fetch.Options,
) ([]planner.TranslationResult, fetch.Stats) {
	answers, stats, err := fetch.TranslateOffsets(ctx, ClustersForFetch(s), requests, o)
	if err != nil {
		answers = make([]planner.TranslationResult, len(requests))
		for n := range answers {
			answers[n].Reason = err.Error()
		}
	}
	return answers, stats
}

func ClustersForFetch(s *session.Session) []fetch.Cluster {
	var out []fetch.Cluster
	for _, c := range s.Request.Clusters {
		out = append(out, fetch.Cluster{Alias: c.Alias, Client: c.Client, InternalTopics: s.Request.InternalTopics.Records})
	}
	return out
}
