package commit

import (
	"cmp"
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

// Both checks detect a group ID that has an incompatible group type on the target. typeConflict covers consumer groups. otherTypeConflict
// covers share and streams groups: MirrorMaker 2 ignores them (MM2D-219), but the conflict still breaks a failover.
var (
	typeConflict = check.Check{Code: codes.GroupTypeConflict, Granularity: finding.PerGroup, SplitBy: finding.PerGroup, RequiredFacts: finding.TargetGroup,
		Applies: flow.AnyPartitionPassesFilters, SkipReason: GroupTypeUnknownReason, Run: findTypeConflict, Fixes: separateGroups}
	otherTypeConflict = check.Check{Code: codes.GroupTypeConflict, Granularity: finding.PerFlow, SplitBy: finding.PerGroup, RequiredFacts: finding.SourceGroups, OptionalFacts: finding.OtherTargetGroups,
		Applies: hasShareOrStreamsGroups, SkipReason: targetGroupsUnread, Run: findOtherTypeConflict, Fixes: separateGroups}
)

// GroupTypeUnknownReason returns why the target group's type is unknown, or nil. For a streams group, the source group's type counts too.
func GroupTypeUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	b, st := s.Row.TargetGroup().Get()
	if st != snapshot.Known {
		return nil
	}
	dst, ok := b.EffectiveType()
	if !ok {
		return b.Type.Reason()
	}
	if a := s.Flow.Src.Group(s.Group); a != nil && dst == kafka.TypeStreams {
		if _, ok := a.EffectiveType(); !ok {
			return a.Type.Reason()
		}
	}
	return nil
}

func findTypeConflict(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	fd := conflictOf(f, f.Src.Group(s.Group))
	if fd == nil {
		return nil
	}
	if f.IsGroupOffsetSyncOn() == flow.No {
		fd.Severity = finding.Warning
	} else if typeOnTarget(f, s.Group) == kafka.TypeShare {
		fd.Cause += "; the broker rejects MirrorMaker 2's commit on every group offset sync (GROUP_ID_NOT_FOUND)"
	}
	return fd
}

// conflictOf returns a finding if the target has a group with the same ID and an incompatible type.
func conflictOf(f *flow.Flow, a *snapshot.Group) *finding.Finding {
	if a == nil {
		return nil
	}
	b, st := flow.LookupGroup(f.Dst, a.ID).Get()
	src, _ := a.EffectiveType()
	dst, _ := b.EffectiveType()
	if st != snapshot.Known || !flow.GroupTypesIncompatible(src, dst, f.Dst.Version.ValueOr("")) {
		return nil
	}
	return &finding.Finding{
		Subject:         finding.Subject{Group: a.ID},
		Observed:        finding.NamedValues{{Name: "type on " + f.Source, Value: string(src)}, {Name: "type on " + f.Target, Value: string(dst)}, {Name: "state on " + f.Target, Value: string(b.State.ValueOr(""))}},
		Cause:           fmt.Sprintf("group %s is a %s group on %s and a %s group on %s, and these types cannot be converted", a.ID, src, f.Source, dst, f.Target),
		Consequence:     fmt.Sprintf("The application cannot join the group on %s (GROUP_ID_NOT_FOUND or INCONSISTENT_GROUP_PROTOCOL), and its translated offsets are not used there.", f.Target),
		ConfirmCommands: []finding.SuggestedCommand{typesCommand(f.Dst, a.ID), typesCommand(f.Src, a.ID)},
	}
}

func typeOnTarget(f *flow.Flow, group string) kafka.GroupType {
	g, _ := flow.LookupGroup(f.Dst, group).Get()
	kind, _ := g.EffectiveType()
	return kind
}

func separateGroups(x check.MergedFinding) []repair.Fix {
	f, group := x.Flow, x.Finding.Subject.Group
	after := "; MirrorMaker 2 then recreates the group"
	if isShareOrStreams(f.Src.Group(group)) {
		after = ""
	}
	tool := map[kafka.GroupType]string{kafka.TypeShare: "kafka-share-groups.sh", kafka.TypeStreams: "kafka-streams-groups.sh"}[typeOnTarget(f, group)]
	return repair.KafkaFix(fmt.Sprintf("If the group on %s belongs to another application, change the group ID of one of them. If it is a leftover of this application, stop its members and delete it there%s.", f.Target, after), repair.NextCommitWaitMs(f),
		repair.ManualStep{Text: "stop the consumers of the group on " + f.Target + " and keep them stopped until the next step is done", Interrupts: []string{"consumers of " + group + " on " + f.Target}, Undo: "start them again"},
		repair.ManualStep{Text: "delete the group and its offsets on " + f.Target, Destructive: true, Undo: "none: its offsets there are lost",
			Command: cmp.Or(tool, "kafka-consumer-groups.sh") + " --bootstrap-server " + repair.BootstrapArgs(f.Dst) + " --delete --group " + finding.ShellQuote(group)})
}

func isShareOrStreams(g *snapshot.Group) bool {
	t := g.Type.ValueOr("")
	return t == kafka.TypeShare || t == kafka.TypeStreams
}

func hasShareOrStreamsGroups(_ *flow.Model, s flow.CheckSubject) bool {
	return len(shareAndStreamsGroups(s.Flow)) > 0
}

// shareAndStreamsGroups returns the source's share and streams groups that pass the group filter. MirrorMaker 2 does not list such groups.
func shareAndStreamsGroups(f *flow.Flow) []*snapshot.Group {
	var out []*snapshot.Group
	gs := f.Src.Groups().ValueOr(nil)
	for i := range gs {
		if d := f.GroupFilterDecision(gs[i].ID); isShareOrStreams(&gs[i]) && f.IsGroupSelected(gs[i].ID) && d.Known && d.Passes {
			out = append(out, &gs[i])
		}
	}
	return out
}

func targetGroupsUnread(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if f.Dst.Groups().Unknown() {
		return orNotAsked(f.Dst.Groups().Reason())
	}
	for _, g := range shareAndStreamsGroups(f) {
		if on := f.Dst.Group(g.ID); on != nil && on.Type.Unknown() {
			return on.Type.Reason()
		}
	}
	return nil
}

func findOtherTypeConflict(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	var first *finding.Finding
	var ids []string
	for _, g := range shareAndStreamsGroups(s.Flow) {
		if fd := conflictOf(s.Flow, g); fd != nil {
			first = cmp.Or(first, fd)
			ids = append(ids, g.ID)
		}
	}
	if first == nil {
		return nil
	}
	first.Severity = finding.Warning
	if len(ids) > 1 {
		slices.Sort(ids)
		first.Subjects = check.SubjectsFromGroupIDs(ids)
		others := slices.DeleteFunc(ids, func(id string) bool { return id == first.Subject.Group })
		first.Cause += fmt.Sprintf("; the same applies to %s", flow.JoinTruncated(others, 5))
	}
	return first
}
