package mm2

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// Version is a Kafka version number with an optional vendor suffix, such as "ccs" in "3.9.1-ccs". Vendor numbering such as Confluent's
// 7.6.0 is not converted; see ParseVendorBuild. The zero value means unknown.
type Version struct {
	Major, Minor, Patch int
	Suffix              string
}

// versionForm matches a version string. The third component is the patch level only if it starts with a digit.
var versionForm = lazy.MustCompile(`^v?(\d{1,6})\.(\d{1,6})(?:\.(\d{1,6})(?:[.+_-](.+))?|[+_-](.+)|\.(\D.*))?$`)

// ParseVersion parses "3.9", "3.9.1", "v3.9.1", "3.9.1-suffix" or "3.9.1.suffix". It does not check that the release exists.
func ParseVersion(s string) (Version, error) {
	m := versionForm.FindStringSubmatch(strings.TrimSpace(s))
	if m == nil {
		return Version{}, fmt.Errorf("%q is not a Kafka version: expected numbers such as 3.9.1", s)
	}
	return Version{atoiOrZero(m[1]), atoiOrZero(m[2]), atoiOrZero(m[3]), m[4] + m[5] + m[6]}, nil
}

// V returns the version major.minor.patch.
func V(major, minor, patch int) Version { return Version{Major: major, Minor: minor, Patch: patch} }

// IsZero reports whether the version is unknown.
func (v Version) IsZero() bool { return v == Version{} }

func (v Version) String() string {
	s := fmt.Sprintf("%d.%d.%d", v.Major, v.Minor, v.Patch)
	if v.Suffix != "" {
		s += "-" + v.Suffix
	}
	return s
}

// Compare orders versions numerically, ignoring the suffix.
func (v Version) Compare(o Version) int {
	return cmp.Or(cmp.Compare(v.Major, o.Major), cmp.Compare(v.Minor, o.Minor), cmp.Compare(v.Patch, o.Patch))
}

func (v Version) AtLeast(major, minor, patch int) bool { return v.Compare(V(major, minor, patch)) >= 0 }

func (v Version) Before(major, minor, patch int) bool { return !v.AtLeast(major, minor, patch) }

// releases lists each minor version with its last patch release: {3, 6, 2} stands for 3.6.0 to 3.6.2.
// An entry silences the warning about newer releases, so add one only after comparing its settings and connect/mirror.
var releases = []struct{ major, minor, last int }{
	{2, 4, 1}, {2, 5, 1}, {2, 6, 3}, {2, 7, 2}, {2, 8, 2}, {3, 0, 2}, {3, 1, 2}, {3, 2, 3}, {3, 3, 2}, {3, 4, 1}, {3, 5, 2},
	{3, 6, 2}, {3, 7, 2}, {3, 8, 1}, {3, 9, 2}, {4, 0, 2}, {4, 1, 2}, {4, 2, 1}, {4, 3, 2}, {4, 4, 0},
}

// Releases returns every known Kafka release that includes MirrorMaker 2, in ascending order.
func Releases() []Version {
	var out []Version
	for _, l := range releases {
		for p := 0; p <= l.last; p++ {
			out = append(out, V(l.major, l.minor, p))
		}
	}
	return out
}

func NewestRelease() Version {
	newest := releases[len(releases)-1]
	return V(newest.major, newest.minor, newest.last)
}

// UnreleasedFixVersions returns the versions that Jira lists as fix versions but that were never published.
func UnreleasedFixVersions() []Version {
	return []Version{V(3, 3, 3), V(3, 4, 2), V(3, 5, 3), V(3, 6, 3)}
}

func (v Version) IsKnownRelease() bool {
	for _, l := range releases {
		if l.major == v.Major && l.minor == v.Minor {
			return v.Patch >= 0 && v.Patch <= l.last
		}
	}
	return false
}

// WasNeverReleased reports whether v appears in Jira as a fix version but was never published.
func (v Version) WasNeverReleased() bool {
	return slices.Contains(UnreleasedFixVersions(), V(v.Major, v.Minor, v.Patch))
}

// TranslationGeneration identifies one of the five offset translation algorithms in MirrorMaker 2's history. Zero means unknown.
type TranslationGeneration uint8

// Each offset translation algorithm is named after the release that introduced it: Gen341 came with 3.4.1.
const (
	Gen24  TranslationGeneration = 1 + iota // 2.4.0 - 3.2.3: uses the source offset untranslated if there is no offset sync
	Gen33                                   // 3.3.0 - 3.4.0: requires an offset sync (KAFKA-12635)
	Gen341                                  // 3.4.1 - 3.5.1: keeps 64 syncs per partition (KAFKA-12468, KAFKA-13659, KAFKA-14666)
	Gen352                                  // 3.5.2 - 3.7.0: chooses better which of the syncs to keep (KAFKA-15202)
	Gen371                                  // 3.7.1 and later: keeps older syncs across task restarts (KAFKA-15905)
)

// String returns the algorithm's number, from "G1" (oldest) to "G5" (newest).
func (g TranslationGeneration) String() string {
	if g < Gen24 || g > Gen371 {
		return "unknown generation"
	}
	return "G" + strconv.Itoa(int(g))
}

// TranslationGeneration returns the offset translation algorithm that v uses, or 0 if v is unknown or predates MirrorMaker 2 (2.4.0).
func (v Version) TranslationGeneration() TranslationGeneration {
	switch {
	case v.Before(2, 4, 0):
		return 0
	case v.Before(3, 3, 0):
		return Gen24
	case v.Before(3, 4, 1):
		return Gen33
	case v.Before(3, 5, 2):
		return Gen341
	case v.Before(3, 7, 1):
		return Gen352
	}
	return Gen371
}

// SyncEmissionRule identifies one of the three rules by which the source task decides to emit an offset sync. Zero means unknown.
type SyncEmissionRule uint8

const (
	Emission24  SyncEmissionRule = 1 + iota // 2.4.0 - 3.4.0: emits a sync when source and target offsets drift apart; drops syncs if too many are in flight (KAFKA-12558)
	Emission341                             // 3.4.1 - 3.6.2: emits a sync every offset.lag.max offsets; queues the newest unsent sync per partition (KAFKA-14610)
	Emission37                              // 3.7.0 and later: also emits a sync for the last record on each offset commit (KAFKA-15906)
)

// String returns the rule's number, from "E1" (oldest) to "E3" (newest).
func (e SyncEmissionRule) String() string {
	if e < Emission24 || e > Emission37 {
		return "unknown emission"
	}
	return "E" + strconv.Itoa(int(e))
}

// SyncEmissionRule returns the rule by which v emits offset syncs, or 0 for versions before 2.4.0.
func (v Version) SyncEmissionRule() SyncEmissionRule {
	switch {
	case v.Before(2, 4, 0):
		return 0
	case v.Before(3, 4, 1):
		return Emission24
	case v.Before(3, 7, 0):
		return Emission341
	}
	return Emission37
}
