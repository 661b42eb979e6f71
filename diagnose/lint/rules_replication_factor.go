package lint

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// createdTopic is a kind of topic that MirrorMaker 2 creates.
type createdTopic struct {
	creator conf.Component
	key     string // the setting for its replication factor
	role    topicRole
}

type topicRole int

const (
	otherTopic       topicRole = iota
	translationTopic           // offset translation needs it
	dataTopic
	sourceOffsetsTopic // without it, Connect replicates everything again
)

const (
	keyOffsetSyncsFactor = "offset-syncs.topic.replication.factor"
	keyHeartbeatsFactor  = "heartbeats.topic.replication.factor"
)

// defaultDataReplicas is the default of replication.factor. The factors of all internal topics default to 3.
const defaultDataReplicas = 2

var createdTopics = []createdTopic{
	{conf.SourceConnector, keyOffsetSyncsFactor, translationTopic},
	{conf.CheckpointConnector, "checkpoints.topic.replication.factor", translationTopic},
	{conf.HeartbeatConnector, keyHeartbeatsFactor, otherTopic},
	{conf.SourceConnector, "replication.factor", dataTopic},
	{conf.Worker, "offset.storage.replication.factor", sourceOffsetsTopic},
	{conf.Worker, "config.storage.replication.factor", otherTopic},
	{conf.Worker, "status.storage.replication.factor", otherTopic},
}

// replicationFactor is an effective replication factor, with what the files reveal about the size of the topic's cluster.
type replicationFactor struct {
	setting
	role             topicRole
	replicas         int64
	cluster          string // alias of the cluster that hosts the topic
	addresses        int64  // number of bootstrap addresses of that cluster; 0 if unknown
	highestOnCluster int64  // highest value among the keys <cluster>.*replication.factor in mm2.properties; 0 if none
	highestInFlow    int64  // highest factor set explicitly for the flow
	highestOnTarget  int64  // the same without the source's topic, whose factor says nothing about the target
}

// findSuspectReplicationFactors reports factors that look too high or too low. The files do not prove the number of
// brokers, so a factor counts as too high only if other factors or the bootstrap addresses suggest a smaller cluster.
func findSuspectReplicationFactors(f *flow) (found problems) {
	factors := f.replicationFactors()
	// Only a factor that is set for a topic on the target hints at the target's size. The offset-syncs topic is on the
	// source by default, so its factor may not count.
	hintsAtTarget := slices.ContainsFunc(factors, func(r replicationFactor) bool { return !r.IsDefault() && r.cluster == f.Target })
	hintsAtSmallCluster := f.lowersReplicationFactor()
	for _, r := range factors {
		isOnTarget := r.cluster == f.Target
		switch {
		case f.setup.isConfluentCloud(r.cluster):
			if r.replicas != confluentCloudReplicas && !r.mayBeSetLater() {
				found = append(found, refusedFactor{r})
			}
		case r.IsDefault():
			isHinted := hintsAtSmallCluster && (!isOnTarget || hintsAtTarget)
			if isHinted && r.exceedsExplicitFactors() && !r.mayBeSetLater() {
				found = append(found, highDefaultFactor{r, !isOnTarget && !f.hintsAtSizeOfSource()})
			}
		case r.hasNeedlessSingleReplica():
			found = append(found, lowFactor{r, r.isSingleReplicaMinor(found)})
		case r.exceedsBrokers():
			found = append(found, highFactor{r})
		case (r.role == translationTopic || r.isOfEmittedHeartbeats()) && r.replicas > 1 && isOnTarget && f.targetLooksLikeOneBroker():
			r.highestOnCluster = 1
			found = append(found, highFactor{r})
		}
	}
	if hintsAtTarget && factors[0].highestInFlow == 1 && f.setup.countAddresses(f.Target) == 1 && !f.setup.isConfluentCloud(f.Target) {
		found = append(found, findDefaultStorageFactors(f)...)
	}
	return found
}

