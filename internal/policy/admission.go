package policy

// Door is what decides whether a user may enter a room and read its content. A lock and the limit concern only joins,
// and are the live room's.
type Door struct {
	Covered bool // their token is valid for the room
	Banned  bool
	// Invited means that they have a role in the room, an invitation to it, or moderate it.
	Invited bool
	Guest   bool
	// Level is the room's `enter`: Everyone, MembersOnly, or Nobody without an invitation.
	Level Level
}

// Admission is Admitted, or the reason for a denial.
type Admission uint8

// Admissions. The zero value denies.
const (
	NotCovered Admission = iota
	Admitted
	Banned
	NeedsAccount
	NeedsInvitation
)

// Admit returns whether a user may enter a room.
func Admit(d Door) Admission {
	switch {
	case !d.Covered:
		return NotCovered
	case d.Banned:
		return Banned
	case d.Invited, d.Level == Everyone, d.Level == MembersOnly && !d.Guest:
		return Admitted
	case d.Level == MembersOnly:
		return NeedsAccount
	}
	return NeedsInvitation
}

// Clearance returns the narrowest Level that would admit the user, if nothing else keeps them out.
func (d Door) Clearance() Level {
	switch {
	case d.Invited:
		return Nobody
	case d.Guest:
		return Everyone
	}
	return MembersOnly
}
