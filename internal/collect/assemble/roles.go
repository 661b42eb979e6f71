package assemble

import (
	"path"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var (
	sourceWords = strings.Fields("source src upstream quelle origen origem")
	targetWords = strings.Fields("target tgt dst dest destination downstream ziel cible destino")
)

// clusterByRole returns the flow's source or target, if the command or else the file name has a word for only one of them.
func (o *toolOutput) clusterByRole(f snapshot.Flow) string {
	for _, text := range []string{o.endpoint(), path.Base(o.text.File)} {
		var named []string
		for word := range strings.FieldsSeq(normalizeWords(text)) {
			if slices.Contains(sourceWords, word) {
				named = append(named, f.Source)
			} else if slices.Contains(targetWords, word) {
				named = append(named, f.Target)
			}
		}
		if len(named) > 0 || len(o.text.Outputs) > 1 {
			return soleName(named)
		}
	}
	return ""
}

// assignByRole resolves $SOURCE and $TARGET where several flows leave them open. The user means the flow that fits the outputs
// whose cluster is known or, if several fit, the one that syncs group offsets.
func (a *clusterResolver) assignByRole(all []*toolOutput) {
	meant := slices.DeleteFunc(slices.Clone(a.Flows), func(f snapshot.Flow) bool {
		return slices.ContainsFunc(all, func(p *toolOutput) bool {
			byRole := p.clusterByRole(f)
			return p.cluster != "" && byRole != "" && byRole != p.cluster
		})
	})
	if len(meant) > 1 {
		meant = slices.DeleteFunc(meant, func(f snapshot.Flow) bool { return !syncsGroupOffsets(f) })
	}
	if len(meant) != 1 || len(a.Flows) == 1 {
		return
	}
	for _, p := range all {
		if cluster := p.clusterByRole(meant[0]); p.cluster == "" && cluster != "" {
			a.assign(p, cluster)
			p.text.AddNote(p.Line, "treated as output from "+cluster+", by its role in "+meant[0].Name())
		}
	}
}

func syncsGroupOffsets(f snapshot.Flow) bool {
	return slices.ContainsFunc(f.EffectiveConfigs().Checkpoint, func(e snapshot.ConfigEntry) bool {
		return e.Key == mm2.KeySyncGroupOffsetsEnabled && strings.EqualFold(e.Value, "true")
	})
}
