package standing

import (
	"fmt"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/residence"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// This file has the answers that need more than one snapshot holds: a command's earlier polls, or a state file.

type (
	// Observer returns a group's Residence for a command that keeps polling.
	Observer = residence.Observer
	// Memory keeps what a two-way pair has shown of a group's home.
	Memory = residence.Memory
	// Poll is what an observer has noticed of a group.
	Poll = residence.Poll
	// Sighting is what one cluster shows of a group, to be compared with its history.
	Sighting = residence.Sighting
	// Placement is the result of that comparison.
	Placement = residence.Placement
)

const (
	AsRecorded      = residence.AsRecorded
	RunsOnBoth      = residence.RunsOnBoth
	RunsElsewhere   = residence.RunsElsewhere
	CommittedOnBoth = residence.CommittedOnBoth
	OffsetsAreAmiss = residence.OffsetsAreAmiss
)

// LeftoverMembersMs is how long a restarted coordinator lists members that died with its cluster.
const LeftoverMembersMs = residence.LeftoverMembersMs

// GroupsWithLeftoverMembers returns the groups that have failed over, or appear to have, and whose members on the returned source
// may be dead. readableSince is when a command that keeps polling began to reach the source (Unix ms), or 0.
func GroupsWithLeftoverMembers(f *flow.Flow, readableSince int64) []string {
	return residence.GroupsWithLeftoverMembers(f, readableSince)
}

// MayHaveLostOnlyStandby reports whether a group's saved offsets on a lost source, which are in savedTopics, may be mere
// translations of its earlier offsets on the target. isKnownTwoWay is Pair.IsTwoWay of a snapshot that has more flows than f's.
func MayHaveLostOnlyStandby(f *flow.Flow, group string, savedTopics []string, isKnownTwoWay bool) bool {
	return residence.MayHaveLostOnlyStandby(f, group, savedTopics, isKnownTwoWay)
}

// HasStandby reports whether a flow from a cluster is meant to take a group to a standby. The group need not have arrived there.
func HasStandby(model *flow.Model, home, group string) bool {
	return residence.HasStandby(model, home, group)
}

// IsDrillOverdue reports whether a drill of this age was probably forgotten. Its groups have no usable standby meanwhile.
func IsDrillOverdue(age time.Duration) bool { return age > 24*time.Hour }

// DescribeDispute says why a move is disputed. All commands use these words.
func DescribeDispute(m *snapshot.UnconfirmedMove) string {
	return fmt.Sprintf("wave %s moved %s to %q at %s, but %q has newer commits of %s", m.Wave,
		finding.CountWithNoun(len(m.Groups), "group"), m.To, time.UnixMilli(m.WrittenAt).UTC().Format(time.RFC3339),
		m.From, flow.JoinTruncated(m.Committing, 5))
}
