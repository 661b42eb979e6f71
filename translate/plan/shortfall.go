package plan

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// Shortfall is what a group would not get on the target, although the source has it: a whole topic, or records that
// replication has lost. No offset makes up for it. Replication lag is none. A plan without the source has only one kind:
// a share or streams group whose offsets were not saved.
type Shortfall struct {
	// Code is the one under which diagnose reports the same fault, so that one ignore entry serves both commands.
	Code  finding.Code `json:"code"`
	Group string       `json:"group"` // as on the source
	Topic string       `json:"topic"` // as on the source; empty if the group lacks all its offsets
	// Records is the least number of lost records. It is 0 if the group lacks the whole topic.
	Records int64 `json:"records,omitempty"`
	// OccurredMs is when the newest of them was lost (Unix ms), or 0 if that is unknown.
	OccurredMs int64 `json:"occurredMs,omitempty"`
	IsIgnored  bool  `json:"ignored,omitempty"`
}

// IsWholeTopic reports whether the group lacks the topic, and not just some of its records.
func (s Shortfall) IsWholeTopic() bool { return s.Code == codes.GroupTopicFilteredOut }

// IsWholeGroup reports whether the group gets no offsets at all.
func (s Shortfall) IsWholeGroup() bool { return s.Code == codes.GroupTypeNotTranslated }

// LaterLoss combines two values of OccurredMs. If one time is unknown, so is the later one.
func LaterLoss(a, b int64) int64 {
	if min(a, b) == 0 {
		return 0
	}
	return max(a, b)
}

// IgnoreList reports whether the operator has accepted a shortfall in a direction. The nil value accepts none.
type IgnoreList func(direction mm2.FlowID, s Shortfall) bool

func (l IgnoreList) Covers(direction mm2.FlowID, s Shortfall) bool {
	return l != nil && l(direction, s)
}

type Shortfalls []Shortfall

// Ignoring returns a copy in which those that the list covers are ignored too.
func (all Shortfalls) Ignoring(list IgnoreList, direction mm2.FlowID) Shortfalls {
	marked := slices.Clone(all)
	for i, s := range marked {
		marked[i].IsIgnored = s.IsIgnored || list.Covers(direction, s)
	}
	return marked
}

// Open returns those that are not ignored. While there is one, its group cannot start on the target without harm.
func (all Shortfalls) Open() Shortfalls {
	return lists.Filter(all, func(s Shortfall) bool { return !s.IsIgnored })
}

// ByKind returns the shortfalls in lists that have one cause and one fix each. None of them is empty.
func (all Shortfalls) ByKind() []Shortfalls {
	kinds := []Shortfalls{all.WholeGroups(), all.WholeTopics(), all.LostRecords()}
	return lists.Filter(kinds, func(alike Shortfalls) bool { return len(alike) > 0 })
}

func (all Shortfalls) WholeGroups() Shortfalls { return lists.Filter(all, Shortfall.IsWholeGroup) }

func (all Shortfalls) WholeTopics() Shortfalls { return lists.Filter(all, Shortfall.IsWholeTopic) }

func (all Shortfalls) LostRecords() Shortfalls {
	return lists.Filter(all, func(s Shortfall) bool { return !s.IsWholeTopic() && !s.IsWholeGroup() })
}

// Groups returns the sorted groups, each once.
func (all Shortfalls) Groups() []string {
	return sorted.Set(lists.Map(all, func(s Shortfall) string { return s.Group }))
}

// Topics returns the sorted topics, each once.
func (all Shortfalls) Topics() []string {
	return sorted.Set(lists.Map(all, func(s Shortfall) string { return s.Topic }))
}

// Shortfalls returns those of all groups, including UnsetGroups.
func (p *Plan) Shortfalls() Shortfalls {
	return slices.Concat(p.UnsetGroups, lists.FlatMap(p.Groups, func(g Group) []Shortfall { return g.Shortfalls }))
}

// MoveDirection leads from the cluster whose offsets are translated to the one on which they are set.
func (p *Plan) MoveDirection() mm2.FlowID {
	return mm2.FlowID{Source: p.From.Alias, Target: p.To.Alias}
}

// ReportsShortfall reports whether a plan's finding is about open shortfalls. Unlike other errors, it refuses no offset.
func ReportsShortfall(f *finding.Finding) bool {
	ofShortfalls := []finding.Slug{slugs.GroupTypeNotTranslated, slugs.GroupTopicFilteredOut, slugs.RecordsMissing}
	return f.Severity == finding.Error && slices.Contains(ofShortfalls, f.Slug)
}
