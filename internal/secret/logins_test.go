package secret

import "testing"

func TestMaskLogins(t *testing.T) {
	for text, want := range map[string]string{
		`GET https://u:made@up@host/x failed`:                `GET https://[removed]@host/x failed`,
		`GET https://token@host/x failed`:                    `GET https://[removed]@host/x failed`,
		`Couldn't resolve server u:made-up@host:9092`:        `Couldn't resolve server [removed]@host:9092`,
		`Invalid url in bootstrap.servers: u:made-up@host x`: `Invalid url in bootstrap.servers: [removed]@host x`,
		`bootstrap.servers = [a:9092, u:made-up@b]`:          `bootstrap.servers = [a:9092, [removed]@b]`,
		`{"bootstrapServers": "me@example.com:made-up@b"}`:   `{"bootstrapServers": "[removed]@b"}`,
		`User:alice@EXAMPLE.COM is not authorized`:           ``,
		`image: kafka:4.1.0@sha256`:                          ``,
		`bootstrap.servers = @HOST@:9092,@OTHER@:9092`:       ``,
		`use http://USER:PASSWORD@HOST:8083`:                 ``,
	} {
		if want == "" {
			want = text
		}
		if got := MaskLogins(text); got != want || MaskLogins(got) != got {
			t.Errorf("%s: got %s, then %s; want %s", text, got, MaskLogins(got), want)
		}
	}
}

func TestMaskLoginsOfSetting(t *testing.T) {
	const servers = "producer.override.bootstrap.servers"
	for _, tt := range []struct{ key, value, want string }{
		{servers, "u:made-up@host", "[removed]@host"},
		{servers, "a:9092, u:made, up@b:9092", "a:9092, [removed]@b:9092"},
		{servers, "SSL://u:made@a:9092,SSL://u:up@b:9092", "SSL://[removed]@b:9092"},
		{servers, "a:9092,b:9092 # ask ops@example.com", "a:9092,b:9092 # ask ops@example.com"},
		{"schema.registry.url", `u:made "up"@host`, "[removed]@host"},
		{"super.users", "User:alice@EXAMPLE.COM", "User:alice@EXAMPLE.COM"},
	} {
		if got := MaskLoginsOfSetting(tt.key, tt.value); got != tt.want {
			t.Errorf("%s = %s: got %s, want %s", tt.key, tt.value, got, tt.want)
		}
	}
}

func TestPartOfALoginIsMaskedWhereKafkaQuotesIt(t *testing.T) {
	var known Passwords
	known.AddSetting("source.consumer.bootstrap.servers", "mm2:Made-Up,Other-Half@host")
	known.AddSetting("ssl.keystore.location", "${file:/etc/secrets:location}")
	known.AddSetting("target.cluster.bootstrap.servers", "kafka-secrets:9092")
	for message, want := range map[string]string{
		"Invalid url in bootstrap.servers: mm2:Made-Up": "Invalid url in bootstrap.servers: [removed]",
		"cannot resolve Other-Half":                     "cannot resolve [removed]",
		`no "location" at port 9092`:                    `no "location" at port 9092`,
	} {
		if got := known.Mask(message); got != want {
			t.Errorf("%s: got %s, want %s", message, got, want)
		}
	}
}
