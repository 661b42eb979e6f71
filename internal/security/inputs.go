package security

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/jaas"
	"github.com/mm2doctor/mm2doctor/internal/limit"
)

// inputLog records the properties, files and Secrets that connection settings were built from, so that renewed
// credentials can be noticed. It compares their content, because a modification time can miss a quick rewrite and a
// Secret has none. A nil *inputLog records nothing.
type inputLog struct{ entries []recordedInput }

type recordedInput struct {
	read   func() (string, error)
	digest [sha256.Size]byte // zero if the read failed
}

func digestOf(content string, err error) (digest [sha256.Size]byte) {
	if err != nil {
		return digest
	}
	return sha256.Sum256([]byte(content))
}

// record calls read and returns its result. It keeps the function and a digest of the result, so that hasChanged can
// read again and compare.
func (l *inputLog) record(read func() (string, error)) (string, error) {
	content, err := read()
	if l != nil {
		l.entries = append(l.entries, recordedInput{read, digestOf(content, err)})
	}
	return content, err
}

func (l *inputLog) hasChanged() bool {
	return slices.ContainsFunc(l.entries, func(in recordedInput) bool { return digestOf(in.read()) != in.digest })
}

// watch records a file, or the names in a directory. Call it before reading the file, so that a change in between is noticed later.
func (l *inputLog) watch(name string) {
	if l == nil {
		return
	}
	_, _ = l.record(func() (string, error) { // the code that uses the file reports its errors
		info, err := os.Stat(name)
		switch {
		case err != nil:
			return "", err
		case info.IsDir():
			entries, err := os.ReadDir(name)
			return fmt.Sprint(entries), err
		case !info.Mode().IsRegular(): // a pipe can be read only once
			return "", nil
		}
		content, err := limit.Credentials.ReadFile(name)
		return string(content), err
	})
}

// watchNamedFiles records the files that the client properties and the JAAS options refer to, such as key stores and
// tokens, so that a later change to them is noticed.
func (p props) watchNamedFiles() {
	watch := func(key, value string) {
		value = strings.TrimSpace(value)
		if u, err := url.Parse(value); err == nil && u.Scheme == "file" {
			p.options.inputs.watch(u.Path)
		} else if strings.HasSuffix(key, ".location") || strings.HasSuffix(key, ".file") {
			p.options.inputs.watch(value)
		}
	}
	for key, e := range p.m {
		watch(key, e.Value)
	}
	parsed, _ := jaas.Parse(p.m[jaasKey].Value) // a syntax error is reported when the mechanism is built
	for _, module := range parsed {
		for key, value := range module.Options {
			watch(key, value)
		}
	}
}
