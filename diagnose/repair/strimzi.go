package repair

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// strimzi is a KafkaMirrorMaker2 resource. The operator reverts changes made any other way, so every command edits the
// resource, and then waits until the operator has acted.
type strimzi struct{ *flowModel }

// operatorLimit covers a rolling restart of the pods and the operator's periodic reconciliation, which by default
// refreshes the status every two minutes.
const operatorLimit = 10 * time.Minute

// notReadyGrace covers a single failed reconciliation, as during a rebalance.
const notReadyGrace = 10 * time.Second

// get returns a command that prints fields of the resource.
func (d strimzi) get(fields string) string {
	return KubectlCommand(d.Flow, "get", "-o jsonpath="+finding.ShellQuote(fields))
}

// statusPath returns the JSONPath of a field in a connector's status.
func (d strimzi) statusPath(connector, field string) string {
	return "{.status.connectors[?(@.name==" + finding.JSONText(d.ConnectorName(connector)) + ")]." + field + "}"
}

func (d strimzi) connectorPointer(connector string) string {
	return StrimziMirrorJSONPointer(d.Flow) + "/" + flow.StrimziConnectorField(connector)
}

const operatorHint = "; see the resource's conditions, and whether its reconciliation is paused"

const listedConnectors = "{.status.connectors[*].name}"

// generationsAnd returns the JSONPath of the resource's generation, of the one that the status describes, and of a condition.
func generationsAnd(conditionType string) string {
	return `{.metadata.generation} {.status.observedGeneration} {.status.conditions[?(@.type=="` + conditionType + `")].status}`
}

// isCurrentAndTrue tests the output for generationsAnd: the generations are equal, the condition holds, and nothing follows.
const isCurrentAndTrue = ` | grep -qx '\(.*\) \1 True'`

// reconciled holds once the operator has applied the newest version of the resource. It never does while the annotation
// strimzi.io/pause-reconciliation is set.
func (d strimzi) reconciled() condition {
	read := d.get(generationsAnd("Ready"))
	return condition{
		Goal: "the operator has applied " + d.StrimziResource().Name,
		Test: read + isCurrentAndTrue,
		Found: d.get(`generation {.metadata.generation}, observed {.status.observedGeneration}: ` +
			`{.status.conditions[*].type} {.status.conditions[*].reason}`),
		Wanted:    "the newest generation observed, and Ready",
		Grace:     notReadyGrace,
		Failure:   "the operator has not applied the change" + operatorHint,
		Obstacles: []condition{d.isPaused(), d.isNotReady()},
	}
}

func (d strimzi) isPaused() condition {
	name := d.StrimziResource().Name
	return condition{
		Goal:    name + " is paused",
		Test:    outputIs(d.get(annotationPath(conf.PauseAnnotation)), "true"),
		Failure: "the operator leaves " + name + " alone; find out why it has the annotation " + conf.PauseAnnotation + ", and remove that",
	}
}

// isNotReady holds if the operator has tried the newest version of the resource, and failed. It advances
// observedGeneration then too.
func (d strimzi) isNotReady() condition {
	name := d.StrimziResource().Name
	read := d.get(generationsAnd("NotReady"))
	return condition{
		Goal:    name + " is NotReady",
		Test:    read + isCurrentAndTrue,
		Failure: name + " is NotReady; its conditions have the reason. The operator tries again every two minutes",
	}
}

// failsBeforeConnectors is isNotReady for a wait that concerns one connector. A failed connector makes the resource
// NotReady too, but the operator then still stops and restarts connectors.
func (d strimzi) failsBeforeConnectors() condition {
	fails := d.isNotReady()
	fails.Test = d.get(generationsAnd("NotReady")+listedConnectors) + isCurrentAndTrue
	return fails
}

// refreshStatus makes the operator write a new status. It does that every two minutes, and after any change of the
// resource, which an annotation is. The status that follows a change of state is read before Connect has acted on it.
func (d strimzi) refreshStatus() shell.Statement {
	return chain(
		shell.Run(KubectlCommand(d.Flow, "annotate", "--overwrite mm2doctor/refresh=true >/dev/null")),
		shell.Run(KubectlCommand(d.Flow, "annotate", "mm2doctor/refresh- >/dev/null")))
}

