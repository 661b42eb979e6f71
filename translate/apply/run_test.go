package apply

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// TestGroupRefusals: each case makes one change to a valid fixture. The named group must be refused with the code, and the others written.
func TestGroupRefusals(t *testing.T) {
	put := func(w *fakeTarget, group string, k kafka.TopicPartition, c *plan.CommittedOffset) {
		w.groups[group].offsets[k] = *c
	}
	for _, tt := range []struct {
		name    string
		change  func(w *fakeTarget, p *plan.Plan)
		group   string
		code    finding.Code
		because string
	}{
		{"members", func(w *fakeTarget, p *plan.Plan) {
			w.groups["full"].members = []string{"billing-1 at /10.0.0.7", "billing-2 at /10.0.0.8"}
		}, "full", 701, "billing-1 at /10.0.0.7; billing-2 at /10.0.0.8"},
		{"offset moved", func(w *fakeTarget, p *plan.Plan) { put(w, "full", tp("a.t", 0), at(9, -1, "")) }, "full", 702, "was 5 (epoch 2, metadata \"old\") when the plan was created and is now 9"},
		{"epoch moved", func(w *fakeTarget, p *plan.Plan) { put(w, "full", tp("a.t", 0), at(5, 3, "old")) }, "full", 702, "epoch 3"},
		{"metadata moved", func(w *fakeTarget, p *plan.Plan) { put(w, "full", tp("a.t", 0), at(5, 2, "new")) }, "full", 702, "new"},
		{"offset gone", func(w *fakeTarget, p *plan.Plan) { delete(w.groups["full"].offsets, tp("a.t", 1)) }, "full", 702, "is now none"},
		{"offset new", func(w *fakeTarget, p *plan.Plan) { put(w, "half", tp("a.t", 1), at(1, -1, "")) }, "half", 702, "was none"},
		{"right one moved", func(w *fakeTarget, p *plan.Plan) {
			p.Groups[5].Rows[0].Action, p.Groups[5].Action = plan.ActionAlreadyCorrect, plan.ActionAlreadyCorrect
			p.Groups[5].Rows[0].CurrentCommit = at(100, -1, "m")
			put(w, "same", tp("a.t", 0), at(101, -1, "m"))
		}, "same", 702, "is now 101"},
		{"seems consumed", func(w *fakeTarget, p *plan.Plan) {
			w.beforeRead = func(n int) {
				if n == 2 {
					put(w, "full", tp("a.t", 0), at(6, 2, "old"))
				}
			}
		}, "full", 708, "while the group had no members"},
		{"consumed right before the write", func(w *fakeTarget, p *plan.Plan) {
			w.beforeRead = func(n int) {
				if n == 3 {
					put(w, "full", tp("a.t", 0), at(6, 2, "old"))
				}
			}
		}, "full", 708, "while the group had no members"},
		{"members right before the write", func(w *fakeTarget, p *plan.Plan) {
			w.beforeRead = func(n int) {
				if n == 3 {
					w.groups["full"].members = []string{"late at /10.0.0.9"}
				}
			}
		}, "full", 701, "late at /10.0.0.9"},
		{"group turned into share", func(w *fakeTarget, p *plan.Plan) { w.groups["full"].kind = kafka.TypeShare }, "full", 707, "cannot be converted"},
		{"share turned into classic", func(w *fakeTarget, p *plan.Plan) { w.groups["pool"].kind = kafka.TypeClassic }, "pool", 707, "cannot be converted"},
		{"group turned into streams", func(w *fakeTarget, p *plan.Plan) { w.groups["full"].kind = kafka.TypeStreams }, "full", 707, "type streams on this cluster"},
		{"group turned into consumer", func(w *fakeTarget, p *plan.Plan) { w.groups["full"].kind = kafka.TypeConsumer }, "full", 702, "type classic when the plan was created and is now of type consumer"},
		{"topic recreated", func(w *fakeTarget, p *plan.Plan) {
			w.topics["a.u"] = LiveTopic{ID: "id-new", Partitions: map[int32]LivePartition{0: log0(1000)}}
			p.Groups[1].Rows[0].TargetTopic, p.Groups[1].Rows[0].CurrentCommit = "a.u", nil
		}, "full", 406, "was recreated"},
		{"topic gone", func(w *fakeTarget, p *plan.Plan) {
			p.Groups[1].Rows[0].TargetTopic, p.Groups[1].Rows[0].CurrentCommit = "a.gone", nil
		}, "full", 406, "no longer exists on this cluster"},
		{"log cut", func(w *fakeTarget, p *plan.Plan) { p.Groups[1].Rows[0].TargetLogEnd = 1001 }, "full", 702, "the log was truncated"},
		{"log truncated and grown again", func(w *fakeTarget, p *plan.Plan) {
			r := &p.Groups[1].Rows[0]
			r.TargetLeaderEpoch, w.ends = new(int32(2)), map[EpochQuery]int64{{kafka.TopicPartition{Topic: r.TargetTopic, Partition: r.Partition}, 2}: r.TargetLogEnd - 1}
		}, "full", 702, "was truncated to"},
		{"share topic grew", func(w *fakeTarget, p *plan.Plan) {
			w.topics["a.s"] = LiveTopic{Partitions: map[int32]LivePartition{0: log0(1000), 1: log0(1000), 2: log0(1000)}}
			for i := range p.Groups[4].Rows {
				p.Groups[4].Rows[i].TargetTopic = "a.s"
			}
		}, "pool2", 702, "does not include a.s-2"},
		{"share group done something since", func(w *fakeTarget, p *plan.Plan) {
			w.groups["pool"].shareLag = map[kafka.TopicPartition]int64{tp("a.t", 0): 990}
			lag := int64(997)
			p.Groups[3].Rows[0].CurrentShareLag = &lag
		}, "pool", 702, "has processed records of a.t-0 since the plan was created: its lag was 997 at log end offset 1000, and is now 990 at 1000"},
		{"refused by the plan", func(w *fakeTarget, p *plan.Plan) {
			g := &p.Groups[1]
			g.Action, g.RefusalCode, g.Reason = plan.ActionRefused, 704, "would go back"
		}, "full", 704, "would go back"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w, p := newFixture()
			tt.change(w, p)
			p.SetDigest()
			j := &memJournal{crashPoint: w.crashPoint}
			out, err := Run(t.Context(), p, w, nil, j, testOptions())
			if err != nil {
				t.Fatal(err)
			}
			if out.Result != ResultPartial || !out.Partial || !out.Wrote {
				t.Errorf("result %s, wrote %v", out.Result, out.Wrote)
			}
			for _, g := range out.Groups {
				if g.Group != tt.group {
					if g.State != StateWritten && g.State != StateAlreadyCorrect {
						t.Errorf("%s: %s %s %s", g.Group, g.State, g.Code, g.Reason)
					}
					continue
				}
				if g.State != StateRefused || g.Code != tt.code || !strings.Contains(g.Reason, tt.because) {
					t.Errorf("%s %s %q", g.State, g.Code, g.Reason)
				}
				if tt.code == 701 && len(g.Members) == 0 {
					t.Error("no holders")
				}
			}
			if n := slices.IndexFunc(w.writes, func(s string) bool { return strings.HasSuffix(s, " "+tt.group) }); n >= 0 {
				t.Errorf("%s", w.writes[n])
			}
			if !slices.Contains(out.RollbackCommands, "mm2doctor translate rollback j.json") {
				t.Errorf("undo %v", out.RollbackCommands)
			}
			// With --all-or-nothing there is no write request and no journal.
			w, p = newFixture()
			tt.change(w, p)
			p.Options.AllOrNothing = true
			p.SetDigest()
			j = &memJournal{crashPoint: w.crashPoint}
			out, err = Run(t.Context(), p, w, nil, j, testOptions())
			if err != nil || out.Result != ResultRefused || out.Wrote || len(w.writes) > 0 {
				t.Errorf("all or nothing: %v %+v %v", err, out.Summary, w.writes)
			}
			if !strings.Contains(tt.name, "right before the write") && j.b.Len() > 0 {
				t.Errorf("all or nothing: journal %s", j.b.String())
			}
		})
	}
}

