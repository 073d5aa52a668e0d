package user

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/testclient"
)

func TestServerWideRetention(t *testing.T) {
	var log logcapture.Text
	logging := func(cfg *server.Config) { cfg.Logger = log.Logger() }
	inprocess.TestPair(t, logging, func(t *testing.T, a, b *inprocess.Server) {
		owners, ada := own(t, a).ownerInBrowser()
		bens, id := (&accountServer{Server: b, t: t}).member(ada, "ben")
		ben := bens.connect(client.ConnectParams{Conversations: true})
		all := []string{
			ada.MustMakeRoom("forever", client.RoomSettings{}).Conversation,
			ada.MustMakeRoom("longer", client.RoomSettings{Keep: new(365)}).Conversation,
			ada.MustOpenConversation(client.OpenParams{User: id}).ID,
		}
		age := func(days int) {
			database.Exec(t, a.DB, `UPDATE posts SET at = at - $1`,
				(time.Duration(days) * 24 * time.Hour).Milliseconds())
		}
		count := func(table string) (n int) {
			database.Scan(t, a.DB, &n, `SELECT count(*) FROM `+table)
			return n
		}
		for _, conversation := range all {
			ada.MustPost(conversation, "ancient", id)
		}
		owners.send(all[2], "notes.txt", []byte("12345"))
		age(20)
		for _, conversation := range all {
			ada.MustPost(conversation, "recent")
		}
		age(20)

		var preview object
		ada.MustCall("preview_retention", object{"days": 30}, &preview)
		assert.Equal(t, object{"messages": 4.0, "files": 1.0, "bytes": 5.0}, preview)
		for _, days := range []int{0, -2, 3651} {
			assert.Equal(t, 400, ada.ErrorCode("change_server", object{"retentionDays": days}))
		}
		require.Equal(t, 7, count("posts"))

		ada.MustCall("change_server", object{"retentionDays": 30}, nil)
		testclient.Await(ben, "server_changed",
			func(e struct{ RetentionDays int }) bool { return e.RetentionDays == 30 })
		time.Sleep(time.Second)
		assert.Equal(t, []int{3, 0, 0}, []int{count("posts"), count("files"), count("mentions")})
		var found struct{ Posts []client.Post }
		ada.MustCall("search", object{"text": "ancient"}, &found)
		assert.Empty(t, found.Posts)
		assert.Equal(t, 1, ben.MustOpenConversation(client.OpenParams{User: ada.User()}).Unread)
		lines := log.Lines("expired messages deleted")
		require.Len(t, lines, 1, "one node sweeps")
		assert.Contains(t, lines[0], `"messages":4`)
		assert.Equal(t, object{"retentionDays": 30.0}, auditLog(ada, object{"action": "server.changed"})[0].Details)

		age(20)
		time.Sleep(11 * time.Minute)
		assert.Zero(t, count("posts"), "messages go on expiring")

		ada.MustCall("change_server", object{"retentionDays": -1}, nil)
		ada.MustPost(all[0], "lasting")
		age(100)
		time.Sleep(11 * time.Minute)
		assert.Equal(t, 1, count("posts"))
	})
}
