package assemble

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/paste"
)

// cluster merges all pasted CLI output of one cluster. If two outputs disagree on a value, the later one wins.
type cluster struct {
	*snapshot.Cluster
	outputs              []*toolOutput
	groups               map[string]*group
	topics               map[string]*paste.Topic
	endFrom              map[kafka.TopicPartition]*toolOutput
	groupList, topicList listingCoverage
}

type group struct {
	paste.Group
	from        *toolOutput // the command that printed the offsets
	isTruncated bool        // the pasted offsets lack a partition that other CLI output shows
}

func newCluster(into *snapshot.Cluster, all []*toolOutput) *cluster {
	c := &cluster{
		Cluster: into,
		groups:  map[string]*group{},
		topics:  map[string]*paste.Topic{},
		endFrom: map[kafka.TopicPartition]*toolOutput{},
	}
	for _, o := range all {
		if o.cluster == c.Alias {
			c.add(o)
		}
	}
	c.addListings()
	return c
}

func (c *cluster) add(o *toolOutput) {
	c.outputs = append(c.outputs, o)
	c.CommandConfig = cmp.Or(c.CommandConfig, o.Option("command-config"), o.Option("consumer.config"))
	if len(c.Bootstrap) == 0 && strings.Contains(o.BootstrapServer(), ":") {
		c.Bootstrap = strings.Split(o.BootstrapServer(), ",")
	}
	for id, shown := range o.Groups {
		c.group(id).merge(shown, o)
	}
	for name, shown := range o.Topics {
		c.addTopic(name, shown, o)
	}
	if name := o.Option("topic"); o.InternalRecordCount() > 0 && name != "" {
		c.topic(name)
	}
	if o.Failure == "" {
		return
	}
	o.text.AddNote(o.Line, "the tool failed with "+o.Failure)
	if id := o.Option("group"); id != "" && o.Tool == paste.ToolConsumerGroups && c.group(id).Committed == nil {
		reason := notPastedReason(c.Alias, "the command at %s failed with %s", o.location(), o.Failure)
		if strings.Contains(o.Failure, "Coordinator") {
			reason.Code = snapshot.ReasonNoCoordinator
		}
		c.group(id).State, c.group(id).Offsets = snapshot.UnknownFact[kafka.GroupState](reason), snapshot.UnknownFact[[]snapshot.CommittedOffset](reason)
	}
}

func (c *cluster) group(id string) *group {
	if c.groups[id] == nil {
		g := &group{}
		g.ID, g.Offsets = id, snapshot.UnknownFact[[]snapshot.CommittedOffset](notPastedReason(c.Alias, "the pasted output does not show the group's offsets"))
		g.State = snapshot.UnknownFact[kafka.GroupState](notPastedReason(c.Alias, "the pasted output does not show the group's state"))
		c.groups[id] = g
	}
	return c.groups[id]
}

func (g *group) merge(shown *paste.Group, o *toolOutput) {
	g.State, g.Members, g.Type = latestKnown(g.State, shown.State), latestKnown(g.Members, shown.Members), latestKnown(g.Type, shown.Type)
	if shown.State.Unknown() && shown.Members.Known() && o.IncompleteReason == "" && g.State.Unknown() {
		g.State = snapshot.KnownFact(kafka.StateEmpty) // no CONSUMER-ID is listed; the "no active members" line (stderr) may be missing
	}
	switch {
	case shown.Committed == nil:
	case o.IncompleteReason == "" || g.Committed == nil:
		g.Committed, g.Uncommitted, g.Partial, g.from = maps.Clone(shown.Committed), shown.Uncommitted, o.incompleteReason(), o
	default:
		maps.Copy(g.Committed, shown.Committed)
	}
}

func latestKnown[T any](old, next snapshot.Fact[T]) snapshot.Fact[T] {
	if next.Unknown() {
		return old
	}
	return next
}

func (c *cluster) topic(name string) *paste.Topic {
	if c.topics[name] == nil {
		c.topics[name] = &paste.Topic{Config: map[string]string{}, Partitions: map[int32]*snapshot.Partition{}}
	}
	return c.topics[name]
}

func (c *cluster) addTopic(name string, shown *paste.Topic, o *toolOutput) {
	t := c.topic(name)
	t.Absent, t.ID, t.PartitionCount = shown.Absent, cmp.Or(shown.ID, t.ID), cmp.Or(shown.PartitionCount, t.PartitionCount)
	maps.Copy(t.Config, shown.Config)
	for id, next := range shown.Partitions {
		old := cmp.Or(t.Partitions[id], &snapshot.Partition{ID: id})
		from := c.endFrom[kafka.TopicPartition{Topic: name, Partition: id}]
		if from != nil && o.Tool == paste.ToolGetOffsets && !o.HasOption("time") && next.End.ValueOr(0) < old.End.ValueOr(0) {
			if next.End.ValueOr(0) < old.End.ValueOr(0)/2 { // warn only if the end offset halved; a small drop just means that this output is older
				o.text.AddMissingDataNote(o.Line, "not used: this log end offset of "+name+" is far below the one at "+from.location()+"; --time may be missing from the pasted command line")
			}
			continue
		}
		old.Start, old.End = latestKnown(old.Start, next.Start), latestKnown(old.End, next.End)
		if next.Replicas > 0 {
			old.Leader, old.Replicas, old.ISR = next.Leader, next.Replicas, next.ISR
		}
		if t.Partitions[id] = old; next.End.Known() {
			c.endFrom[kafka.TopicPartition{Topic: name, Partition: id}] = o
		}
	}
}

