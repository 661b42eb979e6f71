package follow

import (
	"maps"
	"slices"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// ExactOffsets lets a diagnosis in the same process use a Follower's exact translations. It is safe for concurrent use.
type ExactOffsets struct {
	mu     sync.Mutex
	groups map[string]map[kafka.TopicPartition][]exactOffset // by source partition, newest first
}

// keptCommits covers the commits that a busy group makes while a diagnosis evaluates its snapshot.
const keptCommits = 3

type exactOffset struct {
	commit         int64
	safe           proof.Offset
	missing        int64
	holes          *loss.Holes
	source, target statefile.LogVersion
}

// ShareExactOffsets must be called before the first round.
func (f *Follower) ShareExactOffsets() *ExactOffsets {
	f.shared = &ExactOffsets{groups: map[string]map[kafka.TopicPartition][]exactOffset{}}
	return f.shared
}

// Find returns the translation of the request's very commit in these versions of the logs, or nil.
func (e *ExactOffsets) Find(x *planner.TranslationRequest, source, target statefile.LogVersion) *planner.TranslationResult {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, known := range e.groups[x.Group][x.From.TopicPartition] {
		hasSameLogs := source.IsKnown() && target.IsKnown() && known.source == source && known.target == target
		if at := known.safe.Value(); hasSameLogs && known.commit == x.Offset {
			found := search.Translation{Offset: at, Low: at, High: at, Verdict: search.Exact, Safe: known.safe, Missing: known.missing}
			return &planner.TranslationResult{RecordMatch: &found, Holes: known.holes}
		}
	}
	return nil
}

// publishExactOffsets takes the groups that this round has translated. A partition that is no longer exact loses its
// earlier translations too, since what was found there may refute them.
func (f *Follower) publishExactOffsets(due []*group) {
	e := f.shared
	if e == nil {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	maps.DeleteFunc(e.groups, func(id string, _ map[kafka.TopicPartition][]exactOffset) bool { return f.groups[id] == nil })
	for _, g := range due {
		partitions := make(map[kafka.TopicPartition][]exactOffset, len(g.translations))
		for i := range g.translations {
			t := &g.translations[i]
			if newest, isExact := t.asExactOffset(); isExact {
				earlier := slices.DeleteFunc(e.groups[g.id][t.from()], func(o exactOffset) bool { return o.commit >= newest.commit })
				partitions[t.from()] = slices.Insert(earlier[:min(len(earlier), keptCommits-1)], 0, newest)
			}
		}
		e.groups[g.id] = partitions
	}
}

// asExactOffset fails if there is more to say about the translation than an exactOffset holds.
func (t *translation) asExactOffset() (_ exactOffset, isExact bool) {
	safe := t.safe.Assuming(t.Assumptions)
	hasItsEvidence := safe.Value() == t.Target && safe.Grade().Level == t.Level
	hasCaveat := t.isSuspect || t.Harm.Doubt != "" || t.Obstacle != "" || t.endedEpoch != nil
	return exactOffset{
		commit:  t.Offset,
		safe:    safe,
		missing: t.Harm.Missing,
		holes:   t.holes,
		source:  statefile.LogVersion{TopicID: t.TopicID, Epoch: t.sourceEpoch},
		target:  statefile.LogVersion{TopicID: t.TargetTopicID, Epoch: t.targetEpoch},
	}, t.isCurrent && t.Entry.IsExact() && hasItsEvidence && !hasCaveat
}
