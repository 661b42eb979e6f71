package bugs

import "github.com/mm2doctor/mm2doctor/internal/tristate"

func checkpointTaskBugs() []Bug {
	return []Bug{
		{
			ID:        "KAFKA-14545",
			Component: ComponentCheckpointTask,
			Status:    Fixed,
			Impact:    MissingOffset,
			Affects:   spans("2.4.0..3.4.1"),
			Title:     "One null committed offset stops checkpoints for all groups of a task",
			Effect:    "A group with a null offset on one partition makes every poll of its task fail. None of the task's groups get checkpoints, and the task reports RUNNING.",
			Conditions: []Condition{when("a group of the checkpoint task has a negative committed offset on the "+
				"source", func(f *FlowFacts) tristate.Value { return f.SourceNullOffset })},
			Symptoms: []Symptom{signSilentTask},
			Logs:     []LogPattern{logPattern("WARN", `Failure polling consumer state for checkpoints\.`, npe).proves()},
			Workaround: "Exclude the group that has the negative offset from the flow, or replace that offset with " +
				"a valid one on the source.",
		},
		{
			ID: "KAFKA-14072", Component: ComponentCheckpointTask, Status: Fixed, Impact: MissingOffset, Affects: spans("2.4.0..3.4.1"),
			Title:      "A checkpoint connector that does nothing is reported as running",
			Effect:     "The visible symptom of KAFKA-14545: the state is RUNNING, but there are no checkpoints.",
			Logs:       []LogPattern{logPattern("WARN", `Failure polling consumer state for checkpoints\.`, npe).proves()},
			Workaround: "See KAFKA-14545.",
		},
		{
			ID:         "KAFKA-14401",
			Component:  ComponentCheckpointTask,
			Status:     Fixed,
			Impact:     StaleOffset,
			Affects:    spans("3.4.1..3.9.0"),
			Title:      "The thread that reads offset-syncs dies while the task keeps running",
			Effect:     "An exception in the reader, such as a malformed or null record arriving while MirrorMaker 2 is running, freezes the offset sync store: translations stay at the last offset sync read. Since 3.9.0 the thread survives and only the rest of that batch is lost.",
			Conditions: []Condition{unobservable("an exception in the thread that reads offset-syncs")},
			Symptoms:   []Symptom{symptom("offset-syncs contains a null or malformed record, and checkpoints no longer advance", func(f *FlowFacts) tristate.Value { return allHold(f.BadSyncRecord, f.checkpointMissingOrStuck()) })},
			Logs:       []LogPattern{logPattern("ERROR", `Unexpected exception in Thread\[KafkaBasedLog Work Thread - mm2-offset-syncs\..*`, "").proves()},
			Workaround: "Restart the checkpoint task. If the topic contains a bad record, recreate the topic; it is only refilled as new records are replicated.",
		},
		{
			ID:         "KAFKA-17242",
			Component:  ComponentCheckpointTask,
			Status:     Fixed,
			Impact:     Cosmetic,
			Affects:    spans("3.4.1..3.9.0"),
			Title:      "A timeout is reported although loading continues",
			Effect:     "Loading the stores takes longer than admin.timeout.ms and is logged as timed out, but it continues.",
			Logs:       []LogPattern{logPattern("ERROR", `Scheduler for MirrorCheckpointTask.* timed out running task: starting (checkpoint and )?offset sync stores?`, "").proves()},
			Workaround: "Ignore it, or raise admin.timeout.ms.",
		},
		{
			ID: "KAFKA-12922", Component: ComponentCheckpointTask, Status: Fixed, Impact: Cosmetic, Affects: spans("2.4.0..3.0.0"),
			Title:      "The topic filter is not closed",
			Effect:     "A custom filter leaks on every task restart. There are no visible symptoms.",
			Workaround: "None needed.",
		},
		{
			ID: "KAFKA-15827", Component: ComponentCheckpointTask, Status: Fixed, Impact: Cosmetic, Affects: spans("3.4.1..3.8.0"),
			Title:      "Clients leak when a task fails on startup",
			Effect:     "Each failed start of a checkpoint task leaves the clients of its store open.",
			Workaround: "Restart the worker.",
		},
		{
			ID: "KAFKA-15517", Component: ComponentCheckpointTask, Status: Fixed, Impact: Cosmetic, Affects: spans("2.4.0..3.8.0"),
			Title:  "Errors do not name the missing permission",
			Effect: "Up to 3.7, a missing ACL only shows up as a generic failure.",
			Logs: []LogPattern{
				logPattern("ERROR", `(TopicAuthorization|ClusterAuthorization|GroupAuthorization)Exception occurred while trying to .*`, "").
					benign("fixed releases name the permission that is missing"),
			},
			Workaround: "Search the log for GroupAuthorizationException and TopicAuthorizationException.",
		},
		{
			ID:         "KAFKA-12798",
			Component:  ComponentCheckpointTask,
			Status:     Open,
			Impact:     StaleOffset,
			Affects:    spans("2.4.0.."),
			Title:      "An unreachable source cluster makes rebalances time out",
			Effect:     "Connectors and tasks wait for the source cluster on startup, the rebalance times out, and the worker's other flows are affected.",
			Workaround: "Use separate workers for each source cluster; increase rebalance.timeout.ms.",
		},
		{
			ID:         "KAFKA-17828",
			Component:  ComponentCheckpointTask,
			Status:     Open,
			Impact:     MissingOffset,
			Affects:    spans("2.4.0.."),
			Title:      "Progress on the target topic is not translated back to the source topic",
			Effect:     "What a group consumes on the target after a failover is not translated back (KIP-1098), so a failback causes duplicates or loses the group's progress. Up to 3.2 these offsets are passed through untranslated, which is wrong.",
			Workaround: "Plan the failback without MirrorMaker 2's checkpoints, for example by timestamp.",
		},
		{
			ID:                 "BEHAVIOUR-store-start-failure",
			Component:          ComponentCheckpointTask,
			Status:             ByDesign,
			Impact:             MissingOffset,
			Affects:            spans("3.4.1.."),
			TriggeredByRestart: true,
			Title:              "A checkpoint task whose store did not load stays RUNNING and does nothing",
			Effect:             "If offset-syncs cannot be read when the task starts (missing topic, access denied, a malformed or null record), one error is logged. After that, nothing is translated or committed.",
			Conditions:         []Condition{when("offset-syncs contains a null or malformed record", func(f *FlowFacts) tristate.Value { return f.BadSyncRecord })},
			Symptoms:           []Symptom{symptom("the task is RUNNING, but an eligible group has had no checkpoint since the restart", nil)},
			Logs: []LogPattern{
				logPattern("ERROR", `Scheduler for MirrorCheckpointTask.* caught exception in scheduled task: starting (checkpoint and )?offset sync stores?`, "").proves(),
				logPattern("ERROR", `Could not look up partition metadata for topic 'mm2-offset-syncs.*' in the allotted period`, "").proves(),
			},
			Workaround: "Repair or recreate the topic, then restart the task; restarting the connector alone does not help.",
		},
	}
}
