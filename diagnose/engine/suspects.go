package engine

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// A suspect is a setting that can cause a symptom, where nothing proves that it does. It is printed with the symptom,
// and changes no verdict.

// symptomCodes are the findings that say what has stopped, and often not why.
var symptomCodes = []finding.Code{
	codes.TopicNotReplicated, codes.ReplicationStalled, codes.SourceConnectorNotWorking, codes.RecordsDropped,
	codes.PartitionInNoTask, codes.OffsetSyncStale, codes.CheckpointBehind, codes.CheckpointConnectorNotWorking,
	codes.TargetBehindCheckpoint, codes.TooManyDuplicates, codes.TroubleInLog, codes.FlowNotFound,
}

// addAsSuspect names an invalid setting in the symptoms of its flow that have no cause in the configuration yet.
func (l *lintFinding) addAsSuspect(clusterFindings []*candidate) {
	isInvalid := l.candidate.finding.Severity == finding.Error || l.rule().Has(finding.SuspectAsWarning)
	key := l.candidate.finding.Subject.Key
	if !isInvalid || key == "" || !l.isSettingInEffect() {
		return
	}
	for _, c := range clusterFindings {
		fd := c.finding
		isSymptom := fd.Severity > finding.Info && slices.Contains(symptomCodes, fd.Code)
		if isSymptom && !c.isUnmetNeed && len(fd.CausedBy) == 0 && l.appliesToFlow(fd.Flow) {
			fd.Suspect = key + ": " + l.original.Cause
		}
	}
}

// disablesAJob reports whether the lint finding is about a negative interval of a job that a failover depends on. The
// scheduler of a connector then never runs that job again.
func (l *lintFinding) disablesAJob() bool {
	f, key := l.candidate.subject.Flow, l.original.Setting
	connector, isNeeded := outcome.ConnectorOfInterval[key]
	return isNeeded && f != nil && strings.HasPrefix(strings.TrimSpace(f.Setting(connector, key).OrZero().Value), "-")
}

// suspectOfQuote names the settings that bear on the error which a finding quotes from the log.
func suspectOfQuote(fd *finding.Finding) string {
	if fd.Log == "" || fd.Severity == finding.Info || fd.Code == codes.RecordsRejected {
		return ""
	}
	if mm2.RejectionIn(fd.Log) == mm2.TooLarge {
		return "max.message.bytes of the topic, or the producer's max.request.size"
	}
	return suspectSettings(mm2.MatchFailureCause(fd.Log))
}

func suspectSettings(cause *mm2.FailureCause) string {
	if cause == nil || len(cause.Settings) == 0 {
		return ""
	}
	return "the settings that end in " + strings.Join(cause.Settings, ", ")
}
