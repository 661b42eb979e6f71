package finish

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/fixtures/support/testwaves"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// startTarget returns a cluster on which a.orders has ten records, and then an aborted one and its marker.
func startTarget(t *testing.T) *read.Cluster {
	k := fakekafka.Start(t, kfake.SeedTopics(1, "a.orders"))
	plain := fakekafka.Client(t, k.ListenAddrs())
	for range 10 {
		fakekafka.Produce(t, plain, &kgo.Record{Topic: "a.orders"})
	}
	transactional := fakekafka.Client(t, k.ListenAddrs(), kgo.TransactionalID("t"))
	must(t, transactional.BeginTransaction())
	fakekafka.Produce(t, transactional, &kgo.Record{Topic: "a.orders"})
	must(t, transactional.EndTransaction(t.Context(), kgo.TryAbort))

	client, err := wire.NewClient(wire.Config{Bootstrap: k.ListenAddrs(), Timeout: pace.Patience, Alias: "b"})
	must(t, err)
	t.Cleanup(client.Close)
	return read.NewCluster("b", client)
}

func TestAGroupResumesByProgress(t *testing.T) {
	in := &read.Reader{Target: startTarget(t)}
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
		now := time.Now()
		move := &history.Move{Groups: []history.GroupMove{{ID: "billing", LastActive: now}}}
		s := &situation.Situation{History: testwaves.History()}
		rec := &record.Recorder{Now: func() time.Time { return now }, OnEvent: func(cutover.Event) {}, Move: move}
		watch := newProgressWatch(in.Target, map[string]bool{})
		watch.mayBeRaised["billing"] = true
		for i, p := range c.polls {
			now = time.Unix(int64(i+1), 0)
			partition := apply.PartitionVerification{Topic: "a.orders", Verdict: p.verdict,
				Planned: &plan.CommittedOffset{Offset: c.planned}, Found: &plan.CommittedOffset{Offset: p.offset, LeaderEpoch: -1}}
			seen := apply.GroupVerification{
				Group:      "billing",
				Members:    words(p.members),
				Partitions: []apply.PartitionVerification{partition},
			}
			v := &apply.Verification{Groups: []apply.GroupVerification{seen}}
			recordJoined(s, rec, v)
			must(t, recordProgress(t.Context(), in, s, rec, v, watch))
		}
		got := fmt.Sprint("resumed at ", move.Groups[0].Resumed.Unix())
		if waits := resumeWaits(s, rec, request.RunOptions{Quiet: 10 * time.Second}); len(waits) > 0 {
			got = "waits for " + string(waits[0].Kind)
		} else if move.Groups[0].HadNoRecords {
			got += " without records"
		}
		if got += fmt.Sprint(", left ", move.NamesIn(history.LeftWithoutProgress)); got != c.want {
			t.Errorf("%s: %s; want %s", name, got, c.want)
		}
	}
}
