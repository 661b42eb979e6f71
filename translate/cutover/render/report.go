package render

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/compare"
	comparerender "github.com/mm2doctor/mm2doctor/translate/compare/render"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Report describes what was done in the cutover of one or more waves, which are sets of groups that move together. Its
// JSON form holds the waves as they are stored.
type Report struct {
	SchemaVersion int              `json:"schemaVersion"`
	Tool          finding.ToolInfo `json:"tool"`
	Command       string           `json:"command"`
	Waves         []*history.Wave  `json:"waves"`
	MissingFiles  []string         `json:"missingFiles,omitempty"` // plans and journals that the waves name
	// RunCommand returns the command line that runs a wave, with further flags.
	RunCommand func(wave *history.Wave, flags ...string) string `json:"-"`
	// HasMovedOn, if not nil, reports whether a later wave has taken any of the groups of a wave's last move.
	HasMovedOn    func(*history.Wave) bool `json:"-"`
	StatusCommand string                   `json:"-"`
	// CompareCommand returns the command line of compare for the same clusters.
	CompareCommand func(flags ...string) string `json:"-"`
	// Remaining is what a run has just found left to do. Only the summary mentions it, since it is soon out of date.
	Remaining []cutover.Task `json:"-"`
}

func formatTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05 UTC") }

func formatDuration(d time.Duration) string {
	if d < 100*time.Millisecond && d > 0 {
		return d.Round(time.Millisecond).String()
	}
	if d >= 10*time.Minute {
		return d.Round(time.Second).String()
	}
	return strconv.FormatFloat(d.Round(100*time.Millisecond).Seconds(), 'f', -1, 64) + " s"
}

// verdictOf describes a wave by its last move.
func verdictOf(w *history.Wave) (word string, style term.Style, text string) {
	m := w.LastMove()
	groups := describeMovers(len(m.Groups), len(m.Topics))
	word, style = "DONE", term.StyleSuccess
	verb := "moved"
	switch {
	case m.IsGivenUp():
		return word, term.StyleWarning, fmt.Sprintf("wave %s was abandoned: %s did not move to "+
			"%q", w.Name, groups, m.To.Alias)
	case m.IsWritten() && m.IsRolledBack():
		return "UNDONE", term.StyleWarning, fmt.Sprintf("wave %s is rolled back: %s did not move to %q", w.Name, groups, m.To.Alias)
	case m.IsProducersOnly() && !m.IsFinished():
		return "PARTIAL", term.StyleUnknown, fmt.Sprintf("wave %s: the move of %s to %q is not finished", w.Name, groups, m.To.Alias)
	case !m.IsWritten():
		return "PARTIAL", term.StyleUnknown, fmt.Sprintf("wave %s: the offsets of %s are not set on %q yet", w.Name, groups, m.To.Alias)
	case m.HasTrouble():
		word, style, verb = "PARTIAL", term.StyleError, "moved with warnings"
	case !m.IsFinished():
		word, style, verb = "PARTIAL", term.StyleWarning, "got offsets for the move"
	case m.IsFailover():
		style, verb = term.StyleWarning, "failed over"
	case m.IsReverse:
		verb = "moved back"
	}
	counts := describeCounts(m.Offsets)
	if m.IsProducersOnly() {
		counts = "no offset had to be set"
	}
	if slices.ContainsFunc(m.Incidents, history.Incident.MayRaiseCounts) {
		counts = "the warnings may raise these numbers: " + counts
	}
	// Report the record differences of earlier moves too, because they remain on the cluster after a later move.
	for i, m := range w.Moves {
		switch {
		case m.Comparison == nil || hasNoUnexplainedDifference(m.Comparison):
		case m == w.LastMove() && m.Comparison.Counts.Sum(compare.DifferenceStatuses...) > 0: // outcomeFields has the numbers
			counts += ". Some records differ"
		default:
			counts += fmt.Sprintf(". Record comparison after move %d (to %q): %s",
				i+1, m.To.Alias, describeIncompleteComparison(m.Comparison))
		}
	}
	if i := slices.IndexFunc(w.Moves, (*history.Move).HasTrouble); i >= 0 && w.Moves[i] != m {
		counts += fmt.Sprintf("; move %d had warnings", i+1)
	}
	return word, style, fmt.Sprintf("wave %s: %s %s from %q to %q; %s", w.Name, groups, verb, m.From.Alias, m.To.Alias, counts)
}

