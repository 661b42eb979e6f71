package engine

import (
	"cmp"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/chain"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
)

// chainChoice is the partition whose chain stands for a group.
type chainChoice struct {
	*assessedPartition
	isReturned bool // its topic came from the target
	isLeading  bool // it has the finding that leads the report
	quotedBy   int  // the index of the first finding whose subject it is, or else the number of findings
}

// chains returns the chain of each group that --group selects, or of the only group. Both lists have one entry for each flow.
func (e *engine) chains(own, returned [][]assessedPartition, findings []finding.Finding) []finding.Chain {
	isNamed := len(e.model.Snap.Scope.Groups) > 0
	best, partitions := map[string]chainChoice{}, map[subjectKey]int{}
	quoted := quotedSubjects(findings)
	for n, rows := range slices.Concat(own, returned) {
		for i := range rows {
			c := chainChoice{assessedPartition: &rows[i], isReturned: n >= len(own)}
			c.isLeading = c.result.Disposition == finding.DispositionFaulty && len(findings) > 0 && c.result.Status == findings[0].CodeText
			key := subjectKey{c.result.Flow, c.result.Group, c.result.Topic, c.result.Partition}
			c.quotedBy = slices.Min(append(covering(quoted, key), len(findings)))
			c.isLeading = c.isLeading || c.quotedBy == 0 && len(findings) > 0
			if c.partition.Part < 0 || !isNamed && c.result.Outcome == finding.OutcomeExcluded {
				continue
			}
			partitions[c.groupKey()]++
			if other, exists := best[c.result.Group]; !exists || compareChoices(c, other) < 0 {
				best[c.result.Group] = c
			}
			if !isNamed && len(best) > 1 {
				return nil
			}
		}
	}

	var chains []finding.Chain
	faults := e.faultsBySubject()
	for _, c := range slices.SortedFunc(maps.Values(best), compareChoices) {
		built := c.chain(faults)
		built.OtherPartitions = partitions[c.groupKey()] - 1
		chains = append(chains, built)
	}
	return chains
}

// quotedSubjects returns the indexes of the warnings and errors whose cause is about a group's topic or partition.
func quotedSubjects(findings []finding.Finding) map[subjectKey][]int {
	quoted := map[subjectKey][]int{}
	for i := range findings {
		fd := &findings[i]
		namesPartition := fd.Subject.Group != "" && fd.Subject.Topic != "" && fd.Code != codes.GroupOffsetSyncDisabled // that cause is a setting
		if fd.Severity >= finding.Warning && namesPartition {
			quoted[subjectKeyOf(fd)] = append(quoted[subjectKeyOf(fd)], i)
		}
	}
	return quoted
}

func (c chainChoice) groupKey() subjectKey {
	return subjectKey{flow: c.result.Flow, group: c.result.Group}
}

func (c chainChoice) chain(bySubject map[subjectKey][]*finding.Finding) finding.Chain {
	row, faults := c.partition, chain.Faults{}
	for _, fd := range covering(bySubject, subjectKey{row.Flow.Name(), row.Group, row.Topic, row.Part}) {
		isOnlyRisk := isBackgroundFinding(fd) || isRiskToRecords(fd) || !concernsRow(fd, row)
		if fd.CodeText == c.result.Status || !isOnlyRisk {
			stage := stageOfBrokenLink(fd, row)
			faults[stage] = max(faults[stage], fd.Severity)
		}
	}
	if c.isReturned {
		return chain.OfReturned(flow.ReturnedPartition{Row: row}, faults)
	}
	return chain.Of(row, faults)
}

// stageOfBrokenLink is the finding's stage, except that a topic filter which has stopped the records breaks replication first.
func stageOfBrokenLink(fd *finding.Finding, row flow.GroupPartition) finding.Stage {
	if fd.Code == codes.GroupTopicFilteredOut && activity.CountStoppedByFilter(row) != nil {
		return finding.StageReplication
	}
	return fd.Stage
}

// faultsBySubject returns the warnings and errors, including those that are listed under a cause.
func (e *engine) faultsBySubject() map[subjectKey][]*finding.Finding {
	faults := map[subjectKey][]*finding.Finding{}
	for _, c := range e.candidates {
		fd := c.finding
		breaksNoLink := fd.Severity < finding.Warning || fd.Kind == check.KindGap
		if breaksNoLink || fd.IsLikely || fd.IsInconclusive() || c.rootCause().acceptReason != "" {
			continue
		}
		subjects := fd.Subjects
		if len(subjects) == 0 {
			subjects = []finding.Subject{fd.Subject}
		}
		for _, s := range subjects {
			key := subjectKeyOf(&finding.Finding{Flow: fd.Flow, Subject: s})
			faults[key] = append(faults[key], fd)
		}
	}
	return faults
}

// compareChoices puts the more telling partition first.
func compareChoices(a, b chainChoice) int {
	return cmp.Or(
		slices.Compare(b.weight(), a.weight()),
		cmp.Compare(a.result.Group, b.result.Group),
		cmp.Compare(a.result.Topic, b.result.Topic),
		cmp.Compare(a.result.Partition, b.result.Partition))
}

// hasRecords is false for an empty partition, whose chain has no links although nothing is wrong.
func (c chainChoice) hasRecords() bool {
	isEmpty := c.partition.SourcePartition().OrZero().IsEmpty()
	return !isEmpty || outcome.Rank(c.result.Outcome) > outcome.Rank(finding.OutcomeUnknown)
}

// weight lists what makes a partition telling, the most important first.
func (c chainChoice) weight() []int64 {
	r := c.result
	oneIf := func(holds bool) int64 {
		if holds {
			return 1
		}
		return 0
	}
	most := func(count *finding.CountRange) int64 {
		if count == nil {
			return 0
		}
		return *cmp.Or(count.Max, &count.Min)
	}
	return []int64{
		oneIf(c.isLeading),
		-int64(c.quotedBy),
		oneIf(r.Disposition == finding.DispositionFaulty),
		oneIf(!c.isReturned && r.Outcome != finding.OutcomeExcluded),
		oneIf(c.hasRecords()),
		oneIf(slices.Contains(finding.Stops, r.Holdup)),
		int64(outcome.Rank(r.Outcome)),
		oneIf(r.Disposition == finding.DispositionUnknown),
		oneIf(r.Committed.Source.OrZero() > 0 && !r.Committed.Target.Known()),
		most(r.Resume.Skipped) + most(r.Resume.SkippedIfTest),
		most(r.Resume.Duplicates),
		oneIf(r.Committed.Source.OrZero() > 0),
	}
}
