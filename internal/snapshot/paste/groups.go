package paste

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var (
	noticeStart = lazy.MustCompile(`^(?:Error: |Warning: )?Consumer group '`)
	groupNotice = lazy.MustCompile(noticeStart.String() + `(.*)' (has no active members|does not exist|is rebalancing)`)
)

func (r *reader) parseGroupLine(s string) lineResult {
	if noticeStart.MatchString(s) {
		m := groupNotice.FindStringSubmatch(r.joinLines(s, " ", func(sofar, below string) bool {
			return !strings.HasSuffix(sofar, ".") && groupNotice.MatchString(sofar+" "+below) && !groupNotice.MatchString(sofar)
		}))
		if m == nil {
			return lineUnparsed
		}
		r.applyGroupNotice(m[1], m[2])
		return lineUsed
	}
	if parseHeader(s) != nil {
		return r.startTable(r.joinLines(s, " ", func(_, below string) bool { return continuesHeader(below) }))
	}
	if isPositionalRow(cellsOf(s)) && r.table == nil {
		r.outputFor(ToolConsumerGroups)
		r.table = positionalTable(len(cellsOf(s)))
		r.markIncomplete("its table header is missing")
	}
	switch t := r.table; {
	case r.isCustomHeader(s):
		r.outputFor(ToolConsumerGroups)
		r.table = positionalTable(len(cellsOf(r.firstRow())))
		return lineUsed
	case t == nil:
		return noMatch
	case t.has("SOURCE-OFFSET"):
		return r.parseInspectorRow(cellsOf(s))
	case t.has("TOPIC"):
		return r.parseOffsetRow(s)
	}
	return r.parseGroupRow(s)
}

func (r *reader) applyGroupNotice(id, says string) {
	if g := r.outputFor(ToolConsumerGroups).Groups[id]; g != nil && !g.State.Unknown() {
		r.startRepeatedOutput()
	}
	g := r.out.group(id)
	r.currentName = id
	switch says {
	case "does not exist":
		g.markAbsent()
	case "is rebalancing":
		g.State = snapshot.KnownFact(kafka.StatePreparingRebalance)
	default:
		g.State, g.Members = snapshot.KnownFact(kafka.StateEmpty), snapshot.KnownFact([]snapshot.Member{})
	}
}

// markComplete is called once the pasted kafka-consumer-groups command is known to have exited. A group for which
// --describe printed no table is then recorded as having no committed offsets.
func (o *CommandOutput) markComplete() {
	for _, g := range o.Groups {
		if g.Committed == nil && o.HasOption("describe") && !o.HasOption("state") && !o.HasOption("members") && o.IncompleteReason+o.Failure == "" {
			g.Committed = map[kafka.TopicPartition]int64{}
		}
	}
}

func (g *Group) markAbsent() {
	g.State, g.Committed = snapshot.AbsentFact[kafka.GroupState](), map[kafka.TopicPartition]int64{}
}

// startRepeatedOutput starts a new CommandOutput for a second table of the same group. If both commands were pasted before both tables,
// it is unknown which command printed which table, so neither table gets a command line.
func (r *reader) startRepeatedOutput() {
	all := r.text.Outputs
	if n := len(all); n > 1 && all[n-2].Tool == ToolConsumerGroups && all[n-2].HasOption("describe") && all[n-2].isEmpty() {
		r.out.Command, r.out.Heading = Command{Tool: ToolConsumerGroups}, ""
	}
	t := r.table
	r.heading = ""
	r.openOutput(Command{Tool: ToolConsumerGroups})
	r.table = t
}

func (r *reader) startTable(s string) lineResult {
	t := parseHeader(s)
	switch {
	case t == nil:
		return lineUnparsed
	case strings.Contains(s, "NEW-OFFSET"), strings.Contains(s, "START-OFFSET"): // --reset-offsets or share group output
		r.closeOutput()
		r.otherCommand = s
		return lineIgnored
	case t.has("SOURCE-OFFSET"):
		r.outputFor(ToolOffsetSyncInspector)
	default:
		r.outputFor(ToolConsumerGroups)
	}
	if r.table = t; t.has("TOPIC") && separatorOf(s) == 0 && !t.has("LAG") && len(r.out.filters) == 0 {
		r.text.AddMissingDataNote(r.lineNumber(), "the table is truncated on the right")
	}
	if isPositionalRow(cellsOf(r.firstRow())) && t.columns[0] == "GROUP" && t.has("TOPIC") && r.out.Tool != ToolOffsetSyncInspector {
		for i, column := range positionalTable(len(t.columns)).columns {
			t.columns[i] = cmp.Or(t.columns[i], column)
		}
	}
	return lineUsed
}

