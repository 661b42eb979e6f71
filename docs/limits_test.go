package docs_test

import (
	"maps"
	"os"
	"regexp"
	"strconv"
	"testing"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/limit"
)

func TestLimitsPageMatchesTheCode(t *testing.T) {
	sizes := []limit.Size{limit.Credentials, limit.Configuration, limit.Offsets, limit.ConnectResponse, limit.Snapshot, limit.Archive,
		limit.Plan, limit.State, limit.Wave, limit.Shard, limit.JournalLine, limit.JournalEntry}
	source, err := os.ReadFile("../internal/limit/limit.go")
	if declared := len(regexp.MustCompile(`= Size\{`).FindAll(source, -1)); err != nil || declared != len(sizes) {
		t.Errorf("package limit declares %d sizes, and this test lists %d (%v)", declared, len(sizes), err)
	}
	want := map[string]string{
		"input": "limit", "---": "---",
		"a line of a log":                limit.Size{Bytes: limit.LogLineBytes}.String(),
		"a line for `records`":           limit.Size{Bytes: formatters.MaxLine}.String(),
		"standard input of `explain -`":  limit.Size{Bytes: limit.HeadBytes}.String(),
		"lines in a file of offsets":     strconv.Itoa(limit.OffsetLines),
		"clusters in one mm2.properties": strconv.Itoa(limit.Clusters),
	}
	for _, size := range sizes {
		want[size.Input] = size.String()
	}
	page, err := os.ReadFile("limits.md")
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, row := range regexp.MustCompile(`(?m)^\| (.+) \| (.+) \|\r?$`).FindAllStringSubmatch(string(page), -1) {
		got[row[1]] = row[2]
	}
	if !maps.Equal(got, want) {
		t.Errorf("limits.md has\n%v\nthe code has\n%v", got, want)
	}
}
