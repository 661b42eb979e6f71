package lint

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findUnappliedResource reports why the operator has not applied a resource.
func findUnappliedResource(s *setup) (found problems) {
	for _, sign := range conf.FindUnappliedSpec(s.resource) {
		switch at := s.nodeLocation(sign.Node, sign.Path); sign.Reason {
		case conf.ResourceNotReady:
			found = append(found, resourceNotReady{at, cmp.Or(sign.Message, "no reason is given")})
		case conf.ReconciliationPaused:
			found = append(found, reconciliationPaused{at})
		case conf.GenerationPending:
			found = append(found, pendingGeneration{at: at, observed: sign.Observed, current: sign.Current})
		}
	}
	return found
}

// findOperatorRejections reports mistakes in a KafkaMirrorMaker2 resource that show only when the Strimzi operator
// turns it into connectors: duplicate entries, unknown cluster aliases, an empty spec.mirrors, and a Connect cluster
// that is not the target.
func findOperatorRejections(s *setup) (found problems) {
	for _, p := range s.Problems {
		mirrors := s.spec().Field("mirrors")
		switch {
		case p.Kind == conf.DuplicateEntry, p.Kind == conf.UnknownAlias && !s.isPartial():
			at := location{file: s.file, line: p.Line, col: firstColumnOn(s.resource, p.Line), key: p.Key}
			found = append(found, rejectedByOperator{p, at})
		case p.Kind == conf.EmptyMirrorList && mirrors != nil && len(s.mirrors()) == 0 && !s.isPartial():
			found = append(found, noMirrors{s.fieldLocation(mirrors, "spec.mirrors")})
		}
	}
	for _, w := range s.Warnings {
		if w.Kind == conf.ConnectClusterNotTarget {
			found = append(found, workerNotOnTarget{w, s.file})
		}
	}
	return found
}

func firstColumnOn(resource *confdoc.Node, line int) (column int) {
	resource.Walk(func(_ []string, f confdoc.Field) {
		if f.Line == line && column == 0 {
			column = f.Column
		}
	})
	return max(column, 1)
}

type resourceNotReady struct {
	at      location
	message string
}

func (p resourceNotReady) describe() draft {
	return draft{
		slug:        slugs.StrimziNotReady,
		severity:    finding.Warning,
		at:          p.at,
		cause:       "The operator reports the resource as NotReady: " + sentence(printable(p.message)),
		consequence: "Its latest changes are not in effect, and the connectors may not be running.",
		fixes:       textFix(mm2.ModeStrimzi, "Correct what the message names. If it names no setting, the pods' log has the cause."),
	}
}

type reconciliationPaused struct{ at location }

func (p reconciliationPaused) describe() draft {
	return draft{
		slug:        slugs.StrimziNotReady,
		severity:    finding.Warning,
		at:          p.at,
		cause:       "Reconciliation of the resource is paused.",
		consequence: "The operator applies no change and no fix.",
		fixes:       textFix(mm2.ModeStrimzi, "Remove the annotation "+conf.PauseAnnotation+"."),
	}
}

// pendingGeneration is a Strimzi resource whose latest change (its Kubernetes generation) the operator has not yet
// processed.
type pendingGeneration struct {
	at                location
	observed, current string
}

func (p pendingGeneration) describe() draft {
	return draft{
		slug:     slugs.StrimziNotReady,
		severity: finding.Warning,
		at:       p.at,
		cause: fmt.Sprintf("The operator has processed generation %s of the resource, but not yet the current one, %s.",
			printable(p.observed), printable(p.current)),
		consequence: "The latest change is not in effect.",
		fixes:       textFix(mm2.ModeStrimzi, "Wait for the operator. If that takes more than a few minutes, read its log."),
	}
}

type rejectedByOperator struct {
	*conf.Error
	at location
}

func (p rejectedByOperator) describe() draft {
	d := draft{
		slug:        slugs.UnknownAliasInFlow,
		severity:    finding.Error,
		at:          p.at,
		cause:       sentence(p.Reason),
		consequence: "The operator rejects the resource.",
		fixes:       textFix(mm2.ModeStrimzi, sentence(p.Fix)),
	}
	if p.Kind == conf.UnknownAlias { // its reason is about the field with the alias
		d.about, d.cause = p.Key, strings.TrimPrefix(d.cause, p.Key)
	}
	if p.Kind == conf.DuplicateEntry {
		d.slug = slugs.DuplicateKey
		d.cause = sentence(p.Summary + ": " + p.Reason)
		d.consequence = "The operator rejects the resource, or one of the two replaces the other."
	}
	return d
}

type noMirrors struct{ at location }

func (p noMirrors) describe() draft {
	return draft{
		slug:     slugs.StrimziMissingField,
		severity: finding.Warning,
		at:       p.at,
		about:    "spec.mirrors",
		cause:    " is empty, so nothing is replicated.",
		fixes:    textFix(mm2.ModeStrimzi, "Add an entry with the source and its connectors."),
	}
}

// workerNotOnTarget is a mirror whose target is not the cluster that the Connect worker uses, and thus writes to.
type workerNotOnTarget struct {
	conf.Warning
	file string
}

func (p workerNotOnTarget) describe() draft {
	return draft{
		slug:        slugs.ConnectClusterNotTarget,
		severity:    finding.Error,
		at:          location{file: p.file, line: p.Line, col: p.Column, key: p.Key},
		cause:       sentence(p.Text),
		consequence: "Data and checkpoints go to the wrong cluster.",
		fixes:       textFix(mm2.ModeStrimzi, sentence(p.Fix)),
	}
}
