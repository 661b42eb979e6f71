package collect

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// ClusterPair is a source and a target cluster known only by address. An alias is empty if the user gave none.
type ClusterPair struct {
	InternalTopics               InternalTopics
	Source, Target               *wire.Client
	SourceAlias, TargetAlias     string
	SourceServers, TargetServers []string // as the user gave them
	// FindsConnectWorker also looks for the flow's connectors in the topics of the Kafka Connect clusters on both sides.
	FindsConnectWorker bool
	// KeepsSeveralFlows returns all flows that are seen to read the source. Otherwise several flows are a problem.
	KeepsSeveralFlows bool
	Now               time.Time
}

type DiscoveryResult struct {
	Flows          []snapshot.Flow
	Problems       []snapshot.UnresolvedFlow
	UnknownReasons []snapshot.UnknownReason // reasons why flows may have been missed
	// The given or discovered aliases; "source" and "target" if unknown. Of several flows, they are those of the first.
	SourceAlias, TargetAlias string
}

var (
	checkpointsName = lazy.MustCompile(`^(.+?)([^A-Za-z0-9]{0,3})checkpoints([^A-Za-z0-9]{0,3})internal$`)
	syncsName       = lazy.MustCompile(`^mm2-offset-syncs([^A-Za-z0-9]{0,3})(.+?)([^A-Za-z0-9]{0,3})internal$`)
	offsetsName     = lazy.MustCompile(`^mm2-offsets\.(.+)\.internal$`)
	configsName     = lazy.MustCompile(`^mm2-configs\.(.+)\.internal$`)
)

// topicIndex holds a cluster's topic names and the cluster aliases that appear in MirrorMaker 2's internal topic names.
type topicIndex struct {
	topics      map[string]bool
	checkpoints map[string]string // ALIAS.checkpoints.internal topics: alias → separator used in the name
	syncs       map[string]string // mm2-offset-syncs.ALIAS.internal topics: alias → separator used in the name
	configs     map[string]bool   // aliases of the mm2-configs.ALIAS.internal topics
	onConnect   []string          // source aliases of the connectors that write to the cluster
	metadata    wire.Metadata
}

func readTopicIndex(ctx context.Context, c *wire.Client) (topicIndex, error) {
	md, err := c.Metadata(ctx, nil)
	if err != nil {
		return topicIndex{}, err
	}
	names := lists.Map(md.Topics, func(t wire.Topic) string { return t.Name })
	index := newTopicIndex(names)
	index.metadata = *md
	return index, nil
}

func newTopicIndex(topics []string) topicIndex {
	i := topicIndex{topics: map[string]bool{}, checkpoints: map[string]string{}, syncs: map[string]string{}, configs: map[string]bool{}}
	for _, name := range topics {
		i.topics[name] = true
		if m := checkpointsName.FindStringSubmatch(name); m != nil && m[2] == m[3] {
			i.checkpoints[m[1]] = m[2]
		}
		if m := syncsName.FindStringSubmatch(name); m != nil && m[1] == m[3] {
			i.syncs[m[2]] = m[1]
		}
		if m := configsName.FindStringSubmatch(name); m != nil {
			i.configs[m[1]] = true
		}
	}
	return i
}

