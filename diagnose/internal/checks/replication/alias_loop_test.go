package replication

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// flowAfterLoop returns a->b after orders has gone round twice. An application on a has named its own topic a.audit. A group
// has offsets in the topic that is given as read.
func flowAfterLoop(read string) *flow.Flow {
	cluster := func(alias string, names ...string) snapshot.Cluster {
		var topics []snapshot.Topic
		for _, name := range names {
			topics = append(topics, snapshot.Topic{Name: name})
		}
		c := snapshot.Cluster{Alias: alias, Bootstrap: []string{alias + ":9092"}, Topics: snapshot.KnownFact(topics)}
		if slices.Contains(names, read) {
			c.Groups = snapshot.KnownFact([]snapshot.Group{{ID: "billing", Offsets: snapshot.KnownFact([]snapshot.CommittedOffset{{Topic: read}})}})
		}
		return c
	}
	return flow.NewModel(&snapshot.Snapshot{
		Clusters: []snapshot.Cluster{
			cluster("a", "a.a.a.a.orders", "a.a.orders", "a.audit", "orders"),
			cluster("b", "a.a.a.orders", "a.a.audit", "a.orders"),
		},
		Flows: []snapshot.Flow{{Source: "a", Target: "b", Mode: mm2.ModeDedicated, Policy: snapshot.Policy{Class: mm2.DefaultPolicyClass, Separator: "."}}},
	}).Flows[0]
}

func TestLeftoversOfALoopAreDeletedByName(t *testing.T) {
	const longest = "delete a.a.a.a.orders on a"
	for read, want := range map[string][]string{
		"":             {longest, "delete a.a.orders on a", "delete a.a.a.orders on b"},
		"a.a.orders":   {longest},
		"a.a.a.orders": {longest},
	} {
		f := flowAfterLoop(read)
		leftovers := loopLeftovers{flow: f, names: findAliasLoop(f).(returnedTopics).names}
		fix := repair.RenderFixes(f, nil, leftovers.Fixes(check.MergedFinding{}))[0]
		var got []string
		for _, step := range fix.Steps {
			got = append(got, step.Text)
		}
		if isKept := strings.Contains(fix.Text, "Do not delete "+read+" yet"); !slices.Equal(got, want) || isKept != (read != "") {
			t.Errorf("with a reader of %q: %s %q, want %q", read, fix.Text, got, want)
		}
	}
}

func TestNestedTopicsAreThoseWithThreePrefixes(t *testing.T) {
	f := flowAfterLoop("")
	fix := repair.RenderFixes(f, nil, nestedPrefixes{flow: f}.Fixes(check.MergedFinding{}))[0]
	if !strings.Contains(fix.Text, "delete the topics whose names begin with `a.a.a.` on both clusters") {
		t.Error(fix.Text)
	}
}
