package repair

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// mskConnect is Amazon MSK Connect, which has its own API in place of Connect's REST API.
type mskConnect struct{ *flowModel }

// mskLimit is generous because MSK Connect replaces its workers for most changes.
const mskLimit = 30 * time.Minute

// MSKConnectorCommand returns a command of the AWS CLI for one connector. Without the ARN from a saved description, it
// looks the connector up by its whole name: the API itself matches only prefixes, and mm2 is a prefix of mm2-return.
func MSKConnectorCommand(f *flow.Flow, operation, connector string) string {
	arn := finding.ShellQuote(f.ConnectorARNs[connector])
	if f.ConnectorARNs[connector] == "" {
		arn = `"$(` + mskFieldCommand(f, connector, "connectorArn") + `)"`
	}
	return awsCommand(f, operation) + " --connector-arn " + arn
}

// awsCommand names the region if an ARN shows it, since the two clusters of a flow are often in different regions.
func awsCommand(f *flow.Flow, operation string) string {
	const regionField = 3 // arn:aws:kafkaconnect:REGION:ACCOUNT:connector/NAME/ID
	command := "aws kafkaconnect " + operation
	arn := cmp.Or(f.ConnectorARNs[flow.SourceConnectorClass], f.ConnectorARNs[flow.CheckpointConnectorClass])
	if fields := strings.Split(arn, ":"); len(fields) > regionField {
		command += " --region " + finding.ShellQuote(fields[regionField])
	}
	return command
}

// mskFieldCommand returns a command that prints a field of a connector's summary, or nothing if it does not exist.
func mskFieldCommand(f *flow.Flow, connector, field string) string {
	name := f.ConnectorName(connector)
	query := "connectors[?connectorName==`" + strings.ReplaceAll(finding.JSONText(name), "`", "\\`") + "`]." + field
	return awsCommand(f, "list-connectors") + " --connector-name-prefix " + finding.ShellQuote(name) +
		" --query " + finding.ShellQuote(query) + " --output text"
}

func (d mskConnect) aws(operation, connector string) string {
	return MSKConnectorCommand(d.Flow, operation, connector)
}

func (d mskConnect) describe(connector, query string) string {
	return d.aws("describe-connector", connector) + " --query " + finding.ShellQuote(query) + " --output text"
}

func (d mskConnect) hasState(connector string, state snapshot.ConnectorState) condition {
	return condition{
		Goal:      d.ConnectorName(connector) + " is " + string(state),
		Test:      outputIs(d.describe(connector, "connectorState"), string(state)),
		Found:     d.describe(connector, "connectorState"),
		Failure:   d.ConnectorName(connector) + " is not " + string(state) + "; its stateDescription has the reason",
		Obstacles: []condition{d.hasFailed(connector)},
	}
}

func (d mskConnect) hasFailed(connector string) condition {
	return condition{
		Goal:    d.ConnectorName(connector) + " has failed",
		Test:    outputIs(d.describe(connector, "connectorState"), string(snapshot.Failed)),
		Failure: d.ConnectorName(connector) + " has FAILED; its stateDescription has the reason",
	}
}

func (d mskConnect) expectUnchanged(changes []settingChange) (checks shell.Sequence) {
	const unset = "None" // how the AWS CLI prints null
	for _, change := range changes {
		if accepted := d.expectedValues(change); len(accepted) > 0 {
			read := d.describe(change.connector, "connectorConfiguration."+finding.JSONText(change.name))
			checks = append(checks, expectOneOf(change.name+" of "+d.ConnectorName(change.connector), read, append(accepted, unset)...))
		}
	}
	return checks
}

