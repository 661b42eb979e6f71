package walk

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/resources"
)

// Other products speak Kafka's protocol with their own rules for new topics. Event Hubs lists one broker and takes a
// replication factor of 3, AutoMQ ignores the factor, and Redpanda refuses an even one.

const autoMQTopic = "__auto_balancer_metrics"

var generatedClusterID = lazy.MustCompile(`^[\w-]{22}$`) // KIP-78

// signOfOtherProduct says why a cluster is not taken for Apache Kafka, or returns "".
func signOfOtherProduct(c *flow.Cluster, isAnonymous bool) string {
	id, isKnown := c.ID.Value()
	hasOtherID := isKnown && !isAnonymous && !generatedClusterID.MatchString(id)
	hasApacheSettings := resources.Setting(c.Settings.OrZero(), keyOffsetsTopicFactor).Value != ""
	switch {
	case slices.ContainsFunc(c.Topics.OrZero(), hasLeaderWithoutReplicas):
		return "it lists no replicas"
	case c.LookupTopic(autoMQTopic).Known():
		return "it has AutoMQ's topic " + autoMQTopic
	case hasOtherID && !hasApacheSettings: // with KRaft, an operator can choose the id
		return fmt.Sprintf("its cluster id is %q", id)
	}
	return ""
}

func hasLeaderWithoutReplicas(t snapshot.Topic) bool {
	return t.Partial == nil && slices.ContainsFunc(t.Partitions, func(p snapshot.Partition) bool {
		return !isLeaderless(p) && p.Replicas == 0
	})
}

var productSignsCache flow.Cache[map[string]string]

func (t *test) signOfOtherProduct() string {
	return productSignsCache.PerFlow(t.flow, func(f *flow.Flow) map[string]string {
		isAnonymous := f.Model.Snap.Anonymous
		return map[string]string{f.Source: signOfOtherProduct(f.Src, isAnonymous), f.Target: signOfOtherProduct(f.Dst, isAnonymous)}
	})[t.Cluster.Alias]
}

func (t *test) isApacheKafka() bool { return t.signOfOtherProduct() == "" }

// refusesText is the verb for a topic that breaks a rule of Apache Kafka.
func (t *test) refusesText() string {
	if t.isApacheKafka() {
		return "refuses"
	}
	return "may refuse"
}

// onThisProduct takes the state by Apache Kafka's rules. On another product they neither prove nor rule out a cause.
func (t *test) onThisProduct(state State) State {
	switch {
	case t.isApacheKafka():
		return state
	case state != Unmet:
		return Untested
	}
	t.isOnlyLikely = true
	return t.suspect("%s. That is Apache Kafka's rule, and %s may be another product: %s", t.Detail, t.Cluster.Alias, t.signOfOtherProduct())
}
