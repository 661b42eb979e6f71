package engine

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/flow/selection"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

func buildReport(model *flow.Model, e *engine, topics []flow.NamePattern, o Options) *finding.Report {
	r := &finding.Report{
		SchemaVersion: 1,
		Tool:          o.Tool,
		Command:       o.Command,
		Collected:     finding.CollectionPeriod{From: flow.FormatTimestamp(model.Snap.StartedAt), To: flow.FormatTimestamp(model.Snap.TakenAt)},
		Flows:         []finding.FlowInfo{},
		Stages:        []finding.StageStatus{},
		NotChecked:    []finding.NotChecked{},
	}
	rowCount := 0
	for _, f := range model.Flows {
		rowCount += len(f.GroupPartitions) + len(f.ReturnedPartitions) + len(staleOffsets(f))
	}
	r.Partitions = make([]finding.PartitionResult, rowCount)
	free := r.Partitions
	all, returned := make([][]assessedPartition, len(model.Flows)), make([][]assessedPartition, len(model.Flows))
	stale := make([][]assessedPartition, len(model.Flows))
	for i, f := range model.Flows {
		all[i], free = buildRows(f, e, free), free[len(f.GroupPartitions):]
		returned[i], free = e.buildReturnedRows(f, free), free[len(f.ReturnedPartitions):]
		e.explainStall(all[i], &r.Summary)
		stale[i] = e.buildStaleRows(f, free)
		free = free[len(stale[i]):]
	}
	r.Findings = e.findings(r.Partitions)
	var excludedTopics, excludedGroups []string
	for i, f := range model.Flows {
		r.Flows = append(r.Flows, flowInfo(f))
		r.SkippedGroups = append(r.SkippedGroups, f.SkippedGroups...)
		excludedGroups = append(excludedGroups, selection.ExcludedConsumers(f)...)
		rows := all[i]
		r.SkippedGroups = append(r.SkippedGroups, groupsWithUnjudgedTopics(f, rows)...)
		if r.Workaround == nil {
			r.Workaround = translateWorkaround(rows)
		}
		r.Summary.NeedsRecords = r.Summary.NeedsRecords || slices.ContainsFunc(rows, needsRecordComparison) ||
			slices.ContainsFunc(returned[i], awaitsRecordComparison) || slices.ContainsFunc(stale[i], isUnknownWithoutRecords)
		e.addComparedOffsets(returned[i])
		e.addComparedOffsets(stale[i])
		e.addComparedOffsets(rows)
		e.addAssumedDuplicates(rows)
		stages := stageStatuses(f, r, rows)
		addReturnedToStages(f, stages, returned[i])
		addStaleToStages(stages, stale[i])
		r.Stages = append(r.Stages, stages...)
		r.Walks = append(r.Walks, describeWalk(f, r.Findings))
		for n := range rows {
			if row := rows[n].partition; row.Part >= 0 && residence.IsTopicExcludedOnPurpose(row) && !comesFromTarget(row) {
				excludedTopics = append(excludedTopics, row.Topic)
			}
		}
	}
	r.Chains = e.chains(slices.Concat(all, stale), returned, r.Findings)
	question := mostOpenQuestion(model, all)
	sortRows(r.Partitions) // after this, the assessed partitions point to the wrong results
	r.NotChecked = append(r.NotChecked, e.notChecked...)
	r.NotChecked = append(r.NotChecked, unreadCommits(model)...)
	r.Groups, r.TargetViews = outcome.OfGroups(model, r.Partitions), outcome.TargetViews(model)
	e.coverGroupsByStops(r.Groups)
	e.markStoppedLinks(r.Chains)
	addFixedReleases(model, r.Findings)
	r.PastedInputs, r.NextCommand = describePastedInputs(model), nextCommand(model)
	if len(r.Partitions) == 0 && len(r.Findings) > 0 && r.Findings[0].Log != "" && r.Findings[0].Severity == finding.Error {
		r.NextCommand = nil // the log has named the fault, and the groups' offsets would add nothing
	}
	if len(r.Findings) > 0 && r.Findings[0].IsLikely {
		r.NextCommand = &r.Findings[0].ConfirmCommands[0]
	}
	e.addRecordsOfFlows(r, topics)
	describeReplication(r)
	r.Summary.IncompleteGroupLists = incompleteGroupLists(model)
	summarizeOutcomes(r, model.MaxDuplicates())
	nameExclusions(r, excludedTopics, excludedGroups)
	namePossibleLoss(model, r)
	nameFlowPurposes(model, r)
	nameLimitsOfProtection(model, r)
	nameUnintendedSettings(r)
	stop := e.earliestSuspicion()
	if stop != nil {
		r.SuspectedStop = &stop.SuspectedStop
	}
	summarizeVerdict(model, r)
	qualifyUnconfirmedResume(r)
	if s := r.Summary; s.Verdict == finding.VerdictUnknown && !s.IsOnlyPending && s.Errors+s.Warnings == 0 || isLeftOpenByFindings(r, question) {
		r.OpenQuestion = question
	}
	if stop != nil {
		addQuestionOfStop(r, stop.question)
	}
	markIdleFlows(r)
	r.Summary.NotRead = append(unreadOptionalFacts(model), describeFittingGaps(model, r)...)
	return r
}

