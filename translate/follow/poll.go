package follow

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// poll reads the groups, checkpoints, offset syncs and topics that may have changed. unlisted is the error of a partly failed ListGroups:
// new groups may then be missed, but known groups are still fetched by name.
func (f *Follower) poll(ctx context.Context, now time.Time) (unlisted, err error) {
	list, err := f.source.client.ListGroups(ctx)
	if err != nil {
		return nil, fmt.Errorf("the source is unreachable: %w", err)
	}
	f.trackListedGroups(list.Groups)
	f.checkLogBounds(ctx, now)
	watched := f.groupsToPoll(ctx, now)
	var ids, targetIDs []string
	var refs []wire.GroupIDAndType
	for _, g := range watched {
		ids, targetIDs, refs = append(ids, g.id), append(targetIDs, g.targetID), append(refs, wire.GroupIDAndType{ID: g.targetID})
	}
	byTargetID := make(map[string]*group, len(f.groups))
	for _, g := range f.groups {
		byTargetID[g.targetID] = g
	}
	// Fetch offsets before group states, so that a member that joins in between is noticed.
	targetOffsets := f.target.client.FetchCommittedOffsets(ctx, targetIDs)
	states := f.target.client.DescribeGroups(ctx, refs)
	if err := f.mm2.readCheckpoints(ctx, f.target.client, byTargetID, f.mayCommitForGroup); err != nil {
		return nil, err
	}
	f.readSyncs(ctx, now)
	positions := f.source.client.FetchCommittedOffsets(ctx, ids)
	sourceStates := f.describeOnSource(ctx, watched)
	f.readSubscriptions(ctx, watched, now)
	f.trackSourceTopics(positions)
	// readTopics also verifies the cluster ids, so call it before using any offsets from this round.
	if err := f.readTopics(ctx, now); err != nil {
		return nil, err
	}
	f.readReturnEvidence(ctx, watched, positions, now)
	for _, g := range watched {
		f.keepConsumptionOfDeletedTopics(g)
		source, target := positions[g.id], targetOffsets[g.targetID]
		err := cmp.Or(firstError(source), firstError(target), states[g.targetID].Err, sourceStates[g.id].Err)
		if isGoneFromBoth := err == nil && len(source.Offsets)+len(target.Offsets) == 0; isGoneFromBoth && f.isTwoWay {
			f.forgetTraces(g)
		}
		switch isGone := !g.isListed && len(source.Offsets) == 0; {
		case err != nil:
			g.markReadFailed(err)
		case len(source.Offsets) == 0 && g.mayReappearOnSource(now):
			g.markVanished(now)
		case isGone:
			delete(f.groups, g.id)
			f.sorted = nil
		default:
			if f.isTwoWay {
				g.observeSource(source.Offsets, sourceStates[g.id], now)
			}
			f.observeDeletion(g, target.Offsets)
			g.observe(source.Offsets, target.Offsets, states[g.targetID], now)
		}
	}
	return list.Err(), nil
}

// describeOnSource returns nil for a one-way flow, in which only readReturnEvidence needs the members on the source.
func (f *Follower) describeOnSource(ctx context.Context, groups []*group) map[string]wire.GroupDescription {
	if !f.isTwoWay {
		return nil
	}
	refs := lists.Map(groups, func(g *group) wire.GroupIDAndType { return wire.GroupIDAndType{ID: g.id, Type: g.kind} })
	return f.source.client.DescribeGroups(ctx, refs)
}

// Idle groups take turns being read on the target. Each poll reads at least idleGroupsPerRound of them, and more if needed to read them all
// within idleGroupRounds polls.
const idleGroupsPerRound, idleGroupRounds = 50, 15

// groupsToPoll returns the groups to read on both clusters in this poll. They include idle groups whose source offsets have changed.
func (f *Follower) groupsToPoll(ctx context.Context, now time.Time) (out []*group) {
	f.listActiveTargetGroups(ctx, now)
	var quiet, outside []*group
	for _, g := range f.groups {
		switch {
		case f.isDue(g, now), !g.isListed:
			out = append(out, g)
		case g.status.State == "" && !f.isTwoWay && g.isWritten():
			outside = append(outside, g)
		case f.active[g.targetID] != g.targetInfo.State.Active(), now.Sub(g.changedAt) < idlePeriod:
			out = append(out, g)
		default:
			quiet = append(quiet, g)
		}
	}
	slices.SortFunc(quiet, func(a, b *group) int { return a.lastSeen.Compare(b.lastSeen) })
	turn := min(len(quiet), max(idleGroupsPerRound, 1+len(quiet)/idleGroupRounds))
	out, quiet = append(out, quiet[:turn]...), append(outside, quiet[turn:]...)
	ids := lists.Map(quiet, func(g *group) string { return g.id })
	positions := f.source.client.FetchCommittedOffsets(ctx, ids)
	for _, g := range quiet {
		if p := positions[g.id]; p.Err != nil || !slices.Equal(p.Offsets, g.source) {
			out = append(out, g)
		}
	}
	return out
}

