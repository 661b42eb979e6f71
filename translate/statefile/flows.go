package statefile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/jsonfile"
)

// Flows is the content of a state file: one State for each flow.
type Flows []*State

// document is a state file of any version. From severalFlowsVersion on, each element of Flows is what a file of that
// flow alone would contain, with its own checksum.
type document struct {
	State
	Flows []json.RawMessage `json:"flows"`
}

// ReadFlows parses a state file. In the result all entries are in Positions, including those saved in packed form,
// sorted by group, topic and partition.
func ReadFlows(r io.Reader) (Flows, error) {
	var d document
	var text []byte
	tryDecode := func(plain []byte) bool {
		text = plain
		return json.Unmarshal(text, &d) == nil && d.Positions != nil && d.SchemaVersion >= 1 && d.SchemaVersion <= Version
	}
	if err := jsonfile.Decode(r, jsonfile.KindState, limit.State, Version, &d, tryDecode); err != nil {
		return nil, err
	}
	hasSeveral := d.SchemaVersion == severalFlowsVersion || d.SchemaVersion > severalFlowsVersion && d.Flows != nil
	if hasSeveral != (len(d.Flows) > 1) {
		return nil, fmt.Errorf("the state file is damaged: it has format %d, and lists %d flows", d.SchemaVersion, len(d.Flows))
	} else if hasSeveral {
		return decodeFlows(d.Flows)
	}
	if err := d.verifyAndUnpack(text); err != nil {
		return nil, err
	}
	return Flows{&d.State}, nil
}

func decodeFlows(texts []json.RawMessage) (flows Flows, _ error) {
	for _, text := range texts {
		s := &State{}
		if json.Unmarshal(text, s) != nil || s.SchemaVersion < checksumVersion || s.SchemaVersion > Version || flows.Find(s.Flow) != nil {
			return nil, errors.New("the state file is damaged: one of its flows is not valid, or is listed twice")
		}
		if err := s.verifyAndUnpack(text); err != nil {
			return nil, err
		}
		flows = append(flows, s)
	}
	return flows, nil
}

// Read parses a state file that is known to hold one flow, such as that of a wave.
func Read(r io.Reader) (*State, error) {
	flows, err := ReadFlows(r)
	if err != nil {
		return nil, err
	}
	if len(flows) > 1 {
		return nil, fmt.Errorf("the state file holds %d flows instead of one", len(flows))
	}
	return flows[0], nil
}

// Find returns the state of a flow, or nil.
func (fs Flows) Find(name string) *State {
	if i := slices.IndexFunc(fs, func(s *State) bool { return s.Flow == name }); i >= 0 {
		return fs[i]
	}
	return nil
}

// Pick is Find, but falls back to the first flow. The caller's check of the clusters can then say what the file is for.
func (fs Flows) Pick(name string) *State {
	if s := fs.Find(name); s != nil || len(fs) == 0 {
		return s
	}
	return fs[0]
}

// Describe names all the flows, as "flow a->b" or "flows a->b, a->c".
func (fs Flows) Describe() string {
	names := lists.Map(fs, func(s *State) string { return s.Flow })
	if slices.Sort(names); len(names) == 1 {
		return "flow " + names[0]
	}
	return "flows " + strings.Join(names, ", ")
}

// writeFlows takes encoded states. With several, the empty list of positions lets older releases recognize a state file
// of a newer format.
func writeFlows(w io.Writer, tool string, texts [][]byte) error {
	text := texts[0]
	if len(texts) > 1 {
		quotedTool, _ := json.Marshal(tool) // a string can always be encoded
		text = fmt.Appendf(nil, `{"schemaVersion":%d,"tool":%s,"flows":[%s],"positions":[]}`+"\n",
			Version, quotedTool, bytes.Join(texts, []byte(",")))
	}
	_, err := limit.State.Writer("", w).Write(text)
	return err
}
