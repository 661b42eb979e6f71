package diagnosing

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// validateSnapshot returns a usage error if the command asks about something that does not exist.
func (o *Options) validateSnapshot(s *snapshot.Snapshot) error {
	return cmp.Or(o.checkNotRetired(s), o.checkNamesExist(s))
}

// checkNamesExist returns a usage error for a literal --group or --topic that exists on neither cluster: that is a typo, not a replication
// problem. Names that ACLs may hide, or that exist only on the target, are left to finding MM2D-217.
func (o *Options) checkNamesExist(s *snapshot.Snapshot) error {
	sources, targets := clustersOfFlows(s)
	if len(sources) == 0 {
		return nil
	}
	if err := checkNames("group", o.Groups, sources, targets, groupsOf); err != nil {
		return err
	}
	o.noteHomesWithoutGroup(sources, targets)
	for i := range s.Flows {
		for _, t := range o.Topics {
			if up, ok := sourceTopicOf(s, &s.Flows[i], t); ok {
				return problem.Usagef("%s is the target topic on %s; use the topic's name on %s: --topic %s", t, s.Flows[i].Target, s.Flows[i].Source, finding.ShellQuote(up))
			}
		}
	}
	return checkNames("topic", o.Topics, sources, targets, topicsOf)
}

// noteHomesWithoutGroup points out a misspelt name under homes, once. It is no error, because the group may be yet to start.
func (o *Options) noteHomesWithoutGroup(sources, targets []*snapshot.Cluster) {
	if o.hasCheckedHomes || len(o.Groups) > 0 || o.Quiet {
		return
	}
	o.hasCheckedHomes = true
	patterns := lists.Map(o.Homes, func(home snapshot.DeclaredHome) string { return home.Pattern })
	for _, name := range unknownNames("group", patterns, sources, targets, groupsOf) {
		o.Streams.Notef("homes in %s: %v", o.SettingsPath(), name.usageError())
	}
}

// UnknownGroupError returns diagnose's usage error for a literal --group that exists on neither cluster, or nil. It
// reads the clusters again, so a command calls it only after a name has matched nothing. With reverse, it offers the
// groups of the flow's target.
func UnknownGroupError(ctx context.Context, s *session.Session, groups []string, reverse bool) error {
	if len(session.NamesWithoutWildcards(groups)) == 0 {
		return nil
	}
	snap, err := s.TakeSnapshot(ctx)
	if err != nil || len(snap.Flows) == 0 {
		return nil // the command's own message stands
	}
	sources, targets := clustersOfFlows(snap)
	if reverse {
		sources, targets = targets, sources
	}
	return checkNames("group", groups, sources, targets, groupsOf)
}

// ReportUnknownGroup prints the message of UnknownGroupError, for a command that keeps its own exit code.
func ReportUnknownGroup(ctx context.Context, out *term.Streams, s *session.Session, groups []string, reverse bool) {
	if err := UnknownGroupError(ctx, s, groups, reverse); err != nil {
		out.EndProgress()
		fmt.Fprintf(out.Err, "mm2doctor: %v\n", err)
	}
}

func clustersOfFlows(s *snapshot.Snapshot) (sources, targets []*snapshot.Cluster) {
	for i := range s.Flows {
		sources, targets = appendCluster(sources, s, s.Flows[i].Source), appendCluster(targets, s, s.Flows[i].Target)
	}
	return sources, targets
}

// nameLister returns a cluster's groups or topics, and whether the list is known to be complete.
type nameLister func(*snapshot.Cluster) ([]string, bool)

// unknownName is a group or topic that no cluster lists.
type unknownName struct {
	kind, name     string
	known, aliases []string // of the source clusters
}

func (u unknownName) usageError() error {
	nearest := term.Screen{Unicode: true}.Sanitize(cmdline.SuggestName(u.kind, u.known, u.name))
	return problem.Usagef("there is no %s %q on %s. %s", u.kind, u.name, strings.Join(u.aliases, " or "), nearest)
}

// checkNames returns a usage error for the first unknown name.
func checkNames(kind string, typed []string, sources, targets []*snapshot.Cluster, list nameLister) error {
	if unknown := unknownNames(kind, typed, sources, targets, list); len(unknown) > 0 {
		return unknown[0].usageError()
	}
	return nil
}

// unknownNames returns the literal names that no cluster lists, and none if any listing may be incomplete.
func unknownNames(kind string, typed []string, sources, targets []*snapshot.Cluster, list nameLister) (unknown []unknownName) {
	typed = session.NamesWithoutWildcards(typed)
	if len(typed) == 0 {
		return nil
	}
	var known, aliases []string
	for _, c := range sources {
		names, whole := list(c)
		if !whole {
			return nil
		}
		known, aliases = append(known, names...), append(aliases, c.Alias)
	}
	elsewhere := known
	for _, c := range targets {
		names, whole := list(c)
		if !whole {
			return nil
		}
		elsewhere = append(elsewhere[:len(elsewhere):len(elsewhere)], names...)
	}
	for _, name := range typed {
		if !slices.Contains(elsewhere, name) {
			unknown = append(unknown, unknownName{kind, name, known, aliases})
		}
	}
	return unknown
}

func appendCluster(list []*snapshot.Cluster, s *snapshot.Snapshot, alias string) []*snapshot.Cluster {
	for i := range s.Clusters {
		if c := &s.Clusters[i]; c.Alias == alias && !slices.Contains(list, c) {
			return append(list, c)
		}
	}
	return list
}

func groupsOf(c *snapshot.Cluster) ([]string, bool) {
	gs, st := c.Groups.Get()
	var out []string
	for i := range gs {
		if !flow.IsDeadGroupWithoutOffsets(&gs[i]) {
			out = append(out, gs[i].ID)
		}
	}
	return out, st == snapshot.Known && c.GroupsComplete.ValueOr(false)
}

func topicsOf(c *snapshot.Cluster) ([]string, bool) {
	ts, st := c.Topics.Get()
	names := lists.Map(ts, func(t snapshot.Topic) string { return t.Name })
	return names, st == snapshot.Known && c.TopicsComplete.ValueOr(false)
}

// sourceTopicOf reports whether name is a replicated topic that exists only on the target, and returns its source topic.
func sourceTopicOf(s *snapshot.Snapshot, f *snapshot.Flow, name string) (string, bool) {
	src, dst := appendCluster(nil, s, f.Source), appendCluster(nil, s, f.Target)
	if len(src)+len(dst) < 2 || !flow.IsLiteralPattern(name) {
		return "", false
	}
	there, _ := topicsOf(src[0])
	copies, _ := topicsOf(dst[0])
	up, ok := strings.CutPrefix(name, f.Source+cmp.Or(f.Policy.Separator, mm2.DefaultSeparator))
	return up, ok && !slices.Contains(there, name) && slices.Contains(copies, name) && slices.Contains(there, up)
}
