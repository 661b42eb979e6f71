package connectivity

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// CompatibilityChecks detect brokers that are too old for an API, and replicators other than MirrorMaker 2.
var CompatibilityChecks = []check.Check{
	{Code: codes.APIUnsupported, Granularity: finding.PerCluster, RequiredFacts: finding.InitialConnection, OptionalFacts: finding.BrokerSettings | finding.AclRules, Run: findUnsupported},
	{Code: codes.NotMM2, Granularity: finding.PerSnapshot, SkipReason: topicsUnlisted, Run: findNotMM2},
}

func findUnsupported(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	gaps := failedReads(model, s.Cluster, "unsupported")
	if len(gaps) == 0 {
		return nil
	}
	var apis []string
	for _, unknown := range gaps {
		api, _, _ := strings.Cut(unknown.API, " ")
		apis = append(apis, api)
	}
	slices.Sort(apis)
	apis = slices.Compact(apis)
	release := s.Cluster.Version.ValueOr("version not identifiable from their APIs")
	return &finding.Finding{
		Observed:        finding.NamedValues{{Name: "brokers", Value: release}, {Name: "not answered", Value: strings.Join(apis, ", ")}, {Name: "facts not known", Value: len(gaps)}},
		Cause:           fmt.Sprintf("the brokers of %s (%s) are too old for %s, or have it disabled: %s", s.Cluster.Alias, release, flow.JoinTruncated(apis, 3), gaps[0].Why),
		Consequence:     "Checks that depend on it are listed as not checked; the rest of the diagnosis is unaffected.",
		ConfirmCommands: []finding.SuggestedCommand{{Cluster: s.Cluster.Alias, Command: "kafka-broker-api-versions.sh --bootstrap-server " + repair.BootstrapArgs(s.Cluster), LookFor: "the versions of " + flow.JoinTruncated(apis, 3)}},
	}
}

var otherReplicators = []struct{ topic, replicator, how string }{
	{"__consumer_timestamps", "Confluent Replicator", "it translates offsets using timestamps that a consumer interceptor writes there"},
	{"_confluent-link-metadata", "Confluent Cluster Linking", "its mirror topics keep the source's offsets, so no translation is needed"},
}

func topicsUnlisted(model *flow.Model, _ flow.CheckSubject) *snapshot.UnknownReason {
	if !noFlow(model) {
		return nil
	}
	for i := range model.Snap.Clusters {
		if c := &model.Snap.Clusters[i]; c.Topics.Unknown() && c.ConnectionFailure == nil {
			return cmp.Or(c.Topics.Reason(), &snapshot.UnknownReason{Code: "not-asked", Why: "not requested"})
		}
	}
	return nil
}

func noFlow(model *flow.Model) bool {
	return slices.ContainsFunc(model.Snap.UnresolvedFlows, func(p snapshot.UnresolvedFlow) bool {
		return p.Code == int(codes.FlowNotFound) && p.Slug == slugs.FlowNotFound
	})
}

// findNotMM2 reports topics of another replicator if no MirrorMaker 2 flow was found.
func findNotMM2(model *flow.Model, _ flow.CheckSubject) *finding.Finding {
	if !noFlow(model) {
		return nil
	}
	var names, where []string
	o := finding.NamedValues{}
	how := ""
	var at *flow.Cluster
	for i := range model.Snap.Clusters {
		c := model.Clusters[model.Snap.Clusters[i].Alias]
		for _, x := range otherReplicators {
			if c.Topic(x.topic) == nil {
				continue
			}
			o = append(o, snapshot.NameValue{Name: x.topic, Value: "on " + c.Alias})
			where = append(where, x.topic+" on "+c.Alias)
			at = cmp.Or(at, c)
			if !slices.Contains(names, x.replicator) {
				names, how = append(names, x.replicator), x.how
			}
		}
	}
	if len(names) == 0 {
		return nil
	}
	fd := &finding.Finding{Observed: o,
		Cause:           fmt.Sprintf("no MirrorMaker 2 topics were found, but there are topics of %s (%s); %s", strings.Join(names, " and of "), strings.Join(where, ", "), how),
		Consequence:     "If that is the replicator in use, there are no MirrorMaker 2 offset syncs, checkpoints or commits for mm2doctor to diagnose. MirrorMaker 1, Brooklin and uReplicator create no topics that identify them, and do not translate offsets.",
		ConfirmCommands: []finding.SuggestedCommand{repair.ListTopicsCommand(at, where[0])},
	}
	if n, some := countSameNamedTopics(model); n > 0 {
		fd.Observed = append(fd.Observed, snapshot.NameValue{Name: "topics of the same name on both", Value: n})
		fd.Cause += fmt.Sprintf("; %s on both clusters under the same name, such as %s", finding.CountWithNoun(n, "topic"), some)
	}
	return fd
}

func countSameNamedTopics(model *flow.Model) (n int, some string) {
	if len(model.Snap.Clusters) != 2 {
		return 0, ""
	}
	a, b := model.Clusters[model.Snap.Clusters[0].Alias], model.Clusters[model.Snap.Clusters[1].Alias]
	var names []string
	for _, t := range a.Topics().ValueOr(nil) {
		if b.Topic(t.Name) != nil && !strings.HasPrefix(t.Name, "_") && !t.Internal {
			names = append(names, t.Name)
		}
	}
	if len(names) == 0 {
		return 0, ""
	}
	slices.Sort(names)
	return len(names), names[0]
}
