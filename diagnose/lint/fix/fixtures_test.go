package fix

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

func guardFor(o lint.Options) Guard {
	return func(f File, edited []byte) bool {
		return lint.IsSafeEdit(loader.File{Name: f.Name, Bytes: f.Bytes}, edited, o)
	}
}

func lintWithEdits(texts []File) []finding.Finding { return lintWithOptions(texts, lint.Options{}) }

func lintWithOptions(texts []File, o lint.Options) []finding.Finding {
	files := make([]loader.File, len(texts))
	for i, t := range texts {
		files[i] = loader.File{Name: t.Name, Bytes: t.Bytes}
	}
	return AttachSafeEdits(texts, lint.Run(files, o), guardFor(o))
}

// lintBefore4 lints for a release that reads both the old and the new names of the exclude lists.
func lintBefore4(texts []File) []finding.Finding {
	var o lint.Options
	o.Version.Major, o.Version.Minor, o.Version.Patch = 3, 9, 1
	return lintWithOptions(texts, o)
}

// effectiveSettings returns all effective settings, keyed by "flow component key".
func effectiveSettings(b []byte, name string) map[string]string {
	out := map[string]string{}
	for _, f := range lint.EffectiveSettings([]loader.File{{Name: name, Bytes: b}}, lint.Options{}) {
		for _, r := range f.Components {
			for _, s := range r.Settings {
				out[f.Flow+" "+r.Component+" "+s.Key] = s.Value
			}
		}
	}
	return out
}

// keysOf returns the keys that a fix affects: the current key and its new name, if any.
func keysOf(f *finding.Finding) []string {
	all := []string{f.Subject.Key}
	if len(f.Fixes) > 0 && len(f.Fixes[0].Steps) > 0 {
		all = append(all, f.Fixes[0].Steps[0].NewKey)
	}
	return all
}

// checkFixes applies all fixes to a file, checks that nothing else changed, and returns the number of fixes.
func checkFixes(t *testing.T, name string, b []byte) int {
	t.Helper()
	r, err := ApplySafeFixes([]File{{name, b}}, lintWithEdits)
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	after := r.Files[0].Bytes
	for _, f := range r.Fixed {
		for _, x := range r.Remaining {
			if x.Slug == f.Slug && x.Subject.Key == f.Subject.Key && x.Subject.Line == f.Subject.Line {
				t.Errorf("%s: still there: %s %s", name, x.Slug, x.Cause)
			}
		}
	}
	if again, err := ApplySafeFixes(r.Files, lintWithEdits); err != nil || len(again.Fixed) > 0 {
		t.Errorf("%s: a second time: %v %v", name, again.Fixed, err)
	}
	if len(r.Fixed) == 0 {
		if string(after) != string(b) {
			t.Errorf("%s: changed without a repair", name)
		}
		return 0
	}
	if confdoc.DetectFormat(after) != confdoc.DetectFormat(b) {
		t.Errorf("%s: is another kind of file now", name)
	}
	was, is := effectiveSettings(b, name), effectiveSettings(after, name)
	for k := range is {
		if _, ok := was[k]; !ok {
			was[k] = "(not there)"
		}
	}
	for k, v := range was {
		if is[k] == v {
			continue
		}
		setting := k[strings.LastIndexByte(k, ' ')+1:]
		setting = strings.TrimPrefix(strings.TrimPrefix(setting, "source.cluster."), "target.cluster.") // the key as written after a cluster alias
		meant := slices.ContainsFunc(r.Fixed, func(f finding.Finding) bool {
			return slices.ContainsFunc(keysOf(&f), func(key string) bool {
				return key != "" && (strings.HasSuffix(key, setting) || strings.HasSuffix(key, "Pattern"))
			})
		})
		if !meant {
			t.Errorf("%s: %s was %q and is %q", name, k, v, is[k])
		}
	}
	// Comments and line endings are preserved.
	for line := range strings.SplitSeq(string(b), "\n") {
		if c := strings.TrimSpace(line); strings.HasPrefix(c, "#") && !strings.Contains(string(after), c) {
			t.Errorf("%s: the comment %q is gone", name, c)
		}
	}
	if !strings.Contains(string(b), "\n") || strings.Count(string(b), "\r\n") == strings.Count(string(b), "\n") {
		if strings.Count(string(after), "\r\n") != strings.Count(string(after), "\n") {
			t.Errorf("%s: line ends are mixed now", name)
		}
	}
	return len(r.Fixed)
}

// Each fixture is fixed as it is and with CRLF line endings.
func TestFixesOnAllLintFixtures(t *testing.T) {
	names, err := filepath.Glob("../../../fixtures/expected/lint/*/*.*")
	if err != nil || len(names) < 100 {
		t.Fatal(len(names), err)
	}
	made := map[string]int{}
	for _, name := range names {
		if filepath.Ext(name) == ".txt" || filepath.Ext(name) == ".go" {
			continue
		}
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		n := checkFixes(t, name, b)
		made[filepath.Base(filepath.Dir(name))] += n
		crlf := strings.ReplaceAll(strings.ReplaceAll(string(b), "\r\n", "\n"), "\n", "\r\n")
		if m := checkFixes(t, name+" crlf", []byte(crlf)); m < n {
			t.Errorf("%s: %d repairs with CRLF, %d without", name, m, n)
		}
	}
	// The other files would change which flows run, or which groups or ACLs are synced.
	want := map[string]int{
		"comment-after-value": 1, "trailing-whitespace": 1, "removed-key": 0, "wrong-prefix": 1, "quoted-value": 0,
	}
	for slug, n := range want {
		if made[slug] != n {
			t.Errorf("%d repairs of %s, want %d", made[slug], slug, n)
		}
	}
}

