package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// recordedDeployment returns a copy of a snapshot of three real clusters. The flows to analytics are for records only.
func recordedDeployment(t *testing.T, name string) *snapshot.Snapshot {
	s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/three-clusters/"+name+".tar.gz")
	s.Scope.Purposes = mm2.DeclaredPurposes{"prod->analytics": mm2.RecordsOnly, "dr->analytics": mm2.RecordsOnly}
	return s
}

func describeDeployment(s *snapshot.Snapshot) string {
	r, _ := Run(s, Options{})
	var lines []string
	for _, f := range r.Flows {
		lines = append(lines, fmt.Sprint(f.Name, " ", f.Verdict))
	}
	for _, g := range r.Groups {
		lines = append(lines, strings.TrimSpace(fmt.Sprintf("%s %v>%s %s %s", g.Group, g.RunsOn, g.Standby, g.Outcome, flows.CodeOf(g))))
	}
	slices.Sort(lines)
	return string(r.Summary.Verdict) + ": " + strings.Join(lines, "; ")
}

func TestEachGroupIsJudgedFromItsHomeInAnyOrderOfFlows(t *testing.T) {
	for name, want := range map[string]string{
		"fan-out":              "healthy: billing [prod]>dr goes-on; prod->analytics healthy; prod->dr healthy",
		"chain":                "broken: batch [old]>dr no-offset MM2D-206; batch [old]>new goes-on; new->dr broken; old->new healthy",
		"chain-after-move":     "broken: batch [new]>dr no-offset MM2D-206; new->dr broken; old->new healthy",
		"hub-one-region-moved": "healthy: billing [hub]> goes-on; billing [us]>hub goes-on; eu->hub healthy; us->hub healthy",
		"migration-before":     "healthy: batch [old]>dr goes-on; batch [old]>new goes-on; old->dr healthy; old->new healthy",
		"migration-after":      "broken: batch [new]> no-standby MM2D-322; old->dr broken; old->new healthy",
		"migration-prefixed":   "broken: batch [new]>dr no-offset MM2D-322; new->dr broken; old->dr healthy; old->new healthy",
	} {
		s := recordedDeployment(t, name)
		if got := describeDeployment(s); got != want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, want)
		}
		slices.Reverse(s.Flows)
		slices.Reverse(s.Clusters)
		if got := describeDeployment(s); got != want {
			t.Errorf("%s in reverse order:\n got %s\nwant %s", name, got, want)
		}
	}
}

