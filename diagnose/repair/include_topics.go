package repair

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// IncludeTopics gives a fix the steps that let topics pass the topic filter. It leaves out, and names, the topics that
// could then loop or arrive twice, so that one of those does not withhold the fix for the others.
func IncludeTopics(fix Fix, f *flow.Flow, topics []string, decide func(string) flow.FilterDecision) Fix {
	rerouted := lists.Filter(topics, func(topic string) bool {
		_, isRerouted := f.SucceedingRouteOf(topic)
		return isRerouted
	})
	if len(rerouted) > 0 {
		if topics = without(topics, rerouted); len(topics) == 0 {
			return Fix{Text: secondRouteRefusal(f, rerouted)}
		}
		fix.Text += " The steps do not cover " + flow.JoinTruncated(rerouted, 3) + ". " + secondRouteRefusal(f, rerouted)
	}
	t := newTrial(f, "")
	t.handedOver = topics
	before := t.main.replicationNow()
	for _, step := range IncludeInFilterSteps(f, topics, decide) {
		t.main.resolve(step).apply(t.main)
	}
	harmless := without(topics, t.newlyLooping(before))
	fix.Steps = IncludeInFilterSteps(f, harmless, decide)
	switch withheld := without(topics, harmless); {
	case len(withheld) == 0:
	case len(harmless) == 0:
		return Fix{Text: loopRefusal(f, withheld)}
	default:
		fix.Text += " The steps cover only " + flow.JoinTruncated(harmless, 3) + ". " + loopRefusal(f, withheld)
	}
	return fix
}

func secondRouteRefusal(f *flow.Flow, topics []string) string {
	route, _ := f.SucceedingRouteOf(topics[0])
	return fmt.Sprintf("Keep %s excluded in %s, or %s gets records twice (%s): its feed is %s. Look at that path, or change "+
		"the feed with mm2doctor cutover check --flow %s.", flow.JoinTruncated(topics, 3), f.Name(), f.Target, codes.RecordsArriveTwice,
		flow.RouteName(route), finding.ShellQuote(mm2.FlowID{Source: f.Source, Target: f.Target}.FlagValue()))
}
