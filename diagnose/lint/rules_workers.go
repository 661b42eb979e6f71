package lint

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

var (
	storageTopicKeys = []string{"offset.storage.topic", "config.storage.topic", "status.storage.topic"}
	// workerIdentityKeys identify a Connect cluster. Two Connect clusters on one Kafka cluster need different values.
	workerIdentityKeys = append([]string{"group.id"}, storageTopicKeys...)
)

const workerCollisionConsequence = "They act as members of one Connect cluster and overwrite each other's connectors."

const newOffsetsTopicAdvice = "Workers with a new offset.storage.topic replicate every record again. If they have run, first stop " +
	"them and copy the records of the old offsets topic, with their keys, into the new one."

// findWorkerOnSource reports a Connect worker that is attached to the flow's source, or to the cluster of another flow. A worker
// writes its connectors' records to its own cluster.
func findWorkerOnSource(f *flow) (found problems) {
	for _, c := range f.connectors {
		// MSK Connect names the worker's cluster in each connector. Two equal Terraform references are the same cluster.
		field := c.WorkerBootstrap
		if field == nil || c.Component == conf.HeartbeatConnector || field.Value.ScalarText() == confdoc.TerraformExpression {
			continue
		}
		if alias := f.wrongClusterOf(c.Component, field.Value.ScalarText()); alias != "" {
			found = append(found, workerOnSource{f, alias, location{c.File, field.Line, field.Column, field.Key}})
		}
	}
	if w := f.setup.worker; w != nil && !isUnresolved(w.value("bootstrap.servers")) {
		if alias := f.wrongClusterOf(conf.SourceConnector, w.value("bootstrap.servers")); alias != "" {
			found = append(found, workerOnSource{f, alias, w.locationOf("bootstrap.servers")})
		}
	}
	return found
}

// wrongClusterOf returns the alias of the cluster to which a connector's records go instead of the target, or "". An address that no
// flow has may be another name of the target.
func (f *flow) wrongClusterOf(component conf.Component, workerAddress string) string {
	_, isRedirected := f.ExplicitSetting(component, mm2.KeyProducerOverrideBootstrap)
	if isRedirected || shareAddress(workerAddress, f.setup.bootstrapOf(f.Target)) {
		return ""
	}
	if shareAddress(workerAddress, f.setup.bootstrapOf(f.Source)) {
		return f.Source
	}
	for _, other := range f.setup.flows {
		isKnownToDiffer := other.Target != f.Target && !isUnresolved(f.setup.bootstrapOf(f.Target))
		if isKnownToDiffer && len(f.setup.files.workerFiles) == 1 && shareAddress(workerAddress, f.setup.bootstrapOf(other.Target)) {
			return other.Target
		}
	}
	return ""
}

type workerOnSource struct {
	flow    *flow
	cluster string // the alias of the worker's
	at      location
}

func (p workerOnSource) describe() draft {
	f := p.flow
	role, fix := "the source", fmt.Sprintf("Run the connectors on a worker that is connected to %s.", f.Target)
	if p.cluster != f.Source {
		role = "which is not the target"
		fix += fmt.Sprintf(" Or set %s on each of them to the address of %s.", mm2.KeyProducerOverrideBootstrap, f.Target)
	}
	return draft{
		slug:     slugs.ConnectClusterNotTarget,
		severity: finding.Error,
		at:       p.at,
		flow:     f.Name(),
		cause: fmt.Sprintf("The worker is connected to %s, %s of %s, and a worker writes its connectors' records "+
			"to its own cluster.", p.cluster, role, f.Name()),
		consequence: "Data and checkpoints go to the wrong cluster.",
		fixes:       f.setup.textOnlyFix("%s", fix),
	}
}

// findWorkerFileCollisions reports a storage topic that is used twice: by one worker, or by two Connect clusters.
func findWorkerFileCollisions(s *setup) (found problems) {
	if !s.isOnConnect() {
		return nil
	}
	for i, w := range s.files.workerFiles {
		for j, key := range storageTopicKeys {
			topic := w.value(key)
			if topic == "" {
				continue
			}
			for _, otherKey := range storageTopicKeys[:j] {
				if topic == w.value(otherKey) {
					found = append(found, reusedStorageTopic{s, topic, w.locationOf(key), w.locationOf(otherKey)})
				}
			}
			for _, other := range s.files.workerFiles[:i] {
				if topic == other.value(key) && areSeparateConnectClusters(w, other) {
					found = append(found, sharedStorageTopic{s, topic, w.locationOf(key), other.locationOf(key)})
				}
			}
		}
	}
	return found
}

