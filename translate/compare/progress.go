package compare

import (
	"time"

	"github.com/mm2doctor/mm2doctor/internal/progress"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

func (s *sharedState) showProgress(topics []*topic) (stop func()) {
	if s.Progress == nil {
		return func() {}
	}
	done, begun := make(chan struct{}), time.Now()
	showing := task.Run(func() {
		for tick := time.Tick(time.Second); ; {
			select {
			case <-done:
				return
			case <-tick:
				s.Progress(describeProgress(topics, time.Since(begun)))
			}
		}
	})
	return func() {
		close(done)
		showing.Wait()
	}
}

// describeProgress returns the progress line, based on the number of source offsets read. Its estimate excludes the
// wait for replication and the extra reads that explain differences.
func describeProgress(topics []*topic, elapsed time.Duration) string {
	var done, total int64
	for _, t := range topics {
		planned := t.plannedOffsets.Load()
		done, total = done+min(t.readOffsets.Load(), planned), total+planned
	}
	if done == total {
		return "comparing: checking unmatched records"
	}
	return "comparing: " + progress.Describe(done, total, elapsed)
}

// addPlannedOffsets adds the source offsets that a comparison of these partitions will read.
func (t *topic) addPlannedOffsets(partitions []*partition) {
	offsets := sumOffsets(partitions)
	if t.isWorthSampling() {
		offsets = 0
		total := sumOffsets(t.partitions)
		for _, p := range partitions {
			offsets += min(p.offsets(), int64(t.randomBlocks(p, total)+2)*blockOffsets)
		}
	}
	t.plannedOffsets.Add(offsets)
}
