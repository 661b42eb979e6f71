package cutover

import (
	"slices"
	"testing"
)

func TestNobodySubscribesToARepartitionTopic(t *testing.T) {
	got := SubscriptionsOf(words("totals"), func(string) []string { return words("a.orders a.totals-x-repartition orders") })
	if len(got) != 1 || !slices.Equal(got[0].Topics, words("a.orders orders")) {
		t.Error(got)
	}
}
