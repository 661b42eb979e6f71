package obstacle

import (
	"strconv"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
)

// UnreadableCluster converts the error of a failed read into an obstacle. failover is the command line to offer if
// the source is lost for good, or "".
func UnreadableCluster(s *situation.Situation, cause *problem.Error, failover string) []cutover.Obstacle {
	unread := cutover.Obstacle{
		ID:        cause.Code.String(),
		Title:     "A cluster could not be read",
		Cause:     cause.Cause.Error(),
		Fix:       advice.TextFix("%s", cause.Advice),
		IsUnknown: true,
	}
	if failover != "" {
		text := repair.Failover{Source: strconv.Quote(s.From.Alias)}.Condition()
		unread.Fix.Steps = []finding.FixStep{{Text: text, Command: failover}}
	}
	return []cutover.Obstacle{unread}
}
