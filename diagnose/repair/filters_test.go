package repair

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

func TestWithoutExclusionOf(t *testing.T) {
	names := []string{"archiver", "app.v1"}
	for list, want := range map[string]string{
		`__.*, archiver, crm, app\.v1`: `__.*, crm`,
		`archiver, app.v1`:             ``,
		`archiver, arch.*`:             `(?!archiver$)(?:arch.*)`,
		`a.*`:                          `(?!archiver$|app\.v1$)(?:a.*)`,
	} {
		decide := func(string) flow.FilterDecision { return flow.FilterDecision{} }
		if got := strings.Join(withoutExclusionOf(names, mm2.SplitList(list), decide), ", "); got != want {
			t.Errorf("%s: got %q, want %q", list, got, want)
		}
	}
}
