package mm2

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// VendorBuild is a Kafka distribution's version string and the range of Apache releases that it may behave like. Vendors backport changes without
// listing them, so only unmodified Apache builds map to a single release.
type VendorBuild struct {
	Text   string
	Range  VersionRange
	Vendor string // "" for Apache's own numbering
	Why    string // explains to the user how Range follows from Text; "" for a plain Apache release
}

// ExactApacheRelease returns the Apache release that the build behaves like, or false if there is not exactly one.
func (b VendorBuild) ExactApacheRelease() (Version, bool) {
	return b.Range.From, !b.Range.From.IsZero() && b.Range.From.Compare(b.Range.To) == 0
}

// MayBeNewerThanKnown reports whether the build has an unknown numbering, or a later minor version than the newest known release.
func (b VendorBuild) MayBeNewerThanKnown() bool {
	newest := NewestRelease()
	return b.Range.To.IsZero() || b.Range.To.AtLeast(newest.Major, newest.Minor+1, 0)
}

// LowestApacheReleaseOf returns the lowest Apache release that a version string such as "7.6.1-ccs" may stand for. It returns the zero Version if the
// string is invalid or may stand for several minor versions.
func LowestApacheReleaseOf(text string) Version {
	b, err := ParseVendorBuild(text)
	if err != nil || b.Range.From.Major != b.Range.To.Major || b.Range.From.Minor != b.Range.To.Minor {
		return Version{}
	}
	return b.Range.From
}

// confluentToApache maps Confluent Platform versions to Apache Kafka versions (docs.confluent.io, "Supported Versions and
// Interoperability").
var confluentToApache = map[string][2]int{
	"5.4": {2, 4},
	"5.5": {2, 5},
	"6.0": {2, 6},
	"6.1": {2, 7},
	"6.2": {2, 8},
	"7.0": {3, 0},
	"7.1": {3, 1},
	"7.2": {3, 2},
	"7.3": {3, 3},
	"7.4": {3, 4},
	"7.5": {3, 5},
	"7.6": {3, 6},
	"7.7": {3, 7},
	"7.8": {3, 8},
	"7.9": {3, 9},
	"8.0": {4, 0},
	"8.1": {4, 1},
	"8.2": {4, 2},
	"8.3": {4, 3},
}

var (
	strimziTag = lazy.MustCompile(`^(?:.*:)?\d+\.\d+\.\d+[^/:]*-kafka-(\d+\.\d+\.\d+)$`)
	// imageTag matches a container image reference whose tag starts with a version number.
	imageTag       = lazy.MustCompile(`^(?:[\w.-]+(?::\d+)?/)*([\w.-]+):v?(\d[^/:@]*)(?:@sha256:[0-9a-f]+)?$`)
	amqStreams     = lazy.MustCompile(`^kafka-(\d)(\d+)-rhel\d+$`)
	scalaPrefix    = lazy.MustCompile(`^2\.1[123]-(\d+\.\d+)`)
	confluentTag   = lazy.MustCompile(`^(?:cp|confluent)-`)
	buildNumbers   = lazy.MustCompile(`^v?(\d+)\.(\d+)(?:\.(\d+|x))?(.*)$`)
	redhatSuffix   = lazy.MustCompile(`^[.-]redhat-\d+`)
	clouderaSuffix = lazy.MustCompile(`^\.7\.\d+\.\d+`)
	amazonSuffix   = lazy.MustCompile(`^(?:\.tiered|\.kraft|\.\d+|-amzn-\d+)(?:\.kraft|\.tiered)?$`)
	packaging      = lazy.MustCompile(`^-(?:debian|ubuntu|alpine|r\d|rhel|ubi)`)
)

