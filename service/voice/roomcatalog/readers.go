package roomcatalog

import (
	"context"

	"hubbub/api/identity"
	"hubbub/api/module"
)

// announce has a change of readers written into a room's chat, if the room asks for that.
func (r *Catalog) announce(ctx context.Context, e *entry, change module.ReadersChange) {
	if e.AnnounceReaders {
		change.Room = e.Name
		r.cfg.Modules().ReadersChanged(ctx, change)
	}
}

// announceSettings announces what a change of settings has done to the readers.
func (r *Catalog) announceSettings(ctx context.Context, by identity.Identity, before, after *entry) {
	if after.Enter != before.Enter {
		r.announce(ctx, after, module.ReadersChange{By: by, Kind: module.EnterChanged, Enter: after.Enter})
	}
	switch was, is := before.excludesModerators(), after.excludesModerators(); {
	case is && !was:
		r.announce(ctx, after, module.ReadersChange{By: by, Kind: module.ModeratorsExcluded})
	case was && !is && after.Enter == EnterInvited:
		r.announce(ctx, after, module.ReadersChange{By: by, Kind: module.ModeratorsAdmitted})
	}
}

// announceMember announces that a user has gained or lost the membership of a private room since before, if they have.
func (r *Catalog) announceMember(ctx context.Context, before *entry, by identity.Identity, user string) {
	after := r.current.Load().byKey[before.Key]
	if after == nil || after.Enter != EnterInvited || before.hasMember(user) == after.hasMember(user) {
		return
	}
	change := module.ReadersChange{By: by}
	switch isMember, isOwn := after.hasMember(user), by.User.ID == user; {
	case isMember && isOwn:
		change.Kind = module.ReaderJoined
	case isOwn:
		change.Kind = module.ReaderLeft
	case isMember:
		change.Kind, change.User = module.ReaderAdded, user
	default:
		change.Kind, change.User = module.ReaderRemoved, user
	}
	r.announce(ctx, after, change)
}

// announceGroup announces that a group has gained or lost its role in a private room.
func (r *Catalog) announceGroup(ctx context.Context, e *entry, by identity.Identity, group string, had, has bool) {
	switch {
	case e.Enter != EnterInvited || had == has:
	case has:
		r.announce(ctx, e, module.ReadersChange{By: by, Kind: module.GroupAdded, Group: group})
	default:
		r.announce(ctx, e, module.ReadersChange{By: by, Kind: module.GroupRemoved, Group: group})
	}
}

// hasMember reports whether a role admits a user to the room when it is private.
func (e *entry) hasMember(user string) bool {
	return e.admits(Viewer{Identity: identity.Member(identity.User{ID: user}, "", false)})
}
