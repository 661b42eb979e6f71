package history

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

func exportText(from, to int) (text string) {
	for offset := from; offset < to; offset++ {
		text += fmt.Sprintf(`{"topic":"orders","offset":%d,"status":"unreplicated"}`+"\n", offset)
	}
	return text
}

func writeFile(t *testing.T, path, text string) {
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// exportOf records offsets of orders as saved in lost.jsonl.
func exportOf(from, to int64) ExportedTopic {
	left := loss.LeftRange{Source: proof.Range{Start: from, End: to}, Records: loss.Exactly(to - from), IsLocated: true}
	return ExportedTopic{Topic: "orders", File: "lost.jsonl", Time: time.Unix(1, 0), Partitions: []ExportedPartition{{ComparedTo: to, Left: left}}}
}

// describeExport returns the number of records, whether they are saved, their files and the faults of those.
func describeExport(h *History) string {
	left, reasons := h.LeftBehind().Last(), []string{}
	for _, fault := range left.ExportFaults {
		reasons = append(reasons, fault.Reason)
	}
	return fmt.Sprint(left.Records().Min, left.IsSaved(), len(left.Files), reasons)
}

func TestRecordedExportMustStillHaveItsRecords(t *testing.T) {
	for name, c := range map[string]struct {
		text   string // empty if there is no file
		change func(*Move)
		want   string
	}{
		"intact":            {text: exportText(966, 983), want: "17 true 1 []"},
		"deleted":           {want: "17 false 0 [it is not found here]"},
		"emptied":           {text: "\n", want: "17 false 0 [it no longer has all its records]"},
		"shortened":         {text: exportText(966, 982), want: "17 false 0 [it no longer has all its records]"},
		"other offsets":     {text: exportText(100, 200), want: "17 false 0 [it no longer has all its records]"},
		"deleted, replayed": {change: func(m *Move) { m.Replay = &Replay{Answer: snapshot.Replayed} }, want: "17 true 0 [it is not found here]"},
		"exported again":    {exportText(970, 983), func(m *Move) { m.addExport(exportOf(970, 983)) }, "17 false 1 []"},
	} {
		h := earlierRelease(t)
		h.Written[0].addExport(exportOf(966, 983))
		if c.change != nil {
			c.change(h.Written[0].Move)
		}
		if c.text != "" {
			writeFile(t, filepath.Join(h.store.Dir, "lost.jsonl"), c.text)
		}
		if got := describeExport(h); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestExportIsFoundFromAnotherDirectory(t *testing.T) {
	root := t.TempDir()
	store := Store{Dir: filepath.Join(root, DefaultDir)}
	t.Chdir(root)
	writeFile(t, "lost.jsonl", exportText(966, 983))
	export := exportOf(966, 983)
	export.File = store.exportPathToRecord("lost.jsonl")
	elsewhere := t.TempDir()
	t.Chdir(elsewhere)
	if err := store.checkRecorded(export, exportFiles{}); err != nil || export.File != "lost.jsonl" {
		t.Errorf("beside the waves' directory: %s, %v", export.File, err)
	}
	if got := store.exportPathToRecord("lost.jsonl"); got != filepath.Join(elsewhere, "lost.jsonl") {
		t.Errorf("elsewhere: %s", got)
	}
}

func TestUnrecordedExportIsUsedOrItsFaultIsNamed(t *testing.T) {
	whole := exportText(966, 983)
	for text, want := range map[string]string{
		"\uFEFF" + whole:       "17 true 1 []",
		"\xff\xfe{\x00":        "13 false 0 [it is cut off in record 1]",
		whole[:len(whole)-9]:   "13 false 0 [it is cut off in record 17]",
		exportText(65, 70):     "13 false 0 [its offsets are those of another failover]",
		exportText(3000, 3010): "13 false 0 [its offsets are those of another failover]",
	} {
		h := earlierRelease(t)
		state := &statefile.State{Flow: "a->b", Positions: []statefile.Entry{
			{Group: "slow", Topic: "orders", TargetTopic: "orders", Offset: 900, Target: 900, Verdict: exactness.Exact},
		}}
		if err := h.store.SaveState(&Wave{Name: "failover", Moves: h.Waves[0].Moves[:1]}, state); err != nil {
			t.Fatal(err)
		}
		writeFile(t, filepath.Join(h.store.Dir, h.ExportFileOf("a")), text)
		if got := describeExport(h); got != want {
			t.Errorf("%.50q: %s, want %s", text, got, want)
		}
	}
}

func TestDeniedWorkingDirectoryShowsNoExport(t *testing.T) {
	absolute := filepath.Join(t.TempDir(), "lost.jsonl")
	got := []bool{
		mayBePrivateExport("lost.jsonl", false, fs.ErrPermission),
		mayBePrivateExport("lost.jsonl", true, fs.ErrPermission),
		mayBePrivateExport(absolute, false, fs.ErrPermission),
		mayBePrivateExport(absolute, false, errNotFound),
	}
	if fmt.Sprint(got) != "[false true true false]" {
		t.Error(got)
	}
}
