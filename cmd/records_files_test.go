package cmd

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/fixtures/support/testfiles"
)

func TestRecordsFromHandSavedFiles(t *testing.T) {
	const syncLine = "OffsetSync{topicPartition=orders-0, upstreamOffset=7, downstreamOffset=5}\n"
	for _, c := range []struct {
		text, out, says string
		exitCode        int
	}{
		{"\uFEFF" + syncLine, syncLine, "", 0},
		{"# of Monday\n" + syncLine, syncLine, "saved:1: not a record", exit.Finding},
		{"```\n" + syncLine + "```\n", syncLine, "saved:3: not a record", exit.Finding},
		{"\xff\xfe" + strings.Join(strings.Split(syncLine, ""), "\x00") + "\x00", syncLine, "", 0},
	} {
		testfiles.ChdirWithFiles(t, map[string]string{"saved": c.text})
		if exitCode, out, errs := run("records", "offset-syncs", "saved"); exitCode != c.exitCode || out != c.out || !strings.Contains(errs, c.says) {
			t.Errorf("%q: exit %d, %q, %s", c.text, exitCode, out, errs)
		}
	}
}
