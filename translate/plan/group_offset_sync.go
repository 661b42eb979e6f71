package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Values of OverwriteForecast.Status: what a running MirrorMaker 2 will do to the offsets that a plan commits.
const (
	statusHolds       = "holds"
	statusRaised      = "raised"
	statusOverwritten = "overwritten"
	statusUnknown     = "unknown"
)

// forecastOverwrite predicts whether MirrorMaker 2's group offset sync (2.7.0 and later) will change a group's offsets. MirrorMaker 2
// periodically commits its latest checkpoints to an empty group if they are higher than the group's offsets. If it cannot describe the
// group, it commits lower ones too.
func (d *Draft) forecastOverwrite(g *groupDraft) OverwriteForecast {
	on, known, why := false, true, ""
	if d.groupSyncFlow != nil {
		on, known, why = d.groupSyncFlow.ExplainGroupOffsetSyncEnabled()
	}
	switch {
	case g.isShare:
		return OverwriteForecast{Status: statusHolds, Reason: "MirrorMaker 2 does not sync share group offsets"}
	case d.groupSyncFlow == nil:
		return OverwriteForecast{Status: statusHolds, Reason: "no flow syncs group offsets to " + d.to.Alias}
	case known && !on:
		return OverwriteForecast{Status: statusHolds, Reason: "MirrorMaker 2 does not sync group offsets to this cluster: " + why}
	}
	h := d.compareWithCheckpoints(g)
	if h.Status == statusHolds {
		return h
	}
	if !known {
		return OverwriteForecast{
			Status:  statusUnknown,
			Reason:  "it is unknown whether MirrorMaker 2 syncs group offsets to this cluster: " + why,
			Actions: applyWhileStopped,
		}
	}
	works, told, state := d.groupSyncFlow.CheckpointConnectorRunning()
	filter := d.groupSyncFlow.ExplainGroupFilter(g.group.Group)
	liveness, _ := d.groupSyncFlow.Liveness()
	cannotRestart := d.sel.SourceLost && liveness >= flow.LivenessSuspect // it does not start without its source
	switch isPrevented := told && !works || filter.Known && !filter.Passes || cannotRestart; {
	// A move ends with the group's exclusion, so it does not matter what a restarted connector would do.
	case d.sel.Move != nil && isPrevented && h.Status != statusRaised:
		return OverwriteForecast{Status: statusHolds, Reason: "group offset sync is stopped, or excludes the group", IsPrevented: true}
	case told && !works && h.Status == statusRaised:
		h.Status, h.Reason = statusHolds, "MirrorMaker 2 is not running ("+state+"); when it runs, it only advances the group's offsets"
	case told && !works:
		h.Reason += "; MirrorMaker 2 is not running (" + state + "), so this applies once it is started"
	case !told:
		h.Reason += "; " + state
	}
	return h
}

