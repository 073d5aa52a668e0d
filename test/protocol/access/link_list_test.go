package access

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
)

func TestLinksReportSuspensionUntilAdopted(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		d.boss.must("change_person", object{"user": d.host.id, "role": "moderator"})
		id := d.host.must("make_link", object{"kind": "invite", "rooms": []string{tea}}).field("id")
		requireListed := func(by *user, suspended bool) {
			t.Helper()
			var list struct {
				Links []struct {
					ID    string
					Grant struct {
						By        string
						Suspended bool
					}
				}
			}
			require.NoError(t, json.Unmarshal(d.boss.must("links", object{}).result, &list))
			require.Equal(t, id, list.Links[0].ID)
			require.Equal(t, by.id, list.Links[0].Grant.By)
			require.Equal(t, suspended, list.Links[0].Grant.Suspended)
		}
		requireListed(d.host, false)
		d.boss.must("change_person", object{"user": d.host.id, "state": "disabled"})
		d.boss.must("change_person", object{"user": d.host.id, "state": "active"})
		requireListed(d.host, true)
		d.boss.must("adopt_grants", object{"grants": []string{id}})
		requireListed(d.boss, false)
	})
}

func TestRoomAccessMentionsOnlyConfiguredKeys(t *testing.T) {
	for name, generated := range map[string]bool{"configured": false, "generated": true} {
		t.Run(name, func(t *testing.T) {
			inprocess.Test(t, func(cfg *server.Config) {
				scenario.TokensAndGuests(cfg)
				cfg.OwnKey = generated
			}, func(t *testing.T, s *inprocess.Server) {
				boss := newOwner(t, s)
				boss.must("make_room", object{"name": tea})
				var access struct{ Tokens bool }
				require.NoError(t, json.Unmarshal(boss.must("room_access", object{"room": tea}).result, &access))
				require.Equal(t, !generated, access.Tokens)
			})
		})
	}
}