func TestSelectedFlowDoesNotTickAGroupThatHasLeft(t *testing.T) {
	s := recordedDeployment(t, "migration-after").WithSelectedFlows([]string{"old->dr"})
	if got, want := describeDeployment(s), "broken: batch [new]> no-standby MM2D-322; old->dr broken"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// A consumer on dr got 499 duplicates of the first hop beside those of the second.
func TestDuplicatesOfAllHopsAddUp(t *testing.T) {
	r, _ := Run(recordedDeployment(t, "chain"), Options{})
	ofSecondHop := finding.CountBetween(0, 0)
	for _, row := range r.Partitions {
		if row.Flow == "new->dr" {
			ofSecondHop.Add(row.Resume.Duplicates)
		}
	}
	if g := r.Groups[0]; g.Standby != "dr" || g.Duplicates.Min != 499+ofSecondHop.Min {
		t.Errorf("%s duplicates on %s, and %s in the second hop", g.Duplicates, g.Standby, ofSecondHop)
	}
}

func offeredFailovers(s *snapshot.Snapshot) (offered []string) {
	r, _ := Run(s, Options{})
	for _, fix := range r.Findings[0].Fixes {
		for _, step := range fix.Steps {
			if _, rest, hasFlow := strings.Cut(step.Command, "--flow "); hasFlow && strings.Contains(rest, "--source-lost") {
				offered = append(offered, fmt.Sprint(strings.Fields(rest)[0], " ", fix.Parts.IsChoice))
			}
		}
	}
	return offered
}

func TestFailoverIsOfferedOnlyToStandbys(t *testing.T) {
	s := recordedDeployment(t, "fan-out-source-lost")
	if got := fmt.Sprint(offeredFailovers(s)); got != "[prod:dr false]" {
		t.Errorf("beside a flow for records: %s", got)
	}
	s.Scope.Purposes = nil
	if got := fmt.Sprint(offeredFailovers(s)); got != "[prod:analytics true prod:dr true]" {
		t.Errorf("with two standbys: %s", got)
	}
	s.Flows[1].Moves = &snapshot.RecordedMoves{OnTarget: []string{"billing"}, FailedOver: []string{"billing"}}
	if got := offeredFailovers(s); got != nil {
		t.Errorf("after the failover to one of them: %s", got)
	}
	if got := fmt.Sprint(offeredFailovers(recordedDeployment(t, "hub-other-region-lost"))); got != "[us:hub false]" {
		t.Errorf("with another region's consumers on the hub: %s", got)
	}
}

func TestLostClusterKeepsDedicatedModeFromStarting(t *testing.T) {
	s := recordedDeployment(t, "fan-out-after-failover")
	s.ListedClusters = []snapshot.ListedCluster{
		{Alias: "prod", Bootstrap: []string{"prod:9092"}, HasWorker: true, IsSilent: true},
		{Alias: "dr", HasWorker: true},
		{Alias: "analytics", HasWorker: true},
	}
	r, _ := Run(s, Options{})
	lead := r.Findings[0]
	if lead.Slug != slugs.LostClusterListed || lead.Subject.Cluster != "prod" || r.Summary.Errors != 1 {
		t.Fatalf("%d errors, the first is %+v", r.Summary.Errors, lead)
	}
	if got := lead.Fixes[0].Steps[0].Properties; len(got) != 1 || got[0].Name != "clusters" || got[0].Value != "dr, analytics" {
		t.Errorf("the fix sets %v", got)
	}
	s.ListedClusters[0].HasWorker = false
	if r, _ := Run(s, Options{}); r.Findings[0].Slug != slugs.MM2NotRunning {
		t.Errorf("without a worker on the lost cluster: %s", r.Findings[0].Slug)
	}
}

// A failover asks for the flow to be stopped before it is recorded.
func TestStoppedConnectorsOfALostSourceAreNoFault(t *testing.T) {
	s := recordedDeployment(t, "fan-out-source-lost")
	stopConnectorsOf(&s.Flows[1])
	r, _ := Run(s, Options{})
	stops := 0
	for _, fd := range r.Findings {
		if strings.Contains(fd.Cause, "STOPPED") {
			if stops++; fd.Severity != finding.Info || !strings.Contains(fd.Fixes[0].Text, "once prod is reachable") {
				t.Errorf("%s is %v: %s", fd.Code, fd.Severity, fd.Fixes[0].Text)
			}
		}
	}
	if stops == 0 || r.Summary.Errors != 1 {
		t.Errorf("%d stops and %d errors", stops, r.Summary.Errors)
	}
}

func TestExclusionAfterAMoveTakesNoGroupOutOfScope(t *testing.T) {
	s := recordedDeployment(t, "migration-prefixed")
	s.Scope.Homes = allGroupsOn("new")
	for i := range s.Flows {
		if f := &s.Flows[i]; f.Source == "old" {
			editConfigs(f, func(c *snapshot.ConnectorConfigs) { flows.SetConfig(&c.Checkpoint, mm2.KeyGroupsExclude, "batch") })
		}
	}
	r, _ := Run(s, Options{})
	for _, skipped := range r.SkippedGroups {
		if skipped.Filter == finding.GroupFilter {
			t.Errorf("%+v", skipped)
		}
	}
}

func TestFlowForRecordsDoesNotJudgeANamedGroupThatHasLeft(t *testing.T) {
	s := recordedDeployment(t, "fan-out")
	s.Scope.Groups, s.Scope.Homes = []string{"billing"}, allGroupsOn("analytics")
	for i := range s.Clusters {
		groups := s.Clusters[i].Groups.OrZero()
		for j := range groups {
			if groups[j].ID == "billing" {
				groups[j].Members, groups[j].State = snapshot.KnownFact([]snapshot.Member{}), snapshot.KnownFact[kafka.GroupState]("Empty")
			}
		}
	}
	const want = "broken: billing [analytics]> no-standby MM2D-322; prod->analytics healthy; prod->dr broken"
	if got := describeDeployment(s); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func allGroupsOn(alias string) snapshot.DeclaredHomes {
	return snapshot.DeclaredHomes{{Matches: func(string) bool { return true }, Clusters: []string{alias}}}
}

func TestAFlowThatExistsIsNotToBeStarted(t *testing.T) {
	s := recordedDeployment(t, "migration-prefixed")
	for i := range s.Clusters {
		groups := s.Clusters[i].Groups.OrZero()
		for j := range groups { // new->dr replicates only orders
			isReplicated := func(o snapshot.CommittedOffset) bool { return s.Clusters[i].Alias == "new" && o.Topic == "orders" }
			groups[j].Offsets = snapshot.KnownFact(slices.DeleteFunc(groups[j].Offsets.OrZero(), isReplicated))
		}
	}
	r, _ := Run(s, Options{})
	if text := fmt.Sprint(r.Findings); !strings.Contains(text, "see what to change in new->dr") {
		t.Error(text)
	}
}