// compareWithCheckpoints predicts what group offset sync does to a group's planned offsets, given that it is enabled.
func (d *Draft) compareWithCheckpoints(g *groupDraft) OverwriteForecast {
	kind := kafka.GroupType(g.group.TargetType)
	blind, blindKnown := false, true
	if kind != "" {
		a := d.groupSyncFlow.CannotDescribeGroupType(kind)
		blind, blindKnown = a == tristate.Yes, a != tristate.Unknown
	}
	overwritten, wrong, unread, higher, wouldRecur, hasCheckpoint := "", "", "", "", false, false
	for _, x := range g.rows {
		r := x.row
		if r.TargetOffset == nil || r.Action != ActionCommit && r.Action != ActionAlreadyCorrect {
			continue
		}
		name := kafka.TopicPartition{Topic: r.TargetTopic, Partition: r.Partition}
		c, st := x.checkpoint.Get()
		switch {
		case st == snapshot.Unknown:
			unread = fmt.Sprintf("MirrorMaker 2's checkpoint for %s is unknown: %s", name, x.checkpoint.Reason())
			continue
		}
		above := r.MM2Offset != nil && *r.MM2Offset > *r.TargetOffset && !(x.skipsNothingAt(*r.MM2Offset) && r.Basis != ByFile)
		if above && !(st == snapshot.Known && c.Downstream > *r.TargetOffset) {
			higher = fmt.Sprintf("MirrorMaker 2 translates the committed offset in %s to %d, above the planned %d: it will commit that with its next checkpoint", name, *r.MM2Offset, *r.TargetOffset)
		}
		if st == snapshot.Absent {
			continue
		}
		hasCheckpoint = true
		if isLeftAlone := c.Downstream <= *r.TargetOffset && !blind && blindKnown; isLeftAlone {
			continue
		}
		recommit := fmt.Sprintf("while the group has no members, MirrorMaker 2 will replace the planned offset in "+
			"%s (%d) with its checkpoint (%d) within %d s",
			name, *r.TargetOffset, c.Downstream, d.groupSyncFlow.GroupSyncIntervalSeconds())
		switch {
		case c.Downstream > *r.TargetOffset && x.skipsNothingAt(c.Downstream) && r.Basis != ByFile:
			// This case is harmless: no replicated record lies between the planned offset and the checkpoint, so both
			// lead to the same record.
		case c.Downstream > *r.TargetOffset:
			overwritten = cmp.Or(overwritten, recommit)
			if r.SourceCommit != nil && c.Upstream <= r.SourceCommit.Offset && r.IsKnownToSkipAt(c.Downstream, x.counts) {
				wrong = cmp.Or(wrong, recommit+"; that offset is wrong, and survives restarts and upgrades because it is stored in the checkpoints topic")
				wouldRecur = wouldRecur || above
			}
		case c.Downstream < *r.TargetOffset && blind:
			overwritten = cmp.Or(overwritten, recommit+fmt.Sprintf(". That is a rewind: this version cannot read "+
				"the offsets of a group of type %s", kind))
		case c.Downstream < *r.TargetOffset && !blindKnown:
			unread = fmt.Sprintf("up to 3.7.2, MirrorMaker 2 overwrites the offsets of an empty group of type %s with its checkpoint on every sync, even if that rewinds it (%s: %d), and the version is unknown: specify it with --mm2-version", kind, name, c.Downstream)
		}
	}
	mayExtrapolate, _ := d.groupSyncFlow.ExtrapolatesOffsets()
	switch {
	case wrong != "" && wouldRecur && !d.hasRecreatedTopic(g) && mayExtrapolate: // 3.4.0 or earlier would write the wrong checkpoint again
		todo := d.purgeActions(g)
		applied := slices.Index(todo, ApplySavedPlan) + 1
		return OverwriteForecast{
			Status:  statusOverwritten,
			Reason:  wrong + "; this version extrapolates offsets and would compute it again",
			Actions: slices.Insert(todo, applied, UpgradeMM2OrKeepStopped),
		}
	case wrong != "" && wouldRecur && !d.hasRecreatedTopic(g):
		return OverwriteForecast{
			Status:  statusOverwritten,
			Reason:  wrong + "; MirrorMaker 2 also translates the committed offset to a value above the planned one",
			Actions: applyWhileStopped,
		}
	case wrong != "":
		return OverwriteForecast{Status: statusOverwritten, Reason: wrong, Actions: d.purgeActions(g)}
	case overwritten != "" || higher != "":
		return OverwriteForecast{Status: statusOverwritten, Reason: cmp.Or(overwritten, higher), Actions: applyWhileStopped}
	case unread != "":
		return OverwriteForecast{Status: statusUnknown, Reason: unread, Actions: applyWhileStopped}
	case d.hasBlockingNegativeOffset(g):
		return OverwriteForecast{
			Status:  statusRaised,
			Reason:  "a negative offset in this group blocks MirrorMaker 2's commits (up to 3.5.1) until MirrorMaker 2 is restarted; after that it advances the group's offsets, and never rewinds them",
			Actions: []MM2Action{ApplyPlan, RestartGroupOffsetSync},
		}
	case hasCheckpoint:
		return OverwriteForecast{Status: statusRaised, Reason: "MirrorMaker 2 advances the offset when its checkpoint passes it, and never rewinds it unless a sync is under way during the write; once the group has members, it no longer changes it"}
	}
	return OverwriteForecast{Status: statusHolds, Reason: "MirrorMaker 2 has no checkpoint for this group"}
}

