package engine

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// causeRule declares that findings with the code Effect can be a consequence of findings with the code Cause.
type causeRule struct {
	Cause, Effect finding.Code
	When          func(cause, effect *candidate) bool // optional extra condition; the cause must always cover the effect's group, topic and partition
}

// causeRules is ordered by priority: a finding gets the cause from the first rule that matches. For a wrong offset, the order of causes is:
// wrong cluster or topic, recreated topic, untranslated offset, wrong extrapolation, target offset that MirrorMaker 2 never lowers.
var causeRules = slices.Concat(sameClusterRules(), replicationRules(), []causeRule{
	{614, 5, isError}, {614, 112, nil}, {614, 208, nil}, {614, 613, nil},
	{605, 309, nil}, {211, 118, nil}, {211, 406, nil}, {211, 404, nil},
	{5, 115, nil}, {5, 203, nil}, {5, 204, nil}, {5, 215, nil}, {5, 206, nil}, {5, 214, nil}, {5, 109, nil}, {5, 101, nil}, {5, 103, nil}, {5, 201, nil}, {5, 202, nil}, {5, 208, nil},
	{112, 109, nil}, {112, 101, nil}, {112, 103, nil}, {112, 604, nil}, {112, 201, nil}, {112, 202, nil}, {112, 205, nil}, {112, 208, nil}, {112, 214, nil}, {112, 304, nil},
	{111, 101, nil}, {111, 103, nil}, {111, 104, nil}, {111, 201, nil}, {111, 202, nil}, {111, 208, isConnectorMissing}, {111, 214, nil},
	{115, 101, nil}, {115, 102, nil}, {115, 103, nil}, {115, 104, nil}, {115, 107, nil}, {115, 202, nil}, {115, 206, nil}, {115, 214, nil},
	{102, 104, nil}, {102, 105, nil}, {102, 107, nil},
	{117, 106, whenPartition(hasTwoSyncWriters)}, {117, 206, whenPartition(hasTwoSyncWriters)}, {117, 303, whenPartition(hasTwoSyncWriters)}, {117, 401, whenPartition(hasTwoSyncWriters)},
	{117, 403, whenPartition(hasTwoSyncWriters)}, {117, 405, whenPartition(hasTwoSyncWriters)}, {117, 404, whenPartition(hasTwoSyncWriters)}, {117, 406, whenPartition(hasTwoSyncWriters)},
	{104, 402, whenPartition(pastNewestSync)}, {105, 103, syncsDeleted}, {105, 206, neededSyncsDeleted},
	{107, 103, nil}, {107, 104, nil}, {107, 206, whenPartition(beforeFirstSync)},
	{106, 206, whenPartition(lostSyncsInRewind)}, {106, 303, whenPartition(refersToOldTarget)}, {106, 401, whenPartition(refersToOldTarget)}, {106, 406, whenPartition(syncsRewound)},
	{113, 206, whenPartition(beforeFirstRecord)},
	{211, 104, nil}, {211, 110, nil}, {211, 114, nil}, {602, 104, isInternalTopicACL}, {602, 110, isNotGroupACL},
	{112, 104, nil}, {112, 110, nil}, {112, 114, nil},
	{611, 103, nil}, {611, 104, nil}, {611, 110, nil}, {611, 114, nil}, {611, 304, coordinatorGone},
	{116, 103, syncsBelowMinISR}, {116, 104, syncsBelowMinISR}, {116, 304, commitsBelowMinISR},
	{211, 201, nil}, {211, 202, nil}, {211, 214, nil}, {211, 207, nil}, {211, 109, nil}, {211, 103, nil}, {211, 604, nil}, {211, 304, nil}, {211, 401, nil}, {211, 403, nil}, {211, 405, nil}, {211, 303, nil},
	{209, 208, nil}, {209, 109, nil}, {209, 101, nil}, {209, 103, nil}, {209, 201, nil}, {209, 202, nil}, {209, 206, nil}, {209, 207, nil}, {209, 214, nil}, {209, 304, nil}, {209, 604, nil},
	{112, 207, nil}, {112, 612, nil}, {208, 207, nil}, {101, 207, nil}, {102, 207, nil}, {108, 207, nil}, {108, 612, nil}, {101, 612, nil}, {102, 612, nil},
	{612, 202, nil}, {612, 207, nil}, {612, 214, nil}, {612, 304, nil},
	{609, 207, nil}, {609, 214, nil}, {609, 206, losesSyncsOnRestart},
	{608, 301, differsIn(flow.KeySyncGroupOffsetsEnabled)}, {608, 208, disabledByDifference}, {109, 218, ofOneTopic}, {217, 213, nil},
	{608, 101, topicNamingDiffers}, {608, 103, topicNamingDiffers}, {608, 109, topicNamingDiffers}, {608, 201, topicNamingDiffers}, {608, 202, topicNamingDiffers}, {608, 214, topicNamingDiffers}, {608, 304, topicNamingDiffers}, {608, 406, topicNamingDiffers},
	{108, 103, nil}, {108, 202, nil}, {108, 206, nil}, {108, 214, nil}, {212, 214, nil}, {212, 205, nil},
	{102, 101, nil}, {102, 103, nil}, {102, 201, nil}, {102, 202, nil}, {102, 206, nil}, {102, 214, nil}, {102, 304, nil},
	{101, 103, nil}, {101, 202, nil}, {101, 214, nil},
	{109, 103, nil}, {109, 604, nil}, {109, 214, nil}, {109, 202, nil},
	{604, 103, nil}, {604, 214, nil},
	{208, 201, nil}, {208, 202, nil}, {208, 205, nil}, {208, 214, nil}, {208, 304, nil},
	{201, 214, nil}, {201, 205, nil}, {202, 214, nil}, {202, 304, nil},
	{103, 202, nil}, {103, 214, nil}, {103, 403, nil}, {206, 202, nil}, {206, 214, nil},
	{403, 401, nil}, {405, 401, nil}, {403, 405, nil}, {403, 303, nil}, {405, 303, nil}, {303, 401, nil},
	{601, 202, bugExplains}, {601, 214, bugExplains}, {601, 304, bugExplains},
	{301, 206, whenPartition(hasCheckpointButNoTargetOffset)}, {301, 304, nil}, {301, 302, onlyInfo}, {302, 304, nil}, {302, 303, nil},
	{305, 302, nil}, {305, 304, nil}, {305, 316, nil},
	{308, 302, nil}, {308, 303, nil}, {308, 304, nil}, {308, 310, nil},
	{314, 304, nil}, {301, 314, nil}, {315, 304, nil}, {317, 302, nil}, {317, 304, nil}, {317, 308, nil},
	{312, 303, whenPartition(committedByOtherFlow)},
	{112, 307, nil}, {206, 307, nil}, {208, 307, nil}, {301, 307, nil}, {304, 307, nil},
	{112, 309, nil}, {206, 309, nil}, {208, 309, nil}, {301, 309, nil}, {304, 309, nil},
	{401, 311, nil},
	{209, 406, onlyAppearsRecreated},
	{406, 401, nil}, {406, 403, nil}, {406, 303, nil}, {406, 206, nil}, {406, 405, nil}, {406, 404, nil}, {406, 402, nil},
	{206, 404, nil}, {403, 404, nil}, {405, 404, nil}, {206, 402, nil}, {208, 402, nil}, {112, 402, nil}, {301, 402, nil}, {304, 402, nil}, {302, 402, nil},
	{602, 101, isInternalTopicACL}, {602, 103, isNotGroupACL}, {602, 109, isNotGroupACL}, {602, 201, isInternalTopicACL}, {602, 202, nil}, {602, 205, isGroupACL}, {602, 206, isInternalTopicACL}, {602, 208, isInternalTopicACL}, {602, 214, nil},
	{306, 304, nil}, {306, 402, nil},
	{607, 214, nil}, {607, 304, nil}, {607, 205, nil},
})

