package engine

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// unreadOptionalFacts names what could not be read and a healthy verdict does not need, such as "ACLs on a".
func unreadOptionalFacts(model *flow.Model) (names []string) {
	hasUnreadSettings := func(t snapshot.Topic) bool { return t.Config.Reason() != nil }
	for i := range model.Snap.Clusters {
		c := &model.Snap.Clusters[i]
		if c.Acls.Reason() != nil {
			names = append(names, "ACLs on "+c.Alias)
		}
		if c.Settings.Reason() != nil {
			names = append(names, "broker settings on "+c.Alias)
		}
		if c.Quotas.Reason() != nil {
			names = append(names, "quotas on "+c.Alias)
		}
		if slices.ContainsFunc(c.Topics.OrZero(), hasUnreadSettings) {
			names = append(names, "topic settings on "+c.Alias)
		}
	}
	// Offsets do not show a record that was changed, or that compaction has removed from the target alone.
	hasReadRecords := func(f snapshot.Flow) bool { return len(f.ContentSamples)+len(f.RecordComparisons) > 0 }
	if !model.IsFromPaste() && !slices.ContainsFunc(model.Snap.Flows, hasReadRecords) {
		names = append(names, "the records themselves (--records)")
	}
	return names
}
