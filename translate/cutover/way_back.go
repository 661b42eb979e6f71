package cutover

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// WayBack is the list of steps from a failover whose source has returned to being protected again.
type WayBack struct {
	Home       string    `json:"home"`
	Standby    string    `json:"standby"`
	FailedOver time.Time `json:"failedOver"`
	Steps      []Step    `json:"steps"`
	// LeftBehind is what is known of the records that never reached the standby, or nil.
	LeftBehind *snapshot.LeftBehind `json:"leftBehind,omitempty"`
}

// Step is one entry of a WayBack. If it is to do, it has the command or the change to MirrorMaker 2 that does it, as far
// as that is known before the earlier steps are done.
type Step struct {
	Kind    history.StepKind  `json:"kind"`
	State   history.StepState `json:"state"`
	File    string            `json:"file,omitempty"`    // the export or the state file
	Service string            `json:"service,omitempty"` // watch or follow, if it is seen to keep the state file
	Command string            `json:"command,omitempty"`
	Fix     finding.Fix       `json:"fix,omitzero"`
	FixScript
	// NextCommand is the status command that sees the result of the fix, if the input of this one cannot.
	NextCommand string `json:"nextCommand,omitempty"`
	// IsFlowMissingFromInput is set if the clusters show a return flow that the input lacks. Command then reads it.
	IsFlowMissingFromInput bool `json:"flowMissingFromInput,omitempty"`
	// MayWorkerBeDown is set if the original flow runs on Connect, and would resume with a worker that is not seen to run.
	MayWorkerBeDown bool `json:"workerMayBeDown,omitempty"`
	// ExportFaults says why the files of an earlier export do not count.
	ExportFaults []snapshot.ExportFault `json:"exportFaults,omitempty"`

	// LostRecords says what the fix does with the records that the failover has left behind. CompactedTopics are those
	// in which an old value would then follow the newer ones of its key.
	LostRecords     LostRecords `json:"lostRecords,omitempty"`
	CompactedTopics []string    `json:"compactedTopics,omitempty"`
}

// LostRecords is what becomes of the records that a failover has left on its source.
type LostRecords string

const (
	LostRecordsArrive LostRecords = "replicated"
	// LostRecordsExcluded means that their topics get excluded. They have arrived if the flow has run in the meantime.
	LostRecordsExcluded LostRecords = "excluded"
	LostRecordsStay     LostRecords = "not-replicated" // the flow remains stopped
)

// Count returns the number of steps in a state. The WayBack may be nil.
func (w *WayBack) Count(state history.StepState) int {
	if w == nil {
		return 0
	}
	return len(filter(w.Steps, func(s Step) bool { return s.State == state }))
}

// addWayBack sets status.WayBack if there is one, and marks the tasks that its steps carry out.
func (r *route) addWayBack(ctx context.Context, status *Status, state history.PairState, remaining []history.Task) {
	way := r.history.WayBack(state, remaining, r.readLocalFiles())
	if way == nil {
		return
	}

	status.WayBack = &WayBack{Home: way.Home, Standby: way.Standby, FailedOver: way.FailedOver, LeftBehind: way.LeftBehind}
	for _, step := range way.Steps {
		out := r.stepWithInstructions(ctx, step, state)
		if step.Kind == history.StepMoveBack && step.State == history.StepToDo {
			out.CompactedTopics = readLateAfterFailback(way.LeftBehind, state.Flows)
		}
		if step.Kind == history.StepSaveLost && way.LeftBehind != nil {
			out.ExportFaults = way.LeftBehind.ExportFaults
		}
		status.WayBack.Steps = append(status.WayBack.Steps, out)
		for i, t := range status.Tasks {
			isSame := func(own history.Task) bool { return own.Kind == t.Kind && own.From == t.From }
			if slices.ContainsFunc(step.Tasks, isSame) {
				status.Tasks[i].Step = step.Kind
			}
		}
	}
}

// readLocalFiles looks for the export of the last failover, and reads the state file.
func (r *route) readLocalFiles() history.LocalFiles {
	export := r.history.LastExport()
	if export == "" {
		return history.LocalFiles{}
	}

	path, saved := r.readKeptState()
	files := history.LocalFiles{HasStateFile: path != "", ReadAt: r.Now()}
	for _, dir := range []string{".", r.Store.Dir} { // in a pod, compare writes it into the history
		if _, err := os.Stat(filepath.Join(dir, export)); err == nil {
			files.HasExport = true
		}
	}
	if state := saved.Find(r.history.Home.String()); state != nil {
		files.StateConfirmed = lastConfirmed(state, r.history.GroupsOn(r.history.Home.Source))
	}
	return files
}

