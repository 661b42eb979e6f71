package secret

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

func TestSecretIsNeverPrinted(t *testing.T) {
	text, address := New("hunter2"), ParseURL("http://admin:hunter2@connect:8083")
	type holder struct {
		Exported   Text
		unexported Text
		address    URL
	}
	for _, value := range []any{text, &text, address, &address, []Text{text}, holder{text, text, address}} {
		encoded, err := json.Marshal(value)
		printed := fmt.Sprint(string(encoded), err)
		for verb := range strings.FieldsSeq("%v %+v %#v %s %q %x %d %p") {
			printed += fmt.Sprintf(verb, value)
		}
		if strings.Contains(printed, "hunter2") || strings.Contains(printed, fmt.Sprintf("%x", "hunter2")) {
			t.Errorf("%T: %s", value, printed)
		}
	}
	if masked, _ := text.MarshalText(); string(masked) != Mask || text.Reveal() != "hunter2" || (Text{}).Reveal() != "" {
		t.Errorf("masked as %s, revealed as %s", masked, text.Reveal())
	}
}

func TestParseURL(t *testing.T) {
	for text, want := range map[string][4]string{
		"http://c:8083":               {"", "", "http://c:8083", "http://c:8083"},
		"http://me@c:8083/x":          {"me", "", "http://c:8083/x", "http://me@c:8083/x"},
		"http://me%40x:p%2Fw@c:8083":  {"me@x", "p/w", "http://c:8083", "http://me%40x:[removed]@c:8083"},
		"https://me@x:1/#?@: %z@c/x":  {"me@x", "1/#?@: %z", "https://c/x", "https://me@x:[removed]@c/x"},
		"me:pw@c:8083":                {"me", "pw", "c:8083", "me:[removed]@c:8083"},
		"http://me:pw@[::1]:8083/api": {"me", "pw", "http://[::1]:8083/api", "http://me:[removed]@[::1]:8083/api"},
	} {
		u := ParseURL(text)
		user, password := u.Login()
		if got := [4]string{user, password.Reveal(), u.WithoutLogin(), u.String()}; got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func FuzzParseURL(f *testing.F) {
	f.Add("http://me:pw@c:8083")
	f.Add("@:\n\xff@")
	f.Fuzz(func(t *testing.T, text string) {
		if address := ParseURL(text).WithoutLogin(); strings.Contains(address, "@") {
			t.Errorf("%q keeps a login: %q", text, address)
		}
	})
}
