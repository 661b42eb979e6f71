package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/checkpoints"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// summarize returns the verdict, the headline, and what that would otherwise promise too much about.
func summarize(d *causes.Diagnosis, b *body, a *answer.Answer) finding.Summary {
	model := d.Model
	s := &finding.Summary{
		Suspect:              d.StallClues.Suspect,
		Recurring:            d.StallClues.Recurring,
		IncompleteGroupLists: incompleteGroupLists(model),
		NeedsRecords:         b.doubts.needsRecords,
		NeedsRead:            b.doubts.needsRead,
		NotRead:              append(unreadOptionalFacts(model), describeFittingGaps(model, b)...),
	}
	summarizeOutcomes(s, model, b, model.MaxDuplicates())
	excludedGroups := lists.FlatMap(model.Flows, func(f *flow.Flow) []string { return standing.RosterOf(f).Excluded })
	nameExclusions(s, b, topicsExcludedOnPurpose(model), excludedGroups)
	namePossibleLoss(s, model, b)
	nameUnreadDoubts(s, model, b)
	namePartlyIgnoredGroups(s, b)
	nameFlowPurposes(s, model, b)
	nameLimitsOfProtection(s, model, b)
	nameUnintendedSettings(s, b)
	summarizeVerdict(s, model, b, a)
	qualifyUnconfirmedResume(s, b)
	return *s
}

