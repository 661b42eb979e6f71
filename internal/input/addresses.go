package input

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// listenerName matches an address prefix such as SASL_SSL://, which Kafka's clients ignore (Utils.getHost).
var listenerName = lazy.MustCompile(`^[\w%.-]*://`)

// errCredentialsInAddress does not quote the rejected address, which may contain a password.
var errCredentialsInAddress = errors.New("the address contains a user or password (@), which Kafka does not accept there; " +
	"use HOST:PORT, and put the credentials in sasl.jaas.config")

func ParseBootstrapServers(list string) (addrs []string, err error) {
	switch {
	case strings.Contains(list, "@"):
		return nil, errCredentialsInAddress
	case strings.Contains(list, "#"):
		return nil, errors.New("a # after a value is part of the value, also for MirrorMaker 2: put the comment on its own line")
	case strings.ContainsAny(list, `"'`):
		return nil, errors.New("the quotes are part of the value, also for MirrorMaker 2: remove them from the addresses")
	}
	for addr := range strings.SplitSeq(list, ",") {
		if addr = strings.TrimSpace(addr); addr == "" {
			continue
		}
		addr = listenerName.ReplaceAllString(addr, "")
		if err := checkHostPort(addr); err != nil {
			return nil, err
		}
		addrs = append(addrs, addr)
	}
	return addrs, nil
}

// isAddressWithPassword reports whether a file argument is really an address with a password, which must never be printed.
func isAddressWithPassword(word string) bool {
	_, err := os.Stat(word)
	return err != nil && secret.MaskLogins(word) != word
}

func checkHostPort(s string) error {
	h, p, err := net.SplitHostPort(s)
	if err != nil {
		return fmt.Errorf("%q has no port: use HOST:PORT", s)
	}
	if h == "" || p == "" {
		return fmt.Errorf("%q: must be HOST:PORT", s)
	}
	if _, err := net.LookupPort("tcp", p); err != nil {
		return fmt.Errorf("%q: the port must be a number from 1 to 65535", s)
	}
	return nil
}

// ParseAddresses reads --source or --target values: [ALIAS=]HOST:PORT, also comma-separated as in bootstrap.servers.
func ParseAddresses(flag string, values []string) (alias string, addrs []string, err error) {
	for _, v := range values {
		if a, rest, ok := strings.Cut(v, "="); ok && !strings.Contains(v, "@") {
			if alias != "" && alias != a {
				return "", nil, problem.Usagef("%s: two aliases, %s and %s; all addresses must belong to one cluster", flag, alias, a)
			}
			alias, v = a, rest
		}
		more, err := ParseBootstrapServers(v)
		if err == nil && len(more) == 0 {
			err = checkHostPort(v)
		}
		if err != nil {
			return "", nil, problem.Usagef("%s: %v", flag, err)
		}
		addrs = append(addrs, more...)
	}
	return alias, addrs, nil
}

// IsHostPortList reports whether word is a list of HOST:PORT addresses and not the name of an existing file.
func IsHostPortList(word string) bool {
	_, err := os.Stat(word)
	_, _, bad := ParseAddresses("", []string{word})
	return err != nil && bad == nil && !strings.Contains(word, "=")
}
