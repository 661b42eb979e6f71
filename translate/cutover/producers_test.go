package cutover

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestConsumersWaitOnlyForTheirCommits(t *testing.T) {
	lag := plan.LogEnd{Unreplicated: 30, IsKnown: true}
	for name, c := range map[string]struct {
		end                  plan.LogEnd
		commit, unreplicated int64
		verdict              exactness.Verdict
		want                 int64
		isUnknown            bool
	}{
		"replicated":           {end: lag, commit: 60, verdict: exactness.Exact},
		"ahead of replication": {end: lag, commit: 80, unreplicated: 10, want: 10},
		"not compared, behind": {end: lag, commit: 60},
		"not compared, ahead":  {end: lag, commit: 90, want: 20},
		"beyond the log end":   {end: plan.LogEnd{IsKnown: true}, commit: 150, unreplicated: 50},
		"no evidence":          {commit: 60, isUnknown: true},
	} {
		row := &plan.Row{
			SourceCommit: &plan.CommittedOffset{Offset: c.commit},
			SourceEnd:    100,
			Unreplicated: c.unreplicated,
			Verdict:      c.verdict,
		}
		if got, isKnown := consumedLag(c.end, []*plan.Row{row}); got != c.want || isKnown == c.isUnknown {
			t.Errorf("%s: %d, known: %t", name, got, isKnown)
		}
	}
}

func TestOnlyOwnOutputMovesWithConsumers(t *testing.T) {
	view := &sourceView{
		topics:   words("app-by-key-repartition app-sums-changelog guessed orders totals"),
		topicsOf: map[string][]string{"app": words("app-by-key-repartition orders")},
	}
	view.addChangelogs()
	view.addOutputs([]saved.Pipeline{{Group: "app", Outputs: words("totals"), IsCertain: true}, {Group: "app", Outputs: words("guessed")}})
	r := &route{Request: &Request{}, wave: &history.Wave{IsConsumersOnly: true}, history: history.New(history.Store{}, nil, mm2.FlowID{})}
	r.outputs = r.outputsOf(words("app"), view)
	if got := r.movingTopics(view.topics); !slices.Equal(got, words("app-by-key-repartition app-sums-changelog totals")) {
		t.Error(got)
	}
}

func TestUnusedTopicOfAnEndedReturnFlowNeedsNoReplication(t *testing.T) {
	failback := &history.Arrival{Topics: []history.TopicMove{
		{Topic: "a.audit", TargetTopic: "audit"},
		{Topic: "audit", TargetTopic: "b.audit"},
		{Topic: "orders", TargetTopic: "b.orders"},
		{Topic: "same", TargetTopic: "same"},
	}}
	view := &sourceView{topicsOf: map[string][]string{"app": words("b.orders")}}
	if got := unusedReplicas(failback, view); !slices.Equal(got, words("b.audit")) {
		t.Error(got)
	}
}
