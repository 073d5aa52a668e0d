package roomcatalog

import (
	"slices"
	"strings"

	"hubbub/api/records"
	"hubbub/internal/policy"
)

// kindGroupIssuer is owned by a persistent room. Its subject is a user, so that it is erased with them, and its value
// the IDs of the groups to which they have given the host role, separated by spaces.
const kindGroupIssuer records.Kind = "room_group_issuer"

// groupIssuer returns who gave a group the host role. It is "" for another role, or one from an earlier release.
func (r *Catalog) groupIssuer(grant records.Record) string {
	if grant.Value != roleHost {
		return ""
	}
	for _, issued := range r.cfg.Records.Of(kindGroupIssuer, grant.Owner) {
		if slices.Contains(strings.Fields(issued.Value), grant.Subject) {
			return issued.Subject
		}
	}
	return ""
}

// groupIssuerChanges returns the records to write with a group's new role. As with a user's role, only a server
// moderator replaces the issuer by assigning it again.
func (r *Editor) groupIssuerChanges(grant records.Record, by string, rank policy.Rank) (changes []records.Record) {
	hosts := func(group string) bool {
		stored, _ := r.cfg.Records.Get(grant.Kind, grant.Owner, group)
		return stored.Value == roleHost
	}
	if grant.Value == roleHost && hosts(grant.Subject) && rank < policy.Moderator {
		return nil
	}
	all := r.cfg.Records.Of(kindGroupIssuer, grant.Owner)
	if !slices.ContainsFunc(all, func(issued records.Record) bool { return issued.Subject == by }) {
		all = append(all, records.Record{Kind: kindGroupIssuer, Owner: grant.Owner, Subject: by})
	}
	for _, issued := range all {
		ids := slices.DeleteFunc(strings.Fields(issued.Value),
			func(id string) bool { return id == grant.Subject || !hosts(id) })
		if issued.Subject == by && grant.Value == roleHost {
			ids = append(ids, grant.Subject)
		}
		if value := strings.Join(ids, " "); value != issued.Value {
			issued.Value = value
			changes = append(changes, issued)
		}
	}
	return changes
}
