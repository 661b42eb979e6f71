package commit

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// rewound detects target offsets that every group offset sync moves back to the checkpoint. MirrorMaker 2 cannot describe some group types,
// and commits for such groups without comparing with their current offset.
var rewound = check.Check{Code: codes.TargetRewoundEveryPass, Granularity: finding.PerGroupPartition, RequiredFacts: flow.CheckpointAndTargetOffsetFacts | finding.TargetGroup, RequiredPreviousFacts: finding.TargetOffset,
	Applies: MayMM2LowerTargetOffset, SkipReason: OverwriteRiskUnknownReason, Run: findRewound, Fixes: excludeThenRestore}

// MayMM2LowerTargetOffset reports whether MirrorMaker 2 may lower, or may have lowered, the group's target offset to the checkpoint. This happens
// to groups without members whose type it cannot describe.
func MayMM2LowerTargetOffset(model *flow.Model, s flow.CheckSubject) bool {
	row := s.Row
	g, st := row.TargetGroup().Get()
	if !flow.MayPassCheckpointFilters(model, s) || st != snapshot.Known || g.State.ValueOr("") != kafka.StateEmpty {
		return false
	}
	if t, ok := g.EffectiveType(); ok && s.Flow.CannotDescribeGroupType(t) == flow.No {
		return false
	}
	c, cst := row.Checkpoint().Get()
	t, tst := row.TargetOffset().Get()
	if cst != snapshot.Known || tst != snapshot.Known {
		return cst != snapshot.Absent && tst != snapshot.Absent
	}
	_, fell := droppedToCheckpoint(row)
	e, ok := row.InPreviousSnapshot()
	return t > c.Downstream || fell || ok && t == c.Downstream && e.TargetOffset().Unknown()
}

// droppedToCheckpoint returns the previous snapshot's target offset, and whether the offset has since dropped to the checkpoint.
func droppedToCheckpoint(row flow.GroupPartition) (before int64, fell bool) {
	e, ok := row.InPreviousSnapshot()
	t := row.TargetOffset().ValueOr(-1)
	if !ok || t != row.Checkpoint().ValueOr(snapshot.Checkpoint{}).Downstream {
		return 0, false
	}
	before, st := e.TargetOffset().Get()
	return before, st == snapshot.Known && before > t
}

// OverwriteRiskUnknownReason returns a reason if it is unknown whether MirrorMaker 2 overwrites the group's offsets unconditionally.
func OverwriteRiskUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	g, st := s.Row.TargetGroup().Get()
	if st != snapshot.Known {
		return nil
	}
	t, ok := g.EffectiveType()
	_, fell := droppedToCheckpoint(s.Row)
	switch {
	case !ok:
		return g.Type.Reason()
	case s.Flow.CannotDescribeGroupType(t) == flow.Unknown:
		return &snapshot.UnknownReason{Code: "undetermined", Why: "MirrorMaker 2 before 3.8.0 overwrites the offsets of an empty KIP-848 group on every sync, later versions do not, and the version is unknown: pass --mm2-version to decide"}
	case !fell && s.Flow.Settings().UnknownReason != nil:
		return s.Flow.Settings().UnknownReason // the target offset was not seen to drop, so only the settings show whether group offset sync is on
	}
	return nil
}

func findRewound(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	kind := typeOnTarget(f, row.Group)
	c, _ := row.Checkpoint().Get()
	targetOffset, _ := row.TargetOffset().Get()
	before, fell := droppedToCheckpoint(row)
	if f.IsGroupOffsetSyncOn() == flow.No || !fell && targetOffset <= c.Downstream {
		return nil
	}
	why := fmt.Sprintf("the group is an empty %s group on %s, which this MirrorMaker 2 version cannot describe, so it commits its checkpoint there unconditionally on every sync (every %d s)",
		kind, f.Target, f.SecondsSetting(flow.CheckpointConnectorClass, flow.KeySyncGroupOffsetsInterval, 60))
	fd := &finding.Finding{
		Severity:        finding.Warning,
		Observed:        finding.NamedValues{{Name: "type on " + f.Target, Value: string(kind)}, {Name: "T", Value: targetOffset}, {Name: "C", Value: finding.FormatOffsetPair(c.Upstream, c.Downstream)}, {Name: "state on " + f.Source, Value: stateText(f.Src, row.Group)}},
		Cause:           fmt.Sprintf("%s: the offset on %s will be rewound from %d to %d", why, f.Target, targetOffset, c.Downstream),
		Consequence:     fmt.Sprintf("If the group has moved to %s, it resumes %d offsets earlier whenever it has been stopped there for one sync interval.", f.Target, max(targetOffset, before)-c.Downstream),
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Dst, row.Group), repair.ConsumeCheckpointsCommand(f), typesCommand(f.Dst, row.Group)},
	}
	if fell {
		fd.AddEvidence("T before", before)
		fd.Cause = fmt.Sprintf("the offset on %s was rewound from %d to the checkpoint offset %d: %s", f.Target, before, targetOffset, why)
	}
	_, consumes := row.PreviousSourceOffset()
	switch {
	case f.Src.GroupHasMembers(row.Group) || consumes:
		fd.Severity = finding.Info // the group is active on the source, so rewinding to the checkpoint is right
		fd.Cause += fmt.Sprintf("; the group runs on %s, so that is the correct offset", f.Source)
		fd.Consequence = ""
	case fell && !flow.LookupGroup(f.Src, row.Group).Unknown():
		fd.Severity = finding.Error
		fd.Cause += fmt.Sprintf(". The group is not running on %s", f.Source)
	}
	return fd
}

// excludeThenRestore returns a fix that excludes the groups before restoring their offsets, which would otherwise be overwritten again.
func excludeThenRestore(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	fix := excludeGroups(f, x.GroupPartitions(), fmt.Sprintf("If the group has moved to %s, exclude it from %s", f.Target, f.Name()))
	fix.Text += " Only then set its offset there: an offset that is set earlier is overwritten again."
	if slices.ContainsFunc(x.GroupPartitions(), func(row flow.GroupPartition) bool { return typeOnTarget(f, row.Group) == kafka.TypeConsumer }) {
		fix.Text += " Since 3.8.0, MirrorMaker 2 also checks the current offset of KIP-848 groups before committing."
	}
	for _, row := range x.GroupPartitions() {
		t := row.TargetOffset().ValueOr(0)
		if before, fell := droppedToCheckpoint(row); fell {
			t = before
		}
		cmd := repair.ResetTargetOffsetCommand(row, repair.ToOffsetFlag(t))
		if typeOnTarget(f, row.Group) == kafka.TypeStreams {
			cmd = fmt.Sprintf("kafka-streams-groups.sh --bootstrap-server %s --reset-offsets --group %s --input-topic %s --to-offset %d --execute", repair.BootstrapArgs(f.Dst), finding.ShellQuote(row.Group), finding.ShellQuote(fmt.Sprintf("%s:%d", row.TargetTopicName, row.Part)), t)
		}
		fix.Steps = append(fix.Steps, repair.ManualStep{Text: "restore the offset on " + f.Target + " to its previous value while the group is empty", Command: cmd})
	}
	return []repair.Fix{fix}
}
