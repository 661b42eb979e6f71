package lag

import (
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Connector is what one snapshot shows about a flow's source connector. Times are Unix ms by MirrorMaker 2's clock.
type Connector struct {
	// SnapshotStartMs and SnapshotEndMs say when the snapshot was taken. ClockCorrectionMs is what was added to this
	// host's clock to get them.
	SnapshotStartMs, SnapshotEndMs, ClockCorrectionMs int64

	Deadlines    Deadlines
	OffsetLagMax int64
	// IsInFirstStart is set while a new flow still has time to replicate its first record.
	IsInFirstStart bool
	TaskStartMs    int64 // when a source task last started; 0 if unknown

	SyncsEveryLagMax    bool // it writes an offset sync every offset.lag.max records (3.4.1 and later, KAFKA-12468)
	ReadsCommitted      bool // it leaves out aborted records
	MayDropRecords      bool // through a transform or errors.tolerance=all
	MayUseExactlyOnce   bool // it may write transaction markers to the target
	MayHaveTransactions bool // on the source cluster

	IsDown        bool // it has failed or was stopped, or MirrorMaker 2 appears to be down
	IsReplicating bool // it has recently replicated records of any partition
	HasWritten    bool // the flow has got a heartbeat or an offset sync since the previous snapshot
}

func (c *Connector) hasJustStarted() bool {
	return c.TaskStartMs > 0 && c.SnapshotEndMs-c.TaskStartMs < c.Deadlines.FaultMs
}

// Observation is what one snapshot shows about a source partition and its target partition.
type Observation struct {
	*Connector

	SourceTopicID  string
	Source, Target snapshot.Fact[snapshot.Partition]
	// IsTargetEmpty is set if no record of the partition is on the target, under any topic name.
	IsTargetEmpty bool
	// IsTargetDense is set if every target offset holds one replicated record.
	IsTargetDense  bool
	MayBeCompacted bool // the source topic
	// IsRefused is set if the target partition rejects every record of the connector.
	IsRefused bool

	Syncs snapshot.Fact[*snapshot.PartitionSyncs]
	// RecentSyncs returns offset syncs since replication last rewound, oldest first. It is costly, and only a backlog needs it.
	RecentSyncs func() []syncstore.Sync
	// Stored is the last source offset that the connector has committed to Connect.
	Stored snapshot.Fact[snapshot.ConnectorOffset]
	// FirstNewer is the first source record whose timestamp is above all those on the target, or nil.
	FirstNewer *snapshot.RecordTime
	// RecentEnd is where the source's log ended a short time ago, by the timestamps of its records, or nil.
	RecentEnd *snapshot.RecordTime
}

// maxClockLeadMs is how far in the future a timestamp may lie, and still count as "just now".
const maxClockLeadMs = 60_000

// UnlessFuture returns a timestamp, or 0 (unknown) if it lies well after nowMs. Such a record would seem new for hours.
func UnlessFuture(timestampMs, nowMs int64) int64 {
	if timestampMs > nowMs+maxClockLeadMs {
		return 0
	}
	return timestampMs
}

// readableEnd returns the offset up to which the connector can read: the log end offset, or the last stable offset
// under read_committed (KIP-98).
func (o *Observation) readableEnd() (int64, bool) {
	source := o.Source.OrZero()
	end, isKnown := source.End.Value()
	if o.ReadsCommitted {
		end = min(end, source.LastStable.ValueOr(end))
	}
	return end, isKnown
}

func (o *Observation) sourceStart() int64 { return o.Source.OrZero().Start.OrZero() }
func (o *Observation) sourceEnd() int64   { return o.Source.OrZero().End.OrZero() }

// targetEnd returns the target's log end offset. It is 0 for a partition that does not exist.
func (o *Observation) targetEnd() (int64, bool) {
	end, isKnown := o.Target.OrZero().End.Value()
	return end, isKnown || o.Target.Absent()
}

// lastProgressMs returns when the connector last wrote an offset sync or stored an offset for the partition, or 0.
func (o *Observation) lastProgressMs() int64 {
	at := UnlessFuture(o.Stored.OrZero().Time, o.SnapshotEndMs)
	if syncs := o.Syncs.OrZero(); syncs != nil {
		at = max(at, UnlessFuture(syncs.Newest.Time, o.SnapshotEndMs))
	}
	return at
}

func (o *Observation) hasRecentProgress() bool {
	return o.SnapshotStartMs-o.lastProgressMs() <= o.Deadlines.TraceMs
}

// firstUnreplicated returns FirstNewer, or nil if the offset syncs show that this record was replicated. Timestamps are
// then changed by replication or out of order, and prove nothing.
func (o *Observation) firstUnreplicated() *snapshot.RecordTime {
	syncs := o.Syncs.OrZero()
	if o.FirstNewer == nil || syncs == nil || o.FirstNewer.Offset <= syncs.Newest.Upstream {
		return nil
	}
	return o.FirstNewer
}

// oldestTimestampMs returns the timestamp of the oldest record that is known to be unreplicated, or 0.
func (o *Observation) oldestTimestampMs() (ms int64) {
	if first := o.firstUnreplicated(); first != nil {
		ms = first.Time
	} else if o.hasNothingOnTarget() {
		ms = o.Source.OrZero().FirstRecordTime.OrZero()
	}
	return UnlessFuture(max(0, ms), o.SnapshotEndMs)
}

// wasNeverReplicated reports whether the target partition exists, and nothing shows that a record was ever sent.
func (o *Observation) wasNeverReplicated() bool {
	end, hasEnd := o.Target.OrZero().End.Value()
	return hasEnd && end == 0 && o.Syncs.Absent() && !o.Stored.Known()
}

func (o *Observation) hasNothingOnTarget() bool { return o.IsTargetEmpty || o.wasNeverReplicated() }
