package roomcatalog

import (
	"cmp"

	"hubbub/api/access"
	"hubbub/internal/policy"
	"hubbub/room"
)

// Permission levels for room features. Listeners are always excluded.
const (
	Everyone = "all"
	Members  = "members" // users with an account or an access token
	Hosts    = "hosts"
	Nobody   = "off"
)

// LevelOf converts a stored permission level. An unknown one, from a later release, allows nobody.
func LevelOf(stored string) policy.Level {
	switch stored {
	case Everyone:
		return policy.Everyone
	case Members:
		return policy.MembersOnly
	case Hosts:
		return policy.HostsOnly
	}
	return policy.Nobody
}

// Level returns a room's setting, which is the default for an ephemeral room. It does not block.
func (r *Catalog) Level(setting policy.Setting, name string) policy.Level {
	e := cmp.Or(r.current.Load().byName[name], &entry{})
	switch {
	case setting == policy.SoundsSetting:
		return LevelOf(cmp.Or(e.Sounds, Everyone)) // absent in rooms synced from older nodes
	case setting == policy.RecordSetting:
		return LevelOf(cmp.Or(e.Record, Hosts))
	case setting == policy.AnnouncementSetting && !e.Announcement, setting == policy.InvitingSetting && e.Inviting,
		setting == policy.CreationSetting:
		return policy.Everyone
	}
	return policy.HostsOnly
}

// ExcludesModerators reports whether server moderators have no rank in a room. It does not block.
func (r *Catalog) ExcludesModerators(name string) bool {
	e := r.current.Load().byName[name]
	return e != nil && e.excludesModerators()
}

func (e *entry) excludesModerators() bool { return e.ExcludeModerators && e.Enter == EnterInvited }

// Standing returns what a user is in a room by their token and its stored rules. It does not block.
func (r *Catalog) Standing(name string, v Viewer) access.Standing {
	e := r.current.Load().byName[name]
	standing := access.Standing{Persistent: e != nil, Refusal: r.Admit(name, v.Identity, v.Network)}
	switch {
	case standing.Refusal != nil:
	case e == nil && v.Guest && v.Grants.Role == room.Host: // a host's invitation makes a host only on joining
		standing.Role = policy.Speaker
	case e == nil:
		standing.Role = access.RoleOf(v.Grants.Role)
	default:
		standing.Role = access.RoleOf(e.joinsAs(v.Identity))
	}
	if e == nil {
		return standing
	}
	standing.Excluded = e.excludes(v.Identity) || e.isOrphan(v.Identity)
	standing.ExcludesModerators = r.ExcludesModerators(name)
	own, hasOwn := e.people[v.User.ID]
	standing.KeptLinks, standing.Demoted = !e.LinksSince.IsZero(), hasOwn && e.isDemotion(own)
	standing.Capped = r.isSuspended(e, v.User.ID)
	if e.bans(v.Identity, v.Network) {
		standing.BannedBy = e.people[v.User.ID].Rank
		standing.Restrictions |= policy.RoomBan
	}
	if _, muted := r.cfg.Records.Get(kindServerMute, recordOwner(e.Key), v.User.ID); muted {
		standing.Restrictions |= policy.ServerMute
	}
	if e.TextOnly {
		standing.Restrictions |= policy.TextOnly
	}
	return standing
}
