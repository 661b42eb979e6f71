package suppress

import "github.com/mm2doctor/mm2doctor/internal/finding"

// SuppressionReasonFunc returns a function that gives the user's reason for suppressing a finding, or "" if it is not suppressed. It does
// not report unused suppressions, because only `mm2doctor check` produces all the findings that a suppression could match.
func SuppressionReasonFunc(o Options) func(*finding.Finding) string {
	rules, _ := o.rules()
	return func(f *finding.Finding) string {
		for _, r := range rules {
			if r.covers(f, f.Subject, o) {
				return r.reason
			}
		}
		return ""
	}
}
