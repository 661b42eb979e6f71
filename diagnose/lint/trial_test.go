package lint

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

const runningFlow = "clusters = a, b, c\na.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\nc.bootstrap.servers = c:9092\n" +
	"a->b.enabled = true\nsync.group.offsets.enabled = true\n"

const runningMirror = "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaMirrorMaker2\nmetadata: {name: m}\nspec:\n  connectCluster: b\n" +
	"  clusters: [{alias: a, bootstrapServers: 'a:9092'}, {alias: b, bootstrapServers: 'b:9092'}]\n" +
	"  mirrors:\n  - sourceCluster: a\n    targetCluster: b\n    sourceConnector: {}\n" +
	"    checkpointConnector:\n      config:\n        sync.group.offsets.enabled: true\n        "

func TestAdviceIsAStepThatWasTried(t *testing.T) {
	for _, c := range []struct {
		file     string
		severity finding.Severity
		step     string // the last one
		says     string
	}{
		{runningFlow + "source.cluster.alias =", finding.Warning, "source.cluster.alias[]", "every record is replicated again"},
		{runningFlow + "a->b.source.cluster.alias = x", finding.Error, "a->b.source.cluster.alias[]", "every record is replicated again"},
		{runningFlow + "a->b.replication.policy.separator =", finding.Warning, "a->b.replication.policy.separator[]", "use a->b.replication"},
		{runningFlow + "b.offset.storage.topic = x", finding.Warning, "b.offset.storage.topic[]", "every record is replicated again"},
		{runningFlow + "b.producer.enable.idempotence = true\nb.producer.acks = 1", finding.Error, "[{b.producer.acks all}]", "b.producer.acks"},
		{runningFlow + "a.admin.default.api.timeout.ms = 5", finding.Error, "[{a.admin.default.api.timeout.ms 30000}]", "lower a.admin.request"},
		{runningFlow + "topic.filter.class = java.lang.String", finding.Error, "topic.filter.class[]", "specify a TopicFilter"},
		{runningMirror + "\n    topics: __orders.*", finding.Error, "spec.mirrors[0].topics[]", "use other topic names"},
		{runningMirror + "offset.lag.max: 10", finding.Warning, "[{offset.lag.max 10}]", "Move it to the MirrorSourceConnector"},
		{runningMirror + "offset-syncs.topic.location: target", finding.Error, "[{offset-syncs.topic.location target}]", "existing offset syncs"},
	} {
		found := Run([]loader.File{{Name: "f", Bytes: []byte(c.file + "\n")}}, Options{})
		isWanted := func(f finding.Finding) bool {
			if f.Severity != c.severity || len(f.Fixes) == 0 || len(f.Fixes[0].Steps) == 0 {
				return false
			}
			last := f.Fixes[0].Steps[len(f.Fixes[0].Steps)-1]
			return last.Remove+fmt.Sprint(last.Properties) == c.step && strings.Contains(f.Fixes[0].Text, c.says)
		}
		if !slices.ContainsFunc(found, isWanted) {
			t.Errorf("no %s with the step %s that says %q: %+v", c.severity, c.step, c.says, found)
		}
	}
}

func TestUpgradeNamesTheCycleRuleOf44(t *testing.T) {
	for line, want := range map[string]string{
		"topics = a.orders, shop.a.payments, shop.a, data.x": "That applies to a.orders, shop.a.payments.",
		"topics = .*":     "list its topics before you upgrade.",
		"topics = orders": "",
		"topics = a.orders\nreplication.policy.class = " + mm2.IdentityPolicyClass:                                      "",
		"topics = orders\nb.internal.topics.automatic.creation.enable = false\na.metadata.cluster.check.enable = false": "",
	} {
		files := []loader.File{{Name: "f", Bytes: []byte(runningFlow + line)}}
		u, err := CheckUpgrade(files, Options{Version: mm2.V(4, 3, 1)}, mm2.V(4, 4, 0))
		got := ""
		for _, f := range u.NewFindings {
			got += f.Cause
		}
		if err != nil || !strings.HasSuffix(got, want) || want == "" && got != "" {
			t.Errorf("%s: %q, %v", line, got, err)
		}
	}
}
