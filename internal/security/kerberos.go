package security

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jcmturner/gokrb5/v8/client"
	"github.com/jcmturner/gokrb5/v8/config"
	"github.com/jcmturner/gokrb5/v8/credentials"
	"github.com/jcmturner/gokrb5/v8/iana/nametype"
	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/jcmturner/gokrb5/v8/krberror"
	"github.com/jcmturner/gokrb5/v8/types"
	"github.com/segmentio/kafka-go/sasl"
	"github.com/twmb/franz-go/pkg/sasl/kerberos"

	"github.com/mm2doctor/mm2doctor/internal/limit"
)

const serviceKey = "sasl.kerberos.service.name"

// gssapi logs in like Java's Krb5LoginModule: with a ticket cache filled by kinit, or with a keytab if the cache has no valid ticket.
type gssapi struct {
	module          loginModule
	service         string
	conf            *config.Config
	missingIncludes []string

	inUse       sync.RWMutex // held for reading during a login
	byKeytab    *client.Client
	byCache     *client.Client
	cacheFile   string
	cacheExpiry time.Time
}

func kerberosMechanism(l loginModule) (sasl.Mechanism, error) {
	g := &gssapi{module: l, service: cmp.Or(l.p.get(serviceKey), l.options["serviceName"])}
	if g.service == "" {
		return nil, l.p.err(serviceKey, "it is not set, so no ticket can be requested",
			"set it to the first part of the brokers' principal, usually kafka")
	}
	if err := g.loadConfig(); err != nil {
		return nil, err
	}
	is := func(option string) bool { return strings.EqualFold(l.options[option], "true") }
	err := l.err("the login module has neither useKeyTab=true nor useTicketCache=true, and password prompts are not supported",
		"use "+exampleJAAS["GSSAPI"])
	if is("useTicketCache") {
		err = g.loadTicketCache()
	}
	if is("useKeyTab") {
		err = g.loadKeytab()
		if unusable, ok := errors.AsType[*PropertyError](err); ok && g.byCache != nil {
			l.p.note(jaasKey, unusable.Cause+"; the ticket cache is used until its ticket expires")
		}
	}
	if g.byCache == nil && g.byKeytab == nil {
		return nil, err
	}
	return g, nil
}

func (g *gssapi) Name() string { return "GSSAPI" }

func (g *gssapi) Start(ctx context.Context) (sasl.StateMachine, []byte, error) {
	g.inUse.RLock()
	defer g.inUse.RUnlock()
	c := g.byKeytab
	if c == nil || time.Now().Before(g.cacheExpiry) {
		c = g.byCache
	}
	auth := kerberos.Auth{Client: c, Service: g.service}
	return franzMechanism{auth.AsMechanism(), func(host string, err error) error { return g.explainTicketError(err, c, host) }}.Start(ctx)
}

// retire stops the Kerberos logins that the gokrb5 library repeats in the background. After the keytab has been
// replaced, they would fail and could lock the account.
func (g *gssapi) retire() {
	g.inUse.Lock()
	defer g.inUse.Unlock()
	if g.byKeytab != nil {
		g.byKeytab.Destroy()
	}
}

func (g *gssapi) loadConfig() error {
	options := g.module.p.options
	profile, err := readKrb5Profile(cmp.Or(options.env("KRB5_CONFIG"), "/etc/krb5.conf"), options.inputs)
	if err == nil {
		g.missingIncludes = profile.missing
		g.conf, err = profile.config()
	}
	if err != nil {
		return g.module.err("the Kerberos configuration cannot be read: "+err.Error(),
			"copy krb5.conf and the files that it includes from the MirrorMaker 2 host, and point to it: KRB5_CONFIG=FILE mm2doctor …")
	}
	return nil
}

func (g *gssapi) loadKeytab() error {
	l := g.module
	file := strings.TrimPrefix(l.options["keyTab"], "FILE:")
	name, realm, _ := strings.Cut(l.options["principal"], "@")
	if file == "" || name == "" {
		return l.err("the login module uses a keytab, but keyTab or principal is missing", "use "+exampleJAAS["GSSAPI"])
	}
	kt := keytab.New()
	if err := g.readKeys(file, kt.Unmarshal); err != nil {
		return l.err("the keytab cannot be read: "+err.Error(), "set keyTab to the file, and make it readable by this user")
	}
	realm = cmp.Or(realm, g.conf.LibDefaults.DefaultRealm)
	for _, e := range kt.Entries {
		if strings.Join(e.Principal.Components, "/") == name && e.Principal.Realm == realm {
			g.byKeytab = client.NewWithKeytab(name, realm, kt, g.conf, client.DisablePAFXFAST(true))
			return nil
		}
	}
	return l.err(fmt.Sprintf("the keytab %s has no key for %s@%s", file, name, realm), "use a principal that klist -k "+file+" shows")
}

