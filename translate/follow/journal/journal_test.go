package journal

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// journalWithRounds returns a journal in which a group moves from offset n-1 to n at second n.
func journalWithRounds(t testing.TB, most, rounds int64) *Journal {
	j, err := OpenForAppend(t.TempDir(), Header{Flow: "a->b"}, most)
	must(t, err)
	t.Cleanup(func() { j.Close() })
	for n := int64(1); n <= rounds; n++ {
		c := apply.GroupOffsetChange{Group: "billing", Existed: true, Partitions: []apply.JournalPartition{{Topic: "a.orders", Before: plan.OffsetOnly(n - 1), To: plan.OffsetOnly(n)}}}
		must(t, j.AppendRound(time.Unix(n, 0), []apply.GroupOffsetChange{c}, func(string) string { return "id" }))
	}
	return j
}

func since(j *Journal, moment time.Time) (before, to int64, err error) {
	l, err := j.WritesSince(context.Background(), moment, func(context.Context, []string) map[string]apply.LiveGroup { return nil })
	if err != nil || len(l.Entries[0].Partitions) == 0 {
		return -1, -1, err
	}
	r := l.Entries[0].Partitions[0]
	return r.Before.Offset, r.To.Offset, nil
}

func TestJournalRespectsSizeLimitAndReportsEarliestTime(t *testing.T) {
	const most = 8 << 10
	j := journalWithRounds(t, most, 100)
	entries, err := os.ReadDir(j.dir)
	must(t, err)
	total := int64(0)
	for _, e := range entries {
		info, err := e.Info()
		must(t, err)
		total += info.Size()
	}
	if total > most || total < most*3/4 {
		t.Errorf("%d bytes", total)
	}
	if _, _, err = since(j, time.Time{}); err == nil {
		t.Fatal("it goes back to a start that it has forgotten")
	}
	_, text, _ := strings.Cut(err.Error(), "--to ")
	earliest, err := time.Parse(time.RFC3339, text)
	must(t, err)
	for n := earliest.Unix(); n <= 100; n++ {
		if before, to, err := since(j, time.Unix(n, 0)); before != n-1 || to != 100 {
			t.Errorf("since %d: %d -> %d, %v", n, before, to, err)
		}
	}
}

func TestTornLastLineIsIgnoredAndCorruptionReported(t *testing.T) {
	two, j := int(journalWithRounds(t, 1<<20, 2).files[0].size), journalWithRounds(t, 1<<20, 3)
	name := j.path(j.files[0])
	whole, err := os.ReadFile(name)
	must(t, err)
	for cut := two; cut < len(whole)-4; cut++ {
		for _, zeros := range []int{0, 512} {
			must(t, os.WriteFile(name, append(slices.Clone(whole[:cut]), make([]byte, zeros)...), 0o600))
			if before, to, err := since(j, time.Time{}); before != 0 || to != 2 || j.LastEntryTruncated != (cut+zeros > two) {
				t.Fatalf("cut at %d of %d, %d zeros: %d -> %d, %v", cut, len(whole), zeros, before, to, err)
			}
		}
	}
	for at := range two {
		changed := slices.Clone(whole)
		changed[at] ^= 0x14
		must(t, os.WriteFile(name, changed, 0o600))
		if before, to, err := since(j, time.Time{}); err == nil && (before != 0 || to != 3) {
			t.Fatalf("byte %d changed: %d -> %d", at, before, to)
		}
	}
}

func TestTruncatedOrMissingOlderFileIsReported(t *testing.T) {
	j := journalWithRounds(t, 16<<10, 30)
	second := j.files[1]
	refusedAs := func(text string) {
		t.Helper()
		must(t, j.listFiles())
		if _, _, err := since(j, time.Time{}); err == nil || !strings.Contains(err.Error(), j.path(second)+text) {
			t.Error(err)
		}
	}
	must(t, os.Truncate(j.path(second), second.size-20))
	refusedAs(" was truncated")
	must(t, os.Remove(j.path(second)))
	refusedAs(" is missing")
}

func TestJournalBelongsToOneProcessAndOneFlow(t *testing.T) {
	j := journalWithRounds(t, 1<<20, 1)
	if _, err := Open(j.dir); err == nil || !strings.Contains(err.Error(), "another mm2doctor process is running") {
		t.Error(err)
	}
	j.Close()
	if _, err := OpenForAppend(j.dir, Header{Flow: "b->a"}, 1<<20); err == nil || !strings.Contains(err.Error(), "belongs to flow a->b") {
		t.Error(err)
	}
}

func FuzzRound(f *testing.F) {
	f.Add(`{"time":1,"writes":[{"group":"g","topic":"t","moves":[[0,1,2]],"rows":[{"topic":"t","partition":1}]}]}`)
	f.Fuzz(func(t *testing.T, text string) {
		j := journalWithRounds(t, 1<<20, 1)
		line, err := j.encodeLine(json.RawMessage(text))
		if err != nil {
			line = []byte(text)
		}
		must(t, j.appendLine(line))
		j.WritesSince(t.Context(), time.Time{}, func(context.Context, []string) map[string]apply.LiveGroup { return nil })
	})
}

func TestAJournalOfFormat1IsRead(t *testing.T) {
	dir := t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS("../../../fixtures/recorded/formats/1/follow")))
	j, err := Open(dir)
	must(t, err)
	defer j.Close()
	l, err := j.WritesSince(t.Context(), time.Time{}, func(context.Context, []string) map[string]apply.LiveGroup { return nil })
	must(t, err)
	if e := l.Entries[0]; e.Group != "billing" || e.Existed || len(e.Partitions) != 19 || e.Partitions[0].Before != nil || *e.Partitions[0].To != *plan.OffsetOnly(854) {
		t.Errorf("%+v", e)
	}
}

func TestJournalLimitsLinesNotFiles(t *testing.T) {
	defer func(was limit.Size) { limit.JournalLine = was }(limit.JournalLine)
	limit.JournalLine.Bytes = 1 << 10
	j := journalWithRounds(t, 1<<20, 60) // one file, larger than the limit and than the reader's buffer
	long := []apply.GroupOffsetChange{{Group: strings.Repeat("g", 1<<10), Partitions: []apply.JournalPartition{{Topic: "t", To: plan.OffsetOnly(1)}}}}
	if err := j.AppendRound(time.Unix(61, 0), long, func(string) string { return "id" }); !errors.As(err, new(*limit.Error)) {
		t.Errorf("writing above the limit: %v", err)
	}
	if before, to, err := since(j, time.Time{}); before != 0 || to != 60 || j.LastEntryTruncated || j.files[0].size < 4096 {
		t.Errorf("%d -> %d in %d bytes, %v", before, to, j.files[0].size, err)
	}
	limit.JournalLine.Bytes = 50
	if _, _, err := since(j, time.Time{}); !errors.As(err, new(*limit.Error)) {
		t.Errorf("reading above the limit: %v", err)
	}
}
