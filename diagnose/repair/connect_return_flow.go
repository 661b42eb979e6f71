package repair

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// swapClustersProgram is the start of a jq program. moved renames the client settings of one cluster, but not its alias.
const swapClustersProgram = `def moved(old; new): with_entries(select((.key | startswith(old)) and .key != old + "alias") | ` +
	`.key |= new + ltrimstr(old)); `

// create adds the connector to the workers of the opposite flow. Those write to the wrong cluster, so the connector
// overrides its producer's settings.
func (d connect) create(r *ReturnFlow, settings finding.NamedValues) action {
	source := flow.SourceConnectorClass
	name := d.ConnectorName(source)
	program := swapClustersProgram + `{name: ` + finding.JSONText(name) +
		`, config: (moved("source.cluster."; "target.cluster.") + moved("target.cluster."; "source.cluster.") + ` +
		`moved("source.cluster."; "producer.override.") + ` +
		finding.JSONText(settingsMap(sourceConnectorSettings(d.Flow, settings))) + `)}`
	create := pipeThroughJQ(CurlCommand(r.Opposite, "", source, "/config"), program,
		CurlWorkerCommand(d.Flow, SendJSONOptions("POST", "@-"), "/connectors"))
	// The status is a 404 until the connector starts. curl's message about that would look like a failure.
	hasStarted := condition{
		test:    d.curl("", source, "/status") + ` 2>/dev/null | grep -qE '"connector":\{"state":"(RUNNING|STOPPED)"'`,
		failure: name + " has not started; its status has the reason",
	}
	isMissing := `[ -z "$now" ]`
	return action{
		note: returnFlowPermissionsNote(d.Flow),
		instructions: []finding.FixStep{{
			Text: "create the source connector on the same workers; producer.override.* makes it write to " + d.Target,
			Command: chain(
				unlessDone(d.readFilter(mm2.KeyTopics), isMissing, name+" exists", create),
				await(hasStarted, connectLimit)),
			Undo: "delete the connector",
			UndoCommand: unlessDone(d.readFilter(mm2.KeyTopics), `[ -n "$now" ]`, name+" does not exist",
				d.curl("-X DELETE", source, "")),
		}},
	}
}

// readFilter lists all connectors, because the 404 for a missing one cannot be told from other errors of curl.
func (d connect) readFilter(key string) string {
	program := fmt.Sprintf(`input | .[%s].info.config[%s] // ""`,
		finding.JSONText(d.ConnectorName(flow.SourceConnectorClass)), finding.JSONText(key))
	return CurlWorkerCommand(d.Flow, "", "/connectors?expand=info") + " | jq -rn " + finding.ShellQuote(program)
}

func (d connect) filterInEffect(key, value string) condition {
	inEffect := d.tasksHave(settingKey{flow.SourceConnectorClass, key}, value)
	inEffect.test = "{ " + outputIs(d.readFilter(key), value) + " &&\n  " + inEffect.test + "; }"
	return inEffect
}

// hasOffsetsAPI assumes Connect 3.6 if the version is unknown. An older worker refuses the request.
func (d connect) hasOffsetsAPI() bool { return workerAtLeast(d.Flow, 3, 6, 0) != tristate.No }

// alterOffsets never lowers a stored offset. Connect keeps the offsets of a connector that has lost its topics or was
// deleted, so a second run after an undo would otherwise replicate records twice.
func (d connect) alterOffsets(offsets []sourceOffset) []finding.FixStep {
	source := flow.SourceConnectorClass
	program := `.offsets as $stored | ` + offsetsJSON(offsets) + ` | .offsets[] |= (.partition as $p | ` +
		`.offset.offset |= ([., ($stored[] | select(.partition == $p) | .offset.offset)] | max))`
	return []finding.FixStep{{
		Text: storeOffsetsText + " (Kafka 3.6 or newer)",
		Command: pipeThroughJQ(d.curl("", source, "/offsets"), program,
			d.curl(SendJSONOptions("PATCH", "@-"), source, "/offsets")),
	}}
}

// offsetsStored looks at every partition, since some may still have a sufficient offset from an earlier failback.
func (d connect) offsetsStored(offsets []sourceOffset) condition {
	wanted := map[string]int64{}
	for _, o := range offsets {
		wanted[fmt.Sprintf("%s:%d", o.Partition.Topic, o.Partition.Partition)] = o.Offset.Offset
	}
	program := `(input | .offsets | map({"\(.partition.topic):\(.partition.partition)": .offset.offset}) | add) ` +
		`as $stored | ` + finding.JSONText(wanted) + ` | to_entries | all($stored[.key] >= .value)`
	return condition{
		test:    d.curl("", flow.SourceConnectorClass, "/offsets") + " | jq -en " + finding.ShellQuote(program) + " >/dev/null",
		failure: offsetsNotStoredText,
	}
}
