package finding

// RecordDoubt is a group's offset in one partition about which offsets leave something open that records can decide.
type RecordDoubt struct {
	Flow, Group, Topic string
	Partition          int32
	Kind               RecordDoubtKind
	Offsets            int64 // how large the doubt is, if that is known
}

// RecordDoubtKind says what is open. A higher one is more unusual, and is read first.
type RecordDoubtKind int

const (
	NoRecordDoubt RecordDoubtKind = iota
	// UnvouchedOffset is a commit below the oldest offset sync, against which nothing speaks.
	UnvouchedOffset
	// PassedRestart is an offset above a restart of MirrorMaker 2, which explains why the target has more offsets there.
	// Any surplus in a compacted topic counts as this.
	PassedRestart
	// PassedSurplus is an offset above more target offsets than the source has, which no offset sync explains.
	PassedSurplus
	// DeficitAhead is a commit above which the target has too few offsets, but not so few that markers could not explain it.
	DeficitAhead
	// DecisiveDoubt is a doubt that the verdict or a number of lost records depends on. The others are only sampled.
	DecisiveDoubt
)
