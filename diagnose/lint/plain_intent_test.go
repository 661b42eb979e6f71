package lint

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func sourceConnectorWith(fields string) string {
	return `{"name": "s", "config": {"connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector",
"source.cluster.alias": "a", "target.cluster.alias": "b",
"source.cluster.bootstrap.servers": "a:9092", "target.cluster.bootstrap.servers": "b:9092",
` + fields + "}}"
}

func asFiles(text string) []loader.File { return []loader.File{{Name: "f", Bytes: []byte(text)}} }

func TestAdviceFollowsWhatWasMeant(t *testing.T) {
	const noFlow = "clusters = a, b\n" + addressesOfAB
	const backupFirst = "clusters = backup, primary\nbackup.bootstrap.servers = b:1\nprimary.bootstrap.servers = p:1\n"
	const oldExclude = "      sourceConnector: {config: {topics.blacklist: x}}\n"
	for _, c := range []struct {
		text string
		slug finding.Slug
		want []string // a part of each finding's severity and advice
	}{
		{sourceConnectorWith(`"a.security.protocol": "SSL"`), slugs.WrongPrefix, []string{"Use source.cluster.security.protocol instead"}},
		{sourceConnectorWith(`"b.sasl.mechanism": "PLAIN"`), slugs.WrongPrefix, []string{"Use target.cluster.sasl.mechanism instead"}},
		{sourceConnectorWith(`"a.consumer.fetch.min.bytes": "5"`), slugs.WrongPrefix, []string{"Use source.consumer.fetch.min.bytes instead"}},
		{sourceConnectorWith(`"b.producer.linger.ms": "5"`), slugs.WrongPrefix, []string{"Use producer.override.linger.ms instead"}},
		{sourceConnectorWith(`"a.bootstrap.servers": "a:9092"`), slugs.WrongPrefix, []string{"info: Remove the line."}},
		{flowFromAToB + "topic.whitelist = x", slugs.MisspeltKey, []string{"Use topics instead"}},
		{flowFromAToB + "whitelist = x", slugs.MisspeltKey, []string{"Use topics instead"}},
		{flowFromAToB + "a->b.group.whitelist = x", slugs.MisspeltKey, []string{"Use a->b.groups instead"}},
		{noFlow + "b-a.enabled = true", slugs.WrongPrefix, []string{"Use b->a.enabled instead"}},
		{flowFromAToB + "a_to_b.topics = x", slugs.WrongPrefix, []string{"Use a->b.topics instead"}},
		{flowFromAToB + "a-b.colour = x", slugs.WrongPrefix, nil},
		{"east->west.topics = orders", slugs.ClustersMissing, []string{"Set clusters = east, west"}},
		{backupFirst, slugs.FlowNotEnabled, []string{"primary->backup.enabled = true and restart MirrorMaker 2. The file names no flow, so this"}},
		{noFlow + "X->Y.enabled = true\nY->X.enabled = false", slugs.UnknownAliasInFlow, []string{"a->b.enabled. The direction is a guess", "b->a.enabled."}},
		{mirrorOfAToB + oldExclude + syncingCheckpoints, slugs.RemovedKey, []string{"Use topicsExcludePattern of the mirror instead"}},
		{flowFromAToB + "topics =\na->b.topics = x", slugs.FilterTooNarrow, nil},
		{flowFromAToB + "topics =\na->b.topics = x\nb->a.enabled = true", slugs.FilterTooNarrow, []string{"warning: List the topics"}},
		{flowFromAToB + "groups.blacklist = y", slugs.RemovedKey, []string{"Set groups.exclude = console-consumer-.*, connect-.*, __.*, y"}},
	} {
		if said := severitiesAndAdvice(c.slug, c.text); !slices.EqualFunc(said, c.want, strings.Contains) {
			t.Errorf("%s\ngot %q, want %q", c.text, said, c.want)
		}
	}
}

func TestSwitchedOffSource(t *testing.T) {
	const stopped = "      sourceConnector: {state: stopped}\n      checkpointConnector: {state: stopped}\n"
	const flowBack = "    - {sourceCluster: b, targetCluster: a, sourceConnector: {}}\n"
	history := func(m snapshot.RecordedMoves) Options {
		return Options{Moves: map[string]*snapshot.RecordedMoves{"a->b": &m}}
	}
	for name, c := range map[string]struct {
		text string
		opts Options
		want []finding.Severity
	}{
		"disabled":              {sourceConnectorWith(`"enabled": "false"`), Options{}, []finding.Severity{finding.Warning}},
		"enabled":               {sourceConnectorWith(`"enabled": "true"`), Options{}, nil},
		"no replicas":           {mirrorOfAToB + bothConnectors + flowBack + "  replicas: 0\n", Options{}, []finding.Severity{finding.Info}},
		"stopped":               {mirrorOfAToB + stopped, Options{}, []finding.Severity{finding.Info}},
		"the flow back runs":    {mirrorOfAToB + stopped + flowBack, Options{}, nil},
		"the target is active":  {mirrorOfAToB + stopped, Options{Expect: Expectations{ActiveCluster: "b"}}, nil},
		"the groups have moved": {mirrorOfAToB + stopped, history(snapshot.RecordedMoves{OnTarget: []string{"g"}}), nil},
		"a return flow":         {mirrorOfAToB + stopped, history(snapshot.RecordedMoves{IsReturnFlow: true}), nil},
	} {
		var got []finding.Severity
		for _, f := range Run(asFiles(c.text), c.opts) {
			if f.Slug == slugs.FlowNotEnabled && f.Flow == "a->b" {
				got = append(got, f.Severity)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestReplicationFactorIsNoHarmlessTuning(t *testing.T) {
	for line, want := range map[string]bool{"replication.factr = 1": false, "checkpoint.topic.replication.factor = 5": false, "tasks.mx = 4": true} {
		found := Run(asFiles(flowFromAToB+line), Options{})
		i := slices.IndexFunc(found, func(f finding.Finding) bool { return f.Slug == slugs.MisspeltKey })
		if i < 0 || found[i].Fixes[0].Trial.IsHarmless != want {
			t.Errorf("%s: want harmless to be %t, got %+v", line, want, found)
		}
	}
}

func TestChangeOfAllConnectorsIsListedOnce(t *testing.T) {
	got := DiffEffectiveSettings(asFiles(flowFromAToB), asFiles(flowFromAToB+"tasks.max = 4"), Options{})
	if want := []string{"a->b: tasks.max = 4, was 1 by default"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestConditionOfResumingIsStatedOnce(t *testing.T) {
	const want = "state-mismatch: If production is still on a, resume the checkpoint connector."
	const halted = "      sourceConnector: {}\n      checkpointConnector: {state: stopped}\n"
	for _, failedOver := range [][]string{nil, {"billing"}} {
		opts := Options{Moves: map[string]*snapshot.RecordedMoves{"a->b": {FailedOver: failedOver}}}
		if got := firstFixes(opts, mirrorOfAToB+halted); !strings.Contains(got, want) {
			t.Errorf("failed over %q: %s", failedOver, got)
		}
	}
}