// DiscoverFlows infers the flows between two clusters. The source alias appears in the names of the target's checkpoints and worker topics.
// The offset-syncs topic is named after the cluster that does not hold it. Heartbeat records contain both aliases.
func DiscoverFlows(ctx context.Context, p ClusterPair) (DiscoveryResult, error) {
	out := DiscoveryResult{SourceAlias: p.SourceAlias, TargetAlias: p.TargetAlias}
	src, err := readTopicIndex(ctx, p.Source)
	if err != nil {
		return out, err
	}
	dst, err := readTopicIndex(ctx, p.Target)
	if err != nil {
		return out, err
	}
	beats := heartbeatAliases(ctx, p, dst)
	var nameless []string // source aliases of flows whose target alias is unknown
	candidates := candidateSourceAliases(src, dst, p.SourceAlias)
	// Without a checkpoint connector, no topic has the source's alias. Every command must find such a flow if the user names it,
	// as the commands in the fixes of a diagnosis do.
	p.FindsConnectWorker = p.FindsConnectWorker || len(candidates) == 0 && p.SourceAlias != "" && p.TargetAlias != ""
	search := newWorkerSearch(ctx, p, src, dst)
	if len(candidates) == 0 {
		candidates = search.sourceAliases()
	}
	flowFrom := func(a string) snapshot.Flow {
		props := readTopicNamingProperties(ctx, p, dst, a)
		b := cmp.Or(p.TargetAlias, targetAlias(src, dst, a, props, beats))
		return search.complete(ctx, discoveredFlow(withoutUnusedSyncsTopic(ctx, p, src, dst, a, b), dst, a, b, props))
	}
	for _, a := range candidates {
		if f := flowFrom(a); f.Target != "" {
			out.Flows = append(out.Flows, f)
		} else {
			nameless = append(nameless, a)
		}
	}
	if p.SourceAlias == "" {
		var unconfirmed []snapshot.Flow
		for _, a := range unconfirmedSourceAliases(src, dst, candidates) {
			unconfirmed = append(unconfirmed, flowFrom(a))
		}
		out.chooseFlows(unconfirmed, func(f snapshot.Flow) bool { return p.KeepsSeveralFlows && writesSyncsOnSource(ctx, p, src, f) })
	}
	out.resolveAliases()
	if topic := unstartedWorkerTopic(dst, p.SourceAlias); topic != "" && len(out.Flows)+len(out.Problems) == 0 {
		out.Problems = append(out.Problems, unstartedWorkerProblem(topic))
	} else if len(nameless) > 0 {
		out.Problems = append(out.Problems, unknownTargetAliasProblem(nameless, src))
	}
	if len(out.Flows) == 0 {
		out.UnknownReasons = append(hiddenTopicsWarning(ctx, p.Source, out.SourceAlias), hiddenTopicsWarning(ctx, p.Target, out.TargetAlias)...)
	}
	if len(out.Flows) == 0 && len(out.Problems) == 0 && len(out.UnknownReasons) == 0 {
		out.Problems = []snapshot.UnresolvedFlow{missingFlowProblem(src, dst, p)}
	}
	return out, nil
}

// DiscoverFlowOnTarget infers the flow from an unreachable source, and does not use p.Source. It finds none unless the
// target has the checkpoints topic of the given source alias or, without an alias, of exactly one source.
func DiscoverFlowOnTarget(ctx context.Context, p ClusterPair) (_ snapshot.Flow, isFound bool) {
	dst, err := readTopicIndex(ctx, p.Target)
	if err != nil { // the snapshot reports it
		return snapshot.Flow{}, false
	}
	sources := slices.Collect(maps.Keys(dst.checkpoints))
	if p.SourceAlias != "" {
		sources = slices.DeleteFunc(sources, func(alias string) bool { return alias != p.SourceAlias })
	}
	if len(sources) != 1 {
		return snapshot.Flow{}, false
	}

	a, b, props := sources[0], p.TargetAlias, readTopicNamingProperties(ctx, p, dst, sources[0])
	src := topicIndex{topics: dst.topics} // if no topic has the source's prefix, any of them may be a replica
	if b == "" {
		b = cmp.Or(targetAlias(src, dst, a, props, heartbeatAliases(ctx, p, dst)), "target")
	}
	p.Source = wire.NewLostClient(a)
	f := discoveredFlow(src, dst, a, b, props)
	if bug := task.Catch(func() { f = newWorkerSearch(ctx, p, src, dst).complete(ctx, f) }); bug != nil {
		f.RunningConfig = snapshot.UnknownFact[snapshot.ConnectorConfigs](reasonOfBug("the search for a Connect worker", bug))
	}
	return f, f.Source != f.Target
}

// unstartedWorkerTopic returns the first topic that a dedicated worker creates, if nothing on the target shows a connector of that
// worker. A cluster with offset syncs is more likely a source, where the opposite flow's worker leaves the same topic.
func unstartedWorkerTopic(dst topicIndex, givenAlias string) string {
	for _, topic := range slices.Sorted(maps.Keys(dst.topics)) {
		m := offsetsName.FindStringSubmatch(topic)
		if m == nil || givenAlias != "" && m[1] != givenAlias {
			continue
		}
		if _, hasCheckpoints := dst.checkpoints[m[1]]; !hasCheckpoints && !dst.hasRemoteTopics(m[1], mm2.DefaultSeparator) && !dst.hasSyncs() {
			return topic
		}
	}
	return ""
}

