package search

// ProposeAtOffsetSync proposes the lower bound from the offset syncs, without reading records. counted is where the commit
// lies by counting offsets. It returns nil unless earlier Locators have compared records of these logs, and nothing
// suggests transactions, compaction or a filter. Pass the result to CertifyIfVerified.
func (l *Locator) ProposeAtOffsetSync(committed, bound, counted int64) *Proposal {
	v := l.options.Verified
	if !v.MayBalance() || v.proofs.best(committed).Level == "" {
		return nil
	}
	l.useFields(v.fields)
	high := min(counted, l.partition.Target.End)
	if known := l.openSurvey().Account(); known.HasHoles() || known.EndOfDuplicates(committed) > high {
		return nil
	}
	return &Proposal{commit: committed, Translation: Translation{
		Offset:        bound,
		Verdict:       AtOffsetSync,
		Low:           bound,
		High:          high,
		MaxDuplicates: high - bound,
		Unreplicated:  counted - high,
		Reason:        "the nearest offset sync, while the group is busy",
	}}
}

// MayBalance reports whether records were compared, and gave no reason against counting offsets. v may be nil.
func (v *VerifiedRanges) MayBalance() bool { return v != nil && v.fields != 0 && !v.hasIrregularLogs }
