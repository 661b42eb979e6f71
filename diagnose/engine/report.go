package engine

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func buildReport(model *flow.Model, e *engine, o Options) *finding.Report {
	r := &finding.Report{
		SchemaVersion: 1,
		Tool:          o.Tool,
		Command:       o.Command,
		Collected:     finding.CollectionPeriod{From: flow.FormatTimestamp(model.Snap.StartedAt), To: flow.FormatTimestamp(model.Snap.TakenAt)},
		Flows:         []finding.FlowInfo{},
		Stages:        []finding.StageStatus{},
		NotChecked:    []finding.NotChecked{},
	}
	groups, rowCount := 0, 0
	for _, f := range model.Flows {
		rowCount += len(f.GroupPartitions)
	}
	r.Partitions = make([]finding.PartitionResult, rowCount)
	free := r.Partitions
	all := make([][]assessedPartition, len(model.Flows))
	for i, f := range model.Flows {
		all[i], free = buildRows(f, e, free), free[len(f.GroupPartitions):]
		e.raiseSuspects(f, all[i])
	}
	r.Findings = e.findings()
	var excludedTopics, excludedGroups []string
	for i, f := range model.Flows {
		r.Flows = append(r.Flows, flowInfo(f))
		r.SkippedGroups = append(r.SkippedGroups, f.SkippedGroups...)
		excludedGroups = append(excludedGroups, f.ExcludedConsumers()...)
		rows := all[i]
		if r.Workaround == nil {
			r.Workaround = translateWorkaround(rows)
		}
		r.Summary.NeedsRecords = r.Summary.NeedsRecords || slices.ContainsFunc(rows, needsRecordComparison)
		e.addComparedOffsets(rows)
		e.addAssumedDuplicates(rows)
		r.Stages = append(r.Stages, stageStatuses(f, r, rows)...)
		r.Trees = append(r.Trees, buildDecisionTree(f, rows))
		for n := range rows {
			if beginsGroup := n == 0 || rows[n].result.Group != rows[n-1].result.Group; beginsGroup {
				groups++
			}
			if row := rows[n].partition; row.Part >= 0 && row.IsTopicExcludedOnPurpose() {
				excludedTopics = append(excludedTopics, row.Topic)
			}
		}
	}
	sortRows(r.Partitions)
	r.NotChecked = append(r.NotChecked, e.notChecked...)
	r.NotChecked = append(r.NotChecked, unreadCommits(model)...)
	r.Groups = withDepartedGroups(model, withoutFailoversToLostSource(model, groupOutcomes(r.Partitions)))
	addFixedReleases(model, r.Findings)
	moveWorstLossFirst(r)
	r.PastedInputs, r.NextCommand = describePastedInputs(model), nextCommand(model)
	if len(r.Partitions) == 0 && len(r.Findings) > 0 && r.Findings[0].Log != "" && r.Findings[0].Severity == finding.Error {
		r.NextCommand = nil // the log has named the fault, and the groups' offsets would add nothing
	}
	summarizeOutcomes(r, model.MaxDuplicates())
	nameExclusions(r, excludedTopics, excludedGroups)
	nameFlowRoles(model, &r.Summary)
	summarizeVerdict(model, r, groups)
	r.Summary.NotRead = unreadOptionalFacts(model)
	return r
}

// moveWorstLossFirst moves the finding that explains the worst failover outcome, such as skipped records, to the front
// of the report. It does so only if the first finding has the same severity and explains no such outcome itself.
// Findings about replication, a connector or mm2doctor's own connection stay first, because the other fixes depend on
// them.
func moveWorstLossFirst(r *finding.Report) {
	if len(r.Findings) < 2 || r.Findings[0].Stage <= finding.StageReplication || r.Findings[0].Subject.Connector != "" {
		return
	}
	loss := map[[2]string]int{} // by flow and code
	for i := range r.Partitions {
		if row := &r.Partitions[i]; outcomeRank[row.Outcome] >= outcomeRank[finding.OutcomeNoOffset] {
			key := [2]string{row.Flow, row.Status}
			loss[key] = max(loss[key], outcomeRank[row.Outcome])
		}
	}
	lossOf := func(i int) int { return loss[[2]string{r.Findings[i].Flow, r.Findings[i].CodeText}] }
	if lossOf(0) > 0 {
		return
	}
	worst := 0
	for i := range r.Findings {
		if r.Findings[i].Severity == r.Findings[0].Severity && lossOf(i) > lossOf(worst) {
			worst = i
		}
	}
	lead := r.Findings[worst]
	copy(r.Findings[1:], r.Findings[:worst])
	r.Findings[0] = lead
}

