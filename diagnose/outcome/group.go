package outcome

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// OfGroups returns the outcome of each group in each flow, worst first. A group has the outcome of its worst partition.
func OfGroups(model *flow.Model, rows []finding.PartitionResult) []finding.GroupOutcome {
	uncommitted := map[string]map[string][]Uncommitted{}
	for _, f := range model.Flows {
		uncommitted[f.Name()] = UncommittedOf(f)
	}
	groups := withoutFailoversToLostSource(model, groupOutcomes(model.Flows, rows, uncommitted))
	addSourceFacts(model, groups, rows)
	groups = withDepartedGroups(model, groups)
	for i := range groups {
		if g := &groups[i]; g.SkippedIfTest != nil {
			g.Code = cmp.Or(g.Code, codes.GroupHomeUnknown)
		}
	}
	sortGroups(groups)
	return groups
}

// WorstOfEachGroup takes the result of OfGroups. A group has an outcome for each standby, but is counted once.
func WorstOfEachGroup(outcomes []finding.GroupOutcome) (worst []finding.GroupOutcome) {
	at := map[string]int{}
	for _, g := range outcomes {
		switch i, isSeen := at[g.Group]; {
		case !isSeen:
			at[g.Group], worst = len(worst), append(worst, g)
		case g.Outcome != worst[i].Outcome:
		case g.Standby != "" && worst[i].Moved, g.Moved && worst[i].Standby == "": // another region may still run the group
			worst[i] = g
		}
	}
	return worst
}

// Rank ranks failover outcomes; higher is worse. An unknown outcome ranks below a proven loss.
func Rank(o finding.FailoverOutcome) int { return ranks[o] }

var ranks = map[finding.FailoverOutcome]int{
	finding.OutcomeExcluded:       0,
	finding.OutcomeResumes:        1,
	finding.OutcomePending:        2,
	finding.OutcomeDuplicates:     3,
	finding.OutcomeUnknown:        4,
	finding.OutcomeNoOffset:       5,
	finding.OutcomeSkipsRecords:   6,
	finding.OutcomeWrongTopic:     7,
	finding.OutcomeRecordsMissing: 8,
	finding.OutcomeNoStandby:      9,
}

// groupOutcomes combines the rows of each group. uncommitted has, by flow and group, the partitions without a commit.
func groupOutcomes(flows []*flow.Flow, rows []finding.PartitionResult, uncommitted map[string]map[string][]Uncommitted) []finding.GroupOutcome {
	type id struct{ flow, group string }
	at, mayLackMore := map[id]int{}, map[int]bool{}
	var out []finding.GroupOutcome
	var worst []*finding.PartitionResult // per group: the partitions with the worst outcome, combined into one
	var reasons []groupReasons
	for i := range rows {
		r := &rows[i]
		if r.Outcome == finding.OutcomeExcluded || r.Outcome == "" {
			continue
		}
		k := id{r.Flow, r.Group}
		n, ok := at[k]
		if !ok {
			n = len(out)
			at[k], reasons = n, append(reasons, groupReasons{})
			zero := func() *finding.CountRange { return finding.CountBetween(0, 0) }
			out, worst = append(out, finding.GroupOutcome{
				Flow:       r.Flow,
				Group:      r.Group,
				Outcome:    r.Outcome,
				Duplicates: zero(),
				Loss:       finding.Loss{Skipped: zero(), Unreplicated: zero()},
			}), append(worst, r)
		}
		g := &out[n]
		g.Partitions++
		g.Stalled = g.Stalled || r.Resume.Stalled
		g.Moved = g.Moved || r.Resume.Moved
		addSkippedIfTest(g, r.Resume.SkippedIfTest)
		g.NeedsCutover = g.NeedsCutover || r.Resume.NeedsCutover
		g.AwaitsOffset = g.AwaitsOffset || awaitsFirstOffset(r)
		g.LacksOffset = g.LacksOffset || r.Outcome != finding.OutcomeResumes && r.Resume.SkippedIfLatest != nil
		g.LacksCheckpoint = g.LacksCheckpoint || r.Outcome == finding.OutcomeUnknown && r.Checkpoint.Absent()
		reasons[n].add(r)
		if Rank(r.Outcome) > Rank(g.Outcome) {
			g.Outcome, g.Affected, worst[n] = r.Outcome, 0, r
		}
		if r.Outcome == g.Outcome {
			if g.Affected++; g.Affected > 1 {
				worst[n] = mergePartitionResults(worst[n], r)
			}
		}
		g.Duplicates.Add(r.Resume.Duplicates)
		g.Skipped.Add(r.Resume.Skipped)
		g.AssumesRepeats = g.AssumesRepeats || r.Resume.AssumesRepeats
		g.Unreplicated.Add(r.Resume.Unreplicated)
		g.AddMissing(r.Resume.Loss)
		mayLackMore[n] = mayLackMore[n] || r.Resume.Missing == nil && r.Resume.Skipped == nil
	}
	for i := range out {
		if g := &out[i]; g.Missing == nil || g.Missing.Min > 0 && (mayLackMore[i] || g.LacksRecords() && hasUnreadHoles(flows, g)) {
			g.Missing = g.Missing.Plus(nil)
		}
		out[i].MayFitLimit = worst[i].Resume.MayFitLimit && !worst[i].Resume.ExceedsDesign
		reasons[i].writeTo(&out[i])
		addUncommitted(&out[i], uncommitted[out[i].Flow][out[i].Group])
		out[i].Text = groupText(&out[i], worst[i])
	}
	return out
}

