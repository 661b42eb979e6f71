package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/checkpoints"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

func summarizeOutcomes(model *flow.Model, r *finding.Report, budget int64) {
	s, groups := &r.Summary, outcome.WorstOfEachGroup(r.Groups)
	s.MaxDuplicates, s.ExpectedGroups, s.OutOfScopeGroups = budget, len(groups), countOutOfScope(r)
	if len(r.Groups) == 0 {
		headline := "no group was checked, so the outcome of a failover is unknown"
		if hasAcceptedRow(r) {
			headline = "no group was checked beyond those whose findings are ignored"
		} else if hasAnsweredType(model) {
			headline = "there are only share or streams groups, and each is saved in the state file or ignored"
		}
		setSummary(s, headline, "; ", exclusionsText(r))
		return
	}
	s.Duplicates, s.Unreplicated = finding.CountBetween(0, 0), unreplicatedRecords(r.Partitions)
	waiting, unknown := 0, 0
	for _, g := range r.Groups {
		s.Duplicates = s.Duplicates.Plus(g.Duplicates)
		if hasDeparted := g.Partitions == 0; hasDeparted {
			s.Unreplicated = s.Unreplicated.Plus(g.Unreplicated)
		}
	}
	for _, g := range groups {
		if g.AwaitsOffset {
			s.GroupsAwaitingOffset++
		}
		if g.Moved && outcome.Rank(g.Outcome) <= outcome.Rank(finding.OutcomePending) {
			s.MovedGroups++
		}
		switch g.Outcome {
		case finding.OutcomeResumes:
			s.ResumingGroups++
		case finding.OutcomePending:
			waiting++
		case finding.OutcomeUnknown:
			unknown++
		}
	}
	for i := range r.Partitions {
		if start := r.Partitions[i].Resume; start != nil {
			s.DueSeconds = max(s.DueSeconds, start.DueSeconds)
		}
	}
	worst := groups[0]
	s.Outcome = worst.Outcome
	resume := "would resume correctly on " + targetOf(r.Groups)
	if len(groups) == 1 && targetOf(r.Groups) != targetOf(groups) {
		resume = "would resume correctly on each standby"
	}
	counts := outcome.ResumeCountsText(r.Groups...)
	switch {
	case s.ExpectedGroups == 1 && s.ResumingGroups == 1 && worst.Moved:
		setSummary(s, "group "+worst.Group+" "+worst.Text, "", "")
	case s.ResumingGroups == s.ExpectedGroups && s.MovedGroups == s.ExpectedGroups:
		setSummary(s, everyGroupText(s)+" have moved to "+targetOf(groups), "", "")
	case s.ResumingGroups == s.ExpectedGroups && s.MovedGroups > 0:
		setSummary(s, fmt.Sprintf("%s %s (%s already moved)", everyGroupText(s), resume, finding.FormatCount(s.MovedGroups)), ": ", counts)
	case s.ExpectedGroups == 1 && s.ResumingGroups == 1:
		setSummary(s, "group "+worst.Group+" "+resume, ": ", counts)
	case s.ResumingGroups == s.ExpectedGroups:
		setSummary(s, everyGroupText(s)+" "+resume, ": ", counts)
	case onlyTrailsTraffic(r):
		who := everyGroupText(s) + " "
		if s.ExpectedGroups == 1 {
			who = "group " + worst.Group + " "
		}
		setSummary(s, who+resume+" once MirrorMaker 2 catches up", ". ", "Group "+worst.Group+" "+worst.Text)
	case s.ExpectedGroups == 1:
		s.Text = "group " + worst.Group + " " + worst.Text
		s.Headline = singleGroupHeadline(&worst)
	default:
		headline := fmt.Sprintf("%s of %s groups %s", finding.FormatCount(s.ResumingGroups), finding.FormatCount(s.ExpectedGroups), resume)
		if waiting > 0 && s.GroupsAwaitingOffset > 0 {
			headline += fmt.Sprintf(" (%s still without an offset there)", finding.FormatCount(s.GroupsAwaitingOffset))
		} else if waiting > 0 {
			headline += fmt.Sprintf(" (%s waiting for MirrorMaker 2)", finding.FormatCount(waiting))
		}
		if waiting == s.ExpectedGroups && s.GroupsAwaitingOffset == 0 { // "0 of 3 would resume" would read as a fault
			headline = everyGroupText(s) + " are waiting for MirrorMaker 2 to catch up"
		}
		if unknown > 0 && unknown+waiting == s.ExpectedGroups {
			headline = fmt.Sprintf("the failover outcome of %s of %s groups is unknown", finding.FormatCount(unknown), finding.FormatCount(s.ExpectedGroups))
			if waiting > 0 {
				headline += fmt.Sprintf(" (%s waiting for MirrorMaker 2)", finding.FormatCount(waiting))
			}
		} else if unknown > 0 {
			headline += fmt.Sprintf(" (%s unknown)", finding.FormatCount(unknown))
		}
		example := "Group " + worst.Group + " " + worst.Text
		if s.ExpectedGroups-s.ResumingGroups-waiting > 1 {
			example = "For example, " + worst.Group + " " + worst.Text
		}
		setSummary(s, headline, ". ", example)
	}
}

