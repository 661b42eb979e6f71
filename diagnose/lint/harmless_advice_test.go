package lint

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

const syncingFlow = oneFlow + "a->b.sync.group.offsets.enabled = true\n"

func TestDeliberateSettingsAreNoMistakes(t *testing.T) {
	const recordsOnly = oneFlow + "emit.checkpoints.enabled = false\nsync.group.offsets.enabled = false\n"
	const lost, byDefault = "default-exclude-lost", "replication-factor-default"
	for _, c := range []slugCase{
		{name: "sink groups", file: syncingFlow + "groups.exclude = console-consumer-.*", slug: lost, want: "6:info"},
		{name: "a listed sink group stays", file: syncingFlow + "groups.exclude = x\ngroups = connect-s, .*",
			slug: lost, want: "6:warning", text: "Set groups.exclude = console-consumer-.*, __.*, x"},
		{name: "only records", file: recordsOnly, slug: "checkpoints-disabled", want: "5:info"},
		{name: "only records, once", file: recordsOnly, slug: "group-offset-sync-disabled"},
		{name: "a default repeated", file: syncingFlow + "replication.factor = 2", slug: byDefault},
		{name: "a default lowered", file: syncingFlow + "checkpoints.topic.replication.factor = 2", slug: byDefault,
			want: "4:warning 4:warning"},
	} {
		c.run(t)
	}
}

func TestAdviceFitsTheFile(t *testing.T) {
	const (
		misplaced = "clusters = a, b\nkafka.a.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\n"
		rename    = "Use a.bootstrap.servers instead of kafka.a.bootstrap.servers."
		unknown   = "unknown-alias-in-flow"
		aiven     = "resource \"aiven_mirrormaker_replication_flow\" \"f\" {\n  source_cluster = %q\n" +
			"  target_cluster = %q\n  enable = true\n%s}\n"
		often = "  sync_group_offsets_enabled = true\n  sync_group_offsets_interval_seconds = 5\n"
	)
	for _, c := range []slugCase{
		{name: "a word before the alias", file: misplaced, slug: "wrong-prefix", want: "2:error", text: rename},
		{name: "its address is no second finding", file: misplaced, slug: "bootstrap-servers-missing"},
		{name: "another cluster", file: oneFlow + "old.a.bootstrap.servers = c:9092", slug: unknown,
			want: "5:warning", text: "add old.a to clusters"},
		{name: "a list that the flow has", file: oneFlow + "a->b.topics = orders\nb->c.topics = audit", slug: unknown,
			want: "6:warning", text: "Add c to clusters"},
		{name: "a list that would narrow the flow", file: oneFlow + "b->c.topics = audit", slug: unknown,
			want: "5:warning", text: "can change which topics are replicated. If you meant a->b"},
		{name: "one replica", file: oneFlow + "replication.factor = 3\ncheckpoints.topic.replication.factor = 1",
			slug: "replication-factor-low", want: "6:warning", text: "Existing topics keep their one replica"},
		{name: "a trailing space", file: oneFlow + "emit.heartbeats.enabled = true ", slug: "trailing-whitespace",
			want: "5:info", text: `Remove the whitespace after "true"`},
		{name: "the provider's interval", file: fmt.Sprintf(aiven, "a", "b", often), slug: "intervals-disagree"},
		{name: "the provider's argument", file: fmt.Sprintf(aiven, "a", "b", "") + fmt.Sprintf(aiven, "b", "a", ""),
			slug: "group-offset-sync-disabled", want: "4:warning",
			text: "Set sync_group_offsets_enabled = true in the resource of a->b."},
		{name: "both converters", file: "connector.class = MirrorSourceConnector\nsource.cluster.alias = a\n",
			slug: "converter-missing", want: "1:warning", text: "Set key.converter and value.converter to"},
	} {
		c.run(t)
	}
}

func TestExclusionThatPreventsLoopIsKept(t *testing.T) {
	const (
		slug    = "group-topic-filtered-out"
		warning = "removing it would start an endless replication loop"
		back    = "b->a.enabled = true\nb->a.topics = "
	)
	for _, listed := range []string{"orders", "ord.*"} {
		forth := syncingFlow + "a->b.topics = x, " + listed + "\na->b.topics.exclude = " + listed + "\n"
		kept := forth + identityLine
		for _, c := range []slugCase{
			{name: "failback", file: kept + back + "orders", slug: slug},
			{name: "no opposite flow", file: kept, slug: slug, want: "6:warning", text: warning},
			{name: "other topics come back", file: kept + back + "y", slug: slug, want: "6:warning", text: warning},
			{name: "prefixed names", file: forth + back + "orders", slug: slug, want: "6:warning",
				text: "Set a->b.topics.exclude to a list"},
		} {
			c.run(t)
		}
		otherFile := strings.Replace(oneFlow, "a->b.enabled = true\n", back+"orders\n", 1) + identityLine
		if got := firstFixes(Options{}, kept, otherFile); strings.Contains(got, slug) {
			t.Errorf("%s comes back through another file: %s", listed, got)
		}
	}
}

func TestSingleReplicaHasItsOwnConsequence(t *testing.T) {
	for key, want := range map[string]string{
		"replication.factor":                   "The replicated records on that broker are lost",
		"offset.storage.replication.factor":    "Without its stored source offsets",
		"checkpoints.topic.replication.factor": "Without offset syncs and checkpoints",
	} {
		text := strings.Replace(syncingFlow, "b:9092", "b:9092,c:9092,d:9092", 1) + key + " = 1\n"
		var got string
		for _, f := range Run([]loader.File{{Name: "f", Bytes: []byte(text)}}, Options{}) {
			if f.Slug == "replication-factor-low" {
				got += f.Consequence
			}
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%s: %q, want %q", key, got, want)
		}
	}
}
