package render

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

// causeLabel returns why a group has its outcome, in a few words, or "".
func causeLabel(g *finding.GroupOutcome) string {
	isOnlySymptom := g.Code == codes.TooManyDuplicates.String() && slices.Contains(finding.Stops, g.Holdup)
	switch {
	case g.Code != "" && !isOnlySymptom:
		return labelOfCode(g.Code)
	case g.Holdup == finding.HoldupDiscovery && g.DueSeconds > 0:
		return "new; due within " + finding.FormatAge(g.DueSeconds*1000)
	}
	return holdupLabels[g.Holdup]
}

func labelOfCode(code string) string { return cmp.Or(labelsByCode()[code], code) }

var labelsByCode = sync.OnceValue(func() map[string]string {
	labels := map[string]string{}
	for i := range finding.Codes {
		entry := &finding.Codes[i]
		code := entry.Code.String()
		labels[code] = cmp.Or(codeLabels[entry.Code], strings.ReplaceAll(string(entry.Slug), "-", " ")) + " (" + code + ")"
	}
	return labels
})

var holdupLabels = map[finding.Holdup]string{
	finding.HoldupProcess:       "MirrorMaker 2 may be stopped",
	finding.HoldupReplication:   "replication may have stopped",
	finding.HoldupOffsetSyncs:   "offset syncs are late",
	finding.HoldupCheckpoints:   "checkpoints are late",
	finding.HoldupCommits:       "checkpoints are not committed",
	finding.HoldupOwnCheckpoint: "waits for a checkpoint",
	finding.HoldupDiscovery:     "new; not discovered yet",
	finding.HoldupTopic:         "waits for a target topic",
	finding.HoldupComparison:    "offset may be too high",
}

var filterLabels = map[finding.ExcludingFilter]string{
	finding.DefaultGroupFilter: "default groups.exclude",
	finding.GroupFilter:        "groups or groups.exclude",
	finding.TopicFilter:        "topics or topics.exclude",
}

var originLabels = map[finding.DuplicateOrigin]string{
	finding.FromIntervals: "mostly the intervals",
	finding.FromRounding:  "mostly rounding",
}

// codeLabels has the codes whose slug is too long for a table, or is not in Kafka's terms.
var codeLabels = map[finding.Code]string{
	codes.NoSyncForPartition:            "no offset sync",
	codes.OffsetSyncsNotCompacted:       "offset syncs expire",
	codes.OffsetSyncsUnreadable:         "bad offset syncs",
	codes.TopicNotReplicated:            "no target topic",
	codes.SourceConnectorNotWorking:     "replication is down",
	codes.ReplicatedFromTheMiddle:       "old records missing",
	codes.OffsetSyncsWrongAlias:         "wrong alias",
	codes.TargetLacksRecords:            "target lacks records",
	codes.AbortedRecordsReplicated:      "aborted records",
	codes.TopicExcludedByDefault:        "default topics.exclude",
	codes.GroupFilteredOut:              "group is excluded",
	codes.GroupTopicFilteredOut:         "topic is excluded",
	codes.GroupNotYetDiscovered:         "not discovered",
	codes.OffsetBeforeOldestSync:        "no usable offset sync",
	codes.CheckpointConnectorNotWorking: "checkpoints are down",
	codes.CheckpointTopicUnknown:        "topic names differ",
	codes.CheckpointsOnWrongCluster:     "wrong worker cluster",
	codes.GroupIDNotAssignable:          "unsupported group ID",
	codes.GroupWithoutCheckpoint:        "no checkpoint",
	codes.CheckpointForDeletedTopic:     "target topic deleted",
	codes.GroupOffsetSyncDisabled:       "sync is disabled",
	codes.GroupActiveOnTarget:           "members on target",
	codes.TargetAheadOfCheckpoint:       "ahead of checkpoint",
	codes.TargetBehindCheckpoint:        "commit is overdue",
	codes.GroupOffsetCommitDenied:       "commit is denied",
	codes.GroupActiveOnBoth:             "runs on both clusters",
	codes.TargetOffsetOutOfRange:        "offset out of range",
	codes.TargetLeaderEpochWrong:        "wrong leader epoch",
	codes.GroupWrittenByTwoFlows:        "written by two flows",
	codes.CommitMetadataTooLarge:        "metadata too large",
	codes.TargetRewoundEveryPass:        "rewound at every sync",
	codes.NegativeLag:                   "beyond the log end",
	codes.TooManyDuplicates:             "offset far behind",
	codes.OffsetCopiedUntranslated:      "untranslated offset",
	codes.WouldSkipRecords:              "offset is too high",
	codes.SyncTooOldToExtrapolate:       "extrapolated offset",
	codes.OffsetFromEarlierTopic:        "topic was recreated",
	codes.FailbackReinjects:             "replication loop",
	codes.TargetRetentionShorter:        "deleted on the target",
	codes.GroupCoordinatorUnavailable:   "no coordinator",
	codes.ConfigNotInForce:              "setting not effective",
	codes.CheckpointTaskStorm:           "tasks keep restarting",
}
