package render

import (
	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
)

const shownPrincipals = 8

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
		out.Field(layout.Field{Label: label, Text: own[0].Principal + ": " + o.names(repair.PermissionTexts(own))})
		label = " "
	}
}
