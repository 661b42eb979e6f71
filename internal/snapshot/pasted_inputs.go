package snapshot

// PastedInputs lists the pasted output and log files that contributed to a snapshot.
type PastedInputs struct {
	// Offline is set if no cluster was contacted, so the files are the only input.
	Offline bool `json:"alone,omitempty"`
	// Undated is set if no file contains a timestamp. The snapshot's time is then the time at which the files were read.
	Undated bool        `json:"undated,omitempty"`
	Files   []InputFile `json:"files"`
}

// InputFile counts the used, ignored and unparsed lines of one input file. The lines are not stored, since they may contain secrets.
type InputFile struct {
	File          string      `json:"file"`
	UsedLines     int64       `json:"used"`
	IgnoredLines  int64       `json:"withoutMeaning"`
	UnparsedLines int64       `json:"notUnderstood"`
	Notes         []InputNote `json:"notes,omitempty"`
}

type InputNote struct {
	Line        int    `json:"line"`
	Message     string `json:"says"`
	MissingData bool   `json:"doubt,omitempty"` // the pasted text is incomplete, so it cannot prove a flow healthy
}

// RecordExcerpts holds pasted records that may not be the newest, as with --max-messages 5. They prove that such records were
// written, but their offsets may be long outdated.
type RecordExcerpts struct {
	SyncCount   int          `json:"syncCount,omitempty"`
	Checkpoints []Checkpoint `json:"checkpoints,omitempty"`
}

func (p *PastedInputs) IsOffline() bool { return p != nil && p.Offline }

func (p *PastedInputs) HasMissingData() bool {
	if p == nil {
		return false
	}
	for _, f := range p.Files {
		for _, n := range f.Notes {
			if n.MissingData {
				return true
			}
		}
	}
	return false
}

// IncompleteReason returns why offset syncs may be missing from the summary, or nil if the whole topic was read.
func (s OffsetSyncSummary) IncompleteReason() *UnknownReason { return s.Partial }

// IncompleteReason returns why checkpoints may be missing from the summary, or nil if the whole topic was read.
func (c CheckpointSummary) IncompleteReason() *UnknownReason { return c.Partial }
