package apply

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// crash is the panic value that simulates a killed process: nothing runs after it.
type crash struct{ step int }

// crashPoint counts steps and panics with a crash at one of them.
type crashPoint struct {
	n, at int     // n counts steps; at is the step that crashes, 0 for none
	after bool    // the step still takes effect
	torn  float64 // for a journal step, the fraction of its bytes that reaches the disk
	log   []string
}

func (f *crashPoint) step(op string, effect func()) {
	f.n++
	f.log = append(f.log, op)
	if f.n == f.at && !f.after {
		panic(crash{f.n})
	}
	effect()
	if f.n == f.at {
		panic(crash{f.n})
	}
}

// fakeTarget is an in-memory target cluster that enforces a broker's rules.
type fakeTarget struct {
	*crashPoint
	id     string
	groups map[string]*fakeGroup
	topics map[string]LiveTopic
	ends   map[EpochQuery]int64
	// beforeRead runs before each read of the groups, to simulate concurrent changes.
	beforeRead func(reading int)
	// writeError returns the error of a write, and whether the write took effect anyway.
	writeError func(op, group string, tp kafka.TopicPartition) (err error, took bool)
	readings   int
	writes     []string
}

type fakeGroup struct {
	kind         kafka.GroupType
	members      []string
	offsets      map[kafka.TopicPartition]plan.CommittedOffset
	shareLag     map[kafka.TopicPartition]int64
	protocolType string // of its former consumers
}

func tp(topic string, p int32) kafka.TopicPartition {
	return kafka.TopicPartition{Topic: topic, Partition: p}
}

// state prints everything that a rollback must restore.
func (w *fakeTarget) state() string {
	var b strings.Builder
	for _, id := range slices.Sorted(maps.Keys(w.groups)) {
		g := w.groups[id]
		fmt.Fprintf(&b, "%s %s:", id, g.kind)
		for _, k := range slices.SortedFunc(maps.Keys(g.offsets), kafka.TopicPartition.Compare) {
			o := g.offsets[k]
			if g.kind == kafka.TypeShare {
				fmt.Fprintf(&b, " %s=%d", k, o.Offset)
				continue
			}
			fmt.Fprintf(&b, " %s=%d/%d/%q", k, o.Offset, o.LeaderEpoch, o.Metadata)
		}
		b.WriteString("\n")
	}
	return b.String()
}

func (w *fakeTarget) ClusterID(context.Context) (id string, _ error) {
	w.step("cluster", func() { id = w.id })
	return id, nil
}

func (w *fakeTarget) Groups(_ context.Context, ids []string) map[string]LiveGroup {
	out := map[string]LiveGroup{}
	w.step("groups", func() {
		w.readings++
		if w.beforeRead != nil {
			w.beforeRead(w.readings)
		}
		for _, id := range ids {
			g := w.groups[id]
			if g == nil {
				out[id] = LiveGroup{State: kafka.StateDead}
				continue
			}
			now := LiveGroup{Exists: true, State: kafka.StateEmpty, Type: g.kind, ProtocolType: g.protocolType, Members: g.members, Offsets: map[kafka.TopicPartition]LiveOffset{}}
			if len(g.members) > 0 {
				now.State = kafka.StateStable
			}
			for k, o := range g.offsets {
				x := LiveOffset{CommittedOffset: o}
				if lag, ok := g.shareLag[k]; ok {
					x.Lag = &lag
				}
				now.Offsets[k] = x
			}
			out[id] = now
		}
	})
	return out
}

func (w *fakeTarget) Topics(_ context.Context, names []string) map[string]LiveTopic {
	out := map[string]LiveTopic{}
	w.step("topics", func() {
		for _, n := range names {
			t, ok := w.topics[n]
			if !ok {
				t.Err = kafka.UnknownTopicOrPartition
			}
			out[n] = t
		}
	})
	return out
}

func (w *fakeTarget) Epochs(_ context.Context, qs []EpochQuery) (out []EpochEnd) {
	w.step("epochs", func() {
		for _, q := range qs {
			end, ok := w.ends[q]
			if !ok {
				end = -1
			}
			out = append(out, EpochEnd{End: end})
		}
	})
	return out
}

// each applies one change per partition, subject to writeError.
func (w *fakeTarget) each(op, group string, tps []kafka.TopicPartition, change func(i int)) (a WriteResult) {
	w.step(op+" "+group, func() {
		w.writes = append(w.writes, op+" "+group)
		if g := w.groups[group]; g != nil && len(g.members) > 0 {
			a.Err = kafka.UnknownMemberID
			return
		}
		a.PartitionErrors = map[kafka.TopicPartition]error{}
		for i, k := range tps {
			var err error
			took := true
			if w.writeError != nil {
				if err, took = w.writeError(op, group, k); err == nil {
					took = true
				}
			}
			if took {
				change(i)
			}
			if err != nil {
				a.PartitionErrors[k] = err
			}
		}
	})
	return a
}

