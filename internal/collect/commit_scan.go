package collect

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// __consumer_offsets can hold gigabytes: each of its 50 partitions has an active segment of up to 100 MB
// (offsets.topic.segment.bytes) that is not compacted. The newest records of a key count most, so a partition is read
// backwards, in windows. Whatever has been found is then valid, wherever the read ends.

// commitBudget limits the key and value bytes that a snapshot reads from a cluster's __consumer_offsets. The first three
// are totals over all partitions. Which one applies to a partition depends on what it is still searched for.
type commitBudget struct {
	forTombstones int64 // which only the whole partition can rule out
	forTimes      int64
	// forStoppedGroups is the largest, because only these times tell whether such a group has moved to the cluster.
	forStoppedGroups int64
	perPartition     int64 // two segments: the cleaner may not have reached the one that was closed last

	firstWindow       int64 // in offsets
	concurrentWindows int64 // the bytes that the later windows aim at, shared by those that are read at the same time
}

var defaultCommitBudget = commitBudget{
	forTombstones:     64 << 20,
	forTimes:          128 << 20,
	forStoppedGroups:  512 << 20,
	perPartition:      256 << 20,
	firstWindow:       4096,
	concurrentWindows: 24 << 20,
}

const (
	maxParallelScans = 16
	fetchesPerWindow = 4
	// maxWindowGrowth lets a few windows cross the compacted part of a log, where a billion offsets hold a few records.
	maxWindowGrowth = 16
)

var errCommitBudget = errors.New("the topic is too large, so only its newest records were read; with --group, the read goes further back")

// groupRecords holds what was read of each of a group's keys.
type groupRecords struct {
	commits map[kafka.TopicPartition]commitHistory
	state   *wire.GroupStateRecord
}

// addNewer adds records that follow those which were added before.
func (r *groupRecords) addNewer(p kafka.TopicPartition, newer commitHistory) {
	if older, exists := r.commits[p]; exists {
		newer = older.followedBy(newer)
	}
	r.commits[p] = newer
}

// lacksTimesOf reports whether a commit time of the group, or the time of its state, is still to be found.
func (r *groupRecords) lacksTimesOf(g *snapshot.Group) bool {
	offsets := g.Offsets.OrZero()
	for i := range offsets {
		if _, isFound := r.commits[kafka.TopicPartition{Topic: offsets[i].Topic, Partition: offsets[i].Partition}]; !isFound {
			return true
		}
	}
	groupType, _ := g.EffectiveType()
	hasStateRecord := groupType == kafka.TypeClassic && g.ProtocolType != ""
	return hasStateRecord && r.state == nil
}

// recordsByGroup holds what a range of offsets says about some groups of a partition.
type recordsByGroup map[string]*groupRecords

// include returns a group's records, which it adds if there are none yet.
func (r recordsByGroup) include(id string) *groupRecords {
	if r[id] == nil {
		r[id] = &groupRecords{commits: map[kafka.TopicPartition]commitHistory{}}
	}
	return r[id]
}

// addOlder adds the records of the preceding range. older must not be used afterwards.
func (r recordsByGroup) addOlder(older recordsByGroup) {
	for id := range older {
		newer := r.include(id)
		for p, history := range newer.commits {
			older[id].addNewer(p, history)
		}
		newer.commits, newer.state = older[id].commits, cmp.Or(newer.state, older[id].state)
	}
}

// commitScan is the backward read of one partition of __consumer_offsets.
type commitScan struct {
	wire.ConsumerOffsetsPartition
	records recordsByGroup // of the offsets from readFrom to End
	// skippedGroups have records in that range that were not kept.
	skippedGroups map[string]bool
	begun         time.Time
	err           error

	readFrom int64
	floor    int64 // where the read ends: the log start, or the end of an earlier scan
	window   int64 // how many offsets to read next
	bytes    int64
}

func (s *commitScan) isComplete() bool { return s.readFrom <= s.Start }

// commitReader runs the scans of one cluster within one budget.
type commitReader struct {
	client *wire.Client
	groups map[string]*snapshot.Group // nil for a group that does not exist
	// checkpointed has further groups whose records are kept, because another snapshot is likely to ask for them.
	checkpointed map[string]bool
	budget       commitBudget
	bytes        atomic.Int64
}

