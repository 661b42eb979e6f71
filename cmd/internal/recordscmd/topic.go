package recordscmd

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/serialqueue"
)

// topicPrinter prints the records of a Kafka topic. Most records repeat an earlier key and differ only in their
// numbers, so the text for a key is formatted once and reused. Another goroutine writes the lines in batches.
type topicPrinter struct {
	*recordPrinter
	kind    formatters.Kind
	name    string
	next    int64 // offset after the last record read
	lines   *formatters.Lines
	pending []formatters.Line
	writer  serialqueue.Queue[[]formatters.Line]
}

const linesPerBatch = 1 << 14

func (t *topicPrinter) add(r *kafka.Record) {
	place := formatters.Place{Partition: r.Partition, Offset: r.Offset, Timestamp: r.Timestamp}
	t.next = r.Offset + 1
	var isPlain bool
	if t.pending, isPlain = t.lines.Add(t.pending, r.Key, r.Value, place); !isPlain {
		t.printInFull(r, place)
	} else if len(t.pending) == linesPerBatch {
		t.pending = slices.Grow(t.writer.Submit(t.pending, t.write)[:0], linesPerBatch)
	}
}

// printInFull decodes and prints a record for which no line template is cached, such as the first one with its key. It
// then caches a template, so that later records with that key can be formatted in batches.
func (t *topicPrinter) printInFull(r *kafka.Record, place formatters.Place) {
	t.flush()
	e := formatters.Entry{Kind: t.kind, Place: &place}
	e.Decode(r.Key, r.Value)
	t.lines.Learn(r.Key, &e, t.matchesFilters(&e))
	t.print(&e, func() string { return fmt.Sprintf("%s-%d offset %d", t.name, r.Partition, r.Offset) })
}

func (t *topicPrinter) wrapReadError(err error) error {
	if t.next == 0 {
		return err
	}
	return fmt.Errorf("the output is incomplete: it ends before offset %d of %s: %w", t.next, t.name, err)
}

// flush writes all pending lines. Call it before any other use of the output or the counters.
func (t *topicPrinter) flush() {
	t.writer.Wait()
	t.write(t.pending)
	t.pending = t.pending[:0]
}

func (p *recordPrinter) write(lines []formatters.Line) {
	p.decodedCount += int64(len(lines))
	for some := range slices.Chunk(lines, 1<<10) {
		text := p.text[:0]
		for i := range some {
			text = some[i].Append(text)
		}
		p.w.Write(text)
		p.text = text
	}
}
