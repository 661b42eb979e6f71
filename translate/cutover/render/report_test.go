package render

import (
	"strings"
	"testing"
	"time"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/translate/compare"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestReportOfAStoredWave(t *testing.T) {
	waves, err := history.Store{Dir: "../../../fixtures/recorded/formats/1"}.Waves()
	if err != nil {
		t.Fatal(err)
	}
	waves[0].LastMove().Groups[0].ID = "<b>|x"
	r := &Report{
		Waves:      waves,
		RunCommand: func(w *history.Wave, flags ...string) string { return "run " + w.Name + " " + strings.Join(flags, " ") },
	}
	var page, markdown strings.Builder
	if err := layout.WriteDocumentPage(&page, r.Document()); err != nil {
		t.Fatal(err)
	}
	if err := layout.WriteDocumentMarkdown(&markdown, r.Document()); err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{page.String(), markdown.String()} {
		for _, want := range []string{"DONE", "groups moved from", "bastion", "wYeDdWK83tcrMzf79SOQiA", "9S9CtaAwxComsJE0tk0Y4Q",
			"57 s", "20,402 records identical",
			"7 written and read back, 80 already correct", "run w3 --reverse"} {
			if !strings.Contains(text, want) || strings.Contains(text, "<b>|x") {
				t.Fatalf("lacks %q, or has a group's name as markup:\n%s", want, text)
			}
		}
	}
}

func TestCountsAreQualifiedAfterAnIncident(t *testing.T) {
	waves, err := history.Store{Dir: "../../../fixtures/recorded/formats/1"}.Waves()
	if err != nil {
		t.Fatal(err)
	}
	_, _, withoutIncident := verdictOf(waves[0])
	waves[0].LastMove().Incidents = []history.Incident{{Kind: history.ChangedOffsets, Names: []string{"billing"}}}
	word, _, text := verdictOf(waves[0])
	const counts = "may raise these numbers: duplicates: 0"
	if word != "PARTIAL" || !strings.Contains(text, "moved with warnings") || !strings.Contains(text, counts) {
		t.Errorf("%s %s", word, text)
	}
	waves[0].LastMove().Incidents[0].Kind = history.LeftWithoutProgress
	if word, _, text := verdictOf(waves[0]); word != "DONE" || text != withoutIncident {
		t.Errorf("after the crash of a consumer: %s %s", word, text)
	}
}

func TestWaveIsUndoneOnlyIfEveryGroupWasRolledBack(t *testing.T) {
	for want, rolledBack := range map[string][]string{"UNDONE": {"billing", "search"}, "PARTIAL": {"billing"}} {
		move := &history.Move{
			Times:     history.Times{Written: time.Unix(1, 0)},
			Offsets:   &history.Offsets{},
			Groups:    []history.GroupMove{{ID: "billing"}, {ID: "search"}},
			Incidents: []history.Incident{{Kind: history.RolledBackOffsets, Names: rolledBack}},
		}
		wave, unfinished := &history.Wave{Moves: []*history.Move{move}}, &history.Wave{Moves: []*history.Move{{}}}
		if word := WavesVerdict(wave); word != want {
			t.Errorf("after a rollback of %v: %s, want %s", rolledBack, word, want)
		}
		if word := WavesVerdict(wave, unfinished); word != "PARTIAL" {
			t.Errorf("%s hides an unfinished wave", word)
		}
	}
}

func TestVerdictKeepsWhatEarlierMovesLeftBehind(t *testing.T) {
	aborted := &history.Comparison{Verdict: compare.VerdictDifferent,
		Counts: compare.RecordCounts{compare.ReplicatedDespiteAbort: 270, compare.ExpiredOnSource: 7400}}
	a, b, done := plan.Cluster{Alias: "a"}, plan.Cluster{Alias: "b"}, history.Times{Written: time.Unix(1, 0), Finished: time.Unix(2, 0)}
	wave := &history.Wave{Name: "pay", Moves: []*history.Move{
		{From: a, To: b, Times: done, Comparison: aborted, Incidents: []history.Incident{{Kind: history.LateConsumers}}},
		{From: b, To: a, Times: done, IsReverse: true, UsesReturnFlow: true,
			Offsets: &history.Offsets{}, Groups: []history.GroupMove{{ID: "billing"}},
			Topics: []history.TopicMove{{Topic: "orders", TargetTopic: "orders"}}}}}
	const want = `. Record comparison after move 1 (to "b"): ` +
		`270 records aborted on the source but readable on the target; move 1 had warnings`
	if word, _, text := verdictOf(wave); word != "DONE" || !strings.Contains(text, "moved back") || !strings.HasSuffix(text, want) {
		t.Errorf("%s %s", word, text)
	}
	const noStandby = `none until the flow is turned around: "b" gets no new records of orders`
	if fields := outcomeFields(wave.LastMove(), Options{}); fields[len(fields)-1].Text != noStandby {
		t.Errorf("%+v", fields)
	}
	r := &Report{RunCommand: func(w *history.Wave, flags ...string) string { return w.Name + " " + strings.Join(flags, " ") }}
	r.StatusCommand = "status" // it reads from the flows whether "b" is still kept as a standby
	if next := r.nextFields(wave); next[0].Command != "status" || next[1].Command != "pay " {
		t.Errorf("%+v", next)
	}
}

