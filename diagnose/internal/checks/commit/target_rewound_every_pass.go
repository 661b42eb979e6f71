package commit

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var rewound = check.Check{
	Code:                  codes.TargetRewoundEveryPass,
	Granularity:           finding.PerGroupPartition,
	RequiredFacts:         commitFacts,
	RequiredPreviousFacts: finding.TargetOffset,
	Applies:               outcome.MayMM2LowerTargetOffset,
	SkipReason:            outcome.OverwriteRiskUnknownReason,
}.OnRow(findRepeatedRewind)

// findRepeatedRewind reports a target offset that every group offset sync moves back to the checkpoint. MirrorMaker 2
// cannot describe some types of groups, and commits for them without comparing with their current offset.
func findRepeatedRewind(row flow.GroupPartition) check.Problem {
	if row.Flow.IsGroupOffsetSyncOn() == tristate.No {
		return nil
	}
	if before, hasDropped := outcome.DroppedToCheckpoint(row); hasDropped {
		return repeatedRewind{row: row, from: before, hasHappened: true}
	}
	if offset := row.TargetOffset().OrZero(); offset > row.Checkpoint().OrZero().Downstream {
		return repeatedRewind{row: row, from: offset}
	}
	return nil
}

type repeatedRewind struct {
	row  flow.GroupPartition
	from int64 // the target offset before the rewind
	// hasHappened is true if the offset was rewound between the two snapshots, and false if the next group offset sync
	// will rewind it.
	hasHappened bool
}

func (p repeatedRewind) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	groupType, to := groupTypeOnTarget(f, row.Group), row.Checkpoint().OrZero().Downstream
	why := fmt.Sprintf("This version of MirrorMaker 2 cannot read the state of groups of type `%s` on %s, so it "+
		"overwrites the offset with the checkpoint every %d s", groupType, f.Target, syncIntervalSeconds(f))
	fd := &finding.Finding{
		Severity: finding.Warning,
		Cause:    fmt.Sprintf("the offset on %s will be rewound from %d to %d. %s", f.Target, p.from, to, why),
		Consequence: fmt.Sprintf("If the group has moved to %s, MirrorMaker 2 rewinds the group by %s offsets "+
			"whenever the consumers stay stopped for sync.group.offsets.interval.seconds.", f.Target, finding.FormatCount(p.from-to)),
	}
	fd.AddEvidence("type on "+f.Target, string(groupType))
	fd.AddEvidence("T", row.TargetOffset().OrZero())
	addCheckpointEvidence(fd, row)
	addGroupStateEvidence(fd, f.Src, row.Group)
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, row.Group), repair.ConsumeCheckpointsCommand(f))
	fd.Confirm(listGroupTypesCommand(f.Dst, row.Group))
	if p.hasHappened {
		fd.AddEvidence("T before", p.from)
		fd.Cause = fmt.Sprintf("the offset for %s-%d on %s was rewound from %d to the "+
			"checkpoint offset %d. %s", p.row.Topic, p.row.Part, f.Target, p.from, to, why)
	}

	switch _, isConsuming := row.PreviousSourceOffset(); {
	case isConsuming || f.Src.GroupHasMembers(row.Group):
		fd.Severity, fd.Consequence = finding.Info, ""
		fd.Cause += fmt.Sprintf(". The group runs on %s, so the checkpoint offset is the correct one", f.Source)
	case p.hasHappened && !flow.LookupGroup(f.Src, row.Group).Unknown():
		fd.Severity = finding.Error
		fd.Cause += fmt.Sprintf(". The group is not running on %s", f.Source)
	}
	return fd
}

// Fixes excludes the groups before restoring their offsets, which would otherwise be overwritten again.
func (repeatedRewind) Fixes(m check.MergedFinding) []repair.Fix {
	f, rows := m.Flow, m.GroupPartitions()
	fix := excludeGroupsFix(f, rows, fmt.Sprintf("If the group has moved to %s, add it to "+
		"groups.exclude of %s", f.Target, f.Name()))
	fix.Text += " Restore the group's offset only after that, or MirrorMaker 2 overwrites it again."
	usesKIP848 := func(row flow.GroupPartition) bool { return groupTypeOnTarget(f, row.Group) == kafka.TypeConsumer }
	if slices.ContainsFunc(rows, usesKIP848) {
		fix.Text += " Since 3.8.0, MirrorMaker 2 also checks the current offset of KIP-848 groups before committing."
	}
	for _, p := range check.ProblemsOfType[repeatedRewind](m) {
		fix.Steps = append(fix.Steps, repair.ResetOffsetStep{
			Text:      "restore the offset on " + f.Target + " to its previous value while the group is empty",
			Row:       p.row,
			To:        p.from,
			IsStreams: groupTypeOnTarget(f, p.row.Group) == kafka.TypeStreams,
		})
	}
	return []repair.Fix{fix}
}
