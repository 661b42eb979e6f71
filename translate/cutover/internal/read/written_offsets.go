package read

import (
	"context"

	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// WrittenOffsets compares the committed offsets on the target with a plan.
func (r *Reader) WrittenOffsets(ctx context.Context, p *plan.Plan) (*apply.Verification, error) {
	return apply.Verify(ctx, p, apply.NewTarget(r.Target.client), apply.Options{Now: r.Now})
}

// WrittenOffsetsWithCauses also reads the groups' checkpoints, which alone show whether MirrorMaker 2 has changed an offset.
func (r *Reader) WrittenOffsetsWithCauses(ctx context.Context, p *plan.Plan, groups []string) (*apply.Verification, error) {
	fork := r.SessionFor(groups)
	defer fork.Close()
	return (&operations.Executor{Session: fork}).Verify(ctx, p, 0)
}
