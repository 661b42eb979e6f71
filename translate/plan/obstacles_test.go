package plan

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

func TestLoweredOffsetPromisesNothingAboutMissingRecords(t *testing.T) {
	for missing, want := range map[int64]string{
		0:  "Offset 2 skips nothing and causes 3 duplicates; offset 6 skips 1 record",
		20: "Offset 2 causes 3 duplicates, and may skip the records that are reported as missing; offset 6 skips 1 record",
	} {
		row := Row{Grade: proof.Grade{Level: proof.Proved}, Missing: missing, MaxMissing: missing}
		row.Obstacle = &account.Obstacle{Proposed: 6, Duplicates: account.Count{Min: 3, Max: 3}, Skipped: account.Count{Min: 1, Max: 1}}
		if _, got, _ := strings.Cut(row.DescribeObstacle(2), ". "); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestUnknownLogEndOffsetIsNotPrinted(t *testing.T) {
	row := Row{Topic: "orders", SourceCommit: &CommittedOffset{Offset: 7}, SourceEnd: -1, Obstacle: &account.Obstacle{Kind: proof.BeyondLogEnd}}
	if got := row.DescribeObstacle(0); !strings.Contains(got, " was beyond the log end offset of orders-0, ") {
		t.Error(got)
	}
}
