package repair

import (
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// connect is a Kafka Connect cluster, which is changed through its REST API. The API answers before a change has taken
// effect, so each command then waits for it.
type connect struct{ *flowModel }

// connectLimit covers a rebalance, which Connect delays by up to five minutes after a worker has left.
const connectLimit = 6 * time.Minute

// CurlCommand returns a request to a connector's REST resource. Without -f, curl exits with 0 after an HTTP error. The
// time limit is above Connect's own, which is 90 seconds.
func CurlCommand(f *flow.Flow, options, connector, path string) string {
	// Newer workers (Jetty 12) answer 400 to an unescaped ">", as in a->b.MirrorSourceConnector.
	return CurlWorkerCommand(f, options, "/connectors/"+url.PathEscape(f.ConnectorName(connector))+path)
}

// CurlWorkerCommand returns a request to any path of the REST API.
func CurlWorkerCommand(f *flow.Flow, options, path string) string {
	address := finding.ShellQuote(f.ConnectURL + path)
	if f.ConnectURL == "" {
		address = connectURLVariable(f) + address
	}
	return strings.TrimSpace("curl -fsS -m 120 "+curlAccessOptions(f)+options) + " " + address
}

// SendJSONOptions returns curl's options to send a body. The answer is dropped, since it repeats the connector's
// configuration with its passwords.
func SendJSONOptions(method, body string) string {
	return "-o /dev/null -X " + method + " -H 'Content-Type: application/json' -d " + finding.ShellQuote(body)
}

func (d connect) curl(options, connector, path string) string {
	return CurlCommand(d.Flow, options, connector, path)
}

func (d connect) send(options, connector, path string) shell.Statement {
	return shell.Run(d.curl(options, connector, path))
}

func (d connect) set(changes []settingChange) action {
	var a action
	for _, own := range byConnector(changes) {
		if own[0].connector == flow.WorkerComponent {
			a.instructions = append(a.instructions, setOnWorkers(own))
		} else {
			a.instructions = append(a.instructions, d.setOnConnector(own))
		}
	}
	return a
}

func setOnWorkers(changes []settingChange) finding.FixStep {
	return finding.FixStep{
		Text:       "set " + settingNames(changes) + " on every Connect worker, then restart the workers one at a time",
		File:       "properties file of each worker",
		Properties: newValues(changes),
		Interrupts: []string{"each worker's tasks while it restarts"},
		Undo:       undoText(changes),
	}
}

func (d connect) setOnConnector(changes []settingChange) finding.FixStep {
	first := changes[0]
	patch, undoPatch := configPatches(changes)
	instruction := finding.FixStep{
		Text:       "set " + settingNames(changes) + " of the connector " + d.ConnectorName(first.connector),
		Place:      "in the connector " + d.ConnectorName(first.connector),
		File:       fileOf(d.Flow, first.connector),
		Properties: newValues(changes),
		Interrupts: []string{"the connector for a moment"},
		Fragment:   jsonFragment(newValues(changes)),
		Program:    chain(d.expectUnchanged(changes), d.patchConfig(first.connector, patch), d.awaitSetting(first.settingKey, first.value, true)),
		Undo:       undoText(changes),
	}
	instruction.ConfigChange = connectorOf{d.Flow, first.connector}.configChange(changes)
	if instruction.File != "" {
		instruction.Text += "; edit its file yourself"
		instruction.Place += ", and in its file"
		instruction.Unedited = instruction.File
	}
	if canUndo(changes) {
		wait := d.awaitSetting(first.settingKey, first.value, false)
		instruction.UndoProgram = chain(d.patchConfig(first.connector, undoPatch), wait)
	}
	return instruction
}

func (d connect) expectUnchanged(changes []settingChange) (checks shell.Sequence) {
	for _, change := range changes {
		accepted := lists.Map(d.expectedValues(change), func(value string) string { return finding.JSONText(value) })
		if len(accepted) > 0 {
			subject, read := change.name+" of "+d.ConnectorName(change.connector), d.curl("", change.connector, "/config")
			_, undoRestoresIt := change.previousValue()
			isSet := undoRestoresIt && d.isSetOnConnector(change.settingKey)
			entry := expectedEntry{key: finding.JSONText(change.name) + ":", values: accepted, mayBeMissing: !isSet}
			checks = append(checks, entry.expect(subject, read))
		}
	}
	return checks
}

// patchConfig changes settings with PATCH /config (Connect 3.8+, KIP-477), or with GET and PUT on older workers.
func (d connect) patchConfig(connector, patch string) shell.Statement {
	if workerAtLeast(d.Flow, 3, 8, 0) == tristate.Yes {
		return d.send(SendJSONOptions("PATCH", patch), connector, "/config")
	}
	return pipeThroughJQ(d.curl("", connector, "/config"), mergeProgram(patch),
		d.curl(SendJSONOptions("PUT", "@-"), connector, "/config"))
}

// mergeProgram returns a jq program that applies a patch to a configuration. null in the patch removes a setting.
func mergeProgram(patch string) string {
	return ". + " + patch + " | with_entries(select(.value != null))"
}

// awaitSetting waits until the connector's tasks have a value or, after an undo, no longer have it. A paused or stopped
// connector configures no tasks, so only its own configuration shows the change.
func (d connect) awaitSetting(key settingKey, value string, isWanted bool) shell.Statement {
	member := finding.ShellQuote(jsonMember(key.name, value))
	path, holder := "/tasks", "the tasks still have"
	if d.isHalted(key.connector) {
		path, holder = "/config", "the connector still has"
	}
	read := d.curl("", key.connector, path)
	shown := d.tasksHave(key, value)
	shown.Wanted, shown.Found = jsonMember(key.name, value), membersNamed(key.name, read)
	switch {
	case !isWanted:
		shown.Wanted = "anything but " + shown.Wanted
		shown.Test = read + " | grep -qvF " + member
		shown.Goal = d.ConnectorName(key.connector) + " no longer has the changed " + key.name
		shown.Failure = holder + " the changed " + key.name + "; see the connector's status"
	case d.isHalted(key.connector):
		shown.Test = read + " | grep -qF " + member
		shown.Failure = d.ConnectorName(key.connector) + " does not have the new " + key.name
	}
	if !d.isHalted(key.connector) {
		shown.Obstacles = []condition{d.connectorIs(key.connector, snapshot.Paused), d.connectorIs(key.connector, snapshot.Failed)}
	}
	return await(shown, connectLimit)
}

// connectorIs is an obstacle that looks only at the connector itself: one with failed tasks still configures them.
func (d connect) connectorIs(connector string, state snapshot.ConnectorState) condition {
	goal := d.ConnectorName(connector) + " is " + string(state)
	return condition{
		Goal:    goal,
		Test:    d.curl("", connector, "/status") + ` | grep -qF '"connector":{"state":"` + string(state) + `"'`,
		Failure: goal + "; mm2doctor diagnose shows how to make it run",
	}
}

// tasksHave holds if the connector's tasks are configured with this value, or if it has no tasks.
func (d connect) tasksHave(key settingKey, value string) condition {
	hasValue := `{ [ "$tasks" = '[]' ] || printf %s "$tasks" | grep -qF ` + shell.Quote(jsonMember(key.name, value)) + "; }"
	return condition{
		Goal:    d.ConnectorName(key.connector) + " has the new " + key.name,
		Test:    allHold("tasks=$("+d.curl("", key.connector, "/tasks")+")", hasValue),
		Failure: "the tasks of " + d.ConnectorName(key.connector) + " do not have the new " + key.name,
	}
}

// fileOf returns the file that defines a connector. A change through the REST API must also be made there, or
// submitting the file again would undo it.
func fileOf(f *flow.Flow, connector string) string {
	for _, e := range flow.ConnectorConfig(f.Settings().Configured, connector) {
		if e.File != "" {
			return e.File
		}
	}
	return ""
}

func (d connect) restart(connectors []string) action {
	return action{instructions: forEachConnector(connectors, func(connector string) finding.FixStep {
		return finding.FixStep{
			Text:       "restart the connector " + d.ConnectorName(connector) + " and its tasks",
			Interrupts: []string{d.ConnectorName(connector)},
			Program:    chain(d.restartCommand(connector), d.awaitRunning(connector, d.connectorIs(connector, snapshot.Paused))),
			Undo:       finding.UndoNotNeeded,
		}
	})}
}

// restartCommand restarts a connector with its tasks: in one call since Connect 3.0 (KIP-745), and task by task before.
func (d connect) restartCommand(connector string) shell.Statement {
	const post = "-o /dev/null -X POST"
	if workerAtLeast(d.Flow, 3, 0, 0) != tristate.No {
		return d.send(post, connector, "/restart?includeTasks=true")
	}
	commands := shell.Sequence{d.send(post, connector, "/restart")}
	for _, status := range d.Tasks.ValueOr(nil) {
		if status.Connector == connector && status.Task >= 0 {
			commands = append(commands, d.send(post, connector, fmt.Sprintf("/tasks/%d/restart", status.Task)))
		}
	}
	return commands
}

// notRunning is a quoted pattern for the status of a connector that does not run, or has a task that does not.
const notRunning = `'"state":"(FAILED|PAUSED|RESTARTING|STOPPED|UNASSIGNED)"'`

func (d connect) awaitRunning(connector string, obstacles ...condition) shell.Statement {
	return await(condition{
		Goal:      d.ConnectorName(connector) + " and its tasks run",
		Test:      d.curl("", connector, "/status") + " | grep -qvE " + notRunning,
		Found:     d.curl("", connector, "/status") + statesAndErrors,
		Failure:   d.ConnectorName(connector) + " or a task is not running; its status has the reason",
		Obstacles: append(obstacles, d.hasFailed(connector)),
	}, connectLimit)
}

func (d connect) hasFailed(connector string) condition {
	return condition{
		Goal:    d.ConnectorName(connector) + " has failed",
		Test:    d.curl("", connector, "/status") + ` | grep -q '"state":"FAILED"'`,
		Failure: failedTaskAdvice(d.ConnectorName(connector), "restart it with: "+shell.Inline(d.restartCommand(connector))),
	}
}

// stopsByDeleting is true before Connect 3.5, which added PUT /stop (KIP-875).
func (d connect) stopsByDeleting() bool { return workerAtLeast(d.Flow, 3, 5, 0) == tristate.No }

func (d connect) stop(connectors []string) action { return d.stopUntil(connectors, d.isStopped) }

func (d connect) stopTasks(connectors []string) action { return d.stopUntil(connectors, d.hasNoTasks) }

func (d connect) stopUntil(connectors []string, isDone func(connector string) condition) action {
	return action{instructions: forEachConnector(connectors, func(connector string) finding.FixStep {
		instruction := finding.FixStep{
			Text:        "stop the connector " + d.ConnectorName(connector),
			Interrupts:  []string{d.ConnectorName(connector)},
			Program:     d.stopAndAwait(connector, isDone(connector)),
			Undo:        "resume it",
			UndoProgram: d.startCommand(connector),
		}
		if d.stopsByDeleting() {
			instruction.Text = "save and delete the connector " + d.ConnectorName(connector) + ": Connect before 3.5 cannot " +
				"stop connectors, and a paused task keeps committing group offsets"
			instruction.Undo = "recreate it from " + backupFile(d.Flow, connector)
		} else if workerAtLeast(d.Flow, 3, 5, 0) == tristate.Unknown {
			instruction.Text += " (requires Connect 3.5 or newer; older versions return 404 or 405: in that case save " +
				"its configuration with GET /config and delete it; pausing is not enough)"
		}
		return instruction
	})}
}

func (d connect) stopCommand(connector string) shell.Statement {
	return d.stopAndAwait(connector, d.isStopped(connector))
}

// stopAndAwait waits for isDone, unless the connector has to be deleted.
func (d connect) stopAndAwait(connector string, isDone condition) shell.Statement {
	if !d.stopsByDeleting() {
		return chain(d.send("-X PUT", connector, "/stop"), await(isDone, connectLimit))
	}
	return d.deleteAndAwait(connector, d.isStopped(connector))
}

// deleteAndAwait first saves the connector's configuration, from which it can be created again.
func (d connect) deleteAndAwait(connector string, isDone condition) shell.Statement {
	save := saveOutput(d.curl("", connector, "/config"), backupFile(d.Flow, connector))
	return chain(shell.DoneIf(isDone), save, d.send("-X DELETE", connector, ""), await(isDone, connectLimit))
}

func (d connect) stopped(connectors []string) []condition {
	return lists.Map(connectors, d.isStopped)
}

// hasNoTasks is enough after PUT /stop, which answers only when the stop is stored.
func (d connect) hasNoTasks(connector string) condition {
	name, status := d.ConnectorName(connector), d.curl("", connector, "/status")
	return condition{
		Goal:    name + " has no task",
		Test:    status + ` | grep -qF '"tasks":[]'`,
		Found:   status + statesAndErrors,
		Failure: name + " still has tasks",
	}
}

func (d connect) isDeleted(connector string) condition {
	name := d.ConnectorName(connector)
	return condition{
		Goal:    name + " is deleted",
		Test:    CurlWorkerCommand(d.Flow, "", "/connectors") + " | grep -qvF " + finding.ShellQuote(finding.JSONText(name)),
		Found:   d.curl("", connector, "/status") + statesAndErrors,
		Failure: name + " still exists",
	}
}

// isStopped holds once the connector's tasks are gone. If the worker's version is unknown, the user may have stopped the
// connector or deleted it.
func (d connect) isStopped(connector string) condition {
	name := d.ConnectorName(connector)
	hasNoTasks := d.curl("", connector, "/status") + ` | grep -q '"STOPPED".*"tasks":\[]'`
	states := d.curl("", connector, "/status") + statesAndErrors
	switch workerAtLeast(d.Flow, 3, 5, 0) {
	case tristate.No:
		return d.isDeleted(connector)
	case tristate.Yes:
		return condition{Goal: name + " is stopped", Test: hasNoTasks, Found: states, Failure: name + " is not stopped"}
	}
	isGoneOrIdle := "{ " + d.isDeleted(connector).Test + " || " + hasNoTasks + "; }"
	return condition{Goal: name + " is stopped", Test: isGoneOrIdle, Found: states, Failure: name + " is not stopped"}
}

func (d connect) start(connectors []string) action {
	return action{instructions: forEachConnector(connectors, func(connector string) finding.FixStep {
		instruction := finding.FixStep{
			Text:        "resume the connector " + d.ConnectorName(connector),
			Program:     d.startCommand(connector),
			Undo:        "stop it again",
			UndoProgram: d.stopCommand(connector),
		}
		if d.stopsByDeleting() {
			instruction.Text = "recreate the connector " + d.ConnectorName(connector)
		}
		return instruction
	})}
}

func (d connect) startCommand(connector string) shell.Statement {
	if d.stopsByDeleting() {
		return d.recreateCommand(connector)
	}
	return chain(d.send("-X PUT", connector, "/resume"), d.awaitRunning(connector))
}

// recreateCommand takes back deleteAndAwait.
func (d connect) recreateCommand(connector string) shell.Statement {
	return chain(d.send(SendJSONOptions("PUT", "@"+backupFile(d.Flow, connector)), connector, "/config"), d.awaitRunning(connector))
}

func (d connect) resume(connector string) action {
	instruction := finding.FixStep{
		Text:        "resume the connector " + d.ConnectorName(connector),
		Program:     chain(d.send("-X PUT", connector, "/resume"), d.awaitRunning(connector)),
		Undo:        "pause it again",
		UndoProgram: chain(d.send("-X PUT", connector, "/pause"), await(d.isPaused(connector), connectLimit)),
	}
	if d.stateOf(connector) == snapshot.Stopped {
		instruction.Undo, instruction.UndoProgram = "stop it again", d.stopCommand(connector)
	}
	return action{instructions: []finding.FixStep{instruction}}
}

// isPaused holds once the connector is paused, and none of its tasks runs. A failed task stays FAILED.
func (d connect) isPaused(connector string) condition {
	return condition{
		Goal:    d.ConnectorName(connector) + " is paused",
		Test:    d.curl("", connector, "/status") + ` | grep -v '"state":"RUNNING"' | grep -q '"state":"PAUSED"'`,
		Found:   d.curl("", connector, "/status") + statesAndErrors,
		Failure: d.ConnectorName(connector) + " is not paused",
	}
}

func (connect) upgrade(to mm2.Version) finding.FixStep {
	return finding.FixStep{
		Text:       "upgrade the Connect workers to " + to.String() + " or newer, one at a time",
		Interrupts: []string{"each worker's tasks while it restarts"},
	}
}

// deleteSourceOffsets uses PATCH /offsets (Connect 3.6+, KIP-875), or tombstones on older workers.
func (d connect) deleteSourceOffsets(partitions []sourcePartition) finding.FixStep {
	if workerAtLeast(d.Flow, 3, 6, 0) != tristate.Yes {
		return deleteSourceOffsetsByTombstone(d.Flow, partitions)
	}
	offsets := make([]sourceOffset, len(partitions))
	for i, partition := range partitions {
		offsets[i].Partition = partition
	}
	return finding.FixStep{
		Text:    deleteSourceOffsetsText(partitions),
		Program: feed(offsetsFile(offsets), d.curl(SendJSONOptions("PATCH", "@-"), flow.SourceConnectorClass, "/offsets")),
	}
}
