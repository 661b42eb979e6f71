package lint

import (
	"slices"
	"strings"
)

// effectOfAspect says what happens if an aspect changes. Each text continues a sentence that begins with a condition.
var effectOfAspect = [...]string{
	runningConnectors: "this fix starts or stops a flow or one of its connectors.",
	sourceOffsets: "this fix makes MirrorMaker 2 lose track of its stored source offsets, so every " +
		"record is replicated again.",
	sourceAlias: "this fix makes MirrorMaker 2 lose track of its stored source offsets, so every " +
		"record is replicated again. It renames the target topics that have the alias as a prefix.",
	clusterAddresses: "this fix makes it connect to other brokers. If those brokers belong to another " +
		"cluster, MirrorMaker 2 then finds no stored offsets, or offsets that are wrong for that cluster.",
	topicNaming: "this fix can rename the target topics and the internal topics. The old topics then get " +
		"no more records, the new ones lack the earlier records, and consumers have to move to the new ones.",
	sourcePolicy: "this fix keeps the offset syncs. " + staleOffsetSyncs,
	workerState: "this fix changes the worker's group or storage topics. Workers that have the fix do " +
		"not join the Connect cluster of workers that lack it. The two sets of workers can then replicate " +
		"the same records twice.",
	offsetSyncs: "this fix makes it stop using the existing offset syncs. A group then gets no checkpoint " +
		"while its offset is below the first new offset sync.",
	replicatedTopics: "this fix can change which topics are replicated.",
	syncedGroups: "this fix can change which group offsets are translated and synced. Groups that are no " +
		"longer selected keep stale offsets on the target. Newly selected groups can have their target offsets " +
		"overwritten.",
	syncedMetadata: "this fix can change which ACLs or topic settings are synced to the target.",
}

// newPolicyRenames goes with advice in words to change the replication policy, which no trial sees.
const newPolicyRenames = "Another policy renames the target topics, and the new ones lack the earlier records. " +
	"The offset syncs stay. " + staleOffsetSyncs

// staleOffsetSyncs is needed because offset syncs are keyed by the source partition, and are discarded only if its offset goes
// back. After a change of policy, a group behind the first new one gets the old topic's offset under the new name.
const staleOffsetSyncs = "In a renamed topic they would make groups skip records: delete the offset-syncs topic " +
	"with that change, while the connectors are stopped."

// warnOfChanges returns the warning of a fix, given the aspects that it changes from release
// 4.0 on and before.
func warnOfChanges(from4, before4 []aspect) string {
	var sentences []string
	hasCondition := false
	for a, effect := range effectOfAspect {
		isFrom4, isBefore4 := slices.Contains(from4, aspect(a)), slices.Contains(before4, aspect(a))
		switch {
		case isFrom4 && isBefore4 && hasCondition:
			sentences = append(sentences, "It also"+strings.TrimPrefix(effect, "this fix"))
		case isFrom4 && isBefore4:
			hasCondition = true
			sentences = append(sentences, "If MirrorMaker 2 already runs with this file, "+effect)
		case isFrom4:
			sentences = append(sentences, "If MirrorMaker 2 (version 4.0 or later) already runs with this "+
				"file, "+effect)
		case isBefore4:
			sentences = append(sentences, "If MirrorMaker 2 (a version before 4.0) already runs with this "+
				"file, "+effect)
		}
	}
	return strings.Join(sentences, " ")
}
