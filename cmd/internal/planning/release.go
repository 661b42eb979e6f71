package planning

import (
	"context"
	"fmt"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// MayAskForRelease reports whether an operator at a terminal could supply what only the lost source would have shown.
func (o *Options) MayAskForRelease(s *session.Session) bool {
	return o.IsInteractive && o.SourceLost && s.IsLive() && s.Request.MM2Version == "" && o.Streams.CanPrompt()
}

// AskForRelease asks which release of MirrorMaker 2 ran, if that is why the plan refuses offsets. The answer takes the place
// of --mm2-version, in the session and in suggested commands. An empty one leaves the refusal, which has the alternatives.
func (o *Options) AskForRelease(ctx context.Context, s *session.Session, p *plan.Plan) (isAnswered bool, _ error) {
	if !p.NeedsRelease || !o.MayAskForRelease(s) {
		return false, nil
	}
	o.Streams.Messagef("The checkpoints of MirrorMaker 2 up to 3.4.0 can skip records, and %s does not\nshow which release ran.", p.To.Alias)
	for {
		answer, err := cli.Ask(ctx, o.Streams, "Type the release, such as 3.9.1, or nothing if you do not know it: ")
		if err != nil || answer == "" {
			return false, err
		}
		if _, err := mm2.ParseVendorBuild(answer); err != nil {
			o.Streams.Messagef("%v", err)
			continue
		}
		fmt.Fprintln(o.Streams.Err)
		cli.WarnIfVersionIsNewer(o.Streams.Err, "release", answer)
		o.MM2Version, s.Request.MM2Version = answer, answer
		return true, nil
	}
}
