package render

import (
	"fmt"
	"slices"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// writeProtection says for each cluster which groups are protected, and what to type if it is lost.
func writeProtection(out *layout.FieldWriter, s *cutover.Status, o Options) {
	name := func(groups []string) string {
		if len(groups) > 2 && !o.Verbose {
			return count(len(groups), "group")
		}
		return o.names(groups)
	}
	for _, p := range s.Protection {
		if p.Standby == "" {
			text := fmt.Sprintf("%s on %q: no standby. %s", name(p.Unprotected), p.Cluster, adviseStandby(s, p.Cluster))
			out.Field(layout.Field{Label: "at risk", Text: text})
			continue
		}
		if len(p.Unprotected) > 0 {
			text := fmt.Sprintf("%s on %q: not protected by %q. This says why:", o.names(p.Unprotected), p.Cluster, p.Standby)
			out.Field(layout.Field{Label: "at risk", Text: text, Command: p.DiagnoseCommand})
		}
		if len(p.Unsaved) > 0 {
			text := fmt.Sprintf("%s on %q: no checkpoint on %q, so a failover needs a state file. Keep this running:",
				o.names(p.Unsaved), p.Cluster, p.Standby)
			out.Field(layout.Field{Label: "at risk", Text: text, Command: p.SaveCommand})
		}
		field := layout.Field{Label: "if lost", Text: fmt.Sprintf("If %q is lost all the same:", p.Cluster), Command: p.FailoverCommand}
		if len(p.Protected) > 0 {
			field.Label = "protected"
			field.Text = fmt.Sprintf("%s on %q, by %q. If %[2]q is lost:", name(p.Protected), p.Cluster, p.Standby)
		}
		out.Field(field)
	}
}

// adviseStandby returns how the groups of a cluster get one.
func adviseStandby(s *cutover.Status, cluster string) string {
	givesStandby := func(t cutover.Task) bool {
		return t.From == cluster && slices.Contains([]history.TaskKind{history.TaskChangeFeed, history.TaskKeepStandby, history.TaskResumeFlow}, t.Kind)
	}
	switch {
	case s.WayBack != nil || slices.ContainsFunc(s.Tasks, givesStandby):
		return "The steps below set one up."
	case len(s.ReadErrors) > 0:
		return fmt.Sprintf("Run this again once the other cluster is back, or add a flow from %q to another one.", cluster)
	}
	return fmt.Sprintf("Add a flow from %q to another cluster.", cluster)
}

// isOfferToGoBack reports whether a task only undoes a planned move, or prepares that for groups which have a standby.
func isOfferToGoBack(s *cutover.Status, t cutover.Task) bool {
	followsFailover := slices.ContainsFunc(s.Tasks, func(t cutover.Task) bool { return t.Kind == history.TaskExportLost })
	hasStandby := slices.ContainsFunc(s.Protection, func(p cutover.Protection) bool { return p.Cluster == t.From && p.Standby != "" })
	return !followsFailover && (t.Kind == history.TaskMoveBack || t.Kind == history.TaskKeepStandby && hasStandby)
}

// countFailingStandby counts the groups that a standby is meant to protect, and does not. Many migrations end without any.
func countFailingStandby(p cutover.Protection) int64 {
	if p.Standby == "" {
		return 0
	}
	return int64(len(p.Unprotected) + len(p.Unsaved))
}
