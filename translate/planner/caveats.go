package planner

import (
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func (d *Draft) addCaveat(kind plan.CaveatKind, subjects []plan.CaveatSubject, format string, args ...any) {
	d.caveats = append(d.caveats, plan.Caveat{Kind: kind, Message: fmt.Sprintf(format, args...), Subjects: subjects})
}

func groupSubjects(ids []string) (out []plan.CaveatSubject) {
	for _, id := range slices.Sorted(slices.Values(ids)) {
		out = append(out, plan.CaveatSubject{Group: id})
	}
	return out
}

// reportExcluded adds caveats for groups and topics that a filter keeps out of the plan. Their consumers still have to fail over.
func (p *drafter) reportExcluded() {
	filtered, streams := slices.Concat(p.exclusions[excludedByFilter], p.exclusions[excludedByDefault]), p.exclusions[excludedAsStreams]
	var remedy string
	switch {
	case len(filtered) > 0 && len(streams) > 0:
		remedy = "--all-groups --include-streams"
	case len(filtered) > 0:
		remedy = "--all-groups"
	case len(streams) > 0:
		remedy = "--include-streams"
	}
	if ids := slices.Concat(filtered, streams); len(ids) > 0 {
		p.draft.addCaveat(plan.CaveatExcludedGroups, groupSubjects(ids), "this plan excludes %s: %s. To include excluded "+
			"groups, add %s", finding.CountWithNoun(len(ids), "group"), abbreviatedList(ids), remedy)
	}
	switch ids, state := p.exclusions[excludedWithoutStoredOffsets], p.sel.State; {
	case len(ids) > 0:
		p.draft.addCaveat(plan.CaveatUnknownGroups, groupSubjects(ids), "the state file has no offsets for %s, which a filter "+
			"excluded or which could not be translated. Set their offsets with --from-file", abbreviatedList(ids))
	case p.sel.SourceLost && p.selectsAll() && p.sel.SavedSnapshot == nil && (state == nil || state.PredatesExcluded()):
		p.draft.addCaveat(plan.CaveatUnknownGroups, nil, "this plan omits any groups that MirrorMaker 2's group filter "+
			"excluded (by default connect-*), because their offsets are unknown")
	}
	if len(p.dropped) == 0 || !p.selectsAll() || p.sel.TargetCandidates != nil {
		return
	}
	topics := slices.Sorted(maps.Keys(p.dropped))
	var subjects []plan.CaveatSubject
	var readers []string
	for _, topic := range topics {
		for _, id := range slices.Compact(p.dropped[topic]) {
			subjects, readers = append(subjects, plan.CaveatSubject{Group: id, Topic: topic}), append(readers, id)
		}
	}
	p.draft.addCaveat(plan.CaveatExcludedTopics, subjects, "this plan omits the committed offsets in %s (-v shows why). "+
		"Affected groups: %s", abbreviatedList(topics), abbreviatedList(readers))
}

func (p *drafter) selectsAll() bool {
	return len(p.sel.Groups)+len(p.sel.Topics)+len(p.sel.Overrides)+len(p.sel.GrouplessOffsets) == 0
}

// reportUncommitted adds a caveat if a group has offsets in only some partitions of a topic. Each group's partitions must be sorted.
func (p *drafter) reportUncommitted() {
	if len(p.sel.Overrides)+len(p.sel.GrouplessOffsets) > 0 || p.sel.Move != nil {
		return
	}
	var subjects []plan.CaveatSubject
	var names []string
	total := 0
	for _, g := range p.draft.groups {
		for rows := g.rows; len(rows) > 0; {
			first, n := rows[0], 1
			for n < len(rows) && rows[n].row.Topic == first.row.Topic {
				n++
			}
			if absent := p.uncommittedPartitions(rows[:n]); len(absent) > 0 {
				subjects, total = append(subjects, plan.CaveatSubject{Group: g.group.Group, Topic: first.row.Topic, Partitions: absent}), total+len(absent)
				names = append(names, first.row.Topic+" for group "+g.group.Group)
			}
			rows = rows[n:]
		}
	}
	if total > 0 {
		p.draft.addCaveat(plan.CaveatUncommittedPartitions, subjects, "this plan leaves out %s without a committed offset on "+
			"the source (in %s). "+
			"In such a partition, auto.offset.reset decides where the group starts, unless the group already has "+
			"an offset on %s",
			finding.CountWithNoun(total, "partition"), abbreviatedList(names), p.to.Alias)
	}
}

// uncommittedPartitions returns the partitions of a topic in which a group has no offset. rows are its offsets there, sorted by partition.
func (p *drafter) uncommittedPartitions(rows []*rowDraft) (absent []int32) {
	first := rows[0]
	count := partitionsOf(p.from, first.row.Topic)
	if p.sel.SourceLost {
		count = partitionsOf(p.to, first.row.TargetTopic)
	}
	if first.topicOffsets != nil { // addRepartitionedRows adds its own remark
		return nil
	}
	for part := range int32(count) {
		if len(rows) > 0 && rows[0].row.Partition == part {
			rows = rows[1:]
		} else {
			absent = append(absent, part)
		}
	}
	return absent
}

// recentWrite is the age, in ms, below which a partition's last record suggests that producers are still running.
const recentWrite = 10_000

// reportActiveProducers adds a caveat if a source log end offset advanced during planning, or the last record has a recent timestamp.
// Producers can set any timestamp, so the absence of both signs proves nothing.
func (d *Draft) reportActiveProducers(answers []TranslationResult) {
	moved := map[string]bool{}
	for _, g := range d.groups {
		for _, x := range g.rows {
			isRecent := false
			if x.lookupIndex >= 0 && x.lookupIndex < len(answers) && answers[x.lookupIndex].RecordMatch != nil {
				age := d.now - answers[x.lookupIndex].RecordMatch.LastSourceTimestamp
				isRecent = -recentWrite < age && age < recentWrite
			}
			if isRecent || x.sourceEnd >= 0 && x.row.SourceEnd > x.sourceEnd {
				moved[x.row.Topic] = true
			}
		}
	}
	topics := slices.Sorted(maps.Keys(moved))
	var subjects []plan.CaveatSubject
	for _, topic := range topics {
		subjects = append(subjects, plan.CaveatSubject{Topic: topic})
	}
	if len(topics) > 0 {
		d.addCaveat(plan.CaveatActiveProducers, subjects, "records were written to %s on %s within the last %s: producers may still be running", abbreviatedList(topics), d.from.Alias, finding.FormatAge(recentWrite))
	}
}

// reportStreamsState warns that Kafka Streams state does not fail over, and says whether the application will find its changelog topics.
func (p *drafter) reportStreamsState() {
	byNote := map[string][]string{}
	for _, g := range p.draft.groups {
		if !g.isStreams {
			continue
		}
		note := "its changelog topics have different names on " + p.to.Alias + ", so it does not restore its state from them"
		if p.keepsTopicNames(g) {
			note = "it restores its state from the changelog topics of the same name on " + p.to.Alias + ", which may be ahead of or behind these offsets"
		}
		g.group.Remarks = append(g.group.Remarks, "this is a Kafka Streams application: "+note)
		byNote[note] = append(byNote[note], g.group.Group)
	}
	for _, note := range slices.Sorted(maps.Keys(byNote)) {
		p.draft.addCaveat(plan.CaveatStreamsState, groupSubjects(byNote[note]), "%s: %s", abbreviatedList(byNote[note]), note)
	}
}

func (p *drafter) keepsTopicNames(g *groupDraft) bool {
	changelog := g.group.Group + "-store-changelog"
	if name, sure := p.flow.GuessTargetTopic(changelog); sure && p.sel.TargetCandidates == nil && p.sel.State == nil {
		return name == changelog
	}
	return !slices.ContainsFunc(g.rows, func(x *rowDraft) bool { return x.row.Topic != x.row.TargetTopic })
}
