package finding

import (
	"fmt"
	"strings"
)

// RecordsOnlyAdvice says how to declare that a flow replicates only records. reasons name what it lacks besides group
// offset sync. The entry is in YAML's flow style, which stays valid when the screen wraps it.
func RecordsOnlyAdvice(flow string, reasons ...Slug) string {
	rules := []string{"MM2D-301"}
	for _, slug := range reasons {
		rules = append(rules, string(slug))
	}
	return fmt.Sprintf("If no consumers will fail over, put this in .mm2doctor.yaml instead: "+
		"`ignore: [{rules: [%s], flow: %s, reason: records-only}]`.", strings.Join(rules, ", "), flow)
}
