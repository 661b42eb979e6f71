package render

import (
	"strings"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

const (
	shownPrincipals  = 8
	shownPermissions = 5
)

// writeMissingACLs lists what each principal lacks: first what it needs, then what it merely has on the source.
func writeMissingACLs(out *layout.FieldWriter, gaps access.Gaps, o Options) {
	writeGaps(out, "needs", gaps.Needed(), o)
	writeGaps(out, "may need", gaps.Where(func(g access.Gap) bool { return !g.IsNeeded }), o)
}

func writeGaps(out *layout.FieldWriter, label string, gaps access.Gaps, o Options) {
	principals := gaps.ByPrincipal()
	for i, own := range principals {
		if i == shownPrincipals && !o.Verbose {
			out.Field(layout.Field{Label: label, Text: "and " + count(len(principals)-i, "more principal") + ": -v"})
			return
		}
		permissions := repair.PermissionTexts(own)
		text := flow.JoinTruncated(permissions, shownPermissions)
		if o.Verbose {
			text = strings.Join(permissions, ", ")
		}
		out.Field(layout.Field{Label: label, Text: own[0].Principal + ": " + text})
		label = " "
	}
}