// hasUnreadHoles reports whether a count of the group's missing records leaves out holes that may have more.
func hasUnreadHoles(flows []*flow.Flow, g *finding.GroupOutcome) bool {
	f := lists.FindOrZero(flows, func(f *flow.Flow) bool { return f.Name() == g.Flow })
	return f != nil && slices.ContainsFunc(f.SourceRowsOf(g.Group), offsetbounds.HasUnreadHoleAhead)
}

// rankOfGroup is higher for a worse outcome. A partition that is left out does no harm, but a group with that outcome lacks a topic.
func rankOfGroup(g finding.GroupOutcome) []int {
	if g.Outcome == finding.OutcomeExcluded {
		return []int{Rank(finding.OutcomeResumes), 1}
	}
	return []int{Rank(g.Outcome), pendingRank(g.Stalled, g.AwaitsOffset)}
}

func sortGroups(groups []finding.GroupOutcome) {
	slices.SortStableFunc(groups, func(a, b finding.GroupOutcome) int {
		return cmp.Or(slices.Compare(rankOfGroup(b), rankOfGroup(a)),
			cmp.Compare(b.Missing.Min+b.Skipped.Min, a.Missing.Min+a.Skipped.Min),
			cmp.Compare(a.Flow, b.Flow), cmp.Compare(a.Group, b.Group))
	})
}

// pendingRank ranks groups or partitions that have the same failover outcome; higher is worse. Being stalled is worse
// than still waiting for a first offset on the target.
func pendingRank(stalled, awaitsOffset bool) (rank int) {
	if stalled {
		rank += 2
	}
	if awaitsOffset {
		rank++
	}
	return rank
}

// mergePartitionResults combines two partitions of a group that have the same failover outcome into one result, from which groupText is written.
func mergePartitionResults(a, b *finding.PartitionResult) *finding.PartitionResult {
	if a.Outcome == finding.OutcomePending && pendingRank(b.Resume.Stalled, awaitsFirstOffset(b)) > pendingRank(a.Resume.Stalled, awaitsFirstOffset(a)) {
		return b
	}
	if a.Resume.MayFitLimit && !b.Resume.MayFitLimit {
		return b
	}
	if a.Outcome != finding.OutcomeNoOffset && a.Outcome != finding.OutcomeWrongTopic {
		return a
	}
	row, sum := *a, *a.Resume
	sum.Skipped = sum.Skipped.Plus(b.Resume.Skipped)
	sum.AddMissing(b.Resume.Loss)
	if sum.SkippedIfLatest != nil || b.Resume.SkippedIfLatest != nil {
		sum.SkippedIfLatest = sum.SkippedIfLatest.Plus(b.Resume.SkippedIfLatest)
		sum.DuplicatesIfEarliest = sum.DuplicatesIfEarliest.Plus(b.Resume.DuplicatesIfEarliest)
	}
	row.Resume = &sum
	return &row
}

// awaitsFirstOffset reports whether a partition is pending and has no usable offset on the target yet.
func awaitsFirstOffset(row *finding.PartitionResult) bool {
	return row.Outcome == finding.OutcomePending && row.Resume.Duplicates == nil
}