func (r *reader) firstRow() string {
	if border.MatchString(r.peekLine()) && r.pos+2 < len(r.lines) {
		return strings.TrimSpace(r.lines[r.pos+2].text)
	}
	return r.peekLine()
}

// isCustomHeader reports whether s is a reworded or translated header of the kafka-consumer-groups offsets table.
func (r *reader) isCustomHeader(s string) bool {
	if strings.ContainsAny(s, "0123456789") || separatorOf(s) == 0 && strings.Count(s, "  ") < 4 {
		return false
	}
	cells := cellsOf(r.firstRow())
	return isPositionalRow(cells) && len(cellsOf(s)) >= len(cells)
}

var offsetColumns = []string{"GROUP", "TOPIC", "PARTITION", "CURRENT-OFFSET", "LOG-END-OFFSET", "LAG", "CONSUMER-ID", "HOST", "CLIENT-ID"}

// positionalTable assumes the default columns of kafka-consumer-groups. If the column count differs, it ignores the columns after LAG.
func positionalTable(columns int) *table {
	if columns != len(offsetColumns) {
		columns = min(columns, slices.Index(offsetColumns, "LAG")+1)
	}
	return &table{columns: offsetColumns[:columns], groups: map[string]bool{}}
}

type offsetsRow struct {
	kafka.TopicPartition
	committed, end snapshot.Fact[int64]
	lagConsistent  bool // LAG equals LOG-END-OFFSET minus CURRENT-OFFSET, so no digits were cut off
}

// isPositionalRow reports whether cells are a row without a header: its lag is consistent with the two offsets, or
// there is neither a committed offset nor a lag.
func isPositionalRow(cells []string) bool {
	t := &table{columns: offsetColumns}
	row, ok := t.parseOffsets(cells)
	isUncommitted := row.committed.Absent() && row.end.Known() && isDash(t.cell(cells, "LAG"))
	return ok && (row.lagConsistent || isUncommitted)
}

func (t *table) parseOffsets(cells []string) (row offsetsRow, ok bool) {
	row.Topic = t.cell(cells, "TOPIC")
	if row.Partition, ok = parsePartition(t.cell(cells, "PARTITION")); !ok || !legalName.MatchString(row.Topic) {
		return row, false
	}
	row.committed, row.end = parseOffset(t.cell(cells, "CURRENT-OFFSET")), parseOffset(t.cell(cells, "LOG-END-OFFSET"))
	lag, hasLag := parseNumber(t.cell(cells, "LAG"))
	row.lagConsistent = hasLag && row.committed.Known() && row.end.Known() && row.end.ValueOr(0)-row.committed.ValueOr(0) == lag
	return row, !row.committed.Unknown()
}

func parseOffset(cell string) snapshot.Fact[int64] {
	if n, ok := parseNumber(cell); ok {
		return snapshot.KnownFact(n)
	}
	if isDash(cell) {
		return snapshot.AbsentFact[int64]()
	}
	return snapshot.Fact[int64]{}
}

// cells splits a row at spaces. It keeps a group ID with spaces together if --group or an earlier line gave that ID.
func (r *reader) cells(s string) []string {
	id := cmp.Or(r.currentName, r.out.Option("group"))
	if rest, ok := strings.CutPrefix(s, id+" "); ok && strings.Contains(id, " ") {
		return append([]string{id}, strings.Fields(rest)...)
	}
	return cellsOf(s)
}

var rowContinuation = lazy.MustCompile(`^(?:-(?:\s|$)|-?\d+(?:\s|$)|(?:\S+\s+)?/\S|\S+-[0-9a-f]{4})`)

