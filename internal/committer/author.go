package committer

import "slices"

// Author is the set of clients that may have made a commit. The zero value means that there is no commit.
type Author uint8

const (
	Member      Author = 1 << iota // a consumer that has joined the group
	Standalone                     // a consumer that uses assign(), and never joins
	MirrorMaker                    // MirrorMaker 2's group offset sync
	OwnTool                        // mm2doctor
	OtherTool                      // kafka-consumer-groups.sh or another admin client

	Consumer = Member | Standalone
	Tool     = OwnTool | OtherTool
	// EpochWriter has all that commit a leader epoch (KIP-320). A commit is known to be theirs if it has one.
	EpochWriter = Consumer | OwnTool
)

// Is reports whether the evidence leaves no other author.
func (a Author) Is(who Author) bool { return a != 0 && a&^who == 0 }

// MayBe reports whether the evidence leaves who as a possible author.
func (a Author) MayBe(who Author) bool { return a&who != 0 }

// Commit is what is known about one committed offset. Times are the broker's, in Unix ms, and 0 if they were not read.
type Commit struct {
	Offset      int64
	LeaderEpoch int32 // negative if there is none
	Time        int64

	Group Membership
	Sync  GroupOffsetSync

	// FollowsOwnWrite is set if mm2doctor knows what it has written for the group, and so that a leader epoch does not
	// come from --stamp-epoch. Kafka's own tools commit none.
	FollowsOwnWrite bool
	// FitsTranslation is set if the offset is known not to exceed the translation of the group's source offset.
	FitsTranslation bool
	// HasRisen is set if the offset is higher than in an earlier snapshot.
	HasRisen bool
}

// Membership describes the group on the cluster that has the commit.
type Membership struct {
	HasMembers bool
	// HadMembers is set if it has had members during the time in which the commit can have been made. A group gets a
	// protocol type with its first member, and keeps it.
	HadMembers bool
	// Since is when it became empty, or when its present members joined. Only classic groups store that.
	Since int64
}

// GroupOffsetSync describes what MirrorMaker 2 may have committed for the group in the partition (KIP-545).
type GroupOffsetSync struct {
	IsOff bool
	// Checkpoints has the downstream offsets of the checkpoints that were seen. It includes the newest, if IsRead is set.
	Checkpoints []int64
	IsRead      bool
}

// AuthorOf says who may have made a commit.
func AuthorOf(c Commit) Author {
	// The coordinator accepts a commit from outside the group only while that is empty.
	hasTimes := c.Time > 0 && c.Group.Since > 0
	isInPresentState := hasTimes && c.Time > c.Group.Since
	if isInPresentState && c.Group.HasMembers {
		return Member
	}
	mayBeOfMember := (c.Group.HasMembers || c.Group.HadMembers) && !isInPresentState

	// Most consumers commit a leader epoch (KIP-320). MirrorMaker 2, Kafka Streams and older clients do not.
	if c.LeaderEpoch >= 0 {
		switch {
		case mayBeOfMember:
			return Member
		case c.FollowsOwnWrite:
			return Standalone
		}
		return Standalone | OwnTool
	}
	if slices.Contains(c.Sync.Checkpoints, c.Offset) {
		return MirrorMaker
	}

	authors := Tool
	if c.Sync.mayHaveCommitted(c.Offset) {
		authors |= MirrorMaker
	}
	if !c.FitsTranslation {
		authors |= Standalone
	}
	// Members may have found the offset there and consumed nothing, so an offset that they left behind need not be theirs.
	if mayBeOfMember {
		authors |= Member
	}
	return authors
}

// SuggestsTool reports whether a tool may have set an offset in a flow whose group offset sync is off. That may have been on
// before, so it takes an offset that no checkpoint explains, or one that has just risen.
func SuggestsTool(c Commit) bool {
	isExplained := slices.ContainsFunc(c.Sync.Checkpoints, func(checkpoint int64) bool { return c.Offset <= checkpoint })
	return (c.HasRisen || c.Offset >= 0 && !isExplained) && !AuthorOf(c).Is(Consumer)
}

// mayHaveCommitted takes into account that earlier, lower checkpoints have been replaced.
func (s GroupOffsetSync) mayHaveCommitted(offset int64) bool {
	isBelowCheckpoint := len(s.Checkpoints) > 0 && offset < slices.Max(s.Checkpoints)
	return !s.IsOff && (isBelowCheckpoint || !s.IsRead)
}
