package mm2log

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/bugs"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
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

// Churn returns the longest ongoing series of rebalances, or of starts of one task, or nil.
func Churn(f *flow.Flow) check.Problem {
	var longest snapshot.LogMessage
	for _, s := range f.Log.ValueOr(snapshot.LogSummary{}).Events {
		isOwn := s.Kind == mm2.LineRebalance || s.Kind == mm2.LineTaskStarted && clues.ConnectorOfTask(f, s.Text[strings.LastIndexByte(s.Text, ' ')+1:]) != ""
		isLong := s.Count >= churnCount && s.LastSeen-s.FirstSeen >= churnSpanMs || s.Count >= churnInExcerpt && IsOnlyEvidence(f)
		if isOwn && isLong && s.Count > longest.Count && !clues.IsLogMessageStale(f, s) {
			longest = s
		}
	}
	if longest.Count == 0 {
		return nil
	}
	return workerChurn{f, longest}
}

const (
	// rebalancesPerChange allows one for the connector and one for its tasks.
	rebalancesPerChange = 2
	// maintenanceMs is how long changes may go on before they look like two tools that overwrite each other.
	maintenanceMs = 30 * 60_000
)

// followsChanges reports whether a short run of changes to the connectors accounts for a series.
func followsChanges(series snapshot.LogMessage, events []snapshot.LogMessage) bool {
	const reactionMs = 60_000
	changes, lastChange := 0, int64(0)
	for _, e := range events {
		if e.Kind == mm2.LineConnectorChanged && e.LastSeen >= series.FirstSeen-reactionMs {
			changes, lastChange = changes+e.Count, max(lastChange, e.LastSeen)
		}
	}
	isShort := series.LastSeen-series.FirstSeen <= maintenanceMs
	endsWithChanges := series.LastSeen <= lastChange+reactionMs
	return isShort && endsWithChanges && series.Count <= changes*rebalancesPerChange
}

// workerChurn is a series of rebalances or task starts in the log.
type workerChurn struct {
	flow   *flow.Flow
	series snapshot.LogMessage
}

func (p workerChurn) Finding() *finding.Finding {
	fd := &finding.Finding{
		Code:        codes.TroubleInLog,
		Slug:        slugs.WorkerChurn,
		Log:         Quote(p.flow, p.series),
		Cause:       "MirrorMaker 2's log shows that its workers rebalance or restart tasks again and again",
		Consequence: "Each restart interrupts replication, and can cause duplicates and delay group offsets.",
	}
	// In dedicated mode, only the nodes themselves change connectors. An excerpt does not show how long a series has lasted.
	mayBeDeliberate := p.flow.RunsOnConnect() && !IsOnlyEvidence(p.flow)
	if mayBeDeliberate && followsChanges(p.series, p.flow.Log.OrZero().Events) {
		fd.Severity, fd.Title = finding.Info, "Changes to the connectors have restarted their tasks"
		fd.Cause = "MirrorMaker 2's log shows repeated rebalances or task starts, and enough changes to its connectors to explain them"
		return fd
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
