package flow

import "github.com/mm2doctor/mm2doctor/internal/finding"

// ReasonToIgnore returns why the operator accepts a kind of finding for one group and topic of the flow, or "". Either name
// may be empty. A check that reports many groups at once asks this for each, since an entry silences only what it names.
func (f *Flow) ReasonToIgnore(slug finding.Slug, group, topic string) string {
	if ofGroup := f.IgnoredGroups[group]; ofGroup != "" || f.Model.IgnoreReason == nil {
		return ofGroup
	}
	return f.Model.IgnoreReason(slug, f.Name(), finding.Subject{Group: group, Topic: topic})
}

// Ignores reports whether there is a ReasonToIgnore.
func (f *Flow) Ignores(slug finding.Slug, group, topic string) bool {
	return f.ReasonToIgnore(slug, group, topic) != ""
}
