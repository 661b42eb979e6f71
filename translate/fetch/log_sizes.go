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
	s.bytes += p.bytes - p.truncated
	s.offsets += p.next - p.from
	s.batch = max(s.batch, p.batch)
}

// bytesOf returns the size of a number of offsets, or 0 before the first fetch.
func (s logSizes) bytesOf(offsets int64) int64 {
	return int64(min(float64(offsets)*float64(s.bytes)/float64(max(1, s.offsets)), 1<<60))
}

// inWholeBatches rounds the size of a fetch up to whole batches, since the rest of a response is discarded. The margin is for
// transaction markers, and for batches that differ a little.
func (s logSizes) inWholeBatches(bytes int64) int {
	size := int(min(bytes, maxPageBytes))
	if s.batch == 0 {
		return size
	}
	batches := max(1, (size+s.batch-1)/s.batch)
	return batches * (s.batch + s.batch/128 + 128)
}
