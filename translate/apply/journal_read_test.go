package apply

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/limit"
)

func completeJournal(t testing.TB) string {
	w, p := newFixture()
	j := &memJournal{crashPoint: w.crashPoint}
	if _, err := Run(t.Context(), p, w, nil, j, testOptions()); err != nil {
		t.Fatal(err)
	}
	return j.b.String()
}

// TestMalformedJournal: any damage other than a torn last line is an error with a line number.
func TestMalformedJournal(t *testing.T) {
	good := completeJournal(t)
	lines := strings.SplitAfter(strings.TrimSuffix(good, "\n"), "\n")
	sums := checksumChain{}
	if err := sums.check([]byte(strings.TrimSuffix(lines[0], "\n"))); err != nil {
		t.Fatal(err)
	}
	b, err := sums.encodeLine(JournalEntry{Kind: KindResume, Time: "2026-03-01T12:00:00Z"})
	if err != nil {
		t.Fatal(err)
	}
	again, _ := sums.encodeLine(JournalEntry{Kind: KindResume, Time: "2026-03-01T12:00:00Z"})
	resume, resumedAgain := string(b), string(again)
	for _, tt := range []struct {
		name, text, want string
		torn             bool
	}{
		{"whole", good, "", false},
		{"no line end", strings.TrimSuffix(good, "\n"), "", false},
		{"torn end", good + `{"kind":"int`, "", true},
		{"torn end with a line end", good + `{"kind":"int` + "\n", "", true},
		{"zero bytes at the end", good + "\x00\x00\x00", "", true},
		{"torn and resumed", lines[0] + lines[1][:30] + "\n" + resume, "", false},
		{"torn, resumed, torn, resumed", lines[0] + lines[1][:30] + "\n" + resume + lines[2][:9] + "\n" + resumedAgain, "", false},
		{"torn in the middle", lines[0] + lines[1][:30] + "\n" + lines[2], "line 2", false},
		{"nonsense in the middle", lines[0] + "hello\n" + lines[1], "line 2", false},
		{"nonsense at the end", good + "hello\n", "line 18", false},
		{"no header", lines[1] + lines[2], "line 1", false},
		{"two headers", lines[0] + lines[0], "duplicate header", false},
		{"result without intent", lines[0] + lines[3], "has no matching intent", false},
		{"unknown kind", lines[0] + `{"kind":"dance"}` + "\n", `unknown entry kind "dance"`, false},
		{"another schema", strings.Replace(good, `"schemaVersion":2,"command":"apply"`, `"schemaVersion":3,"command":"apply"`, 1), "format 3", false},
		{"a pre-image changed", strings.Replace(good, `"before":{"offset":7,"epoch":0,"metadata":"x"},"to":{`, `"before":{"offset":8,"epoch":0,"metadata":"x"},"to":{`, 1), "checksum mismatch", false},
		{"a line taken out", strings.Replace(good, lines[3], "", 1), "checksum mismatch", false},
		{"plan changed", strings.Replace(good, `"to":40`, `"to":41`, 1), "digest", false},
	} {
		j, err := ReadJournal(strings.NewReader(tt.text))
		if (tt.want == "") != (err == nil) || err != nil && !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: %v", tt.name, err)
		}
		if err == nil && j.LastLineTruncated != tt.torn {
			t.Errorf("%s: torn %v", tt.name, j.LastLineTruncated)
		}
	}
	for _, text := range []string{"", "\n", lines[0][:100]} {
		if _, err := ReadJournal(strings.NewReader(text)); !errors.Is(err, ErrNoJournalHeader) {
			t.Errorf("%.20q: %v", text, err)
		}
	}
}

