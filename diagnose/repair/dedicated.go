package repair

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// dedicated is MirrorMaker 2 as started by connect-mirror-maker.sh. All connectors share one process and one properties
// file. mm2doctor does not know how the process is managed, so the user stops and starts it.
type dedicated struct{ *flowModel }

// dedicatedStartLimit covers the start of the process and a rebalance, which Connect delays by up to five minutes
// (scheduled.rebalance.max.delay.ms).
const dedicatedStartLimit = 10 * time.Minute

const allFlowsDuringRestart = "replication of all flows in that process, during the restart"

// set adds settings to mm2.properties. Connector settings get the prefix "source->target.", which has the highest
// precedence. Worker settings get the target's alias.
func (d dedicated) set(changes []settingChange) action {
	a := action{recordEdit: func() {
		d.model.unloaded, d.model.unloadedFlow = &changes[0], d.flowModel
	}}
	edits := slices.DeleteFunc(slices.Clone(changes), func(c settingChange) bool { return c.isStored })
	if len(edits) == 0 {
		return a
	}

	edit := finding.FixStep{Text: "set " + settingNames(edits) + " for " + d.Name(), File: PropertiesFilePath(d.Flow), Undo: undoText(edits)}
	if d.states[flow.SourceConnectorClass] != snapshot.Stopped {
		edit.Undo += ", and restart MirrorMaker 2"
	}
	if edits[0].name == keyEnabled && edits[0].value == "false" {
		edit.Text = "disable " + d.Name()
	} else if edit.File != "" && edits[0].connector != flow.WorkerComponent {
		edit.Place = "in " + edit.File
	}
	prefix := d.Name()
	if edits[0].connector == flow.WorkerComponent {
		edit.Text, prefix = "set "+settingNames(edits)+" for the worker of all flows into "+d.Target, d.Target
	}
	for _, change := range onePerName(edits) {
		line := snapshot.NameValue{Name: prefix + "." + change.name, Value: confdoc.EscapePropertyValue(change.value)}
		edit.Properties = append(edit.Properties, line)
	}
	a.instructions = []finding.FixStep{edit}
	return a
}

func (dedicated) restart([]string) action {
	return action{instructions: []finding.FixStep{{
		Text:       "restart MirrorMaker 2",
		Interrupts: []string{allFlowsDuringRestart},
	}}}
}

func (dedicated) stop([]string) action {
	return action{instructions: []finding.FixStep{{
		Text:       "stop MirrorMaker 2",
		Interrupts: []string{"replication of all flows in that process"},
		Undo:       "start it again",
	}}}
}

func (dedicated) start([]string) action {
	return action{instructions: []finding.FixStep{{Text: "start MirrorMaker 2", Undo: "stop it again"}}}
}

func (dedicated) upgrade(to mm2.Version) finding.FixStep {
	return finding.FixStep{
		Text:       "upgrade MirrorMaker 2 to " + to.String() + " or newer",
		Interrupts: []string{allFlowsDuringRestart},
	}
}

// resume writes the connector's target state to the worker's config topic, because dedicated mode has no REST API. A
// restart would not clear a pause that is stored there. state.v2 was added in 3.5 (KIP-875).
func (d dedicated) resume(connector string) action {
	setState := func(state string) shell.Statement {
		record := fmt.Sprintf(`target-state-%s|{"state":%[2]q,"state.v2":%[2]q}`, connector, state)
		topic := finding.ShellQuote(d.WorkerName(mm2.ConfigStorageTopic))
		return shell.Pipeline("echo " + finding.ShellQuote(record) + " | " + produceKeyedRecordsCommand(d.Dst, topic))
	}
	return action{instructions: []finding.FixStep{{
		Text: "resume the connector by writing a record to the worker's config topic, because dedicated mode has no " +
			"REST API; a restart alone does not resume it",
		Program:     setState("STARTED"),
		Undo:        "pause it again",
		UndoProgram: setState("PAUSED"),
	}}}
}

