package audit

import (
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/admin/audit/auditdb"
)

// CheckQuery returns a protocol error for filters that no entry can match.
func CheckQuery(q auditdb.Query) error {
	for name, value := range map[string]string{"action": q.Action, "user": q.User, "room": q.Room} {
		if err := identity.CheckIdentifier(name, value); err != nil && value != "" {
			return err
		}
	}
	if q.Since < 0 || q.Until < 0 {
		return wire.Invalid("since and until must not be before 1970")
	}
	if q.Until > 0 && q.Until <= q.Since {
		return wire.Invalid("until must be later than since")
	}
	return nil
}
