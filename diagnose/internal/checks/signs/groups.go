package signs

import (
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

const setOffsetsAdvice = "set the offsets with mm2doctor translate. MirrorMaker 2 does not lower an offset on the target."

// group is what the output shows of one group.
type group struct {
	flow               *flow.Flow
	id                 string
	onSource, onTarget snapshot.Fact[snapshot.Group]
	hasCheckpoint      bool
}

// ofGroups looks at every group that any output names.
func ofGroups(f *flow.Flow) (found []Sign) {
	hasCheckpoint := map[string]bool{}
	for _, g := range slices.Concat(f.Src.Groups().OrZero(), f.Dst.Groups().OrZero()) {
		hasCheckpoint[g.ID] = false
	}
	for _, c := range slices.Concat(f.CheckpointSummary.OrZero().Newest, f.Excerpts.Checkpoints) {
		hasCheckpoint[c.Group] = true
	}
	for _, id := range slices.Sorted(maps.Keys(hasCheckpoint)) {
		g := group{f, id, flow.LookupGroup(f.Src, id), flow.LookupGroup(f.Dst, id), hasCheckpoint[id]}
		if g.mayBelongToFlow() {
			found = append(found, slices.Concat(g.missingOnTarget(), g.membersOnTarget(), g.wrongOffsets())...)
		}
	}
	return found
}

func (g group) mayBelongToFlow() bool {
	f, onSource, onTarget := g.flow, g.onSource.OrZero(), g.onTarget.OrZero()
	isConsumer := onSource.UsesConsumerProtocol() && onTarget.UsesConsumerProtocol()
	livesElsewhere := g.onSource.Absent() || slices.Contains(f.GroupsOfTarget, g.id) || standing.GroupOf(f, g.id).RunsOnBothByDesign
	// Whoever pastes some groups of the source asks about those.
	isBystander := f.Src.Groups().Known() && g.onSource.Unknown()
	return f.IsGroupSelected(g.id) && isConsumer && !livesElsewhere && !isBystander
}

func (g group) hasSourceOffsets() bool { return g.onSource.OrZero().Offsets.Known() }

func (g group) describeOnSource() finding.SuggestedCommand {
	return showing(repair.DescribeGroupCommand(g.flow.Src, g.id), "whether the group consumes on "+g.flow.Source+", and how far it is")
}

// missingOnTarget names the first link that is missing between a group and its offsets on the target.
func (g group) missingOnTarget() []Sign {
	f := g.flow
	if !g.onTarget.Absent() {
		return nil
	}
	s := Sign{
		Subject:   finding.Subject{Group: g.id},
		IsAbsence: true,
		seen:      "group " + g.id + " was not found on " + f.Target,
		unless:    "the group is not meant to fail over",
		impact:    "After a failover, the group would start according to auto.offset.reset.",
		confirm:   g.describeOnSource(),
	}
	checkpoints, areKnown := f.CheckpointSummary.Value()
	wasAskedFor := f.Dst.Group(g.id) != nil && g.onSource.Unknown()
	switch filter := f.GroupFilterDecision(g.id); {
	case filter.IsExcluded() && wasAskedFor:
		s.Code, s.advice = codes.GroupFilteredOut, "include the group in groups, and not in groups.exclude."
		s.seen += ", and " + filter.ExclusionReason("group")
	case filter.IsExcluded():
		return nil
	case g.hasSourceOffsets() && !slices.ContainsFunc(f.PartitionsOfGroup(g.id), flow.GroupPartition.KnownToPassCheckpointFilters):
		return nil
	case g.hasSourceOffsets() && !g.hasCheckpoint:
		return g.ignoredByOldRelease(s)
	case f.IsGroupOffsetSyncOn() == tristate.No:
		s.Code, s.title, s.advice = codes.GroupOffsetSyncDisabled, "Group offset sync is disabled", "set sync.group.offsets.enabled = true."
		s.seen += ", and group offset sync is disabled"
		s.unless = "you set the offsets yourself at a failover"
	case g.hasCheckpoint:
		s.Code, s.advice = codes.TargetBehindCheckpoint, "add MirrorMaker 2's log, which shows a rejected commit as \"Unable to sync offsets\"."
		s.seen += ", although it has a checkpoint"
		s.unless = "the checkpoint is newer than sync.group.offsets.interval.seconds, or the group is no longer in use"
		s.confirm = showing(repair.DescribeGroupCommand(f.Dst, g.id), "whether the group is still missing, if you wait for that interval first")
		if f.IsGroupOffsetSyncOn() == tristate.Unknown {
			s.advice = "check sync.group.offsets.enabled, which is false by default (MM2D-301)."
			s.confirm = repair.ShowConnectorConfigCommand(f, flow.CheckpointConnectorClass, "whether group offset sync is enabled")
		}
	case areKnown && checkpoints.Partial == nil && wasAskedFor:
		s.Code, s.advice = codes.GroupWithoutCheckpoint, "make sure that the group commits offsets for a replicated topic."
		s.seen += ", and has no checkpoint"
		s.unless = "it is newer than refresh.groups.interval.seconds"
	default:
		return nil
	}
	return []Sign{s}
}

// ignoredByOldRelease completes the sign of a missing group that may commit without ever joining. No tool prints whether it does.
func (g group) ignoredByOldRelease(s Sign) []Sign {
	f, release := g.flow, g.flow.PossibleReleases().Version
	bug, _ := bugs.Lookup("MINOR-9545")
	othersHaveCheckpoints := len(f.CheckpointSummary.OrZero().Newest)+len(f.Excerpts.Checkpoints) > 0
	isAffected := !release.IsZero() && bug.AffectsVersion(release) && !f.Src.GroupHasMembers(g.id)
	if !isAffected || !othersHaveCheckpoints {
		return nil
	}
	s.Code, s.advice = codes.GroupWithoutCheckpoint, bug.Workaround
	s.seen += fmt.Sprintf(", shows no checkpoint, and has no members on %s. Release %s ignores groups whose consumers call assign()", f.Source, release)
	s.unless = "the group is newer than refresh.groups.interval.seconds"
	s.confirm = repair.ShowAssignedGroupsCommand(f)
	return []Sign{s}
}

func (g group) membersOnTarget() []Sign {
	f, onTarget := g.flow, g.onTarget.OrZero()
	isSynced := f.IsGroupOffsetSyncOn() != tristate.No && !f.GroupFilterDecision(g.id).IsExcluded()
	wasChecked := g.hasSourceOffsets() && onTarget.Offsets.Known()
	readsOnlyLocalTopics := len(onTarget.Offsets.OrZero()) > 0 && len(g.rowsOnTarget()) == 0
	if !f.Dst.GroupHasMembers(g.id) || !isSynced || wasChecked || readsOnlyLocalTopics || g.mayBeAtHomeOnTarget() {
		return nil
	}
	s := Sign{
		Code:    codes.GroupActiveOnTarget,
		Subject: finding.Subject{Group: g.id},
		seen: fmt.Sprintf("group %s has members on %s (state %s), so the broker rejects MirrorMaker 2's commits for it",
			g.id, f.Target, onTarget.State.OrZero()),
		unless:  "the group has moved to " + f.Target + " or has always run there",
		impact:  "The group's offsets on " + f.Target + " do not follow those on " + f.Source + ".",
		advice:  "stop the group's consumers on " + f.Target + ", unless they are meant to run there.",
		confirm: g.describeOnSource(),
	}
	if g.hasSourceOffsets() {
		s.confirm = showing(repair.DescribeGroupCommand(f.Dst, g.id), "who the members are, and whether the offsets on "+f.Target+" are behind")
	}
	return []Sign{s}
}

// mayBeAtHomeOnTarget reports whether nothing shows the group's direction. If offsets are synced both ways, every running group has
// members on the target of one flow.
func (g group) mayBeAtHomeOnTarget() bool {
	if assigned := standing.GroupOf(g.flow, g.id).Assigned.Home; assigned != standing.HomeUnknown {
		return assigned.Includes(standing.OnTarget)
	}
	reverse := g.flow.ReverseFlow()
	if reverse == nil || reverse.IsGroupOffsetSyncOn() == tristate.No {
		return false
	}
	return !g.hasCheckpoint && !g.flow.Src.GroupHasMembers(g.id)
}

// rowsOnTarget returns the partitions of this flow's target topics in which the group has an offset.
func (g group) rowsOnTarget() (rows []flow.GroupPartition) {
	for _, o := range g.onTarget.OrZero().Offsets.OrZero() {
		if topic, isReplicated := g.flow.SourceTopicOf(o.Topic); isReplicated {
			rows = append(rows, g.flow.ResolveGroupPartition(g.id, topic, o.Partition))
		}
	}
	return rows
}

func (g group) wrongOffsets() (found []Sign) {
	for _, row := range g.rowsOnTarget() {
		offset, log := row.TargetOffset().ValueOr(-1), row.TargetPartition().OrZero()
		wasChecked := g.hasSourceOffsets() && !row.SyncSummary().Unknown() && !row.Checkpoint().Unknown()
		if offset < 0 || wasChecked || !row.PassesCheckpointFilters().ValueOr(true) {
			continue
		}
		s := Sign{
			Subject: row.FindingSubject(),
			seen:    fmt.Sprintf("the group's offset in %s-%d on %s is %d", row.TargetTopicName, row.Part, g.flow.Target, offset),
			impact:  "After a failover, the group may skip records.",
			advice:  setOffsetsAdvice,
			confirm: g.firstMissingOutput(row),
		}
		checkpoint, hasCheckpoint := row.Checkpoint().Value()
		isNewest := hasCheckpoint && g.flow.CheckpointSummary.OrZero().Partial == nil
		mayBeCurrent := isNewest && (!g.hasSourceOffsets() || row.SourceOffset().ValueOr(flow.UnboundedOffset) <= checkpoint.Upstream)
		switch {
		case offset > log.End.ValueOr(offset):
			s.Code, s.unless = codes.NegativeLag, "a release up to 3.4.0 has translated it before its records arrived"
			s.seen += fmt.Sprintf(", but the log ends at %d (lag %s)", log.End.OrZero(), finding.FormatCount(log.End.OrZero()-offset))
		case offset < log.Start.OrZero():
			s.Code, s.unless = codes.TargetOffsetOutOfRange, "the offset has advanced since, or the source has deleted those records too"
			s.seen += fmt.Sprintf(", but the log starts at %d", log.Start.OrZero())
			s.advice = "let the group catch up before a failover, and raise the retention of the target topic."
		case mayBeCurrent && offset > checkpoint.Downstream && !row.ActiveOnTarget():
			s.Code, s.unless = codes.TargetAheadOfCheckpoint, "the group has moved there, or the checkpoints were printed earlier"
			s.seen += fmt.Sprintf(", but its checkpoint has %d", checkpoint.Downstream)
		default:
			continue
		}
		found = append(found, s)
	}
	return found
}

// firstMissingOutput returns the command for the first fact that the checks of a target offset lack.
func (g group) firstMissingOutput(row flow.GroupPartition) finding.SuggestedCommand {
	switch {
	case !g.hasSourceOffsets():
		return g.describeOnSource()
	case row.SyncSummary().Unknown():
		return repair.ConsumeWholeTopicCommand(g.flow.OffsetSyncsCluster(), g.flow.SyncsTopic, "OffsetSyncFormatter", "which offset would be right")
	}
	return repair.ConsumeWholeTopicCommand(g.flow.Dst, g.flow.CheckpointsTopic, "CheckpointFormatter", "whether MirrorMaker 2 wrote that offset")
}
