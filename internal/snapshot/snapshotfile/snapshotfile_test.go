package snapshotfile

import (
	"bytes"
	"errors"
	"io"
	"os"
	"reflect"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// sampleSnapshot has facts in every state.
func sampleSnapshot(taken int64) *snapshot.Snapshot {
	reason := &snapshot.UnknownReason{Code: "denied", Cluster: "a", API: "OffsetFetch billing", Why: "GROUP_AUTHORIZATION_FAILED <&>"}
	f := snapshot.Flow{Source: "a", Target: "b", Mode: "dedicated", SyncsTopic: "mm2-offset-syncs.b.internal", SyncsCluster: "a", CheckpointsTopic: "a.checkpoints.internal",
		Policy: snapshot.Policy{Separator: ".", InternalSeparator: "."}, Syncs: snapshot.AbsentFact[snapshot.OffsetSyncSummary](),
		CheckpointSummary: snapshot.KnownFact(snapshot.CheckpointSummary{Topic: "a.checkpoints.internal", End: 1 << 62, Newest: []snapshot.Checkpoint{{Group: "größe \"1\"", Topic: "a.orders", Upstream: 9007199254740993, Downstream: -1}}}),
		Tasks:             snapshot.UnknownFact[[]snapshot.TaskStatus](reason)}
	return &snapshot.Snapshot{SchemaVersion: snapshot.SchemaVersion, Tool: "mm2doctor test", StartedAt: 1, TakenAt: taken, Scope: snapshot.SelectionFlags{Groups: []string{"bill*"}},
		Clusters: []snapshot.Cluster{{Alias: "a", Bootstrap: []string{"h:1"}, ID: snapshot.KnownFact("id"), Topics: snapshot.KnownFact([]snapshot.Topic{{Name: "orders", Partitions: []snapshot.Partition{{ID: 0, Leader: -1, End: snapshot.KnownFact(int64(5)), FirstRecordTime: snapshot.AbsentFact[int64]()}}}}),
			GroupsComplete: snapshot.UnknownFact[bool](reason), Groups: snapshot.KnownFact([]snapshot.Group{{ID: "billing", State: snapshot.KnownFact(kafka.StateEmpty), Offsets: snapshot.UnknownFact[[]snapshot.CommittedOffset](reason)}})},
			{Alias: "b", Bootstrap: []string{"h:2"}, ConnectionFailure: &snapshot.ConnectionFailure{Code: 1, Summary: "w", Why: "y", Advice: "n"}}},
		Flows: []snapshot.Flow{f}, FailedReads: []snapshot.UnknownReason{*reason}, UnresolvedFlows: []snapshot.UnresolvedFlow{{Code: 5, Slug: "s", Cause: "b"}}}
}

func bytesOf(t testing.TB, s *snapshot.Snapshot) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := WriteJSON(&b, s); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// TestRoundTrip covers facts that are known, absent, unknown with a reason, and never requested.
func TestRoundTrip(t *testing.T) {
	s := sampleSnapshot(5)
	s.Previous = sampleSnapshot(2)
	b := bytesOf(t, s)
	if !IsSnapshotJSON(b) {
		t.Error("its own bytes are no snapshot")
	}
	if !bytes.Equal(b, bytesOf(t, s)) {
		t.Error("two writings differ")
	}
	got, err := ReadJSON("s.json", bytes.NewReader(b))
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(got, s) {
		t.Errorf("got  %+v\nwant %+v", got, s)
	}
	if again := bytesOf(t, got); !bytes.Equal(again, b) {
		t.Errorf("written again it is another file:\n%s\n%s", again, b)
	}
	f := got.Flows[0]
	if !f.Syncs.Absent() || !f.Tasks.Unknown() || f.Tasks.Reason() == nil || f.Tasks.Reason().Code != "denied" || !f.RunningConfig.IsZero() {
		t.Errorf("syncs %v, tasks %v, running %v", f.Syncs.State(), f.Tasks.Reason(), f.RunningConfig.State())
	}
	if c, _ := f.CheckpointSummary.Get(); c.Newest[0].Upstream != 9007199254740993 || c.End != 1<<62 {
		t.Errorf("offsets above 2^53 lost: %+v", c)
	}
}

// TestReadRejectsInvalidSnapshots: anything but a complete snapshot of a known version gives an error with a fix.
func TestReadRejectsInvalidSnapshots(t *testing.T) {
	whole := string(bytesOf(t, sampleSnapshot(5)))
	for _, tt := range []struct{ name, text, want string }{
		{"empty", "", "capture it again"},
		{"cut", whole[:len(whole)/2], "truncated; capture it again"},
		{"followed by another", whole + whole, "unexpected data after"},
		{"followed by text", whole + "x", "unexpected data after"},
		{"future", `{"schemaVersion": 99, "tool": "mm2doctor 7"}`,
			"schemaVersion 99; this mm2doctor reads up to 12; use the version that wrote it (mm2doctor 7)"},
		{"zero", `{"tool": "x"}`, "schemaVersion 0"},
		{"wrong type", `{"schemaVersion": 1, "clusters": 3}`, "capture it again"},
		{"a list", `[1]`, "capture it again"},
		{"offset too large", strings.Replace(whole, "9007199254740993", "9223372036854775808", 1), "capture it again"},
		{"offset with a fraction", strings.Replace(whole, "9007199254740993", "1.5", 1), "capture it again"},
		{"earlier twice", `{"schemaVersion": 1, "earlier": {"schemaVersion": 1, "earlier": {"schemaVersion": 1}}}`, "another earlier snapshot"},
		{"deep", `{"schemaVersion": 1, "x": ` + strings.Repeat("[", 20000), "capture it again"},
	} {
		s, err := ReadJSON("f.json", strings.NewReader(tt.text))
		if err == nil || s != nil || !strings.Contains(err.Error(), tt.want) || !strings.HasPrefix(err.Error(), "f.json: ") {
			t.Errorf("%s: %v, want %q", tt.name, err, tt.want)
		}
	}
	if _, err := ReadJSON("f.json", io.MultiReader(strings.NewReader(whole[:50]), failingReader{})); err == nil || !strings.Contains(err.Error(), "disk") {
		t.Errorf("a reader's own error: %v", err)
	}
	if _, err := ReadJSON("f.json", strings.NewReader("\ufeff"+whole)); err != nil {
		t.Errorf("with a byte order mark, which editors on Windows add: %v", err)
	}
	if _, err := ReadJSON("f.json", strings.NewReader(strings.Replace(whole, `"tool"`, `"later": {"x": 1}, "tool"`, 1)+"\n \n")); err != nil {
		t.Errorf("a field of a later version of the same schema: %v", err)
	}
}

type failingReader struct{}

func (failingReader) Read([]byte) (int, error) { return 0, errors.New("disk failed") }

func TestReadEnforcesSizeLimit(t *testing.T) {
	whole := bytesOf(t, sampleSnapshot(5))
	defer func(was limit.Size) { limit.Snapshot = was }(limit.Snapshot)
	limit.Snapshot.Bytes = int64(len(whole))
	if _, err := ReadJSON("f.json", bytes.NewReader(whole)); err != nil {
		t.Errorf("exactly at the limit: %v", err)
	}
	limit.Snapshot.Bytes--
	for _, name := range []string{"f.json", "f.tar.gz"} {
		if err := WriteByExtension(name, io.Discard, sampleSnapshot(5)); err == nil || !strings.Contains(err.Error(), "larger than") {
			t.Errorf("writing %s above the limit: %v", name, err)
		}
	}
	_, err := ReadJSON("f.json", bytes.NewReader(whole))
	if err == nil || !strings.Contains(err.Error(), "larger than") {
		t.Errorf("above the limit: %v", err)
	}
}

func TestIsSnapshotJSON(t *testing.T) {
	whole := bytesOf(t, sampleSnapshot(5))
	for text, want := range map[string]bool{
		string(whole): true, " " + string(whole): true, string(whole[:500]): true,
		"": false, "{}": false, "clusters = a, b": false, `{"name": "x", "config": {}}`: false, `[1]`: false,
		`{"schemaVersion": 1, "flows": [], "summary": {}}`: false, // a report
	} {
		if IsSnapshotJSON([]byte(text)) != want {
			t.Errorf("Is(%.60q) = %v", text, !want)
		}
	}
}

// FuzzRead checks that no input panics and that accepted input survives a round trip.
func FuzzRead(f *testing.F) {
	f.Add(bytesOf(f, sampleSnapshot(5)))
	f.Add([]byte(`{"schemaVersion":1,"taken":1,"clusters":[{"alias":"a","topics":null,"groups":{"$unknown":{"code":"x","why":"y"}}}],"flows":[{"syncs":{"$unknown":null}}]}`))
	f.Add([]byte(`{"schemaVersion":1,"earlier":{"clusters":[]}}`))
	f.Add([]byte(`{"schemaVersion":1,"clusters":[{"groups":[{"state":"Empty","offsets":[null]}]}]}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		IsSnapshotJSON(b)
		s, err := ReadJSON("f", bytes.NewReader(b))
		if err != nil {
			return
		}
		one := bytesOf(t, s)
		again, err := ReadJSON("f", bytes.NewReader(one))
		if err != nil {
			t.Fatalf("its own writing: %v\n%s", err, one)
		}
		if two := bytesOf(t, again); !bytes.Equal(one, two) {
			t.Fatalf("%s\n%s", one, two)
		}
	})
}

// TestEarlierFormats reads snapshots written by the release of each format, without loss.
func TestEarlierFormats(t *testing.T) {
	text, err := os.ReadFile("../../../fixtures/recorded/formats/1/snapshot.json")
	if err != nil {
		t.Fatal(err)
	}
	s, err := ReadJSON("snapshot.json", bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if gs := s.Clusters[1].Groups.ValueOr(nil); len(gs) != 15 || gs[7].ID != "x-01" || gs[7].Offsets.ValueOr(nil)[0].Offset != 3000 {
		t.Errorf("%d groups: %+v", len(gs), gs[min(7, len(gs)-1):])
	}
	if again := bytesOf(t, s); !bytes.Equal(again, text) {
		t.Errorf("written again it is another file:\n%s", again)
	}
}

func TestFormatWithPastedInputs(t *testing.T) {
	text, err := os.ReadFile("../../../fixtures/recorded/formats/2/snapshot.json")
	if err != nil {
		t.Fatal(err)
	}
	s, err := ReadJSON("snapshot.json", bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if again := bytesOf(t, s); s.SchemaVersion != 2 || !s.PastedInputs.IsOffline() || !bytes.Equal(again, text) {
		t.Errorf("format %d, texts %+v; written again:\n%s", s.SchemaVersion, s.PastedInputs, again)
	}
}

func TestFormatWithRecurringMessages(t *testing.T) {
	text, err := os.ReadFile("../../../fixtures/recorded/formats/3/snapshot.json")
	if err != nil {
		t.Fatal(err)
	}
	s, err := ReadJSON("snapshot.json", bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	recurring := s.Flows[0].Log.OrZero().Recurring
	if again := bytesOf(t, s); s.SchemaVersion != 3 || len(recurring) == 0 || !bytes.Equal(again, text) {
		t.Errorf("format %d, recurring messages %+v; written again:\n%s", s.SchemaVersion, recurring, again)
	}
}

func TestFormatWithRecentConnectorOffsets(t *testing.T) {
	text, err := os.ReadFile("../../../fixtures/recorded/formats/5/snapshot.json")
	if err != nil {
		t.Fatal(err)
	}
	s, err := ReadJSON("snapshot.json", bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if f := s.Flows[0]; s.SchemaVersion != 5 || !f.ConnectorOffsets.Unknown() || f.RecentConnectorOffsets[0].Offset != 9 {
		t.Errorf("format %d: %+v", s.SchemaVersion, f.RecentConnectorOffsets)
	}
}

func TestFormatWithCountedHoles(t *testing.T) {
	text, err := os.ReadFile("../../../fixtures/recorded/formats/4/snapshot.json")
	if err != nil {
		t.Fatal(err)
	}
	s, err := ReadJSON("snapshot.json", bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	compared := s.Flows[0].RecordComparisons[0]
	if s.SchemaVersion != 4 || len(compared.Holes) != 1 || compared.Absent.Dropped.Min != 7 {
		t.Errorf("format %d: %+v", s.SchemaVersion, compared)
	}
	if !bytes.Equal(bytesOf(t, s), text) {
		t.Error("the snapshot changes when it is written again")
	}
}

func TestSnapshotThatPowerShellWroteAsUTF16(t *testing.T) {
	plain := bytesOf(t, sampleSnapshot(5))
	wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes(plain)
	if head := textfile.Decode(wide[:801]); !IsSnapshotFile(head) || !IsJSONObject(head) {
		t.Error("not recognised")
	}
	s, err := ReadJSONOrArchive("s.json", bytes.NewReader(wide))
	if err != nil || !bytes.Equal(bytesOf(t, s), plain) {
		t.Errorf("%+v, %v", s, err)
	}
}

func TestFormatWithDrills(t *testing.T) {
	text, err := os.ReadFile("../../../fixtures/recorded/formats/6/snapshot.json")
	if err != nil {
		t.Fatal(err)
	}
	s, err := ReadJSON("snapshot.json", bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if drills := s.Flows[0].Drills; s.SchemaVersion != 6 || !drills.On("b", "app-00").IsUnderWay() {
		t.Errorf("format %d: %+v", s.SchemaVersion, drills)
	}
}

func TestFormatWithRecordsLeftBehind(t *testing.T) {
	text, err := os.ReadFile("../../../fixtures/recorded/formats/7/snapshot.json")
	if err != nil {
		t.Fatal(err)
	}
	s, err := ReadJSON("snapshot.json", bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if left := s.Flows[0].Moves.LastLeftOn("a"); s.SchemaVersion != 7 || !left.AwaitsReplay() {
		t.Errorf("format %d: %+v", s.SchemaVersion, left)
	}
}

// The snapshot is of Kafka 3.9.1, just after a->b was disabled and b->a enabled in the file of a stopped MirrorMaker 2.
func TestFormatWithTasksOfDisabledFlow(t *testing.T) {
	text, err := os.ReadFile("../../../fixtures/recorded/formats/8/snapshot.json")
	if err != nil {
		t.Fatal(err)
	}
	s, err := ReadJSON("snapshot.json", bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if workers := s.Flows[0].Workers; s.SchemaVersion != 8 || !workers[1].HasTasksOfDisabledFlow {
		t.Errorf("format %d: %+v", s.SchemaVersion, workers)
	}
}

// The snapshot is of Kafka 3.9.1, ten seconds after the clusters were exchanged in the file and MirrorMaker 2 was started again.
func TestFormatWithCheckpointsOfOppositeFlow(t *testing.T) {
	text, err := os.ReadFile("../../../fixtures/recorded/formats/9/snapshot.json")
	if err != nil {
		t.Fatal(err)
	}
	s, err := ReadJSON("snapshot.json", bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if f := s.Flows[0]; s.SchemaVersion != 9 || f.OppositeCheckpoints.OrZero()[0].Downstream != 1344 || !f.Workers[1].AreTasksOrphaned {
		t.Errorf("format %d: %+v, %+v", s.SchemaVersion, f.OppositeCheckpoints, f.Workers)
	}
}

func TestFormatWithGroupsOnAThirdCluster(t *testing.T) {
	text, err := os.ReadFile("../../../fixtures/recorded/formats/11/snapshot.json")
	if err != nil {
		t.Fatal(err)
	}
	s, err := ReadJSON("snapshot.json", bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if moved := s.Flows[0].MovedElsewhere; s.SchemaVersion != 11 || len(moved) != 1 || moved[0].Group != "app-00" || moved[0].Cluster != "c" {
		t.Errorf("format %d: %+v", s.SchemaVersion, moved)
	}
}

// The snapshot is of Kafka 4.4.0, after the source topic was recreated and compaction had removed the offset syncs of the old one.
func TestFormatWithRecordsAtZero(t *testing.T) {
	text, err := os.ReadFile("../../../fixtures/recorded/formats/12/snapshot.json")
	if err != nil {
		t.Fatal(err)
	}
	s, err := ReadJSON("snapshot.json", bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if f := s.Flows[0]; s.SchemaVersion != 12 || f.RecordsAtZero[0].FirstAsNew != 500 || f.DoubtReading == nil {
		t.Errorf("format %d: %+v, %+v", s.SchemaVersion, f.RecordsAtZero, f.DoubtReading)
	}
}
