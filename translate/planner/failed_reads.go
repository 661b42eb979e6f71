package planner

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// OptionalRead is a read of the target that can lower or refuse an offset of a lost source, and that a failover can do without.
type OptionalRead int

const (
	LogVersions       OptionalRead = iota // topic ids and leader epochs, which show whether what was stored is still valid
	FirstTimestamps                       // of each partition's first record
	ActiveProducers                       // DescribeProducers
	CheckpointHistory                     // the checkpoints before each group's newest
	OffsetsByTime                         // ListOffsets with a timestamp
	TargetRecords
	Translation      // the offset syncs, and the records between them
	Checkpoints      // optional only beside a state file or a snapshot
	MirrorMakerState // its settings, tasks and heartbeats
	CommitTimes
	OtherFacts // a read of the snapshot that has panicked
)

// FailedRead is an optional read that was denied, is not supported, took too long, or failed in any other way.
type FailedRead struct {
	Read   OptionalRead
	Reason string
}

// reportFailedReads names each optional read that has failed for an offset which passes records.
func (d *Draft) reportFailedReads(answers []TranslationResult) {
	first := map[OptionalRead]FailedRead{}
	var topics []string
	ofFlow := d.failedReadsOfFlow()
	for x := range d.acceptedRows {
		if *x.row.TargetOffset <= x.row.TargetLogStart {
			continue
		}
		for _, failed := range slices.Concat(x.answerIn(answers).FailedReads, ofFlow, d.failedReadsOf(x, x.answerIn(answers))) {
			if _, isKnown := first[failed.Read]; !isKnown {
				first[failed.Read] = failed
			}
			topics = append(topics, x.row.Topic)
		}
	}
	if len(first) > 0 {
		reads := lists.Map(slices.Sorted(maps.Keys(first)), func(read OptionalRead) FailedRead { return first[read] })
		d.addCaveat(d.failedReadsCaveat(reads, sorted.Set(topics)))
	}
}

// failedReadsOfFlow leaves out what lay on the lost cluster, or was never there to be read.
func (d *Draft) failedReadsOfFlow() (failed []FailedRead) {
	add := func(read OptionalRead, reasons ...*snapshot.UnknownReason) {
		if reason := snapshot.FirstRequestFailure(reasons...); reason != nil {
			failed = append(failed, FailedRead{read, reason.String()})
		}
	}
	f := d.flow
	add(Checkpoints, f.CheckpointSummary.Reason())
	add(MirrorMakerState, f.RunningConfig.Reason(), f.Tasks.Reason(), f.LastHeartbeat.Reason())
	for i := range d.snap.FailedReads {
		if reason := &d.snap.FailedReads[i]; reason.Code == snapshot.ReasonFailed && reason.Cluster == "" {
			add(OtherFacts, reason)
		}
	}
	return failed
}

// failedReadsOf names the commit times only beside a commit whose author they could have shown.
func (d *Draft) failedReadsOf(x *rowDraft, t *TranslationResult) (failed []FailedRead) {
	if t.Failure != nil && !t.Failure.IsLasting() { // a lasting one is a finding, with its fix
		failed = append(failed, FailedRead{Translation, t.Failure.Reason})
	}
	if g := x.owner.target; g != nil && x.row.CurrentCommit != nil && x.isRewind() {
		if reason := g.RemovedOffsets.Reason(); reason.IsRequestFailure() {
			failed = append(failed, FailedRead{CommitTimes, reason.String()})
		}
	}
	return failed
}
