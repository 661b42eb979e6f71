package engine

import (
	"reflect"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// handledOtherwise says, for each fact of a cluster that is not on the line "Not read", what a failed request leads to.
var handledOtherwise = map[string]string{
	"Cluster.ID":                      "the check for two aliases of one cluster is not checked",
	"Cluster.Brokers":                 "read together with Topics",
	"Cluster.Topics":                  "the stages are unknown",
	"Cluster.TopicsComplete":          "an unlisted topic is unknown, not absent",
	"Cluster.Groups":                  "the committed offsets are unknown",
	"Cluster.GroupsBeforeCheckpoints": "the committed offsets on the target are unknown",
	"Cluster.GroupsComplete":          "an unlisted group is unknown, not absent",
	"Cluster.Version":                 "inferred from ApiVersions, without which the connection fails",
	"Partition.Start":                 "an outcome that depends on it is unknown",
	"Partition.End":                   "the lag and the outcome are unknown",
	"Partition.FirstRecordTime":       "the checks that need the age of a topic are not checked",
	"Partition.LastRecordTime":        "never requested",
	"Partition.LeaderEpoch":           "the outcome of a commit with a leader epoch is unknown",
	"Partition.EpochEnds":             "the outcome of a commit with an earlier leader epoch is unknown",
	"Group.State":                     "the checks that require the group are not checked",
	"Group.Members":                   "read together with State",
	"Group.Type":                      "the check for conflicting group types is not checked",
	"Group.Offsets":                   "the outcome is unknown",
	"Group.SharePositions":            "only translate needs it, and refuses the group",
}

// TestEveryFailedReadIsAccountedFor goes by the types, so it includes a new fact that no stored snapshot has yet.
func TestEveryFailedReadIsAccountedFor(t *testing.T) {
	snap, facts := snapshotWithEveryClusterFact()
	whenAllIsKnown := notReadWithout(snap, nil)
	for name, refs := range facts {
		isShown := !slices.Equal(notReadWithout(snap, refs), whenAllIsKnown)
		isListed := handledOtherwise[name] != ""
		if !isShown && !isListed {
			t.Errorf("nothing shows a failed read of snapshot.%s: add it to unreadOptionalFacts in report/unread_facts.go, "+
				"or say in handledOtherwise what reports it", name)
		}
		if isShown && isListed {
			t.Errorf("snapshot.%s is shown as not read: remove it from handledOtherwise", name)
		}
	}
	for name := range handledOtherwise {
		if facts[name] == nil {
			t.Errorf("snapshot.%s is not a fact: remove it from handledOtherwise", name)
		}
	}
}

func notReadWithout(snap *snapshot.Snapshot, facts []factRef) []string {
	for _, fact := range facts {
		restore := fact.makeUnknown()
		defer restore()
	}
	r, _ := Run(snap, Options{})
	return r.Summary.NotRead
}

// factsByField has keys such as "Topic.Config".
type factsByField map[string][]factRef

func snapshotWithEveryClusterFact() (*snapshot.Snapshot, factsByField) {
	snap, facts := &snapshot.Snapshot{Clusters: []snapshot.Cluster{{Alias: "a"}}}, factsByField{}
	facts.fill(reflect.ValueOf(&snap.Clusters[0]).Elem(), "")
	return snap, facts
}

// fill gives each slice and pointer in v one element, makes each fact known, and records the facts.
func (facts factsByField) fill(v reflect.Value, name string) {
	switch {
	case isFact(v.Type()):
		facts[name] = append(facts[name], factRef{name, v})
		unexportedField(v, "state").Set(reflect.ValueOf(snapshot.Known))
		facts.fill(unexportedField(v, "v"), name)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		facts.fill(v.Index(0), name)
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		facts.fill(v.Elem(), name)
	case v.Kind() == reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() {
				facts.fill(value, v.Type().Name()+"."+field.Name)
			}
		}
	}
}

func unexportedField(v reflect.Value, name string) reflect.Value {
	field := v.FieldByName(name)
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
}
