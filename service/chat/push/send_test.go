package push

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/cluster/rpc"
	"hubbub/internal/storage"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/push/pushdb"
	"hubbub/service/user/privacy"
	"hubbub/test/helpers/database"
)

// recipient fakes Conversations and Privacy for one user.
type recipient struct {
	Conversations

	view    postdb.Conversation
	refused bool
	err     error
	viewing bool
	blocked bool
	status  string
}

func (r recipient) View(context.Context, identity.Identity, postdb.ID) (postdb.Conversation, bool, error) {
	return r.view, !r.refused, r.err
}

func (r recipient) IsAllBlocked(context.Context, identity.Identity, postdb.Conversation) (bool, error) {
	return r.blocked, nil
}

func (r recipient) IsViewing(string, postdb.ID) bool { return r.viewing }

func (r recipient) Status(string) string { return r.status }

type standalone struct{ rpc.Peers }

func (standalone) IsStandalone() bool { return true }

func TestPushIsSentOnlyWhileWanted(t *testing.T) {
	t.Parallel()
	store := pushdb.New(database.File(t))
	unread := postdb.Conversation{Notify: postdb.NotifyAll, Unread: 1}
	read := postdb.Conversation{Notify: postdb.NotifyAll, Read: 1}
	unmentioned := postdb.Conversation{Notify: postdb.NotifyMentions, Unread: 1}
	mentioned := postdb.Conversation{Notify: postdb.NotifyMentions, Unread: 1, Mentions: 1}
	message := pushdb.Push{User: "ada", Conversation: 1, Seq: 1}
	correction := pushdb.Push{User: "ada", Conversation: 1, Seq: 1, Over: pushdb.Corrected}
	for _, c := range []struct {
		name string
		push pushdb.Push
		to   recipient
		want bool
	}{
		{"unread", message, recipient{view: unread}, true},
		{"read", message, recipient{view: read}, false},
		{"mentioned", message, recipient{view: mentioned}, true},
		{"not mentioned", message, recipient{view: unmentioned}, false},
		{"access lost", message, recipient{view: unread, refused: true}, false},
		{"blocked meanwhile", message, recipient{view: unread, blocked: true}, false},
		{"viewing", message, recipient{view: unread, viewing: true}, false},
		{"do not disturb", message, recipient{view: unread, status: privacy.DoNotDisturb}, false},
		{"correction despite do not disturb", correction, recipient{view: unread, status: privacy.DoNotDisturb}, true},
		{"database outage", message, recipient{view: unread, err: storage.ErrUnavailable}, false},
		{"call", pushdb.Push{User: "ada", Call: "c"}, recipient{refused: true}, true},
	} {
		n := &Notifier{Config: Config{Nodes: standalone{}, Conversations: c.to, Privacy: c.to}, store: store}
		wanted, err := n.isWanted(t.Context(), c.push)
		require.ErrorIs(t, err, c.to.err, c.name)
		require.Equal(t, c.want, wanted, c.name)
	}
}