func annotationPath(name string) string {
	return "{.metadata.annotations." + strings.ReplaceAll(name, ".", `\.`) + "}"
}

// annotationsGone holds once the operator has carried out a request that was made with annotations, and removed them.
func (d strimzi) annotationsGone(names ...string) condition {
	path := "{.metadata.name}" // without it, a failed read would look like the absence of the annotations
	for _, name := range names {
		path += annotationPath(name)
	}
	return condition{
		Goal:      "the operator has acted on " + names[0],
		Test:      outputIs(d.get(path), d.StrimziResource().Name),
		Found:     d.get(annotationPath(names[0])),
		Wanted:    "no such annotation",
		Failure:   "the operator has not acted on " + names[0] + operatorHint,
		Obstacles: []condition{d.isPaused(), d.failsBeforeConnectors()},
	}
}

// restart annotates the resource for one connector after the other. The annotation holds one name, so a second request
// would replace one that the operator has not read yet.
func (d strimzi) restart(connectors []string) action {
	const connectorKey, taskKey = "strimzi.io/restart-connector", "strimzi.io/restart-connector-task"
	// Strimzi 0.48, the first with Kafka 4.1, can restart all tasks. Older operators restart one task per annotation.
	canIncludeTasks := HasV1Layout(d.Flow) || workerAtLeast(d.Flow, 4, 1, 0) == tristate.Yes
	hasSeveralTasks := func(connector string) bool { return taskCount(d.Flow, connector) > 1 }
	if !canIncludeTasks && slices.ContainsFunc(connectors, hasSeveralTasks) {
		return action{instructions: []finding.FixStep{d.restartPods()}}
	}
	return action{instructions: forEachConnector(connectors, func(connector string) finding.FixStep {
		name := d.ConnectorName(connector)
		annotations, isDone := finding.ShellQuote(connectorKey+"="+name+":includeTasks"), d.annotationsGone(connectorKey)
		if !canIncludeTasks {
			annotations = finding.ShellQuote(connectorKey+"="+name) + " " + finding.ShellQuote(taskKey+"="+name+":0")
			isDone = d.annotationsGone(connectorKey, taskKey)
		}
		return finding.FixStep{
			Text:       "restart the connector " + name + " and its tasks",
			Interrupts: []string{name},
			Program:    chain(shell.Run(KubectlCommand(d.Flow, "annotate", "--overwrite "+annotations)), await(isDone, operatorLimit)),
			Undo:       finding.UndoNotNeeded,
		}
	})}
}

func (d strimzi) restartPods() finding.FixStep {
	labels := "strimzi.io/cluster=" + d.StrimziResource().Name + ",strimzi.io/kind=KafkaMirrorMaker2"
	pods := "pod" + NamespaceFlag(d.Flow) + " -l " + finding.ShellQuote(labels)
	areReady := condition{
		Goal:    "the pods are ready",
		Test:    "kubectl wait " + pods + " --for=condition=Ready --timeout=10s",
		Found:   "kubectl get " + pods + " --no-headers",
		Failure: "the pods are not ready; see their events and logs",
	}
	return finding.FixStep{
		Text: "restart the pods, which restarts all connectors of the resource: the connector has several tasks, and " +
			"this operator version can only restart them one at a time",
		Interrupts: []string{"replication of all mirrors in the resource, during the restart"},
		Program:    chain(shell.Run("kubectl delete "+pods), await(areReady, operatorLimit)),
		Undo:       finding.UndoNotNeeded,
	}
}

// taskCount returns a connector's number of tasks. If the snapshot lists none, it returns tasks.max.
func taskCount(f *flow.Flow, connector string) int {
	count := lists.Count(f.Tasks.ValueOr(nil), func(status snapshot.TaskStatus) bool {
		return status.Connector == connector && status.Task >= 0
	})
	return cmp.Or(count, int(f.SecondsSetting(connector, mm2.KeyTasksMax, 1)))
}

