package cutovercmd

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
)

// completeStrimziInput makes a request read the flow in the opposite direction, for which Strimzi needs a second resource.
func (o *cutoverOptions) completeStrimziInput(q *cutover.Request) {
	flows := q.Session.Flows()
	usesStrimzi := slices.ContainsFunc(flows, func(f snapshot.Flow) bool { return f.Resource != nil })
	if !usesStrimzi || !q.Session.IsLive() || o.SourceLost {
		return
	}
	if len(flows) == 1 && q.Planning.Flow == "" {
		q.Planning.Flow = flows[0].Name() // a flow that is added must not make the choice ambiguous
	}
	q.Session.IncludeOppositeResources()
	for _, back := range q.Session.ReturnResources() {
		switch {
		case back.Err == nil && back.Resource != nil:
			o.Streams.Notef("%s exists, and is read too", back.Reference)
		case back.Err != nil && o.Reverse:
			o.Streams.Notef("if %s exists, the steps that created it are printed again, and must not be "+
				"repeated: %v", back.Reference, back.Err)
		}
	}
}
