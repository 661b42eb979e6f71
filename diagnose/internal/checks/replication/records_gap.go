package replication

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var gapInPartition = check.Check{
	Code:        codes.RecordsDropped,
	Granularity: finding.PerPartition,
	Applies:     isJudgedForGaps,
}.OnRow(findGap)

// isJudgedForGaps is false with --group, which asks only what those groups would miss.
func isJudgedForGaps(model *flow.Model, s flow.CheckSubject) bool {
	return !s.Flow.SelectedByFlag.Groups && flow.MayBeReplicatedPartition(model, s)
}

// findGap reports records that replication has passed and the target never got. While a group has yet to consume some,
// the finding on that group stands for the partition.
func findGap(row flow.GroupPartition) check.Problem {
	gaps := outcome.GapsOf(row)
	if len(gaps.Lost) == 0 || slices.ContainsFunc(row.Flow.GroupsOnPartition(row.Topic, row.Part), isReportedForGroup) {
		return nil
	}
	return partitionGap{row: row, newest: gaps.Lost[len(gaps.Lost)-1]}
}

func isReportedForGroup(row flow.GroupPartition) bool {
	if !flow.MayPassCheckpointFilters(row.Flow.Model, flow.CheckSubject{Flow: row.Flow, Row: row}) {
		return false
	}
	p, isDropped := findDroppedRecords(row).(droppedRecords)
	return isDropped && p.lost != nil
}

// gapTotal sums up the gaps of a flow.
type gapTotal struct {
	missing    loss.Count
	partitions int
	hasUnread  bool // other gaps may lack more
}

func (t gapTotal) records() string {
	if t.hasUnread {
		return finding.CountAtLeast(t.missing.Min).WithNoun("record")
	}
	return finding.CountOf(t.missing).WithNoun("record")
}

var gapTotalCache flow.Cache[gapTotal]

func sumGaps(f *flow.Flow) (total gapTotal) {
	for _, row := range replicatedPartitions(f) {
		gaps := outcome.GapsOf(row)
		if len(gaps.Lost) > 0 {
			total.missing, total.partitions = total.missing.Plus(gaps.Missing()), total.partitions+1
		}
		total.hasUnread = total.hasUnread || gaps.HasFittingGaps() || len(gaps.Unsettled) > 0
	}
	return total
}

type partitionGap struct {
	row    flow.GroupPartition
	newest loss.Gap
}

func (p partitionGap) sourceStart() int64 { return p.row.SourcePartition().OrZero().Start.OrZero() }

func (p partitionGap) isOnSource() bool { return p.sourceStart() < p.newest.Source.End }

func (p partitionGap) Finding() *finding.Finding {
	row, f, gap := p.row, p.row.Flow, p.newest
	total := gapTotalCache.PerFlow(f, sumGaps)
	fd := &finding.Finding{
		Kind:       check.KindGap,
		OccurredMs: gap.Time,
		Title:      fmt.Sprintf("Replication to %s has lost %s", f.Target, total.records()),
		Cause: fmt.Sprintf("%s-%d on %s lacks %s of %s-%d, between source offsets %d and %d", row.TargetTopicName, row.Part, f.Target,
			finding.CountOf(gap.Missing).WithNoun("record"), row.Topic, row.Part, gap.Source.Start, gap.Source.End),
		Consequence: "Consumers on " + f.Target + " never receive these records: MirrorMaker 2 does not go back for them.",
	}
	fd.Cause += ". " + p.describeCause(fd)
	if gap.Missing.Min < gap.Missing.Max && row.HoleExcuse() == loss.Markers {
		fd.Consequence += " The count is a range because some offsets may have held transaction markers."
	}
	if total.missing != gap.Missing {
		fd.Cause += fmt.Sprintf(". All gaps, accepted or not, lack %s in %s", total.records(), finding.CountWithNoun(total.partitions, "partition"))
	}
	fd.AddEvidence("before the gap", finding.FormatOffsetPair(gap.Source.Start, gap.Target.Start))
	fd.AddEvidence("after the gap", finding.FormatOffsetPair(gap.Source.End, gap.Target.End))
	fd.AddEvidence("log start on "+f.Source, p.sourceStart())
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f), repair.GetOffsetsCommand(f.Src, row.Topic, " --time -2", "the log start offset"))
	return fd
}