// findDefaultStorageFactors reports the worker's storage topics whose factor is not set, for a target that seems to
// have one broker.
func findDefaultStorageFactors(f *flow) problems {
	isElsewhere := func(w conf.Warning) bool { return w.Kind == conf.ConnectClusterNotTarget }
	if !f.setup.isWorkerKnown() || !f.isComplete(conf.Worker) || slices.ContainsFunc(f.setup.Warnings, isElsewhere) {
		return nil
	}
	p := defaultStorageFactors{flow: f}
	for _, topic := range createdTopics {
		if _, isSet := f.ExplicitSetting(conf.Worker, topic.key); topic.creator == conf.Worker && !isSet {
			p.keys = append(p.keys, topic.key)
		}
	}
	if len(p.keys) == 0 {
		return nil
	}
	return problems{p}
}

// replicationFactors returns the known factors of the topics that the flow uses. It omits -1, the broker's default.
func (f *flow) replicationFactors() (factors []replicationFactor) {
	var highest, highestOnTarget int64
	for _, topic := range createdTopics {
		replicas, factor := f.intSetting(topic.creator, topic.key)
		if !f.HasComponent(topic.creator) || !factor.isValid || replicas < 1 {
			continue
		}
		if !factor.IsDefault() && !f.setup.isConfluentCloud(f.clusterOfFactor(topic.key)) {
			highest = max(highest, replicas)
			if f.clusterOfFactor(topic.key) == f.Target {
				highestOnTarget = max(highestOnTarget, replicas)
			}
		}
		if topic.creator == conf.CheckpointConnector && f.emitCheckpoints().isOff() {
			continue
		}
		cluster := f.clusterOfFactor(topic.key)
		factors = append(factors, replicationFactor{
			setting:          factor,
			role:             topic.role,
			replicas:         replicas,
			cluster:          cluster,
			addresses:        f.setup.countAddresses(cluster),
			highestOnCluster: f.setup.highestFactorOn(cluster),
		})
	}
	for i := range factors {
		factors[i].highestInFlow, factors[i].highestOnTarget = highest, highestOnTarget
	}
	return factors
}

// clusterOfFactor returns the alias of the cluster that hosts the topics with this replication factor setting.
func (f *flow) clusterOfFactor(key string) string {
	if key == keyOffsetSyncsFactor && !f.hasSyncsOnTarget() {
		return f.Source
	}
	return f.Target
}

// lowersReplicationFactor reports whether some factor is set below its own default. A factor that repeats its default,
// such as replication.factor = 2, says nothing about the number of brokers.
func (f *flow) lowersReplicationFactor() bool {
	return slices.ContainsFunc(createdTopics, func(topic createdTopic) bool {
		replicas, factor := f.intSetting(topic.creator, topic.key)
		usual := int64(mm2.RecommendedReplicationFactor)
		if topic.role == dataTopic {
			usual = defaultDataReplicas
		}
		return factor.isGiven() && replicas >= 1 && replicas < usual
	})
}

// hintsAtSizeOfSource reports whether the flow's low factors may describe the source too: a factor is set for that cluster, a flow
// writes to it, or both clusters seem to be parts of one installation.
func (f *flow) hintsAtSizeOfSource() bool {
	s := f.setup
	writesToSource := func(other *flow) bool {
		return other.Target == f.Source && other.runs() && other.lowersReplicationFactor()
	}
	return s.highestFactorOn(f.Source) > 0 || slices.ContainsFunc(s.flows, writesToSource) ||
		networkOf(s.bootstrapOf(f.Source)) == networkOf(s.bootstrapOf(f.Target))
}

// networkOf returns the domain of the first bootstrap server, or its IPv4 address without the last number. It is empty for a bare
// host name, as in a compose file.
func networkOf(servers string) string {
	host, _, _ := strings.Cut(strings.TrimSpace(servers), ":")
	if ip, err := netip.ParseAddr(host); err == nil {
		return host[:len(host)-len(strconv.Itoa(int(ip.As4()[3])))]
	}
	_, domain, _ := strings.Cut(host, ".")
	return domain
}

