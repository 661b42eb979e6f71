package render

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	planrender "github.com/mm2doctor/mm2doctor/translate/render"
)

func describeTranslatable(sum *history.Offsets) string {
	text := fmt.Sprintf("%s can be translated", finding.FormatCount(sum.Partitions-sum.Initial))
	if sum.Initial > 0 {
		text += fmt.Sprintf(", and %s set in partitions that are new to the groups", finding.FormatCount(sum.Initial))
	}
	return text
}

// storedKeptLabel describes the offsets that a stored move did not have to write. A wave does not record which of them were
// exact, so they are called correct only if all were.
func storedKeptLabel(sum *history.Offsets) string {
	if sum.IsFromLostSource || sum.MaxDuplicates > sum.Duplicates {
		return planrender.KeptLabel(plan.KeptOffsets{Other: 1})
	}
	return planrender.KeptLabel(plan.KeptOffsets{})
}

func describeSafety(sum *history.Offsets) string {
	return sum.Evidence.Safeties(sum.MaxDuplicates > 0).String()
}

// skippedCell formats the number of skipped records. A word takes its place only if none was counted, and 0 would promise
// too much.
func skippedCell(sum *history.Offsets) string {
	counted := planrender.FormatRange(sum.Skipped, sum.MaxSkipped)
	switch {
	case sum.MaxSkipped > 0 && (sum.IsSkippedUnknown || sum.Unchanged > 0):
		return counted + " or more"
	case sum.MaxSkipped > 0:
		return counted
	case sum.Evidence.Unverified+sum.Unchanged > 0:
		return "unverified"
	case sum.IsSkippedUnknown:
		return "unknown"
	}
	return counted
}

func describeSkippedCount(sum *history.Offsets) string {
	text := skippedCell(sum)
	if len(sum.DroppedTopics) > 0 {
		text += ", because the groups get nothing more of " + flow.JoinTruncated(sum.DroppedTopics, 5)
	}
	if sum.Unchanged > 0 {
		text += ", " + count(sum.Unchanged, "partition") + " not translated"
	}
	text += " (" + describeSafety(sum) + ")"
	const condition = "a group was rewound or deleted since the offsets were saved"
	switch isCounted := !sum.IsSkippedUnknown && sum.Evidence.Unverified+sum.Unchanged == 0; {
	case !sum.IsFromLostSource:
		return text
	case isCounted:
		return text + ", unless " + condition
	}
	return text + "; more if " + condition
}

func describeSkipped(sum *history.Offsets) string {
	text := describeSkippedCount(sum) + missingSuffix(sum)
	if sum.Assumptions != "" {
		text += ". This assumes that " + sum.Assumptions
	}
	return text
}

// missingSuffix follows the number of skipped records, so that a 0 is not read as "nothing is lost".
func missingSuffix(sum *history.Offsets) string {
	if sum.Missing.Max == 0 {
		return ""
	}
	return "; missing on the target: " + finding.CountOf(sum.Missing).String()
}

func duplicatesCell(sum *history.Offsets) string {
	switch {
	case sum.MaxUnrecordedDuplicates != nil:
		return planrender.FormatRange(sum.Duplicates, sum.MaxDuplicates+*sum.MaxUnrecordedDuplicates)
	case sum.IsFromLostSource:
		return planrender.FormatRange(sum.Duplicates, sum.MaxDuplicates) + " or more"
	}
	return planrender.FormatRange(sum.Duplicates, sum.MaxDuplicates)
}

func describeCounts(sum *history.Offsets) string {
	duplicates := duplicatesCell(sum)
	if sum.MaxUnrecordedDuplicates != nil {
		duplicates += " of the records replicated so far"
	}
	if sum.IsFromLostSource {
		duplicates += ", depending on how much was consumed after the source offsets were last recorded"
	}
	return fmt.Sprintf("duplicates: %s; skipped: %s", duplicates, describeSkipped(sum))
}

func describeLastLag(lag *history.LastKnownLag, source string) string {
	text := fmt.Sprintf("it is unknown how many records on %q were never replicated. ", source)
	if lag == nil {
		return text + "No earlier measurement of the replication lag is available " +
			"(mm2doctor watch --state-out saves one)"
	}
	text += fmt.Sprintf("The last known replication lag was about %s, at %s",
		count(int(lag.Offsets), "record"), formatTime(lag.Time))
	if lag.Partitions < lag.TotalPartitions {
		text += fmt.Sprintf(", in %s of %s partitions", finding.FormatCount(lag.Partitions), finding.FormatCount(lag.TotalPartitions))
	}
	return text
}

func describeUnreplicated(sum *history.Offsets, m *history.Move) string {
	if sum.Unreplicated == nil {
		return "it is unknown whether the last records of every partition were replicated"
	}
	records := count(int(*sum.Unreplicated), "unreplicated record")
	if m.IsConsumersOnly {
		return records + " among those that the groups had consumed or written; later ones need MirrorMaker 2"
	}
	return records + " at the time of the move"
}

func mayLeaveRecords(sum *history.Offsets) bool {
	return sum.Unreplicated == nil || *sum.Unreplicated > 0
}
