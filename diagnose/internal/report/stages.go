package report

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/worker"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var stageNames = [5]string{"replication", "offset syncs", "checkpoints", "commit", "accuracy"}

func stageStatuses(diagnosed causes.Flow, info finding.FlowInfo, findings []finding.Finding) []finding.StageStatus {
	f, rows := diagnosed.Flow, diagnosed.Rows
	isNotFound := slices.ContainsFunc(findings, func(fd finding.Finding) bool { return fd.Code == codes.FlowNotFound && fd.Flow == f.Name() })
	out := make([]finding.StageStatus, 5)
	for i := range out {
		l := finding.Stage(i)
		out[i] = finding.StageStatus{Flow: f.Name(), Stage: l, Name: stageNames[i], Status: stageStatus(diagnosed, l, findings, isNotFound)}
		if code := cmp.Or(errorThatBlocks(l, rows), causeOfErrorAt(l, f, findings)); out[i].Status != finding.StageBroken && code != 0 {
			out[i].Status, out[i].Codes = finding.StageBroken, []string{code.String()}
		}
		for _, fd := range findings {
			if fd.Flow == f.Name() && fd.Stage == l && fd.Severity >= finding.Warning && !slices.Contains(out[i].Codes, fd.CodeText) {
				out[i].Codes = append(out[i].Codes, fd.CodeText)
			}
		}
	}
	summarizeStages(f, out, rows)
	describeUnusedStages(f, out)
	for i := range out {
		isBrokenByFinding := out[i].Status == finding.StageBroken && len(out[i].Codes) > 0
		if isNotFound {
			out[i].SetText("", "not checked, see MM2D-005")
		} else if isBrokenByFinding && out[i].Stage == finding.StageCheckpoints && !slices.ContainsFunc(rows, isChecked) {
			out[i].SetText("", "see "+out[i].Codes[0])
		}
	}
	addReturnedToStages(f, out, diagnosed.ReturnedRows)
	addStaleToStages(out, diagnosed.StaleRows)
	describeReplication(info, &out[finding.StageReplication])
	return out
}

// errorThatBlocks returns the code of an error at an earlier stage which keeps some row's link from being renewed, or 0.
func errorThatBlocks(stage finding.Stage, rows []causes.Row) finding.Code {
	for _, row := range rows {
		if row.IsBlocked && row.Result.Status.Stage() < stage && isHeldUpAt(stage, row.Partition) {
			return row.Result.Status.Code
		}
	}
	return 0
}

// causeOfErrorAt returns the code of the finding under which an error of the stage is listed, or 0. While replication is broken,
// a missing offset-syncs topic is such an error, although it has no finding.
func causeOfErrorAt(stage finding.Stage, f *flow.Flow, findings []finding.Finding) finding.Code {
	isErrorOfStage := func(x finding.RelatedFinding) bool {
		entry := finding.LookupSlug(x.Slug)
		return x.Severity == finding.Error && entry != nil && entry.Stage == stage
	}
	for _, fd := range findings {
		explainsTopic := stage == finding.StageOffsetSyncs && fd.Stage == finding.StageReplication && f.Syncs.Absent()
		if fd.Flow == f.Name() && fd.Severity == finding.Error && (explainsTopic || slices.ContainsFunc(fd.Consequences, isErrorOfStage)) {
			return fd.Code
		}
	}
	return 0
}

// isHeldUpAt takes a row with a broken link before the stage. No commit advances behind that, also if none is outstanding.
func isHeldUpAt(stage finding.Stage, row flow.GroupPartition) bool {
	switch stage {
	case finding.StageCommit:
		return !row.TargetOffset().Unknown()
	case finding.StageCheckpoints:
		return row.Checkpoint().Absent() || standing.ChainOf(row).Checkpoint.State == standing.Late
	case finding.StageOffsetSyncs:
		return row.SyncSummary().Absent() || standing.ChainOf(row).OffsetSync.State == standing.Late
	}
	return false
}