// WriteSummary writes the verdict of each wave and what to know about its last move.
func (r *Report) WriteSummary(w io.Writer, o Options) error {
	out := layout.NewFieldWriter(o.Screen)
	for _, wave := range r.Waves {
		out.Blank()
		out.Headline(verdictOf(wave))
		toDo := []layout.Field{{Label: "to do", Text: summarizeTasks(r.Remaining, o)}}
		for _, f := range slices.Concat(outcomeFields(wave.LastMove(), o), toDo, r.nextFields(wave)) {
			out.Field(f)
		}
	}
	out.Field(r.totalField())
	out.Field(r.missingFilesField(o))
	return out.Flush(w)
}

// totalField sums up all moves, or is empty if there is only one.
func (r *Report) totalField() layout.Field {
	sum, moves := history.Total(r.Waves)
	if moves < 2 {
		return layout.Field{}
	}
	text := fmt.Sprintf("%d moves: %s", moves, describeCounts(sum))
	var hasWarnings, hasLoss bool
	for _, w := range r.Waves {
		for _, m := range w.Moves {
			hasWarnings = hasWarnings || m.HasTrouble()
			hasLoss = hasLoss || m.IsWritten() && (m.Offsets.Unreplicated == nil || *m.Offsets.Unreplicated > 0)
		}
	}
	if hasLoss {
		text += "; not every record is known to be replicated (see RPO)"
	}
	if hasWarnings {
		text += "; the warnings may raise these numbers"
	}
	return layout.Field{Label: "total", Text: text}
}

// missingFilesField returns a warning about missing plans and journals, or an empty field if none is missing.
func (r *Report) missingFilesField(o Options) layout.Field {
	if len(r.MissingFiles) == 0 {
		return layout.Field{}
	}
	return layout.Field{Label: "warning", Text: "These plans and journals are no longer in the directory: " + o.names(r.MissingFiles)}
}

// Document returns the full report. It lists every move without truncating names, because it is kept as a record of the
// migration.
func (r *Report) Document() *layout.Document {
	d := &layout.Document{Footer: r.Tool.Name + " " + r.Tool.Version + ". Times are those of the host that ran each step."}
	d.Word, d.Style, d.Headline = verdictOf(r.Waves[0])
	if len(r.Waves) > 1 {
		r.summarize(d)
	}
	if f := r.totalField(); f.Text != "" {
		d.Sections = append(d.Sections, layout.Section{Title: "All moves", Fields: []layout.Field{f}})
	}
	if f := r.missingFilesField(Options{Verbose: true}); f.Text != "" {
		d.Sections = append(d.Sections, layout.Section{Title: "Missing files", Fields: []layout.Field{f}})
	}
	for _, w := range r.Waves {
		for i, m := range w.Moves {
			title := fmt.Sprintf("Wave %s, move %d", w.Name, i+1)
			fields := slices.Concat(originFields(m), outcomeFields(m, Options{Verbose: true}), remarkFields(m))
			if m == w.LastMove() {
				fields = append(fields, r.nextFields(w)...)
			}
			d.Sections = append(d.Sections, layout.Section{Title: fmt.Sprintf("%s: from %q to %q", title, m.From.Alias, m.To.Alias), Fields: fields},
				stepTable(title, m), groupTable(title, m))
			if m.Comparison != nil {
				d.Sections = append(d.Sections, comparisonTable(title, m.Comparison))
			}
		}
	}
	return d
}

