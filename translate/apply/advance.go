package apply

import (
	"context"
	"slices"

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
	e := &engine{p: p, t: t, o: Options{Moved: overtaken}, jobs: jobs(p, nil)}
	var changes []Change
	_, err := e.send(ctx, e.jobs, func(js []*job) error {
		if len(js) == 0 {
			return nil
		}
		for _, j := range js {
			changes = append(changes, Change{Group: j.group, Existed: j.existed, Rows: j.intent()})
		}
		return note(changes)
	})
	if err != nil {
		return nil, nil, err
	}
	refused := map[string]*Refusal{}
	for _, j := range e.jobs {
		if i := slices.IndexFunc(j.rows, func(r *row) bool { return r.fault != nil }); i >= 0 {
			fault := j.rows[i].fault
			j.refuse(about(fault), "the commit failed: "+fault.Error(), nextAfter(about(fault)))
		}
		if j.refusal != nil {
			refused[j.group] = j.refusal
		}
	}
	return slices.DeleteFunc(changes, func(c Change) bool { return refused[c.Group] != nil }), refused, nil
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
