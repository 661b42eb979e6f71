package obstacle

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/testwaves"
	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func words(text string) []string { return strings.Fields(text) }

// aToB returns the situation of a planned move from a to b, after the moves of the given waves.
func aToB(waves ...*history.Wave) *situation.Situation {
	s := &situation.Situation{Wave: &history.Wave{}, Waves: waves, History: testwaves.History(waves...)}
	s.From, s.To = plan.Cluster{Alias: "a"}, plan.Cluster{Alias: "b"}
	s.CheckCommand = func(id mm2.FlowID) string { return "check " + id.String() }
	return s
}

// afterConsumersOnly returns the situation after billing has moved to b, while the producers of orders have stayed on a.
func afterConsumersOnly() *situation.Situation {
	w := testwaves.Of("first", testwaves.Written, "billing")
	m := w.LastMove()
	m.IsConsumersOnly, m.Groups[0].Topics = true, words("a.orders orders")
	m.Topics = []history.TopicMove{{Topic: "orders", TargetTopic: "a.orders", Producers: history.ProducersStay}}
	return aToB(w)
}

// flowOf returns a flow of a dedicated MirrorMaker 2, with further lines of its mm2.properties.
func flowOf(t *testing.T, name string, settings ...string) snapshot.Flow {
	t.Helper()
	text := "clusters=a,b,c\na.bootstrap.servers=a:9092\nb.bootstrap.servers=b:9092\nc.bootstrap.servers=c:9092\n" +
		name + ".enabled=true\n" + strings.Join(settings, "\n")
	setup, err := conf.ParseMM2Properties("mm2.properties", []byte(text), mm2.Version{})
	if err != nil {
		t.Fatal(err)
	}
	configured, _ := setup.Flow(name)
	return collect.FlowFromConfig(configured, "mm2.properties")
}

// outcome is what a case of a table expects.
type outcome struct {
	// obstacles has "ID[groups][topics]" for each, then "?" if it is unknown, and "!" if --accept cannot override it.
	obstacles string
	says      string // a part of their texts and commands
}

func (want outcome) check(t *testing.T, name string, got []cutover.Obstacle) {
	t.Helper()
	var summaries, texts []string
	for _, o := range got {
		summary := fmt.Sprintf("%s%v%v", o.ID, o.Groups, o.Topics)
		if o.IsUnknown {
			summary += "?"
		}
		if !o.IsAcceptable {
			summary += "!"
		}
		summaries = append(summaries, summary)
		texts = append(texts, o.Title, o.Cause, o.Impact, o.Fix.Text, o.Alternative)
		for _, step := range o.Fix.Steps {
			texts = append(texts, step.Text, step.Command)
		}
	}
	if summary := strings.Join(summaries, " "); summary != want.obstacles {
		t.Errorf("%s: got %q, want %q", name, summary, want.obstacles)
	}
	if text := strings.Join(texts, "\n"); !strings.Contains(text, want.says) {
		t.Errorf("%s: %q is not in\n%s", name, want.says, text)
	}
}
