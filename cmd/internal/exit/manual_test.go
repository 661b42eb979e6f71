package exit

import (
	"strconv"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/golden"
)

func TestTableOfExitCodes(t *testing.T) {
	var rows [][]string
	for _, m := range Meanings {
		rows = append(rows, []string{strconv.Itoa(m.Code), m.Text})
	}
	golden.CheckTable(t, "../../../docs/reference/verdicts.md", []string{"exit code", "meaning"}, rows)
}
