package causes

import (
	"cmp"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Row pairs a group partition in the snapshot with its result in the report.
type Row struct {
	Result    *finding.PartitionResult
	Partition flow.GroupPartition
	Stage     finding.Stage // the first stage that is not ok
	IsLate    bool          // as in outcome.Assessment
	IsBlocked bool          // its cause is an error that holds up the later links
}

// buildRows writes the result of each group partition of a flow to the first len(f.GroupPartitions) elements of into.
func (e *Explainer) buildRows(f *flow.Flow, into []finding.PartitionResult) []Row {
	findings := e.findingsOfFlow(f)
	rows := make([]Row, len(f.GroupPartitions))
	causes := make([]*candidate, len(rows))
	unknown := map[int]outcome.Assessment{} // by index into rows
	usual := map[string]string{"exact": notCompared}
	for i, partition := range f.GroupPartitions {
		decision := outcome.Decide(partition)
		a, row := decision.Assessment, &into[i]
		*row = baseRow(f, partition, a, usual)
		causes[i] = e.causeOf(partition, a, findings)
		if causes[i] != nil {
			attachCause(row, a, causes[i])
		} else if a.Status == finding.PartitionBlocked {
			a.UnknownReason = e.setStatusWithoutCause(row, partition, a)
		}
		setOutcome(row, decision.Worsen(objectionTo(row, a, causes[i])))
		if duplicates := row.Resume.Duplicates; duplicates != nil && !duplicates.IsZeroCount() {
			row.DuplicateParts = outcome.SplitDuplicates(partition)
		}
		if row.Status.State == finding.PartitionUnknown {
			unknown[i] = a
		}
		if lacksTheSame := i > 0 && len(row.Unknown) > len(usual) && maps.Equal(row.Unknown, into[i-1].Unknown); lacksTheSame {
			row.Unknown = into[i-1].Unknown
		}
		rows[i] = Row{Result: row, Partition: partition, Stage: a.Stage, IsLate: a.Link.IsOverdue()}
	}
	// A bad outcome can raise the severity of a finding that several rows share. All outcomes are final before that,
	// so that none depends on the order of the rows.
	for i, row := range rows {
		if c := e.reportUnexplainedOutcome(row.Partition, row.Result, causes[i]); c != nil && c.acceptReason != "" {
			accept(row.Result, outcome.Assessment{}, c.finding.Code, c.acceptReason)
			setOutcome(row.Result, outcome.Decide(row.Partition))
		} else if c != nil {
			row.Result.Status, row.Result.Disposition = finding.PartitionStatus{Code: c.finding.Code}, finding.DispositionFaulty
		} else if a, isUnknown := unknown[i]; isUnknown {
			e.recordUnknownRow(f, row.Partition, a)
		}
		if c := causes[i]; c != nil && row.Result.Disposition == finding.DispositionFaulty {
			rows[i].IsBlocked = c.finding.Severity == finding.Error && c.finding.Slug != slugs.FailbackReinjects // a loop holds up nothing
		}
	}
	return rows
}

// flowFindings holds the findings of one flow by subject.
type flowFindings struct {
	own  map[check.Key][]*candidate // on a group partition
	wide map[check.Key][]int        // on the flow, a group or a topic, as indexes into Explainer.candidates
	loop *candidate                 // on the flow or on its opposite flow; may be nil

	ignoredSync *candidate // see Explainer.ignoredOffsetSync
}

func (e *Explainer) findingsOfFlow(f *flow.Flow) flowFindings {
	own, wide := map[check.Key][]*candidate{}, map[check.Key][]int{}
	for n, x := range e.candidates {
		if x.finding.Flow != f.Name() || x.finding.IsLikely || x.finding.Kind == check.KindGap || x.finding.Kind == finding.KindQuestion { // these decide no outcome
			continue
		}
		if x.check.Granularity == finding.PerGroupPartition {
			k := check.KeyOfRow(x.subject.Row)
			own[k] = append(own[k], x)
		} else {
			wide[check.KeyOf(x.finding.Flow, x.finding.Subject)] = append(wide[check.KeyOf(x.finding.Flow, x.finding.Subject)], n)
		}
	}
	return flowFindings{own: own, wide: wide, loop: e.loopFinding(f), ignoredSync: e.ignoredOffsetSync(f)}
}

func (e *Explainer) loopFinding(f *flow.Flow) *candidate {
	for _, c := range e.candidates {
		if c.finding.Slug != slugs.FailbackReinjects || c.acceptReason != "" {
			continue
		}
		if c.finding.Flow == f.Name() || c.finding.Flow == loops.OppositeName(f) {
			return c
		}
	}
	return nil
}

// causeOf returns the finding that explains the state of a group partition, or nil.
func (e *Explainer) causeOf(row flow.GroupPartition, a outcome.Assessment, findings flowFindings) *candidate {
	if findings.loop != nil && loops.Of(row.Flow).RunsIn(row.Topic) {
		return findings.loop
	}
	key := check.KeyOfRow(row)
	cause := ownCause(row, a, findings.own[key])
	if cause == nil && (a.Status != finding.PartitionOK || outcome.AreRecordsFailing(row)) {
		cause = e.breakageOnPath(row, a, check.Covering(findings.wide, key))
	}
	if cause == nil && findings.ignoredSync != nil && a.Status == finding.PartitionOK && !row.TargetOffset().Known() {
		return findings.ignoredSync // an expired commit needs no translation, but that is no sign of a working standby
	}
	if a.Disposition != finding.DispositionIntended && (cause == nil || cause.finding.Severity < finding.Error) {
		return cmp.Or(e.missingStreamsState(findings.wide[check.Key{Flow: row.Flow.Name(), Group: row.Group, Part: -1}]), cause)
	}
	return cause
}

// ownCause returns the gravest root cause of the findings on one group partition, or nil.
func ownCause(row flow.GroupPartition, a outcome.Assessment, own []*candidate) (cause *candidate) {
	for _, c := range own {
		root := c.rootCause()
		isOfOtherRows := c.finding.Severity == finding.Info && !concernsRow(root.finding, row)
		if !isOnlyFigure(c.finding) && !leavesCheckpointOpen(c, a) && !isOfOtherRows && root.finding.Kind != check.KindMayBePending {
			cause = graverCause(cause, root)
		}
	}
	return cause
}

// breakageOnPath returns the gravest root cause of the wider findings that break a link for which the partition waits, or nil.
// around has indexes into Explainer.candidates.
func (e *Explainer) breakageOnPath(row flow.GroupPartition, a outcome.Assessment, around []int) (cause *candidate) {
	lastAwaited := max(a.Stage, finding.StageCheckpoints)
	if a.Status == finding.PartitionOK { // its offset is up to date, so it waits only for records
		lastAwaited = finding.StageReplication
	}
	isOpen := a.Status != finding.PartitionOK && a.Status != finding.PartitionPending
	slices.Sort(around) // on a tie, the earliest finding wins
	for _, n := range around {
		c := e.candidates[n]
		b, breaksLink := breakageOf[c.finding.Code]
		isAwaited := breaksLink && c.finding.Stage != finding.StageNone && b.link <= lastAwaited
		isHarmless := c.finding.Kind == check.KindHarmless || !isOpen && c.finding.Severity < finding.Warning
		if isAwaited && !isHarmless && concernsRow(c.finding, row) {
			cause = graverCause(cause, c.rootCause())
		}
	}
	return cause
}

// graverCause prefers the more severe, and then that of the earlier link. a may be nil.
func graverCause(a, b *candidate) *candidate {
	if isRiskToRecords(b.finding) {
		return a
	}
	if a == nil || cmp.Or(cmp.Compare(b.finding.Severity, a.finding.Severity), cmp.Compare(a.finding.Stage, b.finding.Stage)) > 0 {
		return b
	}
	return a
}

// leavesCheckpointOpen reports whether a finding is ignored offset sync, and the partition has no current checkpoint either. Whoever
// fails over without offset sync relies on that.
func leavesCheckpointOpen(c *candidate, a outcome.Assessment) bool {
	lacksCheckpoint := a.Status != finding.PartitionOK && a.Stage < finding.StageCommit
	return lacksCheckpoint && c.finding.Code == codes.GroupOffsetSyncDisabled && c.acceptReason != ""
}

// isOnlyFigure reports whether a finding counts the duplicates that are normal. It explains no partition's state.
func isOnlyFigure(f *finding.Finding) bool {
	return f.Code == codes.TooManyDuplicates && f.Severity == finding.Info
}

// isRiskToRecords reports whether a finding only warns that replicated records or Kafka Streams state may be wrong.
// Such a finding never explains a wrong or missing offset.
func isRiskToRecords(f *finding.Finding) bool {
	risks := []finding.Code{codes.AbortedRecordsReplicated, codes.StreamsStateMissing, codes.SameCluster, codes.RecordsDropped}
	return f.Severity == finding.Warning && slices.Contains(risks, f.Code)
}

// missingStreamsState returns the error that a Kafka Streams application lacks its changelogs, among the findings on a group.
func (e *Explainer) missingStreamsState(onGroup []int) *candidate {
	for _, n := range onGroup {
		if c := e.candidates[n]; c.finding.Code == codes.StreamsStateMissing && c.finding.Severity == finding.Error && c.acceptReason == "" {
			return c
		}
	}
	return nil
}

const acceptedPrefix = "accepted: "

// accept takes a row out of the verdict, for the reason that the operator has given.
func accept(row *finding.PartitionResult, a outcome.Assessment, code finding.Code, reason string) {
	row.Status, row.Disposition = finding.PartitionStatus{Code: code}, finding.DispositionIntended
	row.Note, row.Accepted = acceptedPrefix+reason, true
	delete(row.Unknown, a.UnknownKey)
}

// attachCause makes a finding's code the status of a row.
func attachCause(row *finding.PartitionResult, a outcome.Assessment, cause *candidate) {
	switch {
	case cause.acceptReason != "":
		accept(row, a, cause.finding.Code, cause.acceptReason)
	case cause.finding.Severity >= finding.Warning:
		row.Status, row.Disposition = finding.PartitionStatus{Code: cause.finding.Code}, finding.DispositionFaulty
		if a.UnknownReason != nil && a.UnknownReason.Code == snapshot.ReasonNeedsSecondSnapshot {
			delete(row.Unknown, a.UnknownKey) // the finding replaces the remark that a second snapshot is needed
			row.Note = ""
		}
	case a.Status != finding.PartitionUnknown: // an info finding leaves the status unknown
		row.Status = finding.PartitionStatus{Code: cause.finding.Code}
	}
}

// setStatusWithoutCause sets the status of a blocked row that no finding explains. If that status is unknown, it returns why.
func (e *Explainer) setStatusWithoutCause(row *finding.PartitionResult, partition flow.GroupPartition, a outcome.Assessment) *snapshot.UnknownReason {
	reason := e.startupUnknownReason(partition, a)
	if reason == nil && a.MayBeStarting() { // no check found a fault, so assume that the flow has just started
		row.Status, row.Disposition = finding.PartitionStatus{State: finding.PartitionPending}, finding.DispositionExpected
		return nil
	}
	row.Status, row.Disposition = finding.PartitionStatus{State: finding.PartitionUnknown}, finding.DispositionUnknown
	return cmp.Or(reason, snapshot.Undetermined(a.Note+", and no cause was found"))
}

// startupChecks detect a missing offset sync, target topic or partition. Only they can tell such a fault from a flow that just started.
var startupChecks = []finding.Code{codes.NoSyncForPartition, codes.TopicNotReplicated, codes.PartitionCountDiffers}

// startupUnknownReason returns why it is unknown whether a flow is broken or has only just started. It returns nil if that is known.
func (e *Explainer) startupUnknownReason(row flow.GroupPartition, a outcome.Assessment) *snapshot.UnknownReason {
	if !a.MayBeStarting() {
		return nil
	}
	if reason := outcome.StartupUnknownReason(row.Flow); reason != nil {
		return reason
	}
	if a.Stage == finding.StageReplication {
		return cmp.Or(e.skippedAt[codes.TopicNotReplicated].Of(row), e.skippedAt[codes.PartitionCountDiffers].Of(row))
	}
	return e.skippedAt[codes.NoSyncForPartition].Of(row)
}

// objectionTo returns what the checks hold against the outcome of a row. cause may be nil.
func objectionTo(row *finding.PartitionResult, a outcome.Assessment, cause *candidate) outcome.Objection {
	switch {
	case cause == nil && a.Status == finding.PartitionBlocked && row.Status.State == finding.PartitionUnknown:
		return outcome.NotChecked
	case cause == nil:
		return outcome.NoObjection
	case cause.finding.Severity == finding.Info:
		return outcome.Info
	case cause.finding.Severity == finding.Warning:
		return outcome.Warning
	case cause.finding.Code == codes.StreamsStateMissing:
		return outcome.NoStreamsState
	case cause.finding.Stage == finding.StageCommit:
		return outcome.FaultOfCommit
	}
	return outcome.Fault
}

// setOutcome writes a decision to a row, unless the user has taken the row out of the verdict by accepting its cause.
func setOutcome(row *finding.PartitionResult, decision outcome.Decision) {
	row.Outcome, row.Resume = decision.Outcome, decision.Resume
	row.LacksNewRecords = decision.LacksNewRecords()
	if row.Disposition != finding.DispositionFaulty && !row.Accepted {
		row.Holdup = decision.Holdup()
	}
	if row.Accepted {
		row.Outcome, row.Resume = finding.OutcomeExcluded, &finding.ResumePoint{Why: row.Note}
	}
	row.Duplicates = exactValue(row.Resume.Duplicates)
	row.SkippedRecords = exactValue(row.Resume.Skipped)
	row.Unreplicated = exactValue(row.Resume.Unreplicated)
}

func exactValue(s *finding.CountRange) snapshot.Fact[int64] {
	if !s.IsExact() {
		return snapshot.Fact[int64]{}
	}
	return snapshot.KnownFact(s.Min)
}