// buildRows assesses each group partition of a flow, and writes the results to the first len(f.GroupPartitions) elements of into.
func buildRows(f *flow.Flow, e *engine, into []finding.PartitionResult) []assessedPartition {
	own := map[subjectKey][]*candidate{}
	wide := map[subjectKey][]int{} // findings on a flow, group or topic, as indexes into e.candidates
	for n, x := range e.candidates {
		if x.finding.Flow != f.Name() {
			continue
		}
		if x.check.Granularity == finding.PerGroupPartition {
			k := subjectKey{f.Name(), x.subject.Row.Group, x.subject.Row.Topic, x.subject.Row.Part}
			own[k] = append(own[k], x)
		} else {
			wide[subjectKeyOf(x.finding)] = append(wide[subjectKeyOf(x.finding)], n)
		}
	}
	out := make([]assessedPartition, 0, len(f.GroupPartitions))
	usual := map[string]string{"exact": notCompared}
	for i, partition := range f.GroupPartitions {
		a := assess(partition)
		row := &into[i]
		*row = baseRow(f, partition, a, usual)
		top := e.statusFinding(partition, a, own[subjectKey{f.Name(), partition.Group, partition.Topic, partition.Part}], wide)
		if a.disposition != finding.DispositionIntended && (top == nil || top.finding.Severity < finding.Error) {
			top = cmp.Or(e.missingStreamsState(wide[subjectKey{f.Name(), partition.Group, "", -1}]), top)
		}
		if top != nil && top.acceptReason != "" {
			row.Status, row.Disposition, row.Note = top.finding.CodeText, finding.DispositionIntended, acceptedPrefix+top.acceptReason
			row.Accepted = true
			delete(row.Unknown, a.unknownKey)
		} else if top != nil && (a.status != statusUnknown || top.finding.Severity >= finding.Warning) { // an info finding leaves the status unknown
			row.Status = top.finding.CodeText
			if a.status == statusUnknown && a.unknownReason != nil && a.unknownReason.Code == "one-look" {
				delete(row.Unknown, a.unknownKey) // the finding replaces the remark that a second snapshot is needed
				row.Note = ""
			}
			if top.finding.Severity >= finding.Warning {
				row.Disposition = finding.DispositionFaulty
			} else if row.Disposition == finding.DispositionUnknown {
				row.Disposition = finding.DispositionExpected
			}
		} else if a.status == statusBlocked {
			row.Status = statusUnknown
			row.Disposition = finding.DispositionUnknown
			a.unknownReason = &snapshot.UnknownReason{Code: "undetermined", Why: a.note + ", and no cause was found"}
			if reason := startupUnknownReason(f, e, partition, a.stage); reason != nil {
				a.unknownReason = reason
			} else if a.stage == finding.StageOffsetSyncs || a.stage == finding.StageReplication {
				row.Status, row.Disposition = statusPending, finding.DispositionExpected // no check found a fault, so assume that the flow has just started
			}
		}
		row.Outcome, row.Resume = outcomeOf(partition, row.Status, cmp.Or(row.Note, a.note), top, e.model.MaxDuplicates())
		if c := e.reportUnexplainedOutcome(partition, row, top); c != nil {
			row.Status, row.Disposition = c.finding.CodeText, finding.DispositionFaulty
		}
		row.Duplicates, row.SkippedRecords, row.Unreplicated = exactValue(row.Resume.Duplicates), exactValue(row.Resume.Skipped), exactValue(row.Resume.Unreplicated)
		if row.Status == statusUnknown {
			e.recordUnknownRow(f, partition, a)
		}
		if lacksTheSame := i > 0 && len(row.Unknown) > len(usual) && maps.Equal(row.Unknown, into[i-1].Unknown); lacksTheSame {
			row.Unknown = into[i-1].Unknown
		}
		out = append(out, assessedPartition{result: row, partition: partition, stage: a.stage})
	}
	return out
}

// startupUnknownReason returns why it is unknown whether a flow is broken or has only just started. It returns nil if that is known.
func startupUnknownReason(f *flow.Flow, e *engine, row flow.GroupPartition, l finding.Stage) *snapshot.UnknownReason {
	switch {
	case l != finding.StageOffsetSyncs && l != finding.StageReplication:
		return nil
	case f.MM2DownReason() != nil:
		return f.MM2DownReason()
	case f.Settings().UnknownReason != nil:
		return f.Settings().UnknownReason // MirrorMaker 2's deadlines depend on its settings
	case l == finding.StageReplication:
		return cmp.Or(e.skipReason(codes.TopicNotReplicated, row), e.skipReason(codes.PartitionCountDiffers, row))
	}
	return e.skipReason(codes.NoSyncForPartition, row)
}

// statusFinding picks the finding whose code becomes a group partition's status: the most severe root cause of the partition's findings. If
// the partition has none, it picks a finding on the group, topic or flow that explains why the partition is not ok.
func (e *engine) statusFinding(row flow.GroupPartition, a assessment, own []*candidate, wide map[subjectKey][]int) *candidate {
	var best *candidate
	better := func(t *candidate) bool {
		if isRiskToRecords(t.finding) {
			return false
		}
		return best == nil || t.finding.Severity > best.finding.Severity || t.finding.Severity == best.finding.Severity && t.finding.Stage < best.finding.Stage
	}
	for _, x := range own {
		if t := x.rootCause(); t.finding.Kind != check.KindMayBePending && better(t) {
			best = t
		}
	}
	if best != nil || a.status != statusBlocked && a.status != statusPending && a.status != statusUnknown {
		return best
	}
	around := covering(wide, subjectKey{row.Flow.Name(), row.Group, row.Topic, row.Part})
	slices.Sort(around) // on a tie, the earliest finding wins
	for _, n := range around {
		x := e.candidates[n]
		t := x.rootCause()
		if x.finding.Kind == check.KindHarmless {
			continue
		}
		if x.finding.Stage == finding.StageNone || x.finding.Stage > max(a.stage, finding.StageCheckpoints) || a.status == statusPending && x.finding.Severity < finding.Warning {
			continue
		}
		if better(t) {
			best = t
		}
	}
	return best
}

