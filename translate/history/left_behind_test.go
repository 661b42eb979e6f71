package history

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// earlierRelease returns a history as release 0.7 has left it: slow has skipped offsets 970 to 982 of orders with --allow-skip.
func earlierRelease(t *testing.T) *History {
	a, b := plan.Cluster{Alias: "a"}, plan.Cluster{Alias: "b"}
	at := time.Date(2026, 1, 2, 15, 4, 5, 0, time.UTC)
	failover := &Move{From: plan.Cluster{Alias: "a", Lost: true}, To: b, Groups: []GroupMove{{ID: "slow"}}, Times: Times{Written: at},
		Topics: []TopicMove{{Topic: "orders", TargetTopic: "orders", TargetEnds: []int64{966}}}}
	failback := &Move{From: b, To: a, Groups: failover.Groups, Times: Times{Written: at.Add(time.Hour)}, UsesReturnFlow: true,
		Topics: []TopicMove{{Topic: "orders", TargetTopic: "orders", SourceEnds: []int64{2520}, TargetEnds: []int64{2537}}}}
	h := New(Store{Dir: t.TempDir()}, []*Wave{{Name: "failover", Flow: "a->b", Moves: []*Move{failover, failback}}}, mm2.ParseFlowID("a->b"))
	row := plan.Row{Topic: "orders", TargetTopic: "orders", TargetOffset: new(int64(2049)), Bound: &[2]int64{970, 970},
		Obstacle: &account.Obstacle{Kind: proof.Unaccounted, Proposed: 2049, Skipped: account.Count{Min: 13, Max: 13}}}
	h.plans[failback] = &StoredPlan{Plan: &plan.Plan{Groups: []plan.Group{{Group: "slow", Rows: []plan.Row{row}}}}}
	return h
}

func TestEarlierHistoriesGiveWhatTheirFilesAllow(t *testing.T) {
	h := earlierRelease(t)
	describe := func() string {
		left := h.LeftBehind().Last()
		r := left.Ranges[0]
		return fmt.Sprint(r.Source, r.Records, r.IsLocated, r.StaysBehind, left.IsSaved(), left.IsCounted, left.Passed, left.Files)
	}
	if got, want := describe(), "{970 983} {13 13} false true false false [{slow {13 13}}] []"; got != want {
		t.Errorf("from the plan: %s, want %s", got, want)
	}

	const name = "failover-1-lost-20260102T150405Z.jsonl"
	export := `{"topic":"orders","offset":12,"status":"missing"}` + "\n"
	for offset := 966; offset < 983; offset++ {
		export += fmt.Sprintf(`{"topic":"orders","offset":%d,"status":"unreplicated"}`+"\n", offset)
	}
	if err := os.WriteFile(filepath.Join(h.store.Dir, name), []byte(export), 0o600); err != nil {
		t.Fatal(err)
	}
	if got, want := describe(), "{966 983} {17 17} true true true false [{slow {13 13}}] ["+name+"]"; got != want {
		t.Errorf("with the export: %s, want %s", got, want)
	}
}

func TestAnotherProducersRecordsAreNotLeftBehind(t *testing.T) {
	h := earlierRelease(t)
	h.PlanOf(h.Written[1]).NamesLeftBehind = true
	if left := ifKnown(h.LeftBehind().Last()); left != nil {
		t.Errorf("%+v", left)
	}
}

// again returns h after further moves, an hour apart.
func again(h *History, moves ...*Move) *History {
	w := h.Waves[0]
	for _, m := range moves {
		m.Times.Written = w.Moves[len(w.Moves)-1].Times.Written.Add(time.Hour)
		w.Moves = append(w.Moves, m)
	}
	later := New(h.store, h.Waves, mm2.ParseFlowID("a->b"))
	later.plans = h.plans
	return later
}

