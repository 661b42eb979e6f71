package repair

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// IncludeTopics gives a fix the steps that let topics pass the topic filter. It leaves out, and names, the topics that
// could then loop, so that one of those does not withhold the fix for the others.
func IncludeTopics(fix Fix, f *flow.Flow, topics []string, decide func(string) flow.FilterDecision) Fix {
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
