package render

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// printPartitionTable prints a table of the partitions that are faulty or could not be checked. With -v it prints all
// partitions.
func (p *printer) printPartitionTable() error {
	var rows []*finding.PartitionResult
	faulty, unsure := 0, 0
	for i := range p.report.Partitions {
		x := &p.report.Partitions[i]
		switch x.Disposition {
		case finding.DispositionFaulty:
			faulty++
		case finding.DispositionUnknown:
			unsure++
		default:
			if !p.opts.Verbose {
				continue
			}
		}
		rows = append(rows, x)
	}
	// Without a finding, the offsets of pasted output may be the only clue.
	isOnlyClue := p.needsClues() && p.answer.Lead == nil
	if len(rows) == 0 || !p.opts.Verbose && !p.opts.ShowPartitions && !isOnlyClue {
		return nil
	}
	slices.SortStableFunc(rows, func(a, b *finding.PartitionResult) int { return cmp.Compare(rowRank(a), rowRank(b)) })
	several, reRead, notes := len(p.report.Flows) > 1, false, false
	for _, x := range rows {
		n, state := x.Duplicates.Get()
		reRead = reRead || state == snapshot.Known && n > 0
		notes = notes || p.opts.Verbose && x.Note != ""
	}
	from, to := "source", "target"
	if !several && len(p.report.Flows) == 1 {
		from, to = p.clean(p.report.Flows[0].Source.Alias), p.clean(p.report.Flows[0].Target.Alias)
	}
	t := term.Table{Indent: 2, MoreHint: "(-o json)"}
	if several {
		t.Columns = append(t.Columns, term.Column{Title: "flow"})
	}
	t.Columns = append(t.Columns, term.Column{Title: "group", Shrinkable: true}, term.Column{Title: "topic", Shrinkable: true},
		term.Column{Title: "partition", IsNumeric: true}, term.Column{Title: "offset\non " + from, IsNumeric: true},
		term.Column{Title: "checkpoint\nfor " + to, IsNumeric: true}, term.Column{Title: "offset\non " + to, IsNumeric: true})
	if p.opts.Verbose {
		t.Columns = append(t.Columns, term.Column{Title: "MirrorMaker 2\ntranslation", IsNumeric: true})
	}
	if reRead {
		t.Columns = append(t.Columns, term.Column{Title: "duplicates", IsNumeric: true, Optional: true})
	}
	t.Columns = append(t.Columns, term.Column{Title: "problem"})
	if notes {
		t.Columns = append(t.Columns, term.Column{Title: "note"})
	}
	shown := rows
	if !p.opts.Verbose && len(rows) > maxTableRows+3 {
		shown = rows[:maxTableRows]
	}
	for _, x := range shown {
		var cells []string
		if several {
			cells = append(cells, p.clean(x.Flow))
		}
		cells = append(cells, p.clean(x.Group), p.clean(x.Topic), strconv.Itoa(int(x.Partition)), formatOffset(x.Committed.Source),
			formatOffset(checkpointOffset(x.Checkpoint)), formatOffset(x.Committed.Target))
		if p.opts.Verbose {
			cells = append(cells, formatOffset(x.MM2Expected))
		}
		if reRead {
			cells = append(cells, formatOffset(x.Duplicates))
		}
		cells = append(cells, p.clean(partitionLabel(x.Status)))
		if notes {
			cells = append(cells, p.prose(x.Note))
		}
		t.Add(cells...)
	}
	title := "Partitions with a problem: "
	switch {
	case p.opts.Verbose:
		title = "Partitions: "
	case faulty == 0:
		title = "Partitions that could not be checked: "
	case unsure > 0:
		title = "Partitions with a problem or not checked: "
	}
	p.Blank()
	p.HangingIndent("", 0, title+finding.FormatCount(len(rows))+" of "+finding.FormatCount(max(p.report.Summary.Partitions, len(p.report.Partitions))))
	if err := t.Render(&p.Buffer, p.Screen); err != nil {
		return err
	}
	if n := len(rows) - len(shown); n > 0 {
		p.Line("  and " + finding.FormatCount(n) + " more (-v)")
	}
	return nil
}

// maxTableRows keeps the partition table from scrolling the diagnosis off the screen. Further rows are usually similar.
const maxTableRows = 10

func rowRank(x *finding.PartitionResult) int {
	switch x.Disposition {
	case finding.DispositionFaulty:
		return 0
	case finding.DispositionUnknown:
		return 1
	case finding.DispositionIntended:
		return 3
	}
	return 2
}

func checkpointOffset(c snapshot.Fact[finding.OffsetPair]) snapshot.Fact[int64] {
	if pair, state := c.Get(); state == snapshot.Known {
		return snapshot.KnownFact(pair.Downstream)
	}
	return snapshot.ConvertMissingFact[int64](c)
}

func partitionLabel(status finding.PartitionStatus) string {
	if status.State == finding.PartitionPending {
		return string(answer.Pending)
	}
	return status.String()
}
