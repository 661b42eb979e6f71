package render

import (
	"fmt"
	"slices"
	"strings"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// describeSubscriptions says what the groups must consume on the target, in a paragraph for each list of topics. If
// isBrief is set and one rule covers several lists, it gives only that rule.
func describeSubscriptions(subscriptions []cutover.Subscription, source string, isBrief bool, o Options) (lines []string) {
	const shown = 12
	if remote, local, isRule := exampleOfBothNames(subscriptions, source); isRule && isBrief && len(subscriptions) > 1 {
		return []string{fmt.Sprintf("to both names of each topic, such as %s and %s", remote, local)}
	}
	for i, s := range subscriptions {
		if i == shown && !o.Verbose {
			return append(lines, fmt.Sprintf("and %s more; -v and the report list them", finding.FormatCount(len(subscriptions)-shown)))
		}
		lines = append(lines, o.names(s.Groups)+": "+o.names(s.Topics))
	}
	return lines
}

// exampleOfBothNames returns a pair such as a.orders and orders, if each group's topics consist of such pairs alone.
func exampleOfBothNames(subscriptions []cutover.Subscription, source string) (remote, local string, isRule bool) {
	for _, s := range slices.Backward(subscriptions) {
		pairs := 0
		for _, topic := range slices.Backward(s.Topics) {
			if _, hasRemote := slices.BinarySearch(s.Topics, source+"."+topic); hasRemote {
				remote, local, pairs = source+"."+topic, topic, pairs+1
			}
		}
		if 2*pairs != len(s.Topics) {
			return "", "", false
		}
	}
	return remote, local, true
}

func writeSubscriptions(out *layout.FieldWriter, ready *cutover.Readiness, o Options) {
	label := "subscribe"
	for _, line := range describeSubscriptions(ready.Subscriptions, ready.From.Alias, !o.Verbose, o) {
		out.Field(layout.Field{Label: label, Text: line})
		label = " "
	}
}

func (c *Checklist) printSubscriptions(w stepWriter, subscriptions []cutover.Subscription, m *history.Move) {
	label := "subscribe "
	for _, line := range describeSubscriptions(subscriptions, m.From.Alias, !c.isLog(), c.Options) {
		w.below(label, line)
		label = strings.Repeat(" ", len(label))
	}
}
