package lint

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

func TestDeclaredPurposeEndsOnlyFindingsAboutOffsets(t *testing.T) {
	const flows = "clusters = a, b, c\na.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\nc.bootstrap.servers = c:9092\na->b.enabled = true\n"
	toB := mm2.DeclaredPurposes{"a->b": mm2.RecordsOnly}
	for _, c := range []struct {
		name, text string
		options    Options
		want       []finding.Slug
	}{
		{"the default fails", "", Options{}, []finding.Slug{slugs.GroupOffsetSyncDisabled}},
		{"declared", "", Options{Purposes: toB}, nil},
		{"no groups are looked for", "refresh.groups.enabled = false\noffset.lag.max = 900000\n", Options{Purposes: toB}, nil},
		{"checkpoints are off", "emit.checkpoints.enabled = false\n", Options{Purposes: toB}, nil},
		{"no topics are looked for", "refresh.topics.enabled = false\n", Options{Purposes: toB}, []finding.Slug{slugs.RefreshDisabled}},
		{"another flow is a standby", "a->c.enabled = true\n", Options{Purposes: toB}, []finding.Slug{slugs.GroupOffsetSyncDisabled}},
		{"a group is expected", "", Options{Purposes: toB, Expect: Expectations{Groups: []string{"billing"}}}, []finding.Slug{slugs.GroupOffsetSyncDisabled}},
	} {
		var got []finding.Slug
		for _, f := range Run([]loader.File{{Name: "mm2.properties", Bytes: []byte(flows + c.text)}}, c.options) {
			if f.Severity > finding.Info || finding.LintRuleOf(f.Slug).Has(finding.OnlyOffsets) {
				got = append(got, f.Slug)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}
