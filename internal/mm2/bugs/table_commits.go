package bugs

import "github.com/mm2doctor/mm2doctor/internal/tristate"

func commits() []Bug {
	return []Bug{
		{
			ID: "KAFKA-15607", Component: ComponentGroupOffsetSync, Status: Fixed, Impact: StaleOffset, Affects: spans("2.7.0..3.5.2", "3.6.0..3.6.1"),
			Title:      "An offset of -1 on the target stops all commits of a task",
			Effect:     "Non-Java clients can commit -1 on the target. Every group offset sync then fails with a NullPointerException, and no offsets are committed for the task's groups. Up to 3.2, groups that were not yet examined are committed without checking their target offset.",
			Conditions: []Condition{syncOn, when("a group has offset -1 on the target", func(f *FlowFacts) tristate.Value { return f.TargetNullOffset })},
			Symptoms:   []Symptom{sign("checkpoints are pending and the target offset does not advance", (*FlowFacts).checkpointNotCommitted)},
			Logs: []LogPattern{
				line("ERROR", `caught exception in scheduled task: sync idle consumer group offset from source to target`, npe).proves(),
				line("WARN", `Group .* offset for partition .* may has been reset to a negative offset, just sync the offset to target\.`, "").
					benign("a fixed release found such an offset and overwrote it"),
			},
			Workaround: "Delete the -1 on the target while the group is empty (kafka-consumer-groups --delete-offsets); upgrade.",
		},
		{
			ID: "KAFKA-14095", Component: ComponentGroupOffsetSync, Status: Fixed, Impact: StaleOffset, Affects: spans("2.7.0..3.4.0"),
			Title:  "Failed commits on the target are not logged",
			Effect: "Commit failures (active members, missing topic, missing permission) are not logged; a TRACE message even reports success.",
			Logs: []LogPattern{
				line("WARN", unableToSync+` This is likely caused by consumers currently using this group in the target cluster\.`, "").
					benign("fixed releases log this when the group has members on the target"),
				line("ERROR", unableToSync+`$`, "").benign("fixed releases log this; the cause is in the stack trace"),
			},
			Workaround: "Check the group's state, the topic and the ACLs on the target manually.",
		},
		{
			ID: "KAFKA-19794", Component: ComponentGroupOffsetSync, Status: Open, Impact: DataLoss, Affects: spans("2.7.0.."),
			Title:  "Groups that are active on the target are rewound or skip records",
			Effect: "A group that was not EMPTY when last checked is treated as new, and all its checkpoints are committed without checking the target offset. Unless the broker rejects the commit, the target offset is rewound, or set to an offset that is no longer retained.",
			Conditions: []Condition{
				syncOn,
				when("the group is active on the target, or was a moment ago", func(f *FlowFacts) tristate.Value { return f.RanOnTarget }),
			},
			Symptoms: []Symptom{signTargetRewound},
			Logs: []LogPattern{
				line("ERROR", `Error querying for consumer group .* on cluster .*\.`, "").note("the group could not be described, so it is treated as new"),
				line("WARN", `Unable to sync offsets for consumer group .*likely caused by consumers currently using this group`, "").
					benign("the broker rejected the commit, so nothing changed this time"),
			},
			Workaround: "Exclude groups from the flow (groups.exclude) as soon as they run on the target.",
		},
		{
			ID: "KAFKA-13856", Component: ComponentGroupOffsetSync, Status: Open, Impact: StaleOffset, Affects: spans("2.7.0.."),
			Title:      "Two threads share the checkpoints of a task",
			Effect:     "Occasionally a group offset sync fails partway through; the next one normally succeeds.",
			Logs:       []LogPattern{line("ERROR", `caught exception in scheduled task: sync idle consumer group offset from source to target`, cme).proves()},
			Workaround: "None needed; give the two intervals different values.",
		},
		{
			ID: "KAFKA-14023", Component: ComponentGroupOffsetSync, Status: ByDesign, Impact: StaleOffset, Affects: spans("2.7.0.."),
			Title:      "A rewind of the source group is not committed on the target",
			Effect:     "The lower offset is checkpointed but never committed, because the target offset is only ever raised, and only for an EMPTY group.",
			Workaround: "Reset or delete the target offsets manually; the current checkpoint is then committed.",
		},
		{
			ID: "KAFKA-19107", Component: ComponentGroupOffsetSync, Status: Open, Impact: Cosmetic, Affects: spans("2.7.0.."),
			Title:      "Checkpoints of deleted target topics are kept forever",
			Effect:     "The task keeps the checkpoint, and since 3.7.1 reloads it on every start, so every group offset sync reports an error for the group. Its other partitions are committed.",
			Logs:       []LogPattern{line("ERROR", unableToSync, commonErrors+"UnknownTopicOrPartitionException").note("3.4.0 and later; silent before").proves()},
			Workaround: "Recreate the topic, or stop MirrorMaker 2, delete the checkpoints topic (it is rebuilt), and start MirrorMaker 2 again. Never write a tombstone: readers fail on it.",
		},
		{
			ID: "KAFKA-9076", Component: ComponentGroupOffsetSync, Status: BehaviourChange, Impact: MissingOffset, Affects: spans("2.4.0..2.7.0"),
			Title:      "Group offset sync was added in 2.7.0 (KIP-545)",
			Effect:     "Before 2.7.0 no offsets are committed on the target, and sync.group.offsets.enabled is silently ignored.",
			Workaround: "Use RemoteClusterUtils.translateOffsets in the application, or upgrade.",
		},
		{
			ID: "KAFKA-18995", Component: ComponentGroupOffsetSync, Status: Open, Impact: StaleOffset, Affects: spans("2.7.0.."),
			Title:      "The opposite flow overwrites the offsets of a group that is active on its target",
			Effect:     "With group offset sync in both directions, the opposite flow overwrites a group's offsets with older, translated ones as soon as the group is briefly empty.",
			Workaround: "Sync group offsets in only one direction, or exclude the group from the opposite flow until its failback.",
		},
		{
			ID: "BEHAVIOUR-target-expiry", Component: ComponentGroupOffsetSync, Status: ByDesign, Impact: StaleOffset, Affects: spans("2.7.0.."),
			Title:      "Synced offsets expire on the target when the source group is idle",
			Effect:     "Unchanged offsets are not committed again, so the broker deletes them after offsets.retention.minutes. The next group offset sync restores them from memory; after a restart, only if the checkpoint is loaded or emitted again.",
			Workaround: "Increase offsets.retention.minutes on the target.",
		},
		{
			ID: "BEHAVIOUR-missing-target-topic", Component: ComponentGroupOffsetSync, Status: ByDesign, Impact: MissingOffset, Affects: spans("2.7.0.."),
			Title:      "Commits for a topic that does not exist on the target are rejected",
			Effect:     "Every commit for these partitions is rejected, silently before 3.4.0. Usually the connectors have different replication policies, or the topic was deleted.",
			Logs:       []LogPattern{line("ERROR", unableToSync, commonErrors+"UnknownTopicOrPartitionException").note("3.4.0 and later; silent before").proves()},
			Workaround: "Give the source and the checkpoint connector the same replication.policy settings.",
		},
		{
			ID: "BEHAVIOUR-streams-target-rewound", Component: ComponentGroupOffsetSync, Status: BehaviourChange, Impact: StaleOffset, Affects: spans("3.8.0.."),
			Title:      "Every group offset sync overwrites an empty streams group",
			Effect:     "MirrorMaker 2 cannot describe streams groups, so while the group has no members every sync commits all checkpoints unconditionally, which can rewind it.",
			Workaround: "Exclude the group from the flow before its application moves, or keep the application running there.",
		},
		{
			ID: "BEHAVIOUR-kip848-target-rewound", Component: ComponentGroupOffsetSync, Status: BehaviourChange, Impact: StaleOffset, Affects: spans("3.7.0..3.8.0"),
			Title:      "In 3.7, every group offset sync overwrites an empty KIP-848 group",
			Effect:     "The 3.7 client cannot describe groups that use the consumer protocol, so every sync commits all checkpoints unconditionally, which can rewind the group.",
			Workaround: "Upgrade to 3.8.0 or later, or exclude the group from the flow before it moves.",
		},
	}
}
