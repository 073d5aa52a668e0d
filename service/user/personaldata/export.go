package personaldata

import (
	"bufio"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"sync"
	"time"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
	"hubbub/service/user/accounts/accountwire"
)

const (
	exportTimeout = 10 * time.Minute
	// stallTimeout is how long a client may take to read 32 KiB, and how long file storage may stall.
	stallTimeout = 10 * time.Second
)

type exportQuery struct {
	// `true` includes the account's uploaded files.
	Files string `json:"files,omitempty"`
}

// export downloads all of the account's data, as one JSON object or as a ZIP with files.
func (s *Service) export(ctx context.Context, r *accounthttp.Request) (int, any, error) {
	who, err := r.Caller(ctx)
	if err != nil {
		return 0, nil, err
	}
	return 0, nil, s.download(ctx, r, who.User.ID, func(ctx context.Context) (ownData, error) {
		s.cfg.Audit(auditdb.Event{
			Class:   auditdb.User,
			Action:  "account.exported",
			Actor:   who.User.ID,
			Address: r.Address,
		})
		return s.readAccount(ctx, who.User.ID)
	})
}

// Export writes what the account's user would download: a ZIP with files, or else JSON. It checks no permission.
// missing counts the files that the ZIP only lists.
func (s *Service) Export(ctx context.Context, to io.Writer, user string, withFiles bool) (missing int, err error) {
	own, err := s.readAccount(ctx, user)
	if err != nil {
		return 0, err
	}
	if !withFiles {
		return 0, s.writeJSON(ctx, to, own, func() {})
	}
	a := newArchive(to)
	err = s.fillArchive(ctx, a, own, func() {})
	return a.omitted, err
}

// readAccount begins every export of an account. The access checks go by the account's role, whoever has asked.
func (s *Service) readAccount(ctx context.Context, user string) (ownData, error) {
	a, err := s.store.ByUser(ctx, user)
	if err != nil {
		return ownData{}, err
	}
	who := identity.Member(identity.User{ID: a.User, Name: a.Name}, exportDevice, a.Role.Rank() >= policy.Moderator)
	who.Bot = a.IsBot()
	data, err := s.accountData(ctx, a)
	return ownData{who: who, name: a.Login, head: data}, err
}

// exportDevice marks the identity of an export as an account's.
const exportDevice = "export"

// exportUser downloads the data of a user without an account, like `GET /v1/account/export`. Requires an API key.
func (s *Service) exportUser(ctx context.Context, r *accounthttp.Request) (int, any, error) {
	key, err := s.cfg.AuthenticateKey(r.Request)
	if err != nil {
		return 0, nil, err
	}
	if err := r.Admit(key); err != nil {
		return 0, nil, err
	}
	user := r.PathValue("id")
	if err := s.cfg.Accounts.CheckTokenUser(ctx, user); err != nil {
		return 0, nil, err
	}
	// An erased user does not count, although their row stays until it is unreferenced and swept.
	known, err := storage.ReadValue(ctx, s.cfg.DB, func(q storage.Querier) (map[string]person.Seen, error) {
		return person.GetAll(ctx, q, []string{user})
	})
	if err != nil {
		return 0, nil, err
	}
	if len(known) == 0 {
		return 0, nil, wire.NotFound("no data is stored for this user")
	}
	// Without the grants of a token, so the export has nothing that only a token could open.
	who := identity.Identity{User: identity.User{ID: user, Name: known[user].Name}}
	return 0, nil, s.download(ctx, r, user, func(context.Context) (ownData, error) {
		s.cfg.Audit(auditdb.Event{
			Class:   auditdb.Admin,
			Action:  "user.exported",
			Actor:   key.User.ID,
			Address: r.Address,
			Target:  user,
		})
		return ownData{who: who, name: user, head: map[string]any{"user": who.User}}, nil
	})
}

