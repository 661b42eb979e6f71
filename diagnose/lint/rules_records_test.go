package lint

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// slugCase gives the findings with one slug that a file must have, as "LINE:SEVERITY", and text that their cause or fix must contain.
type slugCase struct {
	name, file, slug string
	version          mm2.Version
	want, text       string
}

func (c slugCase) run(t *testing.T) {
	t.Helper()
	var got []string
	var text strings.Builder
	for _, f := range Run([]loader.File{{Name: "f", Bytes: []byte(c.file)}}, Options{Version: c.version}) {
		if string(f.Slug) != c.slug {
			continue
		}
		got = append(got, fmt.Sprintf("%d:%s", f.Subject.Line, f.Severity))
		text.WriteString(f.Cause)
		for _, fix := range f.Fixes {
			text.WriteString(" " + fix.Text)
		}
	}
	if strings.Join(got, " ") != c.want || !strings.Contains(text.String(), c.text) {
		t.Errorf("%s: %s at %q, want %q with %q\n%s", c.name, c.slug, got, c.want, c.text, text.String())
	}
}

const oneFlow = "clusters = a, b\na.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\na->b.enabled = true\n"

func TestDroppedAndChangedRecords(t *testing.T) {
	const tolerated, transformed = "errors-tolerated", "records-transformed"
	transform := oneFlow + "a->b.transforms = t\na->b.transforms.t.type = "
	for _, c := range []slugCase{
		{"refused records", oneFlow + "errors.tolerance = all", tolerated, mm2.V(3, 2, 0), "5:warning", "cannot be written to b"},
		{"before KIP-779", oneFlow + "errors.tolerance = all", tolerated, mm2.V(3, 1, 2), "5:info", "fails on."},
		{"disabled flow", oneFlow + "b->a.errors.tolerance = all", tolerated, mm2.Version{}, "", ""},
		{"keys", transform + "org.apache.kafka.connect.transforms.HoistField$Key", transformed, mm2.Version{}, "6:info", "changes keys"},
		{"rename", transform + "RegexRouter", transformed, mm2.Version{}, "", ""},
		{"foreign class", transform + "com.example.RegexRouter", transformed, mm2.Version{}, "6:info", "may drop records"},
		{"filter", transform + "Filter\na->b.transforms.t.predicate = p", transformed, mm2.Version{}, "6:info", "the predicate p"},
		{"filter for all", transform + "Filter", transformed, mm2.Version{}, "6:warning", "drops all of them"},
		{"not listed", oneFlow + "a->b.transforms.t.type = Filter", transformed, mm2.Version{}, "", ""},
	} {
		c.run(t)
	}
}

func TestRouters(t *testing.T) {
	const slug = "records-rerouted"
	transform := oneFlow + "a->b.transforms = t\na->b.transforms.t.type = "
	for _, c := range []slugCase{
		{"by pattern", transform + "RegexRouter", slug, mm2.Version{}, "6:warning", "a.TOPIC"},
		{"by time", transform + "org.apache.kafka.connect.transforms.TimestampRouter", slug, mm2.Version{}, "6:warning", ""},
		{"by field", transform + "io.confluent.connect.transforms.ExtractTopic$Value", slug, mm2.Version{}, "6:warning", ""},
		{"no checkpoints", transform + "RegexRouter\nemit.checkpoints.enabled = false", slug, mm2.Version{}, "6:info", ""},
		{"unknown names", transform + "RegexRouter\nreplication.policy.class = x.Y", slug, mm2.Version{}, "6:info", ""},
		{"not listed", oneFlow + "a->b.transforms.t.type = RegexRouter", slug, mm2.Version{}, "", ""},
	} {
		c.run(t)
	}
}

func TestFiltersThatLetNothingThrough(t *testing.T) {
	const topic, group = "group-topic-filtered-out", "group-filtered-out"
	listed := oneFlow + "topics = orders, pay-internal, app[.]internal\ntopics.exclude = __.*"
	noGroups := oneFlow + "sync.group.offsets.enabled = true\na->b.groups.exclude = .*\n"
	for _, c := range []slugCase{
		{"policy of 3.9", listed, topic, mm2.V(3, 9, 1), "5:warning", "pay-internal, app.internal"},
		{"unknown version", listed, topic, mm2.Version{}, "5:warning", "up to 3.9"},
		{"KIP-1074", listed, topic, mm2.V(4, 0, 0), "", ""},
		{"Kafka's own", oneFlow + "topics = __consumer_offsets\ntopics.exclude = x", topic, mm2.V(4, 0, 0), "5:warning", "Remove __consumer_offsets"},
		{"default filter", oneFlow + "topics = db.replica", topic, mm2.V(4, 0, 0), "5:warning", "the default topics.exclude"},
		{"every group", noGroups, group, mm2.Version{}, "6:warning", "excludes every group"},
		{"the other flow syncs", noGroups + "b->a.enabled = true", group, mm2.Version{}, "", ""},
	} {
		c.run(t)
	}
}
