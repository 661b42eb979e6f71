package applying

import (
	"context"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Confirmation holds the flags that decide whether the user is asked before offsets are written.
type Confirmation struct {
	DryRun bool
	Yes    bool
}

// Asks reports whether Confirm prompts the user.
func (a *Confirmation) Asks() bool { return !a.Yes && !a.DryRun }

// CheckCanConfirm returns a usage error if the command would have to ask for confirmation but has no terminal. Commands
// call it before they do any work.
func (a *Confirmation) CheckCanConfirm(s *term.Streams) error {
	if a.Asks() && !s.CanPrompt() {
		return problem.Usagef("cannot ask for confirmation without a terminal: add --yes")
	}
	return nil
}

// Confirm prompts the user to type the alias of the cluster that will be written to.
func (a *Confirmation) Confirm(ctx context.Context, s *term.Streams, what string, to plan.Cluster, kubeContext string) error {
	if !a.Asks() {
		return ctx.Err()
	}
	where := strings.Join(to.Bootstrap, ",")
	if kubeContext != "" { // two Kubernetes clusters may use the same bootstrap address
		where += ", context " + kubeContext
	}
	s.Messagef("%s on %s (%s).", what, to.Alias, where)
	got, err := cli.Ask(ctx, s, "Type "+to.Alias+" to write: ")
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil:
		return problem.Errorf(problem.WriteRefused, "reading the confirmation: %w; nothing was changed", err)
	case got != to.Alias:
		return problem.New(problem.WriteRefused, codes.WrongCluster, fmt.Sprintf("%q does not match %s: nothing was changed", got, to.Alias), "type the alias as shown in the plan, or choose another flow")
	}
	return nil
}
