// Package kube reads KafkaMirrorMaker2 resources, Secrets and pod logs, and forwards ports to brokers. It runs the user's kubectl, and so
// works with every authentication plugin that kubectl does. It uses only get, logs and port-forward: nothing is created in a cluster.
package kube

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/limit"
)

// Client runs kubectl for one context and namespace.
type Client struct {
	Context   string        // empty only inside a pod, where kubectl uses the service account
	Namespace string        // empty for the context's default namespace
	Timeout   time.Duration // of one call; default 60s
}

// Reason classifies a failed call of kubectl.
type Reason int

const (
	Failed Reason = iota
	Forbidden
	NotFound
	NotInstalled // kubectl, the context or the kind of resource is missing
)

// Error is a failed call of kubectl.
type Error struct {
	Action  string // such as "reading Secret a-login"
	Reason  Reason
	Message string // the error message that kubectl printed
	Fix     string
}

func (e *Error) Error() string { return e.Action + ": " + e.Message + "; " + e.Fix }

// CauseAndFix returns the description and the suggested fix separately, for callers that format their own message.
func (e *Error) CauseAndFix() (why, next string) { return e.Action + ": " + e.Message, e.Fix }

func reasonOf(err error) Reason {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Reason
	}
	return Failed
}

// WithCurrentContext fills in the current context. Later calls and printed commands then reach the same cluster, even if the user
// switches contexts meanwhile.
func (c Client) WithCurrentContext(ctx context.Context) Client {
	if c.Context == "" {
		name, _ := c.output(ctx, "reading the current context", "config", "current-context") // a pod has none; the next call reports other failures
		c.Context = lastLine(string(name))                                                   // a wrapper may print a banner first
	}
	return c
}

// CommandLine returns a kubectl command with the client's context and namespace, quoted for a shell.
func (c Client) CommandLine(args ...string) string {
	words := []string{"kubectl"}
	for _, arg := range append(args, c.scopeArgs()...) {
		words = append(words, finding.ShellQuote(arg))
	}
	return strings.Join(words, " ")
}

func (c Client) scopeArgs() (args []string) {
	if c.Context != "" {
		args = append(args, "--context="+c.Context)
	}
	if c.Namespace != "" {
		args = append(args, "--namespace="+c.Namespace)
	}
	return args
}

// objectName matches the name of a Kubernetes object (RFC 1123). Names come from resources and from brokers' metadata, and must never
// reach kubectl as a flag.
var objectName = lazy.MustCompile(`^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$`)

func checkName(action, name string) error {
	if objectName.MatchString(name) {
		return nil
	}
	return &Error{Action: action, Reason: NotFound, Message: fmt.Sprintf("%q is not the name of a Kubernetes object", name),
		Fix: "a name has only lower-case letters, digits, dots and dashes"}
}

func (c Client) command(ctx context.Context, stderr io.Writer, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "kubectl", append(args, c.scopeArgs()...)...)
	cmd.Stderr = stderr
	cmd.WaitDelay = time.Second // an authentication plugin may outlive kubectl and keep its output open
	endWithParent(cmd, args[0] == "port-forward")
	return cmd
}

func (c Client) timeout() time.Duration { return cmp.Or(c.Timeout, time.Minute) }

// run runs kubectl and copies its output to out. The timeout is enforced here rather than with --request-timeout,
// because that flag makes kubectl ignore a pod's service account.
func (c Client) run(ctx context.Context, action string, out io.Writer, args ...string) error {
	limited, cancel := context.WithTimeout(ctx, c.timeout())
	defer cancel()
	var stderr tailBuffer
	cmd := c.command(limited, &stderr, args...)
	cmd.Stdout = out
	err := cmd.Run()
	switch {
	case err == nil, errors.Is(err, exec.ErrWaitDelay):
		return nil
	case ctx.Err() != nil:
		return &Error{Action: action, Message: "it was interrupted, or --deadline has passed", Fix: "allow more time"}
	case limited.Err() != nil:
		return c.timeoutError(action, stderr.errorLine())
	}
	return c.classifyFailure(action, err, stderr.errorLine())
}

