package lint

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

const (
	addressesOfAB = "a.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\n"
	flowFromAToB  = "clusters = a, b\n" + addressesOfAB + "a->b.enabled = true\n"
	mirrorOfAToB  = `apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker2
metadata: {name: m}
spec:
  connectCluster: b
  clusters: [{alias: a, bootstrapServers: "a:9092"}, {alias: b, bootstrapServers: "b:9092"}]
  mirrors:
    - sourceCluster: a
      targetCluster: b
`
	syncingCheckpoints = "      checkpointConnector: {config: {sync.group.offsets.enabled: true}}\n"
	bothConnectors     = "      sourceConnector: {}\n" + syncingCheckpoints
)

// severitiesAndAdvice returns "severity: fix" for each finding with the slug.
func severitiesAndAdvice(slug finding.Slug, texts ...string) (said []string) {
	var files []loader.File
	for i, text := range texts {
		files = append(files, loader.File{Name: fmt.Sprint("file", i), Bytes: []byte(text)})
	}
	for _, f := range Run(files, Options{}) {
		if f.Slug == slug {
			said = append(said, f.Severity.String()+": "+f.Fixes[0].Text)
		}
	}
	return said
}

func TestAdviceUsesWhatTheFileSays(t *testing.T) {
	const twoWay = flowFromAToB + "b->a.enabled = true\n"
	const misspeltSync = "      sourceConnector: {config: {sync.group.offset.enabled: true}}\n"
	const checkpointsOnSource = "      sourceConnector: {config: {emit.checkpoints.enabled: true}}\n"
	for _, c := range []struct {
		text string
		slug finding.Slug
		want string
	}{
		{flowFromAToB + "producer.linger.ms = 5", slugs.WrongPrefix, "Use b.producer.linger.ms instead"},
		{flowFromAToB + "max.poll.records = 5", slugs.WrongPrefix, "Use a.consumer.max.poll.records instead"},
		{flowFromAToB + "source.consumer.max.poll.records = 5", slugs.WrongPrefix, "Use a.consumer.max.poll.records instead"},
		{flowFromAToB + "target.cluster.security.protocol = SSL", slugs.WrongPrefix, "Use b.security.protocol instead"},
		{twoWay + "producer.linger.ms = 5", slugs.WrongPrefix, "Use b.producer.linger.ms and a.producer.linger.ms instead"},
		{twoWay + "producer.override.linger.ms = 5", slugs.WrongPrefix, "Use a->b.producer.override.linger.ms or b->a.producer.override.linger.ms"},
		{flowFromAToB + "a->b.topics.regex = orders", slugs.NoEffectKey, "Use a->b.topics instead"},
		{"clusters = a\n" + addressesOfAB + "a->b.enabled = true", slugs.UnknownAliasInFlow, "Set clusters = a, b"},
		{"clusters = a, b\n" + addressesOfAB + "A->B.enabled = true", slugs.UnknownAliasInFlow, "If you meant a->b, use a->b.enabled."},
		{flowFromAToB + "a->b.groups = ''", slugs.FilterTooNarrow, "info: If consumers will fail over, list their groups in a->b.groups."},
		{flowFromAToB + "a->b.groups = ''", slugs.GroupOffsetSyncDisabled, "list their groups in a->b.groups and set"},
		{flowFromAToB + "groups =\nsync.group.offsets.enabled = true", slugs.FilterTooNarrow, "warning: If consumers will fail over, list"},
		{flowFromAToB + "topics = eu/orders", slugs.FilterTooNarrow, "Write the pattern without /."},
		{flowFromAToB + "topics = /orders.*/", slugs.FilterTooNarrow, "Set topics = orders.*"},
		{flowFromAToB, slugs.GroupOffsetSyncDisabled, finding.RecordsOnlyAdvice("a->b")},
		{mirrorOfAToB + misspeltSync + syncingCheckpoints, slugs.MisspeltKey, "info: Remove the line; the MirrorCheckpointConnector already has"},
		{mirrorOfAToB + misspeltSync + "      checkpointConnector: {}", slugs.MisspeltKey, "error: Move it to the MirrorCheckpointConnector, as"},
		{twoWay + "sync.group.offsets.enabled = true", slugs.TwoWayGroupSync, "run on a, set b->a.sync.group.offsets.enabled = false."},
		{flowFromAToB + "groups.blacklist =\ngroups.exclude = x", slugs.RemovedKey, "Remove the line; it has no effect."},
		{flowFromAToB + "b.bootstrap.servers = [MY_HOST]", slugs.BootstrapPortMissing, "Replace [MY_HOST] with the HOST:PORT"},
		{mirrorOfAToB + bothConnectors + "  config: {group.id: x}", slugs.StrimziUnknownField, "under the config of the target cluster"},
		{mirrorOfAToB + checkpointsOnSource, slugs.KeyOnWrongConnector, "These files have no such connector"},
		{mirrorOfAToB + checkpointsOnSource + syncingCheckpoints, slugs.KeyOnWrongConnector, "info: Remove the line"},
		{mirrorOfAToB + bothConnectors + "      target.enabled: true", slugs.StrimziUnknownField, "Remove the field."},
		{mirrorOfAToB + bothConnectors + "      refresh.groups.enabled: true", slugs.StrimziUnknownField, "under checkpointConnector.config."},
	} {
		said := severitiesAndAdvice(c.slug, c.text)
		if len(said) == 0 || slices.ContainsFunc(said, func(s string) bool { return !strings.Contains(s, c.want) }) {
			t.Errorf("%s\ngot %q, want %q", c.text, said, c.want)
		}
	}
}

