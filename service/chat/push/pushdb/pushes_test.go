package pushdb_test

import (
	"crypto/sha256"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/push/pushdb"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/tasks"
)

var now = time.UnixMilli(1_800_000_000_000)

// fixture is a database of users who each have a phone and a laptop.
type fixture struct {
	t      *testing.T
	db     *storage.DB
	pushes *pushdb.Store
	posts  *postdb.Store
}

func build(t *testing.T, db *storage.DB, people ...string) *fixture {
	t.Helper()
	ctx, running := tasks.Group(t)
	posts := postdb.New(ctx, postdb.Config{DB: db, Log: slog.New(slog.DiscardHandler)}, running)
	h := &fixture{t: t, db: db, pushes: pushdb.New(db), posts: posts}
	signIn := accountdb.New(db)
	for _, user := range people {
		_, _, err := signIn.Create(t.Context(),
			accountdb.Account{User: user, Login: user, Name: user, Role: accountdb.Member, State: accountdb.Active}, "",
			now)
		require.NoError(t, err)
		for _, device := range []string{"phone", "laptop"} {
			id := user + "'s " + device
			secret := sha256.Sum256([]byte(id))
			require.NoError(t, signIn.AddDevice(t.Context(), user,
				accountdb.Device{ID: id, Secret: secret[:], CreatedAt: now, UsedAt: now}))
			h.subscribe(id)
		}
	}
	return h
}

func (h *fixture) subscribe(device string) {
	h.t.Helper()
	require.NoError(h.t, h.pushes.Subscribe(h.t.Context(), pushdb.Subscription{
		Device: device, Endpoint: "https://push.example/" + device, Key: []byte("key"), Secret: []byte("secret"),
	}, now))
}

// wantDue claims all due pushes and compares their descriptions.
func (h *fixture) wantDue(at time.Time, want ...string) []pushdb.Push {
	h.t.Helper()
	claimed, err := h.pushes.Claim(h.t.Context(), at, at.Add(time.Minute), 100)
	require.NoError(h.t, err)
	var all []string
	for _, p := range claimed {
		require.Equal(h.t, "https://push.example/"+p.Device, p.Endpoint)
		all = append(all, fmt.Sprintf("%s: %d%s %s", p.Device, p.Seq, p.Call, p.Over))
	}
	require.ElementsMatch(h.t, want, all)
	return claimed
}

func (h *fixture) say(id postdb.ID, from string, mentions ...string) {
	h.t.Helper()
	post, _, err := h.posts.Append(postdb.Draft{Conversation: id, From: person.Person{ID: from, Name: from}, Text: "hello", Mentions: mentions}).
		Wait(h.t.Context())
	require.NoError(h.t, err)
	_, err = h.pushes.Announce(h.t.Context(), pushdb.Post{Conversation: id, Seq: post.Seq, From: from}, now,
		now.Add(time.Hour))
	require.NoError(h.t, err)
}

func TestStore(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		h := build(t, db, "ana", "ben", "cem")
		ctx := t.Context()
		ana, ben, cem := person.Person{ID: "ana", Name: "ana"}, person.Person{ID: "ben", Name: "ben"},
			person.Person{ID: "cem", Name: "cem"}
		direct, err := h.posts.OpenDirect(ctx, ana, ben)
		require.NoError(t, err)

		// A direct message is pushed once to both devices.
		h.say(direct.ID, "ana")
		h.say(direct.ID, "ana")
		h.wantDue(now, "ben's phone: 2 ", "ben's laptop: 2 ")
		h.wantDue(now) // it was claimed

		// A node that dies does not settle its claim.
		claimed := h.wantDue(now.Add(time.Minute), "ben's phone: 2 ", "ben's laptop: 2 ")
		for _, p := range claimed {
			require.Equal(t, 2, p.Attempts)
			require.NoError(t, h.pushes.Sent(ctx, p))
		}
		next, err := h.pushes.Next(ctx)
		require.NoError(t, err)
		require.Zero(t, next)

		// Reading on one device clears the other.
		found, err := h.pushes.Read(ctx, "ben", "ben's laptop", direct.ID, 2)
		require.NoError(t, err)
		require.True(t, found)
		claimed = h.wantDue(now, "ben's phone: 2 read")
		require.NoError(t, h.pushes.Sent(ctx, claimed[0]))
		found, err = h.pushes.Read(ctx, "ben", "ben's laptop", direct.ID, 2)
		require.NoError(t, err)
		require.False(t, found, "nothing is shown any more")

		// Messages that were read or acknowledged before the push are not pushed.
		h.say(direct.ID, "ana")
		require.NoError(t, h.pushes.Acknowledge(ctx, "ben's laptop", direct.ID, 3))
		claimed = h.wantDue(now, "ben's phone: 3 ")
		require.NoError(t, h.pushes.Drop(ctx, claimed[0]))
		h.say(direct.ID, "ana")
		_, err = h.pushes.Read(ctx, "ben", "ben's laptop", direct.ID, 4)
		require.NoError(t, err)
		h.wantDue(now)

		// In rooms, only mentions notify by default.
		var room postdb.ID
		require.NoError(t, db.Write(ctx, func(q storage.Querier) (err error) {
			room, err = postdb.CreateRoom(ctx, q, "tea", -1)
			return err
		}))
		for _, who := range []person.Person{ana, ben, cem} {
			require.NoError(t, h.posts.Follow(ctx, room, who))
		}
		_, err = h.posts.Change(ctx, room, "cem", postdb.Change{Notify: postdb.NotifyNothing})
		require.NoError(t, err)
		h.say(room, "ana")
		h.wantDue(now)
		h.say(room, "ana", postdb.Everyone)
		claimed = h.wantDue(now, "ben's phone: 2 ", "ben's laptop: 2 ")
		require.NoError(t, h.pushes.Retry(ctx, claimed[0], now.Add(time.Second)))
		h.wantDue(now.Add(time.Second), claimed[0].Device+": 2 ")

		// A call rings immediately, and is silenced where it rang.
		require.NoError(t, h.pushes.Ring(ctx, "cem", "call1", now.Add(30*time.Second)))
		claimed = h.wantDue(now, "cem's phone: 0call1 ", "cem's laptop: 0call1 ")
		require.NoError(t, h.pushes.Sent(ctx, claimed[0]))
		found, err = h.pushes.Silence(ctx, "call1", "accepted", now.Add(time.Hour))
		require.NoError(t, err)
		require.True(t, found)
		require.NoError(t, h.pushes.Sent(ctx, claimed[1])) // the ring arrives late; its end is still due
		h.wantDue(now, "cem's phone: 0call1 accepted", "cem's laptop: 0call1 accepted")

		// Subscriptions are deleted with their device or account.
		_, reachable, err := h.pushes.Reachable(ctx, "cem")
		require.NoError(t, err)
		require.True(t, reachable)
		signIn := accountdb.New(db)
		require.NoError(t, signIn.RemoveDevice(ctx, "cem", "cem's phone"))
		require.NoError(t, signIn.Delete(ctx, "ben"))
		require.NoError(t, h.pushes.Gone(ctx,
			pushdb.Subscription{Device: "cem's laptop", Endpoint: "https://push.example/cem's laptop"}))
		for _, user := range []string{"ben", "cem"} {
			_, reachable, err = h.pushes.Reachable(ctx, user)
			require.NoError(t, err)
			require.False(t, reachable, user)
		}
	})
}

