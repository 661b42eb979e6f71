package checkcmd

import (
	"os"
	"strings"
	"testing"
)

func writeConfig(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestSubdirectoriesAreComparedOnlyIfNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, site := range []string{"east", "west"} {
		if err := os.Mkdir(site, 0o700); err != nil {
			t.Fatal(err)
		}
		writeConfig(t, site+"/mm2.properties", "clusters = a, b\na.bootstrap.servers = a.example.com:9092\n"+
			"b.bootstrap.servers = "+site+".example.com:9092\na->b.enabled = true\nsync.group.offsets.enabled = true\n")
	}
	for arguments, want := range map[string]bool{".": false, "east/ west": true, "east/mm2.properties ./west/mm2.properties": true} {
		if out := outputOf(strings.Fields(arguments)...); strings.Contains(out, "offset-syncs-shared") != want {
			t.Errorf("check %s: want a finding to be %t, got\n%s", arguments, want, out)
		}
	}
}

func TestSuppressedFlowIsLeftOutOfAJoinedFinding(t *testing.T) {
	t.Chdir(t.TempDir())
	text := "clusters = a, b, c, d, hub\nhub.bootstrap.servers = hub:9092\n# mm2doctor:ignore MM2D-301 it has no consumers\n"
	for _, region := range []string{"a", "b", "c", "d"} {
		text += region + "->hub.enabled = true\n" + region + ".bootstrap.servers = " + region + ":9092\n"
	}
	writeConfig(t, "mm2.properties", text)
	writeConfig(t, ".mm2doctor.yaml", "ignore:\n  - {rules: [MM2D-301], flow: b->hub, reason: it has no consumers}\n")
	out := strings.Join(strings.Fields(outputOf("mm2.properties")), " ")
	if !strings.Contains(out, "This applies to c->hub and d->hub.") || !strings.Contains(out, "ERRORS: 1 error") {
		t.Errorf("got %s", out)
	}
}

func TestSecondCopyForRecordsOnlyIsAWarningUntilItIsExcluded(t *testing.T) {
	t.Chdir(t.TempDir())
	text := "clusters = a, b, c\na->b.enabled = true\nb->c.enabled = true\na->c.enabled = true\n"
	for _, alias := range []string{"a", "b", "c"} {
		text += alias + ".bootstrap.servers = " + alias + ":9092\n"
	}
	writeConfig(t, ".mm2doctor.yaml", "purpose: records\n")
	writeConfig(t, "mm2.properties", text)
	out := strings.Join(strings.Fields(outputOf("mm2.properties")), " ")
	if !strings.Contains(out, "warning MM2D-409") || !strings.Contains(out, "Add a[.].* to topics.exclude of b->c") {
		t.Errorf("got %s", out)
	}
	writeConfig(t, "mm2.properties", text+"b->c.topics.exclude = mm2.*[.]internal, .*[.]replica, __.*, a[.].*\n")
	if out := outputOf("mm2.properties"); strings.Contains(out, "MM2D-409") {
		t.Errorf("after the fix: %s", out)
	}
}
