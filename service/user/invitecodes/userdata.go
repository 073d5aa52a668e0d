package invitecodes

import (
	"context"

	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/userdata"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/service/user/invitecodes/codedb"
)

// Module returns the export and erasure of a user's codes.
func (c *Codes) Module() module.Module {
	return module.Module{UserData: []userdata.Provider{{Name: "inviteCodes", Export: c.export, Erase: c.erase}}}
}

// exported describes a code without revealing it.
type exported struct {
	Invitation string `json:"invitation"`
	Room       string `json:"room"`
	Expires    int64  `json:"expires"`
}

func (c *Codes) export(ctx context.Context, who identity.Identity, write func(any) error) error {
	rows, err := codedb.CreatedBy(ctx, c.cfg.DB, who.User.ID)
	if err != nil {
		return err
	}
	for _, row := range rows {
		if err := write(exported{Invitation: row.Invitation, Room: row.Room, Expires: row.Expires}); err != nil {
			return err
		}
	}
	return nil
}

// erase deletes a user's codes, except those of adopted invitations, which outlast their creator.
func (c *Codes) erase(ctx context.Context, user string) error {
	return c.cfg.DB.Write(ctx, func(q storage.Querier) error {
		rows, err := codedb.CreatedBy(ctx, q, user)
		if err != nil {
			return err
		}
		for _, row := range rows {
			if !c.isAdopted(row) {
				continue
			}
			if err := codedb.Disown(ctx, q, row.ID); err != nil {
				return err
			}
		}
		return codedb.DeleteCreatedBy(ctx, q, user)
	})
}

func (c *Codes) isAdopted(row codedb.Row) bool {
	_, adopted := c.cfg.Grants.Adopter(grants.Grant{
		Kind: grants.Invitation, ID: row.Invitation, Room: row.Room, Issuer: policy.Issuer{User: row.Creator},
	})
	return adopted
}
