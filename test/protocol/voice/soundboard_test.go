package voice

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// wantSound waits for a soundboard notification.
func wantSound(p *person, sound string, by *person) {
	p.T.Helper()
	testclient.Await(p, "sound", func(e client.SoundEvent) bool { return e.Sound == sound && e.By.ID == by.User() })
}

func TestSoundsAreBroadcastAndRateLimited(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host, ada := s.Member(t, "host", testclient.Grants{"role": "host"}).In("tea"), s.Member(t, "ada", nil).In("tea")
		away, nowhere := s.Guest(t, "Away").In("garden"), s.Member(t, "nowhere", nil)
		require.Equal(t, 409, nowhere.ErrorCode("play_sound", object{"sound": "bell"}))
		require.Equal(t, 404, ada.ErrorCode("play_sound", object{"sound": "foghorn"}))
		for range 6 {
			require.NoError(t, ada.PlaySound(t.Context(), "bell"))
		}
		wantSound(host, "bell", ada)
		wantSound(ada, "bell", ada)
		require.Empty(t, testclient.Received[any](away, "sound"))
		require.Equal(t, 429, ada.ErrorCode("play_sound", object{"sound": "bell"}))
		require.NoError(t, host.PlaySound(t.Context(), "drum"), "other users have their own quota")
		time.Sleep(5 * time.Second)
		require.NoError(t, ada.PlaySound(t.Context(), "bell"))

		// Guests of one network share one user's quota.
		time.Sleep(time.Minute)
		for range 6 {
			require.NoError(t, s.Guest(t, "Ben").In("tea").PlaySound(t.Context(), "pop"))
		}
		require.Equal(t, 429, s.Guest(t, "Ben").In("tea").ErrorCode("play_sound", object{"sound": "pop"}))
		host.MustModerate(client.Order{Participant: ada.ID(), Action: "role", Role: "listener"})
		require.Equal(t, 403, ada.ErrorCode("play_sound", object{"sound": "bell"}))
	})
}

func TestRefusedSoundsDoNotCountAgainstRateLimits(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada, ben, cy := s.Member(t, "ada", nil), s.Member(t, "ben", nil), s.Member(t, "cy", nil)
		ada.MustMakeRoom("tea", client.RoomSettings{})
		play := func(sound string, code int, players ...*person) {
			t.Helper()
			for _, p := range players {
				for range 6 {
					require.Equal(t, code, client.Code(p.PlaySound(t.Context(), sound)), "%s plays %s", p.User(), sound)
				}
			}
		}
		play("foghorn", 404, ada.In("tea"), ben.In("tea"), cy.In("tea"))
		play("bell", 0, ada)
		play("bell", 429, ada) // her own limit
		play("bell", 0, ben)
		play("bell", 429, cy) // the room's limit
		cy.MustLeaveRoom()
		play("foghorn", 404, cy.In("garden"))
		play("bell", 0, cy)
	})
}

