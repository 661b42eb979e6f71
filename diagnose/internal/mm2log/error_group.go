package mm2log

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ErrorGroup holds the logged errors of one flow that have the same root cause.
type ErrorGroup struct {
	snapshot.LogError                   // the most severe entry, with the count and times of all entries
	Known             *mm2.FailureCause // nil if no list knows the cause
	Entries           []snapshot.LogError
	Recurring         *snapshot.RecurringMessage // set instead of Entries for an unknown message below WARN
	IsOver            bool
	// isTextVague is true if Text does not show the cause, which was inferred from another error in the log.
	isTextVague bool
}

// logErrorRank ranks an error: fatal ones first, then by log level.
func logErrorRank(x snapshot.LogError) int {
	switch {
	case x.Stops == mm2.StoppedWorker:
		return 3
	case x.Stops != "":
		return 2
	case x.Level != "WARN" && !isBelowWarn(x):
		return 1
	}
	return 0
}

func isBelowWarn(x snapshot.LogError) bool {
	return x.Level == "INFO" || x.Level == "DEBUG" || x.Level == "TRACE"
}

// loggedFailures returns the warnings and errors of the flow's log, and the messages below WARN that name a cause.
func loggedFailures(f *flow.Flow) []snapshot.LogError {
	log := f.Log.OrZero()
	failures := slices.DeleteFunc(slices.Clone(log.Errors), func(x snapshot.LogError) bool {
		return mm2.IsRESTCallDuringRebalance(x.Text, x.Exception)
	})
	for _, m := range log.Recurring {
		if m.Cause != "" {
			failures = append(failures, m.LogError)
		}
	}
	return failures
}

// isOfForeignConnector reports whether a message comes from a connector that only shares the worker with the flow.
func isOfForeignConnector(f *flow.Flow, x snapshot.LogError) bool {
	knowsOwnConnectors := f.FileConfig.Known() || f.RunningConfig.Known()
	return knowsOwnConnectors && x.Task != "" && clues.ConnectorOfTask(f, x.Task) == ""
}

// Errors returns the errors of the flow's log that may become findings. It leaves out those that ProblemOf handles, exceptions
// that a check has reported, and causes that only messages below WARN show.
func Errors(f *flow.Flow, isReported func(exception string) bool) []*ErrorGroup {
	isOver := func(x snapshot.LogError) bool { return clues.IsLogErrorStale(f, x) }
	own := slices.DeleteFunc(loggedFailures(f), func(x snapshot.LogError) bool {
		isHandled := x.Kind != "" && (x.Cause == "" || isOver(x)) || x.Cause == "" && isReported(x.Exception)
		return isHandled || isOfForeignConnector(f, x)
	})
	return slices.DeleteFunc(groupByCause(own, isOver), func(g *ErrorGroup) bool { return isBelowWarn(g.LogError) })
}

// groupByCause groups logged errors by their root cause, the most severe first.
func groupByCause(all []snapshot.LogError, isOver func(snapshot.LogError) bool) (groups []*ErrorGroup) {
	for _, x := range all {
		added := &ErrorGroup{IsOver: isOver(x)}
		added.Known = mm2.LookupFailureCause(x.Cause).Refine(func(id string) bool {
			return slices.ContainsFunc(all, func(o snapshot.LogError) bool {
				return o.Cause == id && (o.Broker == x.Broker || o.Broker == "" || x.Broker == "") && isOver(o) == added.IsOver
			})
		})
		isVague := added.Known != nil && added.Known.ID != x.Cause
		if isVague {
			x.Cause = added.Known.ID
		}
		added.LogError, added.Entries, added.isTextVague = x, []snapshot.LogError{x}, isVague
		at := slices.IndexFunc(groups, added.IsSameAs)
		if at < 0 {
			groups = append(groups, added)
			continue
		}
		g := groups[at]
		isGraver := logErrorRank(x) > logErrorRank(g.LogError)
		if g.isTextVague && !isVague || isGraver && g.isTextVague == isVague {
			g.Text, g.Exception, g.isTextVague = x.Text, x.Exception, isVague
		}
		if isGraver {
			g.Level, g.Stops, g.Task, g.Kind, g.Bugs = x.Level, x.Stops, x.Task, x.Kind, x.Bugs
		}
		g.Count, g.FirstSeen, g.LastSeen, g.Entries = g.Count+x.Count, min(g.FirstSeen, x.FirstSeen), max(g.LastSeen, x.LastSeen), append(g.Entries, x)
	}
	slices.SortStableFunc(groups, func(a, b *ErrorGroup) int { return cmp.Compare(logErrorRank(b.LogError), logErrorRank(a.LogError)) })
	return groups
}

