package bugs

import (
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

func connectRuntime() []Bug {
	return []Bug{
		{
			ID: "KAFKA-9841", Component: ComponentConnectRuntime, Status: Fixed, Impact: StaleOffset, Affects: spans("2.4.0..2.5.1"), UnreleasedFixBranches: []string{"2.3", "2.4"},
			Title:      "Two workers run the same task",
			Effect:     "A worker that rejoins with an old assignment runs tasks a second time, causing duplicate records and competing offset syncs and commits.",
			Workaround: "Restart the workers; upgrade.",
		},
		{
			ID: "KAFKA-9849", Component: ComponentConnectRuntime, Status: Fixed, Impact: StaleOffset, Affects: spans("2.4.0..2.5.1"), UnreleasedFixBranches: []string{"2.3", "2.4"},
			Title:      "The backoff after a failed worker group sync creates zombie workers",
			Effect:     "Leads to the situation in KAFKA-9841.",
			Workaround: "See KAFKA-9841.",
		},
		{
			ID: "KAFKA-9851", Component: ComponentConnectRuntime, Status: Fixed, Impact: StaleOffset, Affects: spans("2.4.0..2.5.1"), UnreleasedFixBranches: []string{"2.3", "2.4"},
			Title:      "Stopped tasks are reported as running after a coordinator outage",
			Effect:     "The worker has stopped its tasks but considers them running: the flow is down while its status is RUNNING.",
			Workaround: "Restart the worker.",
		},
		{
			ID: "KAFKA-10413", Component: ComponentConnectRuntime, Status: Fixed, Impact: StaleOffset, Affects: spans("2.4.0..2.6.2", "2.7.0..2.7.1"), UnreleasedFixBranches: []string{"2.4", "2.5"},
			Title:      "Tasks pile up on one worker",
			Effect:     "After a rolling restart one worker may carry all tasks: replication is slow and offset syncs are late.",
			Workaround: "Restart that worker.",
		},
		{
			ID: "KAFKA-12495", Component: ComponentConnectRuntime, Status: Fixed, Impact: StaleOffset, Affects: spans("2.4.0..3.4.0"),
			Title:      "Tasks stay unassigned after workers join",
			Effect:     "Tasks are spread unevenly, or wait for scheduled.rebalance.max.delay.ms (five minutes).",
			Workaround: "Wait, or lower scheduled.rebalance.max.delay.ms.",
		},
		{
			ID: "KAFKA-15693", Component: ComponentConnectRuntime, Status: Fixed, Impact: StaleOffset, Affects: spans("3.4.0..3.5.2", "3.6.0..3.6.1"),
			Title:      "Lost tasks stay unassigned without a rebalance delay",
			Effect:     "With scheduled.rebalance.max.delay.ms=0 lost tasks may not be reassigned.",
			Conditions: []Condition{when("scheduled.rebalance.max.delay.ms=0", func(f *FlowFacts) tristate.Value { return f.NoRebalanceDelay })},
			Symptoms:   []Symptom{signUnassign},
			Workaround: "Set a delay above zero; upgrade.",
		},
		{
			ID: "KAFKA-14455", Component: ComponentConnectRuntime, Status: Fixed, Impact: StaleOffset, Affects: spans("2.4.0..3.4.1"), UnreleasedFixBranches: []string{"3.3"},
			Title:      "A configuration that could not be stored is reported as successful",
			Effect:     "The REST call returns 200 although the config topic was not written: the connector keeps its old settings.",
			Workaround: "Read the configuration back after writing it.",
		},
		{
			ID: "KAFKA-15059", Component: ComponentConnectRuntime, Status: Fixed, Impact: MissingOffset, Affects: spans("3.5.0..3.6.0"),
			Title:      "Exactly-once tasks fail on startup while a rebalance is pending",
			Effect:     "Fencing older tasks fails, and the source task is FAILED. Likely in dedicated mode, which starts three connectors at once and cannot restart a task.",
			Workaround: "Restart the node; upgrade to 3.6.0 or later.",
		},
		{
			ID: "KAFKA-15575", Component: ComponentConnectRuntime, Status: BehaviourChange, Impact: MissingOffset, Affects: spans("3.8.0.."),
			Title:      "tasks.max is enforced",
			Effect:     "A connector that creates more tasks than tasks.max fails. MirrorMaker 2's own connectors respect the limit; forks may not.",
			Conditions: []Condition{unobservable("a connector creates more tasks than tasks.max")},
			Symptoms:   []Symptom{proof("a task FAILED with TooManyTasksException", func(f *FlowFacts) tristate.Value { return f.failedWith("TooManyTasksException") })},
			Logs:       []LogPattern{line("ERROR", `TooManyTasksException`, "").proves()},
			Workaround: "Set tasks.max.enforce=false.",
		},
		{
			ID: "KAFKA-9228", Component: ComponentConnectRuntime, Status: Fixed, Impact: StaleOffset, Affects: spans("2.4.0..3.7.1"),
			Title:      "Running tasks keep old converters and client overrides",
			Effect:     "A change outside the connector's own keys is stored, but tasks are not restarted and do not see it.",
			Workaround: "Restart the connector with its tasks (POST /connectors/NAME/restart?includeTasks=true), or the node.",
		},
		{
			ID: "KAFKA-16838", Component: ComponentConnectRuntime, Status: Fixed, Impact: StaleOffset, Affects: spans("2.4.0..3.7.1"),
			Title:      "Resolved settings are compared, so tasks restart endlessly or keep old settings",
			Effect:     "With config providers, tasks may be reconfigured constantly; a recreated connector may start with the settings of the deleted one.",
			Workaround: "Use a new name for the connector; upgrade to " + mm2.RecommendedRelease.String() + " or later.",
		},
		{
			ID: "KAFKA-17105", Component: ComponentConnectRuntime, Status: Fixed, Impact: Cosmetic, Affects: spans("3.7.1..3.9.0"),
			Title:      "Tasks of a new connector start twice",
			Effect:     "Tasks restart once more right after the connector is created (since KAFKA-9228). Since 3.7.1, translation tolerates this.",
			Workaround: "Ignore it.",
		},
		{
			ID: "KAFKA-16093", Component: ComponentConnectRuntime, Status: Fixed, Impact: Cosmetic, Affects: spans("2.4.0..3.6.2", "3.7.0..3.7.1"),
			Title:  "Warnings about REST providers on startup",
			Effect: "Offsets are not affected.",
			Logs: []LogPattern{
				line("WARN", `A provider org\.apache\.kafka\.connect\.runtime\.rest\.resources\..* registered in SERVER runtime does not implement any provider interfaces`, "").proves(),
			},
			Workaround: "Ignore it.",
		},
		{
			ID: "KAFKA-14021", Component: ComponentConnectRuntime, Status: BehaviourChange, Impact: Cosmetic, Affects: spans("3.5.0.."),
			Title:      "Exactly-once replication (KIP-618)",
			Effect:     "Available since 3.5.0, with isolation.level=read_committed for the source consumer. Each transaction adds a marker on the target, so source and target offsets drift apart, and a caught-up group is one offset below the log end offset.",
			Workaround: "None needed.",
		},
	}
}