// sameClusterRules make a flow that loops within one cluster the cause of all that its records and offsets show.
func sameClusterRules() []causeRule {
	var out []causeRule
	for _, c := range finding.Codes {
		if c.Stage != finding.StageNone && c.Code != 122 {
			out = append(out, causeRule{122, c.Code, isError})
		}
	}
	return out
}

// replicationRules link the reasons why a partition is not replicated to their symptoms.
func replicationRules() []causeRule {
	out := []causeRule{{119, 112, failedOnRejection}, {119, 109, nil}, {119, 123, nil},
		{125, 204, nil}, {117, 123, nil}, {406, 123, nil}, {211, 123, nil}, {211, 124, nil}, {608, 124, nil}}
	for _, cause := range []finding.Code{119, 124} {
		for _, symptom := range []finding.Code{110, 114, 103, 104, 214} {
			out = append(out, causeRule{cause, symptom, nil})
		}
	}
	return append(out, causeRule{110, 214, nil})
}

// linkCauses applies causeRules to find the cause of each finding. Indirect consequences are listed under the root cause.
func (e *engine) linkCauses() {
	index := e.index()
	for _, ed := range causeRules {
		for _, effect := range index.byCode[ed.Effect] {
			if effect.cause != nil {
				continue
			}
			for _, cause := range append(index.covering(ed.Cause, effect.finding), e.crossGroupCauses(ed, index)...) {
				if cause.finding.Severity < finding.Warning && effect.finding.Severity > finding.Info {
					continue // an info finding must not hide a warning or an error
				}
				if cause.rootCause() != effect && (ed.When == nil || ed.When(cause, effect)) {
					effect.cause = cause
					break
				}
			}
		}
	}
	for _, c := range e.candidates {
		if c.cause != nil {
			t := c.rootCause()
			t.effects = append(t.effects, c)
			t.finding.Severity = max(t.finding.Severity, c.finding.Severity)
		}
	}
}

// crossGroupCauses returns findings on one group that can be the cause of findings on other groups: a single negative committed offset
// aborts group offset sync for all groups (KAFKA-15607).
func (e *engine) crossGroupCauses(ed causeRule, i candidateIndex) []*candidate {
	if ed.Cause != 314 || ed.Effect != 304 {
		return nil
	}
	var out []*candidate
	for _, c := range i.byCode[ed.Cause] {
		if len(c.finding.Bugs) > 0 {
			out = append(out, c)
		}
	}
	return out
}

// isBackground reports whether a finding describes configuration, a past event or a version's known risk rather than a current impact.
func isBackground(f *finding.Finding) bool {
	isRisk := f.Severity == finding.Warning && (f.Code == 106 || f.Code == 601 || f.Code == abortedRecordsReplicated)
	isFromFile := f.Stage == finding.StageNone && finding.LookupCode(f.Code).Stage != finding.StageNone // only the linter leaves out a code's stage
	return isRisk || isFromFile || f.Code.IsLintCode() || f.Code == 608
}