func TestSecondFailoverKeepsThePendingReplay(t *testing.T) {
	h := earlierRelease(t)
	second := *h.Written[0].Move
	h = again(h, &second)
	tasks := replayTasks(PairState{LeftBehind: h.LeftBehind()}, "a")
	if len(tasks) != 1 || fmt.Sprint(tasks[0].LeftBehind.Passed) != "[{slow {13 13}}]" {
		t.Errorf("%+v", tasks)
	}
}

func TestOnlyTheLastOutageHasTheSuggestedExport(t *testing.T) {
	h := earlierRelease(t)
	second := *h.Written[0].Move
	for history, want := range map[*History]bool{h: true, again(earlierRelease(t), &second): false} {
		tasks := replayTasks(PairState{LeftBehind: history.LeftBehind()}, "a")
		if len(tasks) != 1 || tasks[0].IsOfLastOutage != want {
			t.Errorf("got %+v, want IsOfLastOutage %v", tasks, want)
		}
	}
}

func TestRecreatedTopicKeepsThePendingReplay(t *testing.T) {
	h := earlierRelease(t)
	h.PlanOf(h.Written[1]).Groups[0].Rows[0].TopicID = "old"
	topics := snapshot.KnownFact([]snapshot.Topic{{Name: "orders", ID: "new"}})
	f := flow.NewModel(&snapshot.Snapshot{
		Clusters: []snapshot.Cluster{{Alias: "a"}, {Alias: "b", Topics: topics}},
		Flows:    []snapshot.Flow{{Source: "a", Target: "b"}},
	}).Flows[0]
	moves := &snapshot.RecordedMoves{LeftBehind: h.leftBehindAlong(f, leftBehindCache{})}
	if moves.AwaitingReplayOn("a") == nil || moves.LeftOn("a", kafka.TopicPartition{Topic: "orders"}) != nil {
		t.Errorf("%+v", moves)
	}
}

func TestLateFailbackBelongsToItsOutage(t *testing.T) {
	h := earlierRelease(t)
	failover, a, b := h.Written[0].Move, plan.Cluster{Alias: "a"}, plan.Cluster{Alias: "b"}
	late := []GroupMove{{ID: "late"}}
	failover.Groups = append(late, failover.Groups...)
	h = again(h, &Move{From: a, To: b, Groups: []GroupMove{{ID: "slow"}}}, &Move{From: b, To: a, Groups: late})
	if all := h.outages(); len(all) != 1 || len(all[0].failbacks) != 2 {
		t.Errorf("%+v", all)
	}
}

func TestLostPlanKeepsThePassedRecordsOfEachGroup(t *testing.T) {
	h := earlierRelease(t)
	failback := h.Written[1].Move
	failback.Groups = []GroupMove{
		{ID: "fast", Offsets: &Offsets{}},
		{ID: "slow", Offsets: &Offsets{Skipped: 13, MaxSkipped: 13}},
		{ID: "web", Offsets: &Offsets{Skipped: 4, MaxSkipped: 4, Evidence: plan.EvidenceCounts{Unverified: 1}}},
	}
	h.plans[failback] = &StoredPlan{Err: os.ErrNotExist}
	if got := fmt.Sprint(h.LeftBehind().Last().Passed); got != "[{slow {13 13}} {web {0 4}}]" {
		t.Error(got)
	}
}

func TestRecordsWrittenAfterTheExportAreNotSaved(t *testing.T) {
	saved := loss.LeftRange{Source: proof.Range{Start: 950, End: 1000}, Records: loss.Count{Min: 50, Max: 50}, IsLocated: true}
	export := ExportedTopic{File: "lost.jsonl", Partitions: []ExportedPartition{{ComparedTo: 1000, Left: saved}}}
	for least, isSaved := range map[int64]bool{50: true, 70: false} {
		found := loss.LeftRange{Source: proof.Range{Start: 950, End: 1200}, Records: loss.Count{Min: least, Max: 250}}
		if got := rangesOf(TopicMove{}, export, map[int32]loss.LeftRange{0: found}); got[0].IsSaved != isSaved {
			t.Errorf("at least %d: %+v", least, got)
		}
	}
}
