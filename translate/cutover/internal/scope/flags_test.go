package scope

import (
	"reflect"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func testInventory() *situation.SourceView {
	return situation.NewSourceView("a", &saved.Inventory{
		Topics:   []string{"app-store-changelog", "audit", "clicks", "orders", "payments"},
		Consumed: map[string][]string{"app": {"orders"}, "billing": {"orders", "payments"}, "ledger": {"payments"}, "web": {"clicks"}},
	})
}

func TestSelection(t *testing.T) {
	for _, c := range []struct {
		sel            history.Selection
		groups, topics string
	}{
		{history.Selection{}, "app billing ledger", "app-store-changelog orders payments"},
		{history.Selection{Groups: words("w*"), Topics: words("audit")}, "web", "audit clicks"},
		{history.Selection{Topics: words("payments")}, "billing ledger", "orders payments"},
		{history.Selection{ExcludedGroups: words("app billing")}, "ledger", "payments"},
	} {
		got, err := SelectAmong(testInventory(), c.sel, func(id string) bool { return id != "web" })
		if want := (history.Set{Groups: words(c.groups), Topics: words(c.topics)}); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%+v: %v, %v; want %v", c.sel, got, err, want)
		}
	}
	_, err := SelectAmong(testInventory(), history.Selection{Groups: words("app biling")}, nil)
	if err == nil || !strings.Contains(err.Error(), "did you mean billing?") {
		t.Errorf("a misspelled group: %v", err)
	}
}

func TestGroupsAreLinkedThroughOthers(t *testing.T) {
	view := testInventory()
	want := []history.Set{
		{Groups: words("app billing ledger"), Topics: words("app-store-changelog orders payments")},
		{Groups: words("web"), Topics: words("clicks")},
	}
	if got := view.LinkedSets(words("app billing ledger web")); !reflect.DeepEqual(got, want) {
		t.Errorf("linked: %v", got)
	}
	shared := view.SharedWithOthers(view.SetOf(words("billing"), nil), func(id, _ string) bool { return id == "app" })
	if !reflect.DeepEqual(shared, history.Set{Groups: words("ledger"), Topics: words("payments")}) {
		t.Errorf("shared: %v", shared)
	}
}
