package repair

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// swapClustersProgram is the start of a jq program. moved renames the client settings of one cluster, but not its alias.
const swapClustersProgram = `def moved(old; new): with_entries(select((.key | startswith(old)) and .key != old + "alias") | ` +
	`.key |= new + ltrimstr(old)); `

const swappedClientSettings = `moved("source.cluster."; "target.cluster.") + moved("target.cluster."; "source.cluster.")`

// returnConnector runs on the workers of the opposite flow. Those write to the wrong cluster, so the connector overrides
// its producer's settings.
func (d connect) returnConnector(opposite *flow.Flow, settings finding.NamedValues) newConnector {
	const class, source, target = flow.SourceConnectorClass, "source.cluster.", "target.cluster."
	model := connectorOf{opposite, class}
	copies := []copiedSettings{{model, source, target}, {model, target, source}, {model, source, "producer.override."}}
	return newConnector{connectorOf{d.Flow, class}, copies, settingsMap(sourceConnectorSettings(d.Flow, settings))}
}

func (d connect) create(r *ReturnFlow, settings finding.NamedValues) action {
	source := flow.SourceConnectorClass
	name := d.ConnectorName(source)
	created, workers := d.returnConnector(r.Opposite, settings), "the same workers"
	if r.feed != nil {
		created, workers = r.feed.connectorCopy(source, map[string]any{mm2.KeyTopics: noTopic}), "the workers of "+r.template().Name()
	}
	// The status is a 404 until the connector starts. curl's message about that would look like a failure.
	hasStarted := condition{
		Goal:      name + " has started",
		Test:      d.curl("", source, "/status") + ` 2>/dev/null | grep -qE '"connector":\{"state":"(RUNNING|STOPPED)"'`,
		Found:     d.curl("", source, "/status") + statesAndErrors,
		Failure:   name + " has not started; its status has the reason",
		Obstacles: []condition{d.hasFailed(source)},
	}
	isMissing := `[ -z "$now" ]`
	return action{
		note: r.permissionsNote(),
		instructions: []finding.FixStep{{
			Text: "create the connector " + name + " for " + d.Name() + " on " + workers + ", without any topic",
			Program: chain(
				unlessDone(d.readFilter(mm2.KeyTopics), isMissing, name+" exists", created.command()),
				await(hasStarted, connectLimit)),
			ConfigChange: created.creation(),
			Undo:         "delete the connector",
			UndoProgram: unlessDone(d.readFilter(mm2.KeyTopics), `[ -n "$now" ]`, name+" does not exist",
				d.send("-X DELETE", source, "")),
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
	inEffect.Test = allHold(outputIs(d.readFilter(key), value), inEffect.Test)
	return inEffect
}

// hasOffsetsAPI assumes Connect 3.6 if the version is unknown. An older worker refuses the request.
func (d connect) hasOffsetsAPI() bool { return workerAtLeast(d.Flow, 3, 6, 0) != tristate.No }

// indexStoredOffsets is the start of a jq program that reads the output of readWantedAndStored. It binds the stored
// offsets by partition, so that the time does not grow with the square of their number.
const indexStoredOffsets = `def key: .partition | "\(.cluster):\(.topic):\(.partition)"; ` +
	`(input.offsets | map({key: key, value: .offset.offset}) | from_entries) as $stored | `

func (d connect) readWantedAndStored(offsets []sourceOffset) string {
	return offsetsFile(offsets).Print() + " && " + d.curl("", flow.SourceConnectorClass, "/offsets")
}

// alterOffsets never lowers a stored offset. Connect keeps the offsets of a connector that has lost its topics or was
// deleted, so a second run after an undo would otherwise replicate records twice.
func (d connect) alterOffsets(offsets []sourceOffset) []finding.FixStep {
	program := indexStoredOffsets + `.offsets |= map(.offset.offset = ([.offset.offset, $stored[key]] | max))`
	patch := d.curl(SendJSONOptions("PATCH", "@-"), flow.SourceConnectorClass, "/offsets")
	return []finding.FixStep{{
		Text:    storeOffsetsText + " (Kafka 3.6 or newer)",
		Program: chain(offsetsFile(offsets), pipeThroughJQ(d.readWantedAndStored(offsets), program, patch)),
	}}
}

// offsetsStored looks at every partition, since some may still have a sufficient offset from an earlier failback.
func (d connect) offsetsStored(offsets []sourceOffset) condition {
	program := `input | ` + indexStoredOffsets + `.offsets | all($stored[key] >= .offset.offset)`
	return condition{
		Goal:    offsetsStoredText,
		Test:    "{ " + d.readWantedAndStored(offsets) + "; } |\n  jq -en " + shell.Quote(program) + " >/dev/null",
		Failure: offsetsNotStoredText,
	}
}