// TestWholePlanRefusals: the plan is refused before anything but the cluster ID is requested.
func TestWholePlanRefusals(t *testing.T) {
	for _, tt := range []struct {
		name    string
		change  func(w *fakeTarget, p *plan.Plan)
		seal    bool
		code    finding.Code
		because string
	}{
		{"changed by hand", func(w *fakeTarget, p *plan.Plan) { *p.Groups[0].Rows[0].TargetOffset++ }, false, 702, "digest"},
		{"old", func(w *fakeTarget, p *plan.Plan) { p.CreatedAt = clock.Add(-61 * time.Minute).Format(time.RFC3339) }, true, 702, "61 min ago"},
		{"from the future", func(w *fakeTarget, p *plan.Plan) { p.CreatedAt = clock.Add(61 * time.Minute).Format(time.RFC3339) }, true, 702, "future"},
		{"no time", func(w *fakeTarget, p *plan.Plan) { p.CreatedAt = "yesterday" }, true, 702, "yesterday"},
		{"another cluster", func(w *fakeTarget, p *plan.Plan) { w.id = "third" }, false, 703, "third"},
		{"the source", func(w *fakeTarget, p *plan.Plan) { w.id = "source-id" }, false, 703, "source-id"},
		{"no id", func(w *fakeTarget, p *plan.Plan) { p.To.ID = "" }, true, 703, "does not contain the cluster id"},
		{"a group twice", func(w *fakeTarget, p *plan.Plan) { p.Groups[0].TargetGroup = "full" }, true, 702, "twice"},
	} {
		w, p := newFixture()
		tt.change(w, p)
		if tt.seal {
			p.SetDigest()
		}
		j := &memJournal{crashPoint: w.crashPoint}
		out, err := Run(t.Context(), p, w, nil, j, testOptions())
		if err != nil || out.Result != ResultRefused || out.Refusal == nil || out.Refusal.Code != tt.code || !strings.Contains(out.Refusal.Reason, tt.because) || out.Refusal.Fix == "" {
			t.Errorf("%s: %v %+v", tt.name, err, out.Refusal)
		}
		if len(w.writes) > 0 || j.b.Len() > 0 || w.readings > 0 {
			t.Errorf("%s: %v", tt.name, w.crashPoint.log)
		}
	}
}

