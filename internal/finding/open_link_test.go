package finding

import (
	"encoding/json"
	"testing"
)

func TestGroupNamesItsCauseAndOpenLinkInJSON(t *testing.T) {
	type named struct {
		Code   *string `json:"code"`
		Holdup *string `json:"holdup"`
	}
	encode := func(g GroupOutcome) (names named, back GroupOutcome) {
		text, err := json.Marshal(g)
		if err != nil || json.Unmarshal(text, &names) != nil || json.Unmarshal(text, &back) != nil {
			t.Fatalf("%s: %v", text, err)
		}
		return names, back
	}
	if names, _ := encode(GroupOutcome{}); names != (named{}) {
		t.Errorf("a group that waits for nothing has %+v", names)
	}
	for link, want := range namesOfOpenLinks {
		names, back := encode(GroupOutcome{Code: 302, OpenLink: link})
		if *names.Code != "MM2D-302" || *names.Holdup != want || back.Code != 302 || back.OpenLink != link {
			t.Errorf("%s: written as %s and %s, and read as %+v", want, *names.Code, *names.Holdup, back)
		}
	}
}
