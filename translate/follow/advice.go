package follow

import "github.com/mm2doctor/mm2doctor/internal/mm2/gate"

// gateFacts are the facts for advice about a group. follow is no request to move, so any group may live on the target.
func (f *Follower) gateFacts() gate.Facts {
	return gate.Facts{Source: f.source.base.Alias, Target: f.target.base.Alias, MayLiveThere: true}
}