// comesFromTarget reports whether a flow leaves a topic out because its records travel the other way.
func comesFromTarget(row flow.GroupPartition) bool {
	return !residence.JudgesOffsets(row.Flow) || activity.IsReplicatedBack(row.Flow, row.Topic) == tristate.Yes
}

const notCompared = "records were not compared"

// baseRow builds a PartitionResult from the snapshot, ignoring findings. To save memory, many results share one map as their Unknown field,
// so clone that field before modifying it.
func baseRow(f *flow.Flow, partition flow.GroupPartition, a outcome.Assessment, usual map[string]string) finding.PartitionResult {
	row := finding.PartitionResult{
		Flow:        f.Name(),
		Group:       partition.Group,
		Topic:       partition.Topic,
		TargetTopic: partition.TargetTopicName,
		TargetGroup: partition.Group,
		Partition:   partition.Part,
		Disposition: a.Disposition,
		Status:      a.Status,
		Note:        a.Note,
	}
	unknown := map[string]string{}
	row.Committed.Source = reportFact(partition.SourceOffset(), "committed.source", unknown)
	row.Committed.Target = reportFact(partition.TargetOffset(), "committed.target", unknown)
	c := partition.Checkpoint()
	if cv, st := c.Get(); st == snapshot.Known {
		row.Checkpoint = snapshot.KnownFact(finding.OffsetPair{Upstream: cv.Upstream, Downstream: cv.Downstream})
	} else {
		row.Checkpoint = reportFact(convertMissingFact[finding.OffsetPair](c), "checkpoint", unknown)
	}
	if sourceOffset, st := partition.SourceOffset().Get(); st == snapshot.Known && sourceOffset >= 0 {
		fillTranslation(partition, sourceOffset, &row, unknown)
	}
	if g, st := partition.TargetGroup().Get(); st == snapshot.Known {
		row.TargetState = string(g.State.ValueOr(""))
	}
	if a.Status == outcome.StatusUnknown && a.UnknownKey != "" {
		unknown[a.UnknownKey] = a.UnknownReason.String()
	}
	row.Unknown = usual
	if len(unknown) > 0 {
		row.Unknown = maps.Clone(usual)
		maps.Copy(row.Unknown, unknown)
	}
	return row
}

