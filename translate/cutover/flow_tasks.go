package cutover

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// A move is finished when nothing can undo it. The functions in this file find what is left to change in MirrorMaker 2
// for that, and what may be switched off afterwards.

// flowsBySource holds the enabled flows between two clusters, by the alias of their source.
type flowsBySource map[string]*flow.Flow

// readFlows reads the settings and the state of the flows between the route's clusters. What it cannot read is unknown
// in the result, which then leads to advice that may be needless, never to silence.
func (r *route) readFlows(ctx context.Context) flowsBySource {
	return r.readFlowsWithGroups(ctx, false)
}

func (r *route) readFlowsWithGroups(ctx context.Context, withGroups bool) flowsBySource {
	s := r.Session.Fork()
	defer s.Close()
	s.Request.Flows, s.Request.UnselectedFlows = r.enabledFlows(), nil
	s.Request.GroupFilter = func(string) bool { return withGroups }
	for _, alias := range []string{r.fromInfo.Alias, r.toInfo.Alias} {
		if !r.isConnectedTo(alias) {
			s.MarkClusterLost(alias)
		}
	}
	flows := flowsBySource{}
	if snap, err := s.TakeSnapshot(ctx); err == nil { // it fails only if ctx has ended, which the caller reports
		for _, f := range flow.NewModel(snap).Flows {
			flows[f.Source] = f
		}
	}
	return flows
}

// maySyncOffsets reports whether a flow, which may be nil, is set up to commit group offsets on its target.
func maySyncOffsets(f *flow.Flow) bool {
	if f == nil || f.IsGroupOffsetSyncOn() == tristate.No {
		return false
	}
	return !f.RunsOnConnect() || mayHaveCheckpointConnector(f)
}

func mayHaveCheckpointConnector(f *flow.Flow) bool {
	if running := f.Settings().Running; running != nil {
		return len(running.Checkpoint) > 0
	}
	return !f.HasOnlySourceConnector()
}

func (r *route) newSightings(flows flowsBySource) sightings {
	from, to := r.fromInfo.Alias, r.toInfo.Alias
	return sightings{from: {isSyncedTo: maySyncOffsets(flows[to])}, to: {isSyncedTo: maySyncOffsets(flows[from])}}
}

// isHalted reports whether somebody has stopped a flow. One that has failed is not halted: it may come back any time.
func isHalted(f *flow.Flow) bool {
	state, _ := activity.Liveness(f)
	return activity.PausedOrStoppedState(f, flow.SourceConnectorClass) != "" || !f.RunsOnConnect() && state == activity.LivenessDown
}

// flowTasks returns the tasks about both flows.
func (r *route) flowTasks(ctx context.Context, flows flowsBySource, groups []GroupStatus, seen sightings) []Task {
	h := r.history
	var tasks []Task
	for _, id := range []mm2.FlowID{h.home.Reversed(), h.home} {
		var arrived, staying []string
		for _, g := range groups {
			_, isPending := h.pending[g.Group]
			_, hasMoved := h.lastArrival(g.Group)
			switch {
			case g.Flow != h.home.String():
			case g.Cluster != id.Target || g.NeedsAttention() || isPending:
				staying = append(staying, g.Group)
			case hasMoved:
				arrived = append(arrived, g.Group)
			}
		}
		if len(arrived) == 0 || !seen[id.Target].isRead() { // if their cluster is lost, only a failover matters
			continue
		}
		d := aftermath{r, id, flows, sortedSet(arrived), sortedSet(staying), seen[id.Source].isRead(), r.pair.isTwoWay}
		tasks = slices.Concat(tasks, d.protectingTasks(), d.supplyTasks(), d.standbyTasks(), d.closingTasks(ctx, seen[id.Source].topics))
	}
	deferSecondGroupsExcludeEdit(tasks)
	return tasks
}

// deferSecondGroupsExcludeEdit keeps one fix for groups.exclude of a flow that some groups have come along, and to
// whose source others have returned. Each fix sets the whole value, so the second would revert the first.
func deferSecondGroupsExcludeEdit(tasks []Task) {
	isEdited := map[string]bool{} // by the flow's source
	for _, kind := range []TaskKind{TaskExcludeGroups, TaskIncludeGroups, TaskExcludeBeforeResume} {
		for i, t := range tasks {
			if t.Kind != kind || len(t.Fix.Steps) == 0 {
				continue
			}
			if isEdited[t.From] {
				tasks[i].Fix = finding.Fix{Mode: t.Fix.Mode, Text: "Make the other change of groups.exclude first. Then cutover status shows this one."}
			}
			isEdited[t.From] = true
		}
	}
}

