package follow

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

const (
	// summaryEvery is how often the log prints a summary of all groups, or repeats the error while polling keeps failing.
	summaryEvery = time.Minute
	// maxSimilarLines limits the lines of one kind per round in the text log, unless it is verbose.
	maxSimilarLines = 10
)

// EventLog prints what the follow command does, one line per event: commits, changes of a group's state, notes and errors.
type EventLog struct {
	Writer  io.Writer
	JSON    bool
	Verbose bool // log every commit, and do not limit similar lines
	Quiet   bool // omit summaries and informational notes
	// NamesFlow adds the flow to each line of text, for a Writer that several flows share.
	NamesFlow bool
	// LayOut returns the lines of an event in the text log. If it is nil, each event is one line with its date and time.
	LayOut func(at time.Time, text string) string
	// ShownNotes are the notes of a Preview, which the first report leaves out.
	ShownNotes []string

	Err error

	lastSummary time.Time
	failing     bool
	written     int // offsets committed since the last summary
	linesByKind map[string]int
}

type event struct {
	Time  string `json:"time"`
	Event string `json:"event"`
	Flow  string `json:"flow"`
	Group string `json:"group,omitempty"`
	GroupStatus
	DryRun     bool                `json:"dryRun,omitempty"`
	Partitions []gradedRow         `json:"partitions,omitempty"`
	Groups     map[State]int       `json:"groups,omitzero"`
	Written    *int                `json:"written,omitempty"`
	Levels     map[proof.Level]int `json:"evidenceLevels,omitempty"`
	Missing    loss.Count          `json:"missing,omitzero"`
}

type gradedRow struct {
	apply.JournalPartition
	proof.Grade
}

func (l *EventLog) WriteReport(r *Report) {
	l.linesByKind = map[string]int{}
	for _, n := range r.Notes {
		isShown := slices.Contains(l.ShownNotes, n.text())
		if !isShown && (!l.Quiet || n.Code != 0) {
			l.line(r, event{Event: "note", GroupStatus: n}, n.text())
		}
	}
	l.ShownNotes = nil // a later note is a reminder
	hasNews := l.failing != (r.Err != nil)
	if l.failing && r.Err == nil {
		l.line(r, event{Event: "recovered"}, "recovered: rounds are completing again")
	}
	l.failing = r.Err != nil
	for _, c := range r.Changes {
		l.logChange(r, c)
	}
	for _, g := range r.Groups {
		if g.HasChanged && g.State != StateCommitPending {
			hasNews = true
			if l.allowLine(r, string(g.State)) {
				text := fmt.Sprintf("%s %s (%s): %s", g.State.health(), g.ID, g.State, g.text())
				l.line(r, event{Event: "group", Group: g.ID, GroupStatus: g.GroupStatus}, strings.TrimSuffix(text, ": "))
			}
		}
	}
	for _, g := range r.IgnoredGroups {
		if g.HasChanged && l.allowLine(r, "ignored") {
			text := fmt.Sprintf("%s is not followed (%s), and .mm2doctor.yaml ignores it: %s", g.ID, g.State, g.text())
			l.line(r, event{Event: "note", Group: g.ID, GroupStatus: g.GroupStatus}, strings.TrimSuffix(text, ": "))
		}
	}
	if !r.DryRun {
		l.written += r.changedPartitionCount()
	}
	if hasNews || r.StartedAt.Sub(l.lastSummary) >= summaryEvery {
		l.logSummary(r)
	}
}

// WriteNewFlow logs a flow that was deployed after the process started.
func (l *EventLog) WriteNewFlow(now time.Time, flow string) {
	note := GroupStatus{
		Reason: "the flow " + flow + " is new, and no offsets are written or saved for it",
		Fix:    "to follow it, restart follow with an input that has this flow",
	}
	l.line(&Report{Flow: flow, StartedAt: now}, event{Event: "note", GroupStatus: note}, note.text())
}

// WriteChangedFlow logs that a followed flow has other filters than at the start. restartCommand may be empty.
func (l *EventLog) WriteChangedFlow(now time.Time, flow, restartCommand string) {
	note := GroupStatus{
		Reason: "the flow " + flow + " was changed or removed, and follow keeps the topics and groups that it had at the start",
		Fix:    "if the change is to last, restart follow",
	}
	if restartCommand != "" {
		note.Fix += ": " + restartCommand
	}
	l.line(&Report{Flow: flow, StartedAt: now}, event{Event: "note", GroupStatus: note}, note.text())
}

