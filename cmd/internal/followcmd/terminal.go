package followcmd

import (
	"fmt"
	"io"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/follow"
)

// newEventLog gives a terminal wrapped lines with the time of day, and leaves out the notes that preceded the prompt.
func (o *followOptions) newEventLog(w io.Writer, shown ...string) *follow.EventLog {
	log := &follow.EventLog{Writer: w, JSON: o.Format == "json", Verbose: o.Verbose, Quiet: o.Quiet}
	if screen := o.Streams.OutScreen(); screen.TTY && !log.JSON {
		log.ShownNotes = shown
		log.LayOut = func(at time.Time, text string) string {
			out, head := term.Printer{Screen: screen}, at.UTC().Format(time.TimeOnly)+"Z "
			out.Message(head, len(head), screen.Sanitize(text))
			return out.String()
		}
	}
	return log
}

func (o *followOptions) printPreview(flow string, preview follow.Preview) {
	out, headline := term.Printer{Screen: o.Streams.ErrScreen()}, "Follow "+flow
	if preview.Groups > 0 {
		headline += ": " + finding.CountWithNoun(preview.Groups, "group") + " now"
	}
	out.Headline("", 0, out.Screen.Sanitize(headline))
	for _, note := range preview.Notes {
		out.Message("- ", 2, out.Screen.Sanitize(note))
	}
	fmt.Fprintln(o.Streams.Err, out.String())
}
