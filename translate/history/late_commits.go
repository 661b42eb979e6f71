package history

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// lateCommits finds the groups that commit on a cluster after a move has taken them away. It remembers what earlier
// snapshots have shown, so that a process keeps reporting a dispute when the consumers pause or the cluster is lost.
type lateCommits map[departureID]*departure

// departureID names a group's part in a move.
type departureID struct {
	move      MoveID
	writtenAt int64
	group     string
}

// departure is what is known of a group on the cluster that it has left.
type departure struct {
	offsets groupOffsets // as the move has translated them or, once isSeen is set, as they were last read
	isSeen  bool         // the offsets were read on that cluster after the move

	hasCommitted bool
	isUndated    bool // see snapshot.UnconfirmedMove.Undated
}

func idOfDeparture(e Entry, group string) departureID {
	return departureID{move: e.ID(), writtenAt: e.Times.Written.UnixMilli(), group: group}
}

// unconfirmedMoves adds the evidence of a snapshot, and returns the moves that may have been drills.
func (l lateCommits) unconfirmedMoves(h *History, f *flow.Flow) (moves []snapshot.UnconfirmedMove) {
	for _, e := range h.MovesToConfirm() {
		move := h.Unconfirmed(e)
		for _, group := range move.Groups {
			if hasKnownStragglers := e.Group(group).NoticedOffsetSum > 0; hasKnownStragglers {
				continue // the operator has had them recorded, and cutover status reports any further commit
			}
			id := idOfDeparture(e, group)
			if l[id] == nil {
				l[id] = &departure{offsets: sourceOffsetsOf(h.PlanOf(e).Group(group))}
			}
			if !h.hasWrittenSinceArrival(group) {
				l[id].observe(f, e, group)
			}
			if l[id].hasCommitted {
				move.Committing = append(move.Committing, group)
			} else if l[id].isUndated {
				move.Undated = append(move.Undated, group)
			}
		}
		if e.IsFailover() || move.IsDisputed() {
			moves = append(moves, move)
		}
	}
	return moves
}

// hasWrittenSinceArrival reports whether a later move, a rollback or a drill may explain a group's changed offsets.
func (h *History) hasWrittenSinceArrival(group string) bool {
	pending, isPending := h.pending[group]
	_, wasDrilled := h.drills[group]
	return isPending && len(pending.Journals) > 0 || wasDrilled || h.WasRolledBack(group)
}

// observe compares a group's offsets on the source of move e with the earlier ones. f may be either flow of the pair.
func (d *departure) observe(f *flow.Flow, e Entry, group string) {
	left, back := f.Src, f.ReverseFlow()
	if f.Source != e.From.Alias {
		left, back = f.Dst, f
	} else if left.ConnectionFailure != nil {
		d.observeCheckpoints(f, e, group)
	}
	g := flow.LookupGroup(left, group).OrZero()
	commits, isRead := g.Offsets.Value()
	writtenAt := e.Times.Written.UnixMilli()
	if kind, _ := g.EffectiveType(); !isRead || kind == kafka.TypeShare || f.Model.Snap.StartedAt < writtenAt {
		return
	}

	// Where records flow back, follow or MirrorMaker 2 may keep the old cluster's offsets up to date.
	mayBeStandby := e.IsTwoWay || back != nil
	for _, commit := range commits {
		tp := kafka.TopicPartition{Topic: commit.Topic, Partition: commit.Partition}
		before, isKnown := d.offsets[tp]
		d.offsets[tp] = commit.Offset
		isUnchanged := isKnown && before == commit.Offset
		if isUnchanged {
			continue
		}

		commit.Time = commitTime(left, group, commit)
		isOfConsumer := g.State.OrZero().Active() || committer.AuthorOf(flow.CommitEvidence(&g, commit, back)).Is(committer.Consumer|committer.OwnTool)
		wasReadAtMove := isKnown && !e.IsFailover()
		isLate := d.isSeen || wasReadAtMove || commit.Time > writtenAt
		switch {
		case isLate && (isOfConsumer || !mayBeStandby):
			d.hasCommitted = true
		case isLate || commit.Time == 0:
			d.isUndated = true
		}
	}
	d.isSeen = true
}

// commitTime returns when an offset was committed, or 0. If a cluster is both a source and a target, only the first of
// its two reads has times.
func commitTime(on *flow.Cluster, group string, commit snapshot.CommittedOffset) int64 {
	first := on.GroupsBeforeCheckpoints.OrZero()
	at, found := slices.BinarySearchFunc(first, group, func(g snapshot.Group, id string) int { return cmp.Compare(g.ID, id) })
	if found {
		if timed := flow.FindCommit(&first[at], commit.Topic, commit.Partition); timed != nil && timed.Offset == commit.Offset {
			return timed.Time
		}
	}
	return commit.Time
}

// observeCheckpoints looks for commits on a source that is lost now. MirrorMaker 2 may need one interval to checkpoint a
// commit from before the move, so only later checkpoints count.
func (d *departure) observeCheckpoints(f *flow.Flow, e Entry, group string) {
	if d.isSeen {
		return // the offsets are no longer those of the move, and checkpoints lag behind them
	}
	for tp, before := range d.offsets {
		checkpoint := f.CheckpointFor(group, f.TargetTopicName(tp.Topic), tp.Partition)
		isLate := checkpoint != nil && standing.DeadlinesOf(f).Checkpoint.IsExceededBy(checkpoint.Time-e.Times.Written.UnixMilli())
		if isLate && checkpoint.Upstream > before && !e.IsTwoWay {
			d.hasCommitted = true
		}
	}
}

// groupsToDate returns the groups that have failed over from a cluster, and have not been read there since. Only their
// commit times tell whether their offsets there are older than the failover.
func (l lateCommits) groupsToDate(h *History, alias string) (groups []string) {
	for _, e := range h.MovesToConfirm() {
		if !e.IsFailover() || e.From.Alias != alias {
			continue
		}
		for _, group := range h.GuestsOf(e) {
			if d := l[idOfDeparture(e, group)]; d == nil || !d.isSeen {
				groups = append(groups, group)
			}
		}
	}
	return groups
}
