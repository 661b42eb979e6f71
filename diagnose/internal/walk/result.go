package walk

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// State is what the facts say about a need.
type State string

const (
	Met      State = "met"
	Unmet    State = "unmet"
	Untested State = "untested"

	notNeeded State = "" // in this flow; such a result is dropped
)

// Result is one need of one resource, tested.
type Result struct {
	steps.Need
	Step        *steps.Step
	Cluster     *flow.Cluster
	Name        string // of the topic, group or transactional id
	isPrefix    bool   // the need is on every name that begins with Name
	SourceTopic string // set if the resource is a source or target topic
	IsOpposite  bool   // the need is that of the opposite direction's worker

	State State
	// Detail names the facts that make the need unmet, or that make an untested one suspect.
	Detail string
	// Settings are those that an unmet need is about, and Limit is the nearest number that would meet it, or 0.
	Settings []snapshot.ConfigEntry
	Limit    int64
	// isOnlyLikely is set if the need would be unmet on Apache Kafka, but the cluster may be another product.
	isOnlyLikely bool

	Principal     string // "" if unknown
	Denied        []access.Operation
	MayBeAllowed  bool // by a broker setting whose value the brokers withhold
	MayBeHarmless bool // no record or offset is known to wait for the step
}

// kindNames word the kinds of needs, as a need and as the cause that a met one rules out.
var kindNames = map[steps.Kind]string{
	steps.ACL:              "ACLs",
	steps.ReachableBrokers: "MirrorMaker 2's connections",
	steps.Replicas:         "the replication factor",
	steps.FreeName:         "the topic's name",
	steps.ValidSettings:    "the topic's settings",
	steps.PolicyConsent:    "a policy for new topics",
	steps.Compaction:       "cleanup.policy",
	steps.OnePartition:     "the number of partitions",
	steps.BrokersTopic:     "the brokers' internal topics",
	steps.Timeout:          "the brokers' limits on timeouts",
	steps.Partitions:       "the target's partitions",
	steps.Leaders:          "partition leaders",
	steps.InSyncReplicas:   "min.insync.replicas",
	steps.AcceptedRecords:  "the topic's limits on records",
	steps.Quota:            "quotas",
	steps.Transforms:       "transforms",
	steps.NoCycle:          "the rule against cycles",
}

// String names the need, or gives its Detail.
func (r Result) String() string {
	switch {
	case r.Detail != "":
		return r.Detail
	case r.Kind == steps.ACL:
		return r.operation().String() + " on " + r.Cluster.Alias
	case r.On.ACLType() == "CLUSTER":
		return kindNames[r.Kind] + " to " + r.Cluster.Alias
	}
	return fmt.Sprintf("%s (%s on %s)", kindNames[r.Kind], r.Name, r.Cluster.Alias)
}

func (r Result) operation() access.Operation {
	return access.Operation{Operation: r.Operation, Resource: r.On.ACLType(), Name: r.Name, IsPrefix: r.isPrefix}
}

// Results are tested needs, in the order of the table.
type Results []Result

// In returns the results in a state.
func (rs Results) In(state State) Results {
	return lists.Filter(rs, func(r Result) bool { return r.State == state })
}

// Summary returns sentences, each after ". ", on what is ruled out and what is not. A kind of need is ruled out only if
// it is met for every resource.
func (rs Results) Summary() (text string) {
	open := lists.Filter(rs, func(r Result) bool { return r.State != Met }).kinds()
	met := slices.DeleteFunc(rs.In(Met).kinds(), func(kind string) bool { return slices.Contains(open, kind) })
	if len(met) > 0 {
		text += ". Ruled out: " + strings.Join(met, ", ")
	}
	if untested := rs.In(Untested).kinds(); len(untested) > 0 {
		text += ". Not tested: " + strings.Join(untested, ", ")
	}
	return text
}

func (rs Results) kinds() (names []string) {
	for _, r := range rs {
		names = lists.AppendNew(names, kindNames[r.Kind])
	}
	return names
}

const maxSuspects = 3

// Suspects names the facts that speak against untested needs, or returns "".
func (rs Results) Suspects() string {
	var details []string
	hasLikely := map[steps.Kind]bool{}
	for _, r := range rs {
		if hasLikely[r.Kind] && r.isOnlyLikely {
			continue // one topic shows the rule
		}
		hasLikely[r.Kind] = hasLikely[r.Kind] || r.isOnlyLikely
		if r.State == Untested && r.Detail != "" && len(details) < maxSuspects && !slices.Contains(details, r.Detail) {
			details = append(details, r.Detail)
		}
	}
	return strings.Join(details, "; ")
}

// Unprobed returns a missing topic about which --probe would tell more.
func (rs Results) Unprobed() (Result, bool) {
	return lists.Find(rs.In(Untested), func(r Result) bool { return r.Kind == steps.PolicyConsent && len(r.Cluster.Probes) == 0 })
}
