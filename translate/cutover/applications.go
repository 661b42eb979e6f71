package cutover

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// checkApplications returns the obstacles for the topics and ACLs that the wave would lack on the target, and for other groups
// that would stop getting records. earlier are the obstacles so far, whose topics are not named again.
func (r *route) checkApplications(ctx context.Context, found *checkResult, view *sourceView, earlier []Obstacle) ([]Obstacle, error) {
	outgoing := without(r.outgoingTopics(found.Topics), unusedReplicas(r.previous, view))
	unreplicated := unreplicatedTopicsObstacle(r.withoutIgnoredTopics(outgoing, found.Groups), found.plan, earlier)
	ofAccess := r.checkAccess(ctx, found, view)

	moving := history.Set{Groups: found.Groups, Topics: r.movingTopics(found.Topics)}
	found.Residents = r.unmovedResidents(view, found.Groups)
	found.note(r.residentsNotes(found.Groups, found.Residents)...)
	grown, err := r.readTestOutput(ctx, found.Groups)
	found.note(r.testOutputNotes(grown, err)...)
	found.Streams = streamsApplications(found.plan, view, r.history.CameByFailover)
	found.note(externalOffsetsNotes(found.Groups, view.inventory.Uncommitted)...)
	found.note(pipelineNotes(view.inventory, moving)...)
	found.note(r.activeActiveNotes(found.Groups)...)

	ahead, err := r.readTopicsOfGroupsAhead(ctx, moving.Topics)
	return slices.Concat(unreplicated, ofAccess, r.sharedTopicsObstacle(moving, view), r.unsubscribedObstacle(moving.Topics, ahead)), err
}

// activeActiveNotes tell a planned move of groups that their producers could stay.
func (r *route) activeActiveNotes(groups []string) []string {
	if r.isSourceLost() || !r.isActiveActive() || r.wave.IsConsumersOnly || len(groups) == 0 {
		return nil
	}
	return []string{"Records are replicated in both directions, so the producers need not move. " +
		"To leave them running, add --consumers-only."}
}

// isUnaffected reports whether a group outside the wave loses nothing if the producers of a topic move to the target.
// That is so if the group already runs on the target, although it may still have offsets on the source, or if the
// target's records are replicated back to it.
func (r *route) isUnaffected(group, topic string) bool {
	isOneWay := !r.pair.isTwoWay
	isPlacedByHistory := r.history.HasMoved(group) || r.previous != nil && isOneWay
	if isPlacedByHistory && r.history.Location(group) != r.fromInfo.Alias {
		return true
	}

	producers := r.history.ProducersOf(topic)
	haveStayedOnTarget := isOneWay && producers.Cluster == r.toInfo.Alias && slices.Contains(producers.Readers, group)
	return haveStayedOnTarget || r.isResident(group) || r.getsRecordsOfTarget(group, topic)
}

// sharedTopicsObstacle returns an obstacle if groups outside the move consume the topics whose producers it moves.
func (r *route) sharedTopicsObstacle(moving history.Set, view *sourceView) []Obstacle {
	if r.isSourceLost() { // no producer can stay, and no group on the source is worse off for this move
		return nil
	}
	shared := view.sharedWithOthers(moving, func(group, topic string) bool { return r.isUnaffected(group, topic) })
	if len(shared.Groups) == 0 {
		return nil
	}

	from, to := r.fromInfo.Alias, r.toInfo.Alias
	remedy := "Add these groups to this move with --group."
	if r.history.HasWritten(r.wave) { // groups cannot be added to a wave that has already moved
		remedy = "Move all groups together: run cutover with a new wave name and without --group."
	}

	if r.wave.IsConsumersOnly {
		return []Obstacle{{
			ID:     SharedTopics,
			Title:  "Groups outside this move consume its output",
			Groups: shared.Groups,
			Topics: shared.Topics,
			Cause: fmt.Sprintf("these groups stay on %q, and the moving groups will write these topics on %q",
				from, to),
			Impact:       "These groups get no more records from the moving groups.",
			Fix:          textFix("Move these groups first, or in the same wave."),
			IsAcceptable: true,
		}}
	}

	return []Obstacle{{
		ID:           SharedTopics,
		Title:        "Groups outside this move consume the same topics",
		Groups:       shared.Groups,
		Topics:       shared.Topics,
		IsAcceptable: true,
		Cause:        fmt.Sprintf("these groups stay on %q", from),
		Impact:       fmt.Sprintf("These groups get no more records once the producers write to %q.", to),
		Fix:          textFix("%s Or leave the producers on %q with --consumers-only.", remedy, from),
	}}
}

