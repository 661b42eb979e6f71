package mm2

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// TranslationGenerationSet is a bit set of MirrorMaker 2's offset translation algorithms (Gen24 to Gen371). The zero value is the empty set.
type TranslationGenerationSet uint8

// AllGenerations contains every offset translation algorithm. It is used when the MirrorMaker 2 version is unknown.
const AllGenerations TranslationGenerationSet = 1<<Gen24 | 1<<Gen33 | 1<<Gen341 | 1<<Gen352 | 1<<Gen371

func GenerationsOf(gs ...TranslationGeneration) TranslationGenerationSet {
	var s TranslationGenerationSet
	for _, g := range gs {
		if g >= Gen24 && g <= Gen371 {
			s |= 1 << g
		}
	}
	return s
}

// GenerationsBetween returns the set of MirrorMaker 2's offset translation algorithms from a to b, inclusive.
func GenerationsBetween(a, b TranslationGeneration) TranslationGenerationSet {
	var s TranslationGenerationSet
	for g := max(a, Gen24); g <= min(b, Gen371); g++ {
		s |= 1 << g
	}
	return s
}

func (s TranslationGenerationSet) Has(g TranslationGeneration) bool {
	return g >= Gen24 && g <= Gen371 && s&(1<<g) != 0
}

func (s TranslationGenerationSet) All() []TranslationGeneration {
	var out []TranslationGeneration
	for g := Gen24; g <= Gen371; g++ {
		if s.Has(g) {
			out = append(out, g)
		}
	}
	return out
}

func (s TranslationGenerationSet) SingleMember() (TranslationGeneration, bool) {
	all := s.All()
	if len(all) != 1 {
		return 0, false
	}
	return all[0], true
}

func (s TranslationGenerationSet) String() string {
	out := lists.Map(s.All(), TranslationGeneration.String)
	if out == nil {
		return "none"
	}
	return strings.Join(out, ", ")
}

// VersionRange is an inclusive range of Apache Kafka versions. A zero bound means unbounded.
type VersionRange struct{ From, To Version }

func ExactVersionRange(v Version) VersionRange { return VersionRange{v, v} }

func (r VersionRange) Contains(v Version) bool {
	return (r.From.IsZero() || v.Compare(r.From) >= 0) && (r.To.IsZero() || v.Compare(r.To) <= 0)
}

// Generations returns the offset translation algorithms that the releases in the range use.
func (r VersionRange) Generations() TranslationGenerationSet {
	lo, hi := Gen24, Gen371
	if !r.From.IsZero() {
		lo = max(lo, r.From.TranslationGeneration())
	}
	if !r.To.IsZero() {
		hi = r.To.TranslationGeneration()
	}
	return GenerationsBetween(lo, hi)
}

// String formats the range as "3.9.1", "3.4.1 - 3.7.0", "3.4.1 and later", "up to 3.4.0" or "any version".
func (r VersionRange) String() string {
	switch {
	case r.From.IsZero() && r.To.IsZero():
		return "any version"
	case r.To.IsZero():
		return r.From.String() + " and later"
	case r.From.IsZero():
		return "up to " + r.To.String()
	case r.From == r.To:
		return r.From.String()
	}
	return r.From.String() + " - " + r.To.String()
}

// KeepsOnlyNewestSync has the releases up to 3.4.0. Their checkpoint task holds one offset sync for each partition, and
// extrapolates from it (KAFKA-14666).
const KeepsOnlyNewestSync TranslationGenerationSet = 1<<Gen24 | 1<<Gen33

// LosesSyncsAtRestart has the releases 3.4.1 to 3.7.0. Their checkpoint task translates from many offset syncs, but loads only
// the newest of each partition when it starts (KAFKA-15905).
const LosesSyncsAtRestart TranslationGenerationSet = 1<<Gen341 | 1<<Gen352

// MaxSyncsInFlight is the number of offset syncs that a source task can have in flight. Further syncs wait for the
// next offset commit (KAFKA-12558, 3.4.1).
const MaxSyncsInFlight = 10
