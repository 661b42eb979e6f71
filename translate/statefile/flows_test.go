package statefile

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"testing"
)

// The file was written by follow and translate between two embedded clusters.
const twoFlowsFile = "../../fixtures/recorded/formats/5/state.json"

func readFlowsAt(t *testing.T, path string) (Flows, []byte) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	flows, err := ReadFlows(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return flows, text
}

func TestAStateOfFormat5IsRead(t *testing.T) {
	flows, text := readFlowsAt(t, twoFlowsFile)
	if p := flows.Find("b->a").Positions[2]; len(flows) != 2 || p.Group != "on-b" || p.TargetTopic != "orders" || p.Target != 50 {
		t.Errorf("%d flows, %+v", len(flows), p)
	}
	for old, edited := range map[string]string{"[50]": "[51]", `"schemaVersion":5`: `"schemaVersion":3`, `"flows"`: `"flaws"`} {
		if _, err := ReadFlows(bytes.NewReader(bytes.Replace(text, []byte(old), []byte(edited), 1))); err == nil {
			t.Errorf("it was read with %s", edited)
		}
	}
}

func TestWriterKeepsTheOtherFlows(t *testing.T) {
	before, _ := readFlowsAt(t, twoFlowsFile)
	path := filepath.Join(t.TempDir(), "state.json")
	w, err := NewWriter(path, before)
	if err == nil {
		err = w.Save(&State{Flow: "b->a", WrittenAt: 7})
	}
	if err != nil {
		t.Fatal(err)
	}
	after, _ := readFlowsAt(t, path)
	before[0].Checksum, before[0].SchemaVersion = after[0].Checksum, Version // the entries are packed now
	if !reflect.DeepEqual(after[0], before[0]) || after[1].WrittenAt != 7 {
		t.Errorf("%+v\n%+v", after[0], after[1])
	}
}