// TestFileJournal: the file is never overwritten, is locked by one process, is append-only, and is removed if it stays empty.
func TestFileJournal(t *testing.T) {
	path := filepath.Join(t.TempDir(), "j.json")
	j, err := CreateJournal(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := j.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(path); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("an empty journal stays: %v", err)
	}
	j, err = CreateJournal(path)
	if err != nil {
		t.Fatal(err)
	}
	w, p := newFixture()
	out, err := Run(t.Context(), p, w, nil, j, testOptions())
	if err != nil || out.Journal != path {
		t.Fatalf("%v %q", err, out.Journal)
	}
	if _, _, err := OpenJournal(path); err == nil || !strings.Contains(err.Error(), "another mm2doctor") {
		t.Errorf("opened twice: %v", err)
	}
	if err := j.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := CreateJournal(path); err == nil || !strings.Contains(err.Error(), "never overwritten") {
		t.Errorf("overwritten: %v", err)
	}
	first, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	torn := append(bytes.Clone(first), `{"kind":"inte`...)
	if err := os.WriteFile(path, torn, 0o600); err != nil {
		t.Fatal(err)
	}
	j, l, err := OpenJournal(path)
	if err != nil || !l.LastLineTruncated || *l.Header.Plan.Groups[0].Rows[0].TargetOffset != 40 {
		t.Fatalf("%v %+v", err, l)
	}
	if _, err := Resume(t.Context(), l, w, nil, j, testOptions()); err != nil {
		t.Fatal(err)
	}
	if err := j.Append(JournalEntry{Kind: KindResume}); err != nil {
		t.Fatal(err)
	}
	if err := j.Close(); err != nil {
		t.Fatal(err)
	}
	again, err := os.ReadFile(path)
	if err != nil || !bytes.HasPrefix(again, torn) {
		t.Errorf("the journal was not only added to: %v", err)
	}
	if _, err := ReadJournal(bytes.NewReader(again)); err != nil {
		t.Error(err)
	}
	if _, err := CreateJournal(filepath.Join(t.TempDir(), "no", "j.json")); err == nil {
		t.Error("created without a directory")
	}
}

// FuzzReadLog checks that no input panics and that any accepted journal can be rolled back.
func FuzzReadLog(f *testing.F) {
	good := completeJournal(f)
	f.Add(good)
	f.Add(good[:len(good)/2])
	f.Add(`{"kind":"header"}` + "\n")
	for _, l := range strings.SplitAfter(good, "\n") {
		f.Add(strings.SplitAfter(good, "\n")[0] + l)
	}
	f.Fuzz(func(t *testing.T, s string) {
		j, err := ReadJournal(strings.NewReader(s))
		if err != nil {
			return
		}
		o := testOptions()
		o.setDefaults()
		if p, _ := rollbackPlan(j, nil, o); p.CheckVersionAndDigest() != nil {
			t.Error(p.CheckVersionAndDigest())
		}
	})
}

func TestJournalLimitsLinesNotItsSize(t *testing.T) {
	text := completeJournal(t)
	longest := 0
	for _, line := range slices.Collect(strings.Lines(text))[1:] {
		longest = max(longest, len(line))
	}
	defer func(was limit.Size) { limit.JournalEntry = was }(limit.JournalEntry)
	limit.JournalEntry.Bytes = int64(longest)
	if j, err := ReadJournal(strings.NewReader(text)); err != nil || !j.Completed {
		t.Errorf("at the limit: %v", err)
	}
	limit.JournalEntry.Bytes--
	if _, err := ReadJournal(strings.NewReader(text)); !errors.As(err, new(*limit.Error)) || !strings.HasPrefix(err.Error(), "line ") {
		t.Errorf("above the limit: %v", err)
	}
	j, err := CreateJournal(t.TempDir() + "/journal")
	if err != nil {
		t.Fatal(err)
	}
	defer j.Close()
	if err := j.Append(JournalEntry{Kind: KindRefused, Reason: strings.Repeat("x", longest)}); !errors.As(err, new(*limit.Error)) || j.bytes > 0 {
		t.Errorf("writing above the limit: %v, %d bytes", err, j.bytes)
	}
}
