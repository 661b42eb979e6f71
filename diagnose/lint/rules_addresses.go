package lint

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findMissingBootstrapServers reports a cluster without an address.
func findMissingBootstrapServers(s *setup) (found problems) {
	if s.isOnConnect() {
		for _, f := range s.flows {
			found = append(found, findMissingConnectorAddresses(f)...)
		}
		return found
	}
	for _, c := range s.Clusters {
		if strings.TrimSpace(c.Bootstrap.Value) != "" {
			continue
		}
		if s.mode == mm2.ModeDedicated {
			if isEmpty := !c.Bootstrap.IsDefault(); isEmpty || !s.isPartial() {
				found = append(found, aliasWithoutAddress{s, c})
			}
			continue
		}
		entry, at := s.findCluster(c.Alias)
		if !s.isPartial() && !hasWrongType(entry.AtPath("bootstrapServers"), confdoc.StringNode) { // a wrong type is reported separately
			found = append(found, clusterWithoutAddress{at, c.Alias})
		}
	}
	return found
}

func findMissingConnectorAddresses(f *flow) (found problems) {
	for _, component := range allConnectors {
		if !f.HasComponent(component) {
			continue
		}
		sides := []string{sourceSide, targetSide}
		if component == conf.HeartbeatConnector {
			sides = []string{targetSide} // it reads nothing from the source
		}
		for _, side := range sides {
			if value, address := f.stringSetting(component, side+"bootstrap.servers"); value == "" && !address.mayBeSetLater() {
				found = append(found, connectorWithoutAddress{address})
			}
		}
	}
	return found
}

type clusterWithoutAddress struct {
	at    location
	alias string
}

func (p clusterWithoutAddress) describe() draft {
	return draft{
		slug:        slugs.BootstrapServersMissing,
		severity:    finding.Error,
		at:          p.at,
		cause:       "Cluster " + p.alias + " has no bootstrapServers.",
		consequence: "Kubernetes rejects the resource.",
		fixes:       textFix(mm2.ModeStrimzi, "Add bootstrapServers: HOST:9092."),
	}
}

type aliasWithoutAddress struct {
	setup   *setup
	cluster conf.Cluster
}

func (p aliasWithoutAddress) describe() draft {
	s, alias, key := p.setup, p.cluster.Alias, p.cluster.Alias+".bootstrap.servers"
	clusters, _ := s.props.Lookup("clusters")
	d := draft{
		slug:        slugs.BootstrapServersMissing,
		severity:    finding.Error,
		at:          s.entryLocation(clusters).withKey(key),
		cause:       "Cluster " + alias + " has no " + key + " setting.",
		consequence: "MirrorMaker 2 cannot connect to " + alias + ".",
		fixes:       s.fixBy(newLine(s.file, key, "HOST:9092"), "Set %s = HOST:9092.", key),
	}
	if written := p.cluster.Bootstrap; !written.IsDefault() {
		d.at, d.about, d.cause = settingLocation(written), written.OriginalKey, " is empty."
	}
	return d
}

type connectorWithoutAddress struct{ address setting }

func (p connectorWithoutAddress) describe() draft {
	about, cause := p.address.key, " is empty."
	if p.address.IsDefault() {
		about, cause = "", fmt.Sprintf("The %s has no %s: MirrorMaker 2's own clients take their addresses only from this setting, "+
			"whichever cluster the worker is connected to.", p.address.component, p.address.key)
	}
	return draft{
		slug:        slugs.BootstrapServersMissing,
		severity:    finding.Error,
		at:          p.address.location(),
		flow:        p.address.flow.Name(),
		about:       about,
		cause:       cause,
		consequence: "The connector does not start.",
		fixes:       p.address.addFix("HOST:9092"),
	}
}

// findSameAddress reports a flow whose source and target have the same bootstrap servers, typically a copy-and-paste mistake.
func findSameAddress(f *flow) problems {
	if later, isSame := f.setup.laterAtOneAddress(f.Source, f.Target); isSame {
		return problems{sameAddress{flow: f, later: later}}
	}
	return nil
}

