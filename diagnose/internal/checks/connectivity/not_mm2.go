package connectivity

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var notMM2 = check.Check{
	Code:        codes.NotMM2,
	Granularity: finding.PerSnapshot,
	SkipReason:  topicListUnknownReason,
}.OnSubject(findOtherReplicators)

// replicator is a replication product other than MirrorMaker 2, and the internal topic by which it can be recognised.
type replicator struct {
	topic, name string
	offsets     string // how it treats group offsets
}

var otherReplicators = []replicator{
	{
		topic:   "__consumer_timestamps",
		name:    "Confluent Replicator",
		offsets: "it translates offsets using timestamps that a consumer interceptor writes there",
	},
	{
		topic:   "_confluent-link-metadata",
		name:    "Confluent Cluster Linking",
		offsets: "its mirror topics keep the source's offsets, so no translation is needed",
	},
}

// findOtherReplicators reports topics of another replicator if no MirrorMaker 2 flow was found.
func findOtherReplicators(model *flow.Model, _ flow.CheckSubject) check.Problem {
	if !foundNoFlow(model) {
		return nil
	}
	var topics []replicatorTopic
	for i := range model.Snap.Clusters {
		c := model.Clusters[model.Snap.Clusters[i].Alias]
		for _, r := range otherReplicators {
			if c.Topic(r.topic) != nil {
				topics = append(topics, replicatorTopic{r, c})
			}
		}
	}
	if len(topics) == 0 {
		return nil
	}
	return otherReplicatorsFound{topics: topics, sameNamed: sameNamedTopics(model)}
}

func foundNoFlow(model *flow.Model) bool {
	return slices.ContainsFunc(model.Snap.UnresolvedFlows, func(f snapshot.UnresolvedFlow) bool {
		return f.Code == int(codes.FlowNotFound) && f.Slug == slugs.FlowNotFound
	})
}

func topicListUnknownReason(model *flow.Model, _ flow.CheckSubject) *snapshot.UnknownReason {
	if !foundNoFlow(model) {
		return nil
	}
	for i := range model.Snap.Clusters {
		if c := &model.Snap.Clusters[i]; c.Topics.Unknown() && c.ConnectionFailure == nil {
			return cmp.Or(c.Topics.Reason(), snapshot.NotAsked("not requested"))
		}
	}
	return nil
}

// sameNamedTopics returns the users' topics that exist on both clusters, sorted. Other replicators keep topic names.
func sameNamedTopics(model *flow.Model) (names []string) {
	if len(model.Snap.Clusters) != 2 {
		return nil
	}
	a, b := model.Clusters[model.Snap.Clusters[0].Alias], model.Clusters[model.Snap.Clusters[1].Alias]
	for _, t := range a.Topics.OrZero() {
		isInternal := t.Internal || strings.HasPrefix(t.Name, "_")
		if !isInternal && b.Topic(t.Name) != nil {
			names = append(names, t.Name)
		}
	}
	slices.Sort(names)
	return names
}

type replicatorTopic struct {
	replicator
	cluster *flow.Cluster
}

type otherReplicatorsFound struct {
	check.NoFixes
	topics    []replicatorTopic
	sameNamed []string
}

func (p otherReplicatorsFound) Finding() *finding.Finding {
	fd := &finding.Finding{
		Consequence: "If another replicator is in use, there are no MirrorMaker 2 offset syncs, checkpoints or " +
			"commits for mm2doctor to diagnose. MirrorMaker 1, Brooklin and uReplicator create no topics that " +
			"identify them, and do not translate offsets.",
	}
	var names, places []string
	var offsets string
	for _, t := range p.topics {
		fd.AddEvidence(t.topic, "on "+t.cluster.Alias)
		places = append(places, t.topic+" on "+t.cluster.Alias)
		if !slices.Contains(names, t.name) {
			names, offsets = append(names, t.name), t.offsets
		}
	}
	fd.Cause = fmt.Sprintf("no MirrorMaker 2 topics were found, but there are topics of %s (%s); %s",
		strings.Join(names, " and of "), strings.Join(places, ", "), offsets)
	if n := len(p.sameNamed); n > 0 {
		fd.AddEvidence("topics of the same name on both", n)
		fd.Cause += fmt.Sprintf("; %s on both clusters under the same name, such as %s",
			finding.CountWithNoun(n, "topic"), p.sameNamed[0])
	}
	fd.Confirm(repair.ListTopicsCommand(p.topics[0].cluster, places[0]))
	return fd
}