func stageStatus(diagnosed causes.Flow, l finding.Stage, findings []finding.Finding, isNotFound bool) finding.StageState {
	f, rows, worst := diagnosed.Flow, diagnosed.Rows, finding.Severity(0)
	for _, fd := range findings {
		if fd.Flow == f.Name() && fd.Stage == l {
			worst = max(worst, fd.Severity)
		}
	}
	switch worst {
	case finding.Error:
		return finding.StageBroken
	case finding.Warning:
		return finding.StageDegraded
	}
	if isNotFound || isStageUnreadable(diagnosed, l) || l == finding.StageAccuracy && (countUnknownLogEnds(rows) > 0 || f.Syncs.Unknown() && hasTargetOffsets(rows)) {
		return finding.StageUnknown
	}
	moving := false
	for i := range rows {
		j := &rows[i]
		if j.Result.Status.State == finding.PartitionUnknown && (j.Stage == l || j.Stage < 0) {
			return finding.StageUnknown
		}
		if f.Model.IsFromPaste() && j.Result.Disposition != finding.DispositionIntended && j.Partition.Part >= 0 && !isShownInPaste(l, j.Partition) {
			return finding.StageUnknown
		}
		if l == finding.StageCommit && j.Result.Disposition != finding.DispositionIntended && j.Result.Committed.Target.Unknown() {
			return finding.StageUnknown
		}
		if l == finding.StageReplication && hasLagWithoutProgress(j) {
			return finding.StageUnknown
		}
		isAwaited := j.Result.Status.State == finding.PartitionPending && (j.Result.Outcome != finding.OutcomeResumes || f.Model.IsFromPaste())
		moving = moving || (j.IsLate() || isAwaited) && j.Stage == l
	}
	if moving {
		return finding.StagePending
	}
	return finding.StageOK
}

// isShownInPaste reports whether pasted CLI output shows that the group partition has completed stage l, such as having a checkpoint.
func isShownInPaste(l finding.Stage, row flow.GroupPartition) bool {
	source := row.SourcePartition().ValueOr(snapshot.Partition{})
	switch end, _ := row.TargetLogEndOffset(); {
	case source.End.ValueOr(-1) == source.Start.ValueOr(0):
		return true
	case l == finding.StageReplication:
		return end > 0
	case l == finding.StageOffsetSyncs:
		return row.SyncSummary().Known()
	case l == finding.StageCheckpoints:
		return row.Checkpoint().Known()
	case l == finding.StageAccuracy && (mayBeBelowLogStart(row) || hasUnexplainedGap(row)):
		return false
	}
	return row.TargetOffset().Known() && row.Checkpoint().Known()
}

// mayBeBelowLogStart reports whether a group has records left to consume, and pasted output does not show that the target still
// has them. kafka-consumer-groups prints only the end of a log.
func mayBeBelowLogStart(row flow.GroupPartition) bool {
	offset, hasOffset := row.TargetOffset().Value()
	log := row.TargetPartition().OrZero()
	hasConsumedAll := row.SourceOffset().OrZero() >= offsetbounds.SourceEndOrUnbounded(row)
	return hasOffset && offset < log.End.OrZero() && log.Start.Unknown() && !hasConsumedAll
}

// isStageUnreadable reports whether data that is needed to judge stage l of the flow, such as a cluster's groups or the
// checkpoints topic, is unknown.
func isStageUnreadable(diagnosed causes.Flow, l finding.Stage) bool {
	f := diagnosed.Flow
	if diagnosed.UnreadableStages[l] || f.Src.Groups().Unknown() { // every stage needs the source's group list
		return true
	}
	if (f.AllSourceGroupsMayBeHidden() || f.SourceListGroupsError() != nil && len(f.GroupPatterns) == 0) && l >= finding.StageCheckpoints {
		return true
	}
	if state := f.Model.Snap.UnreadState(); l == finding.StageAccuracy && state != nil && state.Exists {
		return true // the file may know of harm that the clusters no longer show
	}
	switch l {
	case finding.StageReplication:
		return f.Src.Topics.Unknown() || f.Dst.Topics.Unknown() || worker.LivenessUnknownReason(f.Model, flow.CheckSubject{Flow: f}) != nil
	case finding.StageOffsetSyncs:
		return f.Syncs.Unknown() && !everyRowHasCheckpoint(f)
	case finding.StageCheckpoints:
		return f.CheckpointSummary.Unknown() || f.Log.Reason().IsRequestFailure() || diagnosed.UnreadableStages[finding.StageNone]
	case finding.StageCommit, finding.StageAccuracy:
		return f.Dst.Groups().Unknown()
	}
	return false
}