func (g *gssapi) loadTicketCache() error {
	l := g.module
	g.cacheFile = cmp.Or(l.options["ticketCache"], l.p.options.env("KRB5CCNAME"), fmt.Sprintf("/tmp/krb5cc_%d", os.Getuid()))
	if kind, path, ok := strings.Cut(g.cacheFile, ":"); ok && kind != "FILE" {
		return l.err("the ticket cache is of type "+kind+", but only file caches are supported",
			"run KRB5CCNAME=FILE:/PATH kinit, and set ticketCache to that file")
	} else if ok {
		g.cacheFile = path
	}
	cache := new(credentials.CCache)
	if err := g.readKeys(g.cacheFile, cache.Unmarshal); err != nil {
		return l.err("the ticket cache cannot be read: "+err.Error(), g.kinitAdvice()+", or set ticketCache to the file")
	}
	tgt, hasTGT := cache.GetEntry(types.NewPrincipalName(nametype.KRB_NT_SRV_INST, "krbtgt/"+cache.DefaultPrincipal.Realm))
	c, err := client.NewFromCCache(cache, g.conf, client.DisablePAFXFAST(true))
	if !hasTGT || err != nil {
		return l.err("the ticket cache "+g.cacheFile+" has no usable ticket-granting ticket", g.kinitAdvice())
	}
	owner := cache.DefaultPrincipal.PrincipalName.PrincipalNameString()
	if wanted, _, _ := strings.Cut(l.options["principal"], "@"); wanted != "" && wanted != owner {
		if strings.EqualFold(l.options["useKeyTab"], "true") && g.loadKeytab() == nil { // as in Java, prefer the keytab to another principal's ticket
			return nil
		}
		l.p.note(jaasKey, "the ticket in "+g.cacheFile+" is that of "+owner+", not "+wanted+"; it is used, whereas Java would not")
	}
	g.byCache, g.cacheExpiry = c, tgt.EndTime
	return nil
}

// kinitAdvice returns the kinit command to suggest. The command names the cache file, because on RHEL a plain kinit
// stores its ticket in the kernel or in KCM, not in a file.
func (g *gssapi) kinitAdvice() string { return "run kinit -c FILE:" + g.cacheFile + " PRINCIPAL" }

// readKeys decodes a keytab or ticket cache. The Kerberos library's panics and parse errors may quote secret keys, so they are replaced
// with a generic error.
func (g *gssapi) readKeys(file string, decode func([]byte) error) (err error) {
	g.module.p.options.inputs.watch(file)
	content, err := limit.Credentials.ReadFile(file)
	if err != nil {
		return err
	}
	defer func() {
		if recover() != nil || err != nil {
			err = fmt.Errorf("%s is corrupt, or is a different type of file", file)
		}
	}()
	return decode(slices.Clip(content)) // the library would read a truncated file's spare capacity
}

// explainTicketError adds advice to an error of gokrb5, which keeps the KDC's error code only as text.
func (g *gssapi) explainTicketError(err error, c *client.Client, host string) error {
	text, realm := err.Error(), c.Credentials.Domain()
	next := "check the realm's servers in krb5.conf, and that this host can reach them"
	switch {
	case strings.Contains(text, "KDC_ERR_S_PRINCIPAL_UNKNOWN"):
		return g.module.p.err(serviceKey, "the realm has no service "+g.service+"/"+host+": "+text,
			"set it to the first part of the brokers' principal, and use the host names in their principals")
	case strings.Contains(text, "KDC_ERR_C_PRINCIPAL_UNKNOWN"):
		next = "correct the principal option: it does not exist in the realm"
	case strings.Contains(text, "KRB_AP_ERR_SKEW"):
		next = "correct this host's clock: it differs from the KDC's"
	case c == g.byCache && (time.Now().After(g.cacheExpiry) || strings.Contains(text, "KRB_AP_ERR_TKT_EXPIRED")):
		text, next = "the ticket in "+g.cacheFile+" has expired", g.kinitAdvice()
	case c == g.byKeytab && (strings.Contains(text, "KDC_ERR_PREAUTH_FAILED") || strings.Contains(text, krberror.DecryptingError)):
		next = "create a new keytab: its key no longer matches the principal's"
	case strings.Contains(text, "KDC_ERR_CLIENT_REVOKED"), strings.Contains(text, "KDC_ERR_KEY_EXPIRED"):
		next = "have the principal unlocked or its key renewed"
	case !slices.ContainsFunc(g.conf.Realms, func(r config.Realm) bool { return r.Realm == realm }):
		next = "add the realm " + realm + " with its kdc to [realms] in krb5.conf"
	}
	if len(g.missingIncludes) > 0 {
		text += " (these parts of the Kerberos configuration are missing or unreadable on this host: " + strings.Join(g.missingIncludes, ", ") + ")"
	}
	return g.module.err("cannot get a Kerberos ticket: "+text, next)
}
