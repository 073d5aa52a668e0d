package testclient

import (
	"slices"
	"strings"
	"testing"
	"time"

	"hubbub/signaling/client"
	"hubbub/test/helpers/wait"
)

// Owner signs up the first owner with the server's setup link and connects.
func (p Endpoint) Owner(t testing.TB, link string) *Person {
	t.Helper()
	_, secret, _ := strings.Cut(link, "#")
	in, err := p.HTTPClient("").SignUp(wait.Context(t),
		client.NewAccount{Login: "boss", Password: "correct horse", Name: "Boss", Link: secret})
	if err != nil {
		t.Fatal(err)
	}
	return p.Connect(t, client.ConnectParams{Token: in.Token, Conversations: true})
}

// MustMakeBot creates a bot and returns its token.
func (p *Person) MustMakeBot(name string) client.MadeBot {
	p.T.Helper()
	made, err := p.MakeBot(wait.Context(p.T), name, "")
	if err != nil {
		p.T.Fatalf("%s creates a bot: %v", p.Hello.User.Name, err)
	}
	return made
}

// WantCommand waits until an online bot offers a command in a conversation.
func (p *Person) WantCommand(conversation, name string) {
	p.T.Helper()
	ctx := wait.Context(p.T)
	ask := time.NewTicker(100 * time.Millisecond) // the rate limit is 25 requests per second
	defer ask.Stop()
	for ; ; <-ask.C {
		all, err := p.Commands(ctx, conversation)
		if err != nil {
			p.T.Fatalf("%s lists the commands: %v", p.Hello.User.Name, err)
		}
		if slices.ContainsFunc(all, func(c client.BotCommand) bool { return c.Name == name && !c.Away }) {
			return
		}
	}
}
