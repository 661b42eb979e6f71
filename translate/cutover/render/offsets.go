package render

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/history"
	planrender "github.com/mm2doctor/mm2doctor/translate/render"
)

func describeTranslatable(x *history.Offsets) string {
	text := fmt.Sprintf("%d can be translated", x.Partitions-x.Initial)
	if x.Initial > 0 {
		text += fmt.Sprintf(", and %d set in partitions that are new to the groups", x.Initial)
	}
	return text
}

// describeEvidence says how sure it is that offsets skip nothing. Proved and bounded offsets are counted together: both
// are safe, and the duplicates that a bounded offset may cause are already in the range of duplicates.
func describeEvidence(x *history.Offsets) string {
	var parts []string
	for _, level := range []struct {
		n    int
		name string
	}{
		{x.Evidence.Proved + x.Evidence.Bounded, "verified"},
		{x.Evidence.Assumed, "assumed safe"},
		{x.Evidence.Unverified, "not verified"},
	} {
		switch {
		case level.n == 0:
		case len(parts) == 0:
			parts = append(parts, count(level.n, "offset")+" "+level.name)
		default:
			parts = append(parts, fmt.Sprintf("%d %s", level.n, level.name))
		}
	}
	return strings.Join(parts, ", ")
}

// skippedCell formats the number of skipped records. It returns "not verified" if any offset is unverified or was not
// translated.
func skippedCell(x *history.Offsets) string {
	if x.Evidence.Unverified+x.Unchanged > 0 {
		return "not verified"
	}
	if x.IsSkippedUnknown {
		return "unknown"
	}
	return planrender.FormatRange(x.Skipped, x.MaxSkipped)
}

func describeSkipped(x *history.Offsets) string {
	text := skippedCell(x)
	if x.Unchanged > 0 {
		text += ", " + count(x.Unchanged, "partition") + " not translated"
	}
	text += " (" + describeEvidence(x) + ")" + missingSuffix(x)
	if x.Assumptions != "" {
		text += ". This assumes that " + x.Assumptions
	}
	return text
}

// missingSuffix follows the number of skipped records, so that a 0 is not read as "nothing is lost".
func missingSuffix(x *history.Offsets) string {
	if x.Missing.Max == 0 {
		return ""
	}
	return "; missing on the target: " + finding.CountOf(x.Missing).String()
}

func duplicatesCell(x *history.Offsets) string {
	switch {
	case x.MaxUnrecordedDuplicates != nil:
		return planrender.FormatRange(x.Duplicates, x.MaxDuplicates+*x.MaxUnrecordedDuplicates)
	case x.IsFromLostSource:
		return planrender.FormatRange(x.Duplicates, x.MaxDuplicates) + " or more"
	}
	return planrender.FormatRange(x.Duplicates, x.MaxDuplicates)
}

func describeCounts(x *history.Offsets) string {
	duplicates := duplicatesCell(x)
	if x.MaxUnrecordedDuplicates != nil {
		duplicates += " of the records replicated so far"
	}
	if x.IsFromLostSource {
		duplicates += ", depending on how much was consumed after the source offsets were last recorded"
	}
	return fmt.Sprintf("duplicates: %s; skipped: %s", duplicates, describeSkipped(x))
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
		text += fmt.Sprintf(", in %d of %d partitions", lag.Partitions, lag.TotalPartitions)
	}
	return text
}

func describeUnreplicated(x *history.Offsets, m *history.Move) string {
	if x.Unreplicated == nil {
		return "it is unknown whether the last records of every partition were replicated"
	}
	if m.IsConsumersOnly {
		return count(int(*x.Unreplicated), "unreplicated record") + " among those that the groups had consumed or written; later ones need MirrorMaker 2"
	}
	return count(int(*x.Unreplicated), "unreplicated record") + " at the time of the move"
}
