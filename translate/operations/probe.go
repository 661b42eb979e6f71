package operations

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// ProbeBrokers returns an error unless all of a cluster's listed brokers answer. isPartial is set if some do.
func ProbeBrokers(ctx context.Context, s *session.Session, alias string) (isPartial bool, _ error) {
	for _, c := range s.Request.Clusters {
		if c.Alias != alias || c.Client.IsLost() {
			continue
		}
		if _, err := c.Client.Metadata(ctx, []string{}); err != nil {
			return false, err
		}
		listed, _ := c.Client.ListGroups(ctx) // it goes to every broker
		for _, err := range listed.Errs {
			if wire.ErrorCodeOf(err) == 0 {
				return true, err
			}
		}
	}
	return false, nil
}
