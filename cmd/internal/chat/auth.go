package chat

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os/user"
	"strings"

	"github.com/charmbracelet/x/term"

	"hubbub/cmd/internal/chat/plain"
	"hubbub/cmd/internal/chat/session"
	"hubbub/cmd/internal/roomlink"
	"hubbub/signaling/client"
)

// errNoCredentials means that the server requires authentication and there is no terminal to prompt on.
var errNoCredentials = errors.New(
	"authentication required: set --name, --token or --login, or run the command in a terminal once to sign in",
)

// authenticator chooses credentials and opens the session.
type authenticator struct {
	Config
	address  roomlink.Link
	tokens   tokenStore
	http     client.HTTP
	terminal *bufio.Reader // nil without a terminal
}

// open connects with the given credentials, else with the stored device token, else after prompting.
func (d *authenticator) open(ctx context.Context) (*session.Session, error) {
	device, err := d.tokens.load(ctx, d.address.Server)
	if err != nil {
		return nil, err
	}
	switch {
	case d.address.Secret != "":
		return d.signUp(ctx)
	case d.Token != "":
		return d.connect(ctx, session.Config{Token: d.Token, Name: d.Name})
	case d.Login != "":
		return d.signIn(ctx, d.Login)
	case d.Name != "":
		return d.connect(ctx, session.Config{Token: d.address.Token, Name: d.Name})
	case device != "":
		who := session.Config{Token: device}
		if d.address.Token != "" {
			who = session.Config{Token: d.address.Token, Device: device}
		}
		s, err := d.connect(ctx, who)
		if client.Code(err) != client.CodeUnauthorized {
			return s, err
		}
		if err := d.tokens.remove(d.address.Server); err != nil { // the device was signed out
			return nil, err
		}
	}
	return d.openInteractive(ctx)
}

func (d *authenticator) connect(ctx context.Context, who session.Config) (*session.Session, error) {
	who.Server, who.Program, who.Automatic = d.address.Server, d.Program, d.Exec != ""
	who.AllowKeyLinks = d.AllowKeyLinks
	return session.Open(ctx, who)
}

// openInteractive prompts for a login or a guest name.
func (d *authenticator) openInteractive(ctx context.Context) (*session.Session, error) {
	if d.terminal == nil {
		return d.connectAsGuest(ctx)
	}
	home, err := d.http.Home(ctx)
	if err != nil && client.Code(err) == 0 {
		return nil, fmt.Errorf("query sign-in options: %s", session.Explain(err))
	}
	guests := d.address.Token != "" || home.Guests || err != nil
	question := "Login: "
	if guests {
		question = "Login (leave empty to join as a guest): "
	}
	login, err := d.prompt(question)
	if err != nil {
		return nil, err
	}
	if login != "" {
		return d.signIn(ctx, login)
	}
	if !guests {
		return nil, errors.New("this server requires an account, an invitation or a token")
	}
	name, err := d.prompt("Your name: ")
	if err != nil {
		return nil, err
	}
	return d.connect(ctx, session.Config{Token: d.address.Token, Name: name})
}

// connectAsGuest connects without prompting, using the OS user name.
func (d *authenticator) connectAsGuest(ctx context.Context) (*session.Session, error) {
	u, err := user.Current()
	if err != nil {
		return nil, errNoCredentials
	}
	s, err := d.connect(ctx, session.Config{Token: d.address.Token, Name: u.Username})
	if client.Code(err) == client.CodeUnauthorized {
		return nil, errNoCredentials
	}
	return s, err
}

func (d *authenticator) signIn(ctx context.Context, login string) (*session.Session, error) {
	password, err := d.password("Password: ")
	if err != nil {
		return nil, err
	}
	in, err := d.http.SignIn(ctx, login, password)
	if err != nil {
		return nil, errors.New(session.Explain(err))
	}
	return d.signedIn(ctx, in)
}

func (d *authenticator) signedIn(ctx context.Context, in client.SignedIn) (*session.Session, error) {
	if in.Token == "" {
		return nil, errors.New("your account is awaiting approval: try again later")
	}
	if err := d.tokens.save(ctx, d.address.Server, in.Token); err != nil {
		return nil, err
	}
	return d.connect(ctx, session.Config{Token: in.Token})
}

// signUp creates an account from an invitation link.
func (d *authenticator) signUp(ctx context.Context) (*session.Session, error) {
	var link struct{ Kind, Server string }
	if err := d.http.Post(ctx, "/v1/account/link", map[string]string{"link": d.address.Secret}, &link); err != nil {
		return nil, errors.New(session.Explain(err))
	}
	if link.Kind == "reset" {
		return nil, errors.New("this is a password reset link: open it in a browser")
	}
	if d.terminal == nil {
		return nil, errNoCredentials
	}
	server := plain.Line(link.Server)
	if server == "" {
		server = d.address.Server
	}
	fmt.Fprintf(d.Stderr, "You are invited to %s. Create your account.\n", server)
	account := client.NewAccount{Link: d.address.Secret}
	var err error
	for _, q := range []struct {
		question string
		to       *string
	}{{"Your name: ", &account.Name}, {"Login: ", &account.Login}} {
		if *q.to, err = d.prompt(q.question); err != nil {
			return nil, err
		}
	}
	if account.Password, err = d.password("Password (8 characters or more): "); err != nil {
		return nil, err
	}
	in, err := d.http.SignUp(ctx, account)
	if err != nil {
		return nil, errors.New(session.Explain(err))
	}
	return d.signedIn(ctx, in)
}

// prompt reads a line. It prompts on standard error because standard output carries messages.
func (d *authenticator) prompt(question string) (string, error) {
	if d.terminal == nil {
		return "", errNoCredentials
	}
	fmt.Fprint(d.Stderr, question)
	line, err := d.terminal.ReadString('\n')
	if err != nil && (!errors.Is(err, io.EOF) || line == "") {
		return "", fmt.Errorf("read input: %w", err)
	}
	return strings.TrimSpace(line), nil
}

// password prompts without echo.
func (d *authenticator) password(question string) (string, error) {
	if d.terminal == nil {
		return "", errNoCredentials
	}
	fmt.Fprint(d.Stderr, question)
	typed, err := term.ReadPassword(d.Stdin.Fd())
	fmt.Fprintln(d.Stderr)
	if err != nil {
		return "", fmt.Errorf("read password: %w", err)
	}
	return string(typed), nil
}