func fillTranslation(partition flow.GroupPartition, sourceOffset int64, row *finding.PartitionResult, unknown map[string]string) {
	t, st, reason := partition.SimulateTranslation(sourceOffset)
	switch {
	case st == snapshot.Unknown:
		unknown["sync"], unknown["mm2Expected"] = reason.String(), reason.String()
	case st == snapshot.Absent:
		row.Sync, row.MM2Expected = snapshot.AbsentFact[finding.OffsetSyncRecord](), snapshot.AbsentFact[int64]()
	case !t.Known:
		unknown["mm2Expected"] = t.Why
	case t.Untranslatable:
		row.MM2Expected = snapshot.AbsentFact[int64]()
	default:
		row.MM2Expected, row.Basis = snapshot.KnownFact(t.TargetOffset), "mm2"
		row.Sync = snapshot.KnownFact(finding.OffsetSyncRecord{Upstream: t.Sync.Upstream, Downstream: t.Sync.Downstream, Offset: t.Sync.Offset})
	}
}

// reportFact returns f unchanged, unless it is unknown. Then it stores the reason in unknown[name] and returns the zero Fact, which the
// JSON report omits.
func reportFact[T any](f snapshot.Fact[T], name string, unknown map[string]string) snapshot.Fact[T] {
	if f.Unknown() {
		unknown[name] = f.Reason().String()
		return snapshot.Fact[T]{}
	}
	return f
}

// convertMissingFact converts an absent or unknown Fact to one of another type, keeping its state and reason.
func convertMissingFact[T, F any](f snapshot.Fact[F]) snapshot.Fact[T] {
	if f.Absent() {
		return snapshot.AbsentFact[T]()
	}
	return snapshot.UnknownFact[T](f.Reason())
}

// notCheckedCodeByStage gives the finding code to list under "not checked" when a group partition's status is unknown at a stage.
var notCheckedCodeByStage = map[finding.Stage]finding.Code{
	finding.StageReplication: codes.TopicNotReplicated,
	finding.StageOffsetSyncs: codes.NoSyncForPartition,
	finding.StageCheckpoints: codes.GroupWithoutCheckpoint,
	finding.StageCommit:      codes.TargetBehindCheckpoint,
	finding.StageAccuracy:    codes.NegativeLag,
}

func (e *engine) recordUnknownRow(f *flow.Flow, row flow.GroupPartition, a outcome.Assessment) {
	s := finding.Subject{Group: row.Group, Topic: row.Topic}
	n := finding.NotChecked{
		Check:   notCheckedCodeByStage[max(a.Stage, 0)].String(),
		Flow:    f.Name(),
		Subject: &s,
		Count:   1,
		Why:     a.UnknownReason.String(),
		Needs:   neededToDecideText(f, a),
		// The overview says that MirrorMaker 2 may be stopped, or that its worker was not asked.
		IsDetail: a.UnknownKey == outcome.FactRunning || f.LacksConnectURL() && !a.UnknownReason.IsRequestFailure(),
	}
	if o := e.countNotChecked(n); o.Subject == nil {
		o.Subject, o.Needs = n.Subject, n.Needs
	}
}

// neededToDecideText returns what the user must supply or check so that the unknown status of a group partition can be
// determined, or "".
func neededToDecideText(f *flow.Flow, a outcome.Assessment) string {
	switch {
	case a.UnknownReason != nil && a.UnknownReason.Code == snapshot.ReasonDenied:
		return "the ACL named in MM2D-003"
	case a.UnknownKey == outcome.FactRunning:
		return "checking MirrorMaker 2's process and its log (MM2D-112)"
	case a.UnknownReason != nil && a.UnknownReason.Code == snapshot.ReasonNeedsSecondSnapshot:
		return "two snapshots: --observe " + (time.Duration(f.CheckpointDeadlineMs()+f.GroupSyncDeadlineMs()) * time.Millisecond).String()
	case a.UnknownKey == "filters" || a.UnknownKey == "settings":
		return "the configuration: mm2doctor diagnose mm2.properties"
	case a.UnknownKey == "mm2Expected":
		return "--mm2-version"
	case a.UnknownKey == "checkpoint":
		return repair.ShowAssignedGroupsCommand(f).Command
	}
	return ""
}