func partitionsOf(vs []PartitionCommit) (out []kafka.TopicPartition) {
	for _, v := range vs {
		out = append(out, v.TopicPartition)
	}
	return out
}

func (w *fakeTarget) put(group string, kind kafka.GroupType, v PartitionCommit) {
	g := w.groups[group]
	if g == nil {
		g = &fakeGroup{kind: kind, offsets: map[kafka.TopicPartition]plan.CommittedOffset{}}
		w.groups[group] = g
	}
	if kind == kafka.TypeShare && v.Offset < 0 {
		delete(g.offsets, v.TopicPartition)
		return
	}
	g.offsets[v.TopicPartition] = v.CommittedOffset
}

func (w *fakeTarget) Commit(_ context.Context, group string, vs []PartitionCommit, keepMs int64) WriteResult {
	return w.each("commit", group, partitionsOf(vs), func(i int) { w.put(group, kafka.TypeClassic, vs[i]) })
}

func (w *fakeTarget) AlterShare(_ context.Context, group string, vs []PartitionCommit) WriteResult {
	return w.each("alter", group, partitionsOf(vs), func(i int) { w.put(group, kafka.TypeShare, vs[i]) })
}

func (w *fakeTarget) Delete(_ context.Context, group string, tps []kafka.TopicPartition) WriteResult {
	return w.each("delete", group, tps, func(i int) {
		if g := w.groups[group]; g != nil {
			delete(g.offsets, tps[i])
		}
	})
}

func (w *fakeTarget) DeleteShare(_ context.Context, group string, topics []string) WriteResult {
	var tps []kafka.TopicPartition
	for _, t := range topics {
		tps = append(tps, tp(t, -1))
	}
	return w.each("delete-share", group, tps, func(i int) {
		for k := range w.groups[group].offsets {
			if k.Topic == tps[i].Topic {
				delete(w.groups[group].offsets, k)
			}
		}
	})
}

func (w *fakeTarget) DeleteGroup(_ context.Context, group string) (err error) {
	w.step("delete-group "+group, func() {
		w.writes = append(w.writes, "delete-group "+group)
		if g := w.groups[group]; g != nil && len(g.members) > 0 {
			err = kafka.ErrorCode(68)
			return
		}
		delete(w.groups, group)
	})
	return err
}

// memJournal is an in-memory journal whose writes are steps of a crashPoint.
type memJournal struct {
	*crashPoint
	b    bytes.Buffer
	sums checksumChain
	full int // Append fails from this call on; 0 for never
	done int
}

func (p *memJournal) Path() string { return "j.json" }

func (p *memJournal) Append(es ...JournalEntry) (err error) {
	var b []byte
	for _, e := range es {
		line, err := p.sums.encodeLine(e)
		if err != nil {
			return err
		}
		b = append(b, line...)
	}
	if p.done++; p.full > 0 && p.done >= p.full {
		p.b.Write(b[:len(b)/3])
		return fmt.Errorf("no space left on device")
	}
	if p.n+1 == p.at && p.torn > 0 {
		p.b.Write(b[:int(float64(len(b))*p.torn)])
	}
	p.step("journal "+string(es[0].Kind), func() { p.b.Write(b) })
	return nil
}

// reopen reads the journal as a new process does.
func (p *memJournal) reopen(t *testing.T, f *crashPoint) (*memJournal, *JournalContents, error) {
	t.Helper()
	j, err := ReadJournal(bytes.NewReader(p.b.Bytes()))
	if err != nil {
		return nil, nil, err
	}
	n := &memJournal{crashPoint: f, sums: j.checksums}
	n.b.Write(p.b.Bytes())
	if j.lacksFinalNewline {
		n.b.WriteByte('\n')
	}
	j.Path = "j.json"
	return n, j, nil
}

var clock = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func testOptions() Options {
	return Options{Now: func() time.Time { return clock }, Sleep: func(context.Context, time.Duration) error { return nil }, BatchSize: 2}
}

func at(off int64, epoch int32, meta string) *plan.CommittedOffset {
	return &plan.CommittedOffset{Offset: off, LeaderEpoch: epoch, Metadata: meta}
}

