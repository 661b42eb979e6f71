package status

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// placement has, by cluster, the groups that run there.
type placement map[string][]string

// protectionOf returns what protects the groups of each cluster. standbys are the flows that the rows have judged, and along which
// groups may fail over. The history outranks a row on where a group runs.
func protectionOf(groups []history.GroupStatus, rows []answer.Row, standbys []mm2.FlowID) (all []cutover.Protection) {
	homes, protectedAlong, unwanted := placement{}, map[string][]string{}, []string(nil)
	type place struct{ group, cluster string }
	isAbsent := map[place]bool{}
	for _, g := range groups {
		if id := mm2.ParseFlowID(g.Flow); g.Cluster != "" {
			homes[g.Cluster] = append(homes[g.Cluster], g.Group)
			isAbsent[place{g.Group, id.Source}], isAbsent[place{g.Group, id.Target}] = true, true
		}
	}
	for _, g := range groups {
		delete(isAbsent, place{g.Group, g.Cluster})
	}
	for _, row := range rows {
		source := mm2.ParseFlowID(row.Flow).Source
		runsOnSource := row.Standby == "" && row.RunsOn == "" || slices.Contains(strings.Split(row.RunsOn, ", "), source)
		switch {
		case row.Effect == answer.NotJudged, row.Effect == answer.IsReset:
			unwanted = append(unwanted, row.Groups...)
		case runsOnSource && row.State != answer.Neutral && row.Effect != answer.HasMoved && row.Effect != answer.MayHaveMoved:
			present := nameset.Filter(row.Groups, func(id string) bool { return !isAbsent[place{id, source}] })
			homes[source] = append(homes[source], present...)
			if row.IsProtected() {
				protectedAlong[row.Flow] = append(protectedAlong[row.Flow], present...)
			}
		}
	}

	for _, home := range slices.Sorted(maps.Keys(homes)) {
		residents := nameset.Without(sorted.Set(homes[home]), sorted.Set(unwanted))
		p := cutover.Protection{Cluster: home, Protected: []string{}}
		for _, id := range standbys {
			protected := sorted.Set(protectedAlong[id.String()])
			joinsOthers := len(protected) == len(p.Protected) && len(homes[id.Target]) > len(homes[p.Standby])
			if id.Source == home && (p.Standby == "" || len(protected) > len(p.Protected) || joinsOthers) {
				p.Standby, p.Protected = id.Target, append([]string{}, protected...)
			}
		}
		if p.Unprotected = append([]string{}, nameset.Without(residents, p.Protected)...); len(residents) > 0 {
			all = append(all, p)
		}
	}
	return all
}

// addProtection leaves out a cluster that cannot be read, for which a task has the failover, and one with a flow to a standby that
// --flow has kept from being diagnosed.
func (d *deployment) addProtection(status *cutover.Status) {
	for _, p := range protectionOf(status.Groups, answer.Of(d.survey.Report).Rows, cutover.Standbys(d.survey.Model)) {
		isUnjudged := func(id mm2.FlowID) bool {
			return id.Source == p.Cluster && !d.survey.Has(id) && !slices.Contains(d.unread, id.Target)
		}
		if slices.Contains(d.unread, p.Cluster) || len(p.Unprotected) > 0 && slices.ContainsFunc(cutover.Standbys(d.model), isUnjudged) {
			continue
		}
		if p.Standby != "" {
			d.addFailover(&p)
		}
		status.Protection = append(status.Protection, p)
	}
}

// addFailover adds the commands. A group counts as protected only if that failover will know it.
func (d *deployment) addFailover(p *cutover.Protection) {
	s, id := d.situation, mm2.FlowID{Source: p.Cluster, Target: p.Standby}
	if len(p.Unprotected) > 0 {
		p.DiagnoseCommand = s.DiagnoseCommand()
	}
	var known, flags []string
	for i := range d.survey.Report.Partitions {
		if row := &d.survey.Report.Partitions[i]; row.Flow == id.String() && row.Checkpoint.Known() {
			known = append(known, row.Group)
		}
	}
	if state := d.savedFlows.Find(id.String()); state != nil {
		known = append(known, state.SavedGroups().IDs...)
		if !d.isStateFileConfigured {
			flags = []string{"--state", d.stateFile}
		}
	}
	p.FailoverCommand = advice.FailoverCommand(s, p.Cluster, p.Standby, flags...)
	if p.Unsaved = nameset.Without(p.Protected, sorted.Set(known)); len(p.Unsaved) > 0 {
		p.Protected = append([]string{}, nameset.Without(p.Protected, p.Unsaved)...)
		p.SaveCommand = s.WatchCommand("--state-out", cmp.Or(d.stateFile, repair.DefaultStateFile))
	}
}