// onlyTrailsTraffic reports whether every group has an offset that skips nothing, and some wait for work that is under way.
// That is the usual state of a busy flow, in which "1 of 2 groups" would read as a fault.
func onlyTrailsTraffic(r *finding.Report) bool {
	s := r.Summary
	isInDoubt := slices.ContainsFunc(r.Stages, func(stage finding.StageStatus) bool { return stage.Status == finding.StageUnknown })
	isAtWork := !r.HasStalledPartition() && r.MaxSeverity() < finding.Warning && !isInDoubt && !r.PastedInputs.IsOffline()
	lacksTopic := slices.ContainsFunc(r.Groups, func(g finding.GroupOutcome) bool { return len(g.ExcludedTopics) > 0 })
	return s.Outcome == finding.OutcomePending && s.GroupsAwaitingOffset == 0 && !lacksTopic && s.MovedGroups < s.ExpectedGroups && isAtWork
}

// nameExclusions adds to the summary what the filters exclude and a failover may need: the topics that a checked group
// consumes, and the groups that consume a replicated topic. The verdict would promise too much without them.
func nameExclusions(r *finding.Report, topics, groups []string) {
	s := &r.Summary
	if s.ExpectedGroups == 0 {
		return
	}
	// With two flows, each usually excludes the groups of the other.
	isChecked := lists.SetOf(r.Groups, func(g finding.GroupOutcome) string { return g.Group })
	s.ExcludedTopics = sorted.Set(topics)
	names := slices.DeleteFunc(slices.Clone(s.ExcludedTopics), func(topic string) bool {
		return slices.Contains(r.Groups[0].ExcludedTopics, topic) && r.Groups[0].Outcome == finding.OutcomeExcluded // the example names it
	})
	for _, id := range sorted.Set(groups) {
		if !isChecked[id] {
			names = append(names, "group "+id)
		}
	}
	if len(names) == 0 {
		return
	}
	s.Text += "; MirrorMaker 2's filters exclude " + flow.JoinTruncated(names, 3) + ", which mm2doctor did not check"
}

