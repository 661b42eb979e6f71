package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// groupsByKey collects consumer group IDs by message or reason, keeping the keys in insertion order.
type groupsByKey[K comparable] struct {
	order []K
	ids   map[K][]string
}

func (x *groupsByKey[K]) add(key K, group string) {
	if x.ids == nil {
		x.ids = map[K][]string{}
	}
	if x.ids[key] == nil {
		x.order = append(x.order, key)
	}
	x.ids[key] = append(x.ids[key], group)
}

func (x *groupsByKey[K]) lines() []string {
	return lists.Map(x.order, func(key K) string { return fmt.Sprintf("%s: %v", formatIDs(x.ids[key]), key) })
}

func (x *groupsByKey[K]) idsOf(keys []K) []string {
	return lists.FlatMap(keys, func(key K) []string { return x.ids[key] })
}

// reason explains why offsets were not written. action is the label of the group's apply.State, or empty if the plan itself refused them.
type reason struct {
	code                  finding.Code
	because, next, action string
}

func idOf(g *plan.Group) string { return cmp.Or(g.TargetGroup, g.Group) }

func (t *printer) section(title string, lines []string) {
	if len(lines) > 0 {
		t.Blank()
		t.writeWrapped("", 0, title)
	}
	for _, l := range lines {
		t.writeWrapped("  ", 2, l)
	}
}

const maxListed = 20

// writeRefusalDetails lists the refused groups and partitions by reason, since many groups often share one.
func (t *printer) writeRefusalDetails() {
	var whole, parts groupsByKey[reason]
	for i := range t.plan.Groups {
		g := &t.plan.Groups[i]
		if g.Action == plan.ActionRefused {
			whole.add(reason{code: g.RefusalCode, because: g.Reason, next: g.Fix}, idOf(g))
			continue
		}
		for j := range g.Rows {
			if r := &g.Rows[j]; r.Action == plan.ActionRefused {
				parts.add(reason{code: r.RefusalCode, because: r.Reason, next: adviceForCode(t.plan, r.RefusalCode.String())}, idOf(g))
			}
		}
	}
	t.writeReasons("Refused:", &whole)
	t.writeReasons("Refused partitions of otherwise accepted groups:", &parts)
}

func (t *printer) writeUnchangedPartitions() {
	var all groupsByKey[string]
	for g, r := range t.plan.Rows() {
		if r.Action == plan.ActionLeaveUnchanged && g.Action != plan.ActionRefused {
			all.add(r.Reason, idOf(g))
		}
	}
	t.section(fmt.Sprintf("Left unchanged (without an offset on %s, auto.offset.reset applies, which by default skips all existing records):", t.plan.To.Alias), all.lines())
}

func (t *printer) writeReasons(title string, x *groupsByKey[reason]) {
	if len(x.order) == 0 {
		return
	}
	t.Blank()
	t.Line(title)
	for _, rs := range batchReasons(x) {
		t.writeReason(rs, x)
	}
}

// batchReasons joins the reasons that have the same code and action if there are many, and leaves the others single.
func batchReasons(x *groupsByKey[reason]) (batches [][]reason) {
	var causes []reason
	alike := map[reason][]reason{}
	for _, r := range x.order {
		cause := reason{action: r.action, code: r.code}
		if alike[cause] = append(alike[cause], r); len(alike[cause]) == 1 {
			causes = append(causes, cause)
		}
	}
	for _, cause := range causes {
		if rs := alike[cause]; len(rs) > maxReasons {
			batches = append(batches, rs)
		} else {
			batches = slices.AppendSeq(batches, slices.Chunk(rs, 1))
		}
	}
	return batches
}

// writeReason writes several refusals with the same finding code as one entry.
func (t *printer) writeReason(rs []reason, x *groupsByKey[reason]) {
	what := strings.TrimSpace(rs[0].code.String() + " " + slug(rs[0].code))
	mark, names := "  "+t.Screen.RenderSymbol(term.SymbolError)+" ", t.clean(formatIDs(x.idsOf(rs)))
	if indent := t.Screen.SymbolWidth() + 3; indent+term.DisplayWidth(names+"  "+what) > t.Screen.TextWidth() {
		t.HangingIndent(mark, indent, names+": "+what)
	} else {
		t.Line(mark + t.Screen.ApplyStyle(term.StyleBold, names) + "  " + what)
	}
	for i, r := range rs {
		if len(rs) > 1 {
			r.because = formatIDs(x.ids[r]) + ": " + r.because
		}
		t.writeWrapped("      cause    ", 15, r.because)
		if isLastWithIt := i == len(rs)-1 || rs[i+1].next != r.next; isLastWithIt && r.next != "" {
			t.writeWrapped("      fix      ", 15, r.next)
		}
	}
}

func adviceForCode(p *plan.Plan, code string) string {
	for _, f := range p.Findings {
		if f.CodeText == code && len(f.Fixes) > 0 {
			return f.Fixes[0].Text
		}
	}
	return ""
}

func formatIDs(ids []string) string {
	ids = slices.Compact(slices.Clone(ids))
	if len(ids) > 5 {
		return strings.Join(ids[:5], ", ") + fmt.Sprintf(" and %s more", finding.FormatCount(len(ids)-5))
	}
	return strings.Join(ids, ", ")
}