func unstartedWorkerProblem(topic string) snapshot.UnresolvedFlow {
	return snapshot.UnresolvedFlow{
		Code:     int(codes.FlowNotFound),
		Slug:     slugs.FlowNotFound,
		Cause:    "a worker has created " + topic + " on the target, and has exited or not finished its start",
		Fix:      "Run again in a minute. If nothing has changed, diagnose with MirrorMaker 2's configuration and log.",
		Observed: []snapshot.NameValue{{Name: snapshot.UnstartedWorker, Value: topic}},
	}
}

// unknownTargetAliasProblem builds the finding that asks the user for the target's alias, which could not be inferred.
func unknownTargetAliasProblem(sources []string, src topicIndex) snapshot.UnresolvedFlow {
	targets := slices.Sorted(maps.Keys(src.syncs))
	pr := snapshot.UnresolvedFlow{
		Code: int(codes.FlowNotFound),
		Slug: slugs.AliasUnknown,
		Cause: fmt.Sprintf("MirrorMaker 2 replicates to the target from "+
			"%s, but the target's alias is unknown: the flow has no heartbeats, and the source has offset syncs for %s", commaList(sources), cmp.Or(commaList(targets), "no target")),
		Fix: "Specify the target: --target ALIAS=HOST:PORT, with the alias that MirrorMaker 2 uses (target.cluster.alias)",
	}
	if len(targets) > 0 {
		pr.Fix = fmt.Sprintf("Specify the target: --target %s=HOST:PORT, or another of these aliases", targets[0])
	}
	return pr
}

// hiddenTopicsWarning warns that the topic list may be incomplete, if mm2doctor's principal lacks the Describe permission on the cluster.
func hiddenTopicsWarning(ctx context.Context, c *wire.Client, alias string) []snapshot.UnknownReason {
	ops, known, err := c.AuthorizedClusterOperations(ctx)
	if err != nil || known && ops.Has(wire.ACLOperationDescribe) || !known {
		return nil
	}
	return []snapshot.UnknownReason{{
		Code:    snapshot.ReasonDenied,
		Cluster: alias,
		API:     "DescribeCluster cluster",
		Why: "topics that this principal cannot " +
			"describe are silently omitted from the list, so MirrorMaker 2's topics may be either hidden or missing",
	}}
}

// resolveAliases sets SourceAlias and TargetAlias.
func (d *DiscoveryResult) resolveAliases() {
	if len(d.Flows) > 0 {
		d.SourceAlias, d.TargetAlias = d.Flows[0].Source, d.Flows[0].Target
	}
	d.SourceAlias, d.TargetAlias = cmp.Or(d.SourceAlias, "source"), cmp.Or(d.TargetAlias, "target")
}

// candidateSourceAliases returns the possible aliases of src, out of those in dst's internal topic names. Alias "a" is confirmed if src has "orders"
// and dst has "a.orders". If none is confirmed, the candidates are the aliases that prefix no remote topic on dst.
func candidateSourceAliases(src, dst topicIndex, given string) []string {
	all := map[string]bool{}
	for a := range dst.checkpoints {
		all[a] = true
	}
	for a := range dst.configs {
		all[a] = true
	}
	for _, a := range dst.onConnect {
		all[a] = true
	}
	if given != "" {
		if all[given] {
			return []string{given}
		}
		return nil
	}
	var copied, rest []string
	for _, a := range slices.Sorted(maps.Keys(all)) {
		sep := cmp.Or(dst.checkpoints[a], mm2.DefaultSeparator)
		n := 0
		for t := range src.topics {
			if dst.topics[a+sep+t] {
				n++
			}
		}
		if n > 0 {
			copied = append(copied, a)
		} else if !dst.hasRemoteTopics(a, sep) {
			rest = append(rest, a) // identity replication policy, or nothing replicated yet
		}
	}
	if len(copied) > 0 {
		return copied
	}
	// No remote topic confirmed an alias. Accept the candidates if an offset-syncs topic exists, or the only one has an mm2-configs topic.
	if src.hasSyncs() || dst.hasSyncsFor(rest) || len(rest) == 1 && dst.configs[rest[0]] {
		return rest
	}
	return nil
}

