package render

import (
	"fmt"
	"slices"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
)

// announceSubscriptions gives an example. The run lists them all when the consumers are to start.
func announceSubscriptions(out *layout.FieldWriter, subscriptions []cutover.Subscription, o Options) {
	if o.Verbose || len(subscriptions) < 2 {
		writeSubscriptions(out, subscriptions, o)
		return
	}
	shortest := slices.MinFunc(subscriptions, func(a, b cutover.Subscription) int {
		return len(a.Topics) - len(b.Topics)
	})
	example := fmt.Sprintf("Topic names change. For example, %s must then consume %s. -v lists all groups.",
		shortest.Groups[0], o.names(shortest.Topics))
	out.Field(layout.Field{Label: "subscribe", Text: example})
}

// writeSubscriptions lists what the groups must consume on the target.
func writeSubscriptions(out *layout.FieldWriter, subscriptions []cutover.Subscription, o Options) {
	const shown = 12
	label := "subscribe"
	for i, s := range subscriptions {
		if i == shown && !o.Verbose {
			out.Field(layout.Field{
				Label: label,
				Text:  fmt.Sprintf("and %d more; -v and the report list them", len(subscriptions)-shown),
			})
			return
		}
		out.Field(layout.Field{Label: label, Text: o.names(s.Groups) + ": " + o.names(s.Topics)})
		label = " "
	}
}