// laterAtOneAddress reports whether two aliases have the same bootstrap servers. It returns the cluster that is further down in
// the file, which was probably pasted from the other.
func (s *setup) laterAtOneAddress(a, b string) (later conf.Cluster, isSame bool) {
	first, second := s.cluster(a), s.cluster(b)
	servers := newAddress(first.Bootstrap.Value, "").text
	if a == b || servers == "" || isUnresolved(servers) || servers != newAddress(second.Bootstrap.Value, "").text {
		return later, false
	}
	if first.Bootstrap.Line > second.Bootstrap.Line {
		return first, true
	}
	return second, true
}

func (s *setup) addressLocation(c conf.Cluster) location {
	if s.mode == mm2.ModeStrimzi {
		cluster, at := s.findCluster(c.Alias)
		if address := cluster.Field("bootstrapServers"); address != nil {
			return s.fieldLocation(address, at.key)
		}
		return at
	}
	return settingLocation(c.Bootstrap)
}

type sameAddress struct {
	flow  *flow
	later conf.Cluster
}

func (p sameAddress) describe() draft {
	f := p.flow
	return draft{
		slug:        slugs.MalformedValue,
		severity:    finding.Warning,
		at:          f.setup.addressLocation(p.later),
		cause:       fmt.Sprintf("%s and %s have the same address, %s.", f.Source, f.Target, printable(p.later.Bootstrap.Value)),
		consequence: "MirrorMaker 2 replicates one cluster into itself, so there is no cluster to fail over to.",
		fixes:       f.setup.textOnlyFix("Give %s the address of its own cluster.", p.later.Alias),
	}
}

// findCopiedAddress reports a flow that repeats another one of its file, because two targets or two sources have one address.
// A second alias for other topics or another policy is deliberate, and so is an endpoint that several clusters share.
func findCopiedAddress(f *flow) (found problems) {
	g := f.setup.files.graph()
	compare := func(other *flow, end, otherEnd flowEnd) {
		if other.setup != f.setup || !end.address.isGlobal() || end.address.text != otherEnd.address.text {
			return
		}
		later, isSame := f.setup.laterAtOneAddress(otherEnd.alias, end.alias)
		isRepeated := f.isReplicating() && other.isReplicating() && f.keepsTopicNames() == other.keepsTopicNames()
		if isSame && later.Alias == end.alias && isRepeated && mayShareTopics(f, other) {
			found = append(found, copiedAddress{f, other, later, otherEnd.alias})
		}
	}
	for _, other := range g.From(f.from.cluster) {
		compare(other, f.to, other.to)
	}
	for _, other := range g.Into(f.to.cluster) {
		compare(other, f.from, other.from)
	}
	return found
}

type copiedAddress struct {
	flow, repeated *flow
	later          conf.Cluster
	earlierAlias   string
}

func (p copiedAddress) describe() draft {
	s := p.flow.setup
	return draft{
		slug:     slugs.MalformedValue,
		severity: finding.Warning,
		at:       s.addressLocation(p.later),
		flow:     p.flow.Name(),
		cause: fmt.Sprintf("%s and %s have the same address, %s, so %s repeats %s.", p.earlierAlias, p.later.Alias,
			printable(p.later.Bootstrap.Value), p.flow.Name(), p.repeated.Name()),
		consequence: "Each record is replicated twice between the same two clusters, and one cluster is left out.",
		fixes:       s.textOnlyFix("Give %s and %s each its own address, or remove one of the flows.", p.earlierAlias, p.later.Alias),
	}
}

// findSameAlias reports a flow whose source and target have the same alias. Dedicated mode never creates such a flow.
func findSameAlias(f *flow) problems {
	if f.Source != f.Target || f.Source == "" || isUnresolved(f.Source) {
		return nil
	}
	return problems{sameAlias{f}}
}

type sameAlias struct{ flow *flow }

func (p sameAlias) describe() draft {
	return draft{
		slug:        slugs.UnknownAliasInFlow,
		severity:    finding.Error,
		at:          p.flow.location(),
		flow:        p.flow.Name(),
		cause:       p.flow.Source + " is both source and target; a flow needs two clusters.",
		consequence: "Nothing is replicated between clusters.",
		fixes:       p.flow.setup.textOnlyFix("Set the source to the alias of the other cluster."),
	}
}
