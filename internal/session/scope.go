package session

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

func (o *Config) selectionFlags(inputs *input.LoadedFiles) snapshot.SelectionFlags {
	return snapshot.SelectionFlags{
		Flows: inputs.Flows, Groups: o.Groups, Topics: o.Topics, MaxDuplicates: o.MaxDuplicates,
		Homes: o.Homes, Purposes: o.Purposes,
	}
}

// applyScopeFlags returns a copy of the loaded snapshot with --flow, --group, --topic, --max-duplicates and --mm2-version applied.
func (o *Config) applyScopeFlags(inputs *input.LoadedFiles) (*snapshot.Snapshot, error) {
	s := *inputs.Snapshot
	s.Scope.Homes, s.Scope.Purposes = o.Homes, o.Purposes
	if len(o.Groups) > 0 {
		s.Scope.Groups = o.Groups
	}
	if len(o.Topics) > 0 {
		s.Scope.Topics = o.Topics
	}
	if o.MaxDuplicates > 0 {
		s.Scope.MaxDuplicates = o.MaxDuplicates
	}
	if inputs.MM2Version != "" {
		s.MM2Version, s.MM2VersionFrom = inputs.MM2Version, ""
	}
	if len(inputs.Flows) > 0 {
		all := lists.Map(s.Flows, snapshot.Flow.Name)
		for _, name := range inputs.Flows {
			if !slices.Contains(all, name) {
				return nil, input.NewUnknownFlowError(name, inputs.MainFileName, all)
			}
		}
		return s.WithSelectedFlows(inputs.Flows), nil
	}
	return &s, nil
}

// NamesWithoutWildcards returns the patterns that are plain names rather than globs or regular expressions.
func NamesWithoutWildcards(patterns []string) []string {
	return lists.Filter(patterns, flow.IsLiteralPattern)
}

// CompileNameFilter compiles names, globs and /java regex/ into one filter, or nil if there are no patterns. flag is used in errors.
func CompileNameFilter(flag string, patterns []string) (func(string) bool, error) {
	if len(patterns) == 0 {
		return nil, nil
	}
	if slices.Contains(patterns, "") {
		return nil, problem.Usagef("%s: an empty value matches nothing; specify a name, a glob, or /java regex/", flag)
	}
	m, err := flow.CompileNameMatcher(patterns)
	if err != nil {
		return nil, problem.Usagef("%s: %v; specify a name, a glob, or /java regex/", flag, err)
	}
	return m, nil
}

// Flows returns the session's replication flows. They are known before the first snapshot is taken.
func (s *Session) Flows() []snapshot.Flow {
	if s.StoredSnapshot != nil {
		return s.StoredSnapshot.Flows
	}
	return s.Request.Flows
}

// AllFlows returns the enabled flows of the deployment, the selected ones first.
func (s *Session) AllFlows() []snapshot.Flow {
	if s.StoredSnapshot != nil {
		return s.StoredSnapshot.AllFlows()
	}
	flows := slices.Clone(s.Request.Flows)
	for _, f := range s.Request.UnselectedFlows {
		if !hasFlow(flows, f.Name()) {
			flows = append(flows, f)
		}
	}
	return flows
}

func (s *Session) FirstUnresolvedFlow() *snapshot.UnresolvedFlow {
	ps := s.Request.UnresolvedFlows
	if s.StoredSnapshot != nil {
		ps = s.StoredSnapshot.UnresolvedFlows
	}
	if len(ps) == 0 {
		return nil
	}
	return &ps[0]
}

// IncludeRenamedGroups makes TakeSnapshot also read the new group IDs in --group-map (old ID → new ID), even if --group excludes them.
func (s *Session) IncludeRenamedGroups(renamed map[string]string) {
	if len(renamed) == 0 {
		return
	}
	ids := slices.Sorted(maps.Values(renamed))
	s.Request.NamedGroups = append(s.Request.NamedGroups, ids...)
	if want := s.Request.GroupFilter; want != nil {
		s.Request.GroupFilter = func(id string) bool { return want(id) || slices.Contains(ids, id) }
	}
}

// MarkClusterLost stops TakeSnapshot from contacting a cluster, for --source-lost.
func (s *Session) MarkClusterLost(alias string) {
	for i := range s.Request.Clusters {
		c := &s.Request.Clusters[i]
		if c.Alias != alias {
			c.Client.KeepAsking()
			continue
		}
		c.Client = wire.NewLostClient(alias)
		c.ConnectFailure = &snapshot.ConnectionFailure{
			Summary: "cluster " + alias,
			Why:     "assumed lost (--source-lost) and not contacted",
			Advice:  "omit --source-lost when the cluster is reachable again",
		}
	}
}

// ForgetCluster makes TakeSnapshot leave out a cluster and its flows. s must be a fork.
func (s *Session) ForgetCluster(alias string) {
	r := &s.Request
	hasCluster := func(f snapshot.Flow) bool { return f.Source == alias || f.Target == alias }
	r.Flows, r.UnselectedFlows = slices.DeleteFunc(r.Flows, hasCluster), slices.DeleteFunc(slices.Clone(r.UnselectedFlows), hasCluster)
	r.Clusters = slices.DeleteFunc(r.Clusters, func(c collect.Cluster) bool { return c.Alias == alias })
}

// IncludeReverseFlow makes TakeSnapshot also read flow b->a when given a->b, if the configuration enables it. That flow replicates the
// topics that originate on b.
func (s *Session) IncludeReverseFlow(flow mm2.FlowID) {
	for _, f := range s.Request.UnselectedFlows {
		if f.Name() == flow.Reversed().String() && !hasFlow(s.Request.Flows, f.Name()) {
			s.Request.Flows = append(s.Request.Flows, f)
		}
	}
}