func (x *rowDraft) skipsNothingAt(at int64) bool { return skipsNothing(x.counts, at) }

func skipsNothing(counts []OffsetImpact, at int64) bool {
	return slices.ContainsFunc(counts, func(c OffsetImpact) bool { return c.Offset == at && c.Skipped == 0 })
}

// TranslatedOffset returns the translated offset of this partition, even if committing it is refused. It is nil if there is none.
func (r *Row) TranslatedOffset() *int64 { return cmp.Or(r.TargetOffset, r.RefusedOffset) }

// IsKnownToSkipAt reports whether a consumer starting at the given target offset would certainly skip unconsumed records. It is false for
// an offset within the bounds of an inexact translation. Pass this partition's TranslationResult.Impacts as counts.
func (r *Row) IsKnownToSkipAt(at int64, counts []OffsetImpact) bool {
	if r.Bound == nil || at <= r.TargetLogEnd && skipsNothing(counts, at) {
		return false
	}
	to := r.TranslatedOffset()
	return at > r.Bound[1] || r.Basis != ByFile && to != nil && at > *to && r.Verdict.FoundFirstUnconsumed()
}

// MaySkipAt reports whether a target offset is above the translated offset, unless counts show that it skips no record.
func (r *Row) MaySkipAt(at int64, counts []OffsetImpact) bool {
	to := r.TranslatedOffset()
	return to != nil && at > *to && !(at <= r.TargetLogEnd && skipsNothing(counts, at))
}

// hasBlockingNegativeOffset reports whether the target group has a negative offset that breaks group offset sync. Up to 3.5.1 it causes an
// exception in every interval, and stays cached until a restart (KAFKA-15607).
func (d *Draft) hasBlockingNegativeOffset(g *groupDraft) bool {
	v := d.groupSyncFlow.PossibleReleases().Version
	if g.target == nil || !v.IsZero() && !v.Before(3, 5, 2) {
		return false
	}
	for _, o := range g.target.Offsets.ValueOr(nil) {
		if o.Offset < 0 {
			return true
		}
	}
	return false
}

// applyWhileStopped is the procedure that keeps MirrorMaker 2 from overwriting a plan's offsets: stop group offset sync, apply, leave it off.
var applyWhileStopped = []MM2Action{StopGroupOffsetSync, ApplyPlan, KeepMM2Stopped}

// purgeActions returns the actions that delete wrong checkpoints while MirrorMaker 2, which caches them, is stopped. If a topic was
// recreated, the offset syncs are deleted too.
func (d *Draft) purgeActions(g *groupDraft) []MM2Action {
	if d.hasRecreatedTopic(g) {
		return []MM2Action{CaptureSnapshot, StopAllConnectors, DeleteCheckpoints, DeleteOffsetSyncs, ApplySavedPlan, StartAllConnectors}
	}
	return []MM2Action{CaptureSnapshot, StopGroupOffsetSync, DeleteCheckpoints, ApplySavedPlan, StartGroupOffsetSync}
}

// RecreatedTopicCheckCodes lists the diagnosis checks whose findings affect a plan: those that detect recreated topics.
var RecreatedTopicCheckCodes = []finding.Code{codes.OffsetSyncRewound, codes.OffsetFromEarlierTopic}

func (d *Draft) hasRecreatedTopic(g *groupDraft) bool {
	return slices.ContainsFunc(g.rows, func(x *rowDraft) bool { return d.isTopicRecreated(x.row.Topic) })
}

func (d *Draft) isTopicRecreated(topic string) bool {
	return d.diagnose != nil && flow.CachePerFlow(d.flow, "recreated topics", d.recreatedTopics)[topic]
}

func (d *Draft) recreatedTopics(*flow.Flow) map[string]bool {
	topics := map[string]bool{}
	for _, f := range d.diagnose().Findings {
		if f.Code == codes.OffsetFromEarlierTopic || f.Code == codes.OffsetSyncRewound && f.Slug == slugs.TargetRecreated {
			for _, s := range append(f.Subjects, f.Subject) {
				topics[s.Topic] = true
			}
		}
	}
	return topics
}
