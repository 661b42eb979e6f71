package collect

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ownerMarks lists Helm last, because Argo CD and Flux install charts too, and it is then they that revert a change.
var ownerMarks = []struct {
	owner       snapshot.ResourceOwner
	keyPrefixes []string // of labels and annotations
	managers    []string // field managers, and values of app.kubernetes.io/managed-by
}{
	{
		owner:       snapshot.OwnerArgoCD,
		keyPrefixes: []string{"argocd.argoproj.io"},
		managers:    []string{"argocd-controller", "argocd-application-controller", "argocd"},
	},
	{
		owner:       snapshot.OwnerFlux,
		keyPrefixes: []string{"kustomize.toolkit.fluxcd.io", "helm.toolkit.fluxcd.io"},
		managers:    []string{"kustomize-controller", "helm-controller", "flux"},
	},
	{
		owner:       snapshot.OwnerHelm,
		keyPrefixes: []string{"meta.helm.sh", "helm.sh"},
		managers:    []string{"helm"},
	},
}

// ownerOf returns the tool that applies a resource again and so reverts a patch, or "" if none has left a mark.
func ownerOf(marks conf.ResourceMarks) snapshot.ResourceOwner {
	for _, tool := range ownerMarks {
		isOwnKey := func(key string) bool {
			prefix, _, _ := strings.Cut(key, "/")
			return slices.Contains(tool.keyPrefixes, prefix)
		}
		isOwnManager := func(name string) bool { return slices.Contains(tool.managers, strings.ToLower(name)) }
		if slices.ContainsFunc(marks.Keys, isOwnKey) || slices.ContainsFunc(marks.FieldManagers, isOwnManager) || isOwnManager(marks.ManagedBy) {
			return tool.owner
		}
	}
	// Before 3.0, Argo CD by default leaves only this label, which others use too. It counts unless another manager is
	// named, because an owner that is overlooked can revert the exclusion that prevents a loop.
	namesOtherManager := marks.ManagedBy != "" || len(marks.FieldManagers) > 0
	if slices.Contains(marks.Keys, "app.kubernetes.io/instance") && !namesOtherManager {
		return snapshot.OwnerArgoCD
	}
	return ""
}
