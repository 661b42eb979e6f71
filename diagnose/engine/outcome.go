package engine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/lag"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// outcomeOf returns what a failover now would mean for a group partition. If status is a finding code, cause is that finding.
func outcomeOf(row flow.GroupPartition, status, note string, cause *candidate, budget int64) (finding.FailoverOutcome, *finding.ResumePoint) {
	failover := outcome.Predict(row)
	start := failover.ResumePoint
	if cause != nil && cause.acceptReason != "" {
		return finding.OutcomeExcluded, &finding.ResumePoint{Why: acceptedPrefix + cause.acceptReason}
	}
	if why := missingRecordsReason(row, failover.Outcome, cause); why != "" {
		return finding.OutcomeRecordsMissing, &finding.ResumePoint{
			Why:          why,
			Unreplicated: start.Unreplicated,
			LacksState:   cause.finding.Code == codes.StreamsStateMissing,
		}
	}
	isAboutOffset := failover.Outcome != finding.OutcomeRecordsMissing && failover.Outcome != finding.OutcomeExcluded
	if row.Flow.IsReturnFlow() && row.Part >= 0 && isAboutOffset {
		return returnFlowOutcome(row)
	}
	refuted := cause != nil && cause.finding.Severity == finding.Error // after an error finding, do not expect pending checkpoints or commits
	waits := hasReplicationLag(row)
	tooManyDuplicates := start.Duplicates != nil && !start.Duplicates.IsAtMost(budget)
	offsetIsDue := failover.Outcome != finding.OutcomeResumes || tooManyDuplicates
	pending := func(why string) (finding.FailoverOutcome, *finding.ResumePoint) {
		start.Why = cmp.Or(why, start.Why)
		return pendingOutcome(row, start, offsetIsDue, refuted)
	}
	remark := cause != nil && cause.finding.Severity == finding.Info
	switch failover.Outcome {
	case finding.OutcomeNoOffset, finding.OutcomeRecordsMissing:
		if cause != nil && !refuted { // the finding's code replaced the status, so assess again whether a commit is pending
			own := assess(row).status
			start.Stalled = own == statusUnknown
			if own == statusPending {
				status = own
			}
		}
		switch {
		case refuted, start.Missing != nil:
		case status == statusPending, remark:
			return pending(note)
		case status == statusOK: // the target lacks an offset only because the source has no usable one either
			start.Why = note
			return finding.OutcomeResumes, new(start)
		case status == statusUnknown && row.Flow.Model.IsFromPaste() && row.TargetOffset().Absent():
			start.Why = fmt.Sprintf("it has no offset for %s-%d on %s, and the pasted output does not show why", row.TargetTopicName, row.Part, row.Flow.Target)
			return finding.OutcomeUnknown, new(start)
		case status == statusUnknown:
			start.Why = cmp.Or(note, start.Why)
			return finding.OutcomeUnknown, new(start)
		}
		return failover.Outcome, new(start)
	case finding.OutcomeResumes:
		switch {
		case tooManyDuplicates && (refuted || !willDuplicatesFitLimit(failover.DuplicatesAfterSync, waits, budget)):
			return finding.OutcomeDuplicates, &failover.ResumePoint
		case waits && start.Unreplicated.Min == 0 && row.Flow.Model.IsFromPaste():
			start.Why = "no records are skipped, but the pasted output does not show whether the newest records are replicated; from 3.4.1 on, offset syncs show that (--mm2-version)"
			return finding.OutcomeUnknown, new(start)
		case waits:
			return pending(fmt.Sprintf("replication lag of %s%s in %s-%d", start.Unreplicated.WithNoun("record"),
				lagTimeText(row), row.Topic, row.Part))
		case tooManyDuplicates:
			return pending(note)
		}
	}
	return failover.Outcome, &failover.ResumePoint
}

// lagTimeText returns text such as " and 5 min" for the age of the oldest unreplicated record, or "" if it has no known
// timestamp.
func lagTimeText(row flow.GroupPartition) string {
	if p := row.Progress(); p.HasDatedBacklog() {
		return " and " + finding.FormatAge(p.AgeMs.OrZero())
	}
	return ""
}

// hasReplicationLag reports whether records wait, or may do so unseen: other producers may hide the lag, or neither the
// source connector's progress is known nor whether MirrorMaker 2 runs.
func hasReplicationLag(row flow.GroupPartition) bool {
	if outcome.Predict(row).Unreplicated == nil {
		return false
	}
	p := row.Progress()
	liveness, _ := row.Flow.Liveness()
	mayBeUnseen := liveness == flow.LivenessUnknown && p.NextUnknown != nil && !p.Waiting.IsAtMost(p.Allowance.ForFault)
	return p.Records > 0 || p.HasUnconfirmedGrowth || mayBeUnseen
}

