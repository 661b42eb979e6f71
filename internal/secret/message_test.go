package secret

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestMaskMessage(t *testing.T) {
	for text, want := range map[string]string{
		`body {\"ssl.key.password\":\"made-up\",\"a\":1}`: `body {\"ssl.key.password\":[removed],\"a\":1}`,
		`{password=made,up, user=u}`:                      `{password=[removed], user=u}`,
		`password="made up and cut`:                       `password=[removed]`,
		`jaas.config="M required password="made up";" x`:  `jaas.config=[removed];" x`,
		`password\u003d\u0022made up\u0022 x`:             `password\u003d[removed] x`,
		`&quot;token&quot;: &quot;made up&quot; x`:        `&quot;token&quot;: [removed] x`,
		`token: Bearer made-up x`:                         `token: [removed] [removed] x`,
		`https:\/\/u:made/up@host x`:                      `https:\/\/[removed]@host x`,
		`bad -----BEGIN EC PRIVATE KEY----- made up`:      `bad -----BEGIN EC PRIVATE KEY-----[removed]`,
		`keystore password was incorrect`:                 `keystore password was incorrect`,
	} {
		if got := MaskMessage(text); got != want || MaskMessage(got) != got {
			t.Errorf("%s: got %s, then %s; want %s", text, got, MaskMessage(got), want)
		}
	}
}

func TestPasswordIsMaskedInOtherNotations(t *testing.T) {
	for _, text := range []string{
		`--password QQ`, `-storepass "QQ QQ"`, `curl -u admin:QQ`, `<password>QQ QQ</password>`, `password%3DQQ`,
		`password -> QQ`, `password => "QQ"`, `{"name":"ssl.key.password","value":"QQ"}`, `with password 'QQ'`,
		`ConfigEntry(name=ssl.key.password, value=QQ,`, `""password"":""QQ""`, `DB_PASS=QQ`,
	} {
		got := MaskMessage(text + " secrets->kept")
		if strings.Contains(got, "Q") || !strings.HasSuffix(got, "kept") || MaskMessage(got) != got {
			t.Errorf("%s: got %s", text, got)
		}
	}
}

func asJSON(text string) string {
	encoded, _ := json.Marshal(text)
	return string(encoded)
}

func TestSecretsAreMaskedAtAnyDepthOfJSON(t *testing.T) {
	for _, password := range []string{`QQ-made-up-QQ`, `QQ" QQ, QQ`, `QQ\" QQ QQ\`, `QQ<ü>&'QQ`} {
		var known Passwords
		known.AddSetting("a.sasl.jaas.config", `M required username="u" password=`+asJSON(password)+";")
		withKey, bare := `{"kept":1,"password": `+asJSON(password)+`}`, "kept "+password+" end"
		for range 6 {
			for _, got := range []string{MaskMessage(withKey), known.Mask(bare)} {
				if strings.Contains(got, "Q") || !strings.Contains(got, "kept") {
					t.Errorf("%s: got %s", password, got)
				}
			}
			withKey, bare = asJSON(withKey), asJSON(bare)
		}
	}
}

func TestKnownPasswordIsMaskedWithoutItsKey(t *testing.T) {
	var known Passwords
	known.Add(New("s3cr3t/value"), New("password"), New("kafka"), New("pw42"), New("two more words"), New(""))
	known.AddSettings(map[string]string{
		"basic.auth.user.info":          "u:registry-login",
		"basic.auth.credentials.source": "USER_INFO",
		"ssl.key.password":              "${file:/a:b}",
	})
	for text, want := range map[string]string{
		"login with s3cr3t/value failed in kafka": "login with [removed] failed in kafka",
		"GET /?p=s3cr3t%2Fvalue":                  "GET /?p=[removed]",
		"shortened at s3cr3t/v… - cause":          "shortened at [removed]… - cause",
		"password=two more words, a=b":            "password=[removed], a=b",
		"org.apache.kafka.X: 'kafka' is wrong":    "org.apache.kafka.X: '[removed]' is wrong",
		"pw42-orders refuses pw42.":               "pw42-orders refuses [removed].",
		"USER_INFO ${file:/a:b} registry-login":   "USER_INFO ${file:/a:b} [removed]",
		"keystore password was incorrect":         "keystore password was incorrect",
	} {
		if got := known.Mask(MaskMessage(text)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func FuzzMask(f *testing.F) {
	f.Add(`{\"password\":\"a b\"} \u00fc %2F…`, "a b")
	f.Fuzz(func(t *testing.T, text, password string) {
		var known Passwords
		known.AddSetting("password", password)
		known.Add(New("made-up-value"))
		if got := known.Mask(MaskMessage(text + " made-up-value")); strings.HasSuffix(got, "made-up-value") {
			t.Error(got)
		}
	})
}