// lacksStateField is true unless the operator is known to have a connector's state field, which came with Strimzi 0.38,
// the first with Kafka 3.6.
func (d strimzi) lacksStateField() bool {
	return !HasV1Layout(d.Flow) && workerAtLeast(d.Flow, 3, 6, 0) != tristate.Yes
}

// ignoresStopOfFailed holds before Strimzi 1.1 (Strimzi issue 12542). No input shows the operator's version.
const ignoresStopOfFailed = "before Strimzi 1.1 the operator does not stop a FAILED connector, whose tasks may still run"

// whyRemoved returns why a connector is stopped by removing its section, or "" if its state field does that.
func (d strimzi) whyRemoved(connector string) string {
	hasFailed := func(s snapshot.TaskStatus) bool {
		return s.Task < 0 && s.Connector == connector && s.State == snapshot.Failed
	}
	switch {
	case d.lacksStateField():
		return "before Strimzi 0.38 the operator cannot stop a connector, and a paused task keeps committing group offsets"
	case slices.ContainsFunc(d.Tasks.ValueOr(nil), hasFailed):
		return ignoresStopOfFailed
	}
	return ""
}

func (d strimzi) isRemovedToStop(connector string) bool { return d.whyRemoved(connector) != "" }

func (d strimzi) stopsByDeleting() bool {
	return slices.ContainsFunc(flow.SourceAndCheckpointConnectors, d.isRemovedToStop)
}

func (d strimzi) stop(connectors []string) action { return d.stopUntil(connectors, d.isStopped) }

func (d strimzi) stopTasks(connectors []string) action {
	return d.stopUntil(connectors, d.hasStoppedTasks)
}

func (d strimzi) stopUntil(connectors []string, isDone func(connector string) condition) action {
	withState := slices.DeleteFunc(d.defined(connectors), d.isRemovedToStop)
	a := d.stopByState(withState, isDone)
	for _, connector := range without(d.defined(connectors), withState) {
		text := "save and remove the section of " + d.ConnectorName(connector) + ": " + d.whyRemoved(connector)
		a.warning, a.instructions = d.ownerWarning(), append(a.instructions, d.removeSection(connector, text))
	}
	return a
}

func (d strimzi) stopByState(connectors []string, isDone func(connector string) condition) action {
	names := connectorNames(d.Flow, connectors)
	instruction := finding.FixStep{Text: "stop " + strings.Join(names, " and "), Interrupts: names}
	isToChange := func(connector string) bool {
		change := d.stateChange(connector, snapshot.Stopped)
		return change.previous != change.value || d.states[connector] == snapshot.Running
	}
	if !slices.ContainsFunc(connectors, isToChange) { // the step stays, because the input may be outdated
		instruction.Text = "keep " + strings.Join(names, " and ") + " stopped"
	}
	return d.setState(connectors, snapshot.Stopped, isDone, instruction)
}

func (d strimzi) start(connectors []string) action {
	wasRemoved := func(connector string) bool {
		// A move also starts flows that it has not stopped. Other callers render the stop and the start apart.
		followsStop := d.states[connector] == snapshot.Stopped || !d.model.followsHistory
		return d.lacksStateField() || d.isRemovedToStop(connector) && followsStop
	}
	withState := slices.DeleteFunc(d.defined(connectors), wasRemoved)
	instruction := finding.FixStep{Text: "start " + strings.Join(connectorNames(d.Flow, withState), " and ")}
	a := d.setState(withState, snapshot.Running, d.isRunning, instruction)
	restorations := forEachConnector(without(d.defined(connectors), withState), func(connector string) finding.FixStep {
		removal := d.removeSection(connector, "")
		return finding.FixStep{
			Text:        "restore the section of " + d.ConnectorName(connector),
			Program:     removal.UndoProgram,
			Undo:        "remove it again",
			UndoProgram: removal.Program,
		}
	})
	a.instructions = append(restorations, a.instructions...)
	return a
}

// defined leaves out the connectors that the mirror is known not to have. A patch of a missing section would fail.
func (d strimzi) defined(connectors []string) []string {
	return slices.DeleteFunc(slices.Clone(connectors), func(connector string) bool {
		hasSections := len(d.StrimziResource().Sections) > 0
		return hasSections && !d.hasSection(flow.StrimziConnectorField(connector), d.connectorPointer(connector))
	})
}

