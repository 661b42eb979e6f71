package bugs

import "github.com/mm2doctor/mm2doctor/internal/tristate"

var invalidProtocol = line("ERROR", `Invalid value \S+ for configuration security\.protocol: String must be one of: .*`, "org.apache.kafka.common.config.ConfigException").proves()

func configuration() []Bug {
	return []Bug{
		{
			ID: "MINOR-9313", Component: ComponentConfiguration, Status: Fixed, Impact: Cosmetic, Affects: spans("2.4.0..2.8.0"),
			Title:      "Per-cluster client settings do not reach the clients",
			Effect:     "Up to 2.7 keys such as A.consumer.x in the properties file have no effect, and auto.offset.reset is always earliest.",
			Workaround: "Use keys of the form A->B.consumer.x; upgrade to 2.8.0 or later.",
		},
		{
			ID: "KAFKA-13365", Component: ComponentConfiguration, Status: Open, Impact: Cosmetic, Affects: spans("2.4.0.."),
			Title:      "A->B.producer.x does not reach the producer of replicated records",
			Effect:     "That producer belongs to the Connect worker and does not see the key.",
			Workaround: "Use B.producer.x for the worker, or A->B.producer.override.x if the worker's override policy allows it.",
		},
		{
			ID: "KAFKA-10710", Component: ComponentConfiguration, Status: Fixed, Impact: Cosmetic, Affects: spans("2.4.0..2.7.1"),
			Title:      "A worker is started for every pair of clusters, even unused ones",
			Effect:     "Unused directions get workers and worker topics in both clusters: extra load and confusing logs.",
			Workaround: "On a fixed release, set B->A.enabled=false and B->A.emit.heartbeats.enabled=false.",
		},
		{
			ID: "KAFKA-13793", Component: ComponentConfiguration, Status: BehaviourChange, Impact: MissingOffset, Affects: spans("3.3.0..3.5.1"),
			Title:      "3.3.0 validates more settings",
			Effect:     "security.protocol became case-sensitive with this change (KAFKA-15053).",
			Logs:       []LogPattern{invalidProtocol},
			Workaround: "Write the value in uppercase.",
		},
		{
			ID: "KAFKA-15053", Component: ComponentConfiguration, Status: Fixed, Impact: MissingOffset, Affects: spans("3.3.0..3.5.1"), UnreleasedFixBranches: []string{"3.3", "3.4"},
			Title:      "A lowercase security.protocol is rejected",
			Effect:     "A value that worked up to 3.2 keeps the connectors from starting.",
			Conditions: []Condition{lowerCase},
			Logs:       []LogPattern{invalidProtocol},
			Workaround: "Write the value in uppercase.",
		},
		{
			ID: "KAFKA-14413", Component: ComponentConfiguration, Status: BehaviourChange, Impact: Cosmetic, Affects: spans("3.4.0.."),
			Title:      "Each connector validates its own keys only",
			Effect:     "In Connect mode a key that belongs to another connector is reported as unknown. Dedicated mode passes on all keys as before.",
			Workaround: "None needed.",
		},
		{
			ID: "KAFKA-14653", Component: ComponentConfiguration, Status: Fixed, Impact: Cosmetic, Affects: spans("2.4.0..3.5.0"),
			Title:      "Secrets from config providers are stored in plain text",
			Effect:     "Values from config providers are resolved on the driver and written to mm2-configs in resolved form. A leader without the file resolves different values.",
			Workaround: "Upgrade. Later releases need the provider in the worker's own settings (KAFKA-17192).",
		},
		{
			ID: "KAFKA-17192", Component: ComponentConfiguration, Status: Fixed, Impact: MissingOffset, Affects: spans("3.5.0..3.7.2", "3.8.0..3.8.1"),
			Title:  "config.providers is not passed to the worker",
			Effect: "In dedicated mode the worker has no config providers, so clients receive the unresolved placeholder: authentication fails, or addresses do not resolve. Top-level converter settings are lost in the same way.",
			Conditions: []Condition{
				dedicated,
				when("config providers are used", func(f *FlowFacts) tristate.Value { return f.ConfigProviders }),
			},
			Symptoms:   []Symptom{sign("clients show the unresolved placeholder", nil)},
			Workaround: "Also set the provider per cluster (B.config.providers), or substitute the values before startup; upgrade.",
		},
		{
			ID: "KAFKA-15086", Component: ComponentConfiguration, Status: Fixed, Impact: MissingOffset, Affects: spans("2.4.0..3.5.0"),
			Title:      "Nodes in dedicated mode cannot communicate with each other (KIP-710)",
			Effect:     "Followers cannot forward new task configurations. New groups and topics are discovered but not processed until a restart.",
			Conditions: []Condition{dedicated, unobservable("more than one node runs the flow, and a follower detected the change")},
			Symptoms:   []Symptom{signSilentTask},
			Logs: []LogPattern{
				line("ERROR", `Request to leader to reconfigure connector tasks failed`, "").proves(),
				line("ERROR", `Invalid URI host: null \(authority: null\)`, "").proves(),
				line("ERROR", `This worker is not able to communicate with the leader of the cluster, which is required for dynamically-reconfiguring connectors\.`, "").
					note("3.5.0 and later without dedicated.mode.enable.internal.rest"),
			},
			Workaround: "Run one node per flow, or restart all nodes; since 3.5.0, set dedicated.mode.enable.internal.rest=true and listeners.",
		},
		{
			ID: "KAFKA-9981", Component: ComponentConfiguration, Status: Fixed, Impact: MissingOffset, Affects: spans("2.4.0..3.5.0"),
			Title:      "New settings are lost with more than one dedicated node",
			Effect:     "The first report of the problem that KAFKA-15086 fixes.",
			Workaround: "See KAFKA-15086.",
		},
		{
			ID: "KAFKA-15372", Component: ComponentConfiguration, Status: Fixed, Impact: StaleOffset, Affects: spans("2.4.0..3.6.2"), TriggeredByRestart: true,
			Title:  "A rolling restart can lose changed settings",
			Effect: "A node only submits the file if it is the leader when it starts. A rolling restart may leave the old settings in effect.",
			Logs: []LogPattern{
				line("INFO", `This node is a follower for .*\. Using existing connector configuration\.`, "").note("3.5.0 to 3.6.1: this node's file is not used"),
				line("INFO", `Connector .* is a follower\. Using existing configuration\.`, "").note("3.4 and older: this node's file is not used"),
			},
			Workaround: "Stop all nodes, then start them; upgrade to 3.6.2 or later.",
		},
		{
			ID: "KAFKA-14838", Component: ComponentConfiguration, Status: Fixed, Impact: Cosmetic, Affects: spans("2.4.0..3.5.0"),
			Title:      "All clients have the same client.id",
			Effect:     "JMX logs warnings, and the clients share quotas. Offsets are not affected.",
			Logs:       []LogPattern{line("WARN", `Error registering AppInfo mbean`, "javax.management.InstanceAlreadyExistsException").note("some later releases still log it for their workers")},
			Workaround: "Ignore it.",
		},
		{
			ID: "KAFKA-17435", Component: ComponentConfiguration, Status: BehaviourChange, Impact: Cosmetic, Affects: spans("4.0.0.."),
			Title:      "4.0 removed two settings",
			Effect:     "use.incremental.alter.configs and add.source.alias.to.metrics are ignored. Offsets are not affected.",
			Workaround: "Remove the keys.",
		},
		{
			ID: "KAFKA-17007", Component: ComponentConfiguration, Status: Fixed, Impact: Cosmetic, Affects: spans("2.4.0..3.9.0"),
			Title:      "Flows were compared incorrectly",
			Effect:     "No visible effect is known.",
			Workaround: "None needed.",
		},
	}
}