func (f *flow) targetLooksLikeOneBroker() bool {
	dataReplicas, _ := f.intSetting(conf.SourceConnector, "replication.factor")
	offsetReplicas, _ := f.intSetting(conf.Worker, "offset.storage.replication.factor")
	listsOnlyOneThere := f.setup.countAddresses(f.Target) == 1 && f.setup.countAddresses(f.Source) > 1
	return dataReplicas == 1 && offsetReplicas == 1 && listsOnlyOneThere
}

// hostPlaceholderList matches a list such as <broker1>,<broker2>, which tells the number of addresses.
var hostPlaceholderList = lazy.MustCompile(`^\s*<[^<>,]*>(?:\s*,\s*<[^<>,]*>)+\s*$`)

// countAddresses returns the number of different bootstrap addresses of a cluster, or 0 if it is unknown.
func (s *setup) countAddresses(alias string) int64 {
	list := s.bootstrapOf(alias)
	if isUnresolved(list) && !hostPlaceholderList.MatchString(list) {
		return 0
	}
	addresses := slices.DeleteFunc(mm2.SplitList(strings.ToLower(list)), func(a string) bool { return a == "" })
	return int64(len(sorted.ByFirstOccurrence(addresses)))
}

func (s *setup) highestFactorOn(alias string) (highest int64) {
	if s.props == nil {
		return 0
	}
	for _, e := range s.props.EntriesWithPrefix(alias + ".") {
		n, err := strconv.ParseInt(strings.TrimSpace(e.Value), 10, 16)
		if err == nil && strings.HasSuffix(e.Key, "replication.factor") {
			highest = max(highest, n)
		}
	}
	return highest
}

func (r replicationFactor) isOfEmittedHeartbeats() bool {
	return r.key == keyHeartbeatsFactor && !r.flow.setting(conf.HeartbeatConnector, "emit.heartbeats.enabled").isOff()
}

func (r replicationFactor) exceedsExplicitFactors() bool {
	matters := r.role == translationTopic || r.role == dataTopic || r.isOfEmittedHeartbeats()
	return matters && r.highestInFlow > 0 && r.replicas > max(r.highestInFlow, r.addresses)
}

// hasNeedlessSingleReplica reports whether the factor is 1 although the cluster seems to have several brokers. It is
// false for the heartbeats topic and for the worker's config and status topics.
func (r replicationFactor) hasNeedlessSingleReplica() bool {
	if r.replicas != 1 || r.role == otherTopic {
		return false
	}
	isSmallerThanTarget := r.addresses == 1 && r.flow.setup.countAddresses(r.flow.Target) > 1
	othersAreHigher := r.highestOnTarget > 1 && r.highestOnCluster != 1 && !isSmallerThanTarget
	return r.addresses > 1 || othersAreHigher
}

// isSingleReplicaMinor is true for the source offsets, whose loss costs only duplicates. It is also true for the
// records if another finding already doubts that their cluster has several brokers, because the answer decides both factors.
func (r replicationFactor) isSingleReplicaMinor(found problems) bool {
	asksForBrokers := func(p problem) bool {
		switch other := p.(type) {
		case highDefaultFactor:
			return other.cluster == r.cluster
		case highFactor:
			return other.cluster == r.cluster && r.addresses == 1
		}
		return false
	}
	return r.role == sourceOffsetsTopic || r.role == dataTopic && slices.ContainsFunc(found, asksForBrokers)
}

// exceedsBrokers reports whether the factor seems higher than the number of brokers, as judged by the bootstrap
// addresses.
func (r replicationFactor) exceedsBrokers() bool {
	if r.component == conf.Worker || r.addresses == 0 || r.replicas <= r.addresses {
		return false
	}
	// One or two bootstrap addresses may be a load balancer or only some of the brokers. The factor then counts as too
	// high only if the other factors on that cluster are lower.
	return r.addresses >= 3 || r.exceedsOthers()
}

// exceedsOthers reports whether the factor is higher than every factor that is set with its cluster's alias as the
// prefix.
func (r replicationFactor) exceedsOthers() bool {
	return r.highestOnCluster > 0 && r.highestOnCluster < r.replicas
}

