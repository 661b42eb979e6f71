package worker

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var syncsUnreadable = check.Check{Code: codes.OffsetSyncsUnreadable}.OnFlow(findUnreadableSyncs)

// findUnreadableSyncs reports undecodable records in the offset-syncs topic. On corrupt bytes, MirrorMaker 2 logs a
// SchemaException and loses the rest of that poll (verified on 3.6.2, 3.9.1 and 4.3.1). A null key or value causes a
// NullPointerException; since 3.4.1, a starting checkpoint task then never loads the offset syncs (verified on 3.9.1).
func findUnreadableSyncs(f *flow.Flow) check.Problem {
	syncs, ok := f.Syncs.Value()
	if !ok || syncs.BadCount == 0 {
		return nil
	}
	generation, isCertain := f.PossibleReleases().TranslationGenerations.SingleMember()
	isBefore341 := isCertain && generation <= mm2.Gen33
	return unreadableSyncs{flow: f, syncs: syncs, stopsTranslation: hasNullRecord(syncs.BadRecords) && !isBefore341}
}

// unreadableSyncs is an offset-syncs topic with records that are not offset syncs.
type unreadableSyncs struct {
	flow             *flow.Flow
	syncs            snapshot.OffsetSyncSummary
	stopsTranslation bool
}

func (p unreadableSyncs) Finding() *finding.Finding {
	f, syncs := p.flow, p.syncs
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s on %s contains %s that cannot be read as an offset sync. ",
			syncs.Topic, syncs.Cluster, finding.CountWithNoun(int(syncs.BadCount), "record")),
	}
	if p.stopsTranslation {
		fd.Severity = finding.Error
		fd.Cause += "Since version 3.4.1, a checkpoint task translates nothing if it reads a null key or value at " +
			"startup (NullPointerException). From 3.4.1 to 3.8, a running task stops reading offset syncs at " +
			"such a record. Since 3.9.0, it only loses some of them"
		fd.Consequence = "Offset translation stops although MirrorMaker 2 reports RUNNING."
	} else {
		fd.Severity = finding.Warning
		fd.Cause += "MirrorMaker 2 logs a `SchemaException` for each one and continues. It loses the offset syncs " +
			"that it fetched together with that record"
		fd.Consequence = "After the checkpoint task starts, offsets may be translated further back, or not at all " +
			"until their partition's next offset sync."
	}
	addBadRecordEvidence(fd, syncs.Topic, syncs.BadRecords, syncs.BadCount)
	cluster := cmp.Or(f.Model.Clusters[syncs.Cluster], f.OffsetSyncsCluster())
	fd.Confirm(badRecordsCommand(f, cluster, "offset-syncs", syncs.Topic, syncs.BadRecords))
	return fd
}

func (p unreadableSyncs) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	text := "Find and stop the producer that wrote these records. Only MirrorMaker 2 may write to the topic. Then stop " +
		repair.DeploymentPhrasesFor(f).WhatToRestart + ", delete the topic, and start replication again. The topic " +
		"is recreated, and each partition's next record triggers an offset sync. If a group has not reached " +
		"that record yet, set its offsets with mm2doctor translate."
	steps := repair.WrapInStopAndStart(flow.SourceAndCheckpointConnectors, repair.DeleteOffsetSyncsTopicStep())
	steps = append(steps, repair.SetExactOffsetsSteps(f, f.GroupPartitions)...)
	return repair.MM2Fix(text, f.OffsetFlushDeadlineMs()+repair.RestartToFirstCommitMs(f), steps...)
}