// summarize sets the headline of a report on several waves, with the verdict of the worst wave, and adds a table with
// the result of each.
func (r *Report) summarize(d *layout.Document) {
	worstLast := []term.Style{term.StyleSuccess, term.StyleWarning, term.StyleUnknown, term.StyleError}
	table := layout.Section{Title: "Waves", Columns: []string{"wave", "result"}}
	var parts []string
	for _, w := range r.Waves {
		word, style, text := verdictOf(w)
		if slices.Index(worstLast, style) > slices.Index(worstLast, d.Style) {
			d.Word, d.Style = word, style
		}
		table.Rows, parts = append(table.Rows, []string{w.Name, word + ": " + text}), append(parts, w.Name+" "+strings.ToLower(word))
	}
	d.Headline, d.Sections = count(len(r.Waves), "wave")+": "+strings.Join(parts, ", "), []layout.Section{table}
}

func describeCluster(c plan.Cluster) string {
	text := fmt.Sprintf("%q, cluster ID %s", c.Alias, c.ID)
	if c.ID == "" {
		text += "unknown"
	}
	if c.Lost {
		return text + ", assumed lost"
	}
	return text + ", at " + strings.Join(c.Bootstrap, ",")
}

func originFields(m *history.Move) []layout.Field {
	fields := []layout.Field{{Label: "from", Text: describeCluster(m.From)}, {Label: "to", Text: describeCluster(m.To)}}
	for _, run := range m.Runs {
		fields = append(fields, layout.Field{Label: "run by",
			Text: fmt.Sprintf("%s at %s, with %s %s", run.Operator, formatTime(run.Time), run.Tool.Name, run.Tool.Version)})
	}
	if m.IsWritten() && !m.IsProducersOnly() {
		fields = append(fields, layout.Field{Label: "offsets", Text: fmt.Sprintf(
			"%d written and read back, %d already correct; %s. The counts come from plan %s; the applications were not audited.",
			m.Offsets.Written, m.Offsets.Partitions-m.Offsets.Written, describeCounts(m.Offsets), m.PlanDigest)})
	}
	return fields
}

func outcomeFields(m *history.Move, o Options) (fields []layout.Field) {
	if !m.IsWritten() {
		return nil
	}
	add := func(label, text string) { fields = append(fields, layout.Field{Label: label, Text: text}) }
	for i := range m.Incidents {
		incident, label := &m.Incidents[i], "note"
		if incident.IsTrouble() {
			label = "warning"
		}
		add(label, incident.Time.Format("15:04:05Z ")+describeIncident(incident, m, o))
	}
	if m.IsRolledBack() {
		return fields
	}
	if downtime, isKnown := m.Downtime(); isKnown {
		text := fmt.Sprintf("%s for the group that was stopped longest, including %s for the quiet period and the offsets. "+
			"A consumer that did not leave its group, as in Kafka Streams, was down longer by its session timeout.",
			formatDuration(downtime), formatDuration(m.Times.Written.Sub(m.Times.Replicated)))
		if len(m.Runs) > 1 {
			text += " Nothing was observed between the runs of this move, so the downtime may have been shorter."
		}
		add("downtime", text)
	} else if m.IsFinished() && !m.IsProducersOnly() {
		add("downtime", "unknown, because no group was seen running both before and after the move")
	}
	if m.IsFailover() {
		add("RPO", describeLastLag(m.LastLag, m.From.Alias))
	} else {
		add("RPO", describeUnreplicated(m.Offsets, m))
	}
	if m.Comparison != nil {
		add("records", describeComparison(m.Comparison))
	} else if m.IsFinished() {
		add("records", "not compared")
	}
	if topics := m.TopicsWithoutStandby(); len(topics) > 0 {
		add("standby", fmt.Sprintf("none until the flow is turned around: %q gets no new records of %s", m.From.Alias, o.names(topics)))
	}
	return fields
}

