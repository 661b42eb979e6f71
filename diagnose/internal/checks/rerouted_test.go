package checks_test

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestTransformIsNotTakenForARecreatedTopic(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-406/bundle.json")
	flows.EditFact(&s.Flows[0].FileConfig, func(c *snapshot.ConnectorConfigs) { flows.SetConfig(&c.Source, mm2.KeyTransforms, "rename") })
	r, _ := engine.Run(s, engine.Options{})
	f := r.Findings[0]
	destroys := slices.ContainsFunc(f.Fixes[0].Steps, func(step finding.FixStep) bool { return step.Destructive })
	if f.Slug != slugs.CheckpointTopicBypassed || destroys || flows.FindingOf(r, "MM2D-406") != nil {
		t.Errorf("%s leads, with the fix %q", f.Slug, f.Fixes[0].Text)
	}
	if text := r.Groups[0].Text; text != "has no usable offset on b: auto.offset.reset decides where it starts" {
		t.Errorf("records in another topic cannot be counted, but the group %s", text)
	}
}
