package check

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/note"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/obstacle"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/producer"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/scope"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// checkApplications returns the obstacles for the topics and ACLs that the wave would lack on the target, and for other groups
// that would stop getting records. earlier are the obstacles so far, whose topics are not named again.
func checkApplications(
	ctx context.Context, in *read.Reader, s *situation.Situation, found *Result, view *situation.SourceView, earlier []cutover.Obstacle,
) ([]cutover.Obstacle, error) {
	outgoing := nameset.Without(producer.OutgoingTopics(s, found.Topics), obstacle.UnusedReplicas(s.Previous, view))
	unreplicated := obstacle.UnreplicatedTopics(obstacle.WithoutIgnoredTopics(s, outgoing, found.selectedGroups), found.Plan, earlier)
	ofAccess := checkAccess(ctx, in, s, found, view)

	moving := history.Set{Groups: found.Groups, Topics: producer.MovingTopics(s, found.Topics)}
	found.Residents = scope.UnmovedResidents(s, view, found.Groups)
	found.AddNotes(note.Residents(s, found.Groups, found.Residents)...)
	grown, err := in.TestOutput(ctx, s, found.Groups)
	found.AddNotes(note.TestOutput(s, grown, err)...)
	found.Streams = note.StreamsApplications(found.Plan, view, s.History.CameByFailover)
	found.AddNotes(note.ExternalOffsets(found.Groups, view.Inventory.Uncommitted)...)
	found.AddNotes(note.Pipelines(view.Inventory, moving)...)
	found.AddNotes(note.ActiveActive(s, found.Groups)...)

	ahead, err := in.TopicsOfGroupsAhead(ctx, s, moving.Topics)
	shared, unsubscribed := obstacle.SharedTopics(s, moving, view), obstacle.Unsubscribed(s, moving.Topics, ahead)
	return slices.Concat(unreplicated, ofAccess, shared, unsubscribed), err
}

// checkAccess returns the obstacles for the ACLs that mm2doctor and the applications lack on the target. Anything that cannot
// be checked becomes a note.
func checkAccess(
	ctx context.Context, in *read.Reader, s *situation.Situation, found *Result, view *situation.SourceView,
) []cutover.Obstacle {
	var judged obstacle.AccessVerdict
	bug := in.Explain(ctx, s, "the ACLs", func(ctx context.Context) {
		judged = obstacle.OfAccess(s, in.Access(ctx, s, found.Set, found.Plan), s.RequiredGroups(found.Groups), found.Plan, view)
	})
	if bug != nil {
		judged.NoteUnchecked(s.To.Alias, ": %s", bug.Why)
	}
	found.MissingACLs, found.HasUncheckedACLs = judged.Missing, judged.HasUnchecked
	found.AddNotes(judged.Notes...)
	return judged.Obstacles
}

// checkOtherFlows returns obstacles for what the move takes from third clusters: their records, or their part as a standby.
func checkOtherFlows(in *read.Reader, s *situation.Situation, found *Result) []cutover.Obstacle {
	model, topics := in.ConfiguredModel(), producer.WithRoles(s, ofplan.TopicMoves(found.Plan))
	if s.Drill != cutover.NoDrill || !model.HasThirdCluster() {
		return nil
	}
	found.OtherFlows = history.OtherFlowsOf(model, s.Direction(), topics)
	moving := history.Set{Groups: found.Groups, Topics: history.ProducedTopics(topics)}
	feeds := history.FeedTasks(model, s.To.Alias, moving, found.OtherFlows)
	found.AddNotesAs(cutover.NoteRehearsal, note.LaterFeeds(s, feeds)...)
	return obstacle.OtherFlows(s, feeds)
}