// WriteStepOfWayBack logs a return flow, or other exclusions in a flow that has had a failover. It asks for no restart:
// the steps of the way back do that, where it is needed.
func (l *EventLog) WriteStepOfWayBack(now time.Time, flow string, isNew bool) {
	note := GroupStatus{
		Reason: "the flow " + flow + " has other exclusions, and follow keeps the topics and groups that it had at the start",
		Fix:    "on the way back after a failover, restart it only when mm2doctor cutover status says so",
	}
	if isNew {
		note.Reason = "the return flow " + flow + " is new, and no offsets are written or saved for it"
		note.Fix = "the way back needs none"
	}
	l.line(&Report{Flow: flow, StartedAt: now}, event{Event: "note", GroupStatus: note}, note.text())
}

// WriteStartingAgain logs that follow takes up the new filters of a flow.
func (l *EventLog) WriteStartingAgain(now time.Time, flow string) {
	note := GroupStatus{Reason: "the flow " + flow + " has no group to follow, and its filters have changed, so follow starts again"}
	l.line(&Report{Flow: flow, StartedAt: now}, event{Event: "note", GroupStatus: note}, note.text())
}

func (s GroupStatus) text() string {
	text := s.Reason
	if s.Code != 0 {
		text += " (" + s.Code.String() + ")"
	}
	if s.Fix != "" {
		text += "; " + s.Fix
	}
	return text
}

// logChange logs a group's commit: always if it is a rewind, otherwise only in verbose mode or a dry run.
func (l *EventLog) logChange(r *Report, c apply.GroupOffsetChange) {
	kind := "write"
	for _, row := range c.Partitions {
		if row.Before != nil && row.To.Offset < row.Before.Offset {
			kind = "rewind"
		}
	}
	if isWanted := kind == "rewind" || (l.Verbose || r.DryRun && !l.Quiet) && l.allowLine(r, kind); !isWanted {
		return
	}
	var moves []string
	var rows []gradedRow
	for _, row := range c.Partitions {
		before := "none"
		if row.Before != nil {
			before = fmt.Sprint(row.Before.Offset)
		}
		move, grade := fmt.Sprintf("%s-%d %s -> %d", row.Topic, row.Partition, before, row.To.Offset), r.grades[groupPartition{c.Group, row.Topic, row.Partition}]
		if grade.Level != proof.Proved {
			move += fmt.Sprintf(" (%s)", grade.WithDefaultLevel().Level)
		}
		moves, rows = append(moves, move), append(rows, gradedRow{row, grade})
	}
	verb := map[string]string{"write": "set", "rewind": "rewind"}[kind]
	if r.DryRun {
		verb = "would " + verb
	}
	l.line(r, event{Event: kind, Group: c.Group, Partitions: rows}, fmt.Sprintf("%s %s: %s", verb, c.Group, strings.Join(moves, ", ")))
}

// allowLine counts a log line of this kind, and reports whether it is within maxSimilarLines. JSON and verbose logs
// have no limit.
func (l *EventLog) allowLine(r *Report, kind string) bool {
	if l.JSON || l.Verbose {
		return true
	}
	if l.linesByKind[kind]++; l.linesByKind[kind] == maxSimilarLines+1 {
		l.line(r, event{}, "more groups like these are not shown: -v shows all")
	}
	return l.linesByKind[kind] <= maxSimilarLines
}

// WarnOfSkippedRecords logs which groups would skip records on failover, even if that was logged before. It is called when polling fails or stops,
// since a failover may be imminent.
func (l *EventLog) WarnOfSkippedRecords(r *Report) {
	adviseRewind := func(ids []string) string {
		const rewind = "rewind them first with mm2doctor translate --allow-rewind, and --source-lost --state if the source is lost"
		return gate.Advise(rewind, r.gateFacts, gate.OnGroups(gate.Rewind, r.gateFacts.Target, ids...)...)
	}
	remind := func(word health, ids []string, because, next string) {
		if len(ids) == 0 {
			return
		}
		names := strings.Join(ids[:min(len(ids), maxSimilarLines)], ", ")
		if len(ids) > maxSimilarLines {
			names += fmt.Sprintf(" and %s more", finding.FormatCount(len(ids)-maxSimilarLines))
		}
		s := GroupStatus{Reason: because + " in " + names, Fix: next}
		l.line(r, event{Event: "note", GroupStatus: s}, fmt.Sprintf("%s: %s", word, s.text()))
	}
	skipping, failedOver := r.GroupsThatWouldSkip(), r.groupIDsWhere(func(s State) bool { return s == StateFailedOver })
	remind(broken, skipping, "a failover would skip records", adviseRewind(skipping))
	remind(broken, r.groupIDsWhere(func(s State) bool { return s == StateRecordsMissing }), "a failover would lose records",
		"the target lacks them, so no offset can prevent that")
	stopped := r.groupIDsWhere(func(s State) bool { return s == StateStopped })
	remind(broken, stopped, "an unexplained commit on the target has stopped the writes",
		"if that was a test, a failover may skip records; "+adviseRewind(stopped))
	remind(degraded, failedOver, "consumers have been active on the target",
		"if that was a drill, a failover would skip the records they consumed; "+adviseRewind(failedOver))
}

