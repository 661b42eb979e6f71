package lint

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// firstFixes returns each error and warning with its first fix, one per line.
func firstFixes(o Options, texts ...string) string {
	var files []loader.File
	for i, text := range texts {
		files = append(files, loader.File{Name: fmt.Sprint(i), Bytes: []byte(text)})
	}
	var lines []string
	for _, f := range Run(files, o) {
		if f.Severity > finding.Info {
			lines = append(lines, fmt.Sprintf("%d %s: %s", f.Subject.Line, f.Slug, f.Fixes[0].Text))
		}
	}
	return strings.Join(lines, "\n")
}

// A mistake is reported once, and its fix does not lead to another finding.
func TestOneMistakeGivesOneFix(t *testing.T) {
	const clusters = "clusters = a, b\na.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\n"
	const oneWay, sync = clusters + "a->b.enabled = true\n", "a->b.sync.group.offsets.enabled = true\n"
	const twoWay = oneWay + "b->a.enabled = true\n"
	const switchOn = "Set a->b.sync.group.offsets.enabled = true and restart MirrorMaker 2. This fix assumes that your consumer groups run on a. Leave group offset sync disabled for b->a." +
		" If no consumers will fail over, put this in .mm2doctor.yaml instead: `purpose: {a->b: records}`."
	const source = "connector.class = MirrorSource\nsource.cluster.alias = a\nsource.cluster.bootstrap.servers = a:9092\n" +
		"target.cluster.bootstrap.servers = b:9092\nkey.converter = ByteArrayConverter\nvalue.converter = ByteArrayConverter\n"
	const move = "Move it to the MirrorCheckpointConnector, as sync.group.offsets.enabled. " +
		"These files have no such connector; if you run none, remove the line."
	for text, want := range map[string]string{
		oneWay + "sync.group.offests.enabled = true":           "5 misspelt-key: Use sync.group.offsets.enabled instead of sync.group.offests.enabled.",
		twoWay + "sync.group.offests.enabled = true":           "6 misspelt-key: Remove the line. " + switchOn,
		clusters + "a->b.enable = true\n" + sync:               "4 misspelt-key: Use a->b.enabled instead of a->b.enable.",
		twoWay:                                                 "4 group-offset-sync-disabled: " + switchOn,
		twoWay + sync:                                          "",
		twoWay + sync + "offset-syncs.topic.location = target": "",
		twoWay + sync + "b->a.offset-syncs.topic.location = target": "7 offset-syncs-shared: Use the same " +
			"offset-syncs.topic.location in both directions, or make them replicate topics with different names.",
		oneWay + sync + "b->a.emit.heartbeats.enabled = true": "",
		oneWay + sync + "topic.blacklist = x":                 "6 misspelt-key: Use topics.exclude instead of topic.blacklist.",
		oneWay + sync + `topics = "t\\d"`:                     `6 quoted-value: Set topics = t\\d`,
		"\ufeff" + oneWay + sync:                              "1 clusters-missing: Save the file without the byte order mark.",
		source + "a->target.enabled = false":                  "7 wrong-prefix: Remove the line; it has no effect.",
		source + "backup.sync.group.offsets.enabled = true":   "7 wrong-prefix: " + move,
		source + "sync.group.offsets.enabled = true":          "7 key-on-wrong-connector: " + move,
		source + "offset-syncs.topic.replication.factor = 1":  "", // that topic is on the source
		"apiVersion: v1\nkind: Secret\nstringData:\n  c: |" + strings.ReplaceAll("\n"+source+"task.max = 2", "\n", "\n    "): "11 misspelt-key: To see them, save the Secret's configuration as a file of its own, and check that.",
		"{" + strings.Repeat("\n  \"a\": \"MirrorSource\",", 30) + "\n\"b\": tru }":                                          "32 syntax-error: Put it in double quotes; if it is a placeholder, replace it with its value.",
	} {
		if got := firstFixes(Options{}, text); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
	if got := firstFixes(Options{Expect: Expectations{ActiveCluster: "b"}}, twoWay); !strings.Contains(got, "Set b->a.sync") || strings.Contains(got, "Set a->b") {
		t.Errorf("where b is active: %s", got)
	}
	otherSite := strings.NewReplacer("a:9092", "b:9092", "b:9092", "a:9092").Replace(oneWay + sync)
	if got := firstFixes(Options{}, oneWay+sync, otherSite); !strings.HasPrefix(got, "4 alias-loop:") {
		t.Errorf("each site calls the other one a: %s", got)
	}
}

func TestConnectorsAndTheirWorker(t *testing.T) {
	const shared = "source.cluster.alias = a\ntarget.cluster.alias = b\nsource.cluster.bootstrap.servers = a:9092\n" +
		"target.cluster.bootstrap.servers = b:9092\nkey.converter = ByteArrayConverter\nvalue.converter = ByteArrayConverter\n" +
		"header.converter = ByteArrayConverter\nsync.group.offsets.enabled = true\nconnector.class = "
	const worker = "\nbootstrap.servers = b:9092\ngroup.id = c\nconfig.storage.topic = c\noffset.storage.topic = o\nstatus.storage.topic = s\n"
	for line, want := range map[string]string{
		"heartbeat.interval.ms = 9999":      "",
		"heartbeat.interval.ms = 10000":     "1 malformed-value: Set heartbeat.interval.ms = 3333",
		`offset.flush.interval.ms = "5000"`: "1 quoted-value: Set offset.flush.interval.ms = 5000",
	} {
		if got := firstFixes(Options{}, shared+"MirrorSourceConnector", shared+"MirrorCheckpointConnector", line+worker); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestAdviceMakesNothingWorse(t *testing.T) {
	const identity = "replication.policy.class = " + mm2.IdentityPolicyClass + "\n"
	const unequal = "clusters = a, b\na.bootstrap.servers = x:1,y:1,z:1\nb.bootstrap.servers = b:1\na->b.enabled = true\n"
	const connector = "connector.class = MirrorSource\nsource.cluster.alias = a\ntarget.cluster.bootstrap.servers = b:1\n"
	const msk = `{"kafkaConnectVersion": "2.7.1", "connectorConfiguration": {"connector.class": "MirrorSource"}}`
	for _, c := range []slugCase{
		{name: "a loop", file: oneFlow + identity + "b->a.topics = .*",
			slug: "flow-not-enabled", want: "6:warning", text: "Set b->a.enabled = false"},
		{name: "no loop", file: oneFlow + "b->a.topics = .*",
			slug: "flow-not-enabled", want: "5:warning", text: "Set b->a.enabled = true"},
		{name: "a cycle of three", file: runningFlow + identity + "b->c.enabled = true\nc->a.topics = .*",
			slug: "flow-not-enabled", want: "9:warning", text: "Set c->a.enabled = false"},
		{name: "two fixes that loop together", file: oneFlow + "b->a.topics = .*\nb." + identity,
			slug: "flow-not-enabled", want: "5:warning", text: "identity-loop, once the other fixes are made"},
		{name: "a factor of both workers", file: unequal + "b->a.enabled = true\noffset.storage.replication.factor = 1",
			slug: "replication-factor-low", want: "6:info", text: "= 3 and b.offset.storage.replication.factor = 1"},
		{name: "only heartbeats", file: oneFlow + "b->a.heartbeats.topic.replication.factor = 1", slug: "flow-not-enabled"},
		{name: "a spelling that loops", file: oneFlow + "b->a.enabled = true\n" + strings.Replace(identity, "class", "clas", 1),
			slug: "misspelt-key", want: "6:warning", text: "it would lead to MM2D-407"},
		{name: "the source's factor", file: oneFlow + "a.replication.factor = 1",
			slug: "wrong-prefix", want: "5:warning", text: "Remove a.replication.factor"},
		{name: "a shared factor", file: unequal + "b->a.enabled = true\nreplication.factor = 1",
			slug: "replication-factor-low", want: "6:warning", text: "Set b->a.replication.factor = 3"},
		{name: "the size of the source", file: unequal + "replication.factor = 1\noffset-syncs.topic.replication.factor = 3",
			slug: "replication-factor-low"},
		{name: "a key that is taken", file: oneFlow + "tasks.max = 2\ntask.max = 3",
			slug: "misspelt-key", want: "6:warning", text: "on line 5"},
		{name: "a missing word", file: connector + "source.bootstrap.servers = a:1",
			slug: "wrong-prefix", want: "4:error", text: "Use source.cluster.bootstrap.servers"},
		{name: "and its effect", file: connector + "source.bootstrap.servers = a:1", slug: "bootstrap-servers-missing"},
		{name: "a key that only works for one flow", file: oneFlow + "b->a.enabled = true\ntransforms.r.regex = x",
			slug: "wrong-prefix", want: "6:warning", text: "Use a->b.transforms.r.regex or b->a.transforms.r.regex instead"},
		{name: "an alias in capitals", file: strings.Replace(unequal, "b.boot", "B.boot", 1),
			slug: "unknown-alias-in-flow", want: "3:error", text: "Use b.bootstrap.servers"},
		{name: "a misspelt alias key", file: connector + "target.cluster.alais = b",
			slug: "misspelt-key", want: "4:warning", text: "Use target.cluster.alias"},
		{name: "a value beyond ASCII", file: oneFlow + `groups = "z\u00e4hlung"`,
			slug: "quoted-value", want: "5:warning", text: `= z\u00E4hlung`},
		{name: "the worker's version", file: msk, slug: "version-known-bugs", want: "1:info", text: "Unless its plugin"},
	} {
		c.run(t)
	}
}

func TestMissingAliasIsNotCopiedToTheOtherConnector(t *testing.T) {
	const shared = "source.cluster.bootstrap.servers = a:1\ntarget.cluster.bootstrap.servers = b:1\nconnector.class = "
	got := firstFixes(Options{}, shared+"MirrorSourceConnector", shared+"MirrorCheckpointConnector\nsource.cluster.alias = a")
	if !strings.Contains(got, "Set source.cluster.alias = a on the MirrorSourceConnector") {
		t.Error(got)
	}
}