// TestOffsetMovedByMirrorMakerIsAccepted: the moved offset is journaled, and a rollback restores it.
func TestOffsetMovedByMirrorMakerIsAccepted(t *testing.T) {
	for _, tt := range []struct {
		name string
		now  *plan.CommittedOffset
		mm2  int64
		o    func(string, plan.Row, plan.CommittedOffset) string
		ok   bool
	}{
		{"its own translation", at(30, -1, "old"), 30, nil, true},
		{"equal to the plan's own", at(55, -1, ""), 55, nil, true},
		{"above what is planned", at(57, -1, "old"), 57, nil, false},
		{"with an epoch", at(30, 2, "old"), 30, nil, false},
		{"another value", at(31, -1, "old"), 30, nil, false},
		{"explained by the caller", at(31, -1, "old"), 30, func(g string, r plan.Row, c plan.CommittedOffset) string {
			return fmt.Sprintf("%s %s-%d checkpoint %d", g, r.TargetTopic, r.Partition, c.Offset)
		}, true},
	} {
		for _, reading := range []int{1, 2, 3} {
			w, p := newFixture()
			p.Groups[1].Rows[0].MM2Offset = &tt.mm2
			p.SetDigest()
			w.beforeRead = func(n int) {
				if n == reading {
					w.groups["full"].offsets[tp("a.t", 0)] = *tt.now
				}
			}
			o := testOptions()
			o.ExplainMM2Commit = tt.o
			j := &memJournal{crashPoint: w.crashPoint}
			out, err := Run(t.Context(), p, w, nil, j, o)
			if err != nil {
				t.Fatal(err)
			}
			g := out.Groups[1]
			if got := g.State == StateWritten; got != tt.ok {
				t.Errorf("%s, reading %d: %s %s %s", tt.name, reading, g.State, g.Code, g.Reason)
			}
			if !tt.ok {
				continue
			}
			if c := g.Partitions[0]; *c.Before != *tt.now || c.Remark == "" {
				t.Errorf("%s, reading %d: before %v, %q", tt.name, reading, c.Before, c.Remark)
			}
			_, l, err := j.reopen(t, w.crashPoint)
			if err != nil {
				t.Fatal(err)
			}
			w.beforeRead = nil
			if _, err := Rollback(t.Context(), l, w, &memJournal{crashPoint: w.crashPoint}, testOptions()); err != nil {
				t.Fatal(err)
			}
			if got := w.groups["full"].offsets[tp("a.t", 0)]; got != *tt.now {
				t.Errorf("%s, reading %d: rolled back to %+v", tt.name, reading, got)
			}
		}
	}
}