func countUnknownLogEnds(rows []causes.Row) int {
	n := 0
	for i := range rows {
		row := rows[i].Partition
		if !isChecked(rows[i]) || !row.TargetOffset().Known() {
			continue
		}
		if _, ok := row.TargetLogEndOffset(); !ok && !row.TargetPartition().Absent() {
			n++
		}
	}
	return n
}

func hasTargetOffsets(rows []causes.Row) bool {
	return slices.ContainsFunc(rows, func(j causes.Row) bool {
		return isChecked(j) && j.Partition.TargetOffset().Known()
	})
}

func everyRowHasCheckpoint(f *flow.Flow) bool {
	for _, row := range f.GroupPartitions {
		if !row.Checkpoint().Known() {
			return false
		}
	}
	return len(f.GroupPartitions) > 0
}

func summarizeStages(f *flow.Flow, out []finding.StageStatus, rows []causes.Row) {
	now := f.Model.SnapshotEndMs
	topics, copies := map[string]bool{}, map[string]bool{}
	withCheckpoint, withTargetOffset, unreadOffsets, judgedRows, beyond, frozen, wrong := 0, 0, 0, 0, 0, 0, 0
	for i := range rows {
		j := &rows[i]
		if !isChecked(*j) {
			continue
		}
		judgedRows++
		topics[j.Partition.Topic] = true
		if j.Partition.TargetTopic().Known() {
			copies[j.Partition.Topic] = true
		}
		if j.Result.Checkpoint.Known() {
			withCheckpoint++
		}
		if j.Result.Committed.Target.Unknown() {
			unreadOffsets++
		}
		if t, st := j.Partition.TargetOffset().Get(); st == snapshot.Known && t >= 0 {
			withTargetOffset++
			switch at := j.Result.Status.Stage(); {
			case j.Result.Disposition != finding.DispositionFaulty || at > finding.StageCommit:
			case j.Result.Status.Code == codes.FailbackReinjects: // the offsets still advance
			case at < finding.StageCommit:
				frozen++
			default:
				wrong++
			}
			if end, ok := j.Partition.TargetLogEndOffset(); ok && t > end {
				beyond++
			}
		}
	}
	committedOffsets := finding.CountWithNoun(judgedRows, "committed offset")
	out[0].Facts = finding.NamedValues{{Name: "topics", Value: len(topics)}, {Name: "copies", Value: len(copies)}}
	out[0].SetCounts("", fmt.Sprintf("%s has %s of %s", f.Target, finding.FormatCount(len(copies)), finding.CountWithNoun(len(topics), "consumed topic")))
	switch s, st := f.Syncs.Get(); st {
	case snapshot.Known:
		out[1].Facts = finding.NamedValues{{Name: "topic", Value: s.Topic}, {Name: "cluster", Value: s.Cluster}, {Name: "records", Value: s.Records}, {Name: "partitions", Value: len(s.Partitions)}, {Name: "newest", Value: s.LastRecordTime}}
		syncs := finding.CountWithNoun(int(s.Records), "sync")
		partitions := finding.CountWithNoun(len(s.Partitions), "partition")
		out[1].SetCounts(s.Topic+" on "+s.Cluster, syncs+" for "+partitions+newestAgeText(s.LastRecordTime, now))
	case snapshot.Absent:
		out[1].Text = fmt.Sprintf("%s does not exist on %s", f.SyncsTopic, f.SyncsCluster)
	default:
		setNotChecked(&out[1], "records of "+f.SyncsTopic, f.SyncsCluster, f.Syncs.Reason())
		if f.Excerpts.SyncCount > 0 {
			out[1].SetText("", f.SyncsTopic+" has offset syncs; the newest may not be shown")
		}
	}
	switch c, st := f.CheckpointSummary.Get(); st {
	case snapshot.Known:
		gs := map[string]bool{}
		for i := range c.Newest {
			gs[c.Newest[i].Group] = true
		}
		out[2].Facts = finding.NamedValues{{Name: "topic", Value: c.Topic}, {Name: "groups", Value: len(gs)}, {Name: "rows", Value: judgedRows}, {Name: "checkpointed", Value: withCheckpoint}, {Name: "newest", Value: c.LastRecordTime}}
		out[2].SetCounts(c.Topic, fmt.Sprintf("for %s of %s%s", finding.FormatCount(withCheckpoint), committedOffsets, newestAgeText(c.LastRecordTime, now)))
		if judgedRows == 0 {
			out[2].SetText(c.Topic, fmt.Sprintf("no partition to check; the checkpoints topic has "+
				"%s%s", finding.CountWithNoun(len(gs), "group"), newestAgeText(c.LastRecordTime, now)))
		}
	case snapshot.Absent:
		out[2].Text = fmt.Sprintf("%s does not exist on %s", f.CheckpointsTopic, f.Target)
	default:
		setNotChecked(&out[2], "records of "+f.CheckpointsTopic, f.Target, f.CheckpointSummary.Reason())
		if len(f.Excerpts.Checkpoints) > 0 {
			out[2].SetText("", f.CheckpointsTopic+" has checkpoints; the newest may not be shown")
		}
	}
	out[3].Facts = finding.NamedValues{{Name: "rows", Value: judgedRows}, {Name: "committed", Value: withTargetOffset}}
	out[3].SetCounts("", fmt.Sprintf("%s has %s of %s", f.Target, finding.FormatCount(withTargetOffset), committedOffsets))
	if frozen > 0 && out[3].Status != finding.StageOK {
		out[3].Text += fmt.Sprintf(", %s of them not advancing", finding.FormatCount(frozen))
	}
	if wrong > 0 {
		out[3].Text += fmt.Sprintf(", %s of them with a problem", finding.FormatCount(wrong))
	}
	if reason := f.Dst.Topics.Reason(); f.Dst.Topics.Unknown() {
		out[0].Facts = out[0].Facts[:1]
		setNotChecked(&out[0], "topics", f.Target, reason)
	}
	if judgedRows == 0 {
		for _, i := range []int{0, 3} {
			out[i].SetText("", "no partition to check")
		}
	}
	if beyond > 0 {
		out[3].Text += fmt.Sprintf(", %s of them out of range", finding.FormatCount(beyond))
	}
	for stage, done := range map[finding.Stage]int{
		finding.StageReplication: len(copies),
		finding.StageCheckpoints: withCheckpoint,
		finding.StageCommit:      withTargetOffset,
	} {
		if s := &out[stage]; s.Status == finding.StageOK && done == 0 {
			s.Label = finding.StageUnused
			if slices.ContainsFunc(rows, func(j causes.Row) bool { return j.Result.Outcome == finding.OutcomePending }) {
				s.Label = finding.StagePending
			}
		}
	}
	if unreadOffsets > 0 {
		out[3].Text += fmt.Sprintf(", %s could not be read", finding.FormatCount(unreadOffsets))
	}
	if reason := f.SourceListGroupsError(); reason != nil {
		note := "; the group list is incomplete: " + reason.String()
		out[2].Text += note
		if out[2].ShortText != "" {
			out[2].ShortText += note
		}
	}
	if f.AllSourceGroupsMayBeHidden() {
		out[3].SetText("no group is visible on "+f.Source, f.Src.GroupsMayBeHiddenReason().String())
	}
	if f.Src.Groups().Unknown() {
		for _, i := range []int{0, 3, 4} {
			setNotChecked(&out[i], "groups", f.Source, f.Src.Groups().Reason())
		}
		return
	}
	if f.Dst.Groups().Unknown() {
		setNotChecked(&out[3], "groups", f.Target, f.Dst.Groups().Reason())
		setNotChecked(&out[4], "groups", f.Target, f.Dst.Groups().Reason())
		out[3].Facts = out[3].Facts[:1]
		return
	}
	out[4].Facts = finding.NamedValues{{Name: "beyond the end", Value: beyond}}
	out[4].Text = "no offset is beyond its log end offset"
	if withTargetOffset == 0 {
		if out[4].Text = "no offset to check"; out[4].Status == finding.StageOK {
			out[4].Label = finding.StageUnused
		}
	}
	if f.Model.IsFromPaste() && slices.ContainsFunc(rows, func(j causes.Row) bool { return isChecked(j) && mayBeBelowLogStart(j.Partition) }) {
		out[4].Text += "; whether " + f.Target + " has deleted unconsumed records was not checked"
	}
	if f.Model.IsFromPaste() && slices.ContainsFunc(rows, func(j causes.Row) bool { return isChecked(j) && hasUnexplainedGap(j.Partition) }) {
		out[4].Text += "; whether the gaps in the source's offsets mean aborted or missing records was not checked"
	}
	if n := countUnknownLogEnds(rows); n > 0 {
		out[4].Text = fmt.Sprintf("%s could not be checked: the log end "+
			"offset is unknown", finding.CountWithNoun(n, "offset"))
	}
	if withTargetOffset > 0 && beyond == 0 && f.Syncs.Unknown() {
		out[4].Text = "no offset is beyond its log end offset; further checks need the offset syncs"
	}
	if withTargetOffset > 0 && out[4].Status == finding.StageDegraded {
		out[4].Text = "some offsets may not point at the right record"
	}
	if beyond == 0 && out[4].Status == finding.StageBroken {
		out[4].Text = "checkpoints or offsets point at the wrong record"
	}
	if beyond > 0 {
		out[4].Text = fmt.Sprintf("%s beyond the log end offset", finding.CountWithNoun(beyond, "offset"))
	}
}

