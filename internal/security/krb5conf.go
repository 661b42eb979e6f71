package security

import (
	"cmp"
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jcmturner/gokrb5/v8/config"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// krb5Profile is a Kerberos configuration, read by the rules of MIT Kerberos (krb5.conf(5)). gokrb5's own reader ignores includes, keeps
// only the last [realms] section, and fails on values that it never uses, such as RHEL 9's dns_canonicalize_hostname = fallback.
type krb5Profile struct {
	inputs    *inputLog
	relations []krb5Relation // in the order read
	visited   map[string]bool
	missing   []string // included files and directories that do not exist, as is usual for a krb5.conf copied from another host
}

// krb5Relation is one line KEY = VALUE. Its path is the section, followed by any subsections.
type krb5Relation struct {
	path       []string
	key, value string
}

// includedName matches the files that includedir reads; editors' backups and package managers' leftovers do not match.
var includedName = lazy.MustCompile(`^([A-Za-z0-9_-]+|[^.].*\.conf)$`)

// readKrb5Profile reads a list of files and directories, as in KRB5_CONFIG. At least one must exist.
func readKrb5Profile(list string, inputs *inputLog) (*krb5Profile, error) {
	p := &krb5Profile{inputs: inputs, visited: map[string]bool{}}
	for _, name := range filepath.SplitList(list) {
		if err := p.include(name); err != nil {
			return nil, err
		}
	}
	if len(p.missing) == len(p.visited) {
		return nil, &fs.PathError{Op: "open", Path: list, Err: fs.ErrNotExist}
	}
	return p, nil
}

func (p *krb5Profile) include(name string) error {
	if p.visited[name] {
		return nil
	}
	p.visited[name] = true
	p.inputs.watch(name)
	info, err := os.Stat(name)
	if err == nil && info.IsDir() {
		return p.includeDirectory(name)
	}
	text, err := limit.Credentials.ReadFile(name)
	if isIncluded := len(p.visited) > 1; errors.Is(err, fs.ErrNotExist) || isIncluded && errors.Is(err, fs.ErrPermission) {
		p.missing = append(p.missing, name)
		return nil
	}
	if err != nil {
		return err
	}
	return p.parse(string(textfile.Decode(text)), p.include)
}

func (p *krb5Profile) includeDirectory(dir string) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrPermission) {
		p.missing = append(p.missing, dir)
		return nil
	}
	for _, e := range entries {
		if err == nil && !e.IsDir() && includedName.MatchString(e.Name()) {
			err = p.include(filepath.Join(dir, e.Name()))
		}
	}
	return err
}

// parse adds the relations of one file. An included file has its own sections, and the including file's section continues after it.
func (p *krb5Profile) parse(text string, include func(name string) error) error {
	var path []string
	for line := range strings.Lines(text) {
		if words := strings.Fields(line); len(words) > 1 && (words[0] == "include" || words[0] == "includedir") && words[1] != "=" {
			if err := include(strings.TrimSpace(strings.TrimSpace(line)[len(words[0]):])); err != nil {
				return err
			}
			continue
		}
		if comment := strings.IndexAny(line, "#;"); comment >= 0 {
			line = line[:comment]
		}
		key, value, isRelation := strings.Cut(line, "=")
		key, value = strings.Trim(key, " \t\r\n*"), strings.TrimSpace(value)
		switch {
		case strings.HasPrefix(key, "["):
			path = []string{strings.Trim(key, "[]")}
		case strings.HasPrefix(key, "}") && len(path) > 1:
			path = path[:len(path)-1]
		case !isRelation, len(path) == 0:
		case value == "{", value == "": // the brace may be on the next line
			path = append(slices.Clip(path), key)
		default:
			p.relations = append(p.relations, krb5Relation{path, key, strings.Trim(value, `"*`)})
		}
	}
	return nil
}

// mitBooleans maps the boolean values that MIT Kerberos accepts in krb5.conf, but the gokrb5 library does not, to
// "true" or "false".
var mitBooleans = map[string]string{"on": "true", "off": "false", "nil": "false"}

// config converts the profile for gokrb5. The first value of a key wins, and a realm has the KDCs of all files.
func (p *krb5Profile) config() (*config.Config, error) {
	const header = "[libdefaults]\n"
	defaults, domains, kdcs := "", config.DomainRealm{}, map[string][]string{}
	for _, r := range slices.Backward(p.relations) { // in gokrb5 the last value wins
		switch section := r.path[0]; {
		case section == "libdefaults" && len(r.path) == 1:
			line := r.key + " = " + cmp.Or(mitBooleans[strings.ToLower(r.value)], r.value) + "\n"
			if _, err := config.NewFromString(header + line); err == nil {
				defaults += line
			}
		case section == "domain_realm" && len(r.path) == 1:
			domains[strings.ToLower(r.key)] = r.value
		case section == "realms" && len(r.path) == 2 && r.key == "kdc":
			if _, _, err := net.SplitHostPort(r.value); err != nil {
				r.value += ":88"
			}
			kdcs[r.path[1]] = slices.Insert(kdcs[r.path[1]], 0, r.value)
		}
	}
	// Unlike gokrb5, MIT Kerberos and Java by default look in DNS for a realm that lists no KDC.
	conf, err := config.NewFromString(header + "dns_lookup_kdc = true\n" + defaults)
	if err != nil {
		return nil, err
	}
	conf.DomainRealm = domains
	for realm, addrs := range kdcs {
		conf.Realms = append(conf.Realms, config.Realm{Realm: realm, KDC: addrs})
	}
	return conf, nil
}
