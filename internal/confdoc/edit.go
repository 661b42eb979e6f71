package confdoc

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// Edit replaces the bytes [Start, End) of a file with Text. If Start equals End, Text is inserted.
type Edit struct {
	File  string `json:"file"`
	Start int    `json:"start"`
	End   int    `json:"end"`
	Text  string `json:"text"`
}

type OverlappingEditsError struct{ First, Second Edit }

func (o *OverlappingEditsError) Error() string {
	return fmt.Sprintf("%s: two edits overlap (bytes %d-%d and %d-%d); apply one of them, then check the file again",
		o.First.File, o.First.Start, o.First.End, o.Second.Start, o.Second.End)
}

// ApplyEdits returns b with the edits applied. Their order and File field are ignored, and identical edits count once. It returns an error if
// two edits overlap or insert at the same offset.
func ApplyEdits(b []byte, edits []Edit) ([]byte, error) {
	edits, err := sortEdits(edits)
	if err != nil {
		return nil, err
	}
	out := make([]byte, 0, len(b))
	at := 0
	for _, e := range edits {
		if e.Start < 0 || e.End < e.Start || e.End > len(b) {
			return nil, fmt.Errorf("%s: an edit of bytes %d-%d is out of range for a file of %d bytes; the file has changed, so check it again", e.File, e.Start, e.End, len(b))
		}
		out = append(append(out, b[at:e.Start]...), e.Text...)
		at = e.End
	}
	return append(out, b[at:]...), nil
}

// sortEdits returns the edits in file order without duplicates, or an *OverlappingEditsError if two of them overlap.
func sortEdits(edits []Edit) ([]Edit, error) {
	edits = slices.Clone(edits)
	slices.SortStableFunc(edits, func(a, b Edit) int {
		return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.End, b.End), cmp.Compare(a.Text, b.Text))
	})
	edits = slices.CompactFunc(edits, func(a, b Edit) bool {
		return a.Start == b.Start && a.End == b.End &&
			a.Text == b.Text
	})
	for i := 1; i < len(edits); i++ {
		if p, e := edits[i-1], edits[i]; e.Start < p.End || e.Start == p.Start {
			return nil, &OverlappingEditsError{p, e}
		}
	}
	return edits, nil
}

// SelectNonOverlappingEdits chooses edits that can be applied together. Each element of groups is a list of edits that
// must be applied completely or not at all. The lists are tried in order, and one that overlaps an edit already chosen
// is skipped. taken[i] reports whether groups[i] was chosen.
func SelectNonOverlappingEdits(groups [][]Edit) (edits []Edit, taken []bool) {
	taken = make([]bool, len(groups))
	byFile := map[string][]Edit{}
	for i, g := range groups {
		with := map[string][]Edit{}
		fits := true
		for _, e := range g {
			if with[e.File] == nil {
				with[e.File] = slices.Clone(byFile[e.File])
			}
			with[e.File] = append(with[e.File], e)
		}
		for _, list := range with {
			_, err := sortEdits(list)
			fits = fits && err == nil
		}
		if taken[i] = fits; !fits {
			continue
		}
		edits = append(edits, g...)
		maps.Copy(byFile, with)
	}
	return edits, taken
}

// UnsafeEditError reports a refused edit: this package could not verify that it changes only the intended setting. The Setting field holds
// the setting's name, or the text "the file".
type UnsafeEditError struct{ File, Setting, Reason string }

func (e *UnsafeEditError) Error() string {
	return fmt.Sprintf("%s: %s cannot be edited safely: %s; edit it manually", e.File, e.Setting, e.Reason)
}

// firstLineEnding returns the first line ending in b, or "\n" if there is none.
func firstLineEnding(b []byte) string {
	for i, c := range b {
		switch {
		case c == '\n':
			return "\n"
		case c == '\r' && i+1 < len(b) && b[i+1] == '\n':
			return "\r\n"
		case c == '\r':
			return "\r"
		}
	}
	return "\n"
}