const notCompared = "records were not compared"

// baseRow builds a PartitionResult from the snapshot, ignoring findings. To save memory, many results share one map as their Unknown field,
// so clone that field before modifying it.
func baseRow(f *flow.Flow, partition flow.GroupPartition, a assessment, usual map[string]string) finding.PartitionResult {
	row := finding.PartitionResult{
		Flow:        f.Name(),
		Group:       partition.Group,
		Topic:       partition.Topic,
		TargetTopic: partition.TargetTopicName,
		TargetGroup: partition.Group,
		Partition:   partition.Part,
		Disposition: a.disposition,
		Status:      a.status,
		Note:        a.note,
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
	if a.status == statusUnknown && a.unknownKey != "" {
		unknown[a.unknownKey] = a.unknownReason.String()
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

func (e *engine) recordUnknownRow(f *flow.Flow, row flow.GroupPartition, a assessment) {
	s := finding.Subject{Group: row.Group, Topic: row.Topic}
	n := finding.NotChecked{
		Check:   notCheckedCodeByStage[max(a.stage, 0)].String(),
		Flow:    f.Name(),
		Subject: &s,
		Count:   1,
		Why:     a.unknownReason.String(),
		Needs:   neededToDecideText(f, a),
	}
	if o := e.countNotChecked(n); o.Subject == nil {
		o.Subject, o.Needs = n.Subject, n.Needs
	}
}

// neededToDecideText returns what the user must supply or check so that the unknown status of a group partition can be
// determined, or "".
func neededToDecideText(f *flow.Flow, a assessment) string {
	switch {
	case a.unknownReason != nil && a.unknownReason.Code == "denied":
		return "the ACL named in MM2D-003"
	case a.unknownKey == factRunning:
		return "checking MirrorMaker 2's process and its log (MM2D-112)"
	case a.unknownReason != nil && a.unknownReason.Code == "one-look":
		return "two snapshots: --observe " + (time.Duration(f.CheckpointDeadlineMs()+f.GroupSyncDeadlineMs()) * time.Millisecond).String()
	case a.unknownKey == "filters" || a.unknownKey == "settings":
		return "the configuration: mm2doctor diagnose mm2.properties"
	case a.unknownKey == "mm2Expected":
		return "--mm2-version"
	case a.unknownKey == "checkpoint":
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
	p, _ := f.Liveness()
	out.Running = [...]string{
		flow.LivenessUnknown: "untold",
		flow.LivenessRunning: "yes",
		flow.LivenessSuspect: "unknown",
		flow.LivenessDown:    "no",
	}[p]
	if f.ConnectorDownReason(flow.SourceConnectorClass) != "" {
		out.Running = "no"
	}
	if s, ok := f.LastActivity(); ok {
		out.LastActivity = &finding.MM2Activity{
			What:       s.What,
			At:         flow.FormatTimestamp(s.At),
			AgeSeconds: max(0, f.Model.SnapshotEndMs-s.At) / 1000,
		}
	}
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
		case r.Status == statusPending:
			return 2
		case r.Status != statusOK:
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

// summarizeVerdict counts the report's findings, and sets its verdict and first broken stage.
func summarizeVerdict(model *flow.Model, r *finding.Report, groups int) {
	s := &r.Summary
	s.FirstBrokenStage, s.Groups, s.Partitions, s.NotChecked = finding.StageNone, groups, len(r.Partitions), len(r.NotChecked)
	first := finding.Stage(99)
	own := false
	faults, warns := 0, 0
	for _, f := range r.Findings {
		switch f.Severity {
		case finding.Error:
			s.Errors++
		case finding.Warning:
			s.Warnings++
		default:
			s.Infos++
		}
		if f.IsInconclusive() {
			own = true
			continue
		}
		if f.Severity == finding.Error {
			faults++
			if f.Stage >= 0 {
				first = min(first, f.Stage)
			}
		} else if f.Severity == finding.Warning {
			warns++
		}
	}
	unsure := own || r.PastedInputs.IsOffline() && r.PastedInputs.HasMissingData()
	for _, l := range r.Stages {
		unsure = unsure || l.Status == "unknown"
	}
	switch {
	case faults > 0:
		s.Verdict = finding.VerdictBroken
		if first < 99 {
			s.FirstBrokenStage = first
		}
	case warns > 0 || s.Outcome == finding.OutcomeDuplicates:
		s.Verdict = finding.VerdictDegraded
	case unsure || !isProvenHealthy(model, r):
		s.Verdict = finding.VerdictUnknown
	default:
		s.Verdict = finding.VerdictHealthy
	}
}
