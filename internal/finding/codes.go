package finding

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
)

// These types describe both a code and its findings. The packages codes and slugs explain them.
type (
	Code     = codes.Code
	Slug     = slugs.Slug
	CodeInfo = codes.Declaration
	Severity = codes.Severity
	Stage    = codes.Stage
)

const (
	Info    = codes.Info
	Warning = codes.Warning
	Error   = codes.Error
)

const (
	StageReplication = codes.StageReplication
	StageOffsetSyncs = codes.StageOffsetSyncs
	StageCheckpoints = codes.StageCheckpoints
	StageCommit      = codes.StageCommit
	StageAccuracy    = codes.StageAccuracy
	StageNone        = codes.StageNone
)

// SeverityNamed is the reverse of Severity.String. It returns 0 for an unknown name.
func SeverityNamed(name string) Severity { return codes.SeverityNamed(name) }

// Codes lists all finding codes in the order of their numbers.
var Codes = codes.All()

func LookupCode(c Code) *CodeInfo {
	for i := range Codes {
		if Codes[i].Code == c {
			return &Codes[i]
		}
	}
	return nil
}

func LookupSlug(slug Slug) *CodeInfo {
	for i := range Codes {
		e := &Codes[i]
		if e.Slug == slug {
			return e
		}
		if slices.Contains(e.Slugs, slug) {
			return e
		}
	}
	return nil
}