func remarkFields(m *history.Move) (fields []layout.Field) {
	for _, o := range m.Accepted {
		text := fmt.Sprintf("%s (%s): %s", o.Title, o.ID, o.Cause)
		if names := slices.Concat(o.Groups, o.Topics); len(names) > 0 {
			text += ". Affected: " + strings.Join(names, ", ")
		}
		fields = append(fields, layout.Field{Label: "accepted", Text: text})
	}
	for _, lost := range m.Unavoidable {
		fields = append(fields, layout.Field{Label: "loss", Text: describeUnavoidable(lost)})
	}
	for _, note := range m.Notes {
		fields = append(fields, layout.Field{Label: "note", Text: note})
	}
	for _, s := range cutover.Subscriptions(m) {
		fields = append(fields, layout.Field{Label: "subscribe", Text: strings.Join(s.Groups, ", ") + ": " + strings.Join(s.Topics, ", ")})
	}
	if len(m.Journals) > 0 {
		fields = append(fields, layout.Field{Label: "journal", Text: strings.Join(m.Journals, ", ") +
			", in the wave's directory. Until consumers start, mm2doctor translate rollback can restore the " +
			"previous offsets. Stop cutover run for that, and roll back the newest journal first."})
	}
	return fields
}

// nextFields returns the way forward and the way back from a wave's last move.
func (r *Report) nextFields(w *history.Wave) []layout.Field {
	m := w.LastMove()
	var same, opposite []string
	if opposite = []string{"--reverse"}; m.IsReverse {
		same, opposite = opposite, nil
	}
	if m.IsFailover() {
		same = append(same, "--source-lost")
	}
	if m.IsFailover() && m.IsWritten() && m.IsActiveActive() { // the survivor's own producers write the same topics
		opposite = append(opposite, "--consumers-only")
	}
	again, back := r.RunCommand(w, same...), r.RunCommand(w, opposite...)
	next := layout.Field{Label: "next", Text: "See what is left to do:", Command: r.StatusCommand}
	wayBack := layout.Field{Label: "way back", Text: fmt.Sprintf("to %q, including the records produced on %q "+
		"since the move:", m.From.Alias, m.To.Alias), Command: back}
	if m.IsConsumersOnly {
		wayBack.Text = fmt.Sprintf("to %q, again without the producers:", m.From.Alias)
	} else if m.IsProducersOnly() && m.IsWritten() {
		wayBack.Text, wayBack.Command = "together with the consumers; cutover status shows how", ""
	}
	switch {
	case r.HasMovedOn != nil && r.HasMovedOn(w):
		next.Text = "Another wave has moved some of these groups since. See where they are:"
		return []layout.Field{next}
	case m.IsGivenUp(), m.IsWritten() && m.IsRolledBack():
		text := fmt.Sprintf("Run the applications on %q. Do not start these groups on %q.", m.From.Alias, m.To.Alias)
		if m.IsGivenUp() && len(m.Journals) > 0 {
			text += fmt.Sprintf(" An interrupted write may have changed their offsets there; translate rollback restores "+
				"them from %s.", strings.Join(m.Journals, ", "))
		}
		return []layout.Field{{Label: "next", Text: text}, {Label: "or", Text: "Move the groups after " +
			"all:", Command: again}}
	case !m.IsWritten():
		next.Text, next.Command = "Continue the move, with the same flags as before:", again
		wayBack.Text = fmt.Sprintf("Abandon the move, and restart the applications on %q:", m.From.Alias)
	case !m.IsFinished() && m.HasTrouble():
		next.Text, next.Command = "Resolve the warnings, then continue the move:", again
	case !m.IsFinished() && m.IsProducersOnly():
		next.Text, next.Command = fmt.Sprintf("Start the producers on %q. This command completes the report:", m.To.Alias), again
	case !m.IsFinished():
		next.Text, next.Command = fmt.Sprintf("Start the consumers on %q. This command watches them resume, and "+
			"completes the report:", m.To.Alias), again
	}
	if !m.IsFailover() || !m.IsWritten() {
		return []layout.Field{next, wayBack}
	}
	export := cutover.ExportFlags(w.ExportFile(m), m.From.Alias, m.To.Alias, m.Topics)
	lost := layout.Field{
		Label: "lost",
		Text: fmt.Sprintf("When %q returns, this command counts and saves the records that were "+
			"lost:", m.From.Alias),
		Command: r.CompareCommand(export...),
	}
	return []layout.Field{next, lost, wayBack}
}

