package history

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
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
		left := h.LeftBehind("a")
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
	if left := h.LeftBehind("a"); left != nil {
		t.Errorf("%+v", left)
	}
}
