package security

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/segmentio/kafka-go/sasl"
)

// likeRHEL9 has the settings that RHEL 9 ships.
const likeRHEL9 = `includedir DIR/krb5.conf.d/
[logging]
    default = FILE:/var/log/krb5libs.log
[libdefaults]
    dns_lookup_realm = false
    ticket_lifetime = 24h
    renew_lifetime = 7d
    forwardable = true
    rdns = false
    pkinit_anchors = FILE:/etc/pki/tls/certs/ca-bundle.crt
    spake_preauth_groups = edwards25519
    dns_canonicalize_hostname = fallback
    qualify_shortname = ""
#    default_realm = EXAMPLE.COM
    default_ccache_name = KEYRING:persistent:%{uid}
[realms]
# EXAMPLE.COM = {
# }
[domain_realm]
`

func TestKrb5Includes(t *testing.T) {
	dir := t.TempDir()
	realm := func(kdc string) string { return "[realms]\n A.TEST = {\n  kdc = " + kdc + "\n }\n" }
	for name, text := range map[string]string{
		"krb5.conf": likeRHEL9,
		"krb5.conf.d/10-first": "[libdefaults]\n default_realm = A.TEST\ninclude DIR/nested\n ticket_lifetime = 1h\n" +
			" B.TEST = {\n  renew_lifetime = 1h\n }\n proxiable = on\n",
		"krb5.conf.d/20.more.conf": "[libdefaults]\r\n default_realm = LATER\r\n[realms]\r\n A.TEST =\r\n {\r\n  auth_to_local_names = {\r\n" +
			"   kdc = user\r\n  }\r\n  kdc = [::1]\r\n }*\r\n[domain_realm]\r\n .Example = A.TEST\r\n",
		"krb5.conf.d/realm.rpmsave": realm("leftover"), "krb5.conf.d/.hidden.conf": realm("hidden"), "krb5.conf.d/sub/x": realm("deeper"),
		"nested": "include DIR/krb5.conf\ninclude DIR/absent\n" + realm("one:750 # comment"),
		"second": realm("two"),
	} {
		rewrite(t, dir+"/"+name, strings.ReplaceAll(text, "DIR", dir))
	}
	inputs := &inputLog{}
	profile, err := readKrb5Profile(dir+"/krb5.conf"+string(os.PathListSeparator)+dir+"/second", inputs)
	if err != nil {
		t.Fatal(err)
	}
	c, err := profile.config()
	if err != nil {
		t.Fatal(err)
	}
	d := c.LibDefaults
	got := fmt.Sprintln(d.DefaultRealm, d.TicketLifetime, d.RenewLifetime, d.Proxiable, d.DNSLookupKDC, c.Realms[0].KDC, c.DomainRealm)
	if want := "A.TEST 1h0m0s 168h0m0s true true [one:750 [::1]:88 two:88] map[.example:A.TEST]\n"; got != want {
		t.Errorf("%snot %s", got, want)
	}
	if !slices.Equal(profile.missing, []string{dir + "/absent"}) || inputs.hasChanged() {
		t.Errorf("missing %v, changed %v", profile.missing, inputs.hasChanged())
	}
	if rewrite(t, dir+"/krb5.conf.d/new", ""); !inputs.hasChanged() {
		t.Error("a new file in the included directory was not noticed")
	}
	if _, err := readKrb5Profile(dir+"/absent", nil); !os.IsNotExist(err) {
		t.Errorf("no file at all: %v", err)
	}
}

func TestKeytabAdviceWithoutKDC(t *testing.T) {
	keys := keytab.New()
	if err := keys.AddEntry("app", "A.TEST", "s3cret", time.Now(), 1, 18); err != nil {
		t.Fatal(err)
	}
	content, _ := keys.Marshal()
	absent := t.TempDir() + "/absent"
	conf := file(t, "krb5.conf", "includedir "+absent+"\n[libdefaults]\ndns_lookup_kdc = false")
	r := newRenewalTrial(t, CredentialOptions{Getenv: func(k string) string { return map[string]string{"KRB5_CONFIG": conf}[k] }},
		"security.protocol=SASL_SSL\nsasl.jaas.config=a.Krb5LoginModule required serviceName=kafka useKeyTab=true "+
			`principal="app@A.TEST" keyTab="`+file(t, "keytab", string(content))+`";`)
	_, _, err := r.settings.SASL.Start(sasl.WithMetadata(t.Context(), &sasl.Metadata{Host: "127.0.0.1", Port: 9092}))
	want := "on this host: " + absent + "); add the realm A.TEST with its kdc to [realms] in krb5.conf"
	if !strings.HasSuffix(fmt.Sprint(err), want) {
		t.Errorf("%v, not %s", err, want)
	}
}

func FuzzKrb5Profile(f *testing.F) {
	f.Add(likeRHEL9)
	f.Add("}\n=\n[realms]*\nA = {\nkdc = \"\"\nv4_x = {\n}\n}\n}\n[libdefaults]\nclockskew = 1d1\n[ = ]\n = x")
	f.Fuzz(func(t *testing.T, text string) {
		var p krb5Profile
		if err := p.parse(text, func(string) error { return nil }); err != nil {
			t.Fatal(err)
		}
		if _, err := p.config(); err != nil {
			t.Fatal(err)
		}
	})
}
