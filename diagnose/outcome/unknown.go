package outcome

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// factLabels maps the JSON key of each value that can be unknown to its name in messages.
var factLabels = map[string]string{
	"committed.source": "source offset",
	"committed.target": "target offset",
	"exact":            "exact offset",
	"filters":          "group or topic filter",
	"settings":         "configuration",
	"mm2Expected":      "translated offset",
	"mm2Running":       "MirrorMaker 2 status",
	"source.start":     "source log start offset",
	"sourceGroup":      "state of the group on the source",
	"sync":             "offset sync",
	"target.end":       "target log end offset",
	"target.start":     "target log start offset",
	"targetGroup":      "target group",
	"targetGroup.type": "target group type",
	"targetTopic":      "target topic",
}

// factLabel returns the name that messages use for the value with the given JSON key. A key without a label is returned
// as is.
func factLabel(key string) string { return cmp.Or(factLabels[key], key) }

func unknownFailover(missing string, reason *snapshot.UnknownReason) Prediction {
	reason = snapshot.OrNotRequested(reason)
	why := reason.String()
	if reason.Code != snapshot.ReasonNotPasted {
		why = fmt.Sprintf("the %s is unknown (%s)", factLabel(missing), why)
	}
	return Prediction{
		Outcome:      finding.OutcomeUnknown,
		MissingField: missing,
		ResumePoint:  finding.ResumePoint{Why: why},
	}
}

// setUndetermined makes the outcome unknown, but keeps the record counts.
func (p *Prediction) setUndetermined(missingField, why string) {
	p.Outcome = finding.OutcomeUnknown
	p.MissingField = missingField
	p.Why = why
}