func (p partitionGap) describeCause(fd *finding.Finding) string {
	connector := p.row.SourceConnector()
	setting, isLatest := startsAtLatest(connector)
	switch {
	case !p.isOnSource() && p.newest.IsAtEnd:
		return "The source deleted them before they were replicated"
	case isLatest:
		return blameOffsetReset(fd, p.row, setting)
	case connector.ToleratesErrors():
		return "With errors.tolerance=all, the source connector drops the records that the target rejects"
	case !p.isOnSource():
		return "The source has deleted them, so its retention may have overtaken a stopped or slow connector"
	}
	return "The cause was not found. The connector's offsets may have been changed, or it had errors.tolerance=all or a transform"
}

// blameOffsetReset returns the cause of a gap. By the key, the warning about that setting becomes a part of the finding.
func blameOffsetReset(fd *finding.Finding, row flow.GroupPartition, setting snapshot.ConfigEntry) string {
	fd.Subject = row.FindingSubject()
	fd.Subject.Key = setting.Key
	return fmt.Sprintf("With auto.offset.reset=latest (%s), a connector skips to the end of the log if it has no usable "+
		"stored offset, as after it was renamed or got other storage topics", flow.ConfigOrigin(setting))
}

// preventNextGap returns the changes of the settings that let a connector pass over records, and a sentence for each.
func preventNextGap(row flow.GroupPartition) (text string, steps []repair.Step) {
	if _, isLatest := startsAtLatest(row.SourceConnector()); isLatest {
		text += " auto.offset.reset=earliest prevents the next gap, but does not fill this one."
		steps = append(steps, startAtEarliestStep(row.Flow))
	}
	if row.SourceConnector().ToleratesErrors() {
		text += " With errors.tolerance=none, a rejected record fails the task instead of being dropped."
		steps = append(steps, repair.SetSourceConnectorConfigStep(row.Flow, mm2.KeyErrorsTolerance, "none"))
	}
	return text, steps
}

// Fixes does not replicate the partitions again, which would duplicate all their later records.
func (p partitionGap) Fixes(m check.MergedFinding) []repair.Fix {
	f, gaps := m.Flow, check.ProblemsOfType[partitionGap](m)
	text := "The source no longer has these records. Keep its retention longer than any stop of MirrorMaker 2."
	var steps []repair.Step
	if at := slices.IndexFunc(gaps, partitionGap.isOnSource); at >= 0 {
		text = "If " + f.Target + " needs the records, produce them there again while the source has them."
		command := repair.CompareTopicCommand(f, gaps[at].row.Topic, "").Command
		steps = append(steps, repair.ManualStep{Text: "list the missing records", Command: command})
	}
	prevention, changes := preventNextGap(p.row)
	return repair.MM2Fix(text+prevention+" "+acceptanceAdvice(f, gaps), 0, append(steps, changes...)...)
}

// acceptanceAdvice names the gaps by a time, so that the entry is one line for any number of partitions.
func acceptanceAdvice(f *flow.Flow, gaps []partitionGap) string {
	var newestMs int64
	for _, gap := range gaps {
		if gap.newest.Time == 0 {
			return fmt.Sprintf("The gap in %s-%d may still grow, and cannot be accepted until a later record has arrived there. "+
				"Then run diagnose again to see how to accept it. If %[1]s gets no more records, take it out of the flow's `topics`.",
				gap.row.Topic, gap.row.Part)
		}
		newestMs = max(newestMs, gap.newest.Time)
	}
	return "To accept this loss, but no later one, add this entry to the ignore list of .mm2doctor.yaml: " +
		ignoreEntryBefore(codes.RecordsDropped.String(), f, newestMs) + "."
}

// ignoreEntryBefore returns the entry that accepts a flow's gaps up to a time.
func ignoreEntryBefore(rule string, f *flow.Flow, newestMs int64) string {
	return finding.IgnoreLine(finding.IgnoreEntry{Rule: rule, Flow: f.Name(), OccurredMs: newestMs, Reason: "accepted-loss"})
}