func (c Client) output(ctx context.Context, action string, args ...string) ([]byte, error) {
	var out bytes.Buffer
	limited := &failureRecorder{w: limit.Configuration.Writer("", &out)}
	err := c.run(ctx, action, limited, args...)
	if limited.err != nil { // kubectl then dies of the closed pipe, which hides the reason
		return nil, &Error{
			Action:  action,
			Message: fmt.Sprintf("the output of kubectl is larger than %s, the limit", limit.Configuration),
			Fix:     "check why this prints so much: " + c.CommandLine(args...),
		}
	}
	return out.Bytes(), err
}

// failureRecorder keeps the first error of a writer.
type failureRecorder struct {
	w   io.Writer
	err error
}

func (r *failureRecorder) Write(p []byte) (int, error) {
	n, err := r.w.Write(p)
	r.err = cmp.Or(r.err, err)
	return n, err
}

func (c Client) timeoutError(action, printed string) *Error {
	message := fmt.Sprintf("kubectl did not answer within %s", c.timeout())
	if printed != "" {
		message += " (it printed: " + printed + ")"
	}
	return &Error{Action: action, Message: message, Fix: c.connectionAdvice()}
}

func (c Client) connectionAdvice() string {
	return "check that this works, and log in if it asks you to: " + c.CommandLine("get", "kafkamirrormaker2s")
}

// classifyFailure classifies a failure by the API server's reason, which kubectl reports only in its message: every failure has exit code 1.
func (c Client) classifyFailure(action string, err error, message string) *Error {
	e := &Error{Action: action, Message: cmp.Or(message, "kubectl: "+err.Error()), Fix: c.connectionAdvice()}
	switch {
	case errors.Is(err, exec.ErrNotFound):
		e.Reason, e.Message, e.Fix = NotInstalled, "kubectl is not on the PATH", "install it, or specify the resource as a file with --secrets-dir"
	case strings.Contains(message, "(Forbidden)"), strings.Contains(message, " is forbidden: "):
		e.Reason, e.Fix = Forbidden, "ask for this permission; mm2doctor acls, with the same arguments, prints the Roles"
		if m := deniedPermission.FindStringSubmatch(message); m != nil {
			e.Message = fmt.Sprintf("%s lacks the permission to %s %s in namespace %s", m[1], m[2], m[3], m[4])
		}
	case strings.Contains(message, "(NotFound)"):
		e.Reason, e.Message = NotFound, "it does not exist"
		if strings.Contains(message, "namespaces ") {
			e.Message = "its namespace does not exist"
		}
		e.Fix = "check the name, the namespace and the context"
	case strings.Contains(message, "context was not found"), strings.HasPrefix(message, "context "):
		e.Reason, e.Fix = NotInstalled, "choose one that kubectl config get-contexts lists"
	case strings.Contains(message, "doesn't have a resource type"):
		e.Reason, e.Message, e.Fix = NotInstalled, "this Kubernetes cluster has no such kind of resource", "choose the cluster that runs Strimzi with --context"
	}
	return e
}

var deniedPermission = lazy.MustCompile(`User "([^"]+)" cannot (\w+) resource "([^"]+)" in API group "[^"]*" in the namespace "([^"]+)"`)

// tailBuffer keeps the end of what is written to it: a port forward may log errors for days.
type tailBuffer struct{ text []byte }

func (l *tailBuffer) Write(p []byte) (int, error) {
	const kept = 2048
	l.text = append(l.text, p...)
	l.text = l.text[max(0, len(l.text)-kept):]
	return len(p), nil
}

// errorLine returns kubectl's error, which follows its warnings and those of authentication plugins, and may be followed by advice.
func (l *tailBuffer) errorLine() string {
	for _, line := range slices.Backward(strings.Split(string(l.text), "\n")) {
		if strings.HasPrefix(strings.ToLower(line), "error") || strings.HasPrefix(line, "Unable to connect") {
			return strings.TrimPrefix(strings.TrimSpace(line), "error: ")
		}
	}
	return lastLine(string(l.text))
}

func lastLine(text string) string {
	text = strings.TrimSpace(text)
	return text[strings.LastIndexByte(text, '\n')+1:]
}

// describe names an object with its namespace and context, since the two sites of a failover often use the same names.
func (c Client) describe(object string) string {
	var where []string
	if c.Namespace != "" {
		where = append(where, "namespace "+c.Namespace)
	}
	if c.Context != "" {
		where = append(where, "context "+c.Context)
	}
	if len(where) == 0 {
		return object
	}
	return object + " (" + strings.Join(where, ", ") + ")"
}
