package settingsfile

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// FindingSelector selects findings by code (MM2D-301), by code and Kafka bug (MM2D-601/KAFKA-15905), or by slug.
type FindingSelector string

// InvalidReason returns why s names no known code or slug, or "" if it does.
func (s FindingSelector) InvalidReason() string {
	code, _, _ := strings.Cut(string(s), "/")
	if number, ok := strings.CutPrefix(strings.ToUpper(code), "MM2D-"); ok {
		if c, err := strconv.Atoi(number); err == nil && finding.LookupCode(finding.Code(c)) != nil {
			return ""
		}
	} else if finding.LookupSlug(finding.Slug(code)) != nil {
		return ""
	}
	return fmt.Sprintf("%q is neither a code such as MM2D-301 nor a slug (mm2doctor explain --list shows them all)",
		string(s))
}

// Matches reports whether s selects f. A code alone, such as MM2D-601, also selects MM2D-601/KAFKA-15905 and every slug of that code.
func (s FindingSelector) Matches(f *finding.Finding) bool {
	name := strings.ToUpper(string(s))
	return name == strings.ToUpper(f.ID) || name == f.Code.String() || finding.Slug(s) == f.Slug
}