// download responds with a user's export, within the limits on concurrent exports.
func (s *Service) download(
	ctx context.Context, r *accounthttp.Request, user string, read func(context.Context) (ownData, error),
) error {
	if _, busy := s.exporting.LoadOrStore(user, nil); busy {
		// Not 503, which a proxy may take for a failure of the whole node.
		refused := wire.RateLimited(time.Second)
		refused.Message = "an export of this account is already in progress"
		return refused
	}
	defer s.exporting.Delete(user)
	quotaKey := r.QuotaKey
	quotaKey.User = user
	withFiles := r.URL.Query().Get("files") == "true"
	if withFiles {
		if !s.archives.Acquire(quotaKey, 1) {
			return errExports
		}
		defer s.archives.Release(quotaKey, 1)
	}
	if !s.exports.Acquire(quotaKey, 1) {
		return errExports
	}
	// Release the database permit before sending files, which is slow and needs few queries.
	readDone := sync.OnceFunc(func() { s.exports.Release(quotaKey, 1) })
	defer readDone()
	own, err := read(ctx)
	if err != nil {
		return err
	}
	contentType, extension, write := "application/json", ".json", s.writeJSON
	if withFiles {
		contentType, extension, write = "application/zip", ".zip", s.writeArchive
	}
	h := r.Writer.Header()
	h.Set("Content-Type", contentType)
	h.Set("Content-Disposition", "attachment; filename*=UTF-8''hubbub-"+url.PathEscape(own.name)+extension)
	if r.Method == http.MethodHead {
		return nil
	}
	to := wire.DeadlineWriter{ResponseWriter: r.Writer, Timeout: stallTimeout}
	defer to.Done()
	if err := write(r.Context(), to, own, readDone); err != nil { // not bound by accounts.RequestTimeout
		s.cfg.Log.Warn("account export aborted", "user", user, "err", err)
		panic(http.ErrAbortHandler) // so that the client sees the download as truncated
	}
	return nil
}

var errExports = wire.Unavailable("too many concurrent exports: try again later")

// ownData is what an export starts with.
type ownData struct {
	who  identity.Identity // for access checks
	name string            // for the file name
	head any               // a JSON object, to which the data of other packages is added
}

// accountData is the user data of the account itself.
type accountData struct {
	Account    accountwire.Account    `json:"account"`
	Devices    []accountwire.Device   `json:"devices"`
	Passkeys   []accountwire.Passkey  `json:"passkeys"`
	Identities []accountwire.Identity `json:"identities"`
	Picture    string                 `json:"picture,omitempty"` // a data: URL
}

func (s *Service) accountData(ctx context.Context, a accountdb.Account) (own accountData, err error) {
	user := a.User
	devices, err := s.store.Devices(ctx, user, time.Now())
	if err != nil {
		return own, err
	}
	keys, err := s.store.Passkeys(ctx, user)
	if err != nil {
		return own, err
	}
	identities, err := s.store.Identities(ctx, user)
	if err != nil {
		return own, err
	}
	own = accountData{
		Account:    accountwire.AccountOf(a),
		Devices:    accountwire.DevicesOf(devices, ""),
		Passkeys:   accountwire.PasskeysOf(keys),
		Identities: accountwire.IdentitiesOf(identities),
	}
	if a.Avatar == "" {
		return own, nil
	}
	picture, err := s.store.Avatar(ctx, a.Avatar)
	if errors.Is(err, accountdb.ErrNotFound) {
		return own, nil // replaced concurrently
	}
	own.Picture = "data:" + picture.Type + ";base64," + base64.StdEncoding.EncodeToString(picture.Content)
	return own, err
}

// writeJSON writes all user data except file contents. It calls readDone once the database has been read.
func (s *Service) writeJSON(ctx context.Context, to io.Writer, own ownData, readDone func()) error {
	defer readDone()
	ctx, cancel := context.WithTimeout(ctx, exportTimeout)
	defer cancel()
	w := bufio.NewWriterSize(to, 32<<10)
	text, err := json.Marshal(own.head)
	if err != nil {
		return err
	}
	_, _ = w.Write(text[:len(text)-1]) // omit the closing brace; Flush reports write errors
	for _, provider := range s.providers() {
		if provider.Export == nil {
			continue
		}
		name, err := json.Marshal(provider.Name)
		if err != nil {
			return err
		}
		_, _ = w.WriteString("," + string(name) + ":")
		records := jsonList{to: w}
		if err := provider.Export(ctx, own.who, records.add); err != nil {
			return err
		}
		if err := records.end(); err != nil {
			return err
		}
	}
	_, _ = w.WriteString("}\n")
	return w.Flush()
}

// jsonList streams a JSON array.
type jsonList struct {
	to      io.Writer
	started bool
}

func (l *jsonList) add(record any) error {
	text, err := json.Marshal(record)
	if err != nil {
		return err
	}
	before := ","
	if !l.started {
		before, l.started = "[", true
	}
	if _, err := io.WriteString(l.to, before); err != nil {
		return err
	}
	_, err = l.to.Write(text)
	return err
}

func (l *jsonList) end() error {
	rest := "]"
	if !l.started {
		rest = "[]"
	}
	_, err := io.WriteString(l.to, rest)
	return err
}
