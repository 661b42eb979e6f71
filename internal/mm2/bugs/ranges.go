package bugs

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// VersionSpan is the half-open version range [From, Before). A zero Before means that the newest release is still affected.
type VersionSpan struct{ From, Before mm2.Version }

// Contains reports whether v is in the range, ignoring its suffix.
func (s VersionSpan) Contains(v mm2.Version) bool {
	return v.Compare(s.From) >= 0 && (s.Before.IsZero() || v.Compare(s.Before) < 0)
}

func (s VersionSpan) String() string {
	if s.Before.IsZero() {
		return s.From.String() + " and later"
	}
	return fmt.Sprintf("%v up to but not including %v", s.From, s.Before)
}

// spans parses ranges such as "2.4.0..3.3.0" and "3.4.1..". It panics on bad input, so use it only for the catalogue's literals.
func spans(texts ...string) []VersionSpan {
	var out []VersionSpan
	for _, t := range texts {
		from, before, _ := strings.Cut(t, "..")
		s := VersionSpan{From: mustParseVersion(from)}
		if before != "" {
			s.Before = mustParseVersion(before)
		}
		out = append(out, s)
	}
	return out
}

func mustParseVersion(s string) mm2.Version {
	v, err := mm2.ParseVersion(s)
	if err != nil {
		panic(err)
	}
	return v
}

func (b Bug) AffectsVersion(v mm2.Version) bool {
	return slices.ContainsFunc(b.Affects, func(s VersionSpan) bool { return s.Contains(v) })
}

func (b Bug) affectedText() string {
	if len(b.Affects) == 0 {
		return "no release"
	}
	return strings.Join(lists.Map(b.Affects, VersionSpan.String), ", and ")
}

// inRange returns Yes if every release in r is affected, No if none is, and Unknown otherwise.
func (b Bug) inRange(r mm2.VersionRange) tristate.Value {
	if len(b.Affects) == 0 {
		return tristate.No
	}
	if !r.From.IsZero() && r.From.Compare(r.To) == 0 { // a single version: test it directly, as r.Releases may not list it
		return tristate.Of(b.AffectsVersion(r.From))
	}
	in, out := 0, 0
	for _, v := range r.Releases() {
		if b.AffectsVersion(v) {
			in++
		} else {
			out++
		}
	}
	switch {
	case in > 0 && out == 0 && (!r.To.IsZero() || b.isUnfixed()):
		return tristate.Yes
	case in == 0 && out > 0:
		return tristate.No
	}
	return tristate.Unknown
}

func (b Bug) isUnfixed() bool {
	return slices.ContainsFunc(b.Affects, func(s VersionSpan) bool { return s.Before.IsZero() })
}

// FixVersions returns the releases that introduced the fix, one per release branch, such as 3.5.2, 3.6.1 and 3.7.0. The result is empty if
// the bug is not fixed.
func (b Bug) FixVersions() []mm2.Version {
	if len(b.Affects) == 0 {
		if b.Since.IsZero() {
			return nil
		}
		return []mm2.Version{b.Since}
	}
	if b.isUnfixed() {
		return nil
	}
	out := lists.Map(b.Affects, func(s VersionSpan) mm2.Version { return s.Before })
	if last := out[len(out)-1]; last.Patch > 0 {
		later := mm2.VersionRange{From: mm2.V(last.Major, last.Minor+1, 0)}.Releases()
		out = append(out, later[:min(1, len(later))]...)
	}
	return out
}

// UnfixedMinorVersions returns the affected minor versions, such as "3.3", that never received the fix. It is empty if the bug is not fixed at all.
func (b Bug) UnfixedMinorVersions() []string {
	if b.isUnfixed() {
		return nil
	}
	var out []string
	for _, v := range mm2.Releases() {
		lastOfItsLine := !mm2.V(v.Major, v.Minor, v.Patch+1).IsKnownRelease()
		if lastOfItsLine && b.AffectsVersion(v) {
			out = append(out, fmt.Sprintf("%d.%d", v.Major, v.Minor))
		}
	}
	return out
}
