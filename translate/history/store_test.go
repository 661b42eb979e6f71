package history

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

var format1 = Store{Dir: "../../fixtures/recorded/formats/1"}

func storedWave(t testing.TB) []byte {
	text, err := os.ReadFile(format1.WavePath("w3"))
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestFormat1OpensAndIsSavedUnchanged(t *testing.T) {
	waves, err := format1.Waves()
	if err != nil || len(waves) != 1 {
		t.Fatal(waves, err)
	}
	m := waves[0].LastMove()
	downtime, isKnown := m.Downtime()
	hasAllOffsets := len(m.Groups) == 12 && m.Offsets.Evidence.Proved == 87
	hasDowntime := isKnown && downtime.Round(time.Second) == 57*time.Second
	if !hasAllOffsets || !hasDowntime || !m.IsFinished() {
		t.Errorf("%d groups, offsets %+v, downtime %v", len(m.Groups), m.Offsets, downtime)
	}
	s := Store{Dir: t.TempDir()}
	if err := s.Save(waves[0]); err != nil {
		t.Fatal(err)
	}
	if again, err := s.Waves(); err != nil || !reflect.DeepEqual(again, waves) {
		t.Errorf("after saving: %v, %v", again, err)
	}
}

func TestFormat2Opens(t *testing.T) {
	waves, err := Store{Dir: "../../fixtures/recorded/formats/2"}.Waves()
	if err != nil || len(waves) != 1 {
		t.Fatal(waves, err)
	}
	m := waves[0].LastMove()
	topics := m.Group("nightly").Topics
	if !m.From.Lost || m.Offsets.MaxDuplicates != 2199 || !reflect.DeepEqual(topics, words("dc1.invoices invoices")) {
		t.Errorf("from %+v, offsets %+v, topics %v", m.From, m.Offsets, topics)
	}
}

func TestFormat3Opens(t *testing.T) {
	waves, err := Store{Dir: "../../fixtures/recorded/formats/3"}.Waves()
	if err != nil || len(waves) != 1 {
		t.Fatal(waves, err)
	}
	left := New(Store{}, waves, mm2.ParseFlowID(waves[0].Flow)).ProducersLeftOn("a")
	if !waves[0].IsConsumersOnly || !reflect.DeepEqual(left, Set{Groups: words("group-2"), Topics: words("payments")}) {
		t.Errorf("%+v leaves %v", waves[0], left)
	}
}

func TestFormat4Opens(t *testing.T) {
	waves, err := Store{Dir: "../../fixtures/recorded/formats/4"}.Waves()
	if err != nil || len(waves) != 1 {
		t.Fatal(waves, err)
	}
	if g := waves[0].LastMove().Groups[0]; g.ID != "app-00" || g.Joined.IsZero() || !g.Resumed.Equal(g.Joined) {
		t.Errorf("%+v has not resumed", g)
	}
}

func TestFormat5Opens(t *testing.T) {
	waves, err := Store{Dir: "../../fixtures/recorded/formats/5"}.Waves()
	if err != nil || len(waves) != 1 || waves[0].SchemaVersion != 5 || !waves[0].LastMove().IsWritten() {
		t.Fatal(waves, err)
	}
}

func TestOnlyAnUnchangedWaveIsRead(t *testing.T) {
	text := storedWave(t)
	replace := func(old, new string) []byte { return bytes.Replace(text, []byte(old), []byte(new), 1) }
	for name, c := range map[string]struct {
		text []byte
		want string // part of the error
	}{
		"other line ends": {append([]byte("\ufeff"), bytes.ReplaceAll(text, []byte(`],`), []byte("],\r\n"))...), ""},
		"edited":          {replace("pay-crm", "pay-erp"), "changed after mm2doctor wrote it"},
		"truncated":       {text[:len(text)/2], "not the file of a wave"},
		"foreign":         {[]byte(`{"schemaVersion": 1, "command": "translate", "digest": "x"}`), "not the file of a wave"},
		"newer":           {replace(`"schemaVersion":1`, fmt.Sprint(`"schemaVersion":`, WaveFormat+1)), "needs a newer mm2doctor"},
	} {
		if _, err := parseWave(textfile.Decode(c.text)); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v; want %q", name, err, c.want)
		}
	}
}

func FuzzParseWave(f *testing.F) {
	f.Add(storedWave(f))
	f.Fuzz(func(t *testing.T, text []byte) {
		if w, err := parseWave(text); err == nil && w.LastMove() == nil {
			t.Error("a wave without a move was accepted")
		}
	})
}

func TestStoreRefusesFilesThatDoNotBelongTogether(t *testing.T) {
	s := Store{Dir: t.TempDir()}
	w := &Wave{Command: "cutover", Name: "w", Moves: []*Move{{Times: Times{Written: time.Unix(1001, 0)}}}}
	p := &plan.Plan{SchemaVersion: plan.SchemaVersion, Command: "translate"}
	p.SetDigest()
	must(t, cmp.Or(s.Save(w), s.SavePlan(w, p)))
	if _, err := s.readPlan(w, 1); !strings.Contains(fmt.Sprint(err), "not the plan that was applied") {
		t.Error(err)
	}
	must(t, os.Rename(s.WavePath("w"), s.WavePath("copy")))
	if _, err := s.Read("copy"); err == nil {
		t.Error("a renamed wave was read")
	}
	must(t, os.Remove(s.WavePath("copy")))
	if _, err := s.Waves(); err == nil {
		t.Error("a plan without its wave went unnoticed")
	}
}

func words(text string) []string { return strings.Fields(text) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestFormat6HasDrillsThatMoveNobody(t *testing.T) {
	store := Store{Dir: "../../fixtures/recorded/formats/6"}
	waves, err := store.Waves()
	if err != nil {
		t.Fatal(err)
	}
	h := New(store, waves, mm2.FlowID{Source: "a", Target: "b"})
	drill := h.Drills().On("b", "app-00")
	if drill == nil || !drill.HasEnded || h.Location("app-00") != "a" || len(h.Written) != 0 {
		t.Errorf("%+v, on %s, %d moves", drill, h.Location("app-00"), len(h.Written))
	}
}

func TestFormat7HasExportsAndTheirReplay(t *testing.T) {
	store := Store{Dir: "../../fixtures/recorded/formats/7"}
	waves, err := store.Waves()
	if err != nil {
		t.Fatal(err)
	}
	left := store.LeftBehindByMove(waves).Of(waves[0].Moves[0])
	if left == nil || left.From != "prod" || left.Records().Min != 84 || !left.IsSaved() || left.Replay != "replayed" {
		t.Errorf("%+v", left)
	}
}
