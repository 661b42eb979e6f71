package checks_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// The fix must also cover the topics that the loop creates after the diagnosis.
func TestMisplacedWorkerFixDeletesNestedTopics(t *testing.T) {
	for mode, change := range map[string]func(*snapshot.Flow){
		"connect":                 func(*snapshot.Flow) {},
		"connect without offsets": func(f *snapshot.Flow) { f.Syncs = snapshot.KnownFact(snapshot.OffsetSyncSummary{}) },
		"msk-connect":             func(f *snapshot.Flow) { f.Mode = mm2.ModeMSKConnect },
		"strimzi":                 func(f *snapshot.Flow) { flows.UseStrimziResource(f, "kafka.strimzi.io/v1") },
	} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-211/bundle.json")
		change(&s.Flows[0])
		flows.EditFact(&s.Clusters[0].Topics, func(topics *[]snapshot.Topic) {
			*topics = append(*topics, snapshot.Topic{Name: "heartbeats"}, snapshot.Topic{Name: "a.heartbeats"})
			slices.SortFunc(*topics, func(a, b snapshot.Topic) int { return strings.Compare(a.Name, b.Name) })
		})
		r, _ := engine.Run(s, engine.Options{})
		fix := flows.FindingOf(r, "MM2D-211").Fixes[0]
		i := slices.IndexFunc(fix.Steps, func(step finding.FixStep) bool { return strings.Contains(step.Text, "nested") })
		if i < 0 {
			t.Fatalf("%s: no step deletes them: %s", mode, fix.Text)
		}
		pattern := regexp.MustCompile(`--delete --if-exists --topic '([^',]+)'`).FindStringSubmatch(fix.Steps[i].Command)[1]
		for topic, want := range map[string]bool{
			"heartbeats":     false,
			"a.heartbeats":   false,
			"a-a-heartbeats": false,
			"a.a.heartbeats": true,
			"a.a.orders":     false,

			strings.Repeat("a.", 119) + "heartbeats": true,
			strings.Repeat("a.", 121) + "audit":      false, // its target topic has 249 characters
			strings.Repeat("a.", 121) + "orders":     true,
			"a." + strings.Repeat("x", 247):          false,
		} {
			if got := regexp.MustCompile("^(" + pattern + ")$").MatchString(topic); got != want {
				t.Errorf("%s: %s deletes %s: %t, want %t", mode, pattern, topic, got, want)
			}
		}
	}
}