// aftermath is the state of affairs between a cluster that groups have left, and the one on which they run now.
type aftermath struct {
	*route
	id        mm2.FlowID // from the cluster that they have left
	flows     flowsBySource
	groups    []string // that have left
	staying   []string // that have not, or whose place is in doubt
	canBeRead bool     // the cluster that they have left
	isTwoWay  bool
}

func (d aftermath) newTask(kind TaskKind) Task {
	return Task{Kind: kind, From: d.id.Source, To: d.id.Target}
}

func (d aftermath) wasFailover() bool {
	return slices.ContainsFunc(d.groups, func(id string) bool {
		last, _ := d.history.lastArrival(id)
		return last.IsFailover()
	})
}

func renderFix(f *flow.Flow, fix repair.Fix) finding.Fix {
	return repair.RenderFixes(f, nil, []repair.Fix{fix})[0]
}

// stopFix stops the connectors of a flow. In dedicated mode, that ends the process.
func stopFix(f *flow.Flow) finding.Fix {
	connectors := []string{flow.SourceConnectorClass}
	if mayHaveCheckpointConnector(f) {
		connectors = flow.SourceAndCheckpointConnectors
	}
	return finding.Fix{Mode: repair.DeploymentMode(f), Steps: repair.RenderSteps(f, repair.StopStep(connectors))}
}

// protectingTasks keep the flow that the groups came along from undoing their move. Its group offset sync commits
// whenever a group has no members, and up to 3.7.2 it rewinds a group on the new consumer protocol (KIP-848).
func (d aftermath) protectingTasks() (tasks []Task) {
	f := d.flows[d.id.Source]
	if f == nil {
		return nil
	}
	// MirrorMaker 2 takes no new setting while its worker is down, and cannot start without its source.
	isWorkerDown := f.ConnectURL != "" && f.Tasks.Unknown() && !d.needsFlow()
	if d.wasFailover() && (!d.canBeRead || isWorkerDown) {
		if !isHalted(f) {
			t := d.newTask(TaskStopFlow)
			if t.Fix = stopFix(f); !f.RunsOnConnect() {
				t.Fix.Text = "If you have stopped MirrorMaker 2 already, nothing is left to do. This reminder ends " +
					"once its heartbeats have been missing for a few minutes."
			}
			tasks = append(tasks, t)
		}
		return tasks
	}
	t := d.newTask(TaskExcludeGroups)
	t.Groups = slices.DeleteFunc(slices.Clone(d.groups), func(id string) bool {
		filter := f.ExplainGroupFilter(id)
		return filter.Known && !filter.Passes
	})
	if maySyncOffsets(f) && len(t.Groups) > 0 {
		t.Fix = renderFix(f, repair.ExcludeGroupsFix(f, t.Groups, "Add these groups to groups.exclude"))
		t.ReplicatesLostRecords, t.OldTaskSeconds = d.wasFailover(), f.StoppedCheckpointTaskLifetimeMs()/1000
		// In dedicated mode it stays urgent, because the process must run for the way back.
		if f.RunsOnConnect() && activity.PausedOrStoppedState(f, flow.CheckpointConnectorClass) != "" && !d.needsFlow() {
			t.Kind = TaskExcludeBeforeResume
		}
		return []Task{t}
	}
	return d.oldTaskWarning(f)
}

// oldTaskWarning covers the time between the exclusion of the groups and the end of the task that still syncs them.
func (d aftermath) oldTaskWarning(f *flow.Flow) []Task {
	if !maySyncOffsets(f) || isHalted(f) {
		return nil
	}
	t, leftMs := d.newTask(TaskMindOldTask), f.StoppedCheckpointTaskLifetimeMs()
	if startedAt, isKnown := f.LastCheckpointTaskStartTime(); isKnown {
		t.Kind, leftMs = TaskAwaitOldTask, startedAt+leftMs-f.Model.SnapshotEndMs
	}
	if leftMs < 1000 {
		return nil
	}
	t.Groups, t.OldTaskSeconds = d.groups, leftMs/1000
	return []Task{t}
}