func describeUnreplicated(x *history.Offsets, m *history.Move) string {
	if x.Unreplicated == nil {
		return "it is unknown whether the last records of every partition were replicated"
	}
	if m.IsConsumersOnly {
		return count(int(*x.Unreplicated), "unreplicated record") + " among those that the groups had consumed or written; later ones need MirrorMaker 2"
	}
	return count(int(*x.Unreplicated), "unreplicated record") + " at the time of the move"
}

func describeIncident(x *history.Incident, m *history.Move, o Options) string {
	switch names := o.names(x.Names); x.Kind {
	case history.LateRecords:
		return fmt.Sprintf("Records were written on %q after the quiet period: %s. Consumers on %q get these "+
			"records only while MirrorMaker 2 replicates these topics.", m.From.Alias, names, m.To.Alias)
	case history.LateConsumers:
		return fmt.Sprintf("Consumers ran on %q again: %s. Stop them: what they consume is consumed again on %q.",
			m.From.Alias, names, m.To.Alias)
	case history.ResumedBelow:
		return fmt.Sprintf("Consumers run on %q below their planned offsets (%s), so they get duplicates: %s.",
			m.To.Alias, x.Detail, names)
	case history.LeftWithoutProgress:
		return fmt.Sprintf("Consumers joined on %q, and left without progress: %s. If they have failed, their logs say why.", m.To.Alias, names)
	case history.RolledBackOffsets:
		return fmt.Sprintf("translate rollback restored the earlier offsets on %q: %s.", m.To.Alias, names)
	default:
		return fmt.Sprintf("Offsets on %q have changed: %s (%s). Do not start these groups until you have run this "+
			"wave again to set their offsets.", m.To.Alias, names, x.Detail)
	}
}

func describeResumed(m *history.Move, o Options) string {
	var idle, standing, untried []string
	for _, g := range m.Groups {
		switch {
		case !g.HasRun():
			idle = append(idle, g.ID)
		case g.Resumed.IsZero():
			standing = append(standing, g.ID)
		case g.HadNoRecords:
			untried = append(untried, g.ID)
		}
	}
	text := fmt.Sprintf("%d of %s resumed on %q", len(m.Groups)-len(idle)-len(standing), count(len(m.Groups), "group"), m.To.Alias)
	if len(untried) > 0 {
		text += ". No record waits for these, so only their joining was seen: " + o.names(untried)
	}
	if len(standing) > 0 {
		text += ". These have joined, but made no progress: " + o.names(standing)
	}
	if len(idle) > 0 {
		text += ". The following groups may have been stopped before the move, so mm2doctor did not wait " +
			"for them: " + o.names(idle)
	}
	return text
}

func hasNoUnexplainedDifference(c *history.Comparison) bool {
	return c.Verdict.Rank() <= compare.VerdictSampleMatches.Rank()
}

func describeComparison(c *history.Comparison) string {
	text := "compared in full: "
	if slices.ContainsFunc(c.Topics, func(t history.TopicComparison) bool { return t.IsSample }) {
		text = "compared as a sample: "
	}
	text += count(int(c.Counts[compare.Same]), "record") + " identical, " + describeDifferences(c.Counts)
	for _, t := range c.Topics {
		if len(t.InconclusiveReasons) > 0 {
			return text + "; inconclusive for " + t.Topic + ": " + t.InconclusiveReasons[0]
		}
	}
	if !hasNoUnexplainedDifference(c) {
		text += ". mm2doctor compare shows where"
	}
	return text
}

