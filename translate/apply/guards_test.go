package apply

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// reads is what both clusters report while a plan sets the group full from 5 to 55 in a.t-0. Writes go to the fakeTarget.
type reads struct {
	*fakeTarget
	group    LiveGroup
	topic    LiveTopic
	epochEnd EpochEnd
	source   fakeSource
	plan     *plan.Plan
	row      *plan.Row
	options  Options
}

func (r *reads) Groups(context.Context, []string) map[string]LiveGroup {
	return map[string]LiveGroup{"full": r.group}
}

func (r *reads) Topics(context.Context, []string) map[string]LiveTopic {
	return map[string]LiveTopic{"a.t": r.topic}
}

func (r *reads) Epochs(context.Context, []EpochQuery) []EpochEnd { return []EpochEnd{r.epochEnd} }

func newReads(t *testing.T) *reads {
	w, p := newFixture()
	p.Groups = p.Groups[1:2]
	g := &p.Groups[0]
	g.Rows, g.TargetType = g.Rows[:1], ""
	g.Rows[0].TargetLeaderEpoch = new(int32(2)) // there has been a clean election since
	group := w.Groups(t.Context(), []string{"full"})["full"]
	return &reads{w, group, w.topics["a.t"], EpochEnd{End: 1000}, sourceOf(p), p, &g.Rows[0], testOptions()}
}

// A failed read keeps its plausible values here, so that no other check can refuse the group instead.
func TestOneDoubtPreventsTheWrite(t *testing.T) {
	failed, partition := errors.New("connection reset"), tp("a.t", 0)
	whileWaiting := func(change func(*reads)) func(*reads) {
		return func(r *reads) { r.options.Sleep = func(context.Context, time.Duration) error { change(r); return nil } }
	}
	for name, change := range map[string]func(*reads){
		"none":                 func(*reads) {},
		"dry run":              func(r *reads) { r.options.DryRun = true },
		"group left unchanged": func(r *reads) { r.plan.Groups[0].Action = plan.ActionLeaveUnchanged },
		"partition refused":    func(r *reads) { r.row.Action = plan.ActionRefused },
		"group unreadable":     func(r *reads) { r.group.Err = failed },
		"offset unreadable": func(r *reads) {
			r.group.Offsets[partition] = LiveOffset{CommittedOffset: *r.row.CurrentCommit, Err: failed}
		},
		"active without members":        func(r *reads) { r.group.State = kafka.StateStable },
		"empty with a member":           func(r *reads) { r.group.Members = []string{"m"} },
		"streams into a consumer group": func(r *reads) { r.plan.Groups[0].Type, r.group.Type = "streams", kafka.TypeConsumer },
		"topic unreadable":              func(r *reads) { r.topic.Err = failed },
		"log unreadable":                func(r *reads) { r.topic.Partitions[0] = LivePartition{End: 1000, Err: failed} },
		"empty partition gone":          func(r *reads) { r.topic.Partitions, r.row.TargetLogEnd, *r.row.TargetOffset = nil, 0, 0 },
		"offset beyond the log end":     func(r *reads) { *r.row.TargetOffset = 1001 },
		"election not checked":          func(r *reads) { r.epochEnd.Err = failed },
		"epoch unknown to the leader":   func(r *reads) { r.epochEnd.End = -1 },
		"logs have diverged":            func(r *reads) { r.epochEnd = EpochEnd{End: r.row.TargetLogEnd + 1, IsOfEarlierEpoch: true} },
		"source topic recreated":        func(r *reads) { r.source.ids["t"] = "new" },
		"source offset 0 deleted":       func(r *reads) { r.row.SourceCommit.Offset = 0; clear(r.source.offsets["full"].Offsets) },
		"source offset rewound":         func(r *reads) { r.row.SourceCommit.Offset++ },
		"source lost during the wait":   whileWaiting(func(r *reads) { r.source.offsets["full"] = LiveGroup{Err: failed} }),
		"commit during the wait":        whileWaiting(func(r *reads) { r.group.Offsets = map[kafka.TopicPartition]LiveOffset{partition: {}} }),
		"all or nothing, one partition refused": func(r *reads) {
			r.plan.Options.AllOrNothing, r.plan.Groups[0].Rows = true, []plan.Row{*r.row, {Partition: 1, Action: plan.ActionRefused}}
		},
	} {
		r := newReads(t)
		change(r)
		r.plan.SetDigest()
		_, err := Run(t.Context(), r.plan, r, r.source, &memJournal{crashPoint: r.crashPoint}, r.options)
		if (len(r.writes) > 0) != (name == "none") {
			t.Errorf("%s: writes %v, %v", name, r.writes, err)
		}
	}
}