// TestLogStartMoved: the target offset stays at or above the log start offset, and the plan in the journal reflects that.
func TestLogStartMoved(t *testing.T) {
	w, p := newFixture()
	w.topics["a.t"].Partitions[0] = LivePartition{LogStart: 60, End: 1000, Epoch: 3}
	j := &memJournal{crashPoint: w.crashPoint}
	out, err := Run(t.Context(), p, w, nil, j, testOptions())
	if err != nil || out.Result != ResultDone {
		t.Fatalf("%v %+v", err, out)
	}
	if got := w.groups["full"].offsets[tp("a.t", 0)].Offset; got != 60 {
		t.Errorf("full is at %d", got)
	}
	if r := out.Groups[1].Partitions[0]; !strings.Contains(r.Remark, "log start offset to 60") || r.To.Offset != 60 {
		t.Errorf("%+v", r)
	}
	_, l, err := j.reopen(t, w.crashPoint)
	if err != nil || *l.Header.Plan.Groups[1].Rows[0].TargetOffset != 60 || !l.BelongsToPlan(p) || l.Header.Plan.Digest == p.Digest {
		t.Errorf("%v", err)
	}
	if _, other := newFixture(); func() bool { other.Flow = "c->d"; other.SetDigest(); return l.BelongsToPlan(other) }() {
		t.Error("the journal is of another plan")
	}
	// The caller's plan is not modified.
	if *p.Groups[1].Rows[0].TargetOffset != 55 || p.CheckVersionAndDigest() != nil {
		t.Error("the plan was changed")
	}
}

type fakeSource struct {
	offsets map[string]LiveGroup
	ids     map[string]string
}

func (s fakeSource) Offsets(context.Context, []string) map[string]LiveGroup { return s.offsets }
func (s fakeSource) TopicIDs(context.Context, []string) map[string]string   { return s.ids }

func sourceOf(p *plan.Plan) fakeSource {
	s := fakeSource{map[string]LiveGroup{}, map[string]string{"t": "src-t"}}
	for i := range p.Groups {
		g := &p.Groups[i]
		now := LiveGroup{Offsets: map[kafka.TopicPartition]LiveOffset{}}
		for k := range g.Rows {
			g.Rows[k].TopicID = "src-t"
			now.Offsets[tp("t", g.Rows[k].Partition)] = LiveOffset{CommittedOffset: *g.Rows[k].SourceCommit}
		}
		s.offsets[g.Group] = now
	}
	p.SetDigest()
	return s
}

