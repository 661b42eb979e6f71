package suppress

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/settingsfile"
)

func TestSettingsApplyToMergedAndRenamedFindings(t *testing.T) {
	const sound = "clusters=a,b\na.bootstrap.servers=a:1\nb.bootstrap.servers=b:1\na->b.enabled=true\nsync.group.offsets.enabled=true\n"
	typo := strings.Replace(sound, "servers=b", "server=b", 1)
	ignore := func(rules string) string { return "ignore:\n  - reason: r\n    rules: [" + rules + "]\n" }
	for _, c := range []struct{ name, file, settings, want string }{
		{"no part", typo, ignore("MM2D-310"), "507:3:error"},
		{"the effect", typo, ignore("MM2D-511"), "507:3:warning"},
		{"the effect by key", typo, ignore("MM2D-511") + "    key: b.bootstrap.servers", "507:3:warning"},
		{"the effect's severity", typo, "severity:\n  MM2D-511: info", "507:3:warning"},
		{"the effect in a comment", "# mm2doctor:ignore MM2D-511 later\n" + typo, ignore("MM2D-310"), "507:4:warning"},
		{"the cause", typo, ignore("MM2D-507"), "511:1:error"},
		{"a switch", strings.Replace(sound, "offsets", "offests", 1), ignore("MM2D-507"), ""},
		{"the code of another mistake", strings.Replace(sound, "b.boot", "cluster.b.boot", 1), ignore("MM2D-510, MM2D-511"), "508:3:warning"},
	} {
		settings, err := settingsfile.Parse("s", []byte(c.settings))
		if err != nil {
			t.Fatal(err)
		}
		found := lint.Run([]loader.File{{Name: "f", Bytes: []byte(c.file)}}, lint.Options{})
		o := Options{Sources: []LintedFile{{Name: "f", Text: []byte(c.file)}}, Settings: settings, MinSeverity: finding.Warning}
		if got := summarize(Result{Findings: FilterFindings(found, o).Findings}); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
