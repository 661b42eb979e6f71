package report

import (
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// namePossibleLoss adds to the summary the records that a failover may lose, although nothing is known to be at fault.
func namePossibleLoss(s *finding.Summary, model *flow.Model, b *body) {
	tool := "--records"
	if slices.ContainsFunc(model.Flows, offsetbounds.IsReadDenied) {
		tool = "with Read on the topics, diagnose"
	} else if slices.ContainsFunc(model.Flows, (*flow.Flow).HasComparedAll) {
		tool = "mm2doctor compare"
	}
	addCaution(s, describePossiblyMissing(b.Partitions), tool+" shows whether it does")
	addCaution(s, describeGapsBesideTolerance(model), "mm2doctor compare shows which")
	addCaution(s, describeUncommitted(b.Groups),
		"the cutover command sets such offsets; without one, auto.offset.reset=earliest skips nothing")
	addCaution(s, describeFormerTopics(model, b.Groups), "delete those offsets on the target")
	addCaution(s, describeExcludedBacklogs(model, b.Groups), "they come again only if their input is consumed again")
	addCaution(s, describeEmptyWithoutOffset(s, b), "mm2doctor translate sets one")
	nameConditionsOfResuming(s, b.Groups)
}

// describeFittingGaps names the gaps that were not all read, and are taken to be harmless. A flow for records has them in
// its own summary.
func describeFittingGaps(model *flow.Model, b *body) []string {
	lacksOwnSummary := func(row flow.GroupPartition) bool { return b.Flows[slices.Index(model.Flows, row.Flow)].Records == nil }
	if partitions := partitionsWithFittingGaps(model, lacksOwnSummary); partitions != "" {
		return []string{"gaps that fit transactions or compaction in " + partitions}
	}
	return nil
}

// describeGapsBesideTolerance is for a screen that the warning about errors.tolerance leads, and that lists no unread facts.
func describeGapsBesideTolerance(model *flow.Model) string {
	mayHideDropped := func(row flow.GroupPartition) bool {
		return row.HoleExcuse() == loss.Compaction && row.SourceConnector().ToleratesErrors()
	}
	if partitions := partitionsWithFittingGaps(model, mayHideDropped); partitions != "" {
		return "unread gaps in " + partitions + " fit compaction, but also dropped records"
	}
	return ""
}

// partitionsWithFittingGaps returns a short list of their names, or "".
func partitionsWithFittingGaps(model *flow.Model, isWanted func(flow.GroupPartition) bool) string {
	var names []string
	for _, s := range model.CheckSubjects(finding.PerPartition) {
		isAskedAbout := !s.Flow.SelectedByFlag.Groups || slices.ContainsFunc(s.Flow.GroupsOnPartition(s.Topic, s.Row.Part), offsetbounds.HasUnreadHoleAhead)
		if isAskedAbout && flow.MayBeReplicatedPartition(model, s) && isWanted(s.Row) && outcome.GapsOf(s.Row).HasFittingGaps() {
			names = append(names, fmt.Sprintf("%s-%d", s.Topic, s.Row.Part))
		}
	}
	return flow.JoinTruncated(sorted.Set(names), 2)
}

// nameConditionsOfResuming says what the counts in the one-line summary add to "would resume", and a row does not.
func nameConditionsOfResuming(s *finding.Summary, groups []finding.GroupOutcome) {
	var assuming, lacking []string
	for _, g := range groups {
		if outcome.Rank(g.Outcome) > outcome.Rank(finding.OutcomeDuplicates) {
			continue
		}
		if g.AssumesRepeats {
			assuming = append(assuming, g.Group)
		}
		if missing := finding.DescribeMissing(g.Missing); missing != "" && !g.MayBeHarmless {
			lacking = append(lacking, g.Group+" has "+missing)
		}
	}
	if len(assuming) > 0 {
		s.Reservations = append(s.Reservations,
			"the result for "+flow.JoinTruncated(sorted.Set(assuming), 3)+" assumes that only MirrorMaker 2 writes to the target topics")
	}
	if len(lacking) > 0 {
		s.Cautions = append(s.Cautions, "of the unconsumed records, "+flow.JoinTruncated(lacking, 3))
	}
}

func describePossiblyMissing(rows []finding.PartitionResult) string {
	most := map[string]int64{} // by partition, since its groups miss the same records
	for i := range rows {
		r := &rows[i]
		if r.Resume != nil && r.Resume.MayBeHarmless && outcome.Rank(r.Outcome) <= outcome.Rank(finding.OutcomeDuplicates) {
			name := fmt.Sprintf("%s-%d", r.Topic, r.Partition)
			most[name] = max(most[name], *r.Resume.Missing.Max)
		}
	}
	if len(most) == 0 {
		return ""
	}
	var total int64
	for _, records := range most {
		total += records
	}
	return fmt.Sprintf("the target may lack %s of %s", finding.CountBetween(0, total).WithNoun("unconsumed record"),
		flow.JoinTruncated(slices.Sorted(maps.Keys(most)), 3))
}

func describeUncommitted(groups []finding.GroupOutcome) string {
	var ids, partitions []string
	records := finding.CountBetween(0, 0)
	for _, g := range groups {
		if g.Uncommitted != nil {
			ids, partitions = append(ids, g.Group), append(partitions, g.UncommittedPartitions...)
			records.Add(g.Uncommitted)
		}
	}
	if len(ids) == 0 {
		return ""
	}
	list := func(names []string) string {
		return flow.JoinTruncated(sorted.Set(names), 3)
	}
	return fmt.Sprintf("there is no commit of %s in %s, so a failover may skip %s there", list(ids), list(partitions), records.WithNoun("record"))
}

func describeFormerTopics(model *flow.Model, groups []finding.GroupOutcome) string {
	var readers []string
	for _, f := range model.Flows {
		for _, g := range groups {
			if g.Flow != f.Name() || g.Moved || model.IsFromPaste() {
				continue
			}
			for _, topic := range outcome.FormerTopics(f, g.Group) {
				readers = append(readers, g.Group+" in "+topic)
			}
		}
	}
	if len(readers) == 0 {
		return ""
	}
	return "only the target has offsets for " + flow.JoinTruncated(readers, 3) + ", which skip records if the group still reads there"
}

// describeExcludedBacklogs names the backlogs in excluded repartition topics whose age is unknown. The others are safe, or have a finding.
func describeExcludedBacklogs(model *flow.Model, groups []finding.GroupOutcome) string {
	var topics []string
	records := finding.CountBetween(0, 0)
	for _, f := range model.Flows {
		for _, g := range groups {
			if backlog := outcome.ExcludedBacklogOf(f, g.Group); g.Flow == f.Name() && backlog.Fate == outcome.BacklogMayBeLost {
				topics = append(topics, backlog.Topics...)
				records.Add(backlog.Records())
			}
		}
	}
	if len(topics) == 0 {
		return ""
	}
	return fmt.Sprintf("a failover may lose %s in %s", records.WithNoun("unconsumed record"), flow.JoinTruncated(sorted.Set(topics), 3))
}

// describeEmptyWithoutOffset gives the condition of "0 skipped". MirrorMaker 2 has no offset to translate in an empty
// partition, and producers on the target may write there before a consumer starts.
func describeEmptyWithoutOffset(s *finding.Summary, b *body) string {
	if s.ResumingGroups == 0 {
		return ""
	}
	partitions := map[check.Key]bool{}
	for i := range b.Partitions {
		if p := &b.Partitions[i]; p.Outcome == finding.OutcomeResumes && p.Resume.IsEmptyWithoutOffset && !p.Resume.IsBelowLogStart {
			partitions[check.Key{Flow: p.Flow, Topic: p.Topic, Part: p.Partition}] = true
		}
	}
	if len(partitions) == 0 {
		return ""
	}
	return fmt.Sprintf("with no offset in %s, auto.offset.reset=latest may skip the first records there",
		finding.CountWithNoun(len(partitions), "empty partition"))
}