func summarizeOutcomes(s *finding.Summary, model *flow.Model, b *body, budget int64) {
	groups := outcome.WorstOfEachGroup(b.Groups)
	s.MaxDuplicates, s.ExpectedGroups, s.OutOfScopeGroups = budget, len(groups), countOutOfScope(b)
	if len(b.Groups) == 0 {
		headline := "no group was checked, so the outcome of a failover is unknown"
		if hasAcceptedRow(b) {
			headline = "no group was checked beyond those whose findings are ignored"
		} else if hasAnsweredType(model) {
			headline = "there are only share or streams groups, and each is saved in the state file or ignored"
		}
		setSummary(s, headline, "; ", exclusionsText(b))
		return
	}
	s.Duplicates, s.Unreplicated = finding.CountBetween(0, 0), unreplicatedRecords(b.Partitions)
	waiting, unknown := 0, 0
	for _, g := range b.Groups {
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
	for i := range b.Partitions {
		if start := b.Partitions[i].Resume; start != nil {
			s.DueSeconds = max(s.DueSeconds, start.DueSeconds)
		}
	}
	worst := groups[0]
	s.Outcome = worst.Outcome
	resume := "would resume correctly on " + targetOf(b.Groups)
	if len(groups) == 1 && targetOf(b.Groups) != targetOf(groups) {
		resume = "would resume correctly on each standby"
	}
	counts := outcome.ResumeCountsText(b.Groups...)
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
	case onlyTrailsTraffic(s, b):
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
func onlyTrailsTraffic(s *finding.Summary, b *body) bool {
	isInDoubt := slices.ContainsFunc(b.Stages, func(stage finding.StageStatus) bool { return stage.Status == finding.StageUnknown })
	hasTrouble := finding.IsAnyStalled(b.Partitions) || finding.MaxSeverityOf(b.Findings) >= finding.Warning
	isAtWork := !hasTrouble && !isInDoubt && !b.PastedInputs.IsOffline()
	lacksTopic := slices.ContainsFunc(b.Groups, func(g finding.GroupOutcome) bool { return len(g.ExcludedTopics) > 0 })
	return s.Outcome == finding.OutcomePending && s.GroupsAwaitingOffset == 0 && !lacksTopic && s.MovedGroups < s.ExpectedGroups && isAtWork
}

// nameExclusions adds to the summary what the filters exclude and a failover may need: the topics that a checked group
// consumes, and the groups that consume a replicated topic. The verdict would promise too much without them.
func nameExclusions(s *finding.Summary, b *body, topics, groups []string) {
	if s.ExpectedGroups == 0 {
		return
	}
	// With two flows, each usually excludes the groups of the other.
	isChecked := lists.SetOf(b.Groups, func(g finding.GroupOutcome) string { return g.Group })
	s.ExcludedTopics = sorted.Set(topics)
	names := slices.DeleteFunc(slices.Clone(s.ExcludedTopics), func(topic string) bool {
		return slices.Contains(b.Groups[0].ExcludedTopics, topic) && b.Groups[0].Outcome == finding.OutcomeExcluded // the example names it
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

// topicsExcludedOnPurpose returns the topics that a checked group consumes, and that a filter leaves out.
func topicsExcludedOnPurpose(model *flow.Model) (topics []string) {
	for _, f := range model.Flows {
		for _, row := range f.GroupPartitions {
			if row.Part >= 0 && standing.RowOf(row).Exclusion == standing.ExcludedOnPurpose && !comesFromTarget(row) {
				topics = append(topics, row.Topic)
			}
		}
	}
	return topics
}

// comesFromTarget reports whether a flow leaves a topic out because its records travel the other way.
func comesFromTarget(row flow.GroupPartition) bool {
	return standing.Of(row.Flow).Judged != standing.ByOffsets || activity.IsReplicatedBack(row.Flow, row.Topic) == tristate.Yes
}

// nameLimitsOfProtection adds to the headline what an operator must know before relying on it.
func nameLimitsOfProtection(s *finding.Summary, model *flow.Model, b *body) {
	var unprotected, onBoth []string
	for _, f := range model.Flows {
		onBoth = append(onBoth, f.GroupsOfBoth...)
		unprotected = append(unprotected, standing.RosterOf(f).CutOff...)
	}
	list := func(ids []string) string {
		return flow.JoinTruncated(sorted.Set(ids), 3)
	}
	limits := ""
	if slices.ContainsFunc(b.Groups, func(g finding.GroupOutcome) bool { return g.NeedsCutover }) {
		limits += "; a failover must go through cutover"
	}
	if s.OutOfScopeGroups > 0 && s.ExpectedGroups > 0 {
		who := "the filters"
		if slices.ContainsFunc(b.SkippedGroups, func(g finding.SkippedGroups) bool { return g.Filter == finding.IgnoreEntryFilter }) {
			who = "the filters and your settings"
		}
		s.Headline += "; " + who + " leave out " + finding.FormatCount(s.OutOfScopeGroups) + " more"
	}
	if len(unprotected) > 0 {
		limits += "; no standby for " + list(unprotected)
	}
	s.Headline, s.Text = s.Headline+limits, s.Text+limits
	for _, f := range model.Flows {
		addRemark(s, describeSharedGroups(f, b.Groups))
		addRemark(s, describeUnselectedFeeders(f, b.Groups))
		addRemark(s, describeUnreadHomes(f, b.Groups))
	}
	if len(onBoth) > 0 && s.ExpectedGroups > 0 {
		addRemark(s, "on both clusters by design, and not checked: "+list(onBoth))
	}
}

// qualifyUnconfirmedResume keeps the headline from promising more than the verdict does, or that nothing is skipped
// while a check of that could not run.
func qualifyUnconfirmedResume(s *finding.Summary, b *body) {
	promisesResume := s.ResumingGroups == s.ExpectedGroups && s.MovedGroups < s.ExpectedGroups
	isAccuracyUnknown := slices.ContainsFunc(b.Stages, func(stage finding.StageStatus) bool {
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

func hasAcceptedRow(b *body) bool {
	return slices.ContainsFunc(b.Partitions, func(row finding.PartitionResult) bool { return row.Accepted })
}

func hasAnsweredType(model *flow.Model) bool {
	return slices.ContainsFunc(model.Flows, checkpoints.HasAnsweredType)
}

func exclusionsText(b *body) string {
	var left []string
	for _, s := range b.SkippedGroups {
		if s.IsDetail {
			continue
		}
		left = append(left, fmt.Sprintf("%s: %s (%s)", finding.CountWithNoun(s.Count, "group"), s.Reason, flow.JoinTruncated(s.Examples, 3)))
	}
	for i := range b.Partitions {
		if p := &b.Partitions[i]; p.Outcome == finding.OutcomeExcluded && p.Resume != nil {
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
func nameUnintendedSettings(s *finding.Summary, b *body) {
	var unintended []*finding.Finding
	for i := range b.Findings {
		f := &b.Findings[i]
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
	s.Text, s.Remarks = s.Text+". "+note, append(s.Remarks, note)
}
