package operations

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// checkRetention refuses --keep if the brokers to be written to support no OffsetCommit version with a retention time.
// Otherwise every commit would fail, and only after the consumers were stopped. An unreachable cluster is no error
// here: the later steps report it.
func checkRetention(ctx context.Context, s *session.Session, alias string, o plan.Options) error {
	if o.RetentionMs <= 0 || !s.IsLive() {
		return nil
	}
	ctx, cancel := s.ContextWithDeadline(ctx)
	defer cancel()
	client, err := s.OpenClient(alias, "which the plan writes to", "--target", wire.ReadOnlyGuard())
	if err != nil || !client.RejectsCommitRetention(ctx) {
		return nil
	}
	return problem.Errorf(problem.WriteRefused, "--keep: the brokers of %q offer no OffsetCommit version that carries a retention time; "+
		"nothing was written; plan again without --keep, and start the consumers before the brokers' own offset retention ends", alias)
}
