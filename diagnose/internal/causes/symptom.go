package causes

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// A job is the part of MirrorMaker 2's work that a symptom shows to be undone.
type job struct {
	connector string   // empty if either connector may be at fault
	clients   []string // the roles of the clients that do it; empty for all of the connector's
	switches  []string // the settings that turn it off
}

var jobs = map[codes.Job]job{
	codes.JobOfEitherConnector:     {},
	codes.JobOfSourceConnector:     {connector: flow.SourceConnectorClass},
	codes.JobOfCheckpointConnector: {connector: flow.CheckpointConnectorClass},
	codes.JobFindTopics: {flow.SourceConnectorClass, []string{"replication-source-admin", "replication-target-admin"},
		[]string{"refresh.topics.enabled", mm2.KeyRefreshTopics}},
	codes.JobReplicate:  {flow.SourceConnectorClass, []string{mm2.ReplicationConsumer, mm2.TaskProducer}, nil},
	codes.JobWriteSyncs: {flow.SourceConnectorClass, []string{"offset-syncs-source-producer", "offset-syncs-target-producer"}, nil},
	codes.JobFindGroups: {flow.CheckpointConnectorClass, []string{"checkpoint-source-admin"},
		[]string{mm2.KeyRefreshGroupsEnabled, mm2.KeyRefreshGroups}},
	codes.JobWriteCheckpoints: {flow.CheckpointConnectorClass,
		[]string{"checkpoint-source-admin", "offset-syncs-source-consumer", "offset-syncs-target-consumer", mm2.TaskProducer},
		[]string{mm2.KeyEmitCheckpointsInterval}},
	codes.JobCommitOffsets: {flow.CheckpointConnectorClass, []string{"checkpoint-target-admin"}, []string{mm2.KeySyncGroupOffsetsInterval}},
}

// jobOfSymptom has the findings that say what has stopped, and often not why.
var jobOfSymptom = func() map[finding.Code]job {
	byCode := map[finding.Code]job{}
	for _, declared := range finding.Codes {
		if declared.UndoneJob != 0 {
			byCode[declared.Code] = jobs[declared.UndoneJob]
		}
	}
	return byCode
}()

// symptomOfMessage has the log messages that say only which job fails, and the symptom that they lead to.
var symptomOfMessage = map[string]finding.Code{
	mm2.LineCommitRefused:  codes.TargetBehindCheckpoint,
	mm2.LineOffsetSyncLost: codes.NoKnownCause,
}

func symptomCode(fd *finding.Finding) finding.Code { return cmp.Or(symptomOfMessage[fd.Kind], fd.Code) }

// A symptom is what an explanation has to concern.
type symptom struct {
	job
	code           finding.Code
	flow           *flow.Flow
	row            flow.GroupPartition // the first that is affected; not set for a whole flow
	topics, groups map[string]bool     // topics by their names on both clusters
}

func newSymptom(code finding.Code, f *flow.Flow, row flow.GroupPartition) symptom {
	return symptom{job: jobOfSymptom[code], code: code, flow: f, row: row, topics: map[string]bool{}, groups: map[string]bool{}}
}

// symptomOf returns the symptom that the merged candidates show.
func symptomOf(merged ...*candidate) symptom {
	s := newSymptom(symptomCode(merged[0].finding), merged[0].subject.Flow, merged[0].subject.Row)
	for _, c := range merged {
		s.add(c.finding.Subject)
		for _, subject := range c.finding.Subjects {
			s.add(subject)
		}
	}
	return s
}

// symptomOfStall returns the symptom that a group partition without progress will have once its deadline has passed.
func symptomOfStall(stuck Row) symptom {
	row, code := stuck.Partition, codes.ReplicationStalled
	switch {
	case row.TargetPartition().Absent():
		code = codes.TopicNotReplicated
	case outcome.IsReplicationStalled(row):
	case stuck.Stage == finding.StageOffsetSyncs:
		code = codes.NoSyncForPartition
	case stuck.Stage == finding.StageCheckpoints:
		code = codes.CheckpointBehind
	case stuck.Stage == finding.StageCommit:
		code = codes.TargetBehindCheckpoint
	}
	s := newSymptom(code, row.Flow, row)
	s.add(row.FindingSubject())
	return s
}

func (s symptom) add(subject finding.Subject) {
	if subject.Group != "" {
		s.groups[subject.Group] = true
	}
	if subject.Topic != "" && !s.topics[subject.Topic] {
		s.topics[subject.Topic], s.topics[s.flow.TargetTopicName(subject.Topic)] = true, true
	}
}

// longestTimeoutMs is how long a client may wait in silence, by default (delivery.timeout.ms).
const longestTimeoutMs = 2 * 60_000

// lastWorkedAt returns when the job was last seen to work (Unix ms). For a whole flow or group, that is a guess.
func (s symptom) lastWorkedAt() int64 {
	switch {
	case !s.row.IsSet():
		return s.flow.Model.SnapshotStartMs - longestTimeoutMs
	case s.code == codes.TargetBehindCheckpoint:
		return standing.ChainOf(s.row).Commit.WaitsSince
	case s.connector != flow.SourceConnectorClass:
		return s.row.CheckpointTime()
	case s.row.SyncSummary().Known():
		return s.row.SyncSummary().OrZero().Newest.Time
	}
	start, _ := s.flow.LastSourceTaskStartTime()
	return max(start, s.flow.Syncs.OrZero().FirstRecordTime)
}