// ParseVendorBuild parses an Apache version, a version with a vendor suffix, a Confluent Platform version or a container image reference. An
// unknown vendor's build may behave like the named patch release or any later one of that minor version.
func ParseVendorBuild(text string) (VendorBuild, error) {
	s := strings.TrimSpace(text)
	b := VendorBuild{Text: s}
	if m := strimziTag.FindStringSubmatch(s); m != nil {
		v, err := ParseVersion(m[1])
		b.Range, b.Vendor, b.Why = ExactVersionRange(v), "Strimzi", "Strimzi images contain unmodified Apache Kafka"
		return b.validate(v, err)
	}
	image := ""
	if m := imageTag.FindStringSubmatch(s); m != nil {
		image, s = m[1], m[2]
		if m := amqStreams.FindStringSubmatch(image); m != nil {
			return withPatchRange(b, "Red Hat", atoiOrZero(m[1]), atoiOrZero(m[2]), 0, "the image is named after the release line")
		}
	}
	if m := scalaPrefix.FindStringSubmatch(s); m != nil {
		s = s[strings.Index(s, "-")+1:]
	}
	m := buildNumbers.FindStringSubmatch(s)
	if m == nil {
		return b, fmt.Errorf("%q is not a Kafka version: expected a version such as 3.9.1, a vendor version such as 7.6.1-ccs, or an image such as strimzi/kafka:0.45.0-kafka-3.9.0", text)
	}
	major, minor, rest := atoiOrZero(m[1]), atoiOrZero(m[2]), m[4]
	patch := atoiOrZero(m[3])
	if line, ok := confluentToApache[fmt.Sprintf("%d.%d", major, minor)]; ok {
		return withPatchRange(b, "Confluent", line[0], line[1], 0, fmt.Sprintf("Confluent %d.%d is built from Apache Kafka %d.%d", major, minor, line[0], line[1]))
	}
	if major > NewestRelease().Major || confluentTag.MatchString(image) {
		return VendorBuild{b.Text, VersionRange{From: V(2, 4, 0)}, "unknown", fmt.Sprintf("%d.%d matches neither Apache's version numbering nor that of a known vendor", major, minor)}, nil
	}
	switch {
	case m[3] == "" && rest == "", m[3] == "x" && rest == "":
		return withPatchRange(b, "", major, minor, 0, "only the release line is specified")
	case m[3] == "x" && amazonSuffix.MatchString(rest):
		return withPatchRange(b, "Amazon MSK", major, minor, 0, "Amazon MSK chooses the patch version")
	case rest == "" || packaging.MatchString(rest) && image != "":
		v := V(major, minor, patch)
		b.Range = ExactVersionRange(v)
		return b.validate(v, nil)
	case redhatSuffix.MatchString(rest):
		return withPatchRange(b, "Red Hat", major, minor, patch, "Red Hat builds Apache Kafka with backports from later releases")
	case clouderaSuffix.MatchString(rest):
		return withPatchRange(b, "Cloudera", major, minor, patch, "Cloudera builds Apache Kafka with backports from later releases")
	case amazonSuffix.MatchString(rest):
		return withPatchRange(b, "Amazon", major, minor, patch, "Amazon builds Apache Kafka with its own changes")
	case strings.HasPrefix(rest, "-ccs"), strings.HasPrefix(rest, "-ce"):
		return withPatchRange(b, "Confluent", major, minor, patch, "the suffix is Confluent's, but the version number is not")
	case len(rest) > 1 && strings.ContainsRune(".-+_", rune(rest[0])):
		return withPatchRange(b, "unknown", major, minor, patch, fmt.Sprintf("the suffix %q is not recognized", rest[1:]))
	}
	return b, fmt.Errorf("%q is not a Kafka version: expected numbers such as 3.9.1", text)
}

// withPatchRange returns a build that may behave like the given patch release or any later one of the same minor version.
func withPatchRange(b VendorBuild, vendor string, major, minor, patch int, why string) (VendorBuild, error) {
	from := V(major, minor, patch)
	b.Vendor, b.Why, b.Range = vendor, why, VersionRange{from, latestEquivalent(from, vendor != "")}
	return b.validate(from, nil)
}

// latestEquivalent returns the newest Apache release that a build based on the given release may behave like. For a vendor's 3.3 or 3.4
// that is 3.5.2: those branches hold unreleased offset translation fixes (KAFKA-12468, KAFKA-14666, KAFKA-15202) that a vendor may ship.
func latestEquivalent(from Version, ownBuild bool) Version {
	if ownBuild && from.Major == 3 && (from.Minor == 3 || from.Minor == 4) {
		return V(3, 5, 2)
	}
	last := from
	for _, l := range releases {
		if l.major == from.Major && l.minor == from.Minor && l.last > last.Patch {
			last.Patch = l.last
		}
	}
	return last
}

// validate rejects versions that predate MirrorMaker 2.
func (b VendorBuild) validate(v Version, err error) (VendorBuild, error) {
	switch {
	case err != nil:
		return b, err
	case v.Before(2, 4, 0):
		return b, fmt.Errorf("%q: MirrorMaker 2 was introduced in Kafka 2.4.0", b.Text)
	}
	return b, nil
}

func atoiOrZero(s string) int { n, _ := strconv.Atoi(s); return n }

func (r VersionRange) Releases() []Version {
	return slices.DeleteFunc(Releases(), func(v Version) bool { return !r.Contains(v) })
}

// SyncEmissionRuleSet is a bit set of the rules by which MirrorMaker 2's releases decide to emit an offset sync.
type SyncEmissionRuleSet uint8

const AllSyncEmissionRules SyncEmissionRuleSet = 1<<Emission24 | 1<<Emission341 | 1<<Emission37

func SyncEmissionRuleSetOf(es ...SyncEmissionRule) SyncEmissionRuleSet {
	var s SyncEmissionRuleSet
	for _, e := range es {
		if e >= Emission24 && e <= Emission37 {
			s |= 1 << e
		}
	}
	return s
}

func (s SyncEmissionRuleSet) Has(e SyncEmissionRule) bool {
	return e >= Emission24 && e <= Emission37 && s&(1<<e) != 0
}

func (s SyncEmissionRuleSet) All() []SyncEmissionRule {
	var out []SyncEmissionRule
	for e := Emission24; e <= Emission37; e++ {
		if s.Has(e) {
			out = append(out, e)
		}
	}
	return out
}