// describeIncompleteComparison says why a comparison is not complete.
func describeIncompleteComparison(c *history.Comparison) string {
	if c.Counts.Sum(compare.DifferenceStatuses...) == 0 {
		return "inconclusive"
	}
	differences := maps.Clone(c.Counts)
	maps.DeleteFunc(differences, func(s compare.RecordStatus, _ int64) bool { return !slices.Contains(compare.DifferenceStatuses, s) })
	return describeDifferences(differences)
}

func describeDifferences(counts compare.RecordCounts) string {
	var parts []string
	for _, status := range slices.Concat(compare.DifferenceStatuses, compare.InconclusiveStatuses, compare.RetentionOrCompactionStatuses) {
		if n := counts[status]; n > 0 && status == compare.ReplicatedDespiteAbort {
			parts = append(parts, fmt.Sprintf("%s aborted on the source but readable on the target",
				count(int(n), "record")))
		} else if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, comparerender.StatusPhrase(status)))
		}
	}
	if len(parts) == 0 {
		return "no difference"
	}
	return strings.Join(parts, ", ")
}

func stepTable(title string, m *history.Move) layout.Section {
	s := layout.Section{Title: title + ": steps", Columns: []string{"step", "time", "since the start"}}
	var resumed time.Time
	if _, isKnown := m.Downtime(); isKnown {
		resumed = slices.MaxFunc(m.Groups, func(a, b history.GroupMove) int { return a.Resumed.Compare(b.Resumed) }).Resumed
	}
	t := m.Times
	for _, step := range []struct {
		name string
		at   time.Time
	}{{"started", t.Started}, {"checked", t.Checked},
		{"last record seen on the source", t.LastRecord}, {"last consumer seen on the source", t.LastConsumer},
		{"quiet period began", t.Replicated}, {"confirmed", t.Confirmed}, {"offsets written and read back", t.Written},
		{"last group resumed", resumed}, {"finished", t.Finished}} {
		row := []string{step.name, "not observed", ""}
		if !step.at.IsZero() {
			row = []string{step.name, formatTime(step.at), formatDuration(step.at.Sub(t.Started))}
		}
		s.Rows = append(s.Rows, row)
	}
	return s
}

func groupTable(title string, m *history.Move) layout.Section {
	s := layout.Section{Title: title + ": groups",
		Columns: []string{"group", "resumed", "downtime", "offsets", "duplicates", "skipped", "evidence"}}
	for _, g := range m.Groups {
		row := []string{g.ID, "not observed", "unknown", "not set", "", "", ""}
		if !g.Resumed.IsZero() {
			row[1] = formatTime(g.Resumed)
		}
		if d, isKnown := g.Downtime(); isKnown {
			row[2] = formatDuration(d)
		}
		if x := g.Offsets; x != nil {
			copy(row[3:], []string{strconv.Itoa(x.Partitions), duplicatesCell(x), skippedCell(x) + missingSuffix(x), describeEvidence(x)})
		}
		s.Rows = append(s.Rows, row)
	}
	return s
}

func comparisonTable(title string, c *history.Comparison) layout.Section {
	s := layout.Section{Title: title + ": records", Columns: []string{"topic", "differences", "same", "verdict"}}
	for _, t := range c.Topics {
		differences := strings.Join(append([]string{describeDifferences(t.Counts)}, t.InconclusiveReasons...), "; ")
		s.Rows = append(s.Rows, []string{t.Topic, differences, strconv.FormatInt(t.Counts[compare.Same], 10), string(t.Verdict)})
	}
	return s
}
