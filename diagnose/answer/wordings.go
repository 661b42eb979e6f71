package answer

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

// wording is how a report speaks of a code. The code's title stands in for a headline that is empty, or that names an
// object which the finding lacks. Its slug stands in for an empty label.
type wording struct{ headline, label string }

var lossHeadlines = map[Effect]string{
	Skips:   "{group} would skip records on {target}",
	MaySkip: "{group} may skip records on {target}",
}

var wordings = map[finding.Code]wording{
	codes.ClusterUnreachable:   {headline: "{cluster} cannot be reached"},
	codes.AuthenticationFailed: {headline: "authentication to {cluster} failed"},
	codes.EvidenceDenied:       {headline: "mm2doctor lacks an ACL on {cluster}"},
	codes.APIUnsupported:       {headline: "a broker of {cluster} is too old for a request"},

	codes.NoSyncForPartition:        {"a partition of {topic} has no offset sync", "no offset sync"},
	codes.OffsetSyncStale:           {headline: "the offset syncs of {topic} are overdue"},
	codes.OffsetSyncsNotCompacted:   {label: "offset syncs expire"},
	codes.OffsetSyncRewound:         {headline: "the offset syncs of {topic} went backwards"},
	codes.OffsetSyncsUnreadable:     {label: "bad offset syncs"},
	codes.TopicNotReplicated:        {"{topic} {passes|pass} the filters, but {is|are} missing on {target}", "no target topic"},
	codes.ReplicationStalled:        {headline: "replication of {topic} has stalled"},
	codes.SourceConnectorNotWorking: {"{connector} {is|are} not working", "replication is down"},
	codes.ReplicatedFromTheMiddle:   {"the oldest records of {topic} were not replicated", "old records missing"},
	codes.ReplicationLagging:        {headline: "replication of {topic} lags far behind"},
	codes.OffsetSyncsWrongAlias:     {label: "wrong alias"},
	codes.InternalTopicFragile:      {headline: "{topic} {has|have} too few replicas in sync"},
	codes.TargetLacksRecords:        {"records of {topic} will never reach {target}", "target lacks records"},
	codes.RecordsRejected:           {headline: "records of {topic} are rejected on their way to {target}"},
	codes.AbortedRecordsReplicated:  {"an aborted transaction would be visible on {target}", "aborts would show"},
	codes.StreamsStateMissing:       {headline: "{group} would lose {its|their} Kafka Streams state"},
	codes.RecordsDropped:            {headline: "records in the middle of {topic} were dropped"},
	codes.PartitionInNoTask:         {headline: "no source task has a partition of {topic}"},
	codes.TopicExcludedByDefault:    {"the default topics.exclude excludes {topic}", "default topics.exclude"},
	codes.RecordsDiffer:             {headline: "records of {topic} differ on {target}"},

	codes.CheckpointsMissing:            {headline: "there is no checkpoints topic on {target}"},
	codes.CheckpointsEmpty:              {headline: "no group has a checkpoint on {target}"},
	codes.GroupFilteredOut:              {"the group filter excludes {group}", "group is excluded"},
	codes.GroupTopicFilteredOut:         {"the topic filter excludes {topic}", "topic is excluded"},
	codes.GroupNotYetDiscovered:         {"MirrorMaker 2 has not discovered {group}", "not discovered"},
	codes.OffsetBeforeOldestSync:        {"{group} {lags|lag} behind every usable offset sync", "no usable offset sync"},
	codes.CheckpointBehind:              {headline: "a checkpoint of {group} is overdue"},
	codes.CheckpointConnectorNotWorking: {"{connector} {is|are} not working", "checkpoints are down"},
	codes.CheckpointTopicUnknown:        {label: "topic names differ"},
	codes.CheckpointsOnWrongCluster:     {"the Connect worker does not write to {target}", "wrong worker cluster"},
	codes.GroupIDNotAssignable:          {"MirrorMaker 2 cannot handle the ID of {group}", "unsupported group ID"},
	codes.GroupWithoutCheckpoint:        {"a checkpoint of {group} is missing", "no checkpoint"},
	codes.GroupNeverCommitted:           {headline: "{group} {has|have} no committed offset on {source}"},
	codes.CommitOnForeignRemoteTopic:    {"offsets of {group} in topics from {target} are not translated", "topic of the target"},
	codes.CheckpointForDeletedTopic:     {"the replica of {topic} was deleted on {target}", "target topic deleted"},
	codes.GroupTypeNotTranslated:        {"MirrorMaker 2 ignores the type of {group}", "share or streams group"},

	codes.GroupOffsetSyncDisabled: {"group offset sync is off", "sync is off"},
	codes.GroupActiveOnTarget:     {"a consumer on {target} blocks the offset sync of {group}", "runs on target"},
	codes.TargetAheadOfCheckpoint: {"{group} {is|are} ahead of {its|their} checkpoints on {target}", "offset is ahead"},
	codes.TargetBehindCheckpoint:  {"the checkpoints of {group} are not committed on {target}", "commit is overdue"},
	codes.GroupTypeConflict:       {headline: "{group} {has|have} an incompatible group type on {target}"},
	codes.GroupOffsetCommitDenied: {"MirrorMaker 2 may not commit for {group} on {target}", "commit is denied"},
	codes.TargetOffsetsExpired:    {headline: "the offsets of {group} on {target} have expired, or soon will"},
	codes.GroupActiveOnBoth:       {"{group} {consumes|consume} on both clusters", "runs on both"},
	codes.TargetOffsetOutOfRange:  {"{group} {is|are} below the log start offset on {target}", "offset out of range"},
	codes.BothFlowsSyncGroup:      {"both directions commit offsets for {group}", "synced both ways"},
	codes.TargetLeaderEpochWrong:  {"{group} {has|have} a wrong leader epoch on {target}", "wrong leader epoch"},
	codes.GroupWrittenByTwoFlows:  {"two flows commit the same offsets of {group}", "written by two flows"},
	codes.GroupRenamed:            {headline: "{group} may have another ID on {target}"},
	codes.TargetOffsetNegative:    {headline: "{group} {has|have} a negative offset on {target}"},
	codes.CommitMetadataTooLarge:  {"the offset metadata of {group} is too large for {target}", "metadata too large"},
	codes.TargetRewoundEveryPass:  {"MirrorMaker 2 can rewind {group} at every sync", "rewound at every sync"},
	codes.ReadsAnotherTopic:       {"{group} {consumes|consume} the wrong topic on {target}", "wrong subscription"},
	codes.GroupHomeUnknown:        {headline: "it is not known where {group} {lives|live}"},
	codes.GroupWithoutStandby:     {headline: "{group} {has|have} no standby since {its|their} move", label: "not protected since its move"},
	codes.ReplayPending:           {headline: "{group} skipped records that were not replayed"},

	codes.NegativeLag:              {"{group} {is|are} beyond the log end offset on {target}", "beyond the log"},
	codes.TooManyDuplicates:        {"{group} would get more duplicates than allowed", "offset far behind"},
	codes.OffsetCopiedUntranslated: {"{group} {has|have} untranslated offsets on {target}", "not translated"},
	codes.WouldSkipRecords:         {"{group} would skip records on {target}", "offset too high"},
	codes.SyncTooOldToExtrapolate:  {"MirrorMaker 2 estimated an offset of {group} too high", "extrapolated offset"},
	codes.OffsetFromEarlierTopic:   {"old offsets refer to {topic}, which {was|were} recreated", "topic was recreated"},
	codes.FailbackReinjects:        {"records of {topic} are replicated in a loop", "replication loop"},
	codes.NoKnownCause:             {headline: "{group} would not resume correctly, for no known cause"},
	codes.RecordsArriveTwice:       {headline: "records of {topic} reach {target} by two paths"},

	codes.UnknownKey:  {headline: "MirrorMaker 2 does not know the setting {key}"},
	codes.NoEffectKey: {headline: "{key} {has|have} no effect where {it|they} {is|are} set"},

	codes.PartitionCountDiffers:       {headline: "{topic} {has|have} another number of partitions on {target}"},
	codes.TargetRetentionShorter:      {"{target} has deleted unconsumed records of {topic}", "deleted on the target"},
	codes.GroupCoordinatorUnavailable: {"the coordinator of {group} is unavailable", "no coordinator"},
	codes.ConfigNotInForce:            {"{connector} {does|do} not run with the settings of the file", "setting not effective"},
	codes.CheckpointTaskStorm:         {label: "tasks keep restarting"},
	codes.PartitionLeaderless:         {headline: "a partition of {topic} has no leader"},
	codes.TargetKeepsLess:             {headline: "{target} keeps fewer records of {topic} than {source}"},
	codes.ApplicationACLMissing:       {headline: "the application of {group} lacks ACLs on {target}"},
}
