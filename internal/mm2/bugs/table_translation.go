package bugs

import "github.com/mm2doctor/mm2doctor/internal/mm2"

func translation() []Bug {
	return []Bug{
		{
			ID: "KAFKA-12635", Component: ComponentTranslation, Status: Fixed, Impact: DataLoss, Affects: spans("2.4.0..3.3.0"),
			Title:      "A partition without offset syncs gets the untranslated source offset",
			Effect:     "If nothing has been replicated yet, the committed source offset is written to the target unchanged. If the target topic is shorter, the lag turns negative, and consumers skip records or fall back to auto.offset.reset.",
			Conditions: []Condition{noSync},
			Symptoms: []Symptom{
				proof("the checkpoint's upstream and downstream offsets are equal and the partition has no offset sync", (*FlowFacts).checkpointUntranslated),
			},
			Workaround: "Upgrade to 3.4.1 or later. Until then, make sure that a record is replicated on each partition, and delete the wrong target offsets while the group is empty: MirrorMaker 2 never lowers them.",
		},
		{
			ID: "KAFKA-13452", Component: ComponentTranslation, Status: Fixed, Impact: DataLoss, Affects: spans("2.4.0..3.3.0"),
			Title:      "Checkpoints are emitted without an offset mapping",
			Effect:     "A second report of KAFKA-12635, closed by the same change.",
			Workaround: "See KAFKA-12635.",
		},
		{
			ID: "KAFKA-12468", Component: ComponentTranslation, Status: Fixed, Impact: DataLoss, Affects: spans("2.4.0..3.4.1"), UnreleasedFixBranches: []string{"3.3"},
			Title:  "Offsets are extrapolated from the newest offset sync, past the replicated records",
			Effect: "The group's distance from the newest offset sync on the source is added to that sync's downstream offset, as if both topics had the same number of offsets. With compaction, transactions or dropped records the result is too high: records are skipped, and the lag can turn negative.",
			Conditions: []Condition{
				when("the group is ahead of the newest offset sync", (*FlowFacts).aheadOfNewestSync),
				when("fewer offsets arrive on the target (transactions, compaction, a transformation that drops records)", (*FlowFacts).fewerDownstream),
			},
			Symptoms:   []Symptom{sign("the checkpoint is extrapolated from the newest offset sync, past the log end offset of the target topic", (*FlowFacts).extrapolatedTooFar)},
			Workaround: "Upgrade to 3.4.1 or later, preferably 3.7.1 or later. Until then, offset.lag.max=0 keeps the extrapolation short; correct wrong target offsets manually.",
		},
		{
			ID: "KAFKA-13659", Component: ComponentTranslation, Status: Fixed, Impact: StaleOffset, Affects: spans("2.4.0..3.4.1"), UnreleasedFixBranches: []string{"3.3"}, TriggeredByRestart: true,
			Title:      "A starting checkpoint task translates before it has read all offset syncs",
			Effect:     "Right after a task starts, it uses a stale offset sync because it is still reading the topic: target offsets jump to a wrong value and jump again later.",
			Workaround: "Upgrade. Until then make emit.checkpoints.interval.seconds long enough to read all of offset-syncs.",
		},
		{
			ID: "KAFKA-12566", Component: ComponentTranslation, Status: Fixed, Impact: Cosmetic, Affects: spans("2.4.0..3.4.1"), UnreleasedFixBranches: []string{"3.3"},
			Title:      "Flaky offset translation tests",
			Effect:     "This is how KAFKA-12468 and KAFKA-13659 show up in Kafka's own tests; there is no other visible effect.",
			Workaround: "None needed.",
		},
		{
			ID: "KAFKA-14666", Component: ComponentTranslation, Status: Fixed, Impact: MissingOffset, Affects: spans("2.4.0..3.4.1"), UnreleasedFixBranches: []string{"3.3"}, TriggeredByRestart: true,
			Title:      "Groups behind the newest offset sync are not translated",
			Effect:     "A committed offset below the newest offset sync gets no checkpoint and no target offset. This affects slow or paused groups and, on a busy topic, every group after a restart.",
			Conditions: []Condition{behindNewestSync},
			Symptoms:   []Symptom{sign("the group has no checkpoint, or its checkpoint no longer advances", (*FlowFacts).checkpointMissingOrStuck)},
			Workaround: "Let the group pass the upstream offset of the newest offset sync, do not restart the checkpoint task before a failover, and upgrade to " + mm2.RecommendedRelease.String() + " or later.",
		},
		{
			ID: "KAFKA-14797", Component: ComponentTranslation, Status: NeverReleased, Impact: StaleOffset, Since: mm2.V(3, 5, 0), UnreleasedFixBranches: []string{"3.3"},
			Title:      "An offset sync is emitted whenever translation would lag by more than offset.lag.max",
			Effect:     "Added with the fix for KAFKA-12468, which alone would have left a plain topic with a single offset sync. Since 3.4.1 such a topic gets an offset sync at least every offset.lag.max + 1 records.",
			Workaround: "None needed.",
		},
		{
			ID: "KAFKA-15202", Component: ComponentTranslation, Status: Fixed, Impact: StaleOffset, Affects: spans("3.4.1..3.5.2"), UnreleasedFixBranches: []string{"3.3", "3.4"},
			Title:  "Unevenly spaced offset syncs make the store evict too many",
			Effect: "A lagging group is translated further back than necessary and gets more duplicates: the store drops history when offset syncs are unevenly spaced.",
			Conditions: []Condition{
				behindNewestSync,
				when("uneven spacing makes the store evict an offset sync that later releases keep", (*FlowFacts).greedyStoreLosesSync),
			},
			Symptoms:   []Symptom{sign("the checkpoint offset matches the older store's result, and later releases would give a higher one", (*FlowFacts).greedyCheckpoint)},
			Workaround: "Upgrade to " + mm2.RecommendedRelease.String() + " or later, or lower offset.lag.max so that offset syncs are spaced evenly.",
		},
		{
			ID: "KAFKA-15905", Component: ComponentTranslation, Status: Fixed, Impact: MissingOffset, Affects: spans("3.4.1..3.7.1"), TriggeredByRestart: true,
			Title:      "The checkpoint task discards all older offset syncs when it starts",
			Effect:     "After a restart, a rebalance or a change of the group list, only committed offsets at or above the offset sync that was newest at that time are translated. Lagging groups get no more checkpoints until they pass it.",
			Conditions: []Condition{behindNewestSync},
			Symptoms:   []Symptom{sign("the task was restarted, and the group has had no checkpoint since", nil)},
			Logs: []LogPattern{
				line("DEBUG", `translateDownstream\(.*\): Skipped \(OffsetSync\{.*\} is ahead of upstream consumer group .*\)`, "").
					note("the group is behind the oldest offset sync that the task holds; fixed releases also log this for groups behind the topic's oldest offset sync"),
			},
			Workaround: "Avoid restarts and rebalances, let the group catch up, or upgrade to " + mm2.RecommendedRelease.String() + " or later; its checkpoint task also reads the checkpoints topic and needs READ on it.",
		},
		{
			ID: "KAFKA-16622", Component: ComponentTranslation, Status: Fixed, Impact: MissingOffset, Affects: spans("3.4.1..3.7.1"),
			Title:      "A group gets no checkpoint until it has caught up once",
			Effect:     "A group that is new to the task gets no checkpoint until it has reached the newest offset sync once. Same cause and fix as KAFKA-15905.",
			Workaround: "See KAFKA-15905.",
		},
		{
			ID: "KAFKA-15906", Component: ComponentTranslation, Status: Fixed, Impact: StaleOffset, Affects: spans("3.4.1..3.7.0"),
			Title:      "The last records of an idle partition never get an offset sync",
			Effect:     "If few or no new records arrive, the target offset permanently stays up to offset.lag.max + 1 records below the log end offset, although the group has consumed everything; these records are duplicates after a failover.",
			Conditions: []Condition{when("at most offset.lag.max + 1 records were replicated since the newest offset sync", (*FlowFacts).fewRecordsSinceSync)},
			Symptoms:   []Symptom{sign("the group is at the source's log end offset, but its target offset is stuck one past the newest offset sync, below the target's log end offset", (*FlowFacts).stuckBeforeEnd)},
			Workaround: "Set offset.lag.max to 0 or a small value on the source connector; upgrade to 3.7.0 or later. 3.6.2 still has it.",
		},
		{
			ID: "KAFKA-15144", Component: ComponentTranslation, Status: ByDesign, Impact: StaleOffset, Affects: spans("3.4.1..3.7.0"),
			Title:      "Checkpoints stay at offset 1",
			Effect:     "With only the first offset sync (0,0), every offset translates to 1, however far the group advances.",
			Conditions: []Condition{when("the partition's only offset sync is (0,0)", (*FlowFacts).onlyFirstSync)},
			Symptoms:   []Symptom{sign("the checkpoint offset stays at 1 although the group is further ahead", (*FlowFacts).stuckAtOne)},
			Workaround: "Set offset.lag.max=0, or upgrade to 3.7.0 or later (KAFKA-15906).",
		},
		{
			ID: "KAFKA-10048", Component: ComponentTranslation, Status: Fixed, Impact: DataLoss, Affects: spans("2.4.0..2.7.0"),
			Title:      "No checkpoint for offset 0",
			Effect:     "A committed offset that translates to 0 gets no checkpoint. After a failover auto.offset.reset applies, and latest skips the partition's records.",
			Conditions: []Condition{when("the group's offset translates to 0", (*FlowFacts).translatesToZero)},
			Symptoms:   []Symptom{sign("the group has no checkpoint for the partition", (*FlowFacts).noCheckpoint)},
			Workaround: "Set auto.offset.reset=earliest on the consumers; upgrade to 2.7.0 or later.",
		},
		{
			ID: "KAFKA-16364", Component: ComponentTranslation, Status: Open, Impact: StaleOffset, Affects: spans("3.4.1.."),
			Title:      "Feature request: more precise translation between two offset syncs",
			Effect:     "Between two retained offset syncs, the translation is one past the lower one, by design. A lagging group gets up to about half its lag as duplicates.",
			Workaround: "Let groups consume close to the log end offset before a failover.",
		},
		{
			ID: "KAFKA-16641", Component: ComponentTranslation, Status: Open, Impact: StaleOffset, Affects: spans("3.4.1.."),
			Title:      "Feature request: interpolate between sparse offset syncs",
			Effect:     "Two offset syncs that are the same distance apart on source and target would allow exact translation in between; no release does that.",
			Workaround: "None.",
		},
		{
			ID: "KAFKA-20643", Component: ComponentTranslation, Status: Fixed, Impact: Cosmetic,
			Title:      "One constant for both 'one past the offset sync' rules",
			Effect:     "A refactoring with no change in behavior; it fixes nothing.",
			Workaround: "None needed.",
		},
	}
}
