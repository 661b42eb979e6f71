package lint

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findToleratedErrors reports errors.tolerance=all on the source connector. Connect then skips a record that a transform
// or converter fails on, and since 3.2.0 (KIP-779) also one that the producer fails to write. It still commits the source
// offset, so the record is never retried.
func findToleratedErrors(f *flow) problems {
	value, tolerance := f.stringSetting(conf.SourceConnector, mm2.KeyErrorsTolerance)
	if !tolerance.isValid || !strings.EqualFold(value, "all") {
		return nil
	}
	return problems{toleratedErrors{tolerance: tolerance, skipsFailedWrites: f.setup.mayBeAtLeast(3, 2, 0)}}
}

type toleratedErrors struct {
	tolerance         setting
	skipsFailedWrites bool
}

func (p toleratedErrors) describe() draft {
	f := p.tolerance.flow
	severity, failure := finding.Warning, "that a transform or converter fails on"
	if p.skipsFailedWrites {
		failure += ", and from 3.2 on every record that cannot be written to " + f.Target + ", such as one that is too large"
	} else if !f.hasTransforms() {
		severity = finding.Info // ByteArrayConverter does not fail
	}
	fixes := p.tolerance.changeFix("none")
	fixes[0].text += "; such a record then stops the task until its cause is fixed. " +
		"`mm2doctor compare` finds records that are already missing."
	return draft{
		slug:     slugs.ErrorsTolerated,
		severity: severity,
		at:       p.tolerance.location(),
		flow:     f.Name(),
		about:    "errors.tolerance",
		cause:    " is all, so the source connector drops every record " + failure + ".",
		consequence: "Dropped records are missing on " + f.Target + " for good, while the connector stays RUNNING and shows " +
			"no replication lag.",
		fixes: fixes,
	}
}

// findTransforms reports transforms after which the target's records differ from the source's. They are deliberate, so
// this is only information, except for a router, and for a Filter without a predicate, which drops everything.
func findTransforms(f *flow) (found problems) {
	aliases, transforms := f.stringSetting(conf.SourceConnector, mm2.KeyTransforms)
	if !transforms.isValid {
		return nil
	}
	mayBeRenamed := false // by an earlier transform
	for _, alias := range mm2.SplitList(aliases) {
		p := changingTransform{alias: alias}
		p.class, p.typ = f.stringSetting(conf.SourceConnector, "transforms."+alias+".type")
		p.effect = conf.EffectOfTransform(p.class)
		if ofRouter := checkRegexRouter(p.typ, alias, mayBeRenamed); ofRouter != nil {
			_, renames := ofRouter.(router)
			found, mayBeRenamed = append(found, ofRouter), mayBeRenamed || renames
			continue
		}
		mayBeRenamed = mayBeRenamed || p.effect == conf.RenamesTopic || p.effect == conf.UnknownEffect
		if !p.typ.isValid || p.class == "" || p.effect == conf.KeepsRecords {
			continue
		}
		if p.effect == conf.RenamesTopic {
			found = append(found, newRouter(p.typ, alias))
			continue
		}
		p.predicate, _ = f.StringSetting(conf.SourceConnector, "transforms."+alias+".predicate")
		p.dropsAll = p.effect == conf.DropsRecords && p.predicate == "" && f.isComplete(conf.SourceConnector)
		found = append(found, p)
	}
	return found
}

type changingTransform struct {
	typ                     setting
	alias, class, predicate string
	effect                  conf.TransformEffect
	dropsAll                bool
}

var transformEffects = map[conf.TransformEffect]string{
	conf.UnknownEffect: "is not one of Kafka's own, and may drop records or change their keys, values, headers, timestamps " +
		"or partitions",
	conf.DropsRecords:   "drops records",
	conf.ChangesKeys:    "changes keys",
	conf.ChangesValues:  "changes values",
	conf.ChangesHeaders: "changes headers",
}

// withoutTransform takes a transform out of the source connector's list.
func (f *flow) withoutTransform(alias string) change {
	return f.setting(conf.SourceConnector, mm2.KeyTransforms).withoutElements(func(a string) bool { return a == alias })
}

func (p changingTransform) describe() draft {
	f, alias := p.typ.flow, printable(p.alias)
	unlist := f.withoutTransform(p.alias)
	d := draft{
		slug:        slugs.RecordsTransformed,
		severity:    finding.Info,
		at:          p.typ.location(),
		flow:        f.Name(),
		cause:       fmt.Sprintf("The transform %s (%s) %s", alias, printable(shortName(p.class)), transformEffects[p.effect]),
		consequence: "After a failover, consumers do not get the same records as on " + f.Source + ".",
		fixes:       f.setup.fixBy(unlist, "If consumers on %s need every record unchanged, remove %s from transforms.", f.Target, alias),
	}
	if p.effect == conf.UnknownEffect {
		d.consequence = "After a failover, consumers may not get the same records as on " + f.Source + "."
	}
	if p.predicate != "" {
		d.cause += ", depending on the predicate " + printable(p.predicate)
	}
	if p.dropsAll {
		d.severity = finding.Warning
		d.cause += ", and without a predicate it drops all of them"
		d.consequence = "Nothing is replicated to " + f.Target + "."
		d.fixes = f.setup.fixBy(unlist, "Name a predicate in %stransforms.%s.predicate, or remove %[2]s from transforms.", p.typ.flowPrefix(), alias)
	}
	d.cause += "."
	return d
}