// isReplicationStalled reports whether the group waits for records that do not arrive.
func isReplicationStalled(row flow.GroupPartition) bool {
	return outcome.Predict(row).Unreplicated != nil && row.Progress().State == lag.Stalled
}

// willDuplicatesFitLimit reports whether the number of duplicates will be at most budget (--max-duplicates) once the
// pending checkpoints are committed. later is the range of duplicates at that point. While replication lags (waits is
// true), only the minimum of that range counts, because new offset syncs will narrow it.
func willDuplicatesFitLimit(later *finding.CountRange, waits bool, budget int64) bool {
	return later.IsAtMost(budget) || waits && later != nil && later.Min <= budget
}

func exactValue(s *finding.CountRange) snapshot.Fact[int64] {
	if !s.IsExact() {
		return snapshot.Fact[int64]{}
	}
	return snapshot.KnownFact(s.Min)
}

const acceptedPrefix = "accepted: "

// outcomeRank ranks failover outcomes; higher is worse. An unknown outcome ranks below a proven loss.
var outcomeRank = map[finding.FailoverOutcome]int{
	finding.OutcomeExcluded:       0,
	finding.OutcomeResumes:        1,
	finding.OutcomePending:        2,
	finding.OutcomeDuplicates:     3,
	finding.OutcomeUnknown:        4,
	finding.OutcomeNoOffset:       5,
	finding.OutcomeSkipsRecords:   6,
	finding.OutcomeWrongTopic:     7,
	finding.OutcomeRecordsMissing: 8,
}

