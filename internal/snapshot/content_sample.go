package snapshot

// ContentSample is the result of comparing the newest records of a source partition with their replicas (--records).
type ContentSample struct {
	Topic     string `json:"topic"` // source topic name
	Partition int32  `json:"partition"`
	// Unread says why the records could not be compared. All counts are then meaningless.
	Unread string `json:"why,omitempty"`
	// Compared counts the source records up to the last one that was found on the target.
	Compared SampledRecords `json:"compared,omitzero"`

	Missing    SampledRecords `json:"missing,omitzero"`    // not on the target, although later ones are
	Changed    SampledRecords `json:"changed,omitzero"`    // replicated with other content
	Aborted    SampledRecords `json:"aborted,omitzero"`    // aborted on the source, and visible on the target
	Duplicated SampledRecords `json:"duplicated,omitzero"` // further copies on the target

	ChangedFields ChangedFields `json:"changedFields,omitzero"`
}

// SampledRecords counts records of one kind, and has the highest source offset among them.
type SampledRecords struct {
	Count      int64 `json:"count"`
	LastOffset int64 `json:"lastOffset"`
}

// Add counts the source record at offset.
func (s *SampledRecords) Add(offset int64) {
	s.Count, s.LastOffset = s.Count+1, max(s.LastOffset, offset)
}

// ChangedFields says in which fields at least one replica differs from its source record.
type ChangedFields struct {
	Key       bool `json:"key,omitempty"`
	Value     bool `json:"value,omitempty"`
	Headers   bool `json:"headers,omitempty"`
	Timestamp bool `json:"timestamp,omitempty"`
}
