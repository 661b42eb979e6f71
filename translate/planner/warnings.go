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

// reportLoop reports the plan's topics that two flows replicate back and forth in a loop.
func (d *Draft) reportLoop() {
	if d.sel.Move != nil || d.sel.SourceLost { // cutover has its own check, and a lost cluster ends the loop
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

// unprovedMap is the warning that --topic-map overrides MirrorMaker 2's remote topic, and no records confirm the
// mapping.
type unprovedMap struct{ topic, target string }

// hasUnprovedMap reports whether --topic-map redirects x's topic, and no matching record confirms the mapping.
func (d *Draft) hasUnprovedMap(x *rowDraft) bool {
	return x.isRemapped && !d.confirmedMaps[x.row.Topic]
}

// reportUnprovedMaps warns once for each topic that has accepted offsets and an unconfirmed --topic-map.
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

// reportShortTargets warns of target logs that end below a committed offset, if the replicator preserves offsets.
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
	most   int64 // the largest number of such records below any one offset
}

// reportEarlierRecords warns of accepted offsets with target-only records below them, which consumers will not read.
// Topics that --ignore-target-only covers are exempt.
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

// suspectRecords is the warning that other producers may have written records below the offsets, and that this could be
// neither confirmed nor ruled out.
type suspectRecords struct {
	topics     []string
	assumption proof.Assumptions // one of proof.Suspect
}

// reportSuspect warns of accepted offsets that may skip records of other producers. It adds one warning for each of the
// two assumptions under which such offsets are accepted.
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