func (c *cluster) topicNames() []string {
	return lists.FlatMap(c.outputs, (*toolOutput).topicNames)
}

func (c *cluster) lacksTopic(name string) bool {
	t := c.topics[name]
	return t == nil && c.topicList.wouldContain(name) || t != nil && t.Absent
}

// partition returns the partition, or an empty one if no pasted CLI output shows it.
func (c *cluster) partition(tp kafka.TopicPartition) *snapshot.Partition {
	if t := c.topics[tp.Topic]; t != nil && t.Partitions[tp.Partition] != nil {
		return t.Partitions[tp.Partition]
	}
	return &snapshot.Partition{}
}

func (c *cluster) storeGroupsAndTopics() {
	groups, topics := []snapshot.Group{}, []snapshot.Topic{}
	for _, id := range slices.Sorted(maps.Keys(c.groups)) {
		groups = append(groups, c.groups[id].toSnapshot())
	}
	for _, name := range slices.Sorted(maps.Keys(c.topics)) {
		if c.topics[name].Absent {
			c.AbsentTopics = append(c.AbsentTopics, name)
		} else {
			topics = append(topics, c.snapshotTopic(name))
		}
	}
	c.Groups, c.GroupsComplete = listFacts(groups, c.groupList.complete, c.Alias, "group")
	c.Topics, c.TopicsComplete = listFacts(topics, c.topicList.complete, c.Alias, "topic")
}

// listFacts returns a cluster's list of groups or topics, and whether that list is complete, as snapshot facts. whole
// says that a complete listing was pasted.
func listFacts[T any](list []T, whole bool, alias, what string) (snapshot.Fact[[]T], snapshot.Fact[bool]) {
	if whole {
		return snapshot.KnownFact(list), snapshot.KnownFact(true)
	}
	if len(list) == 0 {
		reason := notPastedReason(alias, "the pasted output does not show the cluster's %ss", what)
		return snapshot.UnknownFact[[]T](reason), snapshot.UnknownFact[bool](reason)
	}
	return snapshot.KnownFact(list), snapshot.UnknownFact[bool](notPastedReason(alias, "the pasted output shows neither the %s nor a list "+
		"of %[1]ss followed by a shell prompt", what))
}

func (g *group) toSnapshot() snapshot.Group {
	out := g.Group.Group
	if g.Committed == nil {
		if strings.HasSuffix(g.ID, "-mm2") || g.ID == mm2.WorkerGroupID.StrimziDefault() { // default group IDs of MirrorMaker 2 workers
			out.ProtocolType = "connect"
		}
		return out
	}
	offsets := []snapshot.CommittedOffset{}
	for _, tp := range slices.SortedFunc(maps.Keys(g.Committed), kafka.TopicPartition.Compare) {
		offsets = append(offsets, snapshot.CommittedOffset{Topic: tp.Topic, Partition: tp.Partition, Offset: g.Committed[tp], LeaderEpoch: -1})
	}
	if out.Offsets, out.ProtocolType = snapshot.KnownFact(offsets), "consumer"; len(offsets) == 0 && g.Partial != nil {
		out.Offsets = snapshot.UnknownFact[[]snapshot.CommittedOffset](g.Partial)
	}
	return out
}

func (c *cluster) snapshotTopic(name string) snapshot.Topic {
	t := c.topics[name]
	out := snapshot.Topic{Name: name, ID: t.ID, Partitions: []snapshot.Partition{}}
	for _, id := range slices.Sorted(maps.Keys(t.Partitions)) {
		p := *t.Partitions[id]
		if p.End.IsZero() {
			p.End = snapshot.UnknownFact[int64](notPastedReason(c.Alias, "the pasted output does not show the partition's log end offset"))
		}
		out.Partitions = append(out.Partitions, p)
	}
	if t.PartitionCount == 0 || t.PartitionCount != len(t.Partitions) {
		out.Partial = notPastedReason(c.Alias, "the pasted output does not show all partitions of the topic")
	}
	var config []snapshot.ConfigEntry
	for _, key := range slices.Sorted(maps.Keys(t.Config)) {
		config = append(config, snapshot.ConfigEntry{Key: key, Value: t.Config[key]})
	}
	if out.Config = snapshot.KnownFact(config); t.Config["cleanup.policy"] == "" {
		out.Config = snapshot.UnknownFact[[]snapshot.ConfigEntry](notPastedReason(c.Alias, "the pasted output does not show the topic's configuration"))
	}
	return out
}
