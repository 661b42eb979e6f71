package lint

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// headerConverter is what writes the headers of the replicated records.
type headerConverter struct {
	setting        // the connector's or, in dedicated mode and Strimzi, the worker's; not given if a worker file decides
	class   string // empty if unknown
}

// headerConverter returns the source connector's own header converter, or else its worker's.
func (f *flow) headerConverter() headerConverter {
	const source, key = conf.SourceConnector, mm2.KeyHeaderConverter
	own, isOwn := f.ExplicitSetting(source, key)
	ofWorker, _ := f.ExplicitSetting(conf.Worker, key)
	c := headerConverter{setting: f.newSetting(source, key, own)}
	switch {
	case isOwn:
		c.class = own.Value
	case !f.isComplete(source):
	case f.setup.worker != nil:
		c.class = cmp.Or(f.setup.worker.value(key), mm2.SimpleHeaderConverterClass)
	case !f.setup.isOnConnect():
		c.setting, c.class = f.newSetting(conf.Worker, key, ofWorker), ofWorker.Value
	}
	if c.class = strings.TrimSpace(c.class); isUnresolved(c.class) {
		c.class = ""
	}
	return c
}

// headerInsertion is a transform of the source connector that adds a header which is not bytes.
type headerInsertion struct {
	typ   setting
	alias string
}

func (f *flow) headerInsertion() (insertion headerInsertion, exists bool) {
	aliases, _ := f.StringSetting(conf.SourceConnector, mm2.KeyTransforms)
	for _, alias := range mm2.SplitList(aliases) {
		class, typ := f.stringSetting(conf.SourceConnector, "transforms."+alias+".type")
		if mm2.RejectsInsertedHeader(mm2.ByteArrayConverterClass, class) {
			return headerInsertion{typ: typ, alias: alias}, true
		}
	}
	return headerInsertion{}, false
}

// findHeaderConflicts reports a header converter that rejects an inserted header, or that changes the replicated ones.
// Without such a transform, findWrongConverters reports the converters that a flow sets itself.
func findHeaderConflicts(f *flow) problems {
	converter := f.headerConverter()
	if !f.HasComponent(conf.SourceConnector) || converter.class == "" {
		return nil
	}
	insertion, insertsHeader := f.headerInsertion()
	switch keepsBytes := mm2.EffectOfConverter(converter.class) == mm2.KeepsBytes; {
	case insertsHeader && keepsBytes:
		return problems{rejectedHeader{insertion, converter}}
	case insertsHeader:
		return problems{reencodedForInsertion{insertion, converter}}
	case !keepsBytes && !converter.isGiven() && f.setup.worker != nil:
		return problems{inheritedHeaderConverter{converter}}
	}
	return nil
}

// choiceFix has no steps, because only the user knows whether the source's records have headers, and what relies on the
// inserted one. It may be all that prevents a replication loop.
func (i headerInsertion) choiceFix() []remedy {
	f := i.typ.flow
	key := cmp.Or(f.newSettingOf(conf.SourceConnector, mm2.KeyHeaderConverter, "").key, mm2.KeyHeaderConverter)
	return f.setup.textOnlyFix("Do the records on %s have headers? If not, set %s = %s on the source connector. If so, none of "+
		"Kafka's converters both keeps them and accepts InsertHeader: replace %s by a transform that adds bytes, or remove it "+
		"if nothing relies on its header.", f.Source, key, mm2.SimpleHeaderConverterClass, printable(i.alias))
}

type rejectedHeader struct {
	insertion headerInsertion
	converter headerConverter
}

func (p rejectedHeader) describe() draft {
	f, origin := p.insertion.typ.flow, ""
	if !p.converter.isGiven() {
		origin = ", from the worker"
	}
	consequence := "The source task fails on the first record that gets the header, and replication stops."
	if tolerance, _ := f.StringSetting(conf.SourceConnector, mm2.KeyErrorsTolerance); strings.EqualFold(tolerance, "all") {
		consequence = "With errors.tolerance = all, every record that gets the header is dropped, while the connector stays RUNNING."
	}
	return draft{
		slug:     slugs.InsertedHeaderRejected,
		severity: finding.Error,
		at:       p.insertion.typ.location(),
		flow:     f.Name(),
		cause: fmt.Sprintf("The transform %s (InsertHeader) adds a header that is not bytes. header.converter is "+
			"ByteArrayConverter%s, which accepts only bytes.", printable(p.insertion.alias), origin),
		consequence: consequence,
		fixes:       p.insertion.choiceFix(),
	}
}

// reencodedForInsertion is a header converter that accepts the inserted header, and changes the replicated ones.
type reencodedForInsertion struct {
	insertion headerInsertion
	converter headerConverter
}

func (p reencodedForInsertion) describe() draft {
	c, f := p.converter, p.converter.flow
	d := draft{
		slug:     slugs.ConverterMissing,
		severity: finding.Warning,
		at:       c.location(),
		flow:     f.Name(),
		cause: fmt.Sprintf("The header converter is %s, which re-encodes header values. ByteArrayConverter would fail on the "+
			"header of the transform %s (InsertHeader).", shortName(c.class), printable(p.insertion.alias)),
		consequence: changedHeadersImpact(f),
		fixes:       p.insertion.choiceFix(),
	}
	if !c.isGiven() {
		return d
	}
	d.slug = slugs.NonBytearrayConverter
	if isStatedChoice := shortName(c.class) == shortName(mm2.SimpleHeaderConverterClass); isStatedChoice {
		d.severity = finding.Info
		d.fixes = f.setup.textOnlyFix("If the records on %s have headers, replace %s by a transform that adds bytes.",
			f.Source, printable(p.insertion.alias))
	}
	return d
}

// inheritedHeaderConverter comes from a Connect worker. Its default, SimpleHeaderConverter, writes bytes as Base64.
type inheritedHeaderConverter struct{ headerConverter }

func (p inheritedHeaderConverter) describe() draft {
	return draft{
		slug:        slugs.ConverterMissing,
		severity:    finding.Warning,
		at:          p.location(),
		flow:        p.flow.Name(),
		cause:       fmt.Sprintf("The %s has no %s, and the worker's is %s, which re-encodes header values.", p.component, p.key, shortName(p.class)),
		consequence: changedHeadersImpact(p.flow),
		fixes:       p.addFix(mm2.ByteArrayConverterClass),
	}
}

func changedHeadersImpact(f *flow) string {
	return "If records have headers, consumers on " + f.Target + " read other values than on " + f.Source + "."
}
