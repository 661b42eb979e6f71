package fetch

import (
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// Unasked keeps a reading that the user has not asked for from costing more than it must. Such a reading fetches nothing from
// tiered storage, and little beyond its budget. It also lets itself be denied only once: Read is an optional ACL, and each denial
// is a line in the broker's audit log. The zero value is ready to use, and serves all readings of a process.
type Unasked struct {
	clusters sync.Map // of *readAccess, by alias
}

// accessTo returns nil if u is nil.
func (u *Unasked) accessTo(alias string) *readAccess {
	if u == nil {
		return nil
	}
	access, _ := u.clusters.LoadOrStore(alias, &readAccess{deniedTopics: map[string]error{}})
	return access.(*readAccess)
}

// readAccess is what the fetches from one cluster have shown about the permission to read. A nil one tries every fetch.
type readAccess struct {
	trying sync.Mutex // held during a fetch, until one has succeeded

	mu           sync.Mutex
	hasRead      bool
	denial       error // of the first fetch, which stands for all topics
	deniedTopics map[string]error
}

// try calls fetch, unless it would be denied.
func (a *readAccess) try(topic string, fetch func() error) error {
	if a == nil {
		return fetch()
	}
	a.trying.Lock()
	hasRead, denial := a.lookUp(topic)
	if hasRead {
		a.trying.Unlock()
	} else {
		defer a.trying.Unlock()
	}
	if denial != nil {
		return denial
	}
	err := fetch()
	a.note(topic, err)
	return err
}

func (a *readAccess) lookUp(topic string) (hasRead bool, denial error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.denial != nil {
		return false, a.denial
	}
	return a.hasRead, a.deniedTopics[topic]
}

func (a *readAccess) note(topic string, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch isDenied := wire.ErrorCodeOf(err).IsAuthorizationFailure(); {
	case err == nil:
		a.hasRead = true
	case isDenied && a.hasRead:
		a.deniedTopics[topic] = err
	case isDenied:
		a.denial = err
	}
}
