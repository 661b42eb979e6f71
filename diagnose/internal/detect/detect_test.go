package detect

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

// Three codes are produced outside the check lists: 217 from --group and --topic, 408 from group outcomes, and 613 from logs.
func TestEveryCodeHasACheck(t *testing.T) {
	have := map[finding.Code]bool{217: true, codes.NoKnownCause: true, codes.TroubleInLog: true}
	for _, c := range allChecks() {
		have[c.Code] = true
		if finding.LookupCode(c.Code) == nil {
			t.Errorf("a check of %v, which is no code", c.Code)
		}
	}
	for _, e := range finding.Codes {
		if !have[e.Code] && !e.Code.IsLintCode() && e.Code/100 != 7 {
			t.Errorf("no check finds %v", e.Code)
		}
	}
}