func (d mskConnect) set(changes []settingChange) action {
	var a action
	for _, own := range byConnector(changes) {
		connector := own[0].connector
		instruction := finding.FixStep{
			Text:       "set " + settingNames(own) + " of the connector " + d.ConnectorName(connector),
			Properties: newValues(own),
			Interrupts: connectorNames(d.Flow, []string{connector}),
			Undo:       undoText(own),
		}
		if connector == flow.WorkerComponent {
			instruction.Text = "set " + settingNames(own) + " in a new worker configuration, with the same offset.storage.topic as before, and " +
				"give that to each connector (aws kafkaconnect update-connector --worker-configuration)"
		} else {
			patch, undoPatch := configPatches(own)
			instruction.Fragment = jsonFragment(instruction.Properties)
			instruction.ConfigChange = connectorOf{d.Flow, connector}.configChange(own)
			instruction.Program = chain(d.expectUnchanged(own), d.updateCommand(connector, patch))
			if canUndo(own) {
				instruction.UndoProgram = d.updateCommand(connector, undoPatch)
			}
		}
		a.instructions = append(a.instructions, instruction)
	}
	return a
}

// updateCommand changes settings. update-connector takes the whole configuration, which may hold passwords, so it gets
// it on standard input. MSK Connect rolls an update back if the connector is unhealthy with it, and is RUNNING again
// afterwards, so the command compares the configuration at the end.
func (d mskConnect) updateCommand(connector, patch string) shell.Statement {
	read := d.aws("describe-connector", connector) + " --query connectorConfiguration --output json"
	update := d.aws("update-connector", connector) + ` --current-version "$(` + d.describe(connector, "currentVersion") +
		`)" --connector-configuration file:///dev/stdin`
	isUpdated := condition{
		Goal: d.ConnectorName(connector) + " runs with these settings",
		Test: "{ " + d.hasState(connector, snapshot.Running).Test + " && " + read + " | jq -en " +
			finding.ShellQuote("input | . == ("+mergeProgram(patch)+")") + " >/dev/null; }",
		Found:     d.describe(connector, "connectorState"),
		Failure:   d.ConnectorName(connector) + " is not running with these settings; see list-connector-operations",
		Obstacles: []condition{d.hasFailed(connector)},
	}
	return chain(pipeThroughJQ(read, mergeProgram(patch), update), await(isUpdated, mskLimit))
}

// restart uses restart-connector, which MSK Connect accepts only for a RUNNING connector, even if its tasks have failed.
func (d mskConnect) restart(connectors []string) action {
	var a action
	for _, connector := range connectors {
		if d.stateOf(connector) == snapshot.Failed {
			deletion, creation := d.stop([]string{connector}), d.start([]string{connector})
			a.instructions = slices.Concat(a.instructions, deletion.instructions, creation.instructions)
			a.warning = cmp.Or(a.warning, deletion.warning)
			continue
		}
		a.instructions = append(a.instructions, finding.FixStep{
			Text:       "restart the connector " + d.ConnectorName(connector) + " and its tasks",
			Interrupts: []string{d.ConnectorName(connector)},
			Program:    chain(shell.Run(d.aws("restart-connector", connector)), await(d.hasState(connector, snapshot.Running), mskLimit)),
			Undo:       finding.UndoNotNeeded,
		})
	}
	return a
}

func (d mskConnect) resume(connector string) action {
	return action{instructions: []finding.FixStep{{
		Text:        "resume the connector " + d.ConnectorName(connector),
		Program:     chain(shell.Run(d.aws("resume-connector", connector)), await(d.hasState(connector, snapshot.Running), mskLimit)),
		Undo:        "pause it again",
		UndoProgram: chain(shell.Run(d.aws("pause-connector", connector)), await(d.hasState(connector, snapshot.Paused), mskLimit)),
	}}}
}

func (mskConnect) stopsByDeleting() bool { return true }

func (d mskConnect) stop(connectors []string) action {
	a := action{warning: d.recreationWarning(connectors)}
	a.instructions = forEachConnector(connectors, func(connector string) finding.FixStep {
		file := backupFile(d.Flow, connector)
		return finding.FixStep{
			Text:       "save and delete the connector " + d.ConnectorName(connector) + ": MSK Connect cannot stop connectors",
			Interrupts: []string{d.ConnectorName(connector)},
			Program: chain(
				shell.DoneIf(d.isDeleted(connector)),
				saveOutput(d.aws("describe-connector", connector)+" --output json", file),
				shell.Run(d.aws("delete-connector", connector)),
				await(d.isDeleted(connector), mskLimit)),
			Undo: "recreate it from " + file,
		}
	})
	return a
}

