package repair

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// plainURL has nothing that a shell would interpret inside double quotes.
var plainURL = lazy.MustCompile(`^https?://[\w.:\[\]-]+$`)

// connectURLVariable stands for a REST URL that the user has not given. The one that the worker advertises is only a hint,
// so that no script contacts an address which nobody has looked at.
func connectURLVariable(f *flow.Flow) string {
	if plainURL.MatchString(f.FoundWorker.URL) {
		return `"${CONNECT_URL:?likely ` + f.FoundWorker.URL + `}"`
	}
	return `"${CONNECT_URL:?}"`
}

// ConnectURLFlag returns the flag that lets mm2doctor ask the Connect worker, and a sentence that leads up to the command.
// Any client can advertise an address, so it is left to the user whether to contact it.
func ConnectURLFlag(target *flow.Cluster) (advice, flag string) {
	const placeholder = `--connect-url "${CONNECT_URL:?}"`
	switch urls := target.AdvertisedConnectURLs(); {
	case len(urls) == 1:
		return "Ask the Connect worker. One on " + target.Alias + " advertises this URL:", "--connect-url " + finding.ShellQuote(urls[0])
	case len(urls) > 1:
		return "Ask the Connect worker that runs MirrorMaker 2. Those on " + target.Alias + " advertise " + flow.JoinTruncated(urls, 5) + ":", placeholder
	}
	return "Ask the Connect worker that runs MirrorMaker 2, usually on port 8083:", placeholder
}