func (l *EventLog) logSummary(r *Report) {
	l.lastSummary = r.StartedAt
	if r.Err != nil {
		because := secret.MaskLogins(strings.ReplaceAll(r.Err.Error(), "\n", "; "))
		text := "BROKEN: " + because
		if !r.isEvaluated {
			text = "BROKEN: not following, so the target keeps its last offsets: " + because + "; retrying"
		}
		l.line(r, event{Event: "failing", GroupStatus: GroupStatus{Reason: because}}, text)
		l.WarnOfSkippedRecords(r)
	}
	if l.Quiet || !r.isEvaluated {
		return
	}
	counts, words := map[State]int{}, []string{}
	for _, s := range states {
		if n := r.CountGroupsInState(s); n > 0 {
			word := string(s)
			if s == StateCommitPending && r.DryRun {
				word = "would be updated"
			}
			counts[s], words = n, append(words, fmt.Sprintf("%s %s", finding.FormatCount(n), word))
		}
	}
	text := fmt.Sprintf("%s: %s: %s; ", r.Flow, finding.CountWithNoun(len(r.Groups), "group"), strings.Join(words, ", "))
	switch {
	case len(r.Groups) == 0 && r.GroupsOfTarget > 0:
		text = r.Flow + ": no group to follow, since all live on the target"
	case len(r.Groups) == 0:
		text = r.Flow + ": no group to follow yet"
	case r.DryRun:
		text += "dry run, nothing written"
	default:
		text += finding.CountWithNoun(l.written, "offset") + " written"
	}
	if n := len(r.IgnoredGroups); n > 0 {
		text += fmt.Sprintf("; %s ignored", finding.CountWithNoun(n, "group"))
	}
	for _, level := range []proof.Level{proof.Bounded, proof.Assumed, proof.Unverified} {
		if n := r.EvidenceLevels[level]; n > 0 {
			text += fmt.Sprintf("; %s %s (%s)", finding.CountWithNoun(n, "offset"), plan.SafetyOf(level, false), levelMeanings[level])
		}
	}
	if n := r.suspectPartitions; n > 0 {
		text += fmt.Sprintf("; %s suspect (may skip records; mm2doctor translate shows why)", finding.CountWithNoun(n, "offset"))
	}
	if missing := finding.DescribeMissing(finding.CountOf(r.Absent)); missing != "" {
		text += "; unconsumed records: " + missing
	}
	var loop GroupStatus
	if len(r.LoopingTopics) > 0 {
		loop = GroupStatus{Code: codes.FailbackReinjects, Reason: "replicated in a loop: " + flow.JoinTruncated(r.LoopingTopics, 3)}
		text += "; " + loop.text()
	}
	text = fmt.Sprintf("%s %s", r.health(), text)
	l.line(r, event{Event: "summary", GroupStatus: loop, Groups: counts, Written: &l.written, Levels: r.EvidenceLevels, Missing: r.Absent}, text)
	l.written = 0
}

// line writes one log line. Errors are only recorded in Err, since a broken log must not stop offsets from being synced.
func (l *EventLog) line(r *Report, e event, text string) {
	e.Time, e.Flow, e.DryRun = r.StartedAt.UTC().Format(time.RFC3339), r.Flow, r.DryRun
	if !l.JSON {
		if l.NamesFlow && e.Event != "summary" { // a summary names it anyway
			text = r.Flow + ": " + text
		}
		_, err := io.WriteString(l.Writer, l.layOut(r.StartedAt.UTC(), text))
		l.Err = cmp.Or(l.Err, err)
		return
	}
	enc := json.NewEncoder(l.Writer)
	enc.SetEscapeHTML(false)
	l.Err = cmp.Or(l.Err, enc.Encode(e))
}

func (l *EventLog) layOut(at time.Time, text string) string {
	if l.LayOut != nil {
		return l.LayOut(at, text)
	}
	return at.Format(time.RFC3339) + " " + strings.ReplaceAll(text, "\n", `\n`) + "\n"
}

var levelMeanings = map[proof.Level]string{
	proof.Bounded:    "an earlier offset is used, which may cause duplicates",
	proof.Assumed:    "safe if the logged assumption holds",
	proof.Unverified: "may skip records",
}
