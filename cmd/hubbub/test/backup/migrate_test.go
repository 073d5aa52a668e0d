package backup

import (
	"crypto/sha256"
	"database/sql"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/descope/virtualwebauthn"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/locate"
	"hubbub/internal/storage"
	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/recordings"
	"hubbub/test/helpers/s3"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
)

// fingerprints returns the hash of every file in a folder, except the mark of a migration.
func fingerprints(t *testing.T, folder string) map[string][sha256.Size]byte {
	t.Helper()
	all := make(map[string][sha256.Size]byte)
	require.NoError(t, filepath.WalkDir(folder, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || d.Name() == locate.MigratedFile {
			return err
		}
		content, err := os.ReadFile(path)
		all[path] = sha256.Sum256(content)
		return err
	}))
	return all
}

// passkey is a virtual authenticator with one credential.
type passkey struct {
	virtualwebauthn.Authenticator

	party virtualwebauthn.RelyingParty
	key   virtualwebauthn.Credential
}

func addPasskey(t *testing.T, who *testclient.Person, origin string) passkey {
	t.Helper()
	p := passkey{
		Authenticator: virtualwebauthn.NewAuthenticatorWithOptions(
			virtualwebauthn.AuthenticatorOptions{UserHandle: []byte(who.User())},
		),
		party: virtualwebauthn.RelyingParty{ID: "localhost", Name: "localhost", Origin: origin},
	}
	for p.key.Key == nil || len(p.key.Key.AttestationData()) != 77 { // the library drops leading zeros of a coordinate
		p.key = virtualwebauthn.NewCredential(virtualwebauthn.KeyTypeEC2)
	}
	var challenge struct{ Options json.RawMessage }
	who.MustCall("add_passkey", nil, &challenge)
	options, err := virtualwebauthn.ParseAttestationOptions(string(challenge.Options))
	require.NoError(t, err)
	who.MustCall(
		"add_passkey",
		map[string]any{
			"credential": json.RawMessage(
				virtualwebauthn.CreateAttestationResponse(p.party, p.Authenticator, p.key, *options),
			),
		},
		nil,
	)
	return p
}

func (p passkey) signIn(t *testing.T, at client.HTTP) {
	t.Helper()
	var challenge struct{ Options json.RawMessage }
	require.NoError(t, at.Post(t.Context(), "/v1/account/passkey", struct{}{}, &challenge))
	options, err := virtualwebauthn.ParseAssertionOptions(string(challenge.Options))
	require.NoError(t, err)
	credential := json.RawMessage(virtualwebauthn.CreateAssertionResponse(p.party, p.Authenticator, p.key, *options))
	require.NoError(t, at.Post(t.Context(), "/v1/account/passkey", map[string]any{"credential": credential}, nil))
}

func downloaded(t *testing.T, by client.HTTP, id string) string {
	t.Helper()
	body, err := by.Download(t.Context(), id)
	require.NoError(t, err)
	defer body.Close() //nolint:errcheck // read to the end
	content, err := io.ReadAll(body)
	require.NoError(t, err)
	return string(content)
}

