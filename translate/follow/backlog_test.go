package follow

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
)

const longLog = 30_300

// beginBeyondBudget follows an idle group near the end of 7 MB of records, with a budget of 2 MB. The source is
// compacted, so counting proves nothing. Another producer's record replaces the replica of the source offset targetOnly.
func beginBeyondBudget(t *testing.T, targetOnly int64) (*testFlow, *testFollower) {
	w := newTestFlow(t, 1)
	_, err := w.a.admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "cleanup.policy", Value: new("compact")}}, w.a.topic)
	must(t, err)
	for from := int64(300); from < longLog; from += 200 {
		w.write(0, 200)
		replicas := records(w.b.topic, 0, from, from+200)
		if from <= targetOnly && targetOnly < from+200 {
			w.b.produce(replicas[:targetOnly-from]...)
			other := *w.b
			other.dial()
			other.produce(records(w.b.topic, 0, 2*longLog, 2*longLog+1)...)
			replicas = replicas[targetOnly-from+1:]
		}
		w.b.produce(replicas...)
	}
	w.sync(0, longLog-100, longLog-110)
	w.a.commit("billing", longLog-50)
	f := w.follow(careful)
	f.config.FetchOptions.Budget = fetch.ReadBudget{Bytes: 2 << 20}
	r := f.expect(0, "billing", StateExact, longLog-60)
	if r.Reading.UnreadBytes < 4<<20 || r.EvidenceLevels[proof.Assumed] != 1 {
		t.Fatalf("after the first round: %+v, %v", r.Reading, r.EvidenceLevels)
	}
	f.config.FetchOptions.Budget.Bytes = 128 << 20 // 256 KB/s
	return w, f
}

func (r *testFollower) workOffBacklog() (report *Report) {
	for round := range int64(12) {
		report = r.after(turnEvery)
		if allowed := (round + 1) * 5 * 256 << 10; report.Reading.ComparedBytes > allowed {
			r.w.t.Errorf("round %d: %+v, but the rate allows %d bytes", round, report.Reading, allowed)
		}
		if report.Reading.UnreadBytes == 0 {
			return report
		}
	}
	r.w.t.Fatalf("after a minute: %+v", report.Reading)
	return nil
}

func TestIdleGroupIsProvedInTheBackgroundAndStaysSo(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := beginBeyondBudget(t, -1)
		r := f.workOffBacklog()
		// The first round and the searches of each turn read the rest, and do not count.
		const halfOfBothLogs = longLog * 110
		if got := w.stored("billing"); got.Level != proof.Proved || r.Reading.ComparedBytes < halfOfBothLogs {
			t.Errorf("%+v after %+v", got, r.Reading)
		}
		var metrics strings.Builder
		WriteReadingMetrics(&metrics, map[string]Reading{"a->b": r.Reading})
		if !strings.Contains(metrics.String(), `mm2doctor_ledger_unread_bytes{flow="a->b"} 0`) {
			t.Error(metrics.String())
		}

		w.electCleanly()
		restarted := w.follow(careful)
		restarted.config.FetchOptions.Budget = fetch.ReadBudget{Bytes: 1 << 20}
		if r := restarted.expect(2, "billing", StateExact, longLog-60); r.EvidenceLevels[proof.Proved] != 1 {
			t.Errorf("after an election and a restart: %v\n%s", r.EvidenceLevels, w.state)
		}
	})
}

func TestTargetOnlyRecordBelowAWrittenOffsetRaisesAnAlert(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		const targetOnly = 20_777
		w, f := beginBeyondBudget(t, targetOnly)
		f.workOffBacklog()
		f.expect(2, "billing", StateWouldSkipRecords, longLog-60)
		w.a.commit("billing", longLog-20)
		f.expect(2, "billing", StateWouldSkipRecords, longLog-60)
		if got := w.stored("billing"); got.Target != targetOnly-10 || got.Obstacle != proof.Unaccounted {
			t.Errorf("stored %+v", got)
		}
	})
}

func TestStateDoesNotGrowWithUptime(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := begin(t, careful)
		for range 20 {
			w.write(0, 50)
			w.mirror(0, w.ends[0]-50, w.ends[0])
			w.a.commit("billing", w.ends[0]-5, 200)
			f.after(2 * time.Second)
		}
		if l := w.readState().Ledgers[0]; len(l.Entries) == 0 || len(l.Entries)+len(l.Scans) > 4 {
			t.Errorf("%+v", l)
		}
	})
}

// electCleanly also writes to each partition, since kfake knows the end of an epoch only once the next has a record.
func (w *testFlow) electCleanly() {
	for _, c := range []*testCluster{w.a, w.b} {
		c.ShufflePartitionLeaders()
		c.dial()
	}
	for p, end := range w.ends {
		w.write(p, 1)
		w.mirror(p, end, end+1)
	}
}

func TestCleanElectionKeepsTheProofsOfUnselectedGroups(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, _ := begin(t, careful)
		w.a.commit("other", 20, 20)
		w.electCleanly()
		c := w.config(careful)
		c.Selection.Groups = []string{"other"}
		restarted, err := New(c)
		must(t, err)
		must(t, restarted.SyncOnce(t.Context()).Err)
		if got, epoch := w.stored("billing"), *w.readState().LogEnds[0].TargetEpoch; got.Level != proof.Proved || epoch != 1 {
			t.Errorf("in epoch %d: %+v", epoch, got)
		}
	})
}
