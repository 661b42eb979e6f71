package snapshot

// ReasonCode is the kind of an UnknownReason. Snapshots store the values, so they must not change.
type ReasonCode string

// A read has failed.
const (
	ReasonDenied        ReasonCode = "denied"      // the principal lacks an ACL or a permission
	ReasonTimeout       ReasonCode = "timeout"     // no answer came in time, or a Connect worker refused the connection
	ReasonUnreachable   ReasonCode = "unreachable" // the whole Kafka cluster could not be used
	ReasonFailed        ReasonCode = "failed"      // the request failed in another way
	ReasonNoCoordinator ReasonCode = "coordinator" // the group's coordinator was unavailable
	ReasonUnsupported   ReasonCode = "unsupported" // the broker or worker is too old
	ReasonUnreadable    ReasonCode = "unreadable"  // the answer or a record could not be decoded
	ReasonIncomplete    ReasonCode = "incomplete"  // only a part could be read
	ReasonTooLarge      ReasonCode = "too-large"   // the topic holds more than the limit for reading it
	ReasonAssumedLost   ReasonCode = "given-up"    // the cluster was not contacted (--source-lost)
	ReasonUnrecognized  ReasonCode = "unknown"     // the answer fits no known release
)

// There was nothing to read.
const (
	ReasonNotAsked     ReasonCode = "not-asked"  // it was not requested
	ReasonNotPasted    ReasonCode = "not-pasted" // the pasted output lacks it
	ReasonNoLogin      ReasonCode = "no-login"   // there is no login whose ACLs could be evaluated
	ReasonNoOrigin     ReasonCode = "absent"     // the topic, connector or file that would show it does not exist
	ReasonNoAuthorizer ReasonCode = "none"       // the cluster has no ACLs, and so denies nothing
)

// A value cannot be concluded from what was read.
const (
	ReasonUndetermined        ReasonCode = "undetermined" // the known facts do not decide it
	ReasonDependsOnUnknown    ReasonCode = "not-known"    // it follows from another fact that is unknown
	ReasonUnknownAge          ReasonCode = "unknown-age"  // it depends on a time that is unknown
	ReasonNeedsSecondSnapshot ReasonCode = "one-look"     // only a second snapshot can show it
	ReasonUnknownEarlier      ReasonCode = "earlier"      // it was unknown in the previous snapshot
	ReasonStillChanging       ReasonCode = "moving"       // replication is still changing it
	ReasonNoProgress          ReasonCode = "paused"       // replication stands still
)
