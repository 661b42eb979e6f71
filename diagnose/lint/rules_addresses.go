package lint

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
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
		d.at, d.cause = settingLocation(written), written.OriginalKey+" is empty."
	}
	return d
}

type connectorWithoutAddress struct{ address setting }

func (p connectorWithoutAddress) describe() draft {
	cause := p.address.key + " is empty."
	if p.address.IsDefault() {
		cause = fmt.Sprintf("The %s has no %s: MirrorMaker 2's own clients take their addresses only from this setting, "+
			"whichever cluster the worker is connected to.", p.address.component, p.address.key)
	}
	return draft{
		slug:        slugs.BootstrapServersMissing,
		severity:    finding.Error,
		at:          p.address.location(),
		flow:        p.address.flow.Name(),
		cause:       cause,
		consequence: "The connector does not start.",
		fixes:       p.address.addFix("HOST:9092"),
	}
}

// findSameAddress reports a flow whose source and target have the same bootstrap servers, typically a copy-and-paste mistake.
func findSameAddress(f *flow) problems {
	source, target := f.setup.cluster(f.Source), f.setup.cluster(f.Target)
	sourceServers, targetServers := mm2.SplitList(source.Bootstrap.Value), mm2.SplitList(target.Bootstrap.Value)
	if f.Source == f.Target || len(sourceServers) == 0 || isUnresolved(source.Bootstrap.Value) {
		return nil
	}
	if !sorted.EqualInAnyOrder(sourceServers, targetServers) {
		return nil
	}
	if source.Bootstrap.Line > target.Bootstrap.Line {
		return problems{sameAddress{flow: f, later: source}}
	}
	return problems{sameAddress{flow: f, later: target}}
}

type sameAddress struct {
	flow  *flow
	later conf.Cluster // the one further down in the file, which is probably the copy
}

func (p sameAddress) describe() draft {
	f, at := p.flow, settingLocation(p.later.Bootstrap)
	if f.setup.mode == mm2.ModeStrimzi {
		_, at = f.setup.findCluster(p.later.Alias)
	}
	return draft{
		slug:        slugs.MalformedValue,
		severity:    finding.Warning,
		at:          at,
		cause:       fmt.Sprintf("%s and %s have the same address, %s.", f.Source, f.Target, printable(p.later.Bootstrap.Value)),
		consequence: "MirrorMaker 2 replicates one cluster into itself, so there is no cluster to fail over to.",
		fixes:       f.setup.textOnlyFix("Use the address of the other cluster, or of %s.", p.later.Alias),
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
