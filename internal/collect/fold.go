package collect

import (
	"cmp"
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// maxBadRecords limits how many undecodable records are listed. All of them are counted.
const maxBadRecords = 20

func addBadRecord(list []snapshot.BadRecord, n *int64, r *kafka.Record, err error) []snapshot.BadRecord {
	*n++
	bad := snapshot.BadRecord{Partition: r.Partition, Offset: r.Offset, Reason: err.Error(), Null: isNullRecordError(err)}
	switch {
	case len(list) < maxBadRecords:
		return append(list, bad)
	case bad.Null && !slices.ContainsFunc(list, func(b snapshot.BadRecord) bool { return b.Null }):
		list[maxBadRecords-1] = bad // always list one record with a null key or value, since a null can stop the checkpoint task
	}
	return list
}

func isNullRecordError(err error) bool {
	var e *formatters.RecordError
	return errors.As(err, &e) && (e.Fault == formatters.NullKey || e.Fault == formatters.NullValue)
}

// extendTimeRange adds the timestamp of a topic's next record. The last time is that of the last record, and not the
// highest: one record from a worker with a wrong clock would otherwise pass for the newest until its time has come.
func extendTimeRange(first, last, ts int64) (int64, int64) {
	if ts <= 0 {
		return first, last
	}
	if first == 0 || ts < first {
		first = ts
	}
	return first, ts
}

// CheckpointSummarizer summarizes a checkpoints topic record by record, keeping the newest checkpoint per group and partition.
type CheckpointSummarizer struct {
	out            snapshot.CheckpointSummary
	byKey          map[string]*snapshot.Checkpoint
	newest         []*snapshot.Checkpoint // the values of byKey in order of first appearance, which sorts faster than map order
	intervals      intervalCounts
	target         targetOffsets
	aheadHistories map[*snapshot.Checkpoint]*aheadHistory // nil unless the summarizer may be resumed
}

func NewCheckpointSummarizer(topic string) *CheckpointSummarizer {
	return &CheckpointSummarizer{out: snapshot.CheckpointSummary{Topic: topic}, byKey: map[string]*snapshot.Checkpoint{}}
}

func (s *CheckpointSummarizer) Add(r *kafka.Record) {
	s.out.Records++
	s.out.FirstRecordTime, s.out.LastRecordTime = extendTimeRange(s.out.FirstRecordTime, s.out.LastRecordTime, r.Timestamp)
	n := s.byKey[string(r.Key)]
	var c mm2.Checkpoint
	var isPlain bool
	if c.Upstream, c.Downstream, isPlain = formatters.PlainCheckpointValue(r.Value); n == nil || !isPlain {
		var err error
		if c, _, err = formatters.DecodeCheckpoint(r.Key, r.Value); err != nil {
			s.out.BadRecords = addBadRecord(s.out.BadRecords, &s.out.BadCount, r, err)
			return
		}
	}
	if n == nil {
		n = &snapshot.Checkpoint{Group: c.Group, Topic: c.Topic, Partition: c.Partition}
		if len(s.newest) > 0 {
			before := s.newest[len(s.newest)-1]
			n.Group, n.Topic = intern(before.Group, n.Group), intern(before.Topic, n.Topic)
		}
		s.byKey[string(r.Key)], s.newest = n, append(s.newest, n)
		if s.aheadHistories != nil {
			s.aheadHistories[n] = newAheadHistory(c.Downstream, r.Timestamp)
		}
	} else {
		s.intervals.add(r.Timestamp - n.Time)
		target := s.target.offset(n.Group, n.Topic, n.Partition)
		n.AheadOfTargetSince = aheadOfTargetSince(n, c.Downstream, target)
		if s.aheadHistories != nil {
			s.aheadHistories[n].add(c.Downstream, r.Timestamp, target)
		}
		if c.Upstream >= n.Upstream && c.Downstream <= n.Downstream {
			s.out.Unchanged++
			s.out.UnchangedLast = max(s.out.UnchangedLast, r.Timestamp)
		}
	}
	n.Upstream, n.Downstream, n.Metadata, n.Offset, n.Time = c.Upstream, c.Downstream, c.Metadata, r.Offset, r.Timestamp
}

// intern returns a string equal to name. If name equals before, it returns before, so that only one copy of the text
// stays in memory.
func intern(before, name string) string {
	if name == before {
		return before
	}
	return name
}

// Result returns the summary. start and end are the log start and end offsets of the checkpoints topic.
func (s *CheckpointSummarizer) Result(start, end int64) snapshot.CheckpointSummary {
	out := s.out
	out.Start, out.End, out.BadRecords = start, end, slices.Clone(out.BadRecords)
	out.EmitInterval = s.intervals.shortest()
	slices.SortFunc(s.newest, func(a, b *snapshot.Checkpoint) int { return a.Compare(*b) })
	out.Newest = make([]snapshot.Checkpoint, len(s.newest))
	for i, n := range s.newest {
		out.Newest[i] = *n
	}
	return out
}

// OffsetSyncSummarizer summarizes an offset-syncs topic record by record. Per source partition it keeps the oldest and newest offset sync and the slots
// of MirrorMaker 2's OffsetSyncStore.
type OffsetSyncSummarizer struct {
	out        snapshot.OffsetSyncSummary
	byKey      map[string]*partitionSummarizer
	partitions []*partitionSummarizer // the values of byKey; a list keeps its order, and so sorts faster than a map's values
	rules      ruleDetector
	spacing    *spacingTracker
	queue      storeQueue
	history    *syncHistory // nil unless KeepFullHistory was called

	isResumable bool // retain each partition's latest syncs, which resume needs
}

// partitionSummarizer accumulates the offset syncs of one source partition.
type partitionSummarizer struct {
	recent      recentSyncs
	checkpoints *checkpointIndex // nil if the partition has no checkpoints
	pending     syncBatch
	out         snapshot.PartitionSyncs
	lastRepeat  snapshot.OffsetSyncRewind
	holes       loss.Tracker
	reported    int64    // out.Count when the slots in out were last set
	tail        syncTail // empty unless the summarizer may be resumed
}

// NewOffsetSyncSummarizer returns an empty summary of the flow's offset-syncs topic. The flow's checkpoints must be read first: they are compared with
// the offset syncs to detect MirrorMaker 2's translation rule.
func NewOffsetSyncSummarizer(cluster string, f *snapshot.Flow) *OffsetSyncSummarizer {
	return &OffsetSyncSummarizer{
		byKey: map[string]*partitionSummarizer{},
		out: snapshot.OffsetSyncSummary{
			Cluster:    cluster,
			Topic:      f.SyncsTopic,
			History:    "fold",
			TaskStart:  checkpointTaskStart(f),
			Partitions: []snapshot.PartitionSyncs{},
		},
		rules:   newRuleDetector(f),
		spacing: newSpacingTracker(f),
		queue:   storeQueue{taskStart: checkpointTaskStart(f)},
	}
}

// KeepFullHistory also retains all offset syncs, as merged ranges. Call it before Add.
func (o *OffsetSyncSummarizer) KeepFullHistory() {
	o.out.History = "ranges"
	o.history = &syncHistory{limit: maxRanges, byPartition: map[*partitionSummarizer]*partitionHistory{}}
}

func (o *OffsetSyncSummarizer) Add(r *kafka.Record) {
	o.out.Records++
	o.out.FirstRecordTime, o.out.LastRecordTime = extendTimeRange(o.out.FirstRecordTime, o.out.LastRecordTime, r.Timestamp)
	p := o.byKey[string(r.Key)]
	up, down, isPlain := formatters.PlainSyncValue(r.Value)
	if p == nil || !isPlain {
		s, _, err := formatters.DecodeOffsetSync(r.Key, r.Value)
		if err != nil {
			o.out.BadRecords = addBadRecord(o.out.BadRecords, &o.out.BadCount, r, err)
			return
		}
		if up, down = s.Upstream, s.Downstream; p == nil {
			p = &partitionSummarizer{
				out:         snapshot.PartitionSyncs{Topic: s.Topic, Partition: s.Partition},
				checkpoints: o.rules[s.TopicPartition()],
				pending:     syncBatch{stores: newPartitionStores()},
			}
			o.byKey[string(r.Key)], o.partitions = p, append(o.partitions, p)
		}
	}
	sync := snapshot.Sync{Upstream: up, Downstream: down, Offset: r.Offset, Time: r.Timestamp}
	if p.checkpoints != nil {
		p.checkpoints.observe(sync)
	}
	if o.isResumable {
		p.tail.add(sync)
	}
	o.spacing.observe(&p.out, sync, &p.recent)
	p.add(sync)
	stored := syncstore.Sync{Upstream: up, Downstream: down, Offset: r.Offset, Time: r.Timestamp}
	o.queue.add(&p.pending, stored)
	if o.history != nil {
		o.history.add(p, stored)
	}
}

// Result returns the summary. start and end are the topic's log start and end offsets.
func (o *OffsetSyncSummarizer) Result(start, end int64) snapshot.OffsetSyncSummary {
	out := o.out
	out.Start, out.End, out.BadRecords = start, end, slices.Clone(out.BadRecords)
	slices.SortFunc(o.partitions, func(a, b *partitionSummarizer) int {
		return cmp.Or(cmp.Compare(a.out.Topic, b.out.Topic), cmp.Compare(a.out.Partition, b.out.Partition))
	})
	for _, p := range o.partitions {
		if len(p.pending.syncs) > 0 {
			o.queue.enqueue(&p.pending)
		}
	}
	out.Partitions = slices.Grow(out.Partitions, len(o.partitions))
	o.queue.finish()
	o.rules.report(&out)
	out.Spacing = o.spacing.result()
	for _, p := range o.partitions {
		if p.reported != p.out.Count { // without new syncs, reuse the previous snapshot's slots, which are never modified
			p.pending.stores.report(&p.out, out.TaskStart)
			p.reported = p.out.Count
		}
		if p.out.DuplicateEvents > 0 {
			p.out.LastDuplicateEvent = new(p.lastRepeat)
		}
		if o.history != nil {
			o.history.result(p)
		}
		out.Partitions = append(out.Partitions, p.out)
	}
	return out
}

func (p *partitionSummarizer) add(s snapshot.Sync) {
	o := &p.out
	// A rewind is an offset sync with a lower upstream or downstream offset than the sync before it, or one in which
	// only one of the two offsets advances. An unchanged downstream offset means that the target topic was recreated;
	// an unchanged upstream offset means that the record was replicated twice.
	same := s.Upstream == o.Newest.Upstream && s.Downstream == o.Newest.Downstream
	back := !same && s.Downstream <= o.Newest.Downstream
	if o.Count > 0 && back {
		o.DownstreamRewinds++
	}
	if o.Count == 0 {
		o.Oldest = s
	} else if !same && s.Upstream <= o.Newest.Upstream || back {
		o.Rewinds++
		if o.FurthestRewind == nil && o.LastRewind != nil && o.LastRewind.After.Downstream > o.LastRewind.Before.Downstream {
			o.FurthestRewind = o.LastRewind
		}
		if o.FurthestRewind != nil && (back || o.FurthestRewind.Before.Upstream <= o.Newest.Upstream) {
			o.FurthestRewind = nil
		}
		o.LastRewind = &snapshot.OffsetSyncRewind{Before: o.Newest, After: s}
	}
	if more := s.Downstream - o.Newest.Downstream - (s.Upstream - o.Newest.Upstream); o.Count > 0 && s.Downstream > o.Newest.Downstream && more > 0 {
		o.DuplicateEvents++
		o.DuplicateRecords += more
		p.lastRepeat = snapshot.OffsetSyncRewind{Before: o.Newest, After: s}
	}
	if o.Count > 0 {
		p.holes.Add(syncstore.Sync(o.Newest), syncstore.Sync(s))
		o.Holes = p.holes.Holes
	}
	o.Count++
	o.Newest = s
}

// checkpointTaskStart returns when the flow's checkpoint tasks last became RUNNING, in ms, or 0 if unknown.
func checkpointTaskStart(f *snapshot.Flow) int64 {
	return lastTaskStart(f, "MirrorCheckpointConnector")
}

func lastTaskStart(f *snapshot.Flow, connector string) int64 {
	ts, _ := f.Tasks.Get()
	var at int64
	for _, t := range ts {
		if t.Connector == connector && t.Task >= 0 && t.State == snapshot.Running {
			at = max(at, t.Time)
		}
	}
	return at
}

func slotSpans(s *syncstore.Slots) []snapshot.SyncStoreSlotSpan {
	all := s.Spans()
	out := slices.Grow([]snapshot.SyncStoreSlotSpan(nil), len(all))
	for _, r := range all {
		out = append(out, snapshot.SyncStoreSlotSpan{Slot: r.Slot, Sync: snapshot.Sync{
			Upstream:   r.Sync.Upstream,
			Downstream: r.Sync.Downstream,
			Offset:     r.Sync.Offset,
			Time:       r.Sync.Time,
		}})
	}
	return out
}