// TestSourceMoved: a group whose source offset has moved is refused or replanned.
func TestSourceMoved(t *testing.T) {
	w, p := newFixture()
	s := sourceOf(p)
	out, err := Run(t.Context(), p, w, s, &memJournal{crashPoint: w.crashPoint}, testOptions())
	if err != nil || out.Result != ResultDone || w.state() != planned {
		t.Fatalf("nothing moved: %v %+v", err, out)
	}
	w, p = newFixture()
	s = sourceOf(p)
	s.offsets["full"].Offsets[tp("t", 0)] = LiveOffset{CommittedOffset: *at(61, 1, "kept")}
	s.offsets["half"] = LiveGroup{Err: kafka.GroupAuthorizationFailed}
	out, err = Run(t.Context(), p, w, s, &memJournal{crashPoint: w.crashPoint}, testOptions())
	if err != nil || out.Result != ResultPartial {
		t.Fatalf("%v %+v", err, out)
	}
	if g := out.Groups[1]; g.Code != 702 || !strings.Contains(g.Reason, "was 60 when the plan was created and is now 61") || !strings.Contains(g.Fix, "--refresh") {
		t.Errorf("%+v", g)
	}
	if g := out.Groups[2]; g.Code != 3 || g.State != StateRefused {
		t.Errorf("%+v", g)
	}
	// A source that is assumed lost is not compared.
	w, p = newFixture()
	p.From.Lost = true
	sourceOf(p)
	if out, err = Run(t.Context(), p, w, s, &memJournal{crashPoint: w.crashPoint}, testOptions()); err != nil || out.Result != ResultDone {
		t.Errorf("lost: %v %+v", err, out)
	}
	// With an unreachable source nothing is written, unless it is now declared lost, which is reported.
	w, p = newFixture()
	was := w.state()
	for id := range s.offsets {
		s.offsets[id] = LiveGroup{Err: errors.New("connection refused")}
	}
	var u *SourceUnreachableError
	awake := testOptions()
	awake.Sleep = func(context.Context, time.Duration) error { t.Error("waits for nothing"); return nil }
	if out, err = Run(t.Context(), p, w, s, &memJournal{crashPoint: w.crashPoint}, awake); !errors.As(err, &u) || u.Cluster != p.From.Alias || out != nil || w.state() != was {
		t.Errorf("unreached: %v %+v", err, out)
	}
	given := testOptions()
	given.SourceLost = true
	if out, err = Run(t.Context(), p, w, nil, &memJournal{crashPoint: w.crashPoint}, given); err != nil || out.Result != ResultDone || w.state() != planned || len(out.Remarks) != 1 || !strings.Contains(out.Remarks[0], "Not checked") {
		t.Errorf("given up: %v %+v", err, out)
	}
	// Replanned.
	w, p = newFixture()
	s = sourceOf(p)
	s.offsets["full"].Offsets[tp("t", 0)] = LiveOffset{CommittedOffset: *at(61, 1, "kept")}
	o := testOptions()
	o.Replan = func(_ context.Context, ids []string) ([]plan.Group, error) {
		if !slices.Equal(ids, []string{"full"}) {
			t.Errorf("asked for %v", ids)
		}
		g := p.Groups[1]
		g.Rows = slices.Clone(g.Rows)
		to := int64(56)
		g.Rows[0].SourceCommit, g.Rows[0].TargetOffset = at(61, 1, "kept"), &to
		return []plan.Group{g}, nil
	}
	j := &memJournal{crashPoint: w.crashPoint}
	if out, err = Run(t.Context(), p, w, s, j, o); err != nil || out.Result != ResultDone || w.groups["full"].offsets[tp("a.t", 0)].Offset != 56 {
		t.Errorf("refresh: %v %+v %s", err, out, w.state())
	}
	if _, l, err := j.reopen(t, w.crashPoint); err != nil || *l.Header.Plan.Groups[1].Rows[0].TargetOffset != 56 {
		t.Errorf("the journal has the old plan: %v", err)
	}
}

// TestPartialCommit: some partitions of a commit fail, the others are written, and the outcome lists which.
func TestPartialCommit(t *testing.T) {
	for _, tt := range []struct {
		name  string
		err   error
		took  bool
		state State
		code  finding.Code
	}{
		{"metadata too large", kafka.OffsetMetadataTooLarge, false, StateFailed, 315},
		{"not allowed", kafka.TopicAuthorizationFailed, false, StateFailed, 306},
		{"no answer, not written", fmt.Errorf("connection reset"), false, StateUnknown, 712},
		{"no answer, written", fmt.Errorf("connection reset"), true, StateWritten, 0},
		{"ok, and not written", nil, false, StateWritten, 0},
	} {
		w, p := newFixture()
		w.writeError = func(op, group string, k kafka.TopicPartition) (error, bool) {
			if group == "full" && k.Partition == 0 {
				return tt.err, tt.took
			}
			return nil, true
		}
		j := &memJournal{crashPoint: w.crashPoint}
		out, err := Run(t.Context(), p, w, nil, j, testOptions())
		if err != nil {
			t.Fatal(err)
		}
		g := out.Groups[1]
		if g.Partitions[0].State != tt.state || g.Partitions[0].Code != tt.code || g.Partitions[1].State != StateWritten {
			t.Errorf("%s: %+v", tt.name, g)
		}
		if tt.state == StateWritten {
			continue
		}
		if out.Result != ResultPartial || !slices.Contains(out.ResumeCommands, "mm2doctor translate apply --resume j.json") {
			t.Errorf("%s: %s, finish %v", tt.name, out.Result, out.ResumeCommands)
		}
		// Once the cause is fixed, resuming writes the rest.
		w.writeError = nil
		j2, l, err := j.reopen(t, w.crashPoint)
		if err != nil {
			t.Fatal(err)
		}
		if out, err = Resume(t.Context(), l, w, nil, j2, testOptions()); err != nil || out.Result != ResultDone || w.state() != planned {
			t.Errorf("%s: resumed: %v %+v\n%s", tt.name, err, out, w.state())
		}
	}
}