func (r replicationFactor) describeAddressCount() string {
	if r.addresses == 1 {
		return fmt.Sprintf("the bootstrap server list of %s has 1 address", r.cluster)
	}
	return fmt.Sprintf("the bootstrap server list of %s has %d addresses", r.cluster, r.addresses)
}

// onlyIfFewerBrokers is the condition of all advice to lower a factor: a bootstrap list need not name every broker.
func onlyIfFewerBrokers(cluster string, replicas int64) string {
	return fmt.Sprintf(" Do this only if %s has fewer than %d brokers; the configuration does not show how many it has.", cluster, replicas)
}

// resizeFix changes the factor only for its own flow, if its line applies to several clusters, and their sizes differ.
func (r replicationFactor) resizeFix(replicas int64) []remedy {
	s, fix := r.flow.setup, r.changeFix(fmt.Sprint(replicas))
	isUnlike := func(c conf.Cluster) bool {
		return s.countAddresses(c.Alias) != r.addresses || s.isConfluentCloud(c.Alias) != s.isConfluentCloud(r.cluster)
	}
	sharesLine := func(f *flow) bool {
		createsTopic := f.runs() || (r.component == conf.Worker || r.key == keyHeartbeatsFactor) && f.HasHerder
		return createsTopic && f.clusterOfFactor(r.key) != r.cluster && f.setting(r.component, r.key).location() == r.location()
	}
	if own := fix[0].fallback; own != nil && slices.ContainsFunc(s.flows, sharesLine) && slices.ContainsFunc(s.Clusters, isUnlike) {
		return []remedy{*own}
	}
	return fix
}

// topicNotCreated is the consequence of too high a factor. MirrorMaker 2 creates its topics in a startup job, and keeps
// running if that job fails.
const topicNotCreated = "With fewer brokers than that, the topic cannot be created: one ERROR is logged, " +
	"and the topic is then either missing or auto-created with the broker's defaults."

type highDefaultFactor struct {
	replicationFactor
	isOfOtherCluster bool // the low factors describe the target, and this topic is on the source
}

func (p highDefaultFactor) describe() draft {
	s, replicas := p.flow.setup, max(p.highestInFlow, p.addresses)
	fixes := p.addFix(fmt.Sprint(replicas))
	isSourceSmall := s.countAddresses(p.flow.Source) <= replicas && !s.isConfluentCloud(p.flow.Source)
	if p.key == keyHeartbeatsFactor && s.mode == mm2.ModeDedicated && isSourceSmall {
		fixes = s.addLineFix(p.key, fmt.Sprint(replicas)) // the opposite direction emits heartbeats too, even if that flow is disabled
	}
	fixes[0].text = sentence(fixes[0].text) + onlyIfFewerBrokers(p.cluster, p.replicas)
	d := draft{
		slug:     slugs.ReplicationFactorDefault,
		severity: finding.Warning,
		at:       p.location(),
		flow:     p.flow.Name(),
		about:    p.key,
		cause: fmt.Sprintf(" is not set and defaults to %d, while every other replication factor is at most %d.",
			p.replicas, p.highestInFlow),
		consequence: topicNotCreated,
		fixes:       fixes,
	}
	if p.isOfOtherCluster {
		d.severity = finding.Info
		d.cause = fmt.Sprintf(" is not set and defaults to %d. The topic is on %s, and the lower factors in the configuration "+
			"show only the size of %s.", p.replicas, p.cluster, p.flow.Target)
		d.fixes = p.flow.setup.textOnlyFix("How many brokers does %s have? With %d or more, change nothing. With fewer, set %s to "+
			"their number.", p.cluster, p.replicas, p.writtenKey())
	}
	return d
}

type defaultStorageFactors struct {
	flow *flow
	keys []string
}

