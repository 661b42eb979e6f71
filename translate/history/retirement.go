package history

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// RetirementFormat is the format version of the file that records a Retirement.
const RetirementFormat = 1

const retirementSuffix = ".retired.json"

// Retirement is the operator's word that a cluster which the groups have left is gone for good. Nothing else shows that, since a
// cluster that is merely unreachable looks the same.
type Retirement struct {
	SchemaVersion int       `json:"schemaVersion"`
	Cluster       string    `json:"cluster"` // alias
	Operator      string    `json:"operator"`
	Time          time.Time `json:"time"`
}

// LeftCluster returns the cluster that the last move between a wave's clusters has left. It fails if the history still has groups
// or producers there.
func (s Store) LeftCluster(w *Wave, waves []*Wave) (string, error) {
	h := New(s, waves, mm2.ParseFlowID(w.Flow))
	if len(h.Written) == 0 {
		return "", problem.Errorf(problem.WriteRefused, "wave %s has moved nothing, so no cluster can be retired; finish the move first", w.Name)
	}
	left := h.Written[len(h.Written)-1].From.Alias
	isThere := func(g GroupStatus) bool { return g.Cluster == left }
	hasArrivals := slices.ContainsFunc(CurrentMoves(s, waves), func(m CurrentMove) bool { return m.To.Alias == left })
	if hasArrivals || slices.ContainsFunc(h.RecordedStatus(), isThere) || len(h.ProducersLeftOn(left).Topics) > 0 {
		return "", problem.Errorf(problem.WriteRefused, "the history still has groups or producers on %q, so it is not retired; "+
			"mm2doctor cutover status shows what is left to do", left)
	}
	return left, nil
}

// Retire records a retirement, in place of an earlier one of that cluster.
func (s Store) Retire(r Retirement) error {
	r.SchemaVersion = RetirementFormat
	path := filepath.Join(s.Dir, url.PathEscape(r.Cluster)+retirementSuffix)
	if err := disk.WriteAtomic(path, func(w io.Writer) error { return json.NewEncoder(w).Encode(r) }); err != nil {
		return problem.Usagef("the retirement was not recorded: %v; make %s writable", err, s.Dir)
	}
	return nil
}

// Retirements returns those that are recorded.
func (s Store) Retirements() (all []Retirement, _ error) {
	for _, path := range s.pathsMatching("*" + retirementSuffix) {
		r, err := readRetirement(path)
		if err != nil {
			return nil, problem.Usagef("%s: %v; restore the file, or remove it and record the retirement again", path, err)
		}
		all = append(all, r)
	}
	return all, nil
}

func readRetirement(path string) (r Retirement, _ error) {
	text, err := limit.Wave.ReadFile(path)
	if err != nil {
		return r, err
	}
	switch err := json.Unmarshal(textfile.Decode(text), &r); {
	case r.SchemaVersion > RetirementFormat:
		return r, fmt.Errorf("it has format %d, and needs a newer mm2doctor", r.SchemaVersion)
	case err != nil || r.Cluster == "":
		return r, errors.New("not the record of a retired cluster")
	}
	return r, nil
}
