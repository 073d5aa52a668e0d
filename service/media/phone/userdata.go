package phone

import (
	"context"
	"net/netip"

	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/records"
	"hubbub/api/userdata"
)

// exportedPIN names a room whose PIN a user has created.
type exportedPIN struct {
	Room string `json:"room"`
}

// userData exports and erases the PINs that a user has created. It also works while phone calls are off.
func userData(store *records.Store, table *grants.Table) userdata.Provider {
	issuedBy := func(user string) (all []records.Record) {
		for _, r := range store.Of(kindDialIn, pinOwner) {
			if user != "" && decodePIN(r).Issuer.User == user {
				all = append(all, r)
			}
		}
		return all
	}
	return userdata.Provider{
		Name: "dialIn",
		Export: func(_ context.Context, who identity.Identity, write func(any) error) error {
			for _, r := range issuedBy(who.User.ID) {
				if err := write(exportedPIN{decodePIN(r).Room}); err != nil {
					return err
				}
			}
			return nil
		},
		Erase: func(ctx context.Context, user string) error {
			var kept, ending []records.Record
			for _, r := range issuedBy(user) {
				p := decodePIN(r)
				if adopter, adopted := table.Adopter(p.ticket().grant()); adopted {
					p.Issuer = adopter
					kept = append(kept, p.record())
				} else {
					ending = append(ending, r)
				}
			}
			return store.Write(ctx, netip.Prefix{}, append(kept, records.Deleted(ending...)...)...)
		},
	}
}