func (p defaultStorageFactors) describe() draft {
	f, keys := p.flow, strings.Join(p.keys, ", ")
	fix := remedy{mode: f.setup.mode, setup: f.setup}
	var written []string
	for _, key := range p.keys {
		c := f.newWorkerSetting(key, "1")
		if isSourceSmall := f.setup.countAddresses(f.Source) <= 1; isSourceSmall && f.setup.mode == mm2.ModeDedicated {
			c.key = key // the worker of the opposite direction needs it too, even if that flow is disabled
		}
		fix.changes, written = append(fix.changes, c), append(written, c.key)
	}
	place := "For the worker"
	if f.setup.mode == mm2.ModeStrimzi {
		place = "Under the config of the cluster " + f.Target
	}
	fix.text = fmt.Sprintf("%s, set each of these to 1: %s.", place, strings.Join(written, ", ")) +
		onlyIfFewerBrokers(f.Target, mm2.RecommendedReplicationFactor)
	return draft{
		slug:     slugs.ReplicationFactorDefault,
		severity: finding.Warning,
		at:       f.location().withKey(p.keys[0]),
		flow:     f.Name(),
		cause: fmt.Sprintf("The worker's storage topics default to 3 replicas (%s), while every other replication "+
			"factor is 1.", keys),
		consequence: "With fewer brokers than that, the topics cannot be created and the worker does not start.",
		fixes:       []remedy{fix},
	}
}

type lowFactor struct {
	replicationFactor
	isMinor bool
}

// consequenceOfLoss says what follows when the only replica of a topic is lost.
var consequenceOfLoss = map[topicRole]string{
	translationTopic: "Without offset syncs and checkpoints no offsets are translated, and the lost records cannot " +
		"be recovered.",
	dataTopic: "The replicated records on that broker are lost, and MirrorMaker 2 does not replicate them again.",
	sourceOffsetsTopic: "Without its stored source offsets, MirrorMaker 2 replicates every record again, which " +
		"creates duplicates on the target.",
}

func (p lowFactor) describe() draft {
	severity, hint := finding.Warning, p.describeAddressCount()
	if p.isMinor {
		severity = finding.Info
	}
	if p.addresses <= 1 {
		hint = fmt.Sprintf("other topics have a replication factor of %d", p.highestOnTarget)
	}
	return draft{
		slug:             slugs.ReplicationFactorLow,
		severity:         severity,
		harmsOnlyOffsets: p.role == translationTopic,
		at:               p.location(),
		flow:             p.flow.Name(),
		about:            p.key,
		cause:            fmt.Sprintf(" is 1, although %s. A topic with one replica is lost if its broker is lost.", hint),
		consequence:      consequenceOfLoss[p.role],
		fixes:            p.fixes(),
	}
}

// fixes never sets more replicas than the cluster has addresses. Another topic's factor does not count the brokers: it
// may be the mistake.
func (p lowFactor) fixes() []remedy {
	const existing = " Existing topics keep their one replica; add more with kafka-reassign-partitions.sh."
	if p.addresses <= 1 {
		return p.flow.setup.textOnlyFix("How many brokers does %s have? With one, keep this line, and lower the other factors "+
			"there to 1. With more, raise %s to their number, up to %d.%s", p.cluster, p.writtenKey(), p.highestOnTarget, existing)
	}
	fixes := p.resizeFix(min(p.addresses, max(mm2.RecommendedReplicationFactor, p.highestOnTarget)))
	fixes[0].text = sentence(fixes[0].text) + existing
	if fallback := fixes[0].fallback; fallback != nil {
		fallback.text += existing
	}
	return fixes
}

type highFactor struct{ replicationFactor }

func (p highFactor) describe() draft {
	severity, hint := finding.Warning, p.describeAddressCount()
	if p.exceedsOthers() {
		hint += fmt.Sprintf(", and the other topics there have a replication factor of %d", p.highestOnCluster)
		severity = warningIf(p.role != translationTopic)
	}
	fixes := p.resizeFix(p.addresses)
	for fix := range fixes[0].withFallbacks {
		fix.text = sentence(fix.text) + onlyIfFewerBrokers(p.cluster, p.replicas)
	}
	return draft{
		slug:        slugs.ReplicationFactorTooHigh,
		severity:    severity,
		at:          p.location(),
		flow:        p.flow.Name(),
		about:       p.key,
		cause:       fmt.Sprintf(" is %d, but the topic is on %s, and %s.", p.replicas, p.cluster, hint),
		consequence: topicNotCreated,
		fixes:       fixes,
	}
}
