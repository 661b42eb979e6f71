package collect

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/resources"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// internalTopicsToCreate returns the internal topics that a flow creates on a cluster, unless they exist.
func internalTopicsToCreate(f *snapshot.Flow, alias string) (topics []resources.NewTopic) {
	for _, w := range f.Workers {
		for _, r := range steps.StorageTopics {
			if name := resources.OfWorker(w, r, ""); name != "" && w.Cluster == alias {
				topics = append(topics, resources.InternalTopic(r, name, w.Settings))
			}
		}
	}
	if f.SyncsCluster == alias {
		topics = append(topics, resources.InternalTopic(steps.SyncsTopic, f.SyncsTopic, f.EffectiveConfigs().Source))
	}
	if f.Target == alias {
		topics = append(topics, resources.InternalTopic(steps.CheckpointsTopic, f.CheckpointsTopic, f.EffectiveConfigs().Checkpoint))
	}
	return topics
}

// replicatedTopic is a source topic, with the name of its target topic and the settings of its connector.
type replicatedTopic struct {
	source    *snapshot.Topic
	target    string
	connector []snapshot.ConfigEntry
}

// topicsOfTasks returns the source topics that a task has, and those that were read and pass a connector's filter.
func (c *collector) topicsOfTasks(f *snapshot.Flow) (topics []replicatedTopic) {
	src, policy, connectors := c.byAlias[f.Source], f.ReplicationPolicy(mm2.Version{}), sourceConnectors(f)
	connectorOf := map[string][]snapshot.ConfigEntry{}
	for _, t := range f.AssignedPartitions.OrZero() {
		connectorOf[t.Topic] = connectors[0].Settings
	}
	for _, connector := range connectors {
		passes := topicMatcher(connector)
		for name := range src.needed {
			isCycle, _ := policy.IsCycle(name, f.Target)
			isInternal, _ := policy.IsInternal(name, mm2.Version{})
			if !isCycle && !isInternal && passes(name) {
				connectorOf[name] = connector.Settings
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(connectorOf)) {
		if target, isKnown := policy.FormatRemoteTopic(f.Source, name); isKnown && src.topics[name] != nil {
			topics = append(topics, replicatedTopic{src.topics[name], target, connectorOf[name]})
		}
	}
	return topics
}

// readHiddenTopics asks by name for the topics that are not listed, to tell a missing one from one that ACLs hide.
func (cl *cluster) readHiddenTopics(ctx context.Context, names []string) {
	names = slices.DeleteFunc(slices.Clone(names), func(n string) bool { return cl.topics[n] != nil || cl.absent[n] || cl.needed[n] })
	if len(names) == 0 {
		return
	}
	if md, err := cl.Client.Metadata(ctx, names); err == nil {
		names = slices.DeleteFunc(names, func(name string) bool {
			t, _ := md.Topic(name)
			return isNoSuchTopic(t.Err)
		})
	}
	cl.out.HiddenTopics = append(cl.out.HiddenTopics, names...)
}

// isNoSuchTopic reports whether an error of Metadata says that the topic does not exist, or cannot with that name.
func isNoSuchTopic(err error) bool {
	code := wire.ErrorCodeOf(err)
	return code == kafka.UnknownTopicOrPartition || code == kafka.InvalidTopic
}

func (cl *cluster) lacksTopic(name string) bool {
	return !cl.contactFailed && cl.topics[name] == nil && !slices.Contains(cl.out.HiddenTopics, name)
}

// readMissingTopics reads what decides whether the missing topics of a flow can be created.
func (c *collector) readMissingTopics(ctx context.Context, f *snapshot.Flow) {
	src, dst := c.byAlias[f.Source], c.byAlias[f.Target]
	missing := slices.DeleteFunc(c.topicsOfTasks(f), func(t replicatedTopic) bool { return !dst.lacksTopic(t.target) })
	src.readCopiedSettings(ctx, missing)
	if !c.Probe {
		return
	}
	for _, cl := range []*cluster{src, dst} {
		for _, t := range internalTopicsToCreate(f, cl.Alias) {
			cl.probe(ctx, t)
		}
	}
	for _, t := range missing {
		dst.probe(ctx, resources.TargetTopic(t.source, t.target, t.connector, mm2.LowestApacheReleaseOf(c.MM2Version)))
	}
}

// readCopiedSettings adds to source topics all the settings that MirrorMaker 2 may give their target topics.
func (cl *cluster) readCopiedSettings(ctx context.Context, topics []replicatedTopic) {
	byName := map[string]replicatedTopic{}
	for _, t := range topics {
		if t.source.Config.Known() {
			byName[t.source.Name] = t
		}
	}
	if len(byName) == 0 {
		return
	}
	for name, r := range cl.Client.DescribeTopicConfigs(ctx, slices.Collect(maps.Keys(byName))) {
		t := byName[name]
		if r.Err != nil {
			t.source.Config = snapshot.UnknownFact[[]snapshot.ConfigEntry](unknownReason(cl.Alias, "DescribeConfigs", name, r.Err))
			continue
		}
		t.source.Config = snapshot.KnownFact(slices.DeleteFunc(configEntriesWithSources(r.Entries), func(e snapshot.ConfigEntry) bool {
			return e.Default && !resources.MayCopy(t.connector, e) && !collected.Topic.Declares(e.Key)
		}))
	}
}

func configEntriesWithSources(read []wire.ConfigEntry) []snapshot.ConfigEntry {
	byKey := map[string]wire.ConfigEntry{}
	for _, e := range read {
		byKey[e.Name] = e
	}
	entries := configEntries(read)
	for i := range entries {
		e, from := &entries[i], byKey[entries[i].Key]
		e.FromDynamicBroker, e.FromStaticBroker, e.ReadOnly = from.FromDynamicBroker, from.FromStaticBroker, from.ReadOnly
	}
	return entries
}

// maxProbes limits the requests to a cluster's controller. Before a flow's first start, thousands of topics may be missing.
const maxProbes = 50

// probe asks whether the cluster would create a topic that it lacks.
func (cl *cluster) probe(ctx context.Context, t resources.NewTopic) {
	factor, err := strconv.ParseInt(t.Factor.Value, 10, 16)
	wasAsked := slices.ContainsFunc(cl.out.Probes, func(p snapshot.TopicProbe) bool { return p.Topic == t.Name })
	if err != nil || t.Partitions == 0 || wasAsked || !cl.lacksTopic(t.Name) || len(cl.out.Probes) == maxProbes {
		return
	}
	request := wire.NewTopic{Name: t.Name, Partitions: t.Partitions, ReplicationFactor: int16(factor), Settings: map[string]string{}}
	for _, e := range t.Settings.OrZero() {
		request.Settings[e.Key] = e.Value
	}
	answer := snapshot.TopicProbe{Topic: t.Name, Code: snapshot.ProbeAccepted}
	if err := cl.Client.ValidateNewTopic(ctx, request); err != nil {
		answer.Code = snapshot.ProbeUnanswered
		if refusal, ok := errors.AsType[*wire.RequestError](err); ok && refusal.Code != 0 {
			answer.Code, err = refusal.Code.Name(), refusal.Err
		}
		if err != nil {
			answer.Text = mm2.RedactMessage(err.Error())
		}
	}
	cl.out.Probes = append(cl.out.Probes, answer)
}
