package cli

import (
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/translate/history"
)

// RegisterService lets cutover see that this watch or follow uses its history. A service also runs where it cannot
// write that directory; cutover then says to stop it.
func (o *CommonOptions) RegisterService(command, stateFile string) (unregister func(), isRegistered bool) {
	service := history.Service{Command: command}
	if stateFile != "" {
		service.StateFile, _ = filepath.Abs(stateFile) // empty if the working directory is gone
	}
	store := o.History.Store
	unregister, err := store.Register(service)
	if err == nil {
		return unregister, true
	}
	if isChosen := store.Dir != history.DefaultDir; isChosen {
		o.Streams.Notef("cutover will not see that %s uses its history, and will say to stop it: %v", command, err)
	}
	return func() {}, false
}

func isService(c *cobra.Command) bool {
	return c != nil && (c.Name() == "watch" || c.Name() == "follow")
}
