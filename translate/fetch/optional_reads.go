package fetch

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// A failover goes on without a read that can only lower or refuse an offset, however that read fails. The plan then names it.

// optionalReadTime keeps a slow broker from holding up a failover. Each read has this much, so that one that hangs does not
// take the time of the next.
const optionalReadTime = 10 * time.Second

var errOptionalReadTime = fmt.Errorf("it had not ended after %v", optionalReadTime)

// readFailures has the first error of each optional read in each partition. The zero value is empty. It is safe for
// concurrent use.
type readFailures struct {
	mu     sync.Mutex
	errors map[planner.ClusterPartition]map[planner.OptionalRead]error
}

// note does nothing if err is nil.
func (f *readFailures) note(at planner.ClusterPartition, read planner.OptionalRead, err error) {
	if err == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.errors == nil {
		f.errors = map[planner.ClusterPartition]map[planner.OptionalRead]error{}
	}
	if f.errors[at] == nil {
		f.errors[at] = map[planner.OptionalRead]error{}
	}
	if f.errors[at][read] == nil {
		f.errors[at][read] = err
	}
}

func (f *readFailures) in(at planner.ClusterPartition) []planner.FailedRead {
	f.mu.Lock()
	defer f.mu.Unlock()
	return lists.Map(slices.Sorted(maps.Keys(f.errors[at])), func(read planner.OptionalRead) planner.FailedRead {
		return planner.FailedRead{Read: read, Reason: f.errors[at][read].Error()}
	})
}

// withOptionalReadTime calls read with a context that ends after optionalReadTime.
func withOptionalReadTime(ctx context.Context, read func(context.Context)) {
	ctx, cancel := context.WithTimeoutCause(ctx, optionalReadTime, errOptionalReadTime)
	defer cancel()
	read(ctx)
}

// readOptionally calls work, and notes a panic as the failure of a read in the given partitions. With the source up, nothing
// would report it, so it is not caught then.
func (l *locator) readOptionally(read planner.OptionalRead, work func(), in ...planner.ClusterPartition) {
	if !l.hasLostSource() {
		work()
		return
	}
	if bug := task.Catch(work); bug != nil {
		for _, at := range in {
			l.failures.note(at, read, bug)
		}
	}
}

func (l *locator) hasLostSource() bool {
	return len(l.pairs) > 0 && l.clusters[l.pairs[0].from.Cluster].Client.IsLost()
}

func (p *partitionPair) isSourceLost() bool { return errors.As(p.src.err, new(*wire.LostError)) }

// reportFailedReads gives the results of a lost source the optional reads that have failed in their target partitions.
func (l *locator) reportFailedReads() {
	for _, p := range lists.Filter(l.pairs, (*partitionPair).isSourceLost) {
		failed := l.failures.in(p.to)
		for _, i := range p.indexes {
			l.answers[i].FailedReads = failed
		}
	}
}

func (l *locator) targetPartitions() []planner.ClusterPartition {
	return lists.Map(l.pairs, func(p *partitionPair) planner.ClusterPartition { return p.to })
}
