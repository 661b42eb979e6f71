package read

import (
	"cmp"
	"context"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/producer"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/inventory"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Access returns nil if the target has no authorizer.
func (r *Reader) Access(ctx context.Context, s *situation.Situation, moving history.Set, p *plan.Plan) *situation.Access {
	source, target := r.acls(ctx, s)
	// Skip the checks only if the brokers answered SECURITY_DISABLED. A missing authorizer.class.name is not enough,
	// because a broker that is not Apache Kafka may enforce ACLs without that setting.
	if target.Acls.Absent() {
		return nil
	}
	facts := &situation.Access{Source: source, Target: target}
	r.addOwnAccess(ctx, facts, moving.Groups, p)
	if source == nil {
		return facts
	}

	facts.Tools = []string{source.Principal}
	for _, f := range r.session.AllFlows() {
		facts.Tools = append(facts.Tools, f.Principal.Source, f.Principal.Target)
	}
	if !s.IsSourceLost() {
		produced := producer.MovingTopics(s, moving.Topics)
		facts.HasNoTransactions = inventory.NewReader(r.Source.client).TopicsWithoutTransactions(ctx, produced)
	}
	return facts
}

// acls returns both clusters with their ACLs. If the source is lost, its ACLs come from the state file; source is
// nil if they were not saved there.
func (r *Reader) acls(ctx context.Context, s *situation.Situation) (source, target *flow.Cluster) {
	aliases := []string{s.To.Alias}
	if !s.IsSourceLost() {
		aliases = append(aliases, s.From.Alias)
	}
	acls := r.session.ReadACLs(ctx, aliases...)
	if known := s.SavedInventory(); s.IsSourceLost() && known != nil && known.Access != nil {
		acls.Clusters = append(acls.Clusters, *known.Access)
	}
	clusters := flow.NewModel(acls).Clusters
	return clusters[s.From.Alias], clusters[s.To.Alias]
}

// addOwnAccess asks the target whether mm2doctor has READ on the groups and their topics, which a commit needs.
func (r *Reader) addOwnAccess(ctx context.Context, facts *situation.Access, groups []string, p *plan.Plan) {
	var consumed []string
	for _, row := range p.Rows() {
		consumed = append(consumed, row.TargetTopic)
	}
	consumed = nameset.Filter(sorted.Set(consumed), func(name string) bool { return name != "" })

	var groupErr, topicErr error
	facts.DeniedGroups, groupErr = r.Target.client.GroupsWithoutRead(ctx, groups)
	facts.DeniedTopics, topicErr = r.Target.client.TopicsWithoutRead(ctx, consumed)
	facts.OwnAccessError = cmp.Or(groupErr, topicErr)
}
