package engine

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/bugs"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Thresholds for reporting repeated rebalances or task starts in the log. If the log is the only evidence,
// churnInExcerpt of them are enough. Otherwise it takes churnCount, spread over at least churnSpanMs, because a rolling
// restart also causes a few.
const (
	churnInExcerpt = 4
	churnCount     = 10
	churnSpanMs    = 5 * 60_000
)

// reportChurn reports the longest ongoing series of rebalances, or of starts of one task, in the log.
func (e *engine) reportChurn(f *flow.Flow) {
	var longest snapshot.LogMessage
	for _, s := range f.Log().ValueOr(snapshot.LogSummary{}).Events {
		isOwn := s.Kind == mm2.LineRebalance || s.Kind == mm2.LineTaskStarted && f.ConnectorOfTask(s.Text[strings.LastIndexByte(s.Text, ' ')+1:]) != ""
		isLong := s.Count >= churnCount && s.LastSeen-s.FirstSeen >= churnSpanMs || s.Count >= churnInExcerpt && isLogOnlyEvidence(f)
		if isOwn && isLong && s.Count > longest.Count && !f.IsLogMessageStale(s) {
			longest = s
		}
	}
	if longest.Count == 0 {
		return
	}
	if x := e.findCandidate(f, func(fd *finding.Finding) bool { return fd.Code == codes.CheckpointTaskStorm }); x != nil {
		x.finding.Log = quoteLogMessage(f, longest)
		return
	}
	e.add(logChecks[codes.TroubleInLog], flow.CheckSubject{Flow: f}, workerChurn{f, longest})
}

// workerChurn is a series of rebalances or task starts in the log.
type workerChurn struct {
	flow   *flow.Flow
	series snapshot.LogMessage
}

func (p workerChurn) Finding() *finding.Finding {
	fd := &finding.Finding{
		Slug:        slugs.WorkerChurn,
		Log:         quoteLogMessage(p.flow, p.series),
		Cause:       "MirrorMaker 2's log shows that its workers rebalance or restart tasks again and again",
		Consequence: "Each restart interrupts replication, and can cause duplicates and delay group offsets.",
	}
	bugs.AddCandidates(p.flow, fd, bugs.CandidatesByCode[codes.CheckpointTaskStorm])
	return fd
}

func (p workerChurn) Fixes(check.MergedFinding) []repair.Fix {
	text := "Unless workers were being restarted: check that all nodes run the same configuration and that no other " +
		"deployment shares their group.id or config topic. Exclude short-lived topics and groups, since each change " +
		"restarts the tasks. If workers drop out of the group, look for long GC pauses and raise session.timeout.ms."
	return repair.MM2Fix(text, repair.NextCommitWaitMs(p.flow))
}
