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

func TestIncludingAGroupCorrectsTheGlobThatWasMeantForIt(t *testing.T) {
	for _, c := range []struct{ key, list, names, want string }{
		{"groups", "shop-*", "shop-web", "shop-.*"},
		{"groups", "audit, shop-*", "shop-web billing", "audit, shop-.*, billing"},
		{"groups", "shop-*", "billing", "shop-*, billing"},
		{"topics", "shop-*", "shop-web", "shop-*, shop-web"},
	} {
		decide := func(string) (d flow.FilterDecision) {
			d.Entry.Key, d.Entry.Value = c.key, c.list
			return d
		}
		if got := listsThatInclude(strings.Fields(c.names), decide); len(got) != 1 || got[0].Value != c.want {
			t.Errorf("%s = %s with %s becomes %v, want %s", c.key, c.list, c.names, got, c.want)
		}
	}
}