// areSeparateConnectClusters reports whether two workers belong to different Connect clusters on one Kafka cluster.
func areSeparateConnectClusters(a, b workerFile) bool {
	return shareAddress(a.value("bootstrap.servers"), b.value("bootstrap.servers")) && a.value("group.id") != b.value("group.id")
}

type reusedStorageTopic struct {
	setup     *setup
	topic     string
	at, other location
}

func (p reusedStorageTopic) describe() draft {
	return draft{
		slug:           slugs.WorkerGroupCollision,
		severity:       finding.Error,
		at:             p.at,
		otherLocations: []location{p.other},
		about:          p.other.key,
		cause: fmt.Sprintf(" and %s are the same topic, %s, so the worker treats its own records as invalid.",
			p.at.key, p.topic),
		consequence: "The worker does not start, or loses connectors and offsets.",
		fixes:       p.setup.textOnlyFix("Use a separate topic for each of the three."),
	}
}

type sharedStorageTopic reusedStorageTopic

func (p sharedStorageTopic) describe() draft {
	return draft{
		slug:           slugs.WorkerGroupCollision,
		severity:       finding.Error,
		at:             p.at,
		otherLocations: []location{p.other},
		cause:          fmt.Sprintf("Workers of two different groups on one cluster share %s = %s.", p.at.key, p.topic),
		consequence:    "They overwrite each other's connectors and offsets.",
		fixes:          p.setup.textOnlyFix("Give each Connect cluster its own topics. %s", newOffsetsTopicAdvice),
	}
}

// findResourceWorkerCollisions reports Strimzi resources whose workers share a group.id or storage topic on one cluster. Resources
// beside each other are taken to run in one Kubernetes cluster, where a service name is enough to identify a Kafka cluster.
func findResourceWorkerCollisions(all *fileSet) (found problems) {
	type use struct {
		workerName
		scope, server string
	}
	firstUser := map[use]setting{}
	for _, f := range all.graph().flows {
		s := f.setup
		if s.mode != mm2.ModeStrimzi || f != s.flows[0] { // all flows of a resource share its workers
			continue
		}
		servers := s.bootstrapOf(f.StrimziMirror.ConnectClusterAlias)
		cluster, scope := newAddress(servers, f.namespace()), f.scope()
		if cluster.text == "" || isUnresolved(servers) {
			continue
		}
		if cluster.isGlobal() {
			scope = ""
		}
		for _, key := range workerIdentityKeys {
			e, ok := f.SettingOrDefault(conf.Worker, key)
			if !ok || isUnresolved(e.Value) {
				continue
			}
			id, own := use{workerName{key, e.Value}, scope, cluster.firstServer()}, f.newSetting(conf.Worker, key, e)
			if other, isTaken := firstUser[id]; !isTaken {
				firstUser[id] = own
			} else if !isSameResource(other.flow.StrimziMirror, f.StrimziMirror) && !areInOppositeSites(other.flow, f, cluster) {
				found = append(found, resourceWorkerCollision{own: own, other: other})
			}
		}
	}
	return found
}

func isSameResource(a, b *conf.StrimziMirror) bool {
	return a.Name == b.Name && a.Namespace == b.Namespace
}

// areInOppositeSites reports whether two resources replicate in opposite directions, each into the Kafka cluster behind
// a service name of its own Kubernetes cluster. The same address then stands for two different clusters.
func areInOppositeSites(a, b *flow, cluster address) bool {
	areOpposite := a.Source == b.Target && a.Target == b.Source
	return !cluster.isGlobal() && areOpposite && a.StrimziMirror.ConnectClusterAlias != b.StrimziMirror.ConnectClusterAlias
}

type resourceWorkerCollision struct{ own, other setting }

func (p resourceWorkerCollision) describe() draft {
	locate := func(s setting) location {
		if s.IsDefault() {
			return s.flow.setup.nodeLocation(s.flow.setup.resource, s.key)
		}
		return s.location()
	}
	return draft{
		slug:           slugs.WorkerGroupCollision,
		severity:       finding.Error,
		at:             locate(p.own),
		otherLocations: []location{locate(p.other)},
		cause: fmt.Sprintf("The workers of %s and %s connect to the same cluster with the same %s, %s.",
			p.other.flow.StrimziMirror.Name, p.own.flow.StrimziMirror.Name, p.own.key, p.own.Value),
		consequence: workerCollisionConsequence,
		fixes:       textFix(mm2.ModeStrimzi, "Give each resource its own group.id and storage topics. "+newOffsetsTopicAdvice),
	}
}