// Fixes in Strimzi resources and connector JSON change only the affected bytes.
func TestFixesInYAMLAndJSON(t *testing.T) {
	const resource = "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaMirrorMaker2\nmetadata:\n  name: m\nspec:\n  version: 3.9.1\n  replicas: 1\n  connectCluster: b\n  clusters:\n    - {alias: a, bootstrapServers: 'a:9092'}\n    - {alias: b, bootstrapServers: 'b:9092'}\n  mirrors:\n    - sourceCluster: a\n      targetCluster: b\n      %s\n      sourceConnector: {}\n      checkpointConnector:\n        config:\n          # what is synced\n          %s\n          groups: \".*\"\n"
	res := func(a, b string) string { return fmt.Sprintf(resource, a, b) }
	connector := func(line string) string {
		return "[\n  {\"name\": \"cp\", \"config\": {\n    \"connector.class\": \"org.apache.kafka.connect.mirror.MirrorCheckpointConnector\",\n    \"source.cluster.alias\": \"a\", \"target.cluster.alias\": \"b\",\n    \"source.cluster.bootstrap.servers\": \"a:9092\", \"target.cluster.bootstrap.servers\": \"b:9092\",\n    " + line + ",\n    \"groups\": \".*\" } }\n]\n"
	}
	for _, tc := range []struct{ name, text, want string }{
		{"a misspelt key", res("topicsPattern: x", "emit.checkpoint.interval.seconds: 60 # s"), res("topicsPattern: x", "emit.checkpoints.interval.seconds: 60 # s")},
		{"quoted", res("topicsPattern: x", "'emit_checkpoints_interval_seconds': 60"), res("topicsPattern: x", "'emit.checkpoints.interval.seconds': 60")},
		{"a misspelt switch that is on", res("topicsPattern: x", "sync.group.offset.enabled: true"), ""},
		{"a list of what is let through", res("topicsIncludePattern: x", "sync.group.offsets.enabled: true"), ""},
		{"a field", res("topicPattern: .*", "tasks.max: 1"), res("topicsPattern: .*", "tasks.max: 1")},
		{"a field that narrows the topics", res("topicPattern: x", "sync.group.offsets.enabled: true"), ""},
		{"an old field", res("groupsBlacklistPattern: x", "sync.group.offsets.enabled: true"), res("groupsExcludePattern: x", "sync.group.offsets.enabled: true")},
		{"the new one is there too", res("groupsBlacklistPattern: x\n      groupsExcludePattern: y", "sync.group.offsets.enabled: true"), ""},
		{"a quoted value", res("topicsPattern: x", "admin.timeout.ms: '\"9000\"'"),
			res("topicsPattern: x", "admin.timeout.ms: '9000'")},
		{"a quoted switch", res("topicsPattern: x", "sync.group.offsets.enabled: '\"true\"'"), ""},
		{"JSON, a misspelt key", connector(`"sync.group.offset.interval.seconds": "60"`), connector(`"sync.group.offsets.interval.seconds": "60"`)},
		{"JSON, a misspelt switch that is on", connector(`"sync.group.offset.enabled": "true"`), ""},
		{"JSON, both", connector(`"sync.group.offset.enabled": "true", "sync.group.offsets.enabled": "false"`), ""},
		{"JSON, a quoted value", connector(`"admin.timeout.ms": "'9000'"`), connector(`"admin.timeout.ms": "9000"`)},
		{"JSON, a quoted switch", connector(`"sync.group.offsets.enabled": "'true'"`), ""},
		{"JSON, capitals", connector(`"consumer.isolation.level": "READ_COMMITTED"`), ""},
		{"JSON, capitals in the location", connector(`"offset-syncs.topic.location": "TARGET"`), ""},
		{"two names are as near", connector(`"refresh.interval.seconds": "60"`), ""},
	} {
		want := tc.want
		if want == "" {
			want = tc.text
		}
		r, err := ApplySafeFixes([]File{{"f", []byte(tc.text)}}, lintWithEdits)
		if err != nil || string(r.Files[0].Bytes) != want {
			t.Errorf("%s: %v\n%s", tc.name, err, r.Files[0].Bytes)
			for _, f := range r.Remaining {
				t.Logf("%d:%d %s %s %+v", f.Subject.Line, f.Subject.Column, f.Slug, f.Cause, f.Fixes)
			}
		}
		checkFixes(t, "f", []byte(tc.text))
	}
}

// A key is not renamed, and quotes are not removed, if that would put a value into effect that Java rejects.
func TestFixNeverActivatesInvalidValue(t *testing.T) {
	const head = "clusters = a, b\na.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\na->b.enabled = true\nsync.group.offsets.enabled = true\n"
	for text, want := range map[string]string{
		"topics.blacklist = *.internal\ngroups.blacklist = x, console-consumer-.*, connect-.*, __.*\n": "topics.blacklist = *.internal\ngroups.exclude = x, console-consumer-.*, connect-.*, __.*\n",
		"topics.blacklist=\"*.internal\"\n": "topics.blacklist=\"*.internal\"\n",
	} {
		r, err := ApplySafeFixes([]File{{"f", []byte(head + text)}}, lintBefore4)
		if got := strings.TrimPrefix(string(r.Files[0].Bytes), head); err != nil || got != want {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
}

func FuzzSafe(f *testing.F) {
	names, _ := filepath.Glob("../../../fixtures/expected/lint/*/bad.*")
	for _, name := range names {
		if filepath.Ext(name) == ".txt" {
			continue
		}
		b, err := os.ReadFile(name)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if _, err := ApplySafeFixes([]File{{"f", b}}, lintWithEdits); err != nil {
			t.Error(err)
		}
	})
}
