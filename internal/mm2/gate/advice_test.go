package gate

import "testing"

func TestAdviceIsPassedQualifiedOrWithheld(t *testing.T) {
	move, mayLiveThere := FactsOfMove("a", "b"), Facts{Source: "a", Target: "b", MayLiveThere: true}
	stop := func(cluster, group string) Effect { return Effect{Action: Stop, Object: Group(cluster, group)} }
	for _, tc := range []struct {
		facts   Facts
		effects []Effect
		want    string
	}{
		{move, []Effect{stop("a", "billing"), stop("b", "billing"), {Action: Start, Object: Connector("a->b", "")}}, "do it"},
		{mayLiveThere, []Effect{stop("b", "billing")}, "only if billing does not live on b: do it"},
		{mayLiveThere, []Effect{stop("b", "billing"), stop("b", "audit")}, "only if none of these groups lives on b: do it"},
		{move, []Effect{{Action: Delete, Object: Topic("b", "orders")}}, "This fix is withheld: it would delete orders on b, which " +
			"may be an original. Find out what writes to it, and keep it until then."},
	} {
		if got := Advise("do it", tc.facts, tc.effects...); got != tc.want {
			t.Errorf("%v: %q, want %q", tc.effects, got, tc.want)
		}
	}
}