func TestCommitWithoutVerifyingOverwritesOnlyLowerCommitsOfNoConsumer(t *testing.T) {
	for name, c := range map[string]struct {
		found      *plan.CommittedOffset
		journalErr error
		writes     int
	}{
		"lower, without an epoch": {at(54, -1, ""), nil, 1},
		"lower, by a consumer":    {at(54, 3, ""), nil, 0},
		"higher":                  {at(56, -1, ""), nil, 0},
		"journal full":            {at(54, -1, ""), errors.New("no space"), 0},
	} {
		r := newReads(t)
		r.group.Offsets[tp("a.t", 0)] = LiveOffset{CommittedOffset: *c.found}
		_, _, err := CommitWithoutVerifying(t.Context(), r.plan, r, func([]GroupOffsetChange) error { return c.journalErr })
		if len(r.writes) != c.writes || err != c.journalErr {
			t.Errorf("%s: writes %v, %v", name, r.writes, err)
		}
	}
}

func TestRollbackRefusesAnotherClusterAndARecreatedTopic(t *testing.T) {
	for name, change := range map[string]func(*fakeTarget){
		"cluster": func(w *fakeTarget) { w.id = "third" },
		"topic":   func(w *fakeTarget) { w.topics["a.t"] = LiveTopic{ID: "new", Partitions: w.topics["a.t"].Partitions} },
	} {
		w, journal := appliedFixture(t)
		change(w)
		if _, err := Rollback(t.Context(), journal, w, &memJournal{crashPoint: w.crashPoint}, testOptions()); err != nil || w.state() != planned {
			t.Errorf("%s: %v\n%s", name, err, w.state())
		}
	}
}

// unidentified returns the right cluster ID with its error, so that the comparison cannot refuse the plan instead.
type unidentified struct {
	*fakeTarget
	err error
}

func (u unidentified) ClusterID(context.Context) (string, error) { return u.id, u.err }

func TestUnreadableClusterIDPreventsTheWrite(t *testing.T) {
	w, p := newFixture()
	failed := errors.New("connection reset")
	_, err := Run(t.Context(), p, unidentified{w, failed}, nil, &memJournal{crashPoint: w.crashPoint}, testOptions())
	if !errors.Is(err, failed) || len(w.writes) > 0 {
		t.Errorf("writes %v, %v", w.writes, err)
	}
}

func TestInterruptBetweenCheckAndSendPreventsTheWrite(t *testing.T) {
	for name, isDuringCheck := range map[string]bool{"during the last check": true, "while journaling": false} {
		w, p := newFixture()
		p.Groups = p.Groups[1:2]
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		if isDuringCheck {
			w.beforeRead = func(int) { cancel() }
		}
		isJournaled := false
		_, refused, err := CommitWithoutVerifying(ctx, p, w, func([]GroupOffsetChange) error {
			isJournaled = true
			cancel()
			return nil
		})
		if no := refused["full"]; err != nil || no == nil || no.Code != codes.PartlyApplied {
			t.Errorf("%s: refusal %+v, %v", name, no, err)
		}
		if len(w.writes) > 0 || isJournaled == isDuringCheck {
			t.Errorf("%s: writes %v, journaled %t", name, w.writes, isJournaled)
		}
	}
}
