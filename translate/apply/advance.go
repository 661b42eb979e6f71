package apply

import (
	"context"

	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Change is what is about to be written to one group of the target.
type Change struct {
	Group   string
	Existed bool
	Rows    []EntryRow // with Before and To
}

// Advance carries out a plan of a moment ago, for a caller that plans again and again: watching the groups and reading back is its
// part. The groups are read again and refused as by Run, note is given all that will be written, and then it is committed. It gives
// what was written, and why the other groups were not; the error is that of note, with nothing written. Not for share groups.
func Advance(ctx context.Context, p *plan.Plan, t Target, note func([]Change) error) ([]Change, map[string]*Refusal, error) {
	// Asked only of values without an epoch that lie at or below what is to be written.
	overtaken := func(string, plan.Row, plan.Committed) string { return "moved meanwhile, and not as far" }
	// A coordinator lets commits gather for some milliseconds, and takes one at a time of a connection. Here connections last, so
	// that more of them pay than for one plan.
	const groupsEach, most = 4, 50
	e := &engine{p: p, t: t, o: Options{Moved: overtaken, Parallel: min(1+len(p.Groups)/groupsEach, most)}, jobs: jobs(p, nil)}
	var intended []Change
	sent, err := e.send(ctx, e.jobs, func(js []*job) error {
		if len(js) == 0 {
			return nil
		}
		intended = make([]Change, len(js))
		for i, j := range js {
			intended[i] = j.change()
		}
		return note(intended)
	})
	if err != nil {
		return nil, nil, err
	}
	var written []Change
	for i, j := range sent {
		if c := j.confirmed(intended[i]); len(c.Rows) > 0 {
			written = append(written, c)
		}
	}
	refused := map[string]*Refusal{}
	for _, j := range e.jobs {
		if j.refusal != nil {
			refused[j.group] = j.refusal
		}
	}
	return written, refused, nil
}

// Changes are what Advance writes of a plan if the target stays as the plan saw it.
func Changes(p *plan.Plan) (out []Change) {
	for _, j := range jobs(p, nil) {
		for _, r := range j.rows {
			r.write = r.planned()
		}
		out = append(out, j.change())
	}
	return out
}

func (j *job) change() Change { return Change{Group: j.group, Existed: j.existed, Rows: j.intent()} }

// confirmed is the part of a change that the broker took. A fault in the rest refuses the group.
func (j *job) confirmed(c Change) Change {
	taken := c.Rows[:0]
	for i, r := range j.writes() {
		if r.fault == nil {
			taken = append(taken, c.Rows[i])
		} else {
			j.refuse(about(r.fault), "the commit failed: "+r.fault.Error(), nextAfter(about(r.fault)))
		}
	}
	c.Rows = taken
	return c
}

// LogOf makes of writes that were noted elsewhere what Rollback takes back. p names the clusters, and the groups and rows that were
// written.
func LogOf(path string, p *plan.Plan, changes []Change) (*Log, error) {
	l := &Log{Path: path, Header: Header{Plan: p}, traces: map[string]*groupTrace{}}
	for _, c := range changes {
		if err := l.add(Entry{Kind: KindIntent, Group: c.Group, Existed: c.Existed, Partitions: c.Rows}); err != nil {
			return nil, err
		}
	}
	return l, l.add(Entry{Kind: KindEnd})
}