// nameLimitsOfProtection adds to the headline what an operator must know before relying on it.
func nameLimitsOfProtection(model *flow.Model, r *finding.Report) {
	s := &r.Summary
	var unprotected, onBoth []string
	for _, f := range model.Flows {
		onBoth = append(onBoth, f.GroupsOfBoth...)
		unprotected = append(unprotected, residence.GroupsWithoutStandby(f)...)
	}
	list := func(ids []string) string {
		return flow.JoinTruncated(sorted.Set(ids), 3)
	}
	limits := ""
	if slices.ContainsFunc(r.Groups, func(g finding.GroupOutcome) bool { return g.NeedsCutover }) {
		limits += "; a failover must go through cutover"
	}
	if s.OutOfScopeGroups > 0 && s.ExpectedGroups > 0 {
		s.Headline += "; the filters leave out " + finding.FormatCount(s.OutOfScopeGroups) + " more"
	}
	if len(unprotected) > 0 {
		limits += "; no standby for " + list(unprotected)
	}
	s.Headline, s.Text = s.Headline+limits, s.Text+limits
	for _, f := range model.Flows {
		addRemark(s, describeSharedGroups(f, r.Groups))
		addRemark(s, describeUnselectedFeeders(f, r.Groups))
		addRemark(s, describeUnreadHomes(f, r.Groups))
	}
	if len(onBoth) > 0 && s.ExpectedGroups > 0 {
		addRemark(s, "on both clusters by design, and not checked: "+list(onBoth))
	}
}

// qualifyUnconfirmedResume keeps the headline from promising more than the verdict does, or that nothing is skipped
// while a check of that could not run.
func qualifyUnconfirmedResume(r *finding.Report) {
	s := &r.Summary
	promisesResume := s.ResumingGroups == s.ExpectedGroups && s.MovedGroups < s.ExpectedGroups
	isAccuracyUnknown := slices.ContainsFunc(r.Stages, func(stage finding.StageStatus) bool {
		return stage.Stage == finding.StageAccuracy && stage.Status == finding.StageUnknown
	})
	qualifier := ""
	switch {
	case promisesResume && s.Verdict == finding.VerdictUnknown:
		qualifier = "it is not confirmed that "
	case promisesResume && isAccuracyUnknown:
		qualifier = "as far as checked, "
	}
	s.Headline, s.Text = qualifier+s.Headline, qualifier+s.Text
}

// setSummary takes a detail that only the one-line summary needs, because the rows of the groups show it. It may be empty.
func setSummary(s *finding.Summary, headline, separator, detail string) {
	s.Text, s.Headline = headline, headline
	if detail != "" {
		s.Text += separator + detail
	}
}

// addRemark does nothing if the remark is empty.
func addRemark(s *finding.Summary, remark string) {
	if remark != "" {
		s.Text, s.Remarks = s.Text+"; "+remark, append(s.Remarks, remark)
	}
}

// addCaution does nothing if the caution is empty. The advice is left out of the one-line summary.
func addCaution(s *finding.Summary, caution, advice string) {
	if caution != "" {
		s.Text, s.Cautions = s.Text+"; "+caution, append(s.Cautions, caution+" ("+advice+")")
	}
}

func singleGroupHeadline(g *finding.GroupOutcome) string {
	switch g.Outcome {
	case finding.OutcomePending:
		return "group " + g.Group + " is waiting for MirrorMaker 2"
	case finding.OutcomeUnknown:
		return "the failover outcome of group " + g.Group + " is unknown"
	}
	return "group " + g.Group + " would not resume correctly on " + mm2.ParseFlowID(g.Flow).Target
}

// targetOf returns the alias of the cluster that the groups would fail over to, or "their targets" if there are several.
func targetOf(groups []finding.GroupOutcome) string {
	target := mm2.ParseFlowID(groups[0].Flow).Target
	if slices.ContainsFunc(groups, func(g finding.GroupOutcome) bool { return mm2.ParseFlowID(g.Flow).Target != target }) {
		return "their targets"
	}
	return target
}

