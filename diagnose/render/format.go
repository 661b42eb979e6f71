package render

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// formatObserved joins names and values on one line: "committed source 500 · target 405".
func formatObserved(s term.Screen, o finding.NamedValues) string {
	parts := make([]string, len(o))
	for i, n := range o {
		parts[i] = formatNamed(s, n)
		if term.DisplayWidth(parts[i]) <= 40 { // keep a short name and value on one line; a long one, such as a list, may wrap
			parts[i] = nbsp(parts[i])
		}
	}
	return strings.Join(parts, " "+s.DotSeparator()+" ")
}

// formatNamed formats a name and its value. If the name ends in "Ms", a large value is shown as a timestamp and a small one as a duration.
func formatNamed(s term.Screen, n snapshot.NameValue) string {
	name := observedLabel(n.Name)
	v := reflect.ValueOf(n.Value)
	if base, ok := strings.CutSuffix(name, "Ms"); ok && v.IsValid() && v.CanInt() {
		const year2001 = 978307200000
		if ms := v.Int(); ms >= year2001 {
			return splitCamelCase(s, base) + " " + time.UnixMilli(ms).UTC().Format("2006-01-02 15:04:05Z")
		} else if ms >= 0 {
			return splitCamelCase(s, base) + " " + finding.FormatAge(ms)
		}
	}
	if strings.Contains(name, ".") {
		return s.Sanitize(name) + " = " + formatValue(s, n.Value)
	}
	return splitCamelCase(s, name) + " " + formatValue(s, n.Value)
}

// splitCamelCase turns "sourceOffset" into "source offset". Configuration keys are left unchanged.
func splitCamelCase(s term.Screen, name string) string {
	if strings.ContainsAny(name, ".-_ ") {
		return s.Sanitize(name)
	}
	var b strings.Builder
	lower := false
	for _, r := range name {
		if unicode.IsUpper(r) && lower {
			b.WriteByte(' ')
			r = unicode.ToLower(r)
		}
		lower = unicode.IsLower(r) || unicode.IsDigit(r)
		b.WriteRune(r)
	}
	return s.Sanitize(b.String())
}

func formatValue(s term.Screen, x any) string {
	v := reflect.ValueOf(x)
	if !v.IsValid() {
		return "none"
	}
	if t, ok := x.(fmt.Stringer); ok {
		return s.Sanitize(t.String())
	}
	switch {
	case v.Kind() == reflect.Pointer && v.IsNil():
		return "none"
	case v.Kind() == reflect.Pointer:
		return formatValue(s, v.Elem().Interface())
	case v.Kind() == reflect.Slice || v.Kind() == reflect.Array:
		if v.Len() == 0 {
			return "none"
		}
		parts := make([]string, v.Len())
		for i := range parts {
			parts[i] = formatValue(s, v.Index(i).Interface())
		}
		return joinFirst(s, parts, 5)
	case v.Kind() == reflect.String && v.Len() == 0:
		return `""`
	}
	return s.Sanitize(fmt.Sprint(x))
}

// formatOffset formats an offset for a table cell: "none" if it is known to be absent, "?" if it is unknown. It has no
// thousands separators, so that it can be pasted into a command.
func formatOffset(f snapshot.Fact[int64]) string {
	n, state := f.Get()
	switch state {
	case snapshot.Known:
		return strconv.FormatInt(n, 10)
	case snapshot.Absent:
		return "none"
	}
	return "?"
}

// joinFirst joins the first n items with commas and counts the rest, as in "a, b and 3 more". A single extra item is
// listed instead of counted.
func joinFirst(s term.Screen, list []string, n int) string {
	if len(list) <= n+1 {
		return strings.Join(list, ", ")
	}
	return strings.Join(list[:n], ", ") + " and " + finding.FormatCount(len(list)-n) + " more"
}