// resume clears pause, the field of older operators, and sets state, which takes precedence over it.
func (d strimzi) resume(connector string) action {
	instruction := finding.FixStep{Text: "resume the connector " + d.ConnectorName(connector)}
	if !slices.Contains(d.StrimziResource().Sections, flow.StrimziConnectorField(connector)+".pause") {
		return d.setState([]string{connector}, snapshot.Running, d.isRunning, instruction)
	}
	changes := []fieldChange{{path: d.connectorPointer(connector) + "/pause", value: false, previous: true}}
	if !d.lacksStateField() {
		changes = append(changes, d.stateChange(connector, snapshot.Running))
	}
	return d.edit(instruction, changes, d.isRunning(connector))
}

func (d strimzi) setState(connectors []string, state snapshot.ConnectorState, isDone func(connector string) condition, instruction finding.FixStep) action {
	if len(connectors) == 0 {
		return action{}
	}
	var changes []fieldChange
	var reached []condition
	for _, connector := range connectors {
		changes = append(changes, d.stateChange(connector, state))
		reached = append(reached, isDone(connector))
	}
	a := d.edit(instruction, changes, reached...)
	// Connect stops tasks after it has answered the operator, so they may still write when the resource is reconciled.
	undo := &a.instructions[0].UndoProgram
	for _, connector := range connectors {
		if d.states[connector] == snapshot.Stopped {
			*undo = chain(*undo, await(d.isStopped(connector), operatorLimit))
		}
	}
	return a
}

func (d strimzi) stateChange(connector string, state snapshot.ConnectorState) fieldChange {
	change := fieldChange{path: d.connectorPointer(connector) + "/state", value: strings.ToLower(string(state))}
	if entry, known := d.storedSetting(connector, "state").Get(); known == snapshot.Known && !entry.Default {
		change.previous = entry.Value
	}
	return change
}

// hasState holds once the resource's status shows the state. A stopped connector must also have no tasks left.
func (d strimzi) hasState(connector string, state snapshot.ConnectorState) condition {
	path := d.statusPath(connector, "connector.state")
	if state == snapshot.Stopped {
		path += d.statusPath(connector, "tasks[*].state")
	}
	return condition{
		Goal:      d.ConnectorName(connector) + " is " + string(state) + " in the status",
		Test:      outputIs(d.get(path), string(state)),
		Found:     d.get(d.statusPath(connector, "connector.state") + ", tasks: " + d.statusPath(connector, "tasks[*].state")),
		Wanted:    string(state),
		Failure:   d.ConnectorName(connector) + " is not " + string(state) + operatorHint,
		Obstacles: []condition{d.isPaused(), d.failsBeforeConnectors()},
		Refresh:   shell.Inline(d.refreshStatus()),
	}
}

func (d strimzi) isRunning(connector string) condition {
	return d.hasState(connector, snapshot.Running)
}
func (d strimzi) isStopped(connector string) condition {
	c := d.hasState(connector, snapshot.Stopped)
	c.Obstacles = append(c.Obstacles, d.staysFailed(connector))
	return c
}

// staysFailed holds if the operator has seen the stop of a connector that has failed since the diagnosis, or whose state the
// input did not show.
func (d strimzi) staysFailed(connector string) condition {
	name := d.ConnectorName(connector)
	read := d.get("{.metadata.generation} {.status.observedGeneration} " + d.statusPath(connector, "connector.state"))
	return condition{
		Goal: name + " stays FAILED",
		Test: read + ` | grep -qx '\([0-9]*\) \1 FAILED'`,
		Failure: name + " has failed, and " + ignoresStopOfFailed + ". Save " + yamlPath(d.connectorPointer(connector)) +
			" of the resource, and remove it instead",
	}
}