// TestReadBackDiffers: offset, leader epoch and metadata are all compared, and an overwrite by MirrorMaker 2 is identified.
func TestReadBackDiffers(t *testing.T) {
	for _, tt := range []struct {
		found *plan.CommittedOffset
		code  finding.Code
	}{
		{at(54, -1, "kept"), 706}, {at(55, 0, "kept"), 706}, {at(55, -1, ""), 706}, {at(50, -1, "kept"), 710},
	} {
		w, p := newFixture()
		mm2 := int64(50)
		p.Groups[1].Rows[0].MM2Offset = &mm2
		p.SetDigest()
		w.beforeRead = func(n int) {
			if n >= 4 { // from the read-back of the first batch on, so that a second write does not last either
				w.groups["full"].offsets[tp("a.t", 0)] = *tt.found
			}
		}
		out, err := Run(t.Context(), p, w, nil, &memJournal{crashPoint: w.crashPoint}, testOptions())
		if err != nil {
			t.Fatal(err)
		}
		if g := out.Groups[1]; g.State != StateReadBackDiffers || g.Code != tt.code || out.Result != ResultPartial || *g.Partitions[0].Found != *tt.found {
			t.Errorf("%+v: %+v", tt.found, g)
		}
	}
}

// TestJournalFull: once the journal cannot be written, nothing more is sent to Kafka, and the run can be resumed or rolled back.
func TestJournalFull(t *testing.T) {
	for full := 1; full <= 11; full++ {
		w, p := newFixture()
		before := w.state()
		j := &memJournal{crashPoint: w.crashPoint, full: full}
		out, err := Run(t.Context(), p, w, nil, j, testOptions())
		if err != nil {
			t.Fatal(err)
		}
		if full <= 2 && (out.Result != ResultRefused || len(w.writes) > 0 || out.Refusal == nil || out.Refusal.Code != 711) {
			t.Errorf("full at %d: %+v %v", full, out.Refusal, w.writes)
		}
		if full > 2 && out.Result != ResultPartial {
			t.Errorf("full at %d: %s", full, out.Result)
		}
		j2, l, err := j.reopen(t, w.crashPoint)
		if full == 1 {
			continue
		}
		if err != nil {
			t.Fatalf("full at %d: %v", full, err)
		}
		if full%2 == 0 {
			if out, err := Resume(t.Context(), l, w, nil, j2, testOptions()); err != nil || out.Result != ResultDone || w.state() != planned {
				t.Errorf("full at %d, resumed: %v %+v", full, err, out)
			}
			if _, l, err = j2.reopen(t, w.crashPoint); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := Rollback(t.Context(), l, w, &memJournal{crashPoint: w.crashPoint}, testOptions()); err != nil || w.state() != before {
			t.Errorf("full at %d, back: %v\n%s", full, err, w.state())
		}
	}
}

// TestCommittedLeaderEpochIsVerified: both before and after the commit.
func TestCommittedLeaderEpochIsVerified(t *testing.T) {
	run := func(ends map[EpochQuery]int64, meddle func(w *fakeTarget, n int)) (*fakeTarget, *Outcome) {
		w, p := newFixture()
		p.Options.CommitLeaderEpoch = true
		p.Groups[1].Rows[0].CommitEpoch = 2
		p.SetDigest()
		w.ends = ends
		w.beforeRead = func(n int) { meddle(w, n) }
		out, err := Run(t.Context(), p, w, nil, &memJournal{crashPoint: w.crashPoint}, testOptions())
		if err != nil {
			t.Fatal(err)
		}
		return w, out
	}
	ends := func() map[EpochQuery]int64 {
		return map[EpochQuery]int64{{tp("a.t", 0), 2}: 55, {tp("a.t", 0), 3}: 1000, {tp("a.t", 1), 3}: 1000}
	}
	nobody := func(*fakeTarget, int) {}
	w, out := run(ends(), nobody)
	if got := w.groups["full"].offsets; got[tp("a.t", 0)] != *at(55, 2, "kept") || got[tp("a.t", 1)] != *at(56, 3, "") || out.Result != ResultDone {
		t.Errorf("%+v", got)
	}
	if g := w.groups["pool"].offsets[tp("a.t", 0)]; g.LeaderEpoch != -1 {
		t.Errorf("share group with epoch %d", g.LeaderEpoch)
	}
	e := ends()
	e[EpochQuery{tp("a.t", 0), 2}] = 54
	if w, out = run(e, nobody); w.groups["full"].offsets[tp("a.t", 0)] != *at(55, -1, "kept") || !strings.Contains(out.Groups[1].Partitions[0].Remark, "ends at 54") {
		t.Errorf("not proved: %+v %+v", w.groups["full"].offsets, out.Groups[1])
	}
	e = ends()
	_, out = run(e, func(w *fakeTarget, n int) {
		if n == 4 {
			e[EpochQuery{tp("a.t", 0), 2}] = 50
		}
	})
	if g := out.Groups[1]; g.Code != 311 || g.State != StateReadBackDiffers {
		t.Errorf("cut after the write: %+v", g)
	}
}

func TestReapplyingPlanWritesNothing(t *testing.T) {
	w, p := newFixture()
	if _, err := Run(t.Context(), p, w, nil, &memJournal{crashPoint: w.crashPoint}, testOptions()); err != nil {
		t.Fatal(err)
	}
	w.writes = nil
	j := &memJournal{crashPoint: w.crashPoint}
	out, err := Run(t.Context(), p, w, nil, j, testOptions())
	if err != nil || out.Result != ResultDone || out.Wrote || out.Summary.Partitions.AlreadyCorrect != 11 || len(w.writes) > 0 || j.b.Len() > 0 {
		t.Errorf("%v %+v %v", err, out, w.writes)
	}
}

// TestInterrupted: a cancelled context stops the run before the next group; commits already sent are read back and journaled.
func TestInterrupted(t *testing.T) {
	w, p := newFixture()
	ctx, cancel := context.WithCancel(t.Context())
	w.writeError = func(op, group string, k kafka.TopicPartition) (error, bool) {
		if group == "absent" {
			cancel()
		}
		return nil, true
	}
	j := &memJournal{crashPoint: w.crashPoint}
	out, err := Run(ctx, p, w, nil, j, testOptions())
	if err != nil || out.Result != ResultPartial || out.Groups[0].State != StateWritten || out.Groups[1].State != StateRefused {
		t.Fatalf("%v %+v", err, out)
	}
	w.writeError = nil
	j2, l, err := j.reopen(t, w.crashPoint)
	if err != nil {
		t.Fatal(err)
	}
	if out, err := Resume(t.Context(), l, w, nil, j2, testOptions()); err != nil || out.Result != ResultDone || w.state() != planned {
		t.Errorf("%v %+v", err, out)
	}
}

func TestParallelRunMatchesSequentialRun(t *testing.T) {
	w, p := newFixture()
	o := testOptions()
	o.BatchSize = 50
	if out, err := Run(t.Context(), p, locked(w), nil, &memJournal{crashPoint: &crashPoint{}}, o); err != nil || out.Result != ResultDone {
		t.Fatal(err)
	}
	one := w.state()
	w, p = newFixture()
	o.Parallel = 4
	if out, err := Run(t.Context(), p, locked(w), nil, &memJournal{crashPoint: &crashPoint{}}, o); err != nil || out.Result != ResultDone || w.state() != one || one != planned {
		t.Errorf("%v\n%s", err, w.state())
	}
}

// TestShareGroupRewindToCurrentStartIsWritten: the start offset is unchanged, but there are acknowledgements beyond it. Log growth does not
// count as a change to the group.
func TestShareGroupRewindToCurrentStartIsWritten(t *testing.T) {
	w, p := newFixture()
	r := &p.Groups[3].Rows[0]
	to, lag := int64(3), int64(500)
	r.TargetOffset, r.CurrentShareLag = &to, &lag
	w.topics["a.t"] = LiveTopic{ID: "id-t", Partitions: map[int32]LivePartition{0: log0(1100), 1: log0(1000)}}
	w.groups["pool"].shareLag = map[kafka.TopicPartition]int64{tp("a.t", 0): 600}
	p.SetDigest()
	out, err := Run(t.Context(), p, w, nil, &memJournal{crashPoint: w.crashPoint}, testOptions())
	if err != nil {
		t.Fatal(err)
	}
	for _, g := range out.Groups {
		if g.Group == "pool" && (g.State != StateWritten || g.Partitions[0].State != StateWritten) {
			t.Errorf("%+v", g)
		}
	}
}