// TestMigrateServerIntoCluster moves a public server with its own invitation key to a cluster node.
func TestMigrateServerIntoCluster(t *testing.T) {
	t.Parallel()
	tier.All(t)
	const origin = "https://localhost"
	postgres := database.NewPostgres(t).URL()
	bucket := "s3+http://key:secret@" + s3.Start(t) + "/files/hubbub?region=us-east-1"
	serve := func(args ...string) *cli.Server {
		s := cli.LaunchServer(t, nil, append(args, "--public-url="+origin, "--media-ip=127.0.0.1")...)
		s.URL, s.Header = "http://"+s.Await(&s.Stderr, `"serving".*?"listen":"([^"]+)"`),
			http.Header{"Origin": {origin}}
		s.Await(&s.Stdout, `(ready):`)
		return s
	}
	data := t.TempDir()
	s := serve("--data=" + data)
	_, invitation, _ := strings.Cut(s.Invitation(), "#token=")
	boss := s.Owner(t, s.OwnersLink())
	session, err := s.HTTPClient("").SignIn(t.Context(), "boss", "correct horse")
	require.NoError(t, err)
	phone := addPasskey(t, boss, origin)
	var signUp struct{ Secret string }
	boss.MustCall("make_link", map[string]any{"kind": "invite"}, &signUp)
	room := boss.MustMakeRoom("tea", client.RoomSettings{})
	boss.WithSlots(room.Name, 1)
	require.NoError(t, boss.Record(t.Context(), true))
	boss.Voice.Say(150, testclient.Loud, true)
	recordings.AwaitPieces(t, storage.Location{File: filepath.Join(data, databaseFile)}, 1)
	require.NoError(t, boss.Record(t.Context(), false))
	track := recordings.AwaitPost(t, boss, room.Name).Files[0].ID + "/parts/0"
	audio := downloaded(t, s.HTTPClient(session.Token), track)
	file, err := s.HTTPClient(session.Token).Upload(t.Context(), "minutes.txt", strings.NewReader("agreed"))
	require.NoError(t, err)
	_, err = boss.Post(t.Context(),
		client.PostParams{Conversation: room.Conversation, Text: "Oolong 乌龙茶", Files: []string{file}})
	require.NoError(t, err)

	migrate := func(more ...string) cli.Result {
		return cli.Run(t, nil,
			append([]string{"migrate", "--data=" + data, "--database=" + postgres, "--files=" + bucket}, more...)...)
	}
	migrate().WantRefusal(t, cli.ExitFailed, "stop it first")
	s.Signal(syscall.SIGKILL) // leaves a write-ahead log
	before := fingerprints(t, data)

	// The first attempt fails after the files, at a table that cannot be locked.
	target := database.Open(t, storage.Location{Postgres: postgres})
	blocker, err := sql.Open("pgx", postgres)
	require.NoError(t, err)
	tx, err := blocker.BeginTx(t.Context(), nil)
	require.NoError(t, err)
	_, err = tx.Exec(`LOCK TABLE posts IN SHARE MODE`)
	require.NoError(t, err)
	first := cli.Launch(t, cli.Command(t, nil, "migrate", "--data="+data, "--database="+postgres, "--files="+bucket))
	first.Await(&first.Stderr, `(copying uploads): `)
	assert.Equal(t, cli.ExitFailed, first.Signal(syscall.SIGINT))
	require.NoError(t, tx.Rollback())
	require.NoError(t, blocker.Close())

	other := t.TempDir()
	cli.Run(t, nil, "account", "create", "ada", "--data="+other).Printed(t)
	migrate("--data="+other).WantRefusal(t, cli.ExitFailed, "the bucket is not empty")
	done := migrate()
	assert.Contains(t, done.Printed(t), "(accounts: 1, rooms: 1, messages: 2)")
	assert.Contains(t, done.Stderr, "verifying posts: 2 of 2")
	assert.Equal(t, before, fingerprints(t, data))
	migrate().WantRefusal(t, cli.ExitFailed, "the database is not empty")

	s = serve("--data="+t.TempDir(), "--database="+postgres, "--files="+bucket,
		"--cluster-listen=127.0.0.1:0", "--cluster-key="+base64.StdEncoding.EncodeToString([]byte(cli.Secret)))
	again := s.Connect(t, client.ConnectParams{Token: session.Token, Conversations: true})
	assert.Equal(t, boss.User(), again.User())
	s.Connect(t, client.ConnectParams{Token: invitation, Name: "Gus"})
	phone.signIn(t, s.HTTPClient(""))
	assert.Equal(t, http.StatusCreated, s.Account("sign_up",
		fmt.Sprintf(`{"login":"ben","password":"correct horse","name":"Ben","link":%q}`, signUp.Secret)))
	assert.Equal(t, "agreed", downloaded(t, s.HTTPClient(session.Token), file))
	assert.Equal(t, audio, downloaded(t, s.HTTPClient(session.Token), track))
	assert.Equal(t, 3, again.MustPost(room.Conversation, "more oolong").Seq)
	for text, want := range map[string][]int{"oolong": {3, 2}, "乌龙": {2}, "minutes": {2}} {
		found, _, err := again.Search(t.Context(), client.SearchParams{Text: text})
		require.NoError(t, err)
		var seqs []int
		for _, post := range found {
			seqs = append(seqs, post.Seq)
		}
		assert.Equal(t, want, seqs, text)
	}

	var former string
	database.Scan(t, target, &former, `SELECT value FROM settings WHERE name = 'former key'`)
	token := strings.TrimSpace(cli.Run(t, nil, "token", "--api-key="+former, "--user=mallory").Printed(t))
	assert.Equal(t, http.StatusUnauthorized, s.ConnectErrorCode(t, client.ConnectParams{Token: token}),
		"the former key signs only invitations")
}

func TestMigrateLeavesCleanlyStoppedServerUntouched(t *testing.T) {
	t.Parallel()
	postgres, data := "--database="+database.PostgresURL(t), t.TempDir()
	cli.Run(t, nil, "migrate", "--data="+data, postgres).WantRefusal(t, cli.ExitFailed, "no database found")
	cli.Run(t, nil, "migrate", "--data="+data, "--database=mysql://db").WantRefusal(t, cli.ExitUsage,
		"expected postgres://")
	cli.Run(t, nil, "account", "create", "ada", "--data="+data).Printed(t)
	before := fingerprints(t, data)
	cli.Run(t, nil, "migrate", "--data="+data, postgres).Printed(t)
	assert.Equal(t, before, fingerprints(t, data))
	cli.Run(t, nil, "account", "create", "ben", postgres).Printed(t)
	assert.Regexp(t, `\nada .*\nben `, cli.Run(t, nil, "account", "list", postgres).Printed(t))
}