func TestChangeDuringDeliveryRequeuesPush(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		h := build(t, db, "ana", "ben")
		direct, err := h.posts.OpenDirect(t.Context(), person.Person{ID: "ana", Name: "ana"},
			person.Person{ID: "ben", Name: "ben"})
		require.NoError(t, err)
		h.say(direct.ID, "ana")
		claimed := h.wantDue(now, "ben's phone: 1 ", "ben's laptop: 1 ")
		for range 2 { // the post, and then its correction
			found, err := h.pushes.Correct(t.Context(), direct.ID, 1)
			require.NoError(t, err)
			require.True(t, found)
			for _, p := range claimed {
				require.NoError(t, h.pushes.Sent(t.Context(), p))
			}
			claimed = h.wantDue(now, "ben's phone: 1 corrected", "ben's laptop: 1 corrected")
		}
	})
}

func TestQuietHoursAndLimits(t *testing.T) {
	t.Parallel()
	h := build(t, database.Open(t, storage.Location{Memory: true}), "ana", "ben")
	ctx := t.Context()
	night := &pushdb.Quiet{From: 22 * 60, To: 7 * 60, Zone: "Asia/Shanghai"}
	require.NoError(t, h.pushes.SetQuiet(ctx, "ana", night))
	subscribed, quiet, err := h.pushes.Settings(ctx, "ana", "ana's phone")
	require.NoError(t, err)
	require.True(t, subscribed)
	require.Equal(t, night, quiet)
	require.NoError(t, h.pushes.SetQuiet(ctx, "ana", nil))
	_, quiet, err = h.pushes.Settings(ctx, "ana", "ana's phone")
	require.NoError(t, err)
	require.Nil(t, quiet)
	require.ErrorIs(t, h.pushes.SetQuiet(ctx, "somebody", night), pushdb.ErrNotFound)
	require.ErrorIs(t, h.pushes.Subscribe(ctx, pushdb.Subscription{Device: "gone"}, now), pushdb.ErrNotFound)

	// Signing in on another user's browser takes over its endpoint.
	require.NoError(t, h.pushes.Subscribe(ctx, pushdb.Subscription{
		Device:   "ben's phone",
		Endpoint: "https://push.example/ana's phone",
		Key:      []byte("key"),
		Secret:   []byte("secret"),
	}, now))
	subscribed, _, err = h.pushes.Settings(ctx, "ana", "ana's phone")
	require.NoError(t, err)
	require.False(t, subscribed)

	// A device keeps only its newest conversations.
	for i := range 30 {
		require.NoError(t, h.pushes.Ring(ctx, "ana", fmt.Sprint("call", i), now.Add(time.Duration(i)*time.Second)))
	}
	require.NoError(t, h.pushes.Sweep(ctx, now.Add(5*time.Second)))
	claimed, err := h.pushes.Claim(ctx, now, now.Add(time.Minute), 100)
	require.NoError(t, err)
	require.Len(t, claimed, 20)
	for _, p := range claimed {
		require.False(t, p.Until.Before(now.Add(10*time.Second)), p.Call)
	}
}

// Several nodes claim concurrently.
func TestEachPushIsClaimedOnce(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		h := build(t, db, "ana")
		for i := range 40 {
			require.NoError(t, h.pushes.Ring(t.Context(), "ana", fmt.Sprint("call", i), now.Add(time.Hour)))
		}
		var nodes sync.WaitGroup
		var mu sync.Mutex
		times := make(map[string]int)
		for range 4 {
			nodes.Go(func() {
				for {
					claimed, err := h.pushes.Claim(t.Context(), now, now.Add(time.Minute), 7)
					if !assert.NoError(t, err) || len(claimed) == 0 { //nolint:testifylint // on another goroutine
						return
					}
					mu.Lock()
					for _, p := range claimed {
						times[p.Device+p.Call]++
					}
					mu.Unlock()
				}
			})
		}
		nodes.Wait()
		require.Len(t, times, 80)
		for push, n := range times {
			require.Equal(t, 1, n, push)
		}
	})
}
