// Package gaps asks the source about records that the target may lack, where a snapshot's offsets leave that open. It
// counts records, and neither shows nor keeps their content. What the counts mean is decided in package loss.
package gaps

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/selection"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

const (
	maxReadingTime   = 10 * time.Second // for each snapshot
	partitionsAtOnce = 16
)

// Reader serves all snapshots of one process, one at a time. They share its budget and what it has counted.
type Reader struct {
	IsFetchForbidden bool
	// IsRepeated is set for a service, whose budget is renewed each hour.
	IsRepeated bool

	budget     budget
	access     access
	memory     memory
	hasBrowsed bool // it has looked for a few lost records among markers
}

// AddTo stores its results in the snapshot's flows.
func (r *Reader) AddTo(ctx context.Context, clusters []collect.Cluster, snap *snapshot.Snapshot) {
	ctx, cancel := context.WithTimeout(ctx, maxReadingTime)
	defer cancel()
	clients := map[string]*wire.Client{}
	for _, c := range clusters {
		clients[c.Alias] = c.Client
	}
	model := flow.NewModel(snap)
	selection.Apply(model) // the diagnosis reports a pattern that is not valid
	rows := replicatedPartitions(model)

	byFlow := make([][]*partition, len(model.Flows))
	for i, f := range model.Flows {
		snap.Flows[i].FirstUnexpired = findFirstUnexpired(ctx, clients[f.Source], rows[f])
		byFlow[i] = r.partitionsWithHoles(clients[f.Source], rows[f])
	}
	r.settle(ctx, slices.Concat(byFlow...), snap.TakenAt)
	for i := range model.Flows {
		snap.Flows[i].GapReads = r.keepResults(byFlow[i], snap.TakenAt)
	}
	r.memory.forgetUnseen(snap.TakenAt)
}

// replicatedPartitions returns the partitions that the diagnosis is about, sorted by topic and partition.
func replicatedPartitions(model *flow.Model) map[*flow.Flow][]flow.GroupPartition {
	byFlow := map[*flow.Flow][]flow.GroupPartition{}
	for _, s := range model.CheckSubjects(finding.PerPartition) {
		if flow.MayBeReplicatedPartition(model, s) && !s.Flow.MayHaveSyncsOfOldTopic(s.Topic) {
			byFlow[s.Flow] = append(byFlow[s.Flow], s.Row)
		}
	}
	for _, rows := range byFlow {
		slices.SortFunc(rows, func(a, b flow.GroupPartition) int {
			return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Part, b.Part))
		})
	}
	return byFlow
}

func (r *Reader) partitionsWithHoles(source *wire.Client, rows []flow.GroupPartition) (partitions []*partition) {
	for _, row := range rows {
		if row.SyncSummary().OrZero() == nil || row.TargetEnd().OrZero() == 0 {
			continue
		}
		earlier := r.memory.recall(row)
		if p := newPartition(source, row, earlier); p.doubt() != loss.NoDoubt || len(earlier.Holes) > 0 {
			partitions = append(partitions, p)
		}
	}
	return partitions
}

// settle reads the least explained holes first. A second pass spends what is left, also on holes that markers can explain.
func (r *Reader) settle(ctx context.Context, partitions []*partition, nowMs int64) {
	if !r.IsFetchForbidden && !r.access.isDenied.Load() {
		findLocalStarts(ctx, partitions)
	}
	r.budget.beginSnapshot(nowMs, r.IsRepeated)
	order := []loss.Doubt{loss.NothingFits, loss.MayBeDropped, loss.LargeHole, loss.AmongMarkers}
	for _, doubt := range order {
		bytes := r.budget.leftFor(doubt)
		if doubt != loss.NothingFits {
			bytes /= 2 // one long hole must not keep all other partitions from being looked at
		}
		r.read(ctx, withDoubt(partitions, doubt), bytes, false)
	}
	for _, doubt := range order {
		r.read(ctx, withDoubt(partitions, doubt), r.budget.leftFor(doubt), true)
	}
	r.hasBrowsed = true
}

func withDoubt(partitions []*partition, doubt loss.Doubt) []*partition {
	return slices.DeleteFunc(slices.Clone(partitions), func(p *partition) bool { return p.doubt() != doubt })
}

// read divides the bytes among the partitions.
func (r *Reader) read(ctx context.Context, partitions []*partition, bytes int64, mayBrowse bool) {
	if len(partitions) == 0 {
		return
	}
	pool := newPool(bytes)
	var reads task.ErrGroup
	reads.SetLimit(partitionsAtOnce)
	for _, p := range partitions {
		counter := &counter{reader: r, partition: p, pool: pool, share: max(minFetchBytes, bytes/int64(len(partitions)))}
		// Browsing in every snapshot would follow all transactional traffic. That is worth it only where records may be dropped.
		isFirstOfRun := !r.IsRepeated && !r.hasBrowsed
		browses := mayBrowse && (isFirstOfRun || p.row.SourceConnector().ToleratesErrors())
		reads.Go(func() error {
			p.holes = p.holes.Settle(loss.Reading{Count: counter.countIn(ctx), Log: p.local, Commit: p.from, IsThorough: browses})
			return nil
		})
	}
	_ = reads.Wait() // a failed read is in its partition's stop
	r.budget.spend(bytes - pool.left.Load())
}

func (r *Reader) keepResults(partitions []*partition, nowMs int64) (reads []snapshot.GapRead) {
	for _, p := range partitions {
		read := p.result(r.IsRepeated)
		r.memory.keep(p.row, read, nowMs)
		if len(read.Holes) > 0 || read.Stop != "" {
			reads = append(reads, read)
		}
	}
	return reads
}
