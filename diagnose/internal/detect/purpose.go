package detect

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
)

// This file keeps a diagnosis from asking for what a flow is not meant to do.

// IsAgainstPurpose reports whether a check with this code asks for something that the flow is not meant to do.
func IsAgainstPurpose(code finding.Code, f *flow.Flow) bool {
	switch {
	case code == codes.SourceConnectorNotWorking, code == codes.FailbackReinjects:
		return false
	case standing.Of(f).Departure.Stop == standing.Retired:
		return code != codes.EvidenceDenied && code != codes.GroupHomeUnknown && code != codes.GroupWithoutStandby
	case standing.Of(f).Judged == standing.ByOffsets:
		// The finding about the stopped flow names the groups that have yet to move.
		return standing.Of(f).Departure.HasEndedOffsetSync && slices.Contains(codesOfAwaitedOffsets, code)
	case standing.Of(f).Role != standing.ForRecords: // a return flow, whose failed checkpoint connector is still a fault
		asksForPurpose := code == codes.GroupOffsetSyncDisabled && len(standing.RosterOf(f).AwaitingPurpose) > 0
		return finding.IsAboutGroupOffsets(code) && code != codes.CheckpointConnectorNotWorking && !asksForPurpose
	}
	return finding.IsAboutGroupOffsets(code) || finding.IsOnlyForFailover(code) && !standing.ScopeOf(f.Model).IsForMove
}

// codesOfAwaitedOffsets say that MirrorMaker 2 has not translated or committed an offset, and that it should be made to.
var codesOfAwaitedOffsets = []finding.Code{
	codes.CheckpointConnectorNotWorking, codes.CheckpointsEmpty, codes.GroupNotYetDiscovered, codes.CheckpointBehind,
	codes.GroupWithoutCheckpoint, codes.GroupOffsetSyncDisabled, codes.TargetBehindCheckpoint, codes.TooManyDuplicates,
}
