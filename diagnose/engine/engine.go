package engine

import (
	"cmp"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// engine holds the state of one diagnosis: the findings so far, and the checks that could not run.
type engine struct {
	model            *flow.Model
	isWhole          bool // all checks run, and not only those that another command has asked for
	candidates       []*candidate
	index            candidateIndex // of the candidates, from when they were linked to their causes
	logFindings      []*candidate   // those of the candidates that report a logged error
	separateMistakes []*lintFinding // mistakes in the configuration that are findings of their own
	skips            []skippedCheck
	skippedAt        map[finding.Code]map[subjectKey]*snapshot.UnknownReason // why each of startupChecks was skipped; set by aggregateSkips
	notChecked       []finding.NotChecked
	notCheckedAt     map[[3]string]int // index into notChecked, by check, flow and reason

	stops         map[string]flowStop // by flow; set by buildRows
	withAllGroups func() *engine      // the same diagnosis without --group
}

// run runs all checks on one flow, topic, group or partition before moving to the next, so that cached data is reused. The findings are
// still stored in the order of the checks.
func (e *engine) run(checks []check.Check) {
	byGrain := map[finding.Granularity][]int{}
	for i := range checks {
		byGrain[checks[i].Granularity] = append(byGrain[checks[i].Granularity], i)
	}
	found, skips := make([][]*candidate, len(checks)), make([][]skip, len(checks))
	for _, grain := range slices.Sorted(maps.Keys(byGrain)) {
		byFlow := e.checksByFlow(checks, byGrain[grain])
		for _, s := range e.model.CheckSubjects(grain) {
			var known finding.FactKindSet // data that earlier checks found to be available, so it is not tested again
			var open *skippedSubject
			for _, i := range byFlow[s.Flow] {
				switch f, reason, skipped := e.runCheck(&checks[i], &s, &known); {
				case f != nil:
					found[i] = append(found[i], f)
				case skipped:
					if open == nil {
						open = &skippedSubject{CheckSubject: s}
					}
					skips[i] = append(skips[i], skip{open, reason})
				}
			}
		}
	}
	for i := range checks {
		for _, c := range found[i] {
			fillDefaults(c.finding, c.check, c.subject)
		}
		e.candidates = append(e.candidates, found[i]...)
		e.skipAll(&checks[i], skips[i])
	}
	e.applyLogMessages()
}

// checksByFlow keeps, for each flow, those indexes into checks that fit its release and its purpose. Under nil, it has all of them.
func (e *engine) checksByFlow(checks []check.Check, indexes []int) map[*flow.Flow][]int {
	byFlow := map[*flow.Flow][]int{nil: indexes}
	for _, f := range e.model.Flows {
		byFlow[f] = slices.DeleteFunc(slices.Clone(indexes), func(i int) bool {
			c := &checks[i]
			isOfOtherReleases := c.Generations != 0 && c.Generations&f.PossibleReleases().TranslationGenerations == 0
			return isOfOtherReleases || e.isWhole && isAgainstPurpose(c.Code, f)
		})
	}
	return byFlow
}

func (e *engine) runCheck(c *check.Check, s *flow.CheckSubject, known *finding.FactKindSet) (found *candidate, why *snapshot.UnknownReason, skipped bool) {
	isPointless := e.isWhole && (isPointlessForLeftover(c, s) || isTooEarlyForFollow(c, s))
	if isPointless || c.Applies != nil && !c.Applies(e.model, *s) {
		return nil, nil, false
	}
	if reason, unknown := firstUnknownFact(s, c.RequiredFacts&^*known); unknown {
		return nil, reason, true
	}
	*known |= c.RequiredFacts
	if reason := unmetRequirementReason(c, e.model, s); reason != nil {
		return nil, reason, true
	}
	if p := c.Detect(e.model, *s); p != nil {
		found = &candidate{problem: p, finding: p.Finding(), subject: *s, check: c}
	}
	return found, nil, false
}

// add stores a problem that the engine has found itself, such as one in MirrorMaker 2's log.
func (e *engine) add(c *check.Check, s flow.CheckSubject, p check.Problem) *candidate {
	added := &candidate{problem: p, finding: p.Finding(), subject: s, check: c}
	fillDefaults(added.finding, c, s)
	e.candidates = append(e.candidates, added)
	return added
}

// unmetRequirementReason returns why a check cannot run because of its RequiredPreviousFacts or SkipReason, or nil if it can run.
func unmetRequirementReason(c *check.Check, model *flow.Model, s *flow.CheckSubject) *snapshot.UnknownReason {
	if c.RequiredPreviousFacts != 0 && s.Flow.InPreviousSnapshot() != nil {
		before := *s
		before.Flow = s.Flow.InPreviousSnapshot()
		if s.Row.IsSet() {
			before.Row, _ = s.Row.InPreviousSnapshot()
		}
		if reason, unknown := firstUnknownFact(&before, c.RequiredPreviousFacts); unknown {
			return &snapshot.UnknownReason{Code: snapshot.ReasonUnknownEarlier, Why: "in the previous snapshot: " + reason.String()}
		}
	}
	if c.SkipReason == nil {
		return nil
	}
	return c.SkipReason(model, *s)
}

// fillDefaults sets a finding's ID, slug, severity, stage and Subject, unless the check has chosen its own values.
func fillDefaults(f *finding.Finding, c *check.Check, s flow.CheckSubject) {
	entry, code := finding.LookupCode(c.Code), c.Code.String()
	f.Code, f.ID, f.CodeText, f.Docs = c.Code, cmp.Or(f.ID, code), code, "docs/codes/"+code+".md"
	f.Slug, f.Severity, f.Stage = cmp.Or(f.Slug, entry.Slug), cmp.Or(f.Severity, entry.Severity), entry.Stage
	if s.Flow != nil {
		f.Flow = s.Flow.Name()
	}
	if f.Subject == (finding.Subject{}) {
		switch c.Granularity {
		case finding.PerGroupPartition, finding.PerPartition:
			f.Subject = s.Row.FindingSubject()
		case finding.PerGroup:
			f.Subject = finding.Subject{Group: s.Group}
		case finding.PerTopic:
			f.Subject = finding.Subject{Topic: s.Topic}
		case finding.PerCluster:
			f.Subject = finding.Subject{Cluster: s.Cluster.Alias}
		}
	}
	f.SubjectCount = max(1, len(f.Subjects))
}

func firstUnknownFact(s *flow.CheckSubject, needs finding.FactKindSet) (*snapshot.UnknownReason, bool) {
	for ; needs != 0; needs &= needs - 1 {
		k := needs & -needs // lowest set bit
		if st, reason := factState(s, k); st == snapshot.Unknown {
			return reason, true
		}
	}
	return nil, false
}

func factState(s *flow.CheckSubject, k finding.FactKindSet) (snapshot.FactState, *snapshot.UnknownReason) {
	f := s.Flow
	switch k {
	case finding.SourceOffset:
		return stateOf(s.Row.SourceOffset())
	case finding.TargetOffset:
		return stateOf(s.Row.TargetOffset())
	case finding.PartitionCheckpoint:
		return stateOf(s.Row.Checkpoint())
	case finding.PartitionSyncs:
		return stateOf(s.Row.SyncSummary())
	case finding.SourceTopic:
		return stateOf(s.Row.SourceTopic())
	case finding.TargetTopic:
		return stateOf(s.Row.TargetTopic())
	case finding.SourceLogOffsets:
		return logEndState(s.Row.SourcePartition())
	case finding.TargetLogOffsets:
		return logEndState(s.Row.TargetPartition())
	case finding.TargetGroup:
		return stateOf(s.Row.TargetGroup())
	case finding.SourceGroup:
		return stateOf(flow.LookupGroup(f.Src, s.Group))
	case finding.SourceGroups:
		return stateOf(f.Src.Groups())
	case finding.AssignedGroups:
		return stateOf(f.AssignedGroups)
	case finding.TaskStates:
		return stateOf(f.Tasks)
	case finding.RunningConfig:
		return stateOf(f.RunningConfig)
	case finding.FileConfig:
		return stateOf(f.FileConfig)
	case finding.SyncsTopic:
		return stateOf(f.Syncs)
	case finding.MisplacedSyncsTopic:
		return stateOf(f.MisplacedSyncsTopic)
	case finding.CheckpointsTopic:
		return stateOf(f.CheckpointSummary)
	case finding.OtherSyncsTopics:
		return stateOf(f.OtherSyncsTopics)
	case finding.MisplacedCheckpointsTopic:
		return stateOf(f.MisplacedCheckpointsTopic)
	case finding.CheckpointTaskStartTimes:
		return stateOf(f.CheckpointTaskStarts)
	case finding.ConnectorOffsets:
		return stateOf(f.LastReplicatedOffset(s.Row.Topic, s.Row.Part))
	case finding.LogMessages:
		return stateOf(f.Log)
	case finding.Heartbeats:
		return stateOf(f.LastHeartbeat)
	case finding.EffectiveSettings:
		if f.Settings().UnknownReason != nil {
			return snapshot.Unknown, f.Settings().UnknownReason
		}
	case finding.PreviousSnapshot:
		if f.InPreviousSnapshot() == nil {
			return snapshot.Unknown, &snapshot.UnknownReason{Code: snapshot.ReasonNotAsked, Why: "one snapshot is not enough; --observe 1m takes two"}
		}
	}
	return snapshot.Known, nil
}

func stateOf[T any](f snapshot.Fact[T]) (snapshot.FactState, *snapshot.UnknownReason) {
	return f.State(), f.Reason()
}

// logEndState returns whether a partition's log end offset is known, absent or unknown, and the reason if it is
// unknown.
func logEndState(f snapshot.Fact[snapshot.Partition]) (snapshot.FactState, *snapshot.UnknownReason) {
	p, st := f.Get()
	if st != snapshot.Known {
		return st, f.Reason()
	}
	return p.End.State(), p.End.Reason()
}

func (e *engine) indexCandidates() candidateIndex {
	i := candidateIndex{map[finding.Code][]*candidate{}, map[finding.Code]map[subjectKey][]*candidate{}}
	for _, r := range e.candidates {
		c := r.finding.Code
		i.byCode[c] = append(i.byCode[c], r)
		if i.bySubject[c] == nil {
			i.bySubject[c] = map[subjectKey][]*candidate{}
		}
		p := subjectKeyOf(r.finding)
		i.bySubject[c][p] = append(i.bySubject[c][p], r)
	}
	return i
}