func TestFlowThatReplicatesNothing(t *testing.T) {
	connector := func(kind string) string {
		return `{"name": "` + kind + `", "config": {"connector.class": "org.apache.kafka.connect.mirror.Mirror` + kind + `Connector", ` +
			`"source.cluster.alias": "a", "target.cluster.alias": "b", "source.cluster.bootstrap.servers": "a:9092", ` +
			`"target.cluster.bootstrap.servers": "b:9092"}}`
	}
	const heartbeatsBack = "    - {sourceCluster: b, targetCluster: a, heartbeatConnector: {}}\n"
	for name, c := range map[string]struct {
		files []string
		want  string
	}{
		"a mirror without connectors":            {[]string{mirrorOfAToB}, "error"},
		"a mirror with only checkpoints":         {[]string{mirrorOfAToB + syncingCheckpoints}, "warning"},
		"its source in another resource":         {[]string{mirrorOfAToB + syncingCheckpoints, mirrorOfAToB + "      sourceConnector: {}\n"}, ""},
		"heartbeats for the opposite flow":       {[]string{mirrorOfAToB + bothConnectors + heartbeatsBack}, ""},
		"one connector of several":               {[]string{connector("Checkpoint")}, ""},
		"every connector but the source":         {[]string{connector("Checkpoint"), connector("Heartbeat")}, "warning"},
		"the only flow is disabled":              {[]string{"clusters = a, b\n" + addressesOfAB + "a->b.enabled = false"}, "warning"},
		"a disabled flow beside an enabled flow": {[]string{flowFromAToB + "b->a.enabled = false"}, ""},
	} {
		said := severitiesAndAdvice(slugs.FlowNotEnabled, c.files...)
		if got, _, _ := strings.Cut(strings.Join(said, "\n"), ":"); got != c.want || len(said) > 1 {
			t.Errorf("%s: got %q, want %q", name, said, c.want)
		}
	}
	said := severitiesAndAdvice(slugs.GroupTopicFilteredOut, flowFromAToB+"topics.exclude = .*")
	if len(said) != 1 || !strings.HasPrefix(said[0], "warning: Remove the line") {
		t.Errorf("all topics excluded: %q", said)
	}
}

func TestSameServiceNameInOppositeSitesIsNoCollision(t *testing.T) {
	for address, want := range map[string]int{"kafka.prod.svc:9092": 0, "kafka.example.com:9092": len(workerIdentityKeys)} {
		there := strings.Replace(mirrorOfAToB+bothConnectors, "b:9092", address, 1)
		back := strings.NewReplacer("name: m", "name: back", "r: a", "r: b", "r: b", "r: a", "alias: a", "alias: b", "alias: b", "alias: a").Replace(there)
		if got := severitiesAndAdvice(slugs.WorkerGroupCollision, there, back); len(got) != want {
			t.Errorf("%s: got %q, want %d findings", address, got, want)
		}
	}
}

func TestMisspeltKeyBehindAFlowPrefixIsNotIdle(t *testing.T) {
	for key, want := range map[string]bool{"a->b.enabled": true, "a->b.topcs": false} {
		text := mirrorOfAToB + "      sourceConnector: {config: {" + key + ": x}}\n" + syncingCheckpoints
		found := Run([]loader.File{{Name: "mirror.yaml", Bytes: []byte(text)}}, Options{})
		i := slices.IndexFunc(found, func(f finding.Finding) bool { return strings.HasSuffix(f.Subject.Key, key) })
		if i < 0 || found[i].IsIdleKey != want {
			t.Errorf("%s: want idle to be %t, got %+v", key, want, found)
		}
	}
}
