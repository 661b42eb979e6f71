package fetch

// maxSampledBytes is roughly how much of the latest reading the estimates rest on, since producers change.
const maxSampledBytes = 16 << 20

// logSizes estimates the compressed size of a log's offsets and record batches from the pages fetched so far.
type logSizes struct {
	bytes, offsets int64
	batch          int
}

func (s *logSizes) observe(p *page) {
	if s.bytes > maxSampledBytes {
		s.bytes, s.offsets, s.batch = s.bytes/2, s.offsets/2, s.batch/2
	}
	s.bytes += p.bytes
	s.offsets += p.next - p.from
	s.batch = max(s.batch, p.batch)
}

// bytesOf returns the size of a number of offsets, or 0 before the first fetch.
func (s logSizes) bytesOf(offsets int64) int64 {
	return int64(min(float64(offsets)*float64(s.bytes)/float64(max(1, s.offsets)), 1<<60))
}
