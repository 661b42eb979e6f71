package cmdline

import (
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
)

// MinArgs requires at least n positional arguments. With fewer, text is the usage error.
func MinArgs(n int, text string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) < n {
			return problem.Usagef("%s", text)
		}
		return nil
	}
}

// ParseFailOn parses --fail-on. It returns 0 for "never".
func ParseFailOn(s string) (finding.Severity, error) {
	switch s {
	case "error":
		return finding.Error, nil
	case "warning":
		return finding.Warning, nil
	case "info":
		return finding.Info, nil
	case "never":
		return 0, nil
	}
	return 0, problem.Usagef("--fail-on %s: must be one of error, warning, info, never", s)
}

// SuggestName returns a sentence for a user who typed an unknown name. It offers similar names or, if there are none,
// lists some of the known ones. kind is a noun such as "topic" or "group".
func SuggestName(kind string, known []string, typed string) string {
	if near := finding.SimilarNames(known, typed); len(near) > 0 {
		return "Did you mean " + strings.Join(near, " or ") + "?"
	}
	const some = 8
	known = sorted.Set(known)
	switch n := len(known); {
	case n == 0:
		return "None were found."
	case n > some:
		return fmt.Sprintf("Found %s and %s more.", strings.Join(known[:some], ", "), finding.FormatCount(n-some))
	}
	return fmt.Sprintf("Found these %ss: %s.", kind, strings.Join(known, ", "))
}

// DefaultBudget is the default --read-budget: how many bytes of records to read from the replicated topics, and for how long.
const (
	DefaultBudget   = "auto,5m"
	AutoBudgetUsage = "; auto is 1GB, or 1MB per partition if that is more"
)

// ParsePositiveDuration parses a positive duration, also accepting days ("30d").
func ParsePositiveDuration(s string) (time.Duration, error) {
	if n, ok := strings.CutSuffix(s, "d"); ok {
		days, err := strconv.ParseFloat(n, 64)
		if err == nil && days > 0 && days < 36500 {
			return time.Duration(days * 24 * float64(time.Hour)), nil
		}
	} else if d, err := time.ParseDuration(s); err == nil && d > 0 {
		return d, nil
	}
	return 0, problem.Usagef("--keep %s: must be a duration such as 30d, 12h or 90m", s)
}

// ParseRenames parses the OLD=NEW values of a flag into a map. It rejects two new names for one old name, and one new
// name for two old names.
func ParseRenames(flag string, values []string) (map[string]string, error) {
	out, olds := map[string]string{}, map[string]string{}
	for _, v := range values {
		old, now, ok := strings.Cut(v, "=")
		if !utf8.ValidString(v) {
			return nil, problem.Usagef("%s %q: not valid UTF-8, which Kafka requires for names; check the encoding of your terminal or script", flag, v)
		}
		if !ok || old == "" || now == "" {
			return nil, problem.Usagef("%s %s: must be OLD=NEW", flag, v)
		}
		if before, twice := out[old]; twice && before != now {
			return nil, problem.Usagef("%s: %s is mapped to two names, %s and %s", flag, old, before, now)
		}
		if other, twice := olds[now]; twice && other != old {
			return nil, problem.Usagef("%s: %s and %s would both become %s; their offsets would overwrite each other", flag, min(old, other), max(old, other), now)
		}
		out[old], olds[now] = now, old
	}
	return out, nil
}

// ParseGroupMap parses --group-map. Kafka accepts any group ID, so a list of pairs, or a name with the CR of a Windows
// text file, would silently create a group that no consumer uses.
func ParseGroupMap(values []string) (map[string]string, error) {
	for _, v := range values {
		old, now, _ := strings.Cut(v, "=")
		_, afterComma, _ := strings.Cut(now, ",")
		switch {
		case old == "": // ParseRenames reports it
		case strings.Contains(afterComma, "="), strings.HasSuffix(now, ","):
			return nil, problem.Usagef("--group-map %q: specify one pair, and repeat the flag for more", v)
		case now != strings.TrimSpace(now), strings.ContainsFunc(now, unicode.IsControl):
			return nil, problem.Usagef("--group-map %q: the new name has a control character, or a space at its start "+
				"or end, so consumers would not find the offsets; remove it", v)
		}
	}
	return ParseRenames("--group-map", values)
}

// ParseTopicMap parses --topic-map. Unlike group IDs, topic names cannot contain "," or "=", so a value with these is rejected as an
// attempt to pass a list.
func ParseTopicMap(values []string) (map[string]string, error) {
	for _, v := range values {
		if old, now, _ := strings.Cut(v, "="); old != "" && strings.ContainsAny(now, ",=") {
			return nil, problem.Usagef("--topic-map %s: specify one pair, and repeat the flag for more", v)
		}
	}
	return ParseRenames("--topic-map", values)
}

// ParseBudget parses --read-budget as "BYTES,DURATION". Either part may be omitted.
func ParseBudget(s string) (fetch.ReadBudget, error) {
	var b fetch.ReadBudget
	bytes, d, _ := strings.Cut(s, ",")
	if _, err := ParseSize(bytes); err != nil && d == "" { // sizes are tried first, so "5m" alone means 5 MB
		if _, err := time.ParseDuration(bytes); err == nil {
			bytes, d = "auto", bytes
		}
	}
	if bytes = strings.TrimSpace(bytes); strings.EqualFold(bytes, "auto") {
		b.Bytes, b.BytesPerPartition = 1<<30, 1<<20
	} else if bytes != "" {
		n, err := ParseSize(bytes)
		if err != nil {
			return b, err
		}
		b.Bytes = n
	}
	if d = strings.TrimSpace(d); d != "" {
		t, err := time.ParseDuration(d)
		if err != nil || t <= 0 {
			return b, problem.Usagef("--read-budget %s: %q is not a duration above zero, such as 60s or 5m", s, d)
		}
		b.Time = t
	}
	return b, nil
}

// ParseSize parses a byte count such as 1048576, 256KB, 64MiB or 1GB. Units are powers of 1024.
func ParseSize(s string) (int64, error) {
	up := strings.ToUpper(s)
	units := []struct {
		name  string
		shift int
	}{{"KIB", 10}, {"MIB", 20}, {"GIB", 30}, {"TIB", 40}, {"KB", 10}, {"MB", 20}, {"GB", 30}, {"TB", 40}, {"K", 10}, {"M", 20}, {"G", 30}, {"T", 40}, {"B", 0}, {"", 0}}
	for _, u := range units {
		n, ok := strings.CutSuffix(up, u.name)
		if !ok {
			continue
		}
		v, err := strconv.ParseFloat(strings.TrimSpace(n), 64)
		bytes := v * float64(int64(1)<<u.shift)
		if isInRange := 1 <= bytes && bytes < 1<<62; err != nil || !isInRange {
			break
		}
		return int64(bytes), nil
	}
	return 0, problem.Usagef("--read-budget: %q is not a size such as 256MB or 1GB", s)
}
