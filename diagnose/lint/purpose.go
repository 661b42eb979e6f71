package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// purpose says what the flow is for, as far as the files and the history show it.
func (f *flow) purpose() mm2.Purpose {
	expect, sync := f.expectations(), f.groupOffsetSync()
	return mm2.PurposeOf(mm2.PurposeEvidence{
		Declared:              f.setup.files.opts.Purposes.Of(f.Name()),
		HasRecordedFailover:   len(expect.moves.FailedOver) > 0,
		AppearsLeft:           f.setup.mode != mm2.ModeDedicated && f.hasSourceConnector() && !f.runsSourceConnector() && f.hasSignOfMove(),
		IsReturnFlow:          f.hasNameOfReturnResource() || expect.moves.IsReturnFlow && !f.syncsGroupOffsets(),
		AreOffsetsSwitchedOff: f.emitCheckpoints().isOff() && sync.isGiven() && sync.isOff(),
	})
}

// hasSignOfMove reports whether a flow may stand still by plan, as one direction does after a cutover or a failback.
func (f *flow) hasSignOfMove() bool {
	expect := f.expectations()
	hasMoved := expect.moves.IsReturnFlow || len(expect.moves.OnTarget) > 0 || len(expect.moves.ProducedOnTarget) > 0
	return hasMoved || !expect.MayApply() || slices.ContainsFunc(f.reverseFlows(), (*flow).runsSourceConnector)
}

// hasNameOfReturnResource reports whether a failback has created the flow's Strimzi resource.
func (f *flow) hasNameOfReturnResource() bool {
	return f.StrimziMirror != nil && strings.HasSuffix(f.StrimziMirror.Name, mm2.ReturnName("")) &&
		f.setting(conf.SourceConnector, mm2.KeyGroups).IsDefault()
}

// isDeclaredForRecords reports whether no finding about the flow's group offsets is wanted. An expected group still needs them.
func (f *flow) isDeclaredForRecords() bool {
	expect := f.expectations()
	return f.purpose().NoOffsetsBy == mm2.ByDeclaration && !slices.ContainsFunc(expect.Groups, expect.AppliesToGroup)
}