// isProvenHealthy reports whether every checked group would resume correctly or is making progress, and MirrorMaker 2 was seen running.
func isProvenHealthy(model *flow.Model, r *finding.Report) bool {
	switch s := r.Summary; {
	case slices.ContainsFunc(r.Flows, finding.FlowInfo.MayLackRecords):
		return false
	case s.ExpectedGroups == 0 && needsNoGroups(model, r):
		return true
	case s.ExpectedGroups == 0: // no group is expected to fail over; that is healthy only if the user chose to ignore a finding
		return hasAcceptedRow(r) || hasAnsweredType(model)
	case outcome.Rank(s.Outcome) > outcome.Rank(finding.OutcomeDuplicates): // those have their warning
		return false
	case r.PastedInputs.IsOffline(): // pasted output cannot show progress, so a pending partition does not count as healthy
		isPending := func(row finding.PartitionResult) bool { return row.Status.State == finding.PartitionPending }
		return !r.HasStalledPartition() && !slices.ContainsFunc(r.Partitions, isPending)
	}
	return !r.HasStalledPartition() && !slices.ContainsFunc(r.Flows, func(f finding.FlowInfo) bool {
		mayBeStopped := f.SignOfStop != "" || f.LastActivity == nil && f.Running != finding.ProcessRunning
		return mayBeStopped && slices.ContainsFunc(r.Groups, func(g finding.GroupOutcome) bool { return g.Flow == f.Name })
	})
}

func hasAcceptedRow(r *finding.Report) bool {
	return slices.ContainsFunc(r.Partitions, func(row finding.PartitionResult) bool { return row.Accepted })
}

func hasAnsweredType(model *flow.Model) bool {
	return slices.ContainsFunc(model.Flows, checkpoints.HasAnsweredType)
}

func exclusionsText(r *finding.Report) string {
	var left []string
	for _, s := range r.SkippedGroups {
		if s.IsDetail {
			continue
		}
		left = append(left, fmt.Sprintf("%s: %s (%s)", finding.CountWithNoun(s.Count, "group"), s.Reason, flow.JoinTruncated(s.Examples, 3)))
	}
	for i := range r.Partitions {
		if p := &r.Partitions[i]; p.Outcome == finding.OutcomeExcluded && p.Resume != nil {
			left = append(left, fmt.Sprintf("group %s, topic %s: %s", p.Group, p.Topic, p.Resume.Why))
			break
		}
	}
	if len(left) == 0 {
		return ""
	}
	return "excluded: " + strings.Join(slices.Compact(left), "; ")
}

// unreplicatedRecords counts the unreplicated records of each partition once, however many groups wait for them.
func unreplicatedRecords(rows []finding.PartitionResult) *finding.CountRange {
	byPartition := map[check.Key]*finding.CountRange{}
	for i := range rows {
		r := &rows[i]
		if r.Outcome == finding.OutcomeExcluded || r.Resume == nil {
			continue
		}
		key := check.Key{Flow: r.Flow, Topic: r.Topic, Part: r.Partition}
		count := cmp.Or(r.Resume.Unreplicated, finding.CountAtLeast(0))
		if other := byPartition[key]; other != nil && other != count {
			count = largerCount(count, other)
		}
		byPartition[key] = count
	}
	sum := finding.CountBetween(0, 0)
	for _, count := range byPartition {
		sum.Add(count)
	}
	return sum
}

func largerCount(a, b *finding.CountRange) *finding.CountRange {
	if a.Max == nil || b.Max == nil {
		return finding.CountAtLeast(max(a.Min, b.Min))
	}
	return finding.CountBetween(max(a.Min, b.Min), max(*a.Max, *b.Max))
}

// nameUnintendedSettings adds to the summary the settings that do not do what their author wanted. They leave the
// verdict as it is, but are often the very reason for the diagnosis. Only check's warnings and errors get this far.
func nameUnintendedSettings(r *finding.Report) {
	var unintended []*finding.Finding
	for i := range r.Findings {
		f := &r.Findings[i]
		if f.Severity == finding.Info && causes.IsUnintendedSetting(f) {
			unintended = append(unintended, f)
		}
	}
	if len(unintended) == 0 {
		return
	}
	note := "In the configuration: " + strings.TrimSuffix(unintended[0].Cause, ".") + " (" + unintended[0].CodeText + ")"
	others := lists.Map(unintended[1:], func(f *finding.Finding) string { return f.Subject.Key })
	if len(others) > 0 {
		note += ". Also check " + flow.JoinTruncated(others, 3)
	}
	s := &r.Summary
	s.Text, s.Remarks = s.Text+". "+note, append(s.Remarks, note)
}
