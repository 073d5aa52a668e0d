package accounts

import (
	"context"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/user/accounts/accountdb"
)

// BotMethods returns the RPC methods for managing bots.
func (p *Service) BotMethods() []caller.Method {
	return []caller.Method{
		caller.Serve[botsResult]("bots", p.bots, wire.UsesDatabase),
		caller.Serve[madeBotResult]("make_bot", p.createBot, wire.UsesDatabase),
		caller.Serve[madeBotResult]("change_bot", p.changeBot, wire.UsesDatabase),
		caller.Serve[botsResult]("remove_bot", p.removeBot, wire.UsesDatabase),
	}
}

// madeBotObject is a Bot of the protocol: a bot account as moderators see it.
type madeBotObject struct {
	personObject

	// The creator's user ID.
	Maker string `json:"maker"`
	// Unix time in milliseconds.
	CreatedAt int64 `json:"createdAt"`
	// When the token was last used, as Unix time in milliseconds. Absent if never.
	SeenAt int64 `json:"seenAt,omitempty"`
	// Whether the bot has a token. It cannot connect without one.
	HasToken bool `json:"hasToken"`
}

func botOnWire(b accountdb.Bot) madeBotObject {
	return madeBotObject{personOnWire(b.Account), b.Creator, b.CreatedAt.UnixMilli(), caller.Millis(b.SeenAt), b.HasToken}
}

type botsResult struct {
	// Ordered by name.
	Bots []madeBotObject `json:"bots"`
}

// madeBotResult is a bot, with its token if one was just issued.
type madeBotResult struct {
	Bot madeBotObject `json:"bot"`
	// For `connect` and the HTTP API. It is shown only once.
	Token string `json:"token,omitempty"`
}

// administerBots returns the continuation of a bot management method, which requires a human moderator or owner.
func (p *Service) administerBots(ctx context.Context, c caller.Caller, f func(ctx context.Context, me accountdb.Account) (any, error)) (caller.Continuation, error) {
	if c.Bot {
		return nil, errBot // so that a leaked bot token cannot be used to create more
	}
	return p.administer(ctx, c, accountdb.Moderator, f)
}

func (p *Service) listBots(ctx context.Context) (any, error) {
	found, err := p.store.Bots(ctx, time.Now())
	all := make([]madeBotObject, len(found))
	for i, b := range found {
		all[i] = botOnWire(b)
	}
	return botsResult{all}, err
}

// bots lists the bot accounts. Requires the moderator or owner role.
func (p *Service) bots(ctx context.Context, c caller.Caller, _ struct{}) (caller.Continuation, error) {
	return p.administerBots(ctx, c, func(ctx context.Context, _ accountdb.Account) (any, error) { return p.listBots(ctx) })
}

type makeBotParams struct {
	// The display name.
	Name  string `json:"name"`
	About string `json:"about,omitempty"`
}

// tokenLabel is the device label of a bot's token.
const tokenLabel = "Token"

// createBot creates a bot account with a token. Requires the moderator or owner role.
func (p *Service) createBot(ctx context.Context, c caller.Caller, in makeBotParams) (caller.Continuation, error) {
	if err := identity.CheckName(in.Name); err != nil {
		return nil, err
	}
	if err := checkAbout(in.About); err != nil {
		return nil, err
	}
	return p.administerBots(ctx, c, func(ctx context.Context, me accountdb.Account) (any, error) {
		id, device := identity.NewID(), issueDevice(tokenLabel)
		created, err := p.store.CreateBot(ctx, accountdb.Account{
			User: id, Login: "bot-" + id, Name: in.Name, About: in.About, Role: accountdb.Member, State: accountdb.Active, Creator: me.User,
		}, device.Device)
		if err != nil {
			return nil, err
		}
		p.cfg.Log.Info("bot created", "by", me.User, "user", created.User, "name", created.Name)
		p.cfg.Hooks.AccountCreated(accountForWebhook(created))
		return madeBotResult{botOnWire(accountdb.Bot{Account: created, HasToken: true}), device.token}, nil
	})
}

type changeBotParams struct {
	// The bot's user ID.
	User  string  `json:"user"`
	Name  *string `json:"name,omitempty"`
	About *string `json:"about,omitempty"`
	// `new` issues a new token; `none` leaves the bot without one. Both revoke the current token and end its sessions.
	Token string `json:"token,omitempty" enum:"new,none"`
}

// changeBot updates a bot's profile, or replaces or revokes its token. Requires the moderator or owner role.
func (p *Service) changeBot(ctx context.Context, c caller.Caller, in changeBotParams) (caller.Continuation, error) {
	changes, err := profileParams{Name: in.Name, About: in.About}.changes()
	if err != nil {
		return nil, err
	}
	return p.administerBots(ctx, c, func(ctx context.Context, me accountdb.Account) (any, error) {
		bot, err := p.findBot(ctx, in.User)
		if err != nil {
			return nil, err
		}
		token := ""
		if in.Token != "" {
			if token, err = p.replaceToken(ctx, in.User, in.Token == "new"); err != nil {
				return nil, err
			}
			bot.HasToken = token != ""
			p.cfg.Log.Info("bot token revoked", "by", me.User, "user", in.User, "another", bot.HasToken)
		}
		if token != "" { // the account may have been disabled
			active := accountdb.Active
			changes.State = &active
		}
		if bot.Account, err = p.store.Change(ctx, in.User, changes); err != nil {
			return nil, err
		}
		p.publish(ctx, accountEvent{User: in.User})
		return madeBotResult{botOnWire(bot), token}, nil
	})
}

func (p *Service) findBot(ctx context.Context, user string) (accountdb.Bot, error) {
	all, err := p.store.Bots(ctx, time.Now())
	if err != nil {
		return accountdb.Bot{}, err
	}
	i := slices.IndexFunc(all, func(b accountdb.Bot) bool { return b.User == user })
	if i < 0 {
		return accountdb.Bot{}, accountdb.ErrNotFound
	}
	return all[i], nil
}

// replaceToken revokes a bot's token, ends its sessions and, if reissue is set, returns a new token.
func (p *Service) replaceToken(ctx context.Context, bot string, reissue bool) (token string, err error) {
	var next *accountdb.Device
	if reissue {
		device := issueDevice(tokenLabel)
		next, token = &device.Device, device.token
	}
	if err := p.store.SetToken(ctx, bot, next); err != nil {
		return "", err
	}
	p.signOutBot(ctx, bot)
	return token, nil
}

// signOutBot ends the sessions of a bot on all nodes.
func (p *Service) signOutBot(ctx context.Context, bot string) {
	p.publish(ctx, accountEvent{User: bot, SignedOut: true, Others: true})
}

type removeBotParams struct {
	// The bot's user ID.
	User string `json:"user"`
}

// removeBot deletes a bot. Its messages remain. Requires the moderator or owner role.
func (p *Service) removeBot(ctx context.Context, c caller.Caller, in removeBotParams) (caller.Continuation, error) {
	return p.administerBots(ctx, c, func(ctx context.Context, me accountdb.Account) (any, error) {
		if err := p.store.RemoveBot(ctx, in.User); err != nil {
			return nil, err
		}
		p.signOutBot(ctx, in.User)
		p.cfg.Log.Info("bot removed", "by", me.User, "user", in.User)
		p.cfg.Hooks.AccountDeleted(in.User)
		return p.listBots(ctx)
	})
}