func groupOutcomes(rows []finding.PartitionResult) []finding.GroupOutcome {
	type id struct{ flow, group string }
	at := map[id]int{}
	var out []finding.GroupOutcome
	var worst []*finding.PartitionResult // per group: the partitions with the worst outcome, combined into one
	for i := range rows {
		r := &rows[i]
		if r.Outcome == finding.OutcomeExcluded || r.Outcome == "" {
			continue
		}
		k := id{r.Flow, r.Group}
		n, ok := at[k]
		if !ok {
			n = len(out)
			at[k] = n
			zero := func() *finding.CountRange { return finding.CountBetween(0, 0) }
			out, worst = append(out, finding.GroupOutcome{
				Flow:         r.Flow,
				Group:        r.Group,
				Outcome:      r.Outcome,
				Duplicates:   zero(),
				Skipped:      zero(),
				Unreplicated: zero(),
				Missing:      zero(),
			}), append(worst, r)
		}
		g := &out[n]
		g.Partitions++
		g.Stalled = g.Stalled || r.Resume.Stalled
		g.Moved = g.Moved || r.Resume.Moved
		g.AwaitsOffset = g.AwaitsOffset || awaitsFirstOffset(r)
		if outcomeRank[r.Outcome] > outcomeRank[g.Outcome] {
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
		g.Missing.Add(r.Resume.Missing)
	}
	for i := range out {
		out[i].Text = groupText(&out[i], worst[i])
	}
	slices.SortStableFunc(out, func(a, b finding.GroupOutcome) int {
		return cmp.Or(cmp.Compare(outcomeRank[b.Outcome], outcomeRank[a.Outcome]), cmp.Compare(pendingRank(b.Stalled, b.AwaitsOffset), pendingRank(a.Stalled, a.AwaitsOffset)),
			cmp.Compare(b.Missing.Min+b.Skipped.Min, a.Missing.Min+a.Skipped.Min), cmp.Compare(a.Flow, b.Flow), cmp.Compare(a.Group, b.Group))
	})
	return out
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
	if a.Outcome != finding.OutcomeNoOffset && a.Outcome != finding.OutcomeWrongTopic {
		return a
	}
	row, sum := *a, *a.Resume
	sum.Skipped = sum.Skipped.Plus(b.Resume.Skipped)
	if b.Resume.Missing != nil {
		sum.Missing = sum.Missing.Plus(b.Resume.Missing)
	}
	if sum.SkippedIfLatest != nil || b.Resume.SkippedIfLatest != nil {
		sum.SkippedIfLatest = sum.SkippedIfLatest.Plus(b.Resume.SkippedIfLatest)
		sum.DuplicatesIfEarliest = sum.DuplicatesIfEarliest.Plus(b.Resume.DuplicatesIfEarliest)
	}
	row.Resume = &sum
	return &row
}

// groupText describes a group's failover outcome, such as "would skip 12 records on b". The caller puts the group ID in front.
func groupText(g *finding.GroupOutcome, worst *finding.PartitionResult) string {
	target := mm2.ParseFlowID(g.Flow).Target
	switch w := worst.Resume; g.Outcome {
	case finding.OutcomeResumes:
		if g.Moved {
			return "has moved to " + target
		}
		return "would resume correctly: " + resumeCountsText(g.Duplicates, g.AssumesRepeats)
	case finding.OutcomePending:
		if w.Duplicates == nil {
			return "has no offset on " + target + " yet: " + w.Why + dueText(w)
		}
		if w.Stalled {
			return "waits for MirrorMaker 2, which shows no progress: " + w.Why
		}
		return "would receive " + g.Duplicates.WithNoun("duplicate") + ", and is waiting for " +
			"MirrorMaker 2: " + w.Why + dueText(w)
	case finding.OutcomeDuplicates:
		return "would skip no records, but receive " + g.Duplicates.WithNoun("duplicate") + ". The " +
			"--max-duplicates limit is exceeded in at least one partition"
	case finding.OutcomeSkipsRecords:
		return fmt.Sprintf("would skip %s on %s", g.Skipped.WithNoun("record"), target)
	case finding.OutcomeNoOffset:
		if w.Missing != nil { // auto.offset.reset=earliest would look harmless, but cannot bring these back
			return fmt.Sprintf("has no usable offset on %s, and would miss %s that the target has "+
				"already deleted", target, w.Missing.WithNoun("record"))
		}
		if w.SkippedIfLatest == nil {
			return "has no usable offset on " + target + ": auto.offset.reset decides where it starts"
		}
		return fmt.Sprintf("has no usable offset on %s, so it would skip %s with auto.offset.reset=latest, or "+
			"receive %s with auto.offset.reset=earliest",
			target, w.SkippedIfLatest.WithNoun("record"), w.DuplicatesIfEarliest.WithNoun("duplicate"))
	case finding.OutcomeRecordsMissing:
		if w.LacksState {
			return fmt.Sprintf("would resume on %s with empty state stores, because %s", target, w.Why)
		}
		if w.Missing == nil && w.Unreplicated != nil && w.Unreplicated.Min > 0 && worst.Committed.Target.Known() {
			return fmt.Sprintf("would find no new records on %s: %s", target, w.Why)
		}
		if w.Missing == nil {
			return fmt.Sprintf("would find no records on %s: %s", target, w.Why)
		}
		return fmt.Sprintf("would miss %s, because they are not on %s and will not be "+
			"replicated", g.Missing.WithNoun("record"), target)
	case finding.OutcomeWrongTopic:
		text := fmt.Sprintf("would consume %s on %s instead of the target topic %s",
			w.ConsumedTopic, target, worst.TargetTopic)
		if w.Skipped != nil {
			text += ", which has " + w.Skipped.WithNoun("unconsumed record")
		}
		return text
	}
	return "may or may not resume correctly: " + worst.Resume.Why
}

func summarizeOutcomes(r *finding.Report, budget int64) {
	s := &r.Summary
	s.MaxDuplicates, s.ExpectedGroups = budget, len(r.Groups)
	if len(r.Groups) == 0 {
		setSummaryText(s, "no group was checked, so the outcome of a failover is unknown", "; ", exclusionsText(r))
		return
	}
	s.Duplicates, s.Unreplicated = finding.CountBetween(0, 0), finding.CountBetween(0, 0)
	waiting, unknown := 0, 0
	for i := range r.Groups {
		g := &r.Groups[i]
		s.Duplicates, s.Unreplicated = s.Duplicates.Plus(g.Duplicates), s.Unreplicated.Plus(g.Unreplicated)
		if g.AwaitsOffset {
			s.GroupsAwaitingOffset++
		}
		if g.Moved && outcomeRank[g.Outcome] <= outcomeRank[finding.OutcomePending] {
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
	worst := r.Groups[0]
	s.Outcome = worst.Outcome
	resume := "would resume correctly on " + targetOf(r.Groups)
	counts := resumeCountsText(s.Duplicates, slices.ContainsFunc(r.Groups, func(g finding.GroupOutcome) bool { return g.AssumesRepeats }))
	switch {
	case s.ExpectedGroups == 1 && s.ResumingGroups == 1 && worst.Moved:
		setSummaryText(s, "group "+worst.Group+" "+worst.Text, "", "")
	case s.ResumingGroups == s.ExpectedGroups && s.MovedGroups == s.ExpectedGroups:
		setSummaryText(s, fmt.Sprintf("all %d groups have moved to %s", s.MovedGroups, targetOf(r.Groups)), "", "")
	case s.ResumingGroups == s.ExpectedGroups && s.MovedGroups > 0:
		setSummaryText(s, fmt.Sprintf("all %d groups %s (%d already moved)", s.ExpectedGroups, resume, s.MovedGroups), ": ", counts)
	case s.ExpectedGroups == 1 && s.ResumingGroups == 1:
		setSummaryText(s, "group "+worst.Group+" "+resume, ": ", counts)
	case s.ResumingGroups == s.ExpectedGroups:
		setSummaryText(s, fmt.Sprintf("all %d groups %s", s.ExpectedGroups, resume), ": ", counts)
	case s.ExpectedGroups == 1:
		s.Text = "group " + worst.Group + " " + worst.Text
		s.Headline, s.Detail = singleGroupHeadline(&worst), worst.Group+" "+worst.Text
	default:
		headline := fmt.Sprintf("%d of %d groups %s", s.ResumingGroups, s.ExpectedGroups, resume)
		if waiting > 0 && s.GroupsAwaitingOffset > 0 {
			headline += fmt.Sprintf(" (%d still without an offset there)", s.GroupsAwaitingOffset)
		} else if waiting > 0 {
			headline += fmt.Sprintf(" (%d waiting for MirrorMaker 2)", waiting)
		}
		if waiting == s.ExpectedGroups && s.GroupsAwaitingOffset == 0 { // "0 of 3 would resume" would read as a fault
			headline = fmt.Sprintf("all %d groups are waiting for MirrorMaker 2 to catch up", waiting)
		}
		if unknown > 0 {
			headline += fmt.Sprintf(" (%d unknown)", unknown)
		}
		example := "Group " + worst.Group + " " + worst.Text
		if s.ExpectedGroups-s.ResumingGroups-waiting > 1 {
			example = "For example, " + worst.Group + " " + worst.Text
		}
		setSummaryText(s, headline, ". ", example)
	}
}

// nameExclusions adds to the summary what the filters exclude and a failover may need: the topics that a checked group
// consumes, and the groups that consume a replicated topic. The verdict would promise too much without them.
func nameExclusions(r *finding.Report, topics, groups []string) {
	s := &r.Summary
	if s.ExpectedGroups == 0 {
		return
	}
	isChecked := map[string]bool{} // with two flows, each usually excludes the groups of the other
	for _, g := range r.Groups {
		isChecked[g.Group] = true
	}
	s.ExcludedTopics = slices.Compact(slices.Sorted(slices.Values(topics)))
	names := slices.Clone(s.ExcludedTopics)
	for _, id := range slices.Compact(slices.Sorted(slices.Values(groups))) {
		if !isChecked[id] {
			names = append(names, "group "+id)
		}
	}
	if len(names) == 0 {
		return
	}
	note := "MirrorMaker 2's filters exclude " + flow.JoinTruncated(names, 3) + ", which mm2doctor did not check"
	s.Text += "; " + note
	if s.Detail != "" {
		note = s.Detail + ". " + note
	}
	s.Detail = note + ". If a failover needs an excluded topic or group, name it with --topic or --group to see " +
		"how to include it"
}

func setSummaryText(s *finding.Summary, headline, separator, detail string) {
	s.Text, s.Headline, s.Detail = headline, headline, detail
	if detail != "" {
		s.Text += separator + detail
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
	case s.ExpectedGroups == 0 && needsNoGroups(model):
		return true
	case s.ExpectedGroups == 0: // no group is expected to fail over; that is healthy only if the user chose to ignore a finding
		return slices.ContainsFunc(r.Partitions, func(row finding.PartitionResult) bool { return row.Accepted })
	case s.Outcome != finding.OutcomeResumes && s.Outcome != finding.OutcomePending:
		return false
	case r.PastedInputs.IsOffline(): // pasted output cannot show progress, so a pending partition does not count as healthy
		return !r.HasStalledPartition() && !slices.ContainsFunc(r.Partitions, func(row finding.PartitionResult) bool { return row.Status == statusPending })
	}
	return !r.HasStalledPartition() && !slices.ContainsFunc(r.Flows, func(f finding.FlowInfo) bool {
		return f.LastActivity == nil && f.Running != "yes" && slices.ContainsFunc(r.Groups, func(g finding.GroupOutcome) bool { return g.Flow == f.Name })
	})
}

func resumeCountsText(duplicates *finding.CountRange, assumesRepeats bool) string {
	if assumesRepeats {
		return "0 skipped unless the target has other producers, " + duplicates.WithNoun("duplicate")
	}
	return "0 skipped, " + duplicates.WithNoun("duplicate")
}

func exclusionsText(r *finding.Report) string {
	var left []string
	for _, s := range r.SkippedGroups {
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
	return "excluded: " + strings.Join(left, "; ")
}
