package standing

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lag"
)

// Deadlines says how long a working MirrorMaker 2 may take for each step. Whether a group's link is late is for ChainOf to say.
// These date other evidence, such as a line of the log or the start of a task.
type Deadlines struct {
	// Poll is how long records may be seen to wait while the target partition does not grow, and Records how long they must wait to
	// be a fault.
	Poll, Records Deadline
	// FirstRecords is Records for a partition of which nothing was replicated, and which the connector may have yet to find.
	FirstRecords Deadline

	OffsetSync, Checkpoint, Commit Deadline
	// TopicSearch is the time to find a new topic or partition, and GroupSearch that to find a new group and write its checkpoint.
	TopicSearch, GroupSearch Deadline
	// FeedChange is the time that an operator has between the two steps of a change of feed.
	FeedChange Deadline
}

// DeadlinesOf counts an unknown interval with its default.
func DeadlinesOf(f *flow.Flow) Deadlines {
	of := func(ms int64) Deadline { return Deadline{ms: ms, snapshotStart: f.Model.SnapshotStartMs} }
	replication := activity.ReplicationDeadlines(f)
	return Deadlines{
		Poll:         of(replication.StandstillMs),
		Records:      of(replication.FaultMs),
		FirstRecords: of(max(replication.DiscoveryMs, replication.TraceMs)),
		OffsetSync:   of(f.OffsetFlushDeadlineMs()),
		Checkpoint:   of(f.CheckpointDeadlineMs()),
		Commit:       of(f.GroupSyncDeadlineMs()),
		TopicSearch:  of(f.TopicDiscoveryDeadlineMs()),
		GroupSearch:  of(f.GroupDiscoveryDeadlineMs()),
		FeedChange:   of(lag.MaxPendingMs),
	}
}

// WholeChain is the time to discover a partition and a group, replicate, emit a checkpoint and commit it.
func (d Deadlines) WholeChain() Deadline {
	search := d.TopicSearch
	search.ms = max(search.ms, d.GroupSearch.ms)
	return search.Then(d.OffsetSync).Then(d.Checkpoint).Then(d.Commit).Capped()
}

// Deadline is the longest time for one step, or for several in a row.
type Deadline struct{ ms, snapshotStart int64 }

// IsExceededBy reports whether a duration is longer than the step may take.
func (d Deadline) IsExceededBy(ms int64) bool { return ms > d.ms }

// FitsIn reports whether a duration has given the step all the time that it may take.
func (d Deadline) FitsIn(ms int64) bool { return ms >= d.ms }

// Covers reports whether the step may have left no trace since a time (Unix ms), although it works.
func (d Deadline) Covers(at int64) bool { return !d.IsExceededBy(d.snapshotStart - at) }

// Then adds the step that follows.
func (d Deadline) Then(next Deadline) Deadline {
	d.ms += next.ms
	return d
}

// Capped ends the deadline when work no longer counts as pending, however long MirrorMaker 2's intervals are.
func (d Deadline) Capped() Deadline {
	d.ms = min(d.ms, lag.MaxPendingMs)
	return d
}

// Ms is for saying how long to wait.
func (d Deadline) Ms() int64 { return d.ms }