func (r *reader) parseOffsetRow(s string) lineResult {
	t, cells := r.table, r.cells(s)
	id := cmp.Or(t.cell(cells, "GROUP"), r.currentName, r.out.Option("group"))
	if _, numbered := parsePartition(t.cell(cells, "PARTITION")); !numbered && !isDash(t.cell(cells, "PARTITION")) {
		if hasFormOfRow := len(cells) == len(t.columns) && (separatorOf(s) != 0 || strings.Contains(s, "  ")); hasFormOfRow || t.groups[id] && len(cells) <= 2 {
			return lineUnparsed
		}
		return noMatch
	}
	isPlain := separatorOf(s) == 0
	s = r.joinLines(s, " ", func(sofar, below string) bool {
		lacking, more := len(t.columns)-len(r.cells(sofar)), len(strings.Fields(below))
		return isPlain && more <= lacking && mayContinue(s, below) && !omitted.MatchString(below) && (more == 1 || rowContinuation.MatchString(below))
	})
	cells = r.cells(s)
	row, ok := t.parseOffsets(cells)
	endsInClientID := t.columns[len(t.columns)-1] == "CLIENT-ID" // that column is not padded, so a row may be longer than the header
	reachesEdge := len(cells) < len(t.columns) || len(s) >= t.width && len(r.out.filters) == 0 && !endsInClientID || r.mayBeTruncated()
	if isPlain && reachesEdge && !row.lagConsistent && !isDash(cells[len(cells)-1]) {
		cells = cells[:len(cells)-1] // the last cell may be truncated
		row, ok = t.parseOffsets(cells)
	}
	_, hasLag := parseNumber(t.cell(cells, "LAG"))
	withoutPartition := isDash(row.Topic) // a member with no assigned partitions
	lagMismatch := hasLag && t.has("LOG-END-OFFSET") && !row.lagConsistent
	if id == "" || !ok && !withoutPartition || lagMismatch {
		return lineUnparsed
	}
	if len(cells) < len(t.columns) && r.pos+1 == len(r.lines) && (r.noFinalNewline || !row.lagConsistent) {
		r.markIncomplete("the pasted output ends in the middle of a row")
		r.text.AddMissingDataNote(r.lineNumber(), "the table is truncated: the pasted output ends in the middle of a row")
	}
	r.addRow(id, row, cells)
	return lineUsed
}

func (r *reader) addRow(id string, row offsetsRow, cells []string) {
	t := r.table
	if g := r.out.Groups[id]; g != nil {
		if _, again := g.Committed[row.TopicPartition]; again || g.Committed != nil && !t.groups[id] {
			r.startRepeatedOutput()
		}
	}
	g := r.out.group(id)
	t.groups[id], r.out.names = true, append(r.out.names, id)
	g.setCommittedOffset(row.TopicPartition, row.committed)
	if row.end.Known() {
		r.out.partition(row.Topic, row.Partition).End = row.end
	}
	switch member := t.cell(cells, "CONSUMER-ID"); {
	case isDash(member) && g.Members.Unknown() && r.out.IncompleteReason == "":
		g.Members = snapshot.KnownFact([]snapshot.Member{})
	case member != "" && !isDash(member):
		g.addMember(snapshot.Member{ID: member, Host: t.cell(cells, "HOST"), ClientID: t.cell(cells, "CLIENT-ID")})
	}
}

const maxMembers = 1000

func (g *Group) addMember(m snapshot.Member) {
	if all := g.Members.ValueOr(nil); len(all) < maxMembers && !slices.Contains(all, m) {
		g.Members = snapshot.KnownFact(append(all, m))
	}
	if g.State.Unknown() {
		g.State = snapshot.KnownFact(kafka.StateStable)
	}
}

// parseGroupRow parses a row of --state, --members or --list output. Cells can be empty, so they are identified by content, not position.
func (r *reader) parseGroupRow(s string) lineResult {
	if cells := cellsOf(s); len(cells) < 2 || !r.out.HasOption("list") && !strings.Contains(s, "  ") && !strings.ContainsAny(s, "/(|\t") {
		return noMatch
	}
	cells := r.cells(r.joinLines(s, " ", func(sofar, below string) bool {
		fits := len(cellsOf(sofar))+len(cellsOf(below)) <= len(r.table.columns)
		return fits && mayContinue(s, below) && (rowContinuation.MatchString(below) || len(cellsOf(sofar))+1 < len(r.table.columns))
	}))
	id := cmp.Or(r.table.cell(cells, "GROUP"), r.currentName, r.out.Option("group"))
	result := noMatch
	for i := 1; i < len(cells) && id != ""; i++ {
		state, kind := kafka.GroupState(cells[i]), kafka.GroupType(strings.ToLower(cells[i]))
		switch {
		case state == kafka.StateDead:
			r.out.group(id).State = snapshot.AbsentFact[kafka.GroupState]()
		case state == kafka.StateEmpty || state.Active():
			r.out.group(id).State = snapshot.KnownFact(state)
		case r.table.has("TYPE") && (kind == kafka.TypeClassic || kind == kafka.TypeConsumer):
			r.out.group(id).Type = snapshot.KnownFact(kind)
		case r.table.has("HOST") && strings.Contains(cells[i], "/") && i+1 < len(cells):
			r.out.group(id).addMember(snapshot.Member{ID: cells[1], Host: cells[i], ClientID: cells[i+1]})
		default:
			continue
		}
		result = lineUsed
	}
	if result == noMatch && strings.Contains(s, "   ") {
		return lineUnparsed
	}
	return result
}
