package bugs

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

func snapshotOfFile(t *testing.T, release, lines string) *snapshot.Snapshot {
	t.Helper()
	const base = "clusters = a, b\na.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\na->b.enabled = true\n"
	version, _ := mm2.ParseVersion(release)
	deployment, err := conf.ParseMM2Properties("mm2.properties", []byte(base+lines), version)
	if err != nil {
		t.Fatal(err)
	}
	configured, _ := deployment.Flow("a->b")
	flows := []snapshot.Flow{collect.FlowFromConfig(configured, "mm2.properties")}
	return &snapshot.Snapshot{MM2Version: release, CollectedSettings: collected.Record(), Flows: flows}
}

func TestSettingsInTheFileTriggerBugs(t *testing.T) {
	const providers = "config.providers = file\n"
	const reference = "a.ssl.key.password = ${file:/secrets:key}\n"
	for _, c := range []struct {
		bug, release, lines string
		isReported          bool
	}{
		{"KAFKA-15693", "3.6.0", "b.scheduled.rebalance.max.delay.ms = 0", true},
		{"KAFKA-15693", "3.6.1", "b.scheduled.rebalance.max.delay.ms = 0", false},
		{"KAFKA-15693", "3.6.0", "b.scheduled.rebalance.max.delay.ms = 1", false},
		{"KAFKA-15693", "3.6.0", "a.scheduled.rebalance.max.delay.ms = 0", false},
		{"KAFKA-17192", "3.8.0", providers + reference, true},
		{"KAFKA-17192", "3.8.1", providers + reference, false},
		{"KAFKA-17192", "3.8.0", providers, false},
		{"KAFKA-17192", "3.8.0", providers + reference + "b." + providers, false},
		{"KAFKA-15053", "3.5.0", "a.security.protocol = sasl_ssl", true},
		{"KAFKA-15053", "3.5.0", "b.security.protocol = ssl", true},
		{"KAFKA-15053", "3.5.0", "security.protocol = Ssl", true},
		{"KAFKA-15053", "3.5.1", "a.security.protocol = ssl", false},
		{"KAFKA-15053", "3.5.0", "a.security.protocol = SSL", false},
		{"KAFKA-15053", "3.5.0", "a.security.protocol = ${env:protocol}", false},
	} {
		f := flow.NewModel(snapshotOfFile(t, c.release, c.lines)).Flows[0]
		bug, _ := bugs.Lookup(c.bug)
		rule := ReportingRules[slices.IndexFunc(ReportingRules, func(r ReportingRule) bool { return r.ID == c.bug })]
		if got := findKnownBug(f, rule, bug) != nil; got != c.isReported {
			t.Errorf("%s on %s with %q: reported = %t", c.bug, c.release, c.lines, got)
		}
	}
}

func TestUncollectedSettingDoesNotRuleOutABug(t *testing.T) {
	s := snapshotOfFile(t, "3.6.0", "")
	for want, record := range map[tristate.Value]map[string]string{tristate.No: collected.Record(), tristate.Unknown: nil} {
		s.CollectedSettings = record
		f := flow.NewModel(s).Flows[0]
		if got := f.SettingEquals(flow.WorkerComponent, "scheduled.rebalance.max.delay.ms", "0"); got != want {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestSettingsOfBugsBringNoSecret(t *testing.T) {
	const password = "a.ssl.key.password = hunter2\n"
	s := snapshotOfFile(t, "3.8.0", "a.security.protocol = SSL \\\n"+password+"config.providers = vault \\\n"+password+
		"config.providers.vault.param.token = hunter2\nb.ssl.key.password = ${vault:key}\n"+password)
	if text, err := json.Marshal(s); err != nil || strings.Contains(string(text), "hunter2") {
		t.Errorf("the snapshot has the password (%v): %s", err, text)
	}
}

func TestBugWithoutSymptomsDoesNotClaimAny(t *testing.T) {
	f := flow.NewModel(snapshotOfFile(t, "3.6.0", "b.scheduled.rebalance.max.delay.ms = 0")).Flows[0]
	bug, _ := bugs.Lookup("KAFKA-15693")
	found := findKnownBug(f, ReportingRule{ID: bug.ID, triggeredBySettings: true}, bug).Finding()
	if found.Title != "The flow meets the conditions of a known MirrorMaker 2 bug" {
		t.Errorf("the title is %q", found.Title)
	}
}