func TestSoundsBelongToPersistentRoom(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada, ben := s.Member(t, "ada", nil), s.Member(t, "ben", nil)
		ada.MustMakeRoom("tea", client.RoomSettings{})
		ada.In("tea")
		ben.In("tea")
		guest := s.Guest(t, "Guest").In("tea")
		web := s.HTTPClient(testclient.Token(t, "ben", nil))
		send := func(content string) string {
			t.Helper()
			id, err := web.Upload(t.Context(), "horn.wav", strings.NewReader(content))
			require.NoError(t, err)
			return id
		}
		horn := send(testclient.Wave(440, time.Second))
		adds := func(file string) object {
			return object{"room": "tea", "file": file, "name": "Horn", "emoji": "📯"}
		}
		require.Equal(t, 403, guest.ErrorCode("add_sound", adds(horn)))
		require.Equal(t, 404, ada.ErrorCode("add_sound", adds(horn)), "the file belongs to another user")
		require.Equal(t, 400, ben.ErrorCode("add_sound", adds(send("no sound at all"))))
		require.Equal(t, 413, ben.ErrorCode("add_sound", adds(send(testclient.Wave(440, 20*time.Second)))))
		require.Equal(t, 413, ben.ErrorCode("add_sound", adds(send(testclient.Wave(440, 6500*time.Millisecond)))))
		require.Equal(t, 400,
			ben.ErrorCode("add_sound", object{"room": "tea", "file": horn, "name": "Horn", "emoji": ""}))
		require.Equal(t, 404,
			ben.ErrorCode("add_sound", object{"room": "garden", "file": horn, "name": "Horn", "emoji": "📯"}))
		added, err := ben.AddSound(t.Context(), "tea", horn, " Horn ", "📯")
		require.NoError(t, err)
		require.Equal(t, client.Sound{ID: horn, Name: "Horn", Emoji: "📯", By: "ben"}, added)
		require.Equal(t, 404, ben.ErrorCode("add_sound", adds(horn)), "it is already a sound")
		testclient.Await(guest, "sounds_changed", func(e struct{ Room string }) bool { return e.Room == "tea" })
		all, err := guest.Sounds(t.Context(), "tea")
		require.NoError(t, err)
		require.Equal(t, []client.Sound{added}, all)
		content, err := s.HTTPClient(guest.Hello.Resume).Download(t.Context(), horn)
		require.NoError(t, err, "everyone in the room may load it")
		require.NoError(t, content.Close())
		require.NoError(t, guest.PlaySound(t.Context(), horn))
		wantSound(ada, horn, guest)
		require.Equal(t, 403, guest.ErrorCode("remove_sound", object{"room": "tea", "sound": horn}))

		for wish, codes := range map[string]struct{ guest, member, host int }{
			"members": {403, 0, 0}, "hosts": {403, 403, 0}, "off": {403, 403, 403},
		} {
			time.Sleep(time.Minute)
			scenario.ChangeRoom(ada, "tea", client.RoomSettings{Sounds: &wish})
			testclient.Await(guest, "room_settings", func(e client.RoomSettingsEvent) bool { return e.Sounds == wish })
			for p, code := range map[*person]int{guest: codes.guest, ben: codes.member, ada: codes.host} {
				require.Equal(t, code, client.Code(p.PlaySound(t.Context(), horn)), "%s: %s", wish, p.User())
			}
			require.Equal(t, codes.member != 0,
				client.Code(ben.Call(t.Context(), "add_sound", adds("none"), nil)) == 403, wish)
		}

		require.NoError(t, ada.RemoveSound(t.Context(), "tea", horn))
		require.Equal(t, 404, ada.ErrorCode("remove_sound", object{"room": "tea", "sound": horn}))
		_, err = web.Download(t.Context(), horn)
		require.Error(t, err, "its file is gone, too")
	})
}

func TestSoundsAreLimitedAndDeletedWithRoom(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		ada.MustMakeRoom("tea", client.RoomSettings{Keep: new(0)})
		web := s.HTTPClient(testclient.Token(t, "ada", nil))
		var last string
		for i := range 25 {
			id, err := web.Upload(t.Context(), "pop.wav", strings.NewReader(testclient.Wave(440, 50*time.Millisecond)))
			require.NoError(t, err)
			_, err = ada.AddSound(t.Context(), "tea", id, "Pop", "🫧")
			if i == 24 {
				testclient.WantError(t, err, 409)
				break
			}
			require.NoError(t, err)
			last = id
			time.Sleep(time.Second)
		}
		content, err := web.Download(t.Context(), last)
		require.NoError(t, err)
		require.NoError(t, content.Close())
		require.NoError(t, ada.RemoveRoom(t.Context(), "tea"))
		time.Sleep(time.Minute)
		_, err = web.Download(t.Context(), last)
		require.Error(t, err)
	})
}
