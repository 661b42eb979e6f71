package obstacle

import (
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
)

// UnwritableHistory finds for a dry run, which saves no wave, what would end the real run at its first step.
// err is the result of a trial to write into dir.
func UnwritableHistory(dir string, err error) []cutover.Obstacle {
	if err == nil {
		return nil
	}
	return []cutover.Obstacle{{
		ID:     cutover.UnwritableHistory,
		Title:  "The move could not be recorded",
		Cause:  err.Error(),
		Impact: "The real run would stop before it sets an offset.",
		Fix:    advice.TextFix("Make %q writable. Or choose another directory with --dir, and copy any earlier waves there.", dir),
	}}
}
