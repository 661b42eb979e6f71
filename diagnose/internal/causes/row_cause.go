package causes

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/replication"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// This file chooses the problem that explains a row: the gravest on its chain and, of equals, that of the earliest link.

// flowFindings holds the findings of one flow by subject.
type flowFindings struct {
	own  map[check.Key][]*candidate // on a group partition
	wide map[check.Key][]int        // on the flow, a group or a topic, as indexes into Problems.candidates
	loop *candidate                 // on the flow or on its opposite flow; may be nil

	ignoredSync  *candidate // see Problems.ignoredOffsetSync
	earlierAlias *candidate // the open question whether applications still subscribe to its topics; may be nil
}

func (p *Problems) findingsOfFlow(f *flow.Flow) flowFindings {
	own, wide := map[check.Key][]*candidate{}, map[check.Key][]int{}
	for n, x := range p.candidates {
		isOtherQuestion := x.finding.Kind == finding.KindQuestion && !x.finding.AsksIfOffsetIsNeeded()
		decidesNoOutcome := x.finding.IsLikely || x.finding.Kind == check.KindGap || isOtherQuestion
		if x.finding.Flow != f.Name() || decidesNoOutcome {
			continue
		}
		if x.check.Granularity == finding.PerGroupPartition {
			k := check.KeyOfRow(x.subject.Row)
			own[k] = append(own[k], x)
		} else {
			wide[check.KeyOf(x.finding.Flow, x.finding.Subject)] = append(wide[check.KeyOf(x.finding.Flow, x.finding.Subject)], n)
		}
	}
	return flowFindings{own: own, wide: wide, loop: p.loopFinding(f), ignoredSync: p.ignoredOffsetSync(f), earlierAlias: p.openAliasQuestion(f)}
}

func (p *Problems) openAliasQuestion(f *flow.Flow) *candidate {
	return lists.FindOrZero(p.candidates, func(c *candidate) bool {
		return c.subject.Flow == f && asksForSubscription(c.finding) && c.acceptReason == "" && c.finding.Severity == finding.Warning
	})
}

func asksForSubscription(f *finding.Finding) bool {
	return f.Slug == slugs.EarlierAlias && f.Kind == finding.KindQuestion
}

func (p *Problems) loopFinding(f *flow.Flow) *candidate {
	for _, c := range p.candidates {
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
func (p *Problems) causeOf(row flow.GroupPartition, a outcome.Assessment, findings flowFindings) *candidate {
	if findings.loop != nil && loops.Of(row.Flow).RunsIn(row.Topic) {
		return findings.loop
	}
	key := check.KeyOfRow(row)
	cause := ownCause(row, a, findings.own[key])
	isOnlyInfo := cause != nil && cause.finding.Severity == finding.Info && cause.acceptReason == ""
	areRecordsAmiss := (outcome.AreRecordsFailing(row) || hasOverlappingConnectors(row)) && outcome.LeftoverOf(row) == outcome.NoLeftover
	if (cause == nil || isOnlyInfo) && (a.Status != finding.PartitionOK || areRecordsAmiss) {
		if wider := p.breakageOnPath(row, a, check.Covering(findings.wide, key)); cause == nil || wider != nil && wider.finding.Severity > finding.Info {
			cause = wider
		}
	}
	if cause == nil && findings.ignoredSync != nil && a.Status == finding.PartitionOK && !row.TargetOffset().Known() {
		return findings.ignoredSync // an expired commit needs no translation, but that is no sign of a working standby
	}
	if (cause == nil || cause.finding.Severity == finding.Info) && findings.earlierAlias != nil && replication.MayReadEarlierAlias(row) {
		cause = findings.earlierAlias
	}
	if a.Disposition != finding.DispositionIntended && (cause == nil || cause.finding.Severity < finding.Error) {
		return cmp.Or(p.missingStreamsState(findings.wide[check.Key{Flow: row.Flow.Name(), Group: row.Group, Part: -1}]), cause)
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
// around has indexes into Problems.candidates.
func (p *Problems) breakageOnPath(row flow.GroupPartition, a outcome.Assessment, around []int) (cause *candidate) {
	lastAwaited := max(a.Stage, finding.StageCheckpoints)
	if a.Status == finding.PartitionOK { // its offset is up to date, so it waits only for records
		lastAwaited = finding.StageReplication
	}
	isOpen := a.Status != finding.PartitionOK && a.Status != finding.PartitionPending
	slices.Sort(around) // on a tie, the earliest finding wins
	for _, n := range around {
		c := p.candidates[n]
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
func (p *Problems) missingStreamsState(onGroup []int) *candidate {
	for _, n := range onGroup {
		if c := p.candidates[n]; c.finding.Code == codes.StreamsStateMissing && c.finding.Severity == finding.Error && c.acceptReason == "" {
			return c
		}
	}
	return nil
}