// listActiveTargetGroups uses ListGroups to notice consumers on the target early. It is only a hint: a group is always read before it is written.
func (f *Follower) listActiveTargetGroups(ctx context.Context, now time.Time) {
	if now.Sub(f.activeListed) < idlePeriod {
		return
	}
	f.active, f.activeListed = map[string]bool{}, now
	onTarget, _ := f.target.client.ListGroups(ctx)
	for _, l := range onTarget.Groups {
		if l.State.Active() {
			f.active[l.ID] = true
		}
	}
}

func (f *Follower) trackListedGroups(listed []wire.ListedGroup) {
	for _, g := range f.groups {
		g.isListed = false
	}
	for _, id := range f.config.Selection.Groups {
		if flow.IsLiteralPattern(id) {
			f.group(id)
		}
	}
	for _, l := range listed {
		if g := f.group(l.ID); g != nil {
			g.isListed, g.kind, g.protocol = true, l.Type, l.ProtocolType
			hasStartedOrStopped := f.isTwoWay && l.State != "" && l.State.Active() != g.onSource.hasMembers
			g.isDue = g.isDue || hasStartedOrStopped
			if !f.isTwoWay { // its groups are not described on the source
				g.onSource.hasMembers = l.State.Active()
			}
		}
	}
	// If two source groups map to one target group, put both in this round's plan, so that it detects and refuses the collision.
	for from, to := range f.config.Selection.GroupMap {
		if a, b := f.groups[from], f.groups[to]; a != nil && b != nil && a != b && a.targetID == b.targetID {
			a.isDue, b.isDue = true, true
		}
	}
}

// group returns the state of a group, creating it if needed. It returns nil for an id that --group excludes.
func (f *Follower) group(id string) *group {
	if sel := &f.config.Selection; f.groups[id] == nil && f.isGroupNamed(id) {
		f.groups[id] = &group{id: id, targetID: cmp.Or(sel.GroupMap[id], id), trackedSince: f.config.Now(), isDue: true}
		f.sorted = nil
	}
	return f.groups[id]
}

func (f *Follower) mayCommitForGroup(targetID string) bool {
	return f.isGroupNamed(targetID) || len(f.config.Selection.GroupMap) > 0
}

func firstError(r wire.GroupOffsetsResult) error {
	for i := range r.Offsets {
		if err := r.Offsets[i].Err; err != nil {
			return err
		}
	}
	return r.Err
}

// readSyncs reads new offset syncs, and schedules a recheck of groups whose topics MirrorMaker 2 is replicating again.
func (f *Follower) readSyncs(ctx context.Context, now time.Time) {
	if f.config.Selection.TargetCandidates != nil {
		return
	}
	on := f.source
	if f.mm2.syncsOn == f.target.base.Alias {
		on = f.target
	}
	repeats := f.syncs.ReadNewSyncs(ctx, on.client, f.mm2.syncsTopic)
	f.recheckBelowNewHoles()
	if len(repeats.Topics)+len(repeats.PossibleFrom) == 0 {
		return
	}
	mayBeRepeated := func(t translation) bool {
		from, isNoted := repeats.PossibleFrom[t.from()]
		return isNoted && t.Offset > from
	}
	for _, g := range f.groups {
		if slices.ContainsFunc(g.translations, func(t translation) bool { return repeats.Topics[t.Topic] }) {
			g.recheckAt = now.Add(idlePeriod)
		} else if slices.ContainsFunc(g.translations, mayBeRepeated) {
			g.scheduleRecheck(now.Add(idlePeriod))
		}
	}
}

// trackSourceTopics marks topics with committed offsets as in use. For a new one, follow lists the target's topics to find its replica.
func (f *Follower) trackSourceTopics(positions map[string]wire.GroupOffsetsResult) {
	for _, r := range positions {
		for i, o := range r.Offsets {
			if (i == 0 || o.Topic != r.Offsets[i-1].Topic) && !f.source.inUse[o.Topic] {
				f.source.inUse[o.Topic], f.target.listed = true, time.Time{}
			}
		}
	}
}

func (f *Follower) readTopics(ctx context.Context, now time.Time) error {
	for _, c := range []*cluster{f.target, f.source} {
		changed, err := c.readTopics(ctx, now)
		if err != nil {
			return err
		}
		for _, g := range f.groups {
			g.isDue = g.isDue || changed
		}
	}
	f.noteFirstPartitions()
	defer clear(f.source.changed)
	defer clear(f.target.changed)
	return f.refreshTopicPairs(ctx, now)
}

func (f *Follower) sortedGroups() []*group {
	if f.sorted == nil {
		f.sorted = slices.SortedFunc(maps.Values(f.groups), func(a, b *group) int { return cmp.Compare(a.id, b.id) })
	}
	return f.sorted
}

func (f *Follower) dueGroups(now time.Time) (out []*group) {
	for _, g := range f.sortedGroups() {
		g.noteRest(now)
		if g.wasReadAt(now) && f.isDue(g, now) {
			out = append(out, g)
		}
	}
	return out
}

func (f *Follower) isDue(g *group, now time.Time) bool {
	return g.isDue || isTimeReached(g.retryAt, now) || isTimeReached(g.recheckAt, now) || g.isPending() && f.writer != nil
}

func isTimeReached(at, now time.Time) bool { return !at.IsZero() && !now.Before(at) }