func setRow(topic string, p int32, from, before *plan.CommittedOffset, to int64) plan.Row {
	return plan.Row{Topic: topic, TargetTopic: "a." + topic, Partition: p, TargetTopicID: "id-" + topic, Action: plan.ActionCommit, SourceCommit: from, SourceOrigin: "committed", CurrentCommit: before, TargetOffset: &to, CommitEpoch: -1, TargetLogEnd: 1000}
}

func log0(end int64) LivePartition { return LivePartition{End: end, Epoch: 3} }

// newFixture returns a cluster and a plan with every kind of group: existing, absent, partly committed, consumer protocol and share.
func newFixture() (*fakeTarget, *plan.Plan) {
	w := &fakeTarget{
		crashPoint: &crashPoint{}, id: "target-id", ends: map[EpochQuery]int64{},
		groups: map[string]*fakeGroup{
			"full": {kafka.TypeClassic, nil, map[kafka.TopicPartition]plan.CommittedOffset{tp("a.t", 0): *at(5, 2, "old"), tp("a.t", 1): *at(6, -1, ""), tp("other", 0): *at(1, 0, "")}, nil, ""},
			"half": {kafka.TypeConsumer, nil, map[kafka.TopicPartition]plan.CommittedOffset{tp("a.t", 0): *at(7, 0, "x")}, nil, ""},
			"pool": {kafka.TypeShare, nil, map[kafka.TopicPartition]plan.CommittedOffset{tp("a.t", 0): *at(3, -1, "")}, nil, ""},
			"same": {kafka.TypeClassic, nil, map[kafka.TopicPartition]plan.CommittedOffset{tp("a.t", 0): *at(100, -1, "m")}, nil, ""},
		},
		topics: map[string]LiveTopic{
			"a.t": {ID: "id-t", Partitions: map[int32]LivePartition{0: log0(1000), 1: log0(1000)}},
		},
	}
	kind := func(id string, k kafka.GroupType, target kafka.GroupType, rows ...plan.Row) plan.Group {
		return plan.Group{Group: id, TargetGroup: id, Type: string(k), TargetType: string(target), Action: plan.ActionCommit, Rows: rows}
	}
	p := &plan.Plan{
		SchemaVersion: plan.SchemaVersion, Command: "translate", CreatedAt: clock.Add(-10 * time.Minute).Format(time.RFC3339), Flow: "a->b", Direction: "forward",
		From: plan.Cluster{Alias: "a", ID: "source-id"}, To: plan.Cluster{Alias: "b", ID: "target-id"},
		Groups: []plan.Group{
			kind("absent", kafka.TypeClassic, "", setRow("t", 0, at(50, 1, "meta"), nil, 40), setRow("t", 1, at(51, 1, ""), nil, 41)),
			kind("full", kafka.TypeClassic, kafka.TypeClassic, setRow("t", 0, at(60, 1, "kept"), at(5, 2, "old"), 55), setRow("t", 1, at(61, 1, ""), at(6, -1, ""), 56)),
			kind("half", kafka.TypeConsumer, kafka.TypeConsumer, setRow("t", 0, at(70, 1, ""), at(7, 0, "x"), 65), setRow("t", 1, at(71, 1, ""), nil, 66)),
			kind("pool", kafka.TypeShare, kafka.TypeShare, setRow("t", 0, at(80, -1, ""), at(3, -1, ""), 75), setRow("t", 1, at(81, -1, ""), nil, 76)),
			kind("pool2", kafka.TypeShare, "", setRow("t", 0, at(80, -1, ""), nil, 75), setRow("t", 1, at(81, -1, ""), nil, 76)),
			kind("same", kafka.TypeClassic, kafka.TypeClassic, setRow("t", 0, at(90, 1, "m"), at(100, -1, "m"), 100)),
		},
	}
	p.SetDigest()
	return w, p
}

const planned = `absent classic: a.t-0=40/-1/"meta" a.t-1=41/-1/""
full classic: a.t-0=55/-1/"kept" a.t-1=56/-1/"" other-0=1/0/""
half consumer: a.t-0=65/-1/"" a.t-1=66/-1/""
pool share: a.t-0=75 a.t-1=76
pool2 share: a.t-0=75 a.t-1=76
same classic: a.t-0=100/-1/"m"
`

// appliedFixture returns the target of newFixture after its plan was applied, and the journal of that run.
func appliedFixture(t *testing.T) (*fakeTarget, *JournalContents) {
	t.Helper()
	w, p := newFixture()
	j := &memJournal{crashPoint: w.crashPoint}
	if _, err := Run(t.Context(), p, w, nil, j, testOptions()); err != nil {
		t.Fatal(err)
	}
	_, l, err := j.reopen(t, w.crashPoint)
	if err != nil {
		t.Fatal(err)
	}
	return w, l
}
