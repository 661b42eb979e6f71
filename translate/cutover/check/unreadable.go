package check

import (
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// FailoverAfter returns the command line of a failover if err says that the source could not be read, or else "". It
// also returns "" if the source's Kafka version is too old, because such a cluster is still reachable.
func FailoverAfter(s *situation.Situation, err error) string {
	if cutover.UnreadableCluster(err) != s.From.Alias || operations.ToCodedError(err).Code == codes.APIUnsupported {
		return ""
	}
	return advice.FailoverCommand(s, s.From.Alias, s.To.Alias)
}
