package lint

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// invalidValue is a value that Kafka rejects, or reads differently than intended.
type invalidValue struct {
	value
	fault valueFault
	valueFacts
}

// valueFacts holds the details that a finding about an invalid value needs for its text and its fix. Each valueFault
// uses only a few of the fields.
type valueFacts struct {
	correction *string // the value that was meant; nil if that is unknown
	element    string  // the part of a list that is at fault
	number     int64
	expected   string      // what the setting accepts, such as "an integer"
	reason     string      // why a parser rejects the value
	since      mm2.Version // the first release that rejects the value
	before     mm2.Version // the first release that accepts it again
	// isOnlyPossible lowers an error to a warning, because the value may work, for example on an older release.
	isOnlyPossible bool
}

func (v value) invalid(fault valueFault, facts valueFacts) problems {
	return problems{invalidValue{v, fault, facts}}
}

// correctable returns the problem of an invalid value for which the intended value is known.
func (v value) correctable(fault valueFault, correction string) problems {
	return v.invalid(fault, valueFacts{correction: &correction})
}

func invalidValueIn(found problems) (invalidValue, bool) {
	for _, p := range found {
		if invalid, ok := p.(invalidValue); ok && invalid.fault != allowedLater { // current releases run with that value
			return invalid, true
		}
	}
	return invalidValue{}, false
}

func (p invalidValue) describe() draft {
	wording := valueWordings[p.fault]
	about, cause := splitWording(wording.cause)
	d := draft{
		slug:             wording.slug,
		severity:         wording.severity,
		at:               p.at,
		about:            p.fillIn(about),
		cause:            p.fillIn(cause),
		fixes:            p.faultToFix().fixes(),
		harmsOnlyOffsets: p.fault == groupsWithSpaces,
	}
	if p.isOnlyPossible {
		d.severity = finding.Warning
	}
	if p.fault == noGroups && !slices.ContainsFunc(p.setup.files.runningFlowsAt(p.at), (*flow).syncsGroupOffsets) {
		d.severity = finding.Info // a decision, and nothing contradicts it
	}
	if d.severity == finding.Error {
		d.consequence = "The setting does not work as intended, or MirrorMaker 2 does not start."
	}
	return d
}

// faultToFix returns the fault whose fix should be suggested. That is not always p, because p's corrected value may be
// invalid too. For example, removing quotes may leave a pattern that Java rejects.
func (p invalidValue) faultToFix() invalidValue {
	const maxCorrections = 4
	for range maxCorrections {
		if p.correction == nil || *p.correction == p.raw {
			break
		}
		corrected := p.withText(*p.correction)
		corrected.entry = nil
		next, isInvalid := invalidValueIn(corrected.check())
		if !isInvalid {
			break
		}
		p = next
	}
	return p
}

func (p invalidValue) fixes() []remedy {
	if p.correction != nil {
		fix := p.setup.changeValueFix(p.at, *p.correction)
		fix[0].isUncertain = p.isCorrectionGuessed()
		fix[0].changes[0].isCertain = !fix[0].isUncertain
		return fix
	}
	if wording := valueWordings[p.fault]; wording.removesKey {
		return p.setup.fixBy(removal(p.at), "%s", p.fillIn(wording.advice))
	}
	if advice := valueWordings[p.fault].advice; advice != "" {
		return textFix(p.setup.mode, p.fillIn(advice))
	}
	return nil
}

// isCorrectionGuessed is false if the correction is the written value in another form.
func (p invalidValue) isCorrectionGuessed() bool {
	switch p.fault {
	case secondSeparator, quotedValue, quotedPattern, notAllowed, allowedLater, emptyElement, repeatedElement:
		return false
	case commentInValue: // a path or a name may contain a word such as #1
		return p.isText() && len(p.constraints()) == 0 && !strings.Contains(p.raw, "# ")
	case notABoolean: // every unknown word is taken for true
		return *p.correction == "true"
	}
	return true
}

// fillIn replaces the names in braces, such as {value}, in a text of valueWordings with this problem's facts.
func (p invalidValue) fillIn(text string) string {
	correction := ""
	if p.correction != nil {
		correction = *p.correction
	}
	releases := "before " + shortVersion(p.before)
	if !p.since.IsZero() {
		releases = "from " + shortVersion(p.since) + " and " + releases
	}
	return strings.NewReplacer(
		"{key}", p.at.key,
		"{name}", p.name,
		`"{value}"`, strconv.Quote(printable(p.text)),
		"{value}", printable(p.text),
		"{class}", p.text,
		`"{raw}"`, strconv.Quote(printable(p.raw)),
		"{list}", quotedList(mm2.SplitList(p.text)),
		`"{element}"`, strconv.Quote(printable(p.element)),
		"{element}", printable(p.element),
		"{stem}", strings.TrimSuffix(p.element, "*"),
		"{filtered}", strings.TrimSuffix(p.filtered(), "s"),
		"{correction}", correction,
		"{number}", strconv.FormatInt(p.number, 10),
		"{duration}", formatSeconds(p.number),
		"{expected}", p.expected,
		"{reason}", p.reason,
		"{since}", shortVersion(p.since),
		"{before}", shortVersion(p.before),
		"{releases}", releases,
		"{version}", p.setup.version.String(),
		"{recommended}", mm2.RecommendedRelease.String(),
	).Replace(text)
}

func formatSeconds(n int64) string {
	switch {
	case n >= 2*day:
		return fmt.Sprintf("%.1f days", float64(n)/day)
	case n >= 2*hour:
		return fmt.Sprintf("%.1f hours", float64(n)/hour)
	}
	return fmt.Sprintf("%d minutes", n/60)
}