// standbyTasks make the cluster that the groups have left ready for their return.
func (d aftermath) standbyTasks() (tasks []Task) {
	back := d.flows[d.id.Target]
	if !d.canBeRead {
		return nil
	}
	if d.hasStandbyFlow() && isHalted(back) {
		tasks = append(tasks, Task{Kind: TaskResumeFlow, From: d.id.Target, To: d.id.Source, Fix: resumeFix(back)})
	}
	tasks = append(tasks, d.inclusionTasks()...)
	t := Task{Kind: TaskKeepStandby, From: d.id.Target, To: d.id.Source}
	for _, topic := range d.producerTopics(d.groups) {
		isReplicated := back != nil && back.SourceTopicFilterDecision(topic).Passes
		if !isReplicated && d.history.producers[topic].cluster != d.id.Source {
			t.Topics = append(t.Topics, topic)
		}
	}
	if len(t.Topics) > 0 {
		t.Command = d.newWaveCommand("back", t.To, nil, "--dry-run")
		tasks = append(tasks, t)
	}
	return tasks
}

// hasStandbyFlow reports whether the opposite flow is an ordinary one, which looks after the groups from now on.
func (d aftermath) hasStandbyFlow() bool {
	return d.canBeRead && d.flows[d.id.Target] != nil && (d.isTwoWay || d.id.Target == d.history.home.Source)
}

// inclusionTasks undo the exclusion with which the groups' previous move ended.
func (d aftermath) inclusionTasks() []Task {
	if !d.hasStandbyFlow() {
		return nil
	}
	back := d.flows[d.id.Target]
	excluded := d.excludedSinceMove(back)
	if len(excluded) == 0 {
		return nil
	}
	fix := renderFix(back, repair.UndoGroupExclusionFix(back, excluded, "Remove these groups from groups.exclude"))
	return []Task{{Kind: TaskIncludeGroups, From: d.id.Target, To: d.id.Source, Groups: excluded, Fix: fix}}
}

// supplyTasks resume the flow that the groups came along, if producers may still run on its source. The groups'
// exclusion comes first.
func (d aftermath) supplyTasks() []Task {
	f := d.flows[d.id.Source]
	if f == nil || !d.canBeRead || !d.needsFlow() || !isHalted(f) || len(d.protectingTasks()) > 0 {
		return nil
	}
	t := d.newTask(TaskResumeFlow)
	t.Groups, t.Fix, t.ReplicatesLostRecords = d.groups, resumeFix(f), d.wasFailover()
	return []Task{t}
}

// needsFlow reports whether the cluster that the groups have left, and its flow, stay in use.
func (d aftermath) needsFlow() bool {
	return d.isTwoWay || len(d.history.producersLeftOn(d.id.Source).Topics) > 0
}

// resumeFix resumes the connectors that are paused or stopped. If there is none, it is the process that was stopped.
func resumeFix(f *flow.Flow) finding.Fix {
	var steps []repair.Step
	for _, connector := range flow.SourceAndCheckpointConnectors {
		if activity.PausedOrStoppedState(f, connector) != "" {
			steps = append(steps, repair.ResumeStep(connector))
		}
	}
	if len(steps) == 0 {
		steps = append(steps, repair.StartStep(flow.SourceAndCheckpointConnectors))
	}
	return finding.Fix{Mode: repair.DeploymentMode(f), Steps: repair.RenderSteps(f, steps...)}
}

// excludedSinceMove returns the groups that groups.exclude names one by one, as the end of a move advises. A wider
// pattern is the operator's own.
func (d aftermath) excludedSinceMove(f *flow.Flow) []string {
	return slices.DeleteFunc(slices.Clone(d.groups), func(id string) bool {
		decision := f.GroupFilterDecision(id)
		return !decision.Known || !decision.Excluded || decision.Pattern != repair.LiteralPattern(id)
	})
}

// producerTopics returns the names under which producers write the groups' topics, on either cluster.
func (d aftermath) producerTopics(groups []string) (topics []string) {
	for _, t := range d.history.arrivalOn(d.id.Target, groups).topics {
		topics = append(topics, t.producersTopic())
	}
	return sortedSet(topics)
}

// closingTasks say what may be removed or switched off, and how to go back. existing are the topics of the cluster that
// the groups have left.
func (d aftermath) closingTasks(ctx context.Context, existing []string) (tasks []Task) {
	if !d.canBeRead {
		return nil
	}
	if d.wasFailover() {
		tasks = append(tasks, d.exportTask())
	}
	f := d.flows[d.id.Source]
	switch {
	case d.needsFlow(), len(d.staying) == 0 && slices.ContainsFunc(d.groups, d.mayStillRollBack):
	case d.id == d.history.home:
		t := d.newTask(TaskSwitchOff)
		t.Groups, t.Topics = d.staying, d.topicsInUse(ctx, existing)
		tasks = append(tasks, t)
	case f != nil && !isHalted(f) && len(d.staying) == 0:
		t := d.newTask(TaskRemoveReturnFlow)
		t.Topics = slices.DeleteFunc(d.topicsInUse(ctx, existing), func(topic string) bool {
			return !f.SourceTopicFilterDecision(topic).Passes
		})
		if t.Fix = stopFix(f); !f.RunsOnConnect() { // the process runs the other flow too
			t.Fix = finding.Fix{Mode: repair.DeploymentMode(f), Steps: repair.RenderSteps(f, repair.DisableFlowStep())}
		}
		tasks = append(tasks, t)
	}
	return append(tasks, d.wayBackTasks()...)
}

