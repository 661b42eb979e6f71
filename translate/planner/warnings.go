package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// reportContentMatching reports the problems of pairing topics by content: source topics without a target topic, and
// target topics with newer records than their source topic.
func (p *drafter) reportContentMatching() {
	slices.SortFunc(p.draft.topicPairs, func(a, b plan.TopicPair) int { return cmp.Compare(a.Topic, b.Topic) })
	if len(p.ahead) > 0 {
		p.draft.warn(&plan.Refusal{
			Code:   codes.WrongDirection,
			Slug:   slugs.TargetGoesOn,
			Topics: p.ahead,
			Reason: fmt.Sprintf("%s has newer records than %s in %s: producers already write there, or source and target are swapped", p.to.Alias, p.from.Alias, abbreviatedList(p.ahead)),
			Fix:    "if the consumers are moving to " + p.to.Alias + ", continue: they will consume these records; otherwise swap --source and --target",
		})
	}
	if len(p.unpaired) == 0 {
		return
	}
	r := &plan.Refusal{
		Code:   codes.Untranslatable,
		Slug:   slugs.NoTargetTopic,
		Topics: p.unpaired,
		Reason: fmt.Sprintf("no target topic for %s was found on %s, by name or by content: those offsets are not translated", abbreviatedList(p.unpaired), p.to.Alias),
		Fix:    fmt.Sprintf("if there is one, specify it: --topic-map %s=NAME", p.unpaired[0]),
	}
	if len(p.unsearched) > 0 {
		r.Reason += "; the search could not read " + abbreviatedList(p.unsearched)
	}
	wasAskedFor := slices.ContainsFunc(p.unpaired, func(t string) bool { return slices.Contains(p.sel.Topics, t) })
	if len(p.draft.groups) == 0 || wasAskedFor {
		p.draft.findings = append(p.draft.findings, p.draft.finding(r))
	} else {
		p.draft.warn(r)
	}
}

func (d *Draft) warn(r *plan.Refusal) {
	f := d.finding(r)
	f.Severity = finding.Warning
	d.findings = append(d.findings, f)
}

func abbreviatedList(names []string) string {
	const shown = 5
	slices.Sort(names)
	if names = slices.Compact(names); len(names) > shown {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:shown], ", "), len(names)-shown)
	}
	return strings.Join(names, ", ")
}

