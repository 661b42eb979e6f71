package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// groupDraft is a group of the plan while its offsets are being translated.
type groupDraft struct {
	group     plan.Group
	problems  []problem       // each of these refuses the whole group
	target    *snapshot.Group // the group on the target cluster; may be nil
	rows      []*rowDraft     // its offsets, one per partition
	rowBuffer []plan.Row      // the storage that rows point into; see storeRow
	isShare   bool            // a share group (KIP-932)
	isUnnamed bool            // not a real group: it holds offsets given with --position

	// repartitioned has the source offsets by topic and partition, for addRepartitionedRows.
	repartitioned map[string]map[int32]*plan.CommittedOffset

	keptTopics []string // in a move: the target topics that other parts of the group read; sorted

	mayLiveOnTarget bool // the source is lost, and the group may have been running on the target all along
}

// remark adds a note that is shown with the group, once.
func (g *groupDraft) remark(text string) {
	g.group.Remarks = lists.AppendNew(g.group.Remarks, text)
}

// reserveRows allocates room for the given number of rows at once. Call it before any row is added.
func (g *groupDraft) reserveRows(rows int) {
	g.rows = make([]*rowDraft, 0, rows)
	g.rowBuffer = make([]plan.Row, 0, rows)
}

// storeRow returns a pointer to a copy of r. It never grows rowBuffer, since earlier rows point into it.
func (g *groupDraft) storeRow(r plan.Row) *plan.Row {
	if len(g.rowBuffer) == cap(g.rowBuffer) {
		return new(r)
	}
	g.rowBuffer = append(g.rowBuffer, r)
	return &g.rowBuffer[len(g.rowBuffer)-1]
}

// finalRows returns the group's planned partitions in order. They take most of a large plan's memory, so rowBuffer is
// reused if possible.
func (g *groupDraft) finalRows() []plan.Row {
	inPlace := len(g.rows) > 0 && len(g.rows) == len(g.rowBuffer)
	for i, x := range g.rows {
		inPlace = inPlace && x.row == &g.rowBuffer[i]
	}
	if inPlace {
		return g.rowBuffer
	}
	rows := make([]plan.Row, len(g.rows))
	for i, x := range g.rows {
		rows[i] = *x.row
	}
	return rows
}