func (g *ErrorGroup) Quote(f *flow.Flow) string {
	return Quote(f, snapshot.LogMessage{Text: g.Text, Count: g.Count, FirstSeen: g.FirstSeen, LastSeen: g.LastSeen})
}

// names lists the clusters, brokers, topics, groups and tasks that the errors name.
func (g *ErrorGroup) names(f *flow.Flow) string {
	var out []string
	for i, noun := range []string{"on cluster", "broker", "topic", "group", "logged by"} {
		var names []string
		for _, x := range g.Entries {
			name := [...]string{g.unreachedCluster(f, x), brokerWithClusterText(f, x.Broker), x.Topic, x.Group, x.Task}[i]
			if name != "" && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
		if len(names) > 0 {
			out = append(out, noun+" "+flow.JoinTruncated(names, 4))
		}
	}
	return strings.Join(out, "; ")
}

// unreachedCluster returns the cluster of the client that logged a failed connection, or "". Kafka's clients often name
// the broker only by its node id, which both clusters may have.
func (g *ErrorGroup) unreachedCluster(f *flow.Flow, x snapshot.LogError) string {
	role, isKnown := mm2.ClientRoles[x.Client]
	switch isOfConnection := g.Known != nil && g.Known.Family == mm2.FamilyConnection; {
	case !isKnown || !isOfConnection || x.Broker != "":
		return ""
	case role.UsesSource:
		return strconv.Quote(f.Source)
	}
	return strconv.Quote(f.Target)
}

// brokerWithClusterText adds to a broker's address the cluster that has it as a bootstrap server.
func brokerWithClusterText(f *flow.Flow, broker string) string {
	for _, c := range []*flow.Cluster{f.Src, f.Dst} {
		if slices.Contains(c.Bootstrap, broker) {
			return fmt.Sprintf("%s of %q", broker, c.Alias)
		}
	}
	return broker
}

// ClientsText names the clients that logged the errors, and their clusters, in parentheses, or returns "".
func (g *ErrorGroup) ClientsText(f *flow.Flow) string {
	var clients []string
	for _, x := range g.Entries {
		role, isKnown := mm2.ClientRoles[x.Client]
		text := x.Client + " on " + f.Target
		if role.UsesSource {
			text = x.Client + " on " + f.Source
		}
		if isKnown && !slices.Contains(clients, text) {
			clients = append(clients, text)
		}
	}
	if len(clients) == 0 {
		return ""
	}
	return " (" + flow.JoinTruncated(clients, 3) + ")"
}

// Connectors returns the classes of the connectors that logged the errors, with "" for one that the log does not name.
func (g *ErrorGroup) Connectors(f *flow.Flow) []string {
	return lists.Map(g.Entries, func(x snapshot.LogError) string { return clues.ConnectorOfTask(f, x.Task) })
}

func (g *ErrorGroup) IsSameAs(other *ErrorGroup) bool {
	return g.IsOver == other.IsOver && cmp.Or(g.Cause, g.Exception, g.Text) == cmp.Or(other.Cause, other.Exception, other.Text)
}

// IsOnlyWarning reports whether no entry is above WARN, or has ended a task.
func (g *ErrorGroup) IsOnlyWarning() bool { return logErrorRank(g.LogError) == 0 }