func setNotChecked(stage *finding.StageStatus, facts, cluster string, reason *snapshot.UnknownReason) {
	why := reason.String()
	if reason.HasCode(snapshot.ReasonUnreachable) {
		why = cluster + " could not be reached"
	}
	stage.SetText("not checked", why)
	if reason.HasCode(snapshot.ReasonNotPasted) {
		stage.NotPasted = "the " + facts + " on " + cluster
	}
}

func newestAgeText(ms, now int64) string {
	if ms == 0 {
		return ""
	}
	return ", last change " + finding.FormatAge(now-ms) + " ago"
}

// isChecked reports whether a group partition counts in the summary of a stage: it is neither excluded on purpose nor a
// placeholder for a group whose offsets are unknown.
func isChecked(j causes.Row) bool {
	return j.Result.Disposition != finding.DispositionIntended && j.Partition.Part >= 0
}

// hasLagWithoutProgress is false where a later stage is what stands still: under traffic, some records always wait.
func hasLagWithoutProgress(j *causes.Row) bool {
	resume := j.Result.Resume
	if resume == nil || !resume.Stalled || resume.Unreplicated == nil || resume.Unreplicated.Min == 0 {
		return false
	}
	stage, isStop := j.StoppedStage()
	isLaterStage := isStop && stage >= finding.StageCheckpoints
	// Before a move, the lag is a doubt all the same, unless the group is already held back for its duplicates.
	return !isLaterStage || standing.ScopeOf(j.Partition.Flow.Model).IsForMove && !outcome.ExceedsDuplicatesLimit(j.Partition)
}

