package report

import (
	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

// conclusion has the parts of a report that follow from its verdict.
type conclusion struct {
	summary  finding.Summary
	flows    []finding.FlowInfo
	question *finding.OpenQuestion // nil if no command would decide anything
}

// conclude takes the body with its findings in the order of the report, so that it agrees with the screen that is made from that.
func conclude(d *causes.Diagnosis, b *body, summary finding.Summary) conclusion {
	c := conclusion{summary: summary, flows: judgedFlows(d.Model, b, summary.Verdict)}
	isUnknownWithoutFinding := summary.Verdict == finding.VerdictUnknown && summary.Errors+summary.Warnings == 0
	if q := mostOpenQuestion(d); !summary.IsOnlyPending && (isUnknownWithoutFinding || isLeftOpenByFindings(b, summary.Verdict, q)) {
		c.question = q
	}
	if b.SuspectedStop != nil {
		a := b.Answer()
		if isExplainedByLog := a.Lead != nil && a.Lead.Code == codes.TroubleInLog; !isExplainedByLog {
			c.question = b.questionOfStop
		}
		if a.Stop != nil {
			c.summary.Text = a.Stop.Text + "; " + summary.Text
		}
	}
	switch at := flowWithSilentWorker(d.Model, b.Flows); {
	case at < 0:
	case isUnknownWithoutFinding || c.question != nil:
		c.question = silentWorkerQuestion(d.Model.Flows[at])
	default: // a report with a finding has no open question, unless it suspects a stop
		c.flows[at].SignOfStop += " (`" + listConnectorsCommand(d.Model.Flows[at]) + "` on the worker's host decides)"
	}
	return c
}
