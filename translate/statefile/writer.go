package statefile

import (
	"cmp"
	"io"
	"slices"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// Writer replaces one flow of a state file at a time, and keeps the others. It is safe for concurrent use.
type Writer struct {
	path string

	mu    sync.Mutex
	flows []encodedFlow // sorted by name
}

type encodedFlow struct {
	name string
	text []byte
}

// NewWriter takes what the file holds now.
func NewWriter(path string, saved Flows) (*Writer, error) {
	w := &Writer{path: path}
	for _, s := range saved {
		packed := *s
		packed.Positions = nil
		for i := range s.Positions {
			packed.AppendPacked(&s.Positions[i])
		}
		if err := w.put(&packed); err != nil {
			return nil, err
		}
	}
	return w, nil
}

// Save replaces the file atomically.
func (w *Writer) Save(s *State) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if err := w.put(s); err != nil {
		return err
	}
	texts := lists.Map(w.flows, func(f encodedFlow) []byte { return f.text })
	return disk.WriteAtomic(w.path, func(out io.Writer) error { return writeFlows(out, s.Tool, texts) })
}

func (w *Writer) put(s *State) error {
	text, err := s.encode()
	if err != nil {
		return err
	}
	w.flows = slices.DeleteFunc(w.flows, func(f encodedFlow) bool { return f.name == s.Flow })
	w.flows = append(w.flows, encodedFlow{s.Flow, text})
	slices.SortFunc(w.flows, func(a, b encodedFlow) int { return cmp.Compare(a.name, b.name) })
	return nil
}
