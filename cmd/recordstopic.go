package cmd

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/relay"
)

// topicPrinter prints the records of a topic. Most repeat the key of an earlier one and need no more than their numbers filled in: their
// lines are made and written on a second core.
type topicPrinter struct {
	*recordPrinter
	kind    formatters.Kind
	name    string
	next    int64 // the offset behind the last record
	lines   *formatters.Lines
	waiting []formatters.Line
	writing relay.Relay[[]formatters.Line]
}

const linesAtATime = 1 << 14

func (t *topicPrinter) add(r *kafka.Record) {
	place := formatters.Place{Partition: r.Partition, Offset: r.Offset, Timestamp: r.Timestamp}
	t.next = r.Offset + 1
	var isPlain bool
	if t.waiting, isPlain = t.lines.Add(t.waiting, r.Key, r.Value, place); !isPlain {
		t.printInFull(r, place)
	} else if len(t.waiting) == linesAtATime {
		t.waiting = slices.Grow(t.writing.Pass(t.waiting, t.write)[:0], linesAtATime)
	}
}

func (t *topicPrinter) printInFull(r *kafka.Record, place formatters.Place) {
	t.catchUp()
	e := formatters.Entry{Kind: t.kind, Place: &place}
	e.Decode(r.Key, r.Value)
	t.lines.Learn(r.Key, &e, t.wants(&e))
	t.print(&e, func() string { return fmt.Sprintf("%s-%d offset %d", t.name, r.Partition, r.Offset) })
}

// cutShort adds to the failure of a read where the output ends.
func (t *topicPrinter) cutShort(err error) error {
	if t.next == 0 {
		return err
	}
	return fmt.Errorf("the output is not complete, it ends before offset %d of %s: %w", t.next, t.name, err)
}

// catchUp writes all lines that wait. It comes before any other use of the output or the counts.
func (t *topicPrinter) catchUp() {
	t.writing.Wait()
	t.write(t.waiting)
	t.waiting = t.waiting[:0]
}

func (p *recordPrinter) write(lines []formatters.Line) {
	p.good += int64(len(lines))
	for some := range slices.Chunk(lines, 1<<10) {
		text := p.text[:0]
		for i := range some {
			text = some[i].Append(text)
		}
		p.w.Write(text)
		p.text = text
	}
}
