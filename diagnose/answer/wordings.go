package answer

import "github.com/mm2doctor/mm2doctor/internal/finding"

// wording is how a report speaks of a code. codes.Declaration explains both parts.
type wording struct{ headline, label string }

var lossHeadlines = map[Effect]string{
	Skips:   "{group} would skip records on {target}",
	MaySkip: "{group} may skip records on {target}",
}

var wordings = func() map[finding.Code]wording {
	byCode := make(map[finding.Code]wording, len(finding.Codes))
	for _, declared := range finding.Codes {
		byCode[declared.Code] = wording{declared.Headline, declared.Label}
	}
	return byCode
}()
