package report

import (
	"cmp"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/chain"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// chainChoice is the partition whose chain stands for a group.
type chainChoice struct {
	*causes.Row
	isReturned bool // its topic came from the target
	isLeading  bool // it has the finding that leads the report
	quotedBy   int  // the index of the first finding whose subject it is, or else the number of findings
}

// chains returns the chain of each group that --group selects, or of the only group.
func chains(d *causes.Diagnosis) []finding.Chain {
	var own, returned [][]causes.Row
	for _, f := range d.Flows {
		own, returned = append(own, f.Rows, f.StaleRows), append(returned, f.ReturnedRows)
	}
	findings, isNamed := d.Findings, len(d.Model.Snap.Scope.Groups) > 0
	best, partitions := map[string]chainChoice{}, map[check.Key]int{}
	quoted := quotedSubjects(findings)
	for n, rows := range slices.Concat(own, returned) {
		for i := range rows {
			c := chainChoice{Row: &rows[i], isReturned: n >= len(own)}
			c.isLeading = c.Result.Disposition == finding.DispositionFaulty && len(findings) > 0 && c.Result.Status.Code == findings[0].Code
			key := check.KeyOfRow(c.Partition)
			c.quotedBy = slices.Min(append(check.Covering(quoted, key), len(findings)))
			c.isLeading = c.isLeading || c.quotedBy == 0 && len(findings) > 0
			if c.Partition.Part < 0 || !isNamed && c.Result.Outcome == finding.OutcomeExcluded {
				continue
			}
			partitions[c.groupKey()]++
			if other, exists := best[c.Result.Group]; !exists || compareChoices(c, other) < 0 {
				best[c.Result.Group] = c
			}
			if !isNamed && len(best) > 1 {
				return nil
			}
		}
	}

	var chains []finding.Chain
	for _, c := range slices.SortedFunc(maps.Values(best), compareChoices) {
		built := c.chain(d.FaultsOf(*c.Row))
		markStoppedLinks(&built, d.StopOf(built.Flow))
		built.OtherPartitions = partitions[c.groupKey()] - 1
		chains = append(chains, built)
	}
	return chains
}

// quotedSubjects returns the indexes of the warnings and errors whose cause is about a group's topic or partition.
func quotedSubjects(findings []finding.Finding) map[check.Key][]int {
	quoted := map[check.Key][]int{}
	for i := range findings {
		fd := &findings[i]
		namesPartition := fd.Subject.Group != "" && fd.Subject.Topic != "" && fd.Code != codes.GroupOffsetSyncDisabled // that cause is a setting
		if fd.Severity >= finding.Warning && namesPartition {
			quoted[check.KeyOf(fd.Flow, fd.Subject)] = append(quoted[check.KeyOf(fd.Flow, fd.Subject)], i)
		}
	}
	return quoted
}

func (c chainChoice) chain(faults chain.Faults) finding.Chain {
	if c.isReturned {
		return chain.OfReturned(flow.ReturnedPartition{Row: c.Partition}, faults)
	}
	return chain.Of(c.Partition, faults)
}

func (c chainChoice) groupKey() check.Key {
	return check.Key{Flow: c.Result.Flow, Group: c.Result.Group}
}

// compareChoices puts the more telling partition first.
func compareChoices(a, b chainChoice) int {
	return cmp.Or(
		slices.Compare(b.weight(), a.weight()),
		cmp.Compare(a.Result.Group, b.Result.Group),
		cmp.Compare(a.Result.Topic, b.Result.Topic),
		cmp.Compare(a.Result.Partition, b.Result.Partition))
}

// hasRecords is false for an empty partition, whose chain has no links although nothing is wrong.
func (c chainChoice) hasRecords() bool {
	isEmpty := c.Partition.SourcePartition().OrZero().IsEmpty()
	return !isEmpty || outcome.Rank(c.Result.Outcome) > outcome.Rank(finding.OutcomeUnknown)
}

// weight lists what makes a partition telling, the most important first.
func (c chainChoice) weight() []int64 {
	r := c.Result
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
	_, isStop := c.StoppedStage()
	return []int64{
		oneIf(c.isLeading),
		-int64(c.quotedBy),
		oneIf(r.Disposition == finding.DispositionFaulty),
		oneIf(!c.isReturned && r.Outcome != finding.OutcomeExcluded),
		oneIf(c.hasRecords()),
		oneIf(isStop),
		int64(outcome.Rank(r.Outcome)),
		oneIf(r.Disposition == finding.DispositionUnknown),
		oneIf(r.Committed.Source.OrZero() > 0 && !r.Committed.Target.Known()),
		most(r.Resume.Skipped) + most(r.Resume.SkippedIfTest),
		most(r.Resume.Duplicates),
		oneIf(r.Committed.Source.OrZero() > 0),
	}
}
