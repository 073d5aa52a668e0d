package access

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAdoptedGrantsOutlastTheirCreatorsAccount(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		d.boss.must("change_person", object{"user": d.host.id, "role": "moderator"})
		token, _ := d.invite(d.host)
		link := d.listenLink(d.host)
		d.host.must("create_stream_key", object{"room": tea, "name": "Radio"})
		pin := d.host.must("set_dial_in", object{"room": tea, "enabled": true}).field("pin")
		d.host.must("make_link", object{"kind": "invite", "rooms": []string{tea}})
		listed := func() (ids []string) {
			for _, g := range d.boss.accessPage().Grants {
				require.False(t, g.Suspended, g.Kind)
				ids = append(ids, g.ID)
			}
			return ids
		}
		adopted := listed()
		require.Len(t, adopted, 5)
		d.boss.must("adopt_grants", object{"room": tea, "grants": adopted})
		d.host.must("create_stream_key", object{"room": tea, "name": "Not adopted"})

		d.host.must("delete_account", object{"current": password})
		time.Sleep(spread)
		require.ElementsMatch(t, adopted, listed())
		require.Equal(t, []bool{true, true}, []bool{d.admits(token), d.plays(link)})
		require.Equal(t, pin, d.boss.must("dial_in", object{"room": tea}).field("pin"))
	})
}

func TestOutsiderInARoomThatBecomesPrivateGetsNoWayBackIn(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		d.host.must("change_room", object{"room": tea, "enter": "members"})
		member, outsider := newAccount(t, d.at, "member", ""), newAccount(t, d.at, "outsider", "")
		d.host.must("set_room_role", object{"room": tea, "user": member.id, "role": "speaker"})
		member.must("join", object{"room": tea})
		outsider.must("join", object{"room": tea})
		d.host.must("allow_inviting", object{"room": tea, "allowed": true})
		d.host.must("set_dial_in", object{"room": tea, "enabled": true})
		outsider.must("dial_in", object{"room": tea})

		d.host.must("change_room", object{"room": tea, "enter": "invited"})
		for _, method := range []string{"dial_in", "invite"} {
			member.must(method, object{"room": tea})
			require.False(t, outsider.call(method, object{"room": tea}).ok(), method)
		}
	})
}
