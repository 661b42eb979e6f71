package move

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/problem"
)

func TestDeadlineDuringAReadLeavesTheRunIncomplete(t *testing.T) {
	cause := errors.New("--deadline has passed")
	waiting, cancel := context.WithDeadlineCause(t.Context(), time.Time{}, cause)
	defer cancel()
	if err := explainDeadline(waiting, waiting.Err()); problem.KindOf(err) != problem.Incomplete || !errors.Is(err, cause) {
		t.Errorf("kind %v: %v", problem.KindOf(err), err)
	}
	partial := problem.Wrap(problem.PartialWrite, waiting.Err())
	if err := explainDeadline(waiting, partial); problem.KindOf(err) != problem.PartialWrite {
		t.Errorf("a partial write became kind %v", problem.KindOf(err))
	}
}