func (r *commitReader) newScan(p wire.ConsumerOffsetsPartition, now time.Time) *commitScan {
	s := &commitScan{ConsumerOffsetsPartition: p, records: recordsByGroup{}, skippedGroups: map[string]bool{}, begun: now}
	s.readFrom, s.floor, s.window = p.End, p.Start, r.budget.firstWindow
	for _, id := range p.Groups {
		s.records.include(id)
	}
	return s
}

// deliver passes a record to its handler, or notes that its group was skipped.
func (r *commitReader) deliver(s *commitScan, record *kafka.Record, to wire.ConsumerOffsetsHandlers) {
	key := kbin.Reader{Src: record.Key}
	key.Int16() // the key's version
	switch group := key.UnsafeString(); {
	case s.records[group] != nil || r.checkpointed[group]:
		wire.ConsumerOffsetsPartition{Groups: []string{group}}.Deliver(record, to)
	case !s.skippedGroups[group]:
		s.skippedGroups[strings.Clone(group)] = true
	}
}

// run reads one window of each partition in turn, so that a busy one cannot take the budget of the others.
func (r *commitReader) run(ctx context.Context, scans []*commitScan) {
	isOver := func(s *commitScan) bool {
		isSpent := s.bytes >= r.budget.perPartition || r.bytes.Load() >= r.totalFor(s)
		return s.err != nil || s.readFrom <= s.floor || isSpent
	}
	for open := slices.DeleteFunc(slices.Clone(scans), isOver); len(open) > 0; open = slices.DeleteFunc(open, isOver) {
		var workers task.ErrGroup
		workers.SetLimit(maxParallelScans)
		for _, s := range open {
			workers.Go(func() error {
				r.readWindow(ctx, s, len(open))
				return nil
			})
		}
		_ = workers.Wait() // each scan keeps its own error
	}
}

// totalFor returns the total of all scans up to which this one goes on.
func (r *commitReader) totalFor(s *commitScan) int64 {
	total := r.budget.forTombstones
	for id, records := range s.records {
		g := r.groups[id]
		if g == nil || !records.lacksTimesOf(g) {
			continue
		}
		if hasStopped := g.ProtocolType != "" && !g.State.OrZero().Active(); hasStopped {
			return r.budget.forStoppedGroups
		}
		total = r.budget.forTimes
	}
	return total
}

// readWindow extends a scan by one window. It drops a window that the budget cuts short, whose unread rest may replace
// its records.
func (r *commitReader) readWindow(ctx context.Context, s *commitScan, openScans int) {
	found := recordsByGroup{}
	handlers := wire.ConsumerOffsetsHandlers{
		OnCommit: func(c wire.OffsetCommitRecord) {
			found.include(c.Group).addNewer(kafka.TopicPartition{Topic: c.Topic, Partition: c.Partition}, historyOf(c))
		},
		OnGroupState: func(state wire.GroupStateRecord) { found.include(state.Group).state = &state },
	}
	windowBytes := r.budget.concurrentWindows / int64(min(openScans, maxParallelScans))
	// A fetch cannot end at an offset, so the last one of a window also brings records that were read before.
	options := wire.ReadOptions{ReadCommitted: true, MaxBytes: int(windowBytes / fetchesPerWindow)}
	from, total, before := max(s.floor, s.readFrom-s.window), r.totalFor(s), s.bytes
	_, err := r.client.ReadPartition(ctx, offsetsTopic, s.ID, from, s.readFrom, options, func(record *kafka.Record) error {
		size := int64(len(record.Key) + len(record.Value))
		s.bytes += size
		if r.bytes.Add(size) > total || s.bytes > r.budget.perPartition {
			return errCommitBudget
		}
		r.deliver(s, record, handlers)
		return nil
	})
	switch {
	case err == nil:
		s.records.addOlder(found)
		growth := min(maxWindowGrowth, float64(windowBytes)/float64(max(1, s.bytes-before)))
		s.readFrom, s.window = from, max(1, int64(growth*float64(s.window)))
	case !errors.Is(err, errCommitBudget):
		s.err = err
	}
}
