package wire

import (
	"context"
	"math"
	"slices"
)

// answer is one fetch of a read.
type answer struct {
	from int64
	at   node
	buf  []byte        // reused for its bytes
	done chan struct{} // of one that was asked for ahead: closed when it is there

	fetched
	throttled bool
	err       error
}

// ask fills an answer in. It changes nothing of the read, which may be decoding meanwhile.
func (r *read) ask(ctx context.Context, a *answer) {
	req := fetchRequest(r.tp.Topic, r.tp.Partition, a.from, int32(min(r.o.MaxBytes, 1<<30)), r.o.Committed)
	s := spanOf(req.Key())
	if a.err = r.c.negotiate(ctx, a.at, req, s.lo, s.hi); a.err != nil {
		return
	}
	// After an error there is no buffer: the connection may still write into it.
	if a.buf, a.err = r.c.send(ctx, a.at, req, nil, a.buf); a.err == nil {
		a.fetched, a.throttled, a.err = parseFetch(a.buf, req.Version, r.tp.Topic, r.tp.Partition)
	}
}

// askAhead asks for what follows an answer, going by the heads of its batches. They are not checked yet: a wrong guess is thrown away.
func (r *read) askAhead(ctx context.Context, before *answer, buf []byte) {
	next := before.from
	for rest := before.records; ; {
		bt, behind, ok, _ := nextBatch(rest, math.MaxInt64)
		if !ok {
			break
		}
		next, rest = bt.last+1, behind
	}
	if next <= before.from || next >= r.to {
		return
	}
	const head = 1 << 10 // more than an answer has beside its records
	a := &answer{from: next, at: before.at, buf: slices.Grow(buf[:0], len(before.records)+head), done: make(chan struct{})}
	r.coming = a
	go func() {
		defer close(a.done)
		r.ask(ctx, a)
	}()
}

// takeAhead gives the next answer where it was asked for already; else nil.
func (r *read) takeAhead(leader node) *answer {
	first, coming := r.first, r.coming
	r.first, r.coming = nil, nil
	if first != nil {
		return &answer{from: r.st.Next, at: leader, fetched: *first}
	}
	if coming == nil || coming.from != r.st.Next || coming.at != leader {
		return nil
	}
	<-coming.done
	return coming
}
