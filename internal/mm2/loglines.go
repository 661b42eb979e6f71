package mm2

import (
	"regexp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// Kinds of log messages that indicate a problem.
const (
	LineAclDenied            = "acl-denied"
	LineTargetGroupActive    = "group-active"      // the target rejected an offset commit because the group has active members
	LineCommitRefused        = "commit-refused"    // the target rejected an offset commit for another reason
	LineSyncStoreLoadFailed  = "store-load-failed" // the checkpoint task failed to load its offset syncs but stays RUNNING
	LineTaskFailed           = "task-failed"
	LineOffsetSyncLost       = "sync-lost"         // the source task failed to write an offset sync, or the checkpoint task failed to load one
	LineGroupLoadTimedOut    = "groups-not-loaded" // loading the consumer groups timed out, so there are no checkpoint tasks
	LineGroupLoadFailed      = "groups-failed"
	LineOffsetFetchFailed    = "group-not-read"
	LineConfigRejected       = "not-configured" // the worker rejected a connector's configuration
	LineAuthenticationFailed = "login-failed"
	LineTooFewReplicas       = "too-few-replicas" // too few brokers or in-sync replicas to create or write a topic
	LineTopicConfigRejected  = "copy-refused"     // the target rejected the configuration of a new remote topic
)

const (
	LineNoGroups              = "no-groups" // the checkpoint connector started and found no group
	LineGroupsFound           = "groups-found"
	LineReplicating           = "mirroring"      // a source task has started
	LineUntranslatable        = "untranslatable" // a committed offset is older than every offset sync in the task's store
	LineFollowerKeptOldConfig = "follower"       // a non-leader node kept the stored connector configuration instead of applying its own
	LineWorkerStarted         = "worker-started"
	LineRebalance             = "rebalance" // the workers redistribute connectors and tasks
	LineTaskStarted           = "task-started"
	LineConnectorChanged      = "connector-changed" // a connector got new settings, or was paused, stopped or resumed
)

type KnownLogMessage struct {
	Kind             string
	Since            Version // first release that logs the message; zero for all releases
	Codes            []int   // codes of the findings that could explain the message, most likely first
	Routine          bool    // logged below WARN level
	BlocksOffsetSync bool    // while this message recurs, translated offsets do not reach the target

	phrases []string // the message must contain one of these
	cause   string   // must occur in the message or its stack trace
	group   *regexp.Regexp
}

var (
	syncedGroup  = regexp.MustCompile(`Unable to sync offsets for consumer group (.+?)(?:\. This is likely|\.\s|\.$)`)
	queriedGroup = regexp.MustCompile(`for consumer group (.+?) on cluster`)
)

const unableToSync = "Unable to sync offsets for consumer group"

// logLines lists the known log messages. The first matching entry wins.
var logLines = []KnownLogMessage{
	// Up to 3.3, MirrorMaker 2 ignores the result of an offset commit, so rejected commits are not logged.
	{Kind: LineTargetGroupActive, Since: V(3, 4, 0), Codes: []int{302, 308}, group: syncedGroup,
		phrases: []string{unableToSync}, cause: "This is likely caused by"},
	{Kind: LineTargetGroupActive, Since: V(3, 4, 0), Codes: []int{302, 308}, group: syncedGroup,
		phrases: []string{unableToSync}, cause: "UnknownMemberId"},
	{Kind: LineAclDenied, Since: V(3, 4, 0), Codes: []int{306, 602}, BlocksOffsetSync: true, group: syncedGroup,
		phrases: []string{unableToSync}, cause: "AuthorizationException"},
	{Kind: LineCommitRefused, Since: V(3, 4, 0), Codes: []int{218, 209}, BlocksOffsetSync: true, group: syncedGroup,
		phrases: []string{unableToSync, "Failed altering"}, cause: "UnknownTopicOrPartition"},
	{Kind: LineCommitRefused, Since: V(3, 4, 0), Codes: []int{315}, BlocksOffsetSync: true, group: syncedGroup,
		phrases: []string{unableToSync}, cause: "OffsetMetadataTooLarge"},
	{Kind: LineCommitRefused, Since: V(3, 4, 0), Codes: []int{305}, BlocksOffsetSync: true, group: syncedGroup,
		phrases: []string{unableToSync}, cause: "GroupIdNotFound"},
	{Kind: LineCommitRefused, Since: V(3, 4, 0), Codes: []int{304, 306}, BlocksOffsetSync: true, group: syncedGroup,
		phrases: []string{unableToSync}, cause: "Exception"},
	{Kind: LineCommitRefused, Since: V(3, 4, 0), Codes: []int{302, 306, 304}, BlocksOffsetSync: true, group: syncedGroup,
		phrases: []string{unableToSync}}, // fallback for a message whose exception was cut off
	{Kind: LineSyncStoreLoadFailed, Since: V(3, 4, 1), Codes: []int{612, 101}, BlocksOffsetSync: true,
		phrases: []string{"caught exception in scheduled task: starting offset sync store",
			"caught exception in scheduled task: starting checkpoint and offset sync stores",
			"Could not look up partition metadata for topic 'mm2-offset-syncs"}},
	{Kind: LineOffsetSyncLost, Codes: []int{104, 103, 101}, BlocksOffsetSync: true, phrases: []string{"Failure sending offset sync"}},
	{Kind: LineOffsetSyncLost, Since: V(3, 4, 1), Codes: []int{108, 207}, BlocksOffsetSync: true,
		phrases: []string{"Unexpected exception in Thread[KafkaBasedLog Work Thread - mm2-offset-syncs"}},
	{Kind: LineOffsetSyncLost, Since: V(3, 4, 1), Codes: []int{108}, BlocksOffsetSync: true,
		phrases: []string{"Error polling: "}, cause: "SchemaException"},
	{Kind: LineTaskFailed, Codes: []int{208}, BlocksOffsetSync: true, phrases: taskEnded, cause: "MirrorCheckpoint"},
	{Kind: LineTaskFailed, Codes: []int{112, 110, 208}, BlocksOffsetSync: true, phrases: taskEnded},
	// KAFKA-17232: up to 3.8, the checkpoint connector has no tasks after this timeout; 3.9.0+ retries.
	{Kind: LineGroupLoadTimedOut, Codes: []int{208, 202}, BlocksOffsetSync: true,
		phrases: []string{"timed out running task: loading initial consumer groups"}},
	{
		Kind:             LineGroupLoadTimedOut,
		Since:            V(3, 9, 0),
		Codes:            []int{208, 202},
		BlocksOffsetSync: true,
		phrases:          []string{"Failed to reconfigure connector's tasks", "Timeout while loading"},
		cause:            "Timeout while loading consumer groups",
	},
	{
		Kind:             LineGroupLoadFailed,
		Codes:            []int{208, 202, 205},
		BlocksOffsetSync: true,
		phrases:          []string{"task: loading initial consumer groups"},
		cause:            "caught exception",
	},
	{Kind: LineOffsetFetchFailed, Codes: []int{607, 611}, BlocksOffsetSync: true, group: queriedGroup,
		phrases: []string{"Error querying "}, cause: "Coordinator"},
	{
		Kind:             LineConfigRejected,
		Codes:            []int{208, 608},
		BlocksOffsetSync: true,
		phrases:          []string{"Failed to configure MirrorCheckpointConnector"},
	},
	{
		Kind:             LineConfigRejected,
		Codes:            []int{112, 608},
		BlocksOffsetSync: true,
		phrases:          []string{"Failed to configure MirrorSourceConnector"},
	},
	{Kind: LineAuthenticationFailed, Codes: []int{2, 112, 208}, BlocksOffsetSync: true, phrases: []string{"failed authentication due to"}},
	// The target rejects a setting of the topic to be created. For example, MirrorMaker 2 from Kafka 2.8.2 copies every
	// topic setting, but a 4.1.1 target rejects those that KIP-724 removed.
	{
		Kind:    LineTopicConfigRejected,
		Codes:   []int{109, 110},
		phrases: []string{"Could not create topic"},
		cause:   "InvalidConfigurationException",
	},
	{Kind: LineTooFewReplicas, Codes: []int{116, 101, 201, 109}, BlocksOffsetSync: true, cause: "InvalidReplicationFactorException"},
	{Kind: LineTooFewReplicas, Codes: []int{116, 110}, phrases: []string{"NOT_ENOUGH_REPLICAS"}},
	{Kind: LineTooFewReplicas, Codes: []int{116, 110}, cause: "NotEnoughReplicasException"},
	{Kind: LineAclDenied, Codes: []int{602, 306}, cause: "AuthorizationException"},
	{Kind: LineAclDenied, Codes: []int{602, 306}, phrases: []string{"Not authorized to access", "Topic authorization failed for topics"}},

	{Kind: LineAclDenied, Routine: true, Codes: []int{602, 306}, phrases: []string{" is Denied "}}, // from a broker's authorizer log
	{Kind: LineNoGroups, Routine: true, Codes: []int{205, 204, 208}, phrases: []string{" with 0 consumer groups"}},
	{Kind: LineGroupsFound, Routine: true, phrases: []string{" consumer groups for ", " checkpointing ", " consumer groups."}},
	{Kind: LineReplicating, Routine: true, phrases: []string{" replicating "}},
	{
		Kind:    LineUntranslatable,
		Routine: true,
		Since:   V(3, 4, 1),
		Codes:   []int{206},
		phrases: []string{"is ahead of upstream consumer group"},
	},
	{Kind: LineFollowerKeptOldConfig, Routine: true, Codes: []int{608}, phrases: []string{"This node is a follower for"}},
	{Kind: LineWorkerStarted, Routine: true, phrases: []string{"Herder start"}},
	{Kind: LineRebalance, Routine: true, phrases: []string{"Rebalance started", "Joined group at generation"}},
	{Kind: LineTaskStarted, Routine: true, phrases: []string{"Creating task "}},
	{Kind: LineConnectorChanged, Routine: true, cause: "Connector ", phrases: []string{" config updated", " target state change"}},
}

// The components that a fatal error can stop (see ComponentStoppedBy).
const (
	StoppedWorker = "worker"
	StoppedTask   = "task" // a task or a connector
)

var (
	workerEnded = []string{"Uncaught exception in herder work thread", "Stopping due to error", "Failed to start MirrorMaker", "Failed to start Connect"}
	startFailed = []string{"Failed to start task", "Failed to start connector", "Error while starting connector", "Error initializing connector", "Connector raised an error",
		"Task failed initialization", "Couldn't instantiate task", "Failed to configure Mirror"}
	// fatalExceptions are the exceptions that end a task. They show in a stack trace even if the log line that reports
	// the end of the task is missing.
	fatalExceptions = []string{"Unrecoverable exception from producer send callback", "Unrecoverable exception trying to send", "Tolerance exceeded in error handler"}
	// harmless lists the messages that a healthy worker logs at WARN or ERROR when it starts or stops, and those that
	// only repeat an error that MirrorMaker 2 logs itself.
	harmless = []string{"supplied but isn't a known config", "supplied but are not used yet", "could not get type for name", "could not create Dir", "could not create Vfs.Dir",
		"ServiceLoader manifests", "Variables cannot be used in the 'plugin.path'", "Error registering AppInfo mbean", "registered in SERVER runtime", "Close timed out with",
		"Catching up to assignment's config offset", "deprecated", "Ignoring stop request", "Ignoring await stop request", "during shutdown", "scheduled for shutdown",
		"was interrupted running task", "OffsetCommit request for group id",
		"Graceful stop of task"} // a checkpoint task sleeps through its stop (KAFKA-15090)
)

// ContainsAny reports whether a log text has one of the phrases.
func ContainsAny(s string, phrases []string) bool {
	return slices.ContainsFunc(phrases, func(p string) bool { return strings.Contains(s, p) })
}

// ComponentStoppedBy returns StoppedWorker or StoppedTask if the message reports a failure that is not retried, and otherwise "".
func ComponentStoppedBy(message string) string {
	switch {
	case ContainsAny(message, workerEnded):
		return StoppedWorker
	case ContainsAny(message, taskEnded), ContainsAny(message, startFailed), ContainsAny(message, fatalExceptions):
		return StoppedTask
	}
	return ""
}

// IsFailureBelowWarn reports whether a message describes a failed connection or an out-of-range fetch position. Kafka's
// clients log these failures only at INFO.
func IsFailureBelowWarn(message string) bool {
	return ContainsAny(message, []string{"] Failed authentication with ", "] Cancelled in-flight API_VERSIONS ", " is out of range for partition "})
}

// IsHarmlessLog reports whether a logged warning or error can be ignored, because a healthy worker logs it too, or
// because it only repeats an error that MirrorMaker 2 logs itself.
func IsHarmlessLog(message string, hasTrace bool) bool {
	// 4.1.1 logs the warning "Could not alter configuration of topic" even on success, but then without an exception.
	return ContainsAny(message, harmless) || !hasTrace && strings.HasPrefix(message, "Could not alter configuration of topic")
}

// IsRESTCallDuringRebalance reports whether a logged error only says that a Connect worker refused a REST call during a
// rebalance. Every change of a connector starts one, and callers such as the Strimzi operator simply try again.
func IsRESTCallDuringRebalance(text, exception string) bool {
	isRebalance := exception == "RebalanceNeededException" || exception == "StaleConfigException"
	return isRebalance && strings.Contains(text, "Uncaught exception in REST call")
}

var taskEnded = []string{"Task threw an uncaught and unrecoverable exception", "Task is being killed and will not recover"}

// MatchWarnOrErrorLog returns the known log message that matches a message of level WARN or ERROR, or nil.
func MatchWarnOrErrorLog(message, trace string) *KnownLogMessage {
	return findKnownLogMessage(false, message, trace)
}

// MatchBelowWarnLog returns the known log message that matches a message below WARN level, or nil.
func MatchBelowWarnLog(message string) *KnownLogMessage {
	return findKnownLogMessage(true, message, "")
}

func findKnownLogMessage(routine bool, message, trace string) *KnownLogMessage {
	inMessage := func(words string) bool { // the first Contains is only a speed-up: a search that starts with a space is slow
		return strings.Contains(message, strings.TrimPrefix(words, " ")) && strings.Contains(message, words)
	}
	for i := range logLines {
		l := &logLines[i]
		if l.Routine != routine || len(l.phrases) > 0 && !slices.ContainsFunc(l.phrases, inMessage) {
			continue
		}
		if inMessage(l.cause) || strings.Contains(trace, l.cause) {
			return l
		}
	}
	return nil
}

func (l *KnownLogMessage) ExtractGroupID(message string) string {
	if l == nil || l.group == nil {
		return ""
	}
	if m := l.group.FindStringSubmatch(message); m != nil {
		return m[1]
	}
	return ""
}

var invalidSecret = lazy.MustCompile(`(?is)(Invalid value ).*?( for configuration \S*(?:password|secret|jaas|keystore\.key))`)

// jaasToken matches the word at which the JAAS parser failed, which may be part of a badly quoted password.
var jaasToken = lazy.MustCompile(`'.*'( in JAAS config)`)

// RedactMessage removes what looks like a secret from a log message, a stack trace or an error response.
func RedactMessage(s string) string { return secret.MaskMessage(RedactInvalidValue(s)) }

// RedactInvalidValue removes a secret from the text of Kafka's ConfigException, which prints the value before the setting's name, and from
// that of a JAAS syntax error.
func RedactInvalidValue(s string) string {
	s = invalidSecret.ReplaceAllString(s, "$1"+secret.Mask+"$2")
	return jaasToken.ReplaceAllString(s, secret.Mask+"$1")
}
