package scope

import (
	"errors"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/testwaves"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/producer"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestWaveTakesOnlyFreeGroupsOnItsSource(t *testing.T) {
	for name, c := range map[string]struct {
		named             string
		isLost, isReverse bool
		want              string // empty if refused
	}{
		"all":                     {want: "free"},
		"moved already":           {named: "free moved"},
		"in another wave":         {named: "free moving"},
		"failover":                {isLost: true, want: "free moving"},
		"failover, moved already": {named: "free moved", isLost: true, want: "free"},
		"failback":                {isReverse: true, want: "moved"},
		"failback, never moved":   {named: "free", isReverse: true},
	} {
		w := &history.Wave{Name: "w", Selection: history.Selection{Groups: words(c.named)}}
		first, second := testwaves.Of("first", testwaves.Written, "moved"), testwaves.Of("second", testwaves.Pending, "moving")
		s := &situation.Situation{Wave: w, History: testwaves.History(first, second, w)}
		s.From, s.To = plan.Cluster{Alias: "a", Lost: c.isLost}, plan.Cluster{Alias: "b"}
		s.RunCommand = func(*history.Wave, ...string) string { return "" }
		if s.IsReverse = c.isReverse; c.isReverse {
			s.From, s.To = s.To, s.From
		}
		set, err := Choose(s, &situation.SourceView{TopicsOf: map[string][]string{"free": {}, "moved": {}, "moving": {}}})
		if !slices.Equal(set.Groups, words(c.want)) || isRefusal(err) != (c.want == "") {
			t.Errorf("%s: %v, %v", name, set.Groups, err)
		}
	}
}

func TestOnlyOwnOutputMovesWithConsumers(t *testing.T) {
	view := situation.NewSourceView("a", &saved.Inventory{
		Topics:    words("app-by-key-repartition app-sums-changelog guessed orders totals"),
		Consumed:  map[string][]string{"app": words("app-by-key-repartition orders")},
		Pipelines: []saved.Pipeline{{Group: "app", Outputs: words("totals"), IsCertain: true}, {Group: "app", Outputs: words("guessed")}},
	})
	s := &situation.Situation{Wave: &history.Wave{IsConsumersOnly: true}, History: testwaves.History()}
	s.Outputs = outputsOf(s, words("app"), view)
	if got := producer.MovingTopics(s, view.Topics); !slices.Equal(got, words("app-by-key-repartition app-sums-changelog totals")) {
		t.Error(got)
	}
}

func TestTopicWithoutConsumersJoinsTheGroups(t *testing.T) {
	const all = "app billing ledger web"
	for name, c := range map[string]struct {
		named, excluded, moved  string
		isLost, isConsumersOnly bool
		groups, topics          string // both empty if no group is left to move
	}{
		"no consumer":                  {named: "audit", groups: all, topics: "app-store-changelog audit clicks orders payments"},
		"with an exclusion":            {named: "audit", excluded: "app billing ledger", groups: "web", topics: "audit clicks"},
		"after a wave":                 {named: "audit", moved: "app billing ledger", groups: "web", topics: "audit clicks"},
		"no group is left":             {named: "audit", moved: all, topics: "audit"},
		"no group, and producers stay": {named: "audit", moved: all, isConsumersOnly: true},
		"consumed":                     {named: "clicks", groups: "web", topics: "clicks"},
		"one of two is consumed":       {named: "audit clicks", groups: "web", topics: "audit clicks"},
		"its consumers have moved":     {named: "clicks", moved: "web"},
		"failover":                     {named: "audit", isLost: true},
	} {
		w := &history.Wave{Name: "w", IsConsumersOnly: c.isConsumersOnly}
		w.Selection = history.Selection{Topics: words(c.named), ExcludedGroups: words(c.excluded)}
		waves := []*history.Wave{w}
		for _, id := range words(c.moved) {
			waves = append(waves, testwaves.Of(id, testwaves.Written, id))
		}
		s := &situation.Situation{Wave: w, History: testwaves.History(waves...)}
		s.From, s.To = plan.Cluster{Alias: "a", Lost: c.isLost}, plan.Cluster{Alias: "b"}
		set, err := Choose(s, testInventory())
		isAsWanted := slices.Equal(set.Groups, words(c.groups)) && slices.Equal(set.Topics, words(c.topics))
		if !isAsWanted || errors.Is(err, ErrNoGroupLeft) != (c.topics == "") {
			t.Errorf("%s: %v, %v", name, set.Set, err)
		}
	}
}
