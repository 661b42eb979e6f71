package planner

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// replicationLoop is the problem that planned topics are replicated in a loop. Their offsets are still set, because a
// failover may not be able to wait, but no count of duplicates holds for them.
type replicationLoop struct{ topics []string }

func (d *Draft) reportLoop() {
	if d.sel.Move != nil || d.sel.SourceLost { // cutover has an obstacle for it, and a lost cluster ends it
		return
	}
	var topics []string
	for topic := range d.sourceTopics() {
		if loops.Of(d.flow).RunsIn(topic) {
			topics = append(topics, topic)
		}
	}
	if len(topics) > 0 {
		d.report(replicationLoop{topics})
	}
}

// unprovedMap is the warning that --topic-map overrides MirrorMaker 2's remote topic, and no records confirm the mapping.
type unprovedMap struct{ topic, target string }

func (d *Draft) hasUnprovedMap(x *rowDraft) bool {
	return x.isRemapped && !d.confirmedMaps[x.row.Topic]
}

func (d *Draft) reportUnprovedMaps() {
	targets := map[string]string{}
	for x := range d.acceptedRows {
		if d.hasUnprovedMap(x) {
			targets[x.row.Topic] = x.row.TargetTopic
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(targets)) {
		d.warn(unprovedMap{topic, targets[topic]})
	}
}

// shortTargets is the warning that a replicator which preserves offsets has not reached the committed ones yet.
type shortTargets struct {
	partitions             []string
	unreplicated, onTarget int64 // records
}

func (d *Draft) reportShortTargets() {
	var short shortTargets
	for x := range d.acceptedRows {
		if r := x.row; x.Syncs.Replication.PreservesOffsets && r.Unreplicated > 0 {
			short.partitions = append(short.partitions, r.TargetPartition().String())
			short.unreplicated += r.Unreplicated
			short.onTarget += r.TargetLog().Len()
		}
	}
	if len(short.partitions) > 0 {
		d.warn(short)
	}
}

// earlierRecords is the warning that the offsets pass records which the target had before replication began.
type earlierRecords struct {
	topics []string
	most   int64 // below one offset
}

func (d *Draft) reportEarlierRecords(answers []TranslationResult) {
	var earlier earlierRecords
	for x := range d.acceptedRows {
		if found := x.answerIn(answers).RecordMatch; found != nil && found.TargetOnly > 0 && !x.Syncs.Topics.IgnoresTargetOnly {
			x.doubtSkipped("there are target-only records below the offset")
			earlier.topics = append(earlier.topics, x.row.TargetTopic)
			earlier.most = max(earlier.most, found.TargetOnly)
		}
	}
	if len(earlier.topics) > 0 {
		d.warn(earlier)
	}
}

// suspectRecords is the warning that offsets pass a sign of other producers, which could not be settled.
type suspectRecords struct {
	topics     []string
	assumption proof.Assumptions // one of proof.Suspect
}

func (d *Draft) reportSuspect() {
	for _, assumption := range []proof.Assumptions{proof.AssumeEarlierReplicator, proof.AssumeUnknownProducerIsLater} {
		suspect := suspectRecords{assumption: assumption}
		for x := range d.acceptedRows {
			if x.row.Assumptions&assumption != 0 && !x.Syncs.Topics.IgnoresTargetOnly {
				x.doubtSkipped(suspect.sign())
				suspect.topics = append(suspect.topics, x.row.TargetTopic)
			}
		}
		if len(suspect.topics) > 0 {
			d.warn(suspect)
		}
	}
}
