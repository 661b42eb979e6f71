package status

import (
	"context"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// deployment is what a status knows of all clusters and flows, and not only of the pair whose history it compares.
type deployment struct {
	situation *situation.Situation // of one pair; it has the waves of all, and makes the command lines
	model     *flow.Model          // the enabled flows
	listed    []string             // the aliases under clusters in mm2.properties
	unread    []string             // the clusters that did not answer
	survey    *read.Survey
	store     history.Store

	stateFile             string // the one for the next failover, or ""
	savedFlows            statefile.Flows
	isStateFileConfigured bool // every command finds it
}

// addDeployment completes the status of the pairs with what protects the groups, and with the steps that concern the whole deployment.
func addDeployment(ctx context.Context, q request.Request, pairs *pairStatus) error {
	status := pairs.Status
	d := &deployment{situation: pairs.situation, model: q.Session.ConfiguredModel(), listed: q.Session.ListedClusters(), unread: pairs.unread}
	in := read.New(&q)
	d.stateFile, d.savedFlows = in.KeptState(d.situation)
	d.store, d.isStateFileConfigured = q.Store, q.KeptStateFile != ""
	d.addUnfinishedFeedChanges(status)
	d.askIfRetired(status)

	reading, cancel := q.Session.ContextWithDeadline(ctx)
	defer cancel()
	var err error
	if d.survey, err = in.Survey(reading, d.unread); err != nil {
		status.Notes = append(status.Notes, fmt.Sprintf("It is unknown what protects the groups: %s.", secret.MaskLogins(err.Error())))
		return ctx.Err()
	}
	d.addProtection(status)
	d.addRetirement(status)
	return nil
}

func (d *deployment) addUnfinishedFeedChanges(status *cutover.Status) {
	for _, f := range d.model.Flows {
		next := mm2.FlowID{Source: f.NextFeeder(), Target: f.Target}
		isListed := slices.ContainsFunc(status.Tasks, func(t cutover.Task) bool {
			return t.Kind == history.TaskChangeFeed && t.From == next.Source && t.To == next.Target
		})
		if next.Source != "" && len(d.model.FlowsBetween(next.Source, next.Target)) == 0 && !isListed {
			task := cutover.Task{Kind: history.TaskChangeFeed, From: next.Source, To: next.Target, Command: d.situation.CheckCommand(next)}
			addRequiredTasks(status, []cutover.Task{task})
		}
	}
}
