package follow

import (
	"maps"
	"slices"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// Shared lets a diagnosis in the same process use what a Follower has translated and read. It is safe for concurrent use.
type Shared struct {
	// Records may be added to. Ledgers must only be exported, since the Follower has to see each contradiction itself.
	Records *fetch.RecordStore
	Ledgers *fetch.Ledgers

	mu     sync.Mutex
	groups map[string]map[kafka.TopicPartition][]sharedTranslation // by source partition, newest first
}

// keptCommits covers the commits that a busy group makes while a diagnosis evaluates its snapshot.
const keptCommits = 3

type sharedTranslation struct {
	commit         int64
	safe           proof.Offset
	missing        int64
	inexact        *search.Translation // nil if it is exact
	holes          *loss.Holes
	source, target statefile.LogVersion
}

// Share must be called before the first round.
func (f *Follower) Share() *Shared {
	f.shared = &Shared{
		Records: f.config.FetchOptions.Records,
		Ledgers: f.ledgers,
		groups:  map[string]map[kafka.TopicPartition][]sharedTranslation{},
	}
	return f.shared
}

// Find returns the translation of the request's commit in these versions of the logs, or nil. A commit that came and went
// between two rounds gets that of the one before, as a lower bound.
func (s *Shared) Find(x *planner.TranslationRequest, source, target statefile.LogVersion) *planner.TranslationResult {
	s.mu.Lock()
	defer s.mu.Unlock()
	for age, known := range s.groups[x.Group][x.From.TopicPartition] {
		hasSameLogs := source.IsKnown() && target.IsKnown() && known.source == source && known.target == target
		switch isReplaced := age > 0; {
		case !hasSameLogs:
			return nil
		case known.commit == x.Offset:
			return &planner.TranslationResult{RecordMatch: known.translation(), Holes: known.holes}
		case known.commit < x.Offset && isReplaced:
			return &planner.TranslationResult{RecordMatch: known.asBoundFor(x.Offset), Holes: known.holes}
		case known.commit < x.Offset:
			return nil
		}
	}
	return nil
}

func (t sharedTranslation) translation() *search.Translation {
	at := t.safe.Value()
	found := search.Translation{Low: at, High: at, Verdict: search.Exact}
	if t.inexact != nil {
		found = *t.inexact
	}
	found.Offset, found.Safe, found.Missing = at, t.safe, t.missing
	return &found
}

// asBoundFor returns the translation as a lower bound for a later commit.
func (t sharedTranslation) asBoundFor(commit int64) *search.Translation {
	bound := t.translation()
	if bound.Verdict != search.AtOffsetSync {
		bound.Verdict = search.Ambiguous
	}
	bound.Safe, bound.High = bound.Safe.AsLowerBound(), bound.High+bound.Unreplicated+commit-t.commit
	bound.Reason = "the translation of the previous commit, while the group is busy"
	return bound
}

// publish takes the groups that this round has translated. A partition with a caveat or a loss keeps no earlier
// translations, since what was found there may refute them.
func (s *Shared) publish(due []*group, all map[string]*group) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.groups, func(id string, _ map[kafka.TopicPartition][]sharedTranslation) bool { return all[id] == nil })
	for _, g := range due {
		partitions := make(map[kafka.TopicPartition][]sharedTranslation, len(g.translations))
		for i := range g.translations {
			t := &g.translations[i]
			newest, isComplete := t.asShared()
			if !isComplete {
				continue
			}
			earlier := slices.DeleteFunc(s.groups[g.id][t.from()], func(o sharedTranslation) bool {
				return o.commit >= newest.commit || o.safe.Value() > newest.safe.Value() || o.missing+newest.missing > 0
			})
			partitions[t.from()] = slices.Insert(earlier[:min(len(earlier), keptCommits-1)], 0, newest)
		}
		s.groups[g.id] = partitions
	}
}

// asShared fails if there is more to say about the translation than a sharedTranslation holds.
func (t *translation) asShared() (_ sharedTranslation, isComplete bool) {
	safe := t.safe.Assuming(t.Assumptions)
	hasItsEvidence := safe.Value() == t.Target && safe.Grade().Level == t.Level
	hasCaveat := t.isSuspect || t.Harm.Doubt != "" || t.Obstacle != "" || t.endedEpoch != nil
	isLocated := t.Entry.IsExact() || t.inexact != nil && t.inexact.Verdict != search.Unverified && t.Harm.DeletedOnTarget == 0
	return sharedTranslation{
		commit:  t.Offset,
		safe:    safe,
		missing: t.Harm.Missing,
		inexact: t.inexact,
		holes:   t.holes,
		source:  statefile.LogVersion{TopicID: t.TopicID, Epoch: t.searchedInEpoch},
		target:  statefile.LogVersion{TopicID: t.TargetTopicID, Epoch: t.targetEpoch},
	}, t.isCurrent && isLocated && hasItsEvidence && !hasCaveat
}
