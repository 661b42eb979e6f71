package security

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"sync"
	"time"

	"github.com/segmentio/kafka-go/sasl"

	"github.com/mm2doctor/mm2doctor/internal/task"
)

const (
	checkInterval = time.Second
	// maxCheckWait limits how long a new connection waits for the check for renewed credentials, which may hang on an
	// unreachable Kubernetes API server or file server. The connection then uses the last good credentials.
	maxCheckWait = time.Second
	// retryNewerAfter is the pause before renewed credentials that yielded no token or ticket are tried again. It
	// applies while older credentials are available, and keeps repeated failures from locking the account.
	retryNewerAfter = 30 * time.Second
)

// Renewer keeps one cluster's connection settings current. It parses them again when a property, file or Secret that they were built from
// has changed, and only then, so that tokens and tickets are reused. It is safe for concurrent use.
type Renewer struct {
	load    func() ([]Property, error)
	options CredentialOptions

	mu        sync.Mutex
	newest    *generation
	lastGood  *generation     // the newest generation that could start a SASL login; nil before the first
	parseErr  error           // why the changed inputs cannot be used
	check     context.Context // done when the running check finishes or maxCheckWait passes; nil if none is running
	checkedAt time.Time
}

// generation is one version of a cluster's connection settings. Each renewal of the credentials creates a new
// generation with the next number.
type generation struct {
	ConnectionSettings
	number   int
	inputs   *inputLog
	startErr error // why its latest SASL login could not start
	failedAt time.Time
}

// NewRenewer parses the properties that load returns, like ParseConnectionSettings. The SASL mechanism of the result always uses the
// current credentials; for TLS, call Current before each connection.
func NewRenewer(load func() ([]Property, error), options CredentialOptions) (*Renewer, ConnectionSettings, error) {
	r := &Renewer{load: load, options: options}
	first, err := r.parse()
	if err != nil {
		return nil, ConnectionSettings{}, err
	}
	r.newest, r.checkedAt = first, time.Now()
	settings := first.ConnectionSettings
	if settings.SASL != nil {
		settings.SASL = renewingMechanism{r, settings.SASL.Name()}
	}
	return r, settings, nil
}

func (r *Renewer) parse() (*generation, error) {
	entries, err := r.load()
	if err != nil {
		return nil, err
	}
	options := r.options
	options.inputs = &inputLog{entries: []recordedInput{{
		read:   func() (string, error) { again, err := r.load(); return fmt.Sprintf("%q", again), err },
		digest: digestOf(fmt.Sprintf("%q", entries), nil),
	}}}
	settings, err := ParseConnectionSettings(entries, options)
	return &generation{ConnectionSettings: settings, inputs: options.inputs}, err
}

// Current checks for renewed credentials, at most once per checkInterval. It returns the TLS configuration and a number
// that grows with every renewal. If renewalErr is not nil, the properties, files or Secrets have changed but are
// unusable, and the last good credentials remain in use.
func (r *Renewer) Current() (config *tls.Config, number int, renewalErr error) {
	if check := r.startCheckIfDue(); check != nil {
		<-check.Done()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	renewalErr = r.parseErr
	if r.lastGood != nil && r.lastGood != r.newest {
		renewalErr = cmp.Or(renewalErr, r.newest.startErr)
	}
	return r.newest.TLS, r.newest.number, renewalErr
}

func (r *Renewer) startCheckIfDue() context.Context {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.check != nil || time.Since(r.checkedAt) < checkInterval {
		return r.check
	}
	check, done := context.WithTimeout(context.Background(), maxCheckWait)
	r.check = check
	old := r.newest
	finish := func(next *generation, err error) {
		defer done()
		r.mu.Lock()
		defer r.mu.Unlock()
		r.newest, r.parseErr, r.check, r.checkedAt = next, err, nil, time.Now()
	}
	task.Detach(func() { finish(r.reparseIfChanged(old)) }, func(bug *task.Panic) { finish(old, bug) })
	return check
}

// reparseIfChanged returns a new generation if a property, file or Secret of old has changed. It returns old if nothing
// has changed, and old with an error if the changed settings are unusable.
func (r *Renewer) reparseIfChanged(old *generation) (*generation, error) {
	if !old.inputs.hasChanged() {
		return old, nil
	}
	next, err := r.parse()
	if err != nil {
		return old, err
	}
	// Reject a change of protocol or mechanism. A properties file that is only half written may still parse, and
	// without security.protocol it means PLAINTEXT, which would turn encryption off.
	if next.Protocol != old.Protocol || next.MechanismName != old.MechanismName {
		return old, &PropertyError{Key: "security.protocol", Origin: old.Origins["security.protocol"],
			Cause: "it or sasl.mechanism has changed since the start", Fix: "restore the setting, or restart mm2doctor"}
	}
	next.number = old.number + 1
	return next, nil
}

// renewingMechanism is a SASL mechanism that authenticates with a Renewer's newest credentials. Token files and AWS
// profiles are read only when authentication starts, so they can turn out to be unusable at that point. The mechanism
// then falls back to the last credentials that worked, whose token or keys are still cached.
type renewingMechanism struct {
	renewer *Renewer
	name    string
}

func (m renewingMechanism) Name() string { return m.name }

func (m renewingMechanism) Start(ctx context.Context) (sasl.StateMachine, []byte, error) {
	r := m.renewer
	r.mu.Lock()
	newest, lastGood := r.newest, r.lastGood
	err, isTryDue := newest.startErr, time.Since(newest.failedAt) >= retryNewerAfter
	r.mu.Unlock()
	if lastGood == nil || lastGood == newest {
		return r.startLogin(ctx, newest)
	}
	if isTryDue {
		session, first, startErr := r.startLogin(ctx, newest)
		if err = startErr; err == nil {
			return session, first, nil
		}
	}
	if session, first, olderErr := lastGood.SASL.Start(ctx); olderErr == nil {
		return session, first, nil
	}
	return nil, nil, err
}

// startLogin begins a login with g and records the outcome.
func (r *Renewer) startLogin(ctx context.Context, g *generation) (sasl.StateMachine, []byte, error) {
	session, first, err := g.SASL.Start(ctx)
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case err != nil && ctx.Err() == nil:
		g.startErr, g.failedAt = err, time.Now()
	case err == nil && r.lastGood == nil:
		r.lastGood = g
	case err == nil && r.lastGood.number < g.number:
		if old, ok := r.lastGood.SASL.(interface{ retire() }); ok {
			task.Detach(old.retire, task.Ignore)
		}
		r.lastGood = g
	}
	return session, first, err
}