func (i topicIndex) hasSyncs() bool { return len(i.syncs) > 0 }

func (i topicIndex) hasSyncsFor(aliases []string) bool {
	return slices.ContainsFunc(aliases, func(a string) bool { _, ok := i.syncs[a]; return ok })
}

func (i topicIndex) hasRemoteTopics(alias, sep string) bool {
	for t := range i.topics {
		if rest, ok := strings.CutPrefix(t, alias+sep); ok && !strings.HasSuffix(rest, "checkpoints"+sep+"internal") && rest != mm2.HeartbeatsTopic {
			return true
		}
	}
	return false
}

// targetAlias infers the target alias from the stored connector configuration, a heartbeat, or the source's only offset-syncs topic.
func targetAlias(src, dst topicIndex, a string, props map[string]map[string]string, beats map[string]string) string {
	for _, class := range connectorClasses {
		if t := props[class]["target.cluster.alias"]; t != "" {
			return t
		}
	}
	if b := beats[a]; b != "" {
		return b
	}
	if len(src.syncs) == 1 {
		for b := range src.syncs {
			return b
		}
	}
	if _, ok := dst.syncs[a]; ok {
		return "target"
	}
	return ""
}

// discoveredFlow builds a flow from the stored connector configuration if there is one, and otherwise from the existing topic names.
func discoveredFlow(src, dst topicIndex, a, b string, props map[string]map[string]string) snapshot.Flow {
	chk := props["MirrorCheckpointConnector"]
	if chk == nil {
		chk = props["MirrorSourceConnector"]
	}
	s := TopicNamingSettings{
		Source:                   a,
		Target:                   b,
		InternalSeparatorEnabled: chk["replication.policy.internal.topic.separator.enabled"] != "false",
		OffsetSyncsLocation:      chk["offset-syncs.topic.location"],
		PolicyClass:              chk["replication.policy.class"],
	}
	s.Separator, s.SeparatorSet = chk["replication.policy.separator"]
	if chk == nil {
		if sep, ok := dst.checkpoints[a]; ok && sep != mm2.DefaultSeparator {
			s.Separator, s.SeparatorSet, s.InternalSeparatorEnabled = sep, true, true
		}
		_, onSource := src.syncs[b]
		if _, onTarget := dst.syncs[a]; onTarget && !onSource {
			s.OffsetSyncsLocation = string(mm2.OnTarget)
		}
		sep := cmp.Or(s.Separator, mm2.DefaultSeparator)
		if !dst.hasRemoteTopics(a, sep) && countSharedTopics(src, dst) > 0 {
			s.PolicyClass = mm2.IdentityPolicyClass
		}
	}
	f := NewFlow(s)
	f.Mode = mm2.ModeDiscovered
	if len(props) > 0 {
		f.Mode = mm2.ModeDedicated
	}
	return f
}

func countSharedTopics(src, dst topicIndex) int {
	n := 0
	for t := range src.topics {
		if dst.topics[t] && !strings.HasPrefix(t, "__") && !strings.HasPrefix(t, "mm2-") && t != mm2.HeartbeatsTopic {
			n++
		}
	}
	return n
}

// readTopicNamingProperties reads the connector configurations that a dedicated MirrorMaker 2 stored on the target. Because they may contain
// secrets, it returns only the keys that determine topic names.
func readTopicNamingProperties(ctx context.Context, p ClusterPair, dst topicIndex, a string) map[string]map[string]string {
	out := map[string]map[string]string{}
	topic := mm2.ConfigStorageTopic.DedicatedDefault(a)
	if !dst.topics[topic] {
		return out
	}
	configs, err := topiccache.FirstPartitionOf(ctx, p.Target, topic)
	if err != nil {
		return out
	}
	_, err = p.InternalTopics.Records.Read(ctx, configs, nil, func(r *kafka.Record) {
		class, ok := strings.CutPrefix(string(r.Key), "connector-")
		if !ok || r.Value == nil {
			return
		}
		var s storedConfig
		if json.Unmarshal(r.Value, &s) != nil {
			return
		}
		keep := map[string]string{}
		for k, v := range s.Properties {
			if namesTopics(k) {
				keep[k] = v
			}
		}
		out[class] = keep
	})
	if err != nil {
		return map[string]map[string]string{} // the failure is reported later, when the snapshot reads this topic again
	}
	return out
}

