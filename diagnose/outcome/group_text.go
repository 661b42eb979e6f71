package outcome

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// Describe words the outcome of one group partition that is not excluded, such as "would skip 12 records on b".
func Describe(row *finding.PartitionResult) string {
	g := groupOutcomes(nil, []finding.PartitionResult{*row}, nil)
	return g[0].Text
}

// groupText describes a group's failover outcome, such as "would skip 12 records on b". The caller puts the group ID in front.
func groupText(g *finding.GroupOutcome, worst *finding.PartitionResult) string {
	text := outcomeText(g, worst)
	namesMissing := g.Outcome == finding.OutcomeResumes || worst.Resume.LacksRecords()
	if missing := finding.DescribeMissing(g.Missing); missing != "" && !namesMissing {
		text += "; unconsumed records: " + missing
	}
	return text
}

func outcomeText(g *finding.GroupOutcome, worst *finding.PartitionResult) string {
	target := mm2.ParseFlowID(g.Flow).Target
	switch w := worst.Resume; g.Outcome {
	case finding.OutcomeResumes:
		if g.Moved {
			return moveText(g, target)
		}
		if g.NeedsCutover {
			return "would resume correctly through cutover: " + ResumeCountsText(*g)
		}
		return "would resume correctly: " + ResumeCountsText(*g)
	case finding.OutcomePending:
		if w.Duplicates == nil {
			return "has no offset on " + target + " yet: " + w.Why + dueText(w)
		}
		if w.AwaitsCheckpoint {
			return "would receive " + g.Duplicates.WithNoun("duplicate") + ": " + w.Why
		}
		if w.Stalled {
			return "waits for MirrorMaker 2, which shows no progress: " + w.Why
		}
		return "would receive " + g.Duplicates.WithNoun("duplicate") + ", and is waiting for " +
			"MirrorMaker 2: " + w.Why + dueText(w)
	case finding.OutcomeDuplicates:
		return "would skip no records, but receive " + g.Duplicates.WithNoun("duplicate") + duplicatesRemark(w)
	case finding.OutcomeSkipsRecords:
		return fmt.Sprintf("would skip %s on %s", g.Skipped.WithNoun("record"), target)
	case finding.OutcomeNoOffset:
		if w.LacksRecords() { // auto.offset.reset=earliest would look harmless, but cannot bring these back
			return fmt.Sprintf("has no usable offset on %s, and would miss %s that the target has "+
				"already deleted", target, w.Missing.WithNoun("record"))
		}
		if isTargetEmpty := w.SkippedIfLatest.IsZeroCount() && w.DuplicatesIfEarliest.IsZeroCount(); isTargetEmpty && !g.Unreplicated.IsZeroCount() {
			return fmt.Sprintf("has no usable offset on %s, and %s not replicated", target, withVerb(g.Unreplicated))
		}
		if w.SkippedIfLatest == nil {
			return "has no usable offset on " + target + ": auto.offset.reset decides where it starts"
		}
		where, there := "on "+target, ""
		if g.Affected < g.Partitions {
			where, there = fmt.Sprintf("on %s in %d of %d partitions", target, g.Affected, g.Partitions), "there "
		}
		return fmt.Sprintf("has no usable offset %s, so %sit would skip %s with auto.offset.reset=latest, or "+
			"receive %s with auto.offset.reset=earliest",
			where, there, w.SkippedIfLatest.WithNoun("record"), w.DuplicatesIfEarliest.WithNoun("duplicate"))
	case finding.OutcomeRecordsMissing:
		if w.LacksState {
			return fmt.Sprintf("would resume on %s with empty state stores, because %s", target, w.Why)
		}
		if !w.LacksRecords() && w.Unreplicated != nil && w.Unreplicated.Min > 0 && worst.Committed.Target.Known() {
			return fmt.Sprintf("would find no new records on %s: %s", target, w.Why)
		}
		if !w.LacksRecords() {
			return fmt.Sprintf("would find no records on %s: %s", target, w.Why)
		}
		return fmt.Sprintf("would miss %s, because they are not on %s and will not be "+
			"replicated", g.Missing.WithNoun("record"), target)
	case finding.OutcomeWrongTopic:
		text := fmt.Sprintf("would consume %s on %s instead of the target topic %s",
			w.ConsumedTopic, target, worst.TargetTopic)
		if w.Skipped != nil {
			text += ", which has " + w.Skipped.WithNoun("unconsumed record")
		}
		return text
	}
	if worst.Resume.Moved && !worst.Resume.SkippedIfTest.IsUnknown() {
		return fmt.Sprintf("appears to have moved to %s. If that was a test, it would skip %s",
			target, g.Skipped.WithNoun("record"))
	}
	return "may or may not resume correctly: " + worst.Resume.Why
}

func withVerb(records *finding.CountRange) string {
	if records.IsExact() && records.Min == 1 {
		return "1 record is"
	}
	return records.WithNoun("record") + " are"
}

func duplicatesRemark(start *finding.ResumePoint) string {
	switch {
	case start.ExceedsDesign:
		return ". Its offset does not keep up"
	case start.CanBeCounted:
		return "; diagnose --records counts them"
	}
	return ""
}

func dueText(start *finding.ResumePoint) string {
	if start.DueSeconds == 0 || start.Stalled {
		return ""
	}
	return "; due within " + finding.FormatAge(start.DueSeconds*1000)
}

// ResumeCountsText words the total record counts of groups that would resume correctly.
func ResumeCountsText(groups ...finding.GroupOutcome) string {
	text, duplicates := "0 skipped", finding.CountBetween(0, 0)
	var total finding.Loss
	for _, g := range groups {
		duplicates.Add(g.Duplicates)
		total.AddMissing(g.Loss)
		if g.AssumesRepeats {
			text = "0 skipped unless the target has other producers"
		}
	}
	if missing := finding.DescribeMissing(total.Missing); missing != "" {
		text += ", " + missing
	}
	return text + ", " + duplicates.WithNoun("duplicate")
}
