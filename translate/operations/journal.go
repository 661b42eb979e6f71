package operations

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// createJournal creates the journal's file. A dry run only checks that its name is free.
func (e *Executor) createJournal(p *plan.Plan, what string, now time.Time) (*apply.FileJournal, error) {
	if e.DryRun {
		if _, err := os.Lstat(e.JournalPath); err == nil {
			because := fmt.Sprintf("--journal %s: %v", e.JournalPath, apply.ErrJournalExists)
			return nil, journalRefusal(because, "choose a different name")
		}
		return &apply.FileJournal{}, nil
	}
	if p.Direction == "reverse" {
		what = "reverse-" + what
	}
	flow := strings.NewReplacer("->", "-", string(os.PathSeparator), "_").Replace(p.Flow)
	stem := fmt.Sprintf("mm2doctor-%s-%s%s", flow, what, now.UTC().Format("20060102T150405Z"))
	stem = filepath.Join(e.JournalDir, stem)
	j, err := apply.CreateJournal(cmp.Or(e.JournalPath, stem+journalSuffix))
	for n := 2; e.JournalPath == "" && errors.Is(err, apply.ErrJournalExists); n++ { // another journal was created in the same second
		j, err = apply.CreateJournal(fmt.Sprintf("%s-%d%s", stem, n, journalSuffix))
	}
	if err != nil {
		advice := ""
		if p, ok := errors.AsType[*problem.Error](err); ok {
			err, advice = p.Cause, p.Advice
		}
		return nil, journalRefusal(err.Error()+"; nothing was changed", advice)
	}
	return j, nil
}

func journalRefusal(cause, advice string) error {
	err := problem.New(problem.WriteRefused, codes.JournalUnwritable, cause, advice)
	err.ShowCode = true
	return err
}
