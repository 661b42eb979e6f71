package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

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

// These problems are lines of an offsets file whose partition does not exist on the target, or may not.
type (
	noPartitionForLine      struct{ line *plan.OffsetOverride }
	unknownPartitionForLine struct {
		line   *plan.OffsetOverride
		reason *snapshot.UnknownReason
	}
)

func (u unknownPartitionForLine) cause() *snapshot.UnknownReason { return u.reason }

// offsetsFileReader adds the lines of an offsets file to a draft. The file names groups and topics as they are called
// on the target, and the maps are keyed by those names.
type offsetsFileReader struct {
	*drafter
	lineNumbers  map[rowKey]int
	groups       map[string]*groupDraft
	sourceTopics map[string]string
}

// addOverrides adds the target offsets from --from-file. The groups' source offsets are translated too, to count skipped
// records and duplicates.
func (p *drafter) addOverrides() error {
	file := offsetsFileReader{p, map[rowKey]int{}, map[string]*groupDraft{}, map[string]string{}}
	for i := range p.sel.Overrides {
		if err := file.addLine(&p.sel.Overrides[i]); err != nil {
			return err
		}
	}
	if len(file.groups) == 0 {
		return p.noSelectedLineError()
	}

	p.unpaired = nil // the file's offsets need no pairing of topics
	p.draft.scope.TotalGroups = len(file.groups)
	p.draft.scope.Rule = scopeOfOffsetsFile
	return nil
}

// addLine adds one line's offset to its group, and creates the group on first use. It fails if an earlier line has the
// same group and partition, or if the group id has stray spaces.
func (f offsetsFileReader) addLine(line *plan.OffsetOverride) error {
	key := rowKey{line.Group, line.Topic, line.Partition}
	if earlier := f.lineNumbers[key]; earlier > 0 {
		return repeatedLineError(line, earlier)
	}
	f.lineNumbers[key] = line.Line

	if !f.isGroupSelected(line.Group) {
		f.exclude(unselectedLine, line.Group)
		return nil
	}

	id := cmp.Or(keyMappedTo(f.sel.GroupMap, line.Group), line.Group)
	if f.groups[line.Group] == nil {
		if f.hasStraySpaces(id, line.Group) {
			return straySpacesError(line)
		}
		f.groups[line.Group] = f.newGroup(id, f.groupTypeFor(id, line.Group))
		f.draft.groups = append(f.draft.groups, f.groups[line.Group])
	}
	f.addOverrideRow(f.groups[line.Group], f.sourceOffsetFor(id, line), line)
	return nil
}

// sourceOffsetFor returns the source partition that corresponds to a line, with the group's commit if it has one.
func (f offsetsFileReader) sourceOffsetFor(group string, line *plan.OffsetOverride) sourceOffset {
	if _, isKnown := f.sourceTopics[line.Topic]; !isKnown {
		f.sourceTopics[line.Topic] = cmp.Or(keyMappedTo(f.sel.TopicMap, line.Topic), f.sourceTopicOf(line.Topic))
	}
	from := sourceOffset{topic: f.sourceTopics[line.Topic], partition: line.Partition, origin: plan.FromCommit}
	if o, isKnown := f.from.CommittedOffset(group, from.topic, from.partition).Value(); isKnown && o.Offset >= 0 {
		from.commit = commitOf(o)
	}
	return from
}

// keyMappedTo looks up --group-map or --topic-map in reverse: it returns a source name that maps to target, or "".
func keyMappedTo(names map[string]string, target string) string {
	for from, to := range names {
		if to == target {
			return from
		}
	}
	return ""
}

// hasStraySpaces reports whether spaces around a group id would create a new group. Kafka allows them, so an existing or
// named group keeps them.
func (p *drafter) hasStraySpaces(id, targetID string) bool {
	isKnown := p.from.Group(id) != nil || p.to.Group(targetID) != nil || slices.Contains(p.sel.Groups, targetID)
	return !isKnown && strings.TrimSpace(targetID) != targetID
}

// groupTypeFor returns the type of a group whose offsets the user supplies. A group that is on neither cluster is classic.
func (p *drafter) groupTypeFor(id, targetID string) kafka.GroupType {
	kind := kafka.TypeClassic
	if g := cmp.Or(p.from.Group(id), p.to.Group(targetID)); g != nil {
		kind, _ = g.EffectiveType()
	}
	return kind
}

// sourceTopicOf returns the source topic that maps to a target topic, or the same name if none does.
func (p *drafter) sourceTopicOf(topic string) string {
	isTheReplica := func(c SampledTargetTopic) bool { return c.Topic == topic && c.IsReplica() }
	for _, original := range slices.Sorted(maps.Keys(p.sel.TargetCandidates)) {
		if slices.ContainsFunc(p.sel.TargetCandidates[original], isTheReplica) {
			return original
		}
	}

	if !p.sel.Reverse {
		if up, ok := p.flow.SourceTopicOf(topic); ok {
			return up
		}
		return topic
	}

	// In a failback, the topic is either filled by the reverse flow, or is the one that the forward flow replicates.
	if p.reverseFlow != nil {
		if up, ok := p.reverseFlow.SourceTopicOf(topic); ok {
			return up
		}
	}
	name, _ := p.flow.GuessTargetTopic(topic)
	return name
}

// addOverrideRow adds the row (the group's entry for one partition) that carries a line's offset. It first tries a
// normal row for the source offset, so that the line can be compared with a translation. If that row is excluded, has a
// problem or leads to another target topic, a row without a translation replaces it.
func (p *drafter) addOverrideRow(g *groupDraft, from sourceOffset, line *plan.OffsetOverride) {
	rowsBefore := len(g.rows)
	x := p.addRow(g, from)
	if leadsToLine := x != nil && x.problem == nil && x.row.TargetTopic == line.Topic; !leadsToLine {
		g.rows = g.rows[:rowsBefore]
		x = p.addUnreplicatedRow(g, from.topic, line)
	}
	x.override = new(line.Offset)
}

// addUnreplicatedRow adds and returns a row without a translation, for a line whose partition no source partition maps
// to. The row is refused unless the partition is known to exist on the target.
func (p *drafter) addUnreplicatedRow(g *groupDraft, topic string, line *plan.OffsetOverride) *rowDraft {
	x := g.newRow(p.mappingFor(route{target: line.Topic}, topic, line.Partition), topic, plan.FromFile)
	x.row.NoMM2OffsetReason = "no flow replicates to this topic"
	x.isUnreplicated = true
	x.checkpoint = p.checkpointOf(x)
	switch {
	case x.target.Unknown():
		x.refuseWithoutLookup(unknownPartitionForLine{line, x.target.Reason()})
	case x.target.Absent():
		x.refuseWithoutLookup(noPartitionForLine{line})
	default:
		x.setTargetLog()
		p.setCurrentOffset(g, x)
	}
	return x
}
