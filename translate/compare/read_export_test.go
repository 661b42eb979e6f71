package compare

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

const exportOfTwoTopics = `{"topic":"orders","partition":0,"offset":5,"status":"missing","value":"x"}
{"topic":"orders","partition":0,"offset":20,"status":"unreplicated"}
{"topic":"orders","partition":0,"offset":22,"status":"unreplicated"}
{"topic":"orders","partition":1,"offset":7,"status":"unreplicated"}

{"topic":"payments","partition":0,"offset":3,"status":"unreplicated"}
`

func TestReadExport(t *testing.T) {
	report, err := ReadExport(strings.NewReader(exportOfTwoTopics))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, topic := range report.Topics {
		for _, r := range topic.ExportedRanges() {
			got = append(got, fmt.Sprint(topic.Topic, " ", r.Status, " ", r.Records, " ", *r.Source))
		}
	}
	const want = "orders missing 1 {0 5 5}, orders waiting 2 {0 20 22}, orders waiting 1 {1 7 7}, payments waiting 1 {0 3 3}"
	if text := strings.Join(got, ", "); text != want {
		t.Errorf("got %s", text)
	}
	if _, err := ReadExport(strings.NewReader(exportOfTwoTopics + `{"offset":-1}`)); fmt.Sprint(err) != "record 6 is not one that compare --export writes" {
		t.Errorf("got %v", err)
	}
}

func TestExportSavedByAnEditor(t *testing.T) {
	const line = `{"topic":"orders","targetTopic":"orders","partition":0,"offset":5,"timestamp":1,"status":"missing","value":"x"}` + "\r\n"
	wide := strings.Join(strings.Split(line, ""), "\x00") + "\x00"
	for text, want := range map[string]string{
		"\uFEFF" + line:   "<nil>",
		"\xff\xfe" + wide: "<nil>",
		line + line[:40]:  "it is cut off in record 2",
	} {
		report, err := ReadExport(strings.NewReader(text))
		if fmt.Sprint(err) != want || err == nil && report.Topics[0].RecordRanges[0].Source.First != 5 || !IsExport(textfile.Decode([]byte(text))) {
			t.Errorf("%q: %+v, %v", text, report, err)
		}
	}
}

func FuzzReadExport(f *testing.F) {
	f.Add(exportOfTwoTopics)
	f.Fuzz(func(t *testing.T, text string) {
		report, err := ReadExport(strings.NewReader(text))
		if err != nil {
			return
		}
		for _, topic := range report.Topics {
			for _, r := range topic.ExportedRanges() {
				if r.Records > r.Source.Last-r.Source.First+1 {
					t.Errorf("%d records in %v", r.Records, *r.Source)
				}
			}
		}
	})
}