// reportUnprovedMaps warns if --topic-map overrides MirrorMaker 2's remote topic and no records confirm the mapping.
func (d *Draft) reportUnprovedMaps() {
	unconfirmed := map[string]string{}
	for _, g := range d.groups {
		for _, x := range g.rows {
			if x.isRemapped && x.row.HasAcceptedOffset() && !d.confirmedMaps[x.row.Topic] {
				unconfirmed[x.row.Topic] = x.row.TargetTopic
			}
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(unconfirmed)) {
		d.warn(&plan.Refusal{
			Code:   codes.Untranslatable,
			Slug:   slugs.MapUnproved,
			Reason: fmt.Sprintf("there is no proof that %s is replicated from %s: no offset was matched exactly there, and MirrorMaker 2's own target topic has a different name", unconfirmed[topic], topic),
			Fix:    "check --topic-map " + topic + "=" + unconfirmed[topic] + "; with --by-content, a sample of the records confirms or rejects the mapping",
		})
	}
}

// reportRewoundConsumers warns of groups that have had members on the target, and that --allow-rewind moves back there. The plan counts
// duplicates by the source offset, and so leaves out whatever those members have processed.
func (d *Draft) reportRewoundConsumers() {
	if d.sel.Move != nil { // its rows count those records
		return
	}
	var groups []string
	var distance int64
	for _, g := range d.groups {
		if g.target == nil || g.target.ProtocolType == "" || g.group.Action != plan.ActionCommit {
			continue
		}
		for _, x := range g.rows {
			if r := x.row; r.Action == plan.ActionCommit && r.CurrentCommit != nil && r.Basis != plan.ByFile {
				if n := min(r.CurrentCommit.Offset, r.TargetLogEnd) - *r.TargetOffset; n > 0 {
					groups, distance = append(groups, g.group.TargetGroup), distance+n
				}
			}
		}
	}
	if len(groups) > 0 {
		d.warn(&plan.Refusal{
			Code: codes.PlanWouldRewind,
			Slug: slugs.RewindsConsumers,
			Reason: fmt.Sprintf("consumers of %s have run on %s, and the plan rewinds them: if they processed those records there, they get up to %s "+
				"that it does not count", abbreviatedList(groups), d.to.Alias, finding.CountWithNoun(int(distance), "duplicate")),
			Fix: fmt.Sprintf("apply it only if that was a drill; if the groups last ran on %s, leave their offsets as they are", d.to.Alias),
		})
	}
}

// reportRecreatedSources warns of unconsumed records that MirrorMaker 2 passed over in a recreated source topic. No
// offset on the target leads to them.
func (d *Draft) reportRecreatedSources() {
	var topics []string
	for _, g := range d.groups {
		for _, x := range g.rows {
			if d.mayLackRecordsOfRecreatedSource(x) {
				x.doubtSkipped("the source topic seems to have been recreated")
				topics = append(topics, x.row.Topic)
			}
		}
	}
	if topics = slices.Compact(slices.Sorted(slices.Values(topics))); len(topics) > 0 {
		d.warn(&plan.Refusal{
			Code:   codes.Untranslatable,
			Slug:   slugs.RecordsMissing,
			Topics: topics,
			Reason: fmt.Sprintf("%s may lack unconsumed records of %s, and have old ones in their place: the topic "+
				"seems to have been recreated on %s", d.to.Alias, abbreviatedList(topics), d.from.Alias),
			Fix: "run mm2doctor diagnose, which counts these records and shows how to replicate them",
		})
	}
}

func (d *Draft) mayLackRecordsOfRecreatedSource(x *rowDraft) bool {
	if d.sel.Reverse || !d.flow.MayHaveRecreatedSources() {
		return false
	}
	_, why := d.flow.ResolveGroupPartition(x.owner.group.Group, x.row.Topic, x.row.Partition).MissingAfterRecreation()
	return why != ""
}

// doubtSkipped keeps a count of 0 skipped records from being shown beside a warning that there may be some.
func (x *rowDraft) doubtSkipped(why string) {
	if x.row.HasAcceptedOffset() && x.row.Skipped == 0 {
		x.row.MarkUnknown("skipped", why)
	}
}

// reportLosses warns of problems that exact offsets do not solve: replication lagging behind a committed offset, unconsumed records that
// are in another partition, and target-only records below the translated offset.
func (d *Draft) reportLosses(answers []TranslationResult) {
	var behind, mixed, moved []string
	var uncopied, all, targetOnly int64
	for _, g := range d.groups {
		for _, x := range g.rows {
			r := x.row
			if !r.HasAcceptedOffset() {
				continue
			}
			if x.Syncs.Replication.PreservesOffsets && r.Unreplicated > 0 {
				behind = append(behind, fmt.Sprintf("%s-%d", r.TargetTopic, r.Partition))
				uncopied, all = uncopied+r.Unreplicated, all+r.TargetLogEnd-r.TargetLogStart
			}
			found := &search.Translation{}
			if x.lookupIndex >= 0 && x.lookupIndex < len(answers) && answers[x.lookupIndex].RecordMatch != nil {
				found = answers[x.lookupIndex].RecordMatch
			}
			if found.TargetOnly > 0 && !x.Syncs.Topics.IgnoresTargetOnly {
				x.doubtSkipped("there are target-only records below the offset")
				mixed, targetOnly = append(mixed, r.TargetTopic), max(targetOnly, found.TargetOnly)
			}
			if found.Misplaced == search.FoundInOtherPartition {
				moved = append(moved, r.Topic)
			}
		}
	}
	if len(behind) > 0 {
		d.warn(&plan.Refusal{
			Code: codes.Untranslatable,
			Slug: slugs.ReplicationBehind,
			Reason: fmt.Sprintf("the target log of %s ends below the committed offset, so the log end offset is used: %s consumed on %s would be consumed again if replication catches up. "+
				"The unchanged offset is out of range: auto.offset.reset=earliest would reprocess up to %s, and latest would skip whatever is written before the consumer starts",
				abbreviatedList(behind), finding.CountWithNoun(int(uncopied), "record"), d.from.Alias, finding.CountWithNoun(int(all), "record")),
			Fix: "let replication catch up and plan again; if it has stopped permanently, use these offsets",
		})
	}
	if len(moved) > 0 {
		d.warn(&plan.Refusal{
			Code:   codes.Untranslatable,
			Slug:   slugs.RecordsMoved,
			Topics: moved,
			Reason: fmt.Sprintf("unconsumed records of %s are in different partitions on %s: each offset is before the first unconsumed record from any source partition", abbreviatedList(moved), d.to.Alias),
			Fix:    "consume target partitions that get no offset here from the beginning; to reduce duplicates, let the consumers catch up first",
		})
	}
	if len(mixed) > 0 {
		d.warn(&plan.Refusal{
			Code:   codes.PlanWouldSkip,
			Slug:   slugs.ForeignRecords,
			Topics: mixed,
			Reason: fmt.Sprintf("there are target-only records below the offsets in %s (%d found below one offset): they were there before replication began, "+
				"and consumers will not read them. They are skipped unless the groups consumed them on %s", abbreviatedList(mixed), targetOnly, d.to.Alias),
			Fix: "if they must be consumed, set lower offsets with --from-file",
		})
	}
}