// unsubscribedObstacle returns an obstacle for the groups that moved to the target before their producers, and do not
// consume the topics that those producers will write there. For example, a group that reads only "a.orders" on the
// target would miss what is produced to "orders". consumed has the topics of those groups there, and is nil if they do not matter.
func (r *route) unsubscribedObstacle(topics []string, consumed map[string][]string) []Obstacle {
	if consumed == nil {
		return nil
	}
	var unsubscribed history.Set
	for _, topic := range topics {
		for _, id := range r.history.GroupsAheadOf(r.fromInfo.Alias, topic) {
			if !slices.Contains(consumed[id], topic) {
				unsubscribed.Groups = append(unsubscribed.Groups, id)
				unsubscribed.Topics = append(unsubscribed.Topics, topic)
			}
		}
	}

	if len(unsubscribed.Groups) == 0 {
		return nil
	}
	return []Obstacle{{
		ID:     SharedTopics,
		Title:  "Groups that have moved do not consume the producers' topics",
		Groups: sorted.Set(unsubscribed.Groups),
		Topics: sorted.Set(unsubscribed.Topics),
		Cause: fmt.Sprintf("these groups do not subscribe to these topics on %q, "+
			"or are stopped and have no offset in them", r.toInfo.Alias),
		Impact: fmt.Sprintf("They would miss what the producers write to %q.", r.toInfo.Alias),
		Fix: textFix("Make sure that the topics exist on %q, "+
			"and run the groups with these topics in their subscriptions.", r.toInfo.Alias),
		IsAcceptable: true,
	}}
}

// pipelineNotes returns notes on the groups that produce records in their transactions: one for each such group in the
// wave, and one for each outside it that writes a topic of the wave. It also notes if the search for them failed.
func pipelineNotes(v *saved.Inventory, wave history.Set) (notes []string) {
	if v.IsOffsetsTopicHidden {
		notes = append(notes, fmt.Sprintf("mm2doctor could not check whether one application produces what another "+
			"consumes, because %v. Move such applications together.", v.PipelinesError))
	} else if v.PipelinesError != "" {
		notes = append(notes, "mm2doctor could not fully check whether one application produces what another "+
			"consumes: "+v.PipelinesError)
	}

	for _, p := range v.Pipelines {
		verb := "writes"
		outputs := flow.JoinTruncated(p.Outputs, 5)
		if !p.IsCertain {
			verb = "may write"
		}
		switch {
		case sorted.Contains(wave.Groups, p.Group):
			notes = append(notes, fmt.Sprintf("%s %s %s in its transactions. Move the consumers of that output "+
				"together with this group, or earlier.", p.Group, verb, outputs))
		case overlaps(p.Outputs, wave.Topics):
			notes = append(notes, fmt.Sprintf("%s is not in this move, but %s %s. During the move, "+
				"this group has to stop with the producers, and then restart on the same cluster.",
				p.Group, verb, outputs))
		}
	}
	return notes
}

// externalOffsetsNotes returns notes on the consumers that may keep their offsets outside Kafka, where a move cannot
// set them: Connect sinks, and the groups that run without committed offsets.
func externalOffsetsNotes(groups, uncommitted []string) (notes []string) {
	sinks := filter(groups, func(id string) bool { return strings.HasPrefix(id, "connect-") })
	if len(sinks) > 0 {
		notes = append(notes, "A Connect sink that keeps its offsets in its own system (HDFS, S3 with "+
			"exactly-once, Snowflake, Iceberg) ignores the offsets that cutover sets. Check whether these groups "+
			"are such sinks: "+flow.JoinTruncated(sinks, 5))
	}
	if len(uncommitted) > 0 {
		notes = append(notes, "Cutover does not move groups that run without committed offsets. The application or "+
			"auto.offset.reset decides where these groups start: "+flow.JoinTruncated(sorted.Set(uncommitted), 5))
	}
	return notes
}

// readTopicsOfGroupsAhead returns, by group, what those consume on the target that have moved there before the producers of the
// topics. It returns nil if there are none, and in a drill, which moves no producers.
func (r *route) readTopicsOfGroupsAhead(ctx context.Context, topics []string) (map[string][]string, error) {
	ahead := r.history.GroupsAheadOf(r.fromInfo.Alias, topics...)
	if len(ahead) == 0 || r.Drill != NoDrill {
		return nil, nil
	}
	live, err := r.to.groups(ctx, ahead)
	if err != nil {
		return nil, err
	}
	consumed := map[string][]string{}
	for _, id := range ahead {
		if consumed[id] = live[id].SubscribedTopics; len(consumed[id]) == 0 {
			consumed[id] = live[id].CommittedTopics()
		}
	}
	return consumed, nil
}