// keptStateFile returns the state file for the next failover, and the command of the service that is seen to write it.
// Either may be empty.
func (r *route) keptStateFile() (path, service string) {
	configured, _ := filepath.Abs(r.KeptStateFile) // if that fails, it equals no service's file
	for _, s := range r.Store.Services() {
		if s.StateFile != "" && (r.KeptStateFile == "" || s.StateFile == configured) {
			return cmp.Or(r.KeptStateFile, s.StateFile), s.Command
		}
	}
	return cmp.Or(r.KeptStateFile, r.StatePath), ""
}

// lastConfirmed returns the time of a state file's oldest offset. It is zero if the file knows one of the groups, but
// has no translated offset for it, as while the flow excludes it.
func lastConfirmed(state *statefile.State, groups []string) time.Time {
	known := slices.Concat(state.ExcludedGroups, state.UsedOnTarget)
	for _, e := range state.Positions {
		if state.Vanished[e.Group] == 0 {
			known = append(known, e.Group)
		}
	}
	saved := state.SavedGroups()
	if lacking := without(intersect(groups, sorted.Set(known)), saved.IDs); len(lacking) > 0 || len(saved.IDs) == 0 {
		return time.Time{}
	}
	return time.UnixMilli(saved.ConfirmedAt)
}

// stepWithInstructions adds the command line or the change to MirrorMaker 2 to a step that is not done.
func (r *route) stepWithInstructions(ctx context.Context, step history.Step, state history.PairState) Step {
	out, home := Step{Kind: step.Kind, State: step.State}, r.history.Home
	forward := state.Flows[home.Source]
	isReturnFlowDue := step.Kind == history.StepReplicateBack && step.State == history.StepToDo
	// Connector files show only what they define, so they would never show the connector that the step creates.
	isReturnFlowHidden := isReturnFlowDue && state.Flows[home.Target] == nil && isReadFromConnectorFiles(forward)
	if isReturnFlowDue || step.Kind == history.StepSaveLost && step.State == history.StepToDo {
		out.MayWorkerBeDown = mayResumeWithWorker(forward)
	}
	switch {
	case isReturnFlowHidden && activity.HasTraceOfOppositeFlow(forward):
		out.IsFlowMissingFromInput, out.Command = true, r.statusCommandWithWorker(forward)
		out.LostRecords, out.CompactedTopics = fateOfLostRecords(step, forward)
	case step.Kind == history.StepSaveLost:
		out.File = step.ExportFile
		out.Command = r.taskCommand(history.Task{Kind: history.TaskExportLost, From: home.Source, To: home.Target, ExportFile: step.ExportFile})
	case step.Kind == history.StepMoveBack && len(step.Tasks) > 0:
		out.Command = r.taskCommand(step.Tasks[0])
	case step.Kind == history.StepKeepState:
		out.File, out.Service = r.keptStateFile()
		if out.Service == "" {
			out.Command = r.WatchCommand("--state-out", cmp.Or(out.File, r.history.LastStateFile(), "state.json"))
		}
	case step.Arrival != nil:
		if step.State == history.StepToDo {
			out.Fix = r.turnaroundFix(ctx, step, state)
			out.LostRecords, out.CompactedTopics = fateOfLostRecords(step, forward)
		}
		if isReturnFlowHidden {
			out.NextCommand = r.statusCommandWithWorker(forward)
		}
		out.Fix.NextCommand = cmp.Or(out.NextCommand, r.StatusCommand())
		if len(out.Fix.Steps) == 0 {
			out.Command = r.DiagnoseCommand("--flow", step.Arrival.To+":"+step.Arrival.From)
		}
	}
	if step.State == history.StepDone || step.State == history.StepPassed {
		out.Command = ""
	}
	return out
}

func isReadFromConnectorFiles(f *flow.Flow) bool {
	return f.Mode == mm2.ModeConnect && f.ConnectURL == ""
}

// mayResumeWithWorker reports whether a flow on Connect may be down only because its worker is. A worker keeps its connectors
// in its config topic, and starts them by itself.
func mayResumeWithWorker(f *flow.Flow) bool {
	status := activity.StatusOf(f)
	return f.RunsOnConnect() && !status.IsSwitchedOff() && status.Process != activity.LivenessRunning
}

// statusCommandWithWorker returns the command line of a status that also asks the Connect worker of a flow.
func (r *route) statusCommandWithWorker(f *flow.Flow) string {
	_, flag := repair.ConnectURLFlag(f.Dst)
	return r.StatusCommand() + " " + flag
}

// turnaroundFix returns one change to MirrorMaker 2 that carries out all tasks of a step. If there is none, the fix has
// no steps, and its text says why.
func (r *route) turnaroundFix(ctx context.Context, step history.Step, state history.PairState) finding.Fix {
	change, hasStartOffsets, err := r.readTurnaround(ctx, step, state)
	if err != nil {
		return textFix("No change can be shown: %v.", err)
	}
	for _, t := range step.Tasks {
		switch t.Kind {
		case history.TaskExcludeGroups:
			change.ExcludedGroups = t.Groups
		case history.TaskIncludeGroups:
			change.IncludedGroups = t.Groups
		case history.TaskRemoveReturnFlow:
			change.EndsOpposite, change.OppositeConnectors = true, connectorsOf(change.Opposite)
		}
	}

	fix := change.Fix()
	if step.Kind == history.StepReplicateBack {
		fix.Text = strings.TrimSpace(fix.Text + r.leadingBack(step.Arrival).mixedTopicsWarning(change.Topics.Missing))
	}
	if hasStartOffsets && len(change.Topics.Missing) > 0 {
		fix.Text = strings.TrimSpace(fix.Text + earlyWritesWarning(step.Arrival))
	}
	return fix
}

