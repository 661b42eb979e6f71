package follow

import (
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// Traffic opens the simulation to tests that need package operations, which imports this package.
type Traffic struct{ *trafficFlow }

// ForEachTraffic runs a test after some drawn rounds of each seed.
func ForEachTraffic(t *testing.T, run func(testing.TB, Traffic)) {
	forEachTrafficSeed(t, func(w *trafficFlow) {
		w.play(3 + w.random.IntN(4))
		run(w.t, Traffic{w})
	})
}

// NewBusyTraffic returns an undisturbed flow in which billing is at an offset sync.
func NewBusyTraffic(t *testing.T) Traffic {
	w := newTrafficFlow(t, 1)
	w.play(3)
	if e := w.stored("billing"); e.Verdict != exactness.AtOffsetSync {
		t.Fatalf("saved %+v", e)
	}
	return Traffic{w}
}

func (w Traffic) State() *statefile.State { return w.readState() }
func (w Traffic) StateFile() string       { return w.writeFile("state.json", w.state) }

// Consume lets the traffic go on, unseen by follow.
func (w Traffic) Consume() { w.advance() }

func (w Traffic) Share() *Shared { return w.follower.Share() }

// RunRoundBeside runs a round of follow at the same time as other.
func (w Traffic) RunRoundBeside(other func()) {
	w.now = w.now.Add(6 * time.Second)
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(other)
	must(w.t, w.follower.SyncOnce(w.t.Context()).Err)
}

func (w Traffic) JudgeComparison(c snapshot.RecordComparison) {
	if c.TargetOffset != nil {
		w.judgeSkips("a diagnosis", c.SourceOffset, *c.TargetOffset, proof.Level(c.EvidenceLevel))
	}
}

// Disturb draws an event that follow does not see.
func (w Traffic) Disturb() { w.drawEvent() }

// RepeatWithoutSyncs restarts MirrorMaker 2, which repeats so many records, and loses their offset syncs.
func (w Traffic) RepeatWithoutSyncs(repeated int64) {
	w.restartMirrorMaker(repeated)
	w.conditions.losesSyncs = true
	w.replicateTo(w.home.end())
	w.conditions.losesSyncs = false
}

// Pause stops the consumers.
func (w Traffic) Pause() { w.conditions.isPaused = true }

// Checkpoint emits checkpoints for the present commits, so many offsets below the first replica of the last consumed record.
func (w Traffic) Checkpoint(below int64) {
	w.now = w.now.Add(time.Second)
	for group, commit := range w.commits {
		consumed, newest, at := idsOf(w.home.records[:commit]), 0, 0
		for offset, r := range w.standby.records {
			if consumed[r.id] && r.id > newest {
				newest, at = r.id, offset
			}
		}
		w.checkpoint(group, commit, max(0, int64(at)-below))
	}
}

func (w Traffic) Open() *session.Session {
	const settings = "clusters=a,b\na.bootstrap.servers=%s\nb.bootstrap.servers=%s\na->b.enabled=true\n" +
		"sync.group.offsets.enabled=true\nemit.heartbeats.enabled=false\nreplication.factor=1\n"
	path := w.writeFile("mm2.properties", fmt.Appendf(nil, settings, w.a.ListenAddrs()[0], w.b.ListenAddrs()[0]))
	s, err := session.Open(w.t.Context(), session.Config{Options: input.Options{Files: []string{path}}, Timeout: time.Minute,
		Dial: fakekafka.NetworkOf(w.t).DialContext})
	must(w.t, err)
	w.t.Cleanup(func() { s.Close() })
	s.Request.Now = func() time.Time { return w.now }
	return s
}

func (w Traffic) writeFile(name string, content []byte) string {
	path := filepath.Join(w.t.TempDir(), name)
	must(w.t, os.WriteFile(path, content, 0o600))
	return path
}

// JudgePlan checks each offset of a failover against the commit that the plan has translated.
func (w Traffic) JudgePlan(when string, p *plan.Plan) {
	for _, g := range p.Groups {
		r := &g.Rows[0]
		to := r.TranslatedOffset()
		if to == nil {
			w.t.Errorf("%s: %s has no offset: %s", when, g.Group, r.Reason)
			continue
		}
		what := fmt.Sprintf("%s: %s, %s by %s, %s in %v (%s)", when, r.Action, r.Verdict, r.Basis, r.Level, r.Bound, r.Evidence)
		w.note("%s: %d -> %d, %d to %d duplicates, %d unreplicated", what, r.SourceOffset(), *to, r.Duplicates, r.MaxDuplicates, r.Unreplicated)
		w.judgeSkips(what, r.SourceOffset(), *to, r.Level)
		// Without the source, a plan cannot know what was replicated again after an entry was saved.
		if isSourceRead := r.SourceEnd >= 0; isSourceRead {
			w.judgeDuplicates(what, r.SourceOffset(), *to, r.MaxDuplicates+r.Unreplicated)
		}
	}
}
