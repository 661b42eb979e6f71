package plan

// TranslationMethod is the method that produced a translated offset. The values are stored in plans and must not change.
type TranslationMethod string

const (
	ByRecords    TranslationMethod = "records"
	BySyncs      TranslationMethod = "range"
	ByMM2        TranslationMethod = "mm2"
	ByCheckpoint TranslationMethod = "checkpoint"
	ByState      TranslationMethod = "state"
	ByFile       TranslationMethod = "file"
	ByFallback   TranslationMethod = "fallback"
	ByLogEnd     TranslationMethod = "end"
	ByLogStart   TranslationMethod = "start"
	ByDeparture  TranslationMethod = "departure" // where the group stopped when it last ran on the target
	ByJournal    TranslationMethod = "journal"   // restored by a rollback, or kept because an earlier run has proved it
)

func (b TranslationMethod) Label() string {
	switch b {
	case BySyncs:
		return "offset syncs"
	case ByState:
		return "state file"
	case ByLogEnd:
		return "log end"
	case ByLogStart:
		return "log start"
	}
	return string(b)
}

// SourceOffsetOrigin is where a source offset was read from. The values are stored in plans and must not change.
type SourceOffsetOrigin string

const (
	FromCommit     SourceOffsetOrigin = "committed"
	FromState      SourceOffsetOrigin = "state"
	FromSnapshot   SourceOffsetOrigin = "bundle"
	FromCheckpoint SourceOffsetOrigin = "checkpoint"
	FromFile       SourceOffsetOrigin = "file"
	// In a move, a partition without a commit gets the source's log start or end offset, or has no source offset at all.
	FromLogStart SourceOffsetOrigin = "log-start"
	FromLogEnd   SourceOffsetOrigin = "log-end"
	FromNowhere  SourceOffsetOrigin = "none"
	FromJournal  SourceOffsetOrigin = "journal" // used only by a rollback
)
