package obstacle

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestMixedTopics(t *testing.T) {
	s := aToB()
	s.Previous = &history.Arrival{From: "b", To: "a"}
	s.Third.Parts = planner.Parts{"web": {{Home: "c", Host: "a", ProducerTopics: words("clicks")}}}
	for topics, want := range map[string]outcome{
		"":       {},
		"clicks": {"mixed-topics[][clicks]", `on "a", these topics get the records of c too`},
	} {
		want.check(t, topics, MixedTopics(s, words(topics)))
	}
}