func TestSkippedIsNoStrongerThanItsEvidence(t *testing.T) {
	for want, sum := range map[string]history.Offsets{
		"0 (2 offsets exact)":          {Partitions: 2, Evidence: plan.EvidenceCounts{Proved: 2}},
		"0-4 (1 offset exact, 1 safe)": {Partitions: 2, MaxSkipped: 4, Evidence: plan.EvidenceCounts{Proved: 1, Bounded: 1}},
		"0 (1 offset assumed). This assumes that the order was kept": {
			Partitions:  1,
			Assumptions: "the order was kept",
			Evidence:    plan.EvidenceCounts{Assumed: 1},
		},
		"0 (2 offsets exact), unless a group was rewound or deleted since the offsets were saved": {
			IsFromLostSource: true,
			Evidence:         plan.EvidenceCounts{Proved: 2},
		},
		"unknown (2 offsets assumed); more if a group was rewound or deleted since the offsets were saved": {
			IsFromLostSource: true,
			IsSkippedUnknown: true,
			Evidence:         plan.EvidenceCounts{Assumed: 2},
		},
		"unverified (1 offset exact, 1 unverified)": {
			Partitions: 2,
			Evidence:   plan.EvidenceCounts{Proved: 1, Unverified: 1},
		},
	} {
		if got := describeSkipped(&sum); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestDuplicatesOfAFailoverHaveALimit(t *testing.T) {
	planned := history.Offsets{Duplicates: 1, MaxDuplicates: 2}
	ofEarlierRelease := history.Offsets{Duplicates: 3, MaxDuplicates: 5, IsFromLostSource: true}
	failover := ofEarlierRelease
	failover.MaxUnrecordedDuplicates = new(int64(100))
	for want, moves := range map[string][]history.Offsets{
		"1-2":          {planned},
		"3-105":        {failover},
		"8-214":        {planned, failover, failover, planned},
		"6-10 or more": {failover, ofEarlierRelease},
		"7-12 or more": {ofEarlierRelease, planned, failover},
	} {
		wave := &history.Wave{}
		for i := range moves {
			move := &history.Move{Offsets: &moves[i]}
			move.Times.Written = time.Unix(1, 0)
			wave.Moves = append(wave.Moves, move)
		}
		if sum, _ := history.Total([]*history.Wave{wave}); duplicatesCell(sum) != want {
			t.Errorf("%q, want %q", duplicatesCell(sum), want)
		}
	}
}

func TestMoveThatWasCalledADrillHasNoCounts(t *testing.T) {
	waves, err := history.Store{Dir: "../../../fixtures/recorded/formats/1"}.Waves()
	if err != nil {
		t.Fatal(err)
	}
	first := waves[0]
	later := *first.LastMove()
	later.EarlierDrills = []history.MoveID{{Wave: first.Name, Number: len(first.Moves)}}
	r := &Report{Waves: waves[:1], AllWaves: []*history.Wave{first, {Name: "later", Moves: []*history.Move{&later}}}}
	if _, _, text := r.currentVerdictOf(first); !strings.HasSuffix(text, "; that was later declared a drill") || strings.Contains(text, "duplicates") {
		t.Error(text)
	}
	if _, _, text := r.currentVerdictOf(r.AllWaves[1]); !strings.Contains(text, "duplicates: 0") {
		t.Errorf("the later wave: %s", text)
	}
}

func TestUnwrittenFailoverOffersNoWayBackToTheLostCluster(t *testing.T) {
	waves, err := history.Store{Dir: "../../../fixtures/recorded/formats/7"}.Waves()
	if err != nil {
		t.Fatal(err)
	}
	wave := waves[0]
	wave.Moves = wave.Moves[:1]
	wave.Moves[0].Times = history.Times{Started: wave.Moves[0].Times.Started}
	r := &Report{RunCommand: func(w *history.Wave, _ ...string) string { return w.Name }}
	if fields := r.nextFields(wave); len(fields) != 1 || !strings.HasPrefix(fields[0].Text, "Continue the move") {
		t.Errorf("%+v", fields)
	}
}
