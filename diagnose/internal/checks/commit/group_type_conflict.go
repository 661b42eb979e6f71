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
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// typeConflict checks for a consumer group on the source whose ID belongs to a group of an incompatible type on the
// target.
var typeConflict = check.Check{
	Code:          codes.GroupTypeConflict,
	SplitBy:       finding.PerGroup,
	RequiredFacts: finding.TargetGroup,
	Applies:       flow.AnyPartitionPassesFilters,
	SkipReason:    outcome.GroupTypeUnknownReason,
}.OnGroup(findTypeConflict)

// otherTypeConflict checks for a share or streams group on the source whose ID belongs to a group of an incompatible
// type on the target. MirrorMaker 2 ignores share and streams groups (MM2D-219), but the conflict still breaks a
// failover.
var otherTypeConflict = check.Check{
	Code:          codes.GroupTypeConflict,
	SplitBy:       finding.PerGroup,
	RequiredFacts: finding.SourceGroups,
	Applies:       hasShareOrStreamsGroups,
	SkipReason:    targetGroupsUnknownReason,
}.OnFlow(findShareOrStreamsConflicts)

func findTypeConflict(f *flow.Flow, group string) check.Problem {
	if conflict, ok := typeConflictOf(f, f.Src.Group(group)); ok {
		return consumerGroupConflict{conflict}
	}
	return nil
}

func findShareOrStreamsConflicts(f *flow.Flow) check.Problem {
	var p shareOrStreamsConflicts
	for _, g := range shareAndStreamsGroups(f) {
		switch conflict, ok := typeConflictOf(f, g); {
		case ok && p.source == nil:
			p.conflictingTypes = conflict
		case ok:
			p.others = append(p.others, g.ID)
		}
	}
	if p.source == nil {
		return nil
	}
	return p
}

// typeConflictOf reports whether the target has a group with the same ID and a type that the broker cannot convert. All
// types of groups share one namespace of IDs.
func typeConflictOf(f *flow.Flow, source *snapshot.Group) (conflictingTypes, bool) {
	if source == nil {
		return conflictingTypes{}, false
	}
	target, exists := flow.LookupGroup(f.Dst, source.ID).Value()
	c := conflictingTypes{flow: f, source: source}
	c.onSource, _ = source.EffectiveType()
	c.onTarget, _ = target.EffectiveType()
	return c, exists && flow.GroupTypesIncompatible(c.onSource, c.onTarget, f.Dst.Version.OrZero())
}

func hasShareOrStreamsGroups(_ *flow.Model, s flow.CheckSubject) bool {
	return len(shareAndStreamsGroups(s.Flow)) > 0
}

// shareAndStreamsGroups returns the source's share and streams groups that pass the group filter.
func shareAndStreamsGroups(f *flow.Flow) (out []*snapshot.Group) {
	groups := f.Src.Groups().OrZero()
	for i := range groups {
		g := &groups[i]
		if g.IsShareOrStreams() && f.IsGroupSelected(g.ID) && f.GroupFilterDecision(g.ID).IsIncluded() {
			out = append(out, g)
		}
	}
	return out
}

func targetGroupsUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if f.Dst.Groups().Unknown() {
		return snapshot.OrNotRequested(f.Dst.Groups().Reason())
	}
	for _, g := range shareAndStreamsGroups(f) {
		if target := f.Dst.Group(g.ID); target != nil && target.Type.Unknown() {
			return target.Type.Reason()
		}
	}
	return nil
}

// conflictingTypes is a group ID with incompatible types on the two clusters.
type conflictingTypes struct {
	flow               *flow.Flow
	source             *snapshot.Group
	onSource, onTarget kafka.GroupType
}

func (c conflictingTypes) newFinding() *finding.Finding {
	f, group := c.flow, c.source.ID
	fd := &finding.Finding{
		Subject: finding.Subject{Group: group},
		Cause: fmt.Sprintf("group %s is a %s group on %s and a %s group on %s. Kafka cannot convert one type to the "+
			"other", group, c.onSource, f.Source, c.onTarget, f.Target),
		Consequence: fmt.Sprintf("The application cannot join the group on %s (GROUP_ID_NOT_FOUND or "+
			"INCONSISTENT_GROUP_PROTOCOL), and its translated offsets are not used there.", f.Target),
	}
	fd.AddEvidence("type on "+f.Source, string(c.onSource))
	fd.AddEvidence("type on "+f.Target, string(c.onTarget))
	addGroupStateEvidence(fd, f.Dst, group)
	fd.Confirm(listGroupTypesCommand(f.Dst, group), listGroupTypesCommand(f.Src, group))
	return fd
}

func (c conflictingTypes) Fixes(check.MergedFinding) []repair.Fix {
	f, group := c.flow, c.source.ID
	text := "If the group on " + f.Target + " belongs to another application, give one of the two applications a new " +
		"group ID. If the group is a leftover, stop its members and delete the group there"
	if !c.source.IsShareOrStreams() {
		text += ". MirrorMaker 2 then recreates the group"
	}
	tool := "kafka-consumer-groups.sh"
	switch c.onTarget {
	case kafka.TypeShare:
		tool = "kafka-share-groups.sh"
	case kafka.TypeStreams:
		tool = "kafka-streams-groups.sh"
	}
	stop := stopConsumersStep(f, group, " and keep them stopped until the next step is done")
	deleteGroup := repair.DeleteGroupStep(f.Dst, tool, group, "delete the group and its offsets on "+f.Target)
	inUse := repair.Doubt{
		Alternative: "another application uses the group on " + f.Target,
		Command:     tool + " --bootstrap-server " + repair.BootstrapArgs(f.Dst) + " --describe --group " + finding.ShellQuote(group),
		GoOnIf:      "its topics and offsets are a leftover",
	}
	return repair.KafkaFix(text+".", repair.NextCommitWaitMs(f), stop, repair.JudgedStep{Step: deleteGroup, Doubt: inUse})
}

type consumerGroupConflict struct{ conflictingTypes }

func (p consumerGroupConflict) Finding() *finding.Finding {
	fd := p.newFinding()
	if p.flow.IsGroupOffsetSyncOn() == tristate.No {
		fd.Severity = finding.Warning
	} else if p.onTarget == kafka.TypeShare {
		fd.Cause += ". The broker rejects each of MirrorMaker 2's commits (GROUP_ID_NOT_FOUND)"
	}
	return fd
}

// shareOrStreamsConflicts is the first conflict of a share or streams group, and the IDs of the others.
type shareOrStreamsConflicts struct {
	conflictingTypes
	others []string
}

func (p shareOrStreamsConflicts) Finding() *finding.Finding {
	fd := p.newFinding()
	fd.Severity = finding.Warning
	if len(p.others) > 0 {
		others := slices.Sorted(slices.Values(p.others))
		fd.Cause += ". The same applies to " + flow.JoinTruncated(others, 5)
		fd.Subjects = check.SubjectsFromGroupIDs(slices.Sorted(slices.Values(append(others, p.source.ID))))
	}
	return fd
}
