package follow

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// look reads what may have changed. unlisted is why new groups may have been missed; the known ones are asked for by name.
func (f *Follower) look(ctx context.Context, now time.Time) (unlisted, err error) {
	list, err := f.source.client.ListGroups(ctx)
	if err != nil {
		return nil, fmt.Errorf("the source does not answer: %w", err)
	}
	f.admit(list.Groups)
	f.readEnds(ctx, now)
	watched := f.watched(ctx, now)
	var ids, targetIDs []string
	var refs []wire.GroupRef
	for _, g := range watched {
		ids, targetIDs, refs = append(ids, g.id), append(targetIDs, g.targetID), append(refs, wire.GroupRef{ID: g.targetID})
	}
	byTargetID := make(map[string]*group, len(f.groups))
	for _, g := range f.groups {
		byTargetID[g.targetID] = g
	}
	// Offsets first: a member that joins in between is seen.
	held := f.target.client.FetchOffsets(ctx, targetIDs)
	states := f.target.client.DescribeGroups(ctx, refs)
	if err := f.mirror.readCheckpoints(ctx, f.target.client, byTargetID, f.mayBeWritten); err != nil {
		return nil, err
	}
	f.readSyncs(ctx, now)
	positions := f.source.client.FetchOffsets(ctx, ids)
	f.noteTopics(positions)
	// Before anything is believed: this also proves which clusters have answered.
	if err := f.readTopics(ctx, now); err != nil {
		return nil, err
	}
	for _, g := range watched {
		source, target := positions[g.id], held[g.targetID]
		err := cmp.Or(faultIn(source), faultIn(target), states[g.targetID].Err)
		switch isGone := !g.isListed && len(source.Offsets) == 0; {
		case err != nil:
			g.unread(err)
		case len(source.Offsets) == 0 && g.mayComeBack(now):
			g.vanish(now)
		case isGone:
			delete(f.groups, g.id)
			f.sorted = nil
		default:
			g.see(source.Offsets, target.Offsets, states[g.targetID], now)
		}
	}
	return list.Missing(), nil
}

// Groups that stand still on the source take turns in being read on the target: so many in a round, and each within so many rounds.
const quietPerRound, quietRounds = 50, 15

// watched are the groups to be read on both sides. The others were just seen to stand still on the source.
func (f *Follower) watched(ctx context.Context, now time.Time) (out []*group) {
	f.listActive(ctx, now)
	var quiet, outside []*group
	for _, g := range f.groups {
		switch {
		case f.isDue(g, now), !g.isListed:
			out = append(out, g)
		case g.standing.State == "":
			outside = append(outside, g)
		case f.active[g.targetID] != g.there.State.Active(), now.Sub(g.changedAt) < idleProof:
			out = append(out, g)
		default:
			quiet = append(quiet, g)
		}
	}
	slices.SortFunc(quiet, func(a, b *group) int { return a.lastSeen.Compare(b.lastSeen) })
	turn := min(len(quiet), max(quietPerRound, 1+len(quiet)/quietRounds))
	out, quiet = append(out, quiet[:turn]...), append(outside, quiet[turn:]...)
	ids := make([]string, len(quiet))
	for i, g := range quiet {
		ids[i] = g.id
	}
	positions := f.source.client.FetchOffsets(ctx, ids)
	for _, g := range quiet {
		if p := positions[g.id]; p.Err != nil || !slices.Equal(p.Offsets, g.source) {
			out = append(out, g)
		}
	}
	return out
}

// listActive finds consumers on the target sooner than the turns of quiet groups would. It is a hint only: no group is written
// without being read.
func (f *Follower) listActive(ctx context.Context, now time.Time) {
	if now.Sub(f.activeListed) < idleProof {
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

// admit takes in new groups.
func (f *Follower) admit(listed []wire.ListedGroup) {
	for _, g := range f.groups {
		g.isListed = false
	}
	for _, id := range f.config.Selection.Groups {
		if flow.Literal(id) {
			f.group(id)
		}
	}
	for _, l := range listed {
		if g := f.group(l.ID); g != nil {
			g.isListed, g.kind, g.protocol = true, l.Type, l.ProtocolType
		}
	}
	// Two that lead to one group of the target are planned together, for the plan to refuse them.
	for from, to := range f.config.Selection.GroupMap {
		if a, b := f.groups[from], f.groups[to]; a != nil && b != nil && a != b && a.targetID == b.targetID {
			a.isDue, b.isDue = true, true
		}
	}
}

// group is nil for an id that --group leaves out.
func (f *Follower) group(id string) *group {
	if sel := &f.config.Selection; f.groups[id] == nil && f.isGroupNamed(id) {
		f.groups[id] = &group{id: id, targetID: cmp.Or(sel.GroupMap[id], id), admitted: f.config.Now(), isDue: true}
		f.sorted = nil
	}
	return f.groups[id]
}

func (f *Follower) mayBeWritten(targetID string) bool {
	return f.isGroupNamed(targetID) || len(f.config.Selection.GroupMap) > 0
}

func faultIn(r wire.OffsetsResult) error {
	for i := range r.Offsets {
		if err := r.Offsets[i].Err; err != nil {
			return err
		}
	}
	return r.Err
}

// readSyncs has places proved anew, once MirrorMaker 2 has had a moment, where it copies records a second time.
func (f *Follower) readSyncs(ctx context.Context, now time.Time) {
	if f.config.Selection.Copies != nil {
		return
	}
	on := f.source
	if f.mirror.syncsOn == f.target.frame.Alias {
		on = f.target
	}
	again := f.syncs.ReadOn(ctx, on.client, f.mirror.syncsTopic)
	if len(again) == 0 {
		return
	}
	for _, g := range f.groups {
		if slices.ContainsFunc(g.places, func(p place) bool { return again[p.Topic] }) {
			g.proveAt = now.Add(idleProof)
		}
	}
}

// noteTopics has the target's topics listed at once when a group begins with a topic: what its copy is called is not known here.
func (f *Follower) noteTopics(positions map[string]wire.OffsetsResult) {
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
	defer clear(f.source.changed)
	defer clear(f.target.changed)
	return f.recognise(ctx, now)
}

// inOrder are all groups, by id.
func (f *Follower) inOrder() []*group {
	if f.sorted == nil {
		f.sorted = slices.SortedFunc(maps.Values(f.groups), func(a, b *group) int { return cmp.Compare(a.id, b.id) })
	}
	return f.sorted
}

// due are the groups to be planned, by id.
func (f *Follower) due(now time.Time) (out []*group) {
	for _, g := range f.inOrder() {
		if g.isRead && g.lastSeen.Equal(now) && f.isDue(g, now) {
			out = append(out, g)
		}
	}
	return out
}

func (f *Follower) isDue(g *group, now time.Time) bool {
	return g.isDue || hasCome(g.retryAt, now) || hasCome(g.proveAt, now) || g.isPending() && f.writer != nil
}

func hasCome(at, now time.Time) bool { return !at.IsZero() && !now.Before(at) }