// addReturnedToStages makes the commit stage cover the partitions that have none of the earlier stages.
func addReturnedToStages(f *flow.Flow, stages []finding.StageStatus, rows []causes.Row) {
	if len(rows) == 0 {
		return
	}
	commit, withOffset := &stages[finding.StageCommit], 0
	for _, row := range rows {
		if row.Result.Resume.TargetOffset != nil && !row.Result.Resume.NeedsCutover {
			withOffset++
		}
		stage := &stages[max(row.Stage, finding.StageCommit)]
		if row.Result.Status.State == finding.PartitionUnknown && stage.Status == finding.StageOK {
			stage.Status, stage.Label = finding.StageUnknown, ""
		}
	}
	note := fmt.Sprintf("; in topics from %s, %s of %s have one", f.Target, finding.FormatCount(withOffset), finding.FormatCount(len(rows)))
	if commit.Text += note; commit.ShortText != "" {
		commit.ShortText += note
	}
}

// addStaleToStages keeps the accuracy stage from passing while an offset is in doubt.
func addStaleToStages(stages []finding.StageStatus, rows []causes.Row) {
	isInDoubt := func(row causes.Row) bool { return row.Result.Status.State == finding.PartitionUnknown }
	if stage := &stages[finding.StageAccuracy]; stage.Status == finding.StageOK && slices.ContainsFunc(rows, isInDoubt) {
		stage.Status, stage.Label = finding.StageUnknown, ""
	}
}