// recreationWarning says what it costs to delete the source connector. By default, MSK Connect gives each new connector
// a new, empty offset storage topic.
func (d mskConnect) recreationWarning(deleted []string) string {
	if !slices.Contains(deleted, flow.SourceConnectorClass) {
		return ""
	}
	return "This recreates the source connector, which then replicates every topic again from the beginning, unless " +
		"its worker configuration sets offset.storage.topic to the topic that it uses now."
}

func (d mskConnect) stopped(connectors []string) []condition {
	return lists.Map(connectors, d.isDeleted)
}

func (d mskConnect) isDeleted(connector string) condition {
	return condition{
		Goal:    d.ConnectorName(connector) + " is deleted",
		Test:    "{ state=$(" + mskFieldCommand(d.Flow, connector, "connectorState") + `) && [ -z "$state" ]; }`,
		Found:   mskFieldCommand(d.Flow, connector, "connectorState"),
		Failure: d.ConnectorName(connector) + " still exists",
	}
}

func (d mskConnect) start(connectors []string) action {
	return action{instructions: forEachConnector(connectors, func(connector string) finding.FixStep {
		return finding.FixStep(RecreateMSKConnectorStep(d.Flow, connector, ""))
	})}
}

// RecreateMSKConnectorStep returns a step that recreates a deleted connector from its saved description. difference is
// added to the text, such as " and b as kafkaCluster".
func RecreateMSKConnectorStep(f *flow.Flow, connector, difference string) ManualStep {
	return ManualStep{
		Text: "recreate " + f.ConnectorName(connector) + " with the settings in " +
			backupFile(f, connector) + difference + " (aws kafkaconnect create-connector)",
		Effects: OnConnectors(gate.Start, f, connector),
	}
}

func (d mskConnect) upgrade(to mm2.Version) finding.FixStep {
	return finding.FixStep{
		Text: "upgrade the Connect workers to " + to.String() + " or newer: recreate the connectors with that " +
			"kafkaConnectVersion",
		Interrupts: connectorNames(d.Flow, flow.SourceAndCheckpointConnectors),
	}
}

func (d mskConnect) deleteSourceOffsets(partitions []sourcePartition) finding.FixStep {
	return deleteSourceOffsetsByTombstone(d.Flow, partitions)
}

func (d mskConnect) create(r *ReturnFlow, settings finding.NamedValues) action {
	source := flow.SourceConnectorClass
	template := r.template().ConnectorName(source)
	like := "the source.cluster.* and target.cluster.* settings of " + template + " swapped"
	if r.feed != nil {
		like = "the settings of " + template + ", but the source.cluster.* settings for " + d.Source
	}
	return action{
		note: r.permissionsNote(),
		instructions: []finding.FixStep{{
			Text: fmt.Sprintf("create the connector %s on %s, with %s, and with these (aws kafkaconnect create-connector)",
				d.ConnectorName(source), d.Target, like),
			Properties: sourceConnectorSettings(d.Flow, settings),
			Undo:       "delete the connector",
		}},
	}
}

func (d mskConnect) readFilter(key string) string {
	source := flow.SourceConnectorClass
	return "arn=$(" + mskFieldCommand(d.Flow, source, "connectorArn") + `) && { [ -z "$arn" ] || ` +
		d.describe(source, "connectorConfiguration."+finding.JSONText(key)) + "; }"
}

func (d mskConnect) filterInEffect(key, value string) condition {
	inEffect := d.hasState(flow.SourceConnectorClass, snapshot.Running)
	inEffect.Test = allHold(outputIs(d.readFilter(key), value), inEffect.Test)
	return inEffect
}