func flowInfo(f *flow.Flow) finding.FlowInfo {
	ci := func(c *flow.Cluster) finding.ClusterInfo {
		return finding.ClusterInfo{
			Alias:     c.Alias,
			ClusterID: reportFact(c.ID, "", map[string]string{}),
			Bootstrap: append([]string{}, c.Bootstrap...),
			Version:   c.Version.ValueOr(""),
		}
	}
	out := finding.FlowInfo{
		Name:   f.Name(),
		Source: ci(f.Src),
		Target: ci(f.Dst),
		Mode:   f.Mode,
		File:   f.File,
		MM2:    releaseInfo(f.PossibleReleases()),
	}
	p := activity.StatusOf(f).Process
	out.Running = [...]string{
		activity.LivenessUnknown: "untold",
		activity.LivenessRunning: "yes",
		activity.LivenessSuspect: "unknown",
		activity.LivenessLeft:    "no",
		activity.LivenessDown:    "no",
	}[p]
	if activity.ConnectorDownReason(f, flow.SourceConnectorClass) != "" {
		out.Running = "no"
	}
	purpose := residence.PurposeOf(f)
	out.Purpose, out.MayBeLeft = finding.PurposeInfo{Kind: purpose.Kind.String(), Basis: purpose.Basis.String()}, purpose.MayBeLeft()
	if !residence.DepartureOf(f).IsStopExpected() && out.Running != "no" && f.Src.IsListed() {
		out.SignOfStop = activity.StatusOf(f).SignOfStop()
	}
	last, _ := activity.LastActivity(f)
	out.LastActivity = last.Report(f)
	return out
}

func releaseInfo(g *flow.PossibleReleases) finding.MM2VersionInfo {
	out := finding.MM2VersionInfo{
		Claimed:          g.UserGivenVersion,
		Generations:      []string{},
		Basis:            g.Basis,
		Evidence:         g.Evidence,
		BasisHasEvidence: g.BasisHasEvidence,
	}
	for _, x := range g.TranslationGenerations.All() {
		out.Generations = append(out.Generations, x.String())
	}
	for _, x := range g.SyncEmissionRules.All() {
		out.Emissions = append(out.Emissions, x.String())
	}
	if g.RecordEvidence.LagMax >= 0 {
		out.OffsetLagMax = new(g.RecordEvidence.LagMax) // a copy, or the report would keep the model and both snapshots in memory
	}
	if v := g.Version; !v.IsZero() {
		s := v.String()
		out.Range = [2]*string{&s, &s}
		return out
	}
	if v := g.Range.From; !v.IsZero() {
		s := v.String()
		out.Range[0] = &s
	}
	if v := g.Range.To; !v.IsZero() {
		out.Range[1] = firstReleaseAfter(v)
	}
	return out
}

func firstReleaseAfter(last mm2.Version) *string {
	for _, v := range mm2.Releases() {
		if v.Compare(last) > 0 {
			s := v.String()
			return &s
		}
	}
	return nil
}

func sortRows(rows []finding.PartitionResult) {
	rank := func(r *finding.PartitionResult) int {
		switch {
		case r.Disposition == finding.DispositionFaulty:
			return 0
		case r.Disposition == finding.DispositionUnknown:
			return 1
		case r.Status == outcome.StatusPending:
			return 2
		case r.Status != outcome.StatusOK:
			return 3
		case r.Disposition == finding.DispositionIntended:
			return 5
		}
		return 4
	}
	sort.Slice(rows, func(i, j int) bool { // not slices.SortFunc, which would copy two large structs for each comparison
		a, b := &rows[i], &rows[j]
		if rank(a) != rank(b) {
			return rank(a) < rank(b)
		}
		return cmp.Or(strings.Compare(a.Flow, b.Flow), strings.Compare(a.Group, b.Group),
			strings.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition)) < 0
	})
}
