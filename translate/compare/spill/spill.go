// Package spill is an external merge sort for fixed-size rows, using a temporary file. It knows nothing about Kafka.
package spill

import (
	"bufio"
	"container/heap"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"slices"
	"sync"
	"sync/atomic"
)

var ErrTempSpaceFull = errors.New("the space limit for temporary files was reached")

// Limits is shared by several Sorters.
type Limits struct {
	MaxDiskBytes    int64 // for all Sorters together
	MaxRowsInMemory int   // for each Sorter
	// MaxTotalRows limits the rows in memory of all Sorters together. Beyond it, they write their rows to disk earlier.
	MaxTotalRows   int64
	used, buffered atomic.Int64
}

type RowFormat[T any] struct {
	Size    int
	Append  func([]byte, *T) []byte
	Parse   func([]byte) T
	Compare func(a, b *T) int
}

// Sorter accepts rows in any order from concurrent goroutines, and then returns them sorted. It reports errors through the fail callback.
// After an error, or once its context is done, it may return fewer rows than were added.
type Sorter[T any] struct {
	ctx    context.Context
	fail   func(error)
	space  *Limits
	format RowFormat[T]

	mu       sync.Mutex
	buffered []T
	file     *os.File
	written  int64 // rows in the file
	runs     []int // the number of rows in each sorted chunk of the file
}

func New[T any](ctx context.Context, fail func(error), space *Limits, format RowFormat[T]) *Sorter[T] {
	return &Sorter[T]{ctx: ctx, fail: fail, space: space, format: format}
}

// Add adds a row. It must not be called once reading has begun.
func (p *Sorter[T]) Add(row T) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.buffered = append(p.buffered, row)
	// Every sorted chunk (run) in the file needs its own read buffer later. To limit the number of chunks, their
	// minimum length grows with that number.
	mustShrink := p.space.buffered.Add(1) > p.space.MaxTotalRows && len(p.buffered) >= 512+16*len(p.runs)
	if len(p.buffered) < p.space.MaxRowsInMemory && !mustShrink {
		return
	}
	if err := p.writeRun(); err != nil {
		p.fail(err)
	}
	p.space.buffered.Add(-int64(len(p.buffered)))
	if p.buffered = p.buffered[:0]; mustShrink {
		p.buffered = nil
	}
}

func (p *Sorter[T]) Len() int64 { return p.written + int64(len(p.buffered)) }

// sortedRows sorts pointers to the buffered rows, which is faster than moving the rows.
func (p *Sorter[T]) sortedRows() []*T {
	rows := make([]*T, len(p.buffered))
	for i := range rows {
		rows[i] = &p.buffered[i]
	}
	slices.SortFunc(rows, p.format.Compare)
	return rows
}

func (p *Sorter[T]) writeRun() (err error) {
	runBytes := int64(len(p.buffered) * p.format.Size)
	if p.space.used.Load()+runBytes > p.space.MaxDiskBytes {
		return ErrTempSpaceFull
	}
	if p.file == nil {
		if p.file, err = os.CreateTemp("", "mm2doctor-*"); err != nil {
			return fileError(err)
		}
		_ = os.Remove(p.file.Name()) // unlink now so that a crash leaves no file; on Windows this fails and Close removes it
	}
	w := bufio.NewWriterSize(p.file, p.format.Size<<10)
	for _, row := range p.sortedRows() {
		_, _ = w.Write(p.format.Append(w.AvailableBuffer(), row)) // Flush reports any error
	}
	if err := w.Flush(); err != nil {
		return fileError(err)
	}
	p.written, p.runs = p.written+int64(len(p.buffered)), append(p.runs, len(p.buffered))
	p.space.used.Add(runBytes)
	return nil
}

func fileError(err error) error {
	return fmt.Errorf("cannot use a temporary file: %w; set TMPDIR to a directory with free space", err)
}

// Close frees the memory and disk space. It may be called more than once.
func (p *Sorter[T]) Close() {
	if p.file != nil {
		p.file.Close()
		_ = os.Remove(p.file.Name())
	}
	p.space.used.Add(-p.written * int64(p.format.Size))
	p.space.buffered.Add(-int64(len(p.buffered)))
	p.file, p.buffered, p.runs, p.written = nil, nil, nil, 0
}

// Drain yields all rows in order and then closes p.
func (p *Sorter[T]) Drain() iter.Seq[T] {
	return func(yield func(T) bool) {
		defer p.Close()
		for c := p.NewCursor(); c.Peek() != nil && yield(c.Take()); {
		}
	}
}

// Cursor reads sorted rows in order. Several cursors may read the same rows independently.
type Cursor[T any] struct{ runs runHeap[T] }

func (p *Sorter[T]) NewCursor() *Cursor[T] {
	held := p.sortedRows()
	all := []*run[T]{{next: func() (row T, ok bool) {
		if ok = len(held) > 0; ok {
			row, held = *held[0], held[1:]
		}
		return row, ok
	}}}
	var first int64
	for _, rows := range p.runs {
		all, first = append(all, p.openRun(first, rows)), first+int64(rows)
	}
	c := &Cursor[T]{runHeap[T]{slices.DeleteFunc(all, func(r *run[T]) bool { return !r.advance() }), p.format.Compare}}
	heap.Init(&c.runs)
	return c
}

func (p *Sorter[T]) openRun(first int64, rows int) *run[T] {
	size, left := int64(p.format.Size), rows
	in, buf := bufio.NewReader(io.NewSectionReader(p.file, first*size, int64(rows)*size)), make([]byte, size)
	return &run[T]{next: func() (row T, ok bool) {
		if left--; left < 0 || p.ctx.Err() != nil {
			return row, false
		}
		if _, err := io.ReadFull(in, buf); err != nil {
			p.fail(fileError(err))
			return row, false
		}
		return p.format.Parse(buf), true
	}}
}

// Peek returns the next row without consuming it, or nil at the end. The row is valid until Take is called.
func (c *Cursor[T]) Peek() *T {
	if len(c.runs.all) == 0 {
		return nil
	}
	return &c.runs.all[0].head
}

func (c *Cursor[T]) Take() T {
	row := c.runs.all[0].head
	if c.runs.all[0].advance() {
		heap.Fix(&c.runs, 0)
	} else {
		heap.Pop(&c.runs)
	}
	return row
}

// run reads one sorted chunk of rows, from memory or from the temporary file.
type run[T any] struct {
	head T
	next func() (T, bool)
}

func (r *run[T]) advance() (ok bool) {
	r.head, ok = r.next()
	return ok
}

// runHeap is a min-heap for merging sorted chunks of rows, ordered by each chunk's next row.
type runHeap[T any] struct {
	all     []*run[T]
	compare func(a, b *T) int
}

func (h *runHeap[T]) Len() int           { return len(h.all) }
func (h *runHeap[T]) Less(i, j int) bool { return h.compare(&h.all[i].head, &h.all[j].head) < 0 }
func (h *runHeap[T]) Swap(i, j int)      { h.all[i], h.all[j] = h.all[j], h.all[i] }
func (h *runHeap[T]) Push(r any)         { h.all = append(h.all, r.(*run[T])) }
func (h *runHeap[T]) Pop() any {
	last := h.all[len(h.all)-1]
	h.all = h.all[:len(h.all)-1]
	return last
}
