package lint

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// placeholder is the problem that a file contains template placeholders, whose final values are unknown.
type placeholder struct {
	at     location
	others []location // in the same file
}

func (p placeholder) describe() draft {
	cause := "This template placeholder is filled in before MirrorMaker 2 starts, so its value cannot be checked."
	if len(p.others) > 0 {
		cause = fmt.Sprintf("There are template placeholders here and in %s. They are filled in before MirrorMaker 2 "+
			"starts, so their values cannot be checked.", finding.CountWithNoun(len(p.others), "more place"))
	}
	return draft{
		slug:           slugs.PlaceholderUnresolved,
		severity:       finding.Info,
		at:             p.at,
		otherLocations: p.others,
		cause:          cause,
		fixes: textFix(mm2.ModeDedicated,
			"Render "+p.at.file+" first (helm template, ansible, terraform, envsubst) and check the result."),
	}
}

// restoreAliasPlaceholders makes a finding show cluster aliases as the template has them. To resolve the flows, the
// loader has replaced each placeholder in an alias with a plain name; placeholderByName maps those names back.
func restoreAliasPlaceholders(f *finding.Finding, placeholderByName map[string]string) {
	if len(placeholderByName) == 0 {
		return
	}
	var pairs []string
	for name, text := range placeholderByName {
		pairs = append(pairs, name, text)
	}
	rewriteTexts(f, strings.NewReplacer(pairs...).Replace)
}