func (d dedicated) deleteSourceOffsets(partitions []sourcePartition) finding.FixStep {
	return deleteSourceOffsetsByTombstone(d.Flow, partitions)
}

func (dedicated) stopsByDeleting() bool        { return false }
func (dedicated) stopped([]string) []condition { return nil }

// settingLoaded holds once the connector's tasks are configured with the new value. In the worker's config topic, a
// commit record completes each set of task configurations. A connector without tasks gets no new set.
func (d dedicated) settingLoaded(change settingChange) condition {
	program := fmt.Sprintf(`/^(connector|task)-%s/ { has = index($0, ENVIRON["SETTING"]) } `+
		`/^commit-%[1]s/ { loaded = has; idle = /"tasks":0/ } END { exit !(loaded || has && idle) }`, change.connector)
	read := d.readWorkerTopic(mm2.ConfigStorageTopic)
	newest := fmt.Sprintf(`/^task-%s/ { last = $0 } END { print last }`, change.connector)
	setting := finding.ShellQuote(jsonMember(change.name, change.value))
	return condition{
		Goal:    d.Name() + " runs with the new " + change.name,
		Test:    read + " |\n  SETTING=" + setting + " awk " + finding.ShellQuote(program),
		Wanted:  jsonMember(change.name, change.value),
		Found:   membersNamed(change.name, read+" |\n  awk "+shell.Quote(newest)),
		Failure: "the tasks of " + d.Name() + " do not have the new " + change.name + "; see MirrorMaker 2's log",
	}
}

// readWorkerTopic returns a command that prints a storage topic. The consumer stops only when the topic is idle or at a
// number of records. Frequent changes of the tasks keep the topic busy, and a wait tests its time limit only between reads.
func (d dedicated) readWorkerTopic(kind mm2.WorkerName) string {
	topic := d.WorkerName(kind)
	return ConsumeTopicCommand(AsAdmin(d.Dst), topic, 0, "", "").Command +
		` --max-messages "$(` + sumOfEndOffsets(d.Dst, topic) + `)" 2>/dev/null`
}

// loadSettingsStep restarts a dedicated MirrorMaker 2 whose file was changed. It does nothing in the other modes, or
// while the process is stopped. Unless it is the last step, it also waits for the new settings: a restarted process
// first runs with the old ones, which are stored in its config topic.
type loadSettingsStep struct{ isLast bool }

func (s loadSettingsStep) plan(m *flowModel) action {
	if !m.model.needsRestart() {
		return action{}
	}
	change, changed := m.model.unloaded, m.model.unloadedFlow
	a := changed.actionOf(RestartStep(flow.SourceAndCheckpointConnectors))
	a.isOptional = s.isLast // a process that stays stopped gets the settings at its next start
	isInConfigTopic := change.connector != flow.WorkerComponent && change.name != keyEnabled
	if !s.isLast && isInConfigTopic {
		a.instructions = append(a.instructions, finding.FixStep{
			Text:    "wait until the tasks of " + changed.Name() + " have the new setting",
			Program: await(dedicated{changed}.settingLoaded(*change), dedicatedStartLimit),
		})
	}
	return a
}

func (loadSettingsStep) apply(m *flowModel) {
	if m.model.needsRestart() {
		RestartStep(flow.SourceAndCheckpointConnectors).apply(m.model.unloadedFlow)
	}
}

// needsRestart reports whether a dedicated MirrorMaker 2 runs without the last change to its file.
func (m *model) needsRestart() bool {
	return m.unloaded != nil && m.unloadedFlow.states[flow.SourceConnectorClass] != snapshot.Stopped
}

// WaitForNewSettings appends a step that puts the changed settings into effect before the following steps begin.
func WaitForNewSettings(steps ...Step) []Step {
	return append(slices.Clone(steps), loadSettingsStep{})
}

func PropertiesFilePath(f *flow.Flow) string { return cmp.Or(f.File, "mm2.properties") }
