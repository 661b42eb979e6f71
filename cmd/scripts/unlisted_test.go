package scripts

import (
	"encoding/binary"
	"io"
	"net"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// TestUnlistedGroups runs testdata/unlisted/*.txtar against clusters that do not expose __consumer_offsets (like the embedded ones) and do
// not list idle groups (as has been reported of Azure Event Hubs).
//
//	unlisting NAME ADDR   a proxy for ADDR through which ListGroups returns no groups; $NAME is its address
func TestUnlistedGroups(t *testing.T) {
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Dir:       "testdata/unlisted",
		Condition: scriptCondition,
		Setup:     setUpScript(t),
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": exits, "pair": pair, "object": object, "found": found, "commit": commit, "committed": committed, "unlisting": unlisting,
		},
	})
}

func unlisting(ts *testscript.TestScript, _ bool, args []string) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	ts.Check(err)
	ts.Defer(func() { l.Close() })
	ts.Setenv(args[0], l.Addr().String())
	go func() {
		for {
			client, err := l.Accept()
			if err != nil {
				return
			}
			go forwardUnlisting(client, args[1])
		}
	}()
}

func forwardUnlisting(client net.Conn, addr string) {
	defer client.Close()
	broker, err := net.Dial("tcp", addr)
	if err != nil {
		return
	}
	defer broker.Close()
	go io.Copy(client, broker)
	for {
		var size uint32
		if binary.Read(client, binary.BigEndian, &size) != nil {
			return
		}
		frame := make([]byte, size)
		if _, err := io.ReadFull(client, frame); err != nil {
			return
		}
		if key := kmsg.Key(binary.BigEndian.Uint16(frame)); key == kmsg.ListGroups {
			header := 10 + binary.BigEndian.Uint16(frame[8:]) + 1 // key, version, correlation id, client id, no tags
			none := kmsg.ListGroupsRequest{Version: int16(binary.BigEndian.Uint16(frame[2:])), StatesFilter: []string{"Dead"}}
			frame = none.AppendTo(frame[:header])
		}
		broker.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(frame))), frame...))
	}
}
