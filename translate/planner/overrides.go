package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// OffsetsFileLineError is an error in one line of a --from-file offsets file. The caller adds the file name.
type OffsetsFileLineError struct {
	Line  int
	Cause string
}

func (e *OffsetsFileLineError) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Cause) }

// addOverrides adds the target offsets from --from-file. The groups' source offsets are translated too, to count skips and duplicates.
func (p *drafter) addOverrides() error {
	groups := map[string]*groupDraft{}
	seen, origins := map[rowKey]int{}, map[string]string{}
	sourceName := func(m map[string]string, name string) (string, bool) {
		for from, to := range m {
			if to == name {
				return from, true
			}
		}
		return name, false
	}
	for i := range p.sel.Overrides {
		x := &p.sel.Overrides[i]
		k := rowKey{x.Group, x.Topic, x.Partition}
		if before := seen[k]; before > 0 {
			return &OffsetsFileLineError{x.Line, fmt.Sprintf("group %s, %s-%d already appears in line %d: keep only one", x.Group, x.Topic, x.Partition, before)}
		}
		seen[k] = x.Line
		if len(p.sel.Groups) > 0 && !p.isGroupNamed(x.Group) {
			p.exclude("rows of the file not selected by --group", x.Group)
			continue
		}
		id, _ := sourceName(p.sel.GroupMap, x.Group)
		group := groups[x.Group]
		if group == nil {
			if p.hasStraySpaces(id, x.Group) {
				return &OffsetsFileLineError{x.Line, fmt.Sprintf("group %q has spaces around its id and is not known on either cluster: "+
					"remove the spaces, or confirm the id with --group", x.Group)}
			}
			kind := p.groupTypeFor(id, x.Group)
			group = p.newGroup(id, kind)
			if group.group.TargetGroup != x.Group {
				group = p.newGroup(x.Group, kind)
			}
			groups[x.Group] = group
			p.draft.groups = append(p.draft.groups, group)
		}
		topic, ok := origins[x.Topic]
		if !ok {
			if topic, ok = sourceName(p.sel.TopicMap, x.Topic); !ok {
				topic = p.sourceTopicOf(x.Topic)
			}
			origins[x.Topic] = topic
		}
		var from *plan.CommittedOffset
		if o, st := p.from.CommittedOffset(id, topic, x.Partition).Get(); st == snapshot.Known && o.Offset >= 0 {
			from = &plan.CommittedOffset{Offset: o.Offset, LeaderEpoch: o.LeaderEpoch, Metadata: o.Metadata}
		}
		p.addOverrideRow(group, topic, x, from)
	}
	if len(groups) == 0 {
		return fmt.Errorf("no row of the file matches --group (the first row is for group %s): correct --group, or omit it", p.sel.Overrides[0].Group)
	}
	p.unpaired = nil // offsets from --from-file need no topic pairing, so do not report unpaired topics
	p.draft.scope.TotalGroups = len(groups)
	p.draft.scope.Rule = "only the rows of the offsets file"
	return nil
}

// hasStraySpaces reports whether spaces around a group id would create a new group. Kafka allows them, so an existing or named group keeps them.
func (p *drafter) hasStraySpaces(id, targetID string) bool {
	isKnown := p.from.Group(id) != nil || p.to.Group(targetID) != nil || slices.Contains(p.sel.Groups, targetID)
	return !isKnown && strings.TrimSpace(targetID) != targetID
}

// groupTypeFor returns the type of a group whose offsets the user supplies. A group that is on neither cluster is classic.
func (p *drafter) groupTypeFor(id, targetID string) string {
	kind := kafka.TypeClassic
	if g := cmp.Or(p.from.Group(id), p.to.Group(targetID)); g != nil {
		kind, _ = g.EffectiveType()
	}
	return string(kind)
}

// sourceTopicOf returns the source topic that maps to a target topic, or the same name if none does.
func (p *drafter) sourceTopicOf(topic string) string {
	for _, original := range slices.Sorted(maps.Keys(p.sel.TargetCandidates)) {
		if slices.ContainsFunc(p.sel.TargetCandidates[original], func(c SampledTargetTopic) bool { return c.Topic == topic && c.IsReplica() }) {
			return original
		}
	}
	if !p.sel.Reverse {
		if up, ok := p.flow.SourceTopicOf(topic); ok {
			return up
		}
		return topic
	}
	if p.reverseFlow != nil {
		if up, ok := p.reverseFlow.SourceTopicOf(topic); ok {
			return up
		}
	}
	name, _ := p.flow.GuessTargetTopic(topic)
	return name
}

func (p *drafter) addOverrideRow(g *groupDraft, topic string, x *plan.OffsetOverride, from *plan.CommittedOffset) {
	offset := x.Offset
	n := len(g.rows)
	w := p.addRow(g, topic, x.Partition, from, plan.FromCommit, 0)
	leads := w != nil && w.refusal == nil && w.row.TargetTopic == x.Topic
	if leads {
		w.override = &offset
		return
	}
	// No source partition maps to this target partition, so there is no translation to compare the given offset with.
	g.rows = g.rows[:n]
	c := p.mappingFor(route{target: x.Topic}, topic, x.Partition)
	w = &rowDraft{
		lookupIndex:      0,
		partitionMapping: c,
		owner:            g,
		override:         &offset,
		row: g.storeRow(plan.Row{
			Topic:             topic,
			TargetTopic:       x.Topic,
			Partition:         x.Partition,
			TargetTopicID:     c.targetTopicID,
			SourceOrigin:      plan.FromFile,
			CommitEpoch:       kafka.NoLeaderEpoch,
			SourceEnd:         -1,
			TargetLogStart:    -1,
			TargetLastStable:  -1,
			TargetLogEnd:      -1,
			NoMM2OffsetReason: "no flow replicates to this topic",
		}),
	}
	w.checkpoint = p.checkpointOf(g.group.TargetGroup, x.Topic, x.Partition)
	g.rows = append(g.rows, w)
	switch at, st := w.target.Get(); st {
	case snapshot.Unknown:
		w.lookupIndex, w.refusal = -1, refusalForUnknown(codes.Untranslatable, fmt.Sprintf("line %d: whether %s-%d exists on %s", x.Line, x.Topic, x.Partition, p.to.Alias), w.target.Reason())
	case snapshot.Absent:
		w.lookupIndex, w.refusal = -1, &plan.Refusal{
			Code:   codes.Untranslatable,
			Reason: fmt.Sprintf("line %d: there is no %s-%d on %s", x.Line, x.Topic, x.Partition, p.to.Alias),
			Fix:    "the file must use the topic names on " + p.to.Alias + ": correct it, or use --topic-map",
		}
	default:
		w.row.TargetLogStart, w.row.TargetLogEnd = at.Start.ValueOr(-1), at.End.ValueOr(-1)
		w.row.TargetLastStable = at.LastStable.ValueOr(w.row.TargetLogEnd)
		p.setCurrentOffset(g, w)
	}
}
