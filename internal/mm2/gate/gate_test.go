package gate

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

func TestJudge(t *testing.T) {
	source := Connector("a->b", "MirrorSourceConnector")
	set := func(key, value string) Effect { return Effect{Action: Set, Object: source, Field: key, Value: value} }
	do := func(action Action, o Object) Effect { return Effect{Action: action, Object: o} }
	left := mm2.PurposeOf(mm2.PurposeEvidence{AppearsLeft: true})
	declared := mm2.PurposeOf(mm2.PurposeEvidence{Declared: new(mm2.RecordsOnly)})
	passes, asksForProduction := Decision{}, Decision{OnlyIf: ProductionStillOn("a")}
	bytesForHeaders, threeReplicas := set(mm2.KeyHeaderConverter, mm2.ByteArrayConverterClass), set("replication.factor", "3")
	grant := Effect{Action: Grant, Object: Object{Kind: KindACL, Cluster: "b", Name: "*"}, Field: "TOPIC", Value: "READ"}
	belowCheckpoint := Effect{Action: Rewind, Object: Group("b", "g"), IsBelowCheckpoint: true}
	for name, tc := range map[string]struct {
		effect Effect
		facts  Facts
		want   Decision
	}{
		"deleting a replica":        {do(Delete, Topic("a", "a.orders")), Facts{IsDerivedTopic: true}, passes},
		"deleting an original":      {do(Delete, Topic("a", "orders")), Facts{}, Decision{Refusal: MayDeleteOriginal}},
		"deleting without a name":   {do(Delete, Topic("a", "")), Facts{IsDerivedTopic: true}, Decision{Refusal: MayDeleteOriginal}},
		"deleting a shared topic":   {do(Delete, Topic("a", "syncs")), Facts{IsDerivedTopic: true, AlsoUsedBy: "c->b"}, Decision{Refusal: UsedByLiveFlow}},
		"starting a standby":        {do(Start, source), Facts{}, passes},
		"starting the old flow":     {do(Start, source), Facts{Purpose: left}, asksForProduction},
		"enabling the old flow":     {set("enabled", "true"), Facts{Purpose: left}, asksForProduction},
		"restarting it":             {do(Restart, source), Facts{Purpose: left}, asksForProduction},
		"restarting it as it runs":  {do(Restart, source), Facts{Purpose: left, IsRunning: true}, passes},
		"resuming a loop":           {do(Start, source), Facts{HoldsLoop: true}, Decision{Refusal: RestartsLoop}},
		"stopping it":               {do(Stop, source), Facts{Purpose: left}, passes},
		"stopping moved consumers":  {do(Stop, Group("b", "g")), Facts{Purpose: left}, asksForProduction},
		"rewinding them":            {do(Rewind, Group("b", "g")), Facts{Purpose: left}, asksForProduction},
		"stopping stragglers":       {do(Stop, Group("a", "g")), Facts{Purpose: left}, passes},
		"rewinding a standby":       {do(Rewind, Group("b", "g")), Facts{}, passes},
		"rewinding a possible home": {do(Rewind, Group("b", "g")), Facts{MayLiveThere: true}, Decision{OnlyIf: NotLivingOn("b", "g")}},
		"a rewind that is reverted": {belowCheckpoint, Facts{CommitsCheckpoints: tristate.Yes}, Decision{Refusal: RevertedBySync}},
		"a rewind without sync":     {belowCheckpoint, Facts{CommitsCheckpoints: tristate.No}, passes},
		"a rewind, sync unknown":    {belowCheckpoint, Facts{}, Decision{OnlyIf: Condition{Kind: NoGroupOffsetSync, Cluster: "b"}}},
		"offset sync for records":   {set(mm2.KeySyncGroupOffsetsEnabled, "TRUE"), Facts{Purpose: declared}, Decision{Refusal: AgainstRecordsOnly}},
		"no offset sync for them":   {set(mm2.KeySyncGroupOffsetsEnabled, "false"), Facts{Purpose: declared}, passes},
		"a missing connector":       {do(Restart, source), Facts{IsMissing: true}, Decision{Refusal: NoSuchConnector}},
		"enough brokers":            {threeReplicas, Facts{Size: ClusterSize{"b", 3, true}}, passes},
		"one broker":                {threeReplicas, Facts{Size: ClusterSize{"b", 1, true}}, Decision{Refusal: TooFewBrokers}},
		"one address":               {threeReplicas, Facts{Size: ClusterSize{"b", 1, false}}, Decision{OnlyIf: Condition{EnoughBrokers, "b", "", 3}}},
		"a lower factor":            {threeReplicas, Facts{Size: ClusterSize{"b", 1, false}, PresentValue: "5"}, passes},
		"no transform":              {bytesForHeaders, Facts{InsertsHeader: tristate.No}, passes},
		"InsertHeader":              {bytesForHeaders, Facts{InsertsHeader: tristate.Yes}, Decision{Refusal: RejectedHeader}},
		"an unknown transform":      {bytesForHeaders, Facts{}, Decision{OnlyIf: Condition{Kind: NoInsertedHeader}}},
		"a further ACL":             {grant, Facts{IsOpenToEveryone: tristate.No}, passes},
		"the first ACL":             {grant, Facts{IsOpenToEveryone: tristate.Yes}, Decision{Refusal: LocksOthersOut}},
		"a hidden setting":          {grant, Facts{}, Decision{OnlyIf: Condition{Kind: NoAccessWithoutACL, Cluster: "b"}}},
	} {
		tc.facts.Source, tc.facts.Target = "a", "b"
		got := Judge(tc.effect, tc.facts)
		if got != tc.want {
			t.Errorf("%s: got %#v, want %#v", name, got, tc.want)
		}
		text := got.Refusal.Explain(tc.effect, tc.facts)
		if hasAdvice := strings.Contains(text, ". "); got.Refusal != NotRefused && (!hasAdvice || strings.Contains(text, "%!")) {
			t.Errorf("%s: the refusal does not say what to do: %s", name, text)
		}
	}
}

func TestConditionsOfOneKindAreMerged(t *testing.T) {
	brokers := func(n int) Condition { return Condition{Kind: EnoughBrokers, Cluster: "b", Brokers: n} }
	got := Conditions{}.With(NotLivingOn("b", "g"), brokers(3), Condition{}, NotLivingOn("b", "h"), brokers(2), NotLivingOn("b", "g"))
	if want := (Conditions{NotLivingOn("b", ""), brokers(3)}); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
