package lint

import (
	"slices"
	"strings"
)

// effectOfAspect says what happens if an aspect changes. Each text continues a sentence that begins with a condition.
var effectOfAspect = [...]string{
	runningConnectors: "the fix starts or stops a flow or one of its connectors.",
	sourceOffsets:     "the fix abandons the stored source offsets: every record is replicated again.",
	clusterAddresses:  "the fix connects to other brokers: on another cluster, the stored offsets are missing or wrong.",
	topicNaming: "the fix can rename the target topics and the internal topics: the old ones get no more records, and " +
		"consumers have to move to the new ones.",
	workerState: "the fix changes the worker's group or storage topics: workers with the old and the new value do not " +
		"form one cluster, and can replicate the same records twice.",
	offsetSyncs: "the fix abandons the existing offset syncs: groups behind the first new offset sync get no checkpoint.",
	replicatedTopics: "the fix changes what is replicated: topics that are no longer selected stop, and newly selected " +
		"ones start.",
	syncedGroups: "the fix changes which group offsets are translated and synced: groups that are no longer covered " +
		"keep stale offsets on the target, and the target offsets of newly covered ones can be overwritten.",
	syncedMetadata: "the fix changes which ACLs or topic settings are synced to the target.",
}

// warnOfChanges returns the warning that precedes the advice of a fix, given the aspects that it changes from release
// 4.0 on and before.
func warnOfChanges(from4, before4 []aspect) string {
	var sentences []string
	for a, effect := range effectOfAspect {
		isFrom4, isBefore4 := slices.Contains(from4, aspect(a)), slices.Contains(before4, aspect(a))
		switch {
		case isFrom4 && isBefore4:
			sentences = append(sentences, "If MirrorMaker 2 already runs with this file, "+effect)
		case isFrom4:
			sentences = append(sentences, "If MirrorMaker 2 4.0 or later already runs with this file, "+effect)
		case isBefore4:
			sentences = append(sentences, "If MirrorMaker 2 before 4.0 already runs with this file, "+effect)
		}
	}
	return strings.Join(sentences, " ")
}