// mayStillRollBack reports whether a group's planned move has not finished. A rollback needs its cluster and flow.
func (d aftermath) mayStillRollBack(group string) bool {
	last, hasMoved := d.history.lastArrival(group)
	return hasMoved && !last.IsFailover() && last.Times.Finished.IsZero()
}

func (d aftermath) wayBackTasks() []Task {
	t := Task{Kind: TaskMoveBack, From: d.id.Target, To: d.id.Source}
	movesProducers := false
	for _, id := range d.groups {
		if last, _ := d.history.lastArrival(id); d.history.origin(id) == t.To {
			t.Groups = append(t.Groups, id)
			movesProducers = movesProducers || !last.IsConsumersOnly && !last.IsActiveActive()
		}
	}
	if len(t.Groups) == 0 || !d.isTwoWay && d.id != d.history.home {
		return nil
	}
	var named, flags []string
	if d.isTwoWay { // the cluster has groups of its own
		named = t.Groups
	}
	if d.needsFlow() && !movesProducers {
		flags = []string{"--consumers-only"}
	}
	t.Command = d.newWaveCommand("back", t.To, named, flags...)
	return []Task{t}
}

// exportTask saves the records that a failover has left behind. It includes the topics of groups whose place is in
// doubt, as it is for all that were running: a cluster that has just returned still lists their members.
func (d aftermath) exportTask() Task {
	t := d.newTask(TaskExportLost)
	groups := slices.Concat(d.groups, d.staying)
	t.Topics = d.producerTopics(groups)
	t.Command = d.CompareCommand(ExportFlags(d.exportFile(), d.id.Source, d.id.Target, d.history.arrivalOn(d.id.Target, groups).topics)...)
	return t
}

// topicsInUse returns the topics on the cluster that the groups have left whose producers are not known to have left
// too: those that have grown since their move, and those that no move has watched. What MirrorMaker 2 writes is left out.
func (d aftermath) topicsInUse(ctx context.Context, existing []string) (inUse []string) {
	recorded := map[string][]int64{}
	for _, e := range d.history.written {
		for _, t := range pausedTopics(e.Topics) {
			if e.From.Alias == d.id.Source && t.SourceEnds != nil {
				recorded[t.Topic] = t.SourceEnds
			}
		}
	}
	f, back := d.flows[d.id.Source], d.flows[d.id.Target]
	topics := slices.DeleteFunc(slices.Clone(existing), func(topic string) bool {
		if back != nil {
			if origin, isReplica := back.SourceTopicOf(topic); isReplica && back.SourceTopicFilterDecision(origin).Passes {
				return true
			}
		}
		return f != nil && (f.IsKafkaOrMM2InternalTopic(topic) || f.IsNeverReplicatedTopic(topic) || f.IsReplicatedFromTarget(topic))
	})
	c := d.from
	if d.id.Source != d.fromInfo.Alias {
		c = d.to
	}
	ends, _, err := c.logEnds(ctx, topics)
	for _, topic := range topics {
		wasNeverWritten := !slices.ContainsFunc(ends[topic], func(end int64) bool { return end > 0 })
		if err != nil || !wasNeverWritten && !slices.Equal(ends[topic], recorded[topic]) {
			inUse = append(inUse, topic)
		}
	}
	return inUse
}

// maxTopicFlags limits the topics that a printed command names one by one.
const maxTopicFlags = 20

// ExportFlags returns the flags of `compare --export` that save the records which a lost source did not replicate. They
// allow target-only records, because producers have written to the target since.
//
// They cover all topics of the flow. Those of the move that keep their names are also named, because the way back
// excludes them from the flow.
func ExportFlags(file, source, target string, topics []TopicMove) []string {
	flags := []string{"--flow", source + ":" + target, "--accept", "target-only", "--export", file}
	if len(topics) > 0 && len(topics) <= maxTopicFlags && !renamesTopics(topics) {
		flags = append(flags, "--topic", "*")
		for _, t := range topics {
			flags = append(flags, "--topic", t.Topic)
		}
	}
	return flags
}
