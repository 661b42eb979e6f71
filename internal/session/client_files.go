package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/security"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// clientFile is the user's Kafka client properties file for one cluster.
type clientFile struct {
	path    string   // empty if MirrorMaker 2's own client settings are used
	flag    string   // that gives one for this cluster
	alias   string   // of the cluster
	brokers []string // the cluster's bootstrap servers
	listed  []string // the file's own bootstrap.servers, which are never dialled
}

// clientFileOf decides which file a cluster gets. --source-config and --target-config refer to the selected flows.
func (o *Config) clientFileOf(alias string, selected []snapshot.Flow) clientFile {
	file := clientFile{alias: alias}
	for _, f := range flowsThatNameSides(selected, alias) {
		path, flag := o.TargetConfig, "--target-config"
		if alias == f.Source {
			path, flag = o.SourceConfig, "--source-config"
		}
		// Existing command lines rely on this order for a cluster that is both a source and a target: the first connector
		// decides on Connect, and the last flow in an mm2.properties or a resource.
		isFromConnectors := f.Mode == mm2.ModeConnect || f.Mode == mm2.ModeMSKConnect
		lastDecides := !isFromConnectors && len(o.ClientFiles) == 0
		if file.flag == "" || lastDecides && path != "" {
			file.path, file.flag = path, flag
		}
	}
	if o.isAssigned(file.path, selected) {
		file.path = "" // a flow that appears while a service runs must not take credentials to a further cluster
	}
	file.path = cmp.Or(file.path, o.ClientFiles[alias])
	if earlier, isAssigned := o.AssignedClientFiles[alias]; isAssigned {
		file.path = earlier
	}
	return file
}

// isAssigned reports whether an earlier session has given a file to a cluster of the flows.
func (o *Config) isAssigned(path string, flows []snapshot.Flow) bool {
	return slices.ContainsFunc(flows, func(f snapshot.Flow) bool {
		return o.AssignedClientFiles[f.Source] == path || o.AssignedClientFiles[f.Target] == path
	})
}

// flowsThatNameSides returns the flows of a cluster without the return flows, so that setting one up does not change the
// meaning of a command line.
func flowsThatNameSides(selected []snapshot.Flow, alias string) []snapshot.Flow {
	var all, forward []snapshot.Flow
	ofCluster := slices.DeleteFunc(slices.Clone(selected), func(f snapshot.Flow) bool { return f.Source != alias && f.Target != alias })
	for _, f := range flow.NewModel(&snapshot.Snapshot{Flows: ofCluster}).Flows {
		if all = append(all, *f.Flow); standing.PairOf(f).Return == tristate.No {
			forward = append(forward, *f.Flow)
		}
	}
	if len(forward) > 0 {
		return forward
	}
	return all
}

// ClientFiles returns the client properties file of each opened cluster by its alias, and "" for one without.
func (s *Session) ClientFiles() map[string]string {
	files := map[string]string{}
	for _, c := range s.Request.Clusters {
		files[c.Alias] = c.CommandConfig
	}
	return files
}

// addClientFile refuses a file that has changed places with an earlier one. No cluster is contacted before all are
// added, so neither gets the credentials of the other.
func (s *Session) addClientFile(file clientFile, properties []security.Property) error {
	for _, p := range properties {
		if p.Key == "bootstrap.servers" {
			file.listed, _ = input.ParseBootstrapServers(p.Value) // an invalid list names no cluster
		}
	}
	for _, other := range s.clientFiles {
		if file.isMeantFor(other) && other.isMeantFor(file) {
			return problem.Wrap(problem.Usage, &swappedFilesError{first: other, second: file})
		}
	}
	s.clientFiles = append(s.clientFiles, file)
	return nil
}

// isMeantFor reports whether the file lists a broker of the other file's cluster, and none of its own. The ports are
// ignored if the hosts tell the clusters apart, since the file may name another listener.
func (f clientFile) isMeantFor(other clientFile) bool {
	listsOnlyOther := func(key func(string) string) bool {
		return sharesAddress(f.listed, other.brokers, key) && !sharesAddress(f.listed, f.brokers, key)
	}
	return listsOnlyOther(strings.ToLower) || listsOnlyOther(hostOf)
}

func sharesAddress(some, others []string, key func(address string) string) bool {
	return slices.ContainsFunc(some, func(one string) bool {
		return slices.ContainsFunc(others, func(other string) bool { return key(one) == key(other) })
	})
}

func hostOf(address string) string {
	host, _, _ := net.SplitHostPort(address) // the addresses were validated
	return strings.ToLower(host)
}

type swappedFilesError struct{ first, second clientFile }

func (e *swappedFilesError) Error() string {
	return fmt.Sprintf("the client files are swapped, so no cluster was contacted: %[1]s is given for %[2]q but lists the "+
		"brokers of %[4]q, and %[3]s is given for %[4]q but lists those of %[2]q; exchange them. --source-config and "+
		"--target-config follow the direction of --flow, and clients in .mm2doctor.yaml names each file by its cluster's alias",
		e.first.path, e.first.alias, e.second.path, e.second.alias)
}

// openWithFittingClientFiles is findFlowsAndClusters. If flows lead both ways, either cluster can be meant by "source",
// so it takes the files of the two flags in the order that fits their brokers.
func (o *Config) openWithFittingClientFiles(ctx context.Context, s *Session, inputs *input.LoadedFiles) error {
	unopened := *s
	err := o.findFlowsAndClusters(ctx, s, inputs)
	swapped, isSwapped := errors.AsType[*swappedFilesError](err)
	if !isSwapped || !input.CanBeReadAgain(o.SourceConfig) || !input.CanBeReadAgain(o.TargetConfig) {
		return err
	}
	id := mm2.FlowID{Source: swapped.first.alias, Target: swapped.second.alias}
	if !hasFlow(s.Request.Flows, id.String()) || !hasFlow(s.Request.Flows, id.Reversed().String()) {
		return err
	}
	s.Close()
	*s, o.SourceConfig, o.TargetConfig = unopened, o.TargetConfig, o.SourceConfig
	return o.findFlowsAndClusters(ctx, s, inputs)
}

func hasFlow(flows []snapshot.Flow, name string) bool {
	return slices.ContainsFunc(flows, func(f snapshot.Flow) bool { return f.Name() == name })
}
