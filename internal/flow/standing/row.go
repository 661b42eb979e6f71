package standing

import (
	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/residence"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Row says what a group has done in one partition of a flow's target, and whether the flow is meant to serve it there.
type Row struct {
	Progress Progress
	// Author says who may have committed the offset on the target.
	Author committer.Author
	// StandbyAuthor is Author for a commit that is known to be from a time when the group ran on the source, and had no members on
	// the target.
	StandbyAuthor committer.Author
	// HasLeftSource is set if the group is idle on the source, and runs on the target or was placed there.
	HasLeftSource bool
	// MayBeRealProgress is set if stopping or rewinding the group on the target may hit production.
	MayBeRealProgress bool
	// HasMembersOnBoth is set if members consume the topic on the source, and its replica on the target.
	HasMembersOnBoth bool
	// ReadsOwnTopic is set if the group consumes "orders" on the target instead of the remote topic "a.orders", or did so last.
	ReadsOwnTopic bool
	Exclusion     Exclusion
	// Handover is nil unless other flows have taken the partition over.
	Handover *Handover
	// Detour is nil unless the standby gets the partition from the group's former home.
	Detour *Detour
}

// Progress says where a group has gone on consuming a partition.
type Progress int

const (
	// Stayed means that nothing shows the offset on the target to be the group's own progress.
	Stayed Progress = iota
	// MayHaveMoved means that it may have moved to the target and then stopped. That offset is correct after a move, but skips
	// records after a drill: do not call it safe, and do not advise a rewind.
	MayHaveMoved
	// Moved means that it has left the source and continued on the target. Its offset there is no translation.
	Moved
)

// Exclusion says what it means that a topic filter leaves a partition out.
type Exclusion int

const (
	// NotExcused means that no filter excludes the topic, or that one does so by mistake.
	NotExcused Exclusion = iota
	// ExcludedOnPurpose means that nothing suggests a mistake.
	ExcludedOnPurpose
	// LacksOnlyCheckpoints means that the source connector replicates the topic, the checkpoint connector excludes it, and the
	// group may still need an offset for it.
	LacksOnlyCheckpoints
	// HandedOverUnjudged means that the flow has replicated the partition before, and nothing shows that the route which has
	// replaced it protects the group.
	HandedOverUnjudged
)

// WasConsumedOnTarget reports whether one of the group's consumers is known to have committed the offset on the target.
func (r Row) WasConsumedOnTarget() bool { return r.Author.Is(committer.Consumer) }

var rowCache flow.Cache[Row]

func RowOf(row flow.GroupPartition) Row { return rowCache.PerGroupPartition(row, judgeRow) }

func judgeRow(row flow.GroupPartition) Row {
	return Row{
		Progress:          progressOf(row),
		Author:            residence.TargetAuthor(row),
		StandbyAuthor:     residence.StandbyAuthor(row),
		HasLeftSource:     residence.HasLeftSource(row),
		MayBeRealProgress: residence.MayBeRealProgress(row),
		HasMembersOnBoth:  residence.HasMembersOnBoth(row),
		ReadsOwnTopic:     residence.ReadsOwnTopic(row),
		Exclusion:         exclusionOf(row),
		Handover:          residence.HandoverOf(row),
		Detour:            residence.DetourOf(row),
	}
}

func progressOf(row flow.GroupPartition) Progress {
	switch residence.Moved(row) {
	case tristate.Yes:
		return Moved
	case tristate.Unknown:
		return MayHaveMoved
	}
	return Stayed
}

func exclusionOf(row flow.GroupPartition) Exclusion {
	switch {
	case residence.IsHandedOverUnjudged(row):
		return HandedOverUnjudged
	case !row.TopicFilterDecision().IsExcluded():
		return NotExcused
	case lacksOnlyCheckpoints(row):
		return LacksOnlyCheckpoints
	case row.IsExcludedUnintentionally(), activity.CountStoppedByFilter(row) != nil:
		return NotExcused
	}
	return ExcludedOnPurpose
}

// lacksOnlyCheckpoints takes a partition that the checkpoint connector excludes.
func lacksOnlyCheckpoints(row flow.GroupPartition) bool {
	isReplicated := row.Flow.SourceTopicFilterDecision(row.Topic).IsIncluded() && !row.TargetTopic().Absent()
	return isReplicated && row.GroupFilterDecision().IsIncluded() && !residence.HasLeftSource(row)
}

type (
	// Detour is how a standby gets a stream that a group has brought along from its former home.
	Detour = residence.Detour
	// Handover describes a partition that a flow excludes, while other flows take it into the same target topic.
	Handover = residence.Handover
	// HandoverState says whether those flows are known to protect the group.
	HandoverState = residence.HandoverState
)

const (
	JudgedAlongRoute = residence.JudgedAlongRoute
	RouteUnread      = residence.RouteUnread
	RouteLacksGroup  = residence.RouteLacksGroup
)
