package accounts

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
	"hubbub/service/admin/audit/auditdb"
	"hubbub/service/user/accounts/accountdb"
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
func (p *Service) export(ctx context.Context, r *request) (int, any, error) {
	who, err := p.caller(ctx, r)
	if err != nil {
		return 0, nil, err
	}
	return 0, nil, p.download(ctx, r, who.User.ID, func(ctx context.Context) (ownData, error) {
		p.audit(r, auditdb.Event{Action: "account.exported", Actor: who.User.ID})
		data, err := p.accountData(ctx, who.User.ID)
		return ownData{who: who, name: data.Account.Login, head: data}, err
	})
}

// download responds with a user's export, within the limits on concurrent exports.
func (p *Service) download(ctx context.Context, r *request, user string, read func(context.Context) (ownData, error)) error {
	if _, busy := p.exporting.LoadOrStore(user, nil); busy {
		// Not 503, which a proxy may take for a failure of the whole node.
		refused := wire.RateLimited(time.Second)
		refused.Message = "an export of this account is already in progress"
		return refused
	}
	defer p.exporting.Delete(user)
	quotaKey := r.quotaKey
	quotaKey.User = user
	withFiles := r.URL.Query().Get("files") == "true"
	if withFiles {
		if !p.archives.Acquire(quotaKey, 1) {
			return errExports
		}
		defer p.archives.Release(quotaKey, 1)
	}
	if !p.exports.Acquire(quotaKey, 1) {
		return errExports
	}
	// Release the database permit before sending files, which is slow and needs few queries.
	readDone := sync.OnceFunc(func() { p.exports.Release(quotaKey, 1) })
	defer readDone()
	own, err := read(ctx)
	if err != nil {
		return err
	}
	contentType, extension, write := "application/json", ".json", p.writeJSON
	if withFiles {
		contentType, extension, write = "application/zip", ".zip", p.writeArchive
	}
	h := r.w.Header()
	h.Set("Content-Type", contentType)
	h.Set("Content-Disposition", "attachment; filename*=UTF-8''hubbub-"+url.PathEscape(own.name)+extension)
	if r.Method == http.MethodHead {
		return nil
	}
	to := wire.DeadlineWriter{ResponseWriter: r.w, Timeout: stallTimeout}
	defer to.Done()
	if err := write(r.Context(), to, own, readDone); err != nil { // not bound by requestTimeout
		p.cfg.Log.Warn("account export aborted", "user", user, "err", err)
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

// accountData is the user data that this package stores.
type accountData struct {
	Account    accountObject    `json:"account"`
	Devices    []deviceObject   `json:"devices"`
	Passkeys   []passkeyObject  `json:"passkeys"`
	Identities []identityObject `json:"identities"`
	Picture    string           `json:"picture,omitempty"` // a data: URL
}

func (p *Service) accountData(ctx context.Context, user string) (own accountData, err error) {
	a, err := p.store.ByUser(ctx, user)
	if err != nil {
		return own, err
	}
	devices, err := p.store.Devices(ctx, user, time.Now())
	if err != nil {
		return own, err
	}
	keys, err := p.store.Passkeys(ctx, user)
	if err != nil {
		return own, err
	}
	identities, err := p.store.Identities(ctx, user)
	if err != nil {
		return own, err
	}
	own = accountData{
		Account: accountOnWire(a), Devices: devicesOnWire(devices, ""), Passkeys: passkeysOnWire(keys), Identities: identitiesOnWire(identities),
	}
	if a.Avatar == "" {
		return own, nil
	}
	picture, err := p.store.Avatar(ctx, a.Avatar)
	if errors.Is(err, accountdb.ErrNotFound) {
		return own, nil // replaced concurrently
	}
	own.Picture = "data:" + picture.Type + ";base64," + base64.StdEncoding.EncodeToString(picture.Content)
	return own, err
}

// writeJSON writes all user data except file contents. It calls readDone once the database has been read.
func (p *Service) writeJSON(ctx context.Context, to io.Writer, own ownData, readDone func()) error {
	defer readDone()
	ctx, cancel := context.WithTimeout(ctx, exportTimeout)
	defer cancel()
	w := bufio.NewWriterSize(to, 32<<10)
	text, err := json.Marshal(own.head)
	if err != nil {
		return err
	}
	_, _ = w.Write(text[:len(text)-1]) // omit the closing brace; Flush reports write errors
	for _, b := range p.cfg.UserData {
		name, err := json.Marshal(b.Name)
		if err != nil {
			return err
		}
		_, _ = w.WriteString("," + string(name) + ":")
		records := jsonList{to: w}
		if err := b.Export(ctx, own.who, records.add); err != nil {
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
