package engine

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// errorGroup holds the logged errors of one flow that have the same root cause.
type errorGroup struct {
	snapshot.LogError                   // the most severe entry, with the count and times of all entries
	cause             *mm2.FailureCause // nil if unknown
	entries           []snapshot.LogError
	recurring         *snapshot.RecurringMessage // set instead of entries for an unknown message below WARN
	isOver            bool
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

// groupLogErrors returns the errors of the flow's log that may become findings. It leaves out those that
// applyLogMessages handles, and causes that only messages below WARN show.
func (e *engine) groupLogErrors(f *flow.Flow) []*errorGroup {
	isOver := func(x snapshot.LogError) bool { return clues.IsLogErrorStale(f, x) }
	own := slices.DeleteFunc(loggedFailures(f), func(x snapshot.LogError) bool {
		isHandled := x.Kind != "" && (x.Cause == "" || isOver(x)) || x.Cause == "" && e.isExceptionReported(f, x.Exception)
		return isHandled || isOfForeignConnector(f, x)
	})
	return slices.DeleteFunc(groupByCause(own, isOver), func(g *errorGroup) bool { return isBelowWarn(g.LogError) })
}

// groupByCause groups logged errors by their root cause, the most severe first.
func groupByCause(all []snapshot.LogError, isOver func(snapshot.LogError) bool) (groups []*errorGroup) {
	for _, x := range all {
		added := &errorGroup{isOver: isOver(x)}
		added.cause = mm2.LookupFailureCause(x.Cause).Refine(func(id string) bool {
			return slices.ContainsFunc(all, func(o snapshot.LogError) bool {
				return o.Cause == id && (o.Broker == x.Broker || o.Broker == "" || x.Broker == "") && isOver(o) == added.isOver
			})
		})
		isVague := added.cause != nil && added.cause.ID != x.Cause
		if isVague {
			x.Cause = added.cause.ID
		}
		added.LogError, added.entries, added.isTextVague = x, []snapshot.LogError{x}, isVague
		at := slices.IndexFunc(groups, added.isSameAs)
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
		g.Count, g.FirstSeen, g.LastSeen, g.entries = g.Count+x.Count, min(g.FirstSeen, x.FirstSeen), max(g.LastSeen, x.LastSeen), append(g.entries, x)
	}
	slices.SortStableFunc(groups, func(a, b *errorGroup) int { return cmp.Compare(logErrorRank(b.LogError), logErrorRank(a.LogError)) })
	return groups
}

func (g *errorGroup) quote(f *flow.Flow) string {
	return quoteLogMessage(f, snapshot.LogMessage{Text: g.Text, Count: g.Count, FirstSeen: g.FirstSeen, LastSeen: g.LastSeen})
}

// names lists the clusters, brokers, topics, groups and tasks that the errors name.
func (g *errorGroup) names(f *flow.Flow) string {
	var out []string
	for i, noun := range []string{"on cluster", "broker", "topic", "group", "logged by"} {
		var names []string
		for _, x := range g.entries {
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
func (g *errorGroup) unreachedCluster(f *flow.Flow, x snapshot.LogError) string {
	role, isKnown := mm2.ClientRoles[x.Client]
	switch isOfConnection := g.cause != nil && g.cause.Family == mm2.FamilyConnection; {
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

// clientsText names the clients that logged the errors, and their clusters, in parentheses, or returns "".
func (g *errorGroup) clientsText(f *flow.Flow) string {
	var clients []string
	for _, x := range g.entries {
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

// connectors returns the classes of the connectors that logged the errors, with "" for one that the log does not name.
func (g *errorGroup) connectors(f *flow.Flow) (classes []string) {
	for _, x := range g.entries {
		classes = append(classes, clues.ConnectorOfTask(f, x.Task))
	}
	return classes
}
