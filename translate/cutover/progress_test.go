package cutover

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestAGroupResumesByProgress(t *testing.T) {
	m := newTestMove(t) // a.orders has ten records, and then an aborted one and its marker
	producer, err := kgo.NewClient(kgo.SeedBrokers(m.brokers["b"].ListenAddrs()...), kgo.TransactionalID("t"))
	must(t, err)
	defer producer.Close()
	must(t, producer.BeginTransaction())
	m.produce(producer, "a.orders", 10, 11)
	must(t, producer.EndTransaction(t.Context(), kgo.TryAbort))
	target, err := openCluster(m.Session, "b")
	must(t, err)

	type poll struct {
		members string
		offset  int64
		verdict apply.Verdict
	}
	const held, own, synced = apply.VerdictAsPlanned, apply.VerdictTakenOverByConsumers, apply.VerdictOverwrittenByMM2
	for name, c := range map[string]struct {
		planned int64
		polls   []poll // one each second
		want    string
	}{
		"joins":                   {5, []poll{{"m", 5, held}}, "waits for progress, left []"},
		"commits where it stands": {5, []poll{{"m", 5, own}}, "waits for progress, left []"},
		"consumes":                {5, []poll{{"m", 5, held}, {"m", 6, own}}, "resumed at 1, left []"},
		"crashes":                 {5, []poll{{"m", 5, held}, {"", 5, held}}, "waits for progress, left [billing]"},
		"crashes, and is repaired": {
			5,
			[]poll{{"m", 5, held}, {"", 5, held}, {"m", 5, held}, {"m", 6, own}},
			"resumed at 3, left [billing]",
		},
		"joins at a synced offset":   {5, []poll{{"", 7, synced}, {"m", 7, own}}, "waits for progress, left []"},
		"was synced before this run": {5, []poll{{"m", 7, own}}, "waits for progress, left []"},
		"passes only a marker":       {10, []poll{{"m", 10, held}, {"m", 12, own}}, "resumed at 1 without records, left []"},
		"has nothing that it reads":  {10, []poll{{"m", 10, held}}, "resumed at 1 without records, left []"},
		"has nothing, and crashes":   {10, []poll{{"m", 10, held}, {"", 10, held}}, "waits for progress, left [billing]"},
	} {
		move := &history.Move{Groups: []history.GroupMove{{ID: "billing", LastActive: m.now}}}
		way := &route{
			Request: &m.Request,
			to:      target,
			wave:    &history.Wave{Moves: []*history.Move{move}},
			history: history.New(m.Store, nil, mm2.FlowID{}),
		}
		m.Report = func(Event) {}
		r, watch := &runner{Request: &m.Request, Run: &m.Run, route: way, move: move}, newProgressWatch(target, map[string]bool{})
		watch.mayBeRaised["billing"] = true
		for i, p := range c.polls {
			m.now = time.Unix(int64(i+1), 0)
			partition := apply.PartitionVerification{Topic: "a.orders", Verdict: p.verdict,
				Planned: &plan.CommittedOffset{Offset: c.planned}, Found: &plan.CommittedOffset{Offset: p.offset, LeaderEpoch: -1}}
			seen := apply.GroupVerification{
				Group:      "billing",
				Members:    words(p.members),
				Partitions: []apply.PartitionVerification{partition},
			}
			v := &apply.Verification{Groups: []apply.GroupVerification{seen}}
			r.recordJoined(v)
			must(t, r.recordProgress(t.Context(), v, watch))
		}
		got := fmt.Sprint("resumed at ", move.Groups[0].Resumed.Unix())
		if waits := r.resumeWaits(); len(waits) > 0 {
			got = "waits for " + string(waits[0].Kind)
		} else if move.Groups[0].HadNoRecords {
			got += " without records"
		}
		if got += fmt.Sprint(", left ", move.NamesIn(history.LeftWithoutProgress)); got != c.want {
			t.Errorf("%s: %s; want %s", name, got, c.want)
		}
	}
}
