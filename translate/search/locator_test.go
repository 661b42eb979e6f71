package search

// Translate proposes and certifies the translation of one committed offset. The product proposes all offsets of a partition
// first, so that each certificate can use the records that were read for the others.
func (l *Locator) Translate(committed int64) (Translation, error) {
	p, err := l.Propose(committed)
	if err == nil {
		err = l.Certify(p)
	}
	if err != nil {
		return Translation{}, err
	}
	return p.Translation, nil
}