func byPartition(byTopic map[string][]int64) map[kafka.TopicPartition]int64 {
	offsets := map[kafka.TopicPartition]int64{}
	for topic, partitions := range byTopic {
		for id, offset := range partitions {
			offsets[kafka.TopicPartition{Topic: topic, Partition: int32(id)}] = offset
		}
	}
	return offsets
}

// fateOfLostRecords says what the forward flow does with the records that the failover has left behind, once a step
// has set up the return flow. It returns nothing for another step.
func fateOfLostRecords(step history.Step, forward *flow.Flow) (_ LostRecords, compacted []string) {
	if step.Kind != history.StepReplicateBack {
		return "", nil
	}
	compacted = filter(step.Topics, func(topic string) bool { return forward.Src.IsCompacted(topic) == tristate.Yes })
	switch {
	case forward.RunsOnConnect() && activity.StatusOf(forward).IsHalted():
		return LostRecordsStay, nil
	case history.RenamesTopics(step.Arrival.Topics):
		return LostRecordsArrive, compacted
	}
	return LostRecordsExcluded, compacted
}

// readLateAfterFailback returns the compacted topics in which the groups, once they are back, read what the failover has left
// behind after newer values. That is so if those come back under another name, and the stopped flow has not delivered the old
// ones. Under the same name, the newer values follow once more. left may be nil.
func readLateAfterFailback(left *snapshot.LeftBehind, flows history.FlowsBySource) []string {
	if left == nil {
		return nil
	}
	forward := flows[left.From]
	if !activity.StatusOf(forward).IsHalted() || forward.EffectiveReplicationPolicy().Kind != mm2.PolicyDefault {
		return nil
	}
	return compactedAmong(left, flows)
}

// countBrokers returns the sizes of the two clusters by alias, as far as they are known.
func (p pair) countBrokers() map[string]int {
	brokers := map[string]int{}
	for _, f := range p.flows {
		brokers[f.Source], brokers[f.Target] = repair.CountBrokers(f.Src), repair.CountBrokers(f.Dst)
	}
	return brokers
}

// WriteWayBackScripts writes a script into dir for each step whose fix needs one. The WayBack may be nil.
func WriteWayBackScripts(dir string, w *WayBack) {
	if w == nil {
		return
	}
	writer := scriptWriter{dir: dir, uses: map[string]int{}}
	for i := range w.Steps {
		if s := &w.Steps[i]; s.Fix.NeedsScript() {
			purpose := fmt.Sprintf("Takes step %d of the way back from %q to %q", i+1, w.Standby, w.Home)
			s.FixScript = writer.write(scriptName(string(s.Kind), w.Home, w.Standby), purpose, &s.Fix)
		}
	}
}

// readKeptState returns the state file for the next failover. One that cannot be read shows nothing.
func (r *route) readKeptState() (path string, saved statefile.Flows) {
	path, _ = r.keptStateFile()
	saved, _ = operations.ReadStateFile(path)
	return path, saved
}

// readTurnaround returns the topics and offsets with which the flows change for a step of the way back. hasStartOffsets is set
// if a topic does not return from its start.
func (r *route) readTurnaround(
	ctx context.Context, step history.Step, state history.PairState,
) (change repair.Turnaround, hasStartOffsets bool, _ error) {
	from, to := step.Arrival.To, step.Arrival.From
	ends, _, err := r.clusterNamed(from).logEnds(ctx, intersect(step.Topics, state.Clusters[from].Topics))
	if err != nil {
		return change, false, err
	}
	q, _ := returnFlowQuery(step.Arrival, ends)
	q.Topics = step.Topics // including those that no producer has created yet
	q.Brokers = r.pair.countBrokers()

	change = repair.Turnaround{Flow: state.Flows[from], Opposite: state.Flows[to]}
	if change.Topics, err = operations.PlanReturnFlow(ctx, r.Session, q); err != nil {
		return change, false, err
	}
	if step.Kind == history.StepReplicateBack {
		left, _, err := r.clusterNamed(to).logEnds(ctx, intersect(step.Topics, state.Clusters[to].Topics))
		if err != nil {
			return change, false, err
		}
		change.LeftBehind = byPartition(left)
	}
	change.NeedsFollow = step.Kind != history.StepReplicateBack && r.Store.IsFollowed()
	return change, len(q.StartOffsets) > 0, nil
}