// hasStoppedTasks holds once Connect has stored the stop, and the connector has no task. The operator lists a connector in the
// status of a generation only after Connect has accepted its request. It sends none for one that is UNASSIGNED or RESTARTING.
func (d strimzi) hasStoppedTasks(connector string) condition {
	read := d.get("{.metadata.generation} {.status.observedGeneration} " + jsonPath(d.connectorPointer(connector)+"/state") + " " +
		d.statusPath(connector, "connector.state") + d.statusPath(connector, "tasks[*].state"))
	c := d.isStopped(connector)
	c.Test = read + ` | grep -qx -e '\([0-9]*\) \1 stopped RUNNING' -e '.* stopped STOPPED'`
	c.Goal = "the operator has stopped the tasks of " + d.ConnectorName(connector)
	c.Wanted = "no tasks, once the operator has seen the change"
	return c
}

func (d strimzi) stopped(connectors []string) (conditions []condition) {
	for _, connector := range d.defined(connectors) {
		if d.isRemovedToStop(connector) {
			conditions = append(conditions, d.isDeleted(connector))
		} else {
			conditions = append(conditions, d.isStopped(connector))
		}
	}
	return conditions
}

// isDeleted does not rely on the connector's absence from the status alone. The status of a resource that is paused, or
// whose reconciliation fails early, lists no connectors, although they run.
func (d strimzi) isDeleted(connector string) condition {
	traces := d.get("{.metadata.name}" + jsonPath(d.connectorPointer(connector)) + d.statusPath(connector, "name"))
	isListCurrent := d.get(generationsAnd("Ready")+listedConnectors) + ` | grep -q '^\([0-9]*\) \1 .'`
	return condition{
		Goal:      d.ConnectorName(connector) + " is deleted",
		Test:      allHold(outputIs(traces, d.StrimziResource().Name), isListCurrent),
		Found:     d.get(listedConnectors),
		Failure:   d.ConnectorName(connector) + " still exists" + operatorHint,
		Obstacles: []condition{d.isPaused(), d.failsBeforeConnectors()},
	}
}

// removeSection saves a connector's section of the resource in a file, and removes it.
func (d strimzi) removeSection(connector, text string) finding.FixStep {
	path, file := d.connectorPointer(connector), backupFile(d.Flow, connector)
	save := saveOutput(d.get(jsonPath(path)), file)
	// The patch is in single quotes. They are closed around the file's content, so that the shell expands it.
	restore := strings.Replace(KubectlPatchCommand(d.Flow, PatchOp{Op: "add", Path: path, Value: "@"}),
		`"@"`, `'"$(cat `+finding.ShellQuote(file)+`)"'`, 1)
	remove := chain(shell.DoneIf(d.isDeleted(connector)), save, shell.Run(KubectlPatchCommand(d.Flow, PatchOp{Op: "remove", Path: path})))
	removed, restored := []string{"- " + yamlPath(path)}, []string{"+ " + yamlPath(path) + ", as it was before"}
	isRestored := condition{
		Goal:    "the section is restored",
		Test:    `[ -n "$(` + d.get(jsonPath(path)) + `)" ]`,
		Failure: "the resource lacks " + yamlPath(path),
	}
	return finding.FixStep{
		Text:        text,
		Interrupts:  []string{d.ConnectorName(connector)},
		Program:     chain(d.throughOwner(remove, removed, d.isDeleted(connector)), await(d.isDeleted(connector), operatorLimit)),
		Undo:        "restore the section",
		UndoProgram: chain(d.throughOwner(shell.Pipeline(restore), restored, isRestored), await(d.reconciled(), operatorLimit)),
	}
}

func (d strimzi) upgrade(to mm2.Version) finding.FixStep {
	return finding.FixStep{
		Text:       "set a version that the operator supports in the resource; an older operator must be upgraded first",
		File:       d.File,
		Properties: finding.NamedValues{{Name: "spec.version", Value: to.String() + " or newer"}},
		Fragment:   []string{"# spec", "version: " + to.String() + " # or newer"},
		Interrupts: []string{"replication of all mirrors in the resource, one pod at a time"},
	}
}

func (d strimzi) deleteSourceOffsets(partitions []sourcePartition) finding.FixStep {
	return deleteSourceOffsetsByTombstone(d.Flow, partitions)
}