func namesTopics(key string) bool {
	return strings.HasPrefix(key, "replication.policy") || key == "target.cluster.alias" || key == "offset-syncs.topic.location"
}

// heartbeatAliases maps each source alias in the target's recent heartbeats to the target alias of its newest heartbeat.
func heartbeatAliases(ctx context.Context, p ClusterPair, dst topicIndex) map[string]string {
	out := map[string]string{}
	if !dst.topics[mm2.HeartbeatsTopic] {
		return out
	}
	// Ignore errors: there are other ways to find the aliases.
	if topic, err := topiccache.FirstPartitionOf(ctx, p.Target, mm2.HeartbeatsTopic); err == nil {
		_ = readRecentHeartbeats(ctx, p.InternalTopics.Records, topic, recentHeartbeats, func(h mm2.Heartbeat) { out[h.Source] = h.Target })
	}
	return out
}

func missingFlowProblem(src, dst topicIndex, p ClusterPair) snapshot.UnresolvedFlow {
	pr := snapshot.UnresolvedFlow{Code: int(codes.FlowNotFound), Slug: slugs.FlowNotFound, Source: p.SourceAlias, Target: p.TargetAlias,
		Cause: "no MirrorMaker 2 topic on the target indicates a flow from this source: " +
			"there is no checkpoints topic (ALIAS.checkpoints.internal) and no worker topic (mm2-configs.ALIAS.internal)",
		Fix: "Check that the two addresses are the source and target of the flow and that MirrorMaker 2 has been started; " +
			"if you have a configuration file, run: mm2doctor diagnose mm2.properties"}
	pr.Observed = []snapshot.NameValue{
		{Name: snapshot.CheckpointsOnTarget, Value: commaList(slices.Sorted(maps.Keys(dst.checkpoints)))},
		{Name: "offset-syncs topics on the source", Value: commaList(slices.Sorted(maps.Keys(src.syncs)))},
	}
	known := maps.Clone(dst.configs)
	for a := range dst.checkpoints {
		known[a] = true
	}
	if len(known) > 0 {
		pr.Cause = fmt.Sprintf("MirrorMaker 2 replicates to the target from %s, "+
			"but no topic on the specified source has a target topic under such an alias", commaList(slices.Sorted(maps.Keys(known))))
	}
	reverse := slices.DeleteFunc(candidateSourceAliases(dst, src, p.TargetAlias), func(a string) bool {
		_, really := src.checkpoints[a] // mm2-configs does not prove a reverse flow: MirrorMaker 2 creates it for both directions
		return !really
	})
	if len(reverse) > 0 {
		pr.Slug = slugs.SourceTargetExchanged
		pr.Cause = fmt.Sprintf("source and target are swapped: the specified source has what a flow from %s writes to its target "+
			"(%s), and the specified target does not", commaList(reverse), checkpointsTopicName(src, reverse[0]))
		pr.Fix = "Swap --source and --target."
	}
	if p.SourceAlias != "" && len(dst.checkpoints) > 0 && len(reverse) == 0 {
		pr.Slug = slugs.AliasUnknown
		pr.Cause = fmt.Sprintf("the target has no source with the alias %s; known aliases: %s", p.SourceAlias, strings.Join(slices.Sorted(maps.Keys(dst.checkpoints)), ", "))
		pr.Fix = "Use the alias that MirrorMaker 2 uses, or omit it: --source HOST:PORT"
	}
	return pr
}

func checkpointsTopicName(i topicIndex, a string) string {
	sep := cmp.Or(i.checkpoints[a], mm2.DefaultSeparator)
	return mm2.CheckpointsTopic(a, sep)
}

func commaList(ss []string) string { return strings.Join(ss, ", ") }
