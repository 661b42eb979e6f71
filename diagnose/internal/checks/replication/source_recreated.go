package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
)

var sourceRecreated = check.Check{
	Code:        codes.ReplicatedFromTheMiddle,
	Granularity: finding.PerGroupPartition,
	Applies:     flow.MayPassCheckpointFilters,
}.OnRow(findRecreatedSource)

var sourceRecreatedWithoutGroups = check.Check{
	Code:        codes.ReplicatedFromTheMiddle,
	Granularity: finding.PerPartition,
	Applies:     isJudgedWithoutGroups,
}.OnRow(findProvenRecreatedSource)

// findProvenRecreatedSource leaves a mere suspicion to the summary, which names the partition as not counted.
func findProvenRecreatedSource(row flow.GroupPartition) check.Problem {
	if start := row.Recreation().LateStart; start == nil || start.MinStart == 0 {
		return nil
	}
	return recreatedSource{row: row, isProved: true}
}

// findRecreatedSource reports a group that has yet to consume records of a recreated source topic which MirrorMaker 2
// passed over, because it resumed at the offset that it had stored for the old topic.
func findRecreatedSource(row flow.GroupPartition) check.Problem {
	missing, why := row.MissingAfterRecreation()
	if why == "" || standing.RowOf(row).Progress == standing.Moved {
		return nil
	}
	return recreatedSource{row: row, isProved: missing != nil || provenTopicsCache.PerFlow(row.Flow, topicsWithProvenVictim)[row.Topic]}
}

var provenTopicsCache flow.Cache[map[string]bool]

// topicsWithProvenVictim returns the recreated topics of which some group is sure to miss records. They need no second finding
// for the groups that only may.
func topicsWithProvenVictim(f *flow.Flow) map[string]bool {
	topics := map[string]bool{}
	for _, row := range f.GroupPartitions {
		needsRecords := row.PassesCheckpointFilters().ValueOr(true) && standing.RowOf(row).Progress != standing.Moved
		if missing, _ := row.MissingAfterRecreation(); missing != nil && needsRecords {
			topics[row.Topic] = true
		}
	}
	return topics
}

type recreatedSource struct {
	row      flow.GroupPartition
	isProved bool
}

func (p recreatedSource) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	r := row.Recreation().LateStart
	fd := &finding.Finding{
		Title:    "The {topic} {was|were} recreated, and {its|their} first records were not replicated",
		Severity: finding.Error,
		Kind:     "source recreated",
		Cause: fmt.Sprintf("MirrorMaker 2 resumed %s-%d at the offset that it had stored for an earlier topic of that "+
			"name. The first record on %s is %s newer than the first record on %s",
			row.Topic, row.Part, f.Source, finding.FormatAge(r.OnSource-r.OnTarget), f.Target),
		Consequence: "After a failover, consumers get records of the old topic instead of the first records of the new one.",
	}
	switch {
	case p.isProved:
	case r.MinStart > 0: // only the size of the gap is in doubt
		fd.Title, fd.Severity, fd.Kind = "The {topic} {was|were} recreated, and the target may lack unconsumed records", finding.Warning, "maybe recreated"
		fd.Consequence = "After a failover, consumers may miss some of the first records of the new topic."
	default:
		fd.Title, fd.Severity, fd.Kind = "The {topic} {seems|seem} to have been recreated", finding.Warning, "maybe recreated"
		fd.Cause = fmt.Sprintf("the first record of %s-%d on %s is %s newer than the first record on %s. Either MirrorMaker 2 resumed at "+
			"the offset that it had stored for an earlier topic of that name, or a producer has dated that record ahead",
			row.Topic, row.Part, f.Source, finding.FormatAge(r.OnSource-r.OnTarget), f.Target)
		fd.Consequence = "After a failover, consumers may miss some of the first records of the new topic."
	}
	if row.Group == "" {
		fd.Consequence = "Consumers on " + f.Target + " get records of the old topic instead of the first records of the new one."
	} else {
		fd.AddEvidence("U", row.SourceOffset().OrZero())
	}
	fd.AddEvidence("first record mirrored", finding.CountBetween(r.MinStart, r.MaxStart).String())
	fd.Confirm(repair.CompareTopicCommand(f, row.Topic, "missing and target-only records at the start"))
	return fd
}

func (p recreatedSource) Fixes(m check.MergedFinding) []repair.Fix {
	replicateAgain := repair.ReplicateFromStartFix(m.Flow, m.GroupPartitions())
	if !p.isProved {
		replicateAgain.Text = "Compare the topic first, and change nothing unless records are missing. " + replicateAgain.Text
	}
	if p.row.Group == "" {
		return []repair.Fix{replicateAgain}
	}
	// A group passes the gap by consuming, whereas replicating again deletes data and costs all other groups their offset syncs.
	consume := consumeBeforeMovingFix(m.Flow)
	consume[0].Text += " They reach " + m.Flow.Target + " only if you replicate the topic again."
	consume[0].WaitMs = repair.NextCommitWaitMs(m.Flow)
	replicateAgain.Text = "Do the following only if " + m.Flow.Target + " needs these records. " + replicateAgain.Text
	return append(consume, replicateAgain)
}
