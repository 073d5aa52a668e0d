package e2ee

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// meet returns a room whose members have declared these names. An empty name is a client that declares none.
func meet(names ...string) *simulation {
	s := newSimulation()
	for i, name := range names {
		g := s.join()
		p := &s.room.Participants[i]
		p.Name = "Older"
		if name != "" {
			g.SetName(name)
			p.Name, p.Declaration = name, g.Declare(p.User, "")
		}
	}
	s.run(declarationWait, nil)
	return s
}

// show gives one member another roster than the room's.
func (s *simulation) show(g *Group, alter func(roster []Participant)) Status {
	room := s.room
	room.Participants = slices.Clone(room.Participants)
	alter(room.Participants)
	g.Update(s.now, room)
	return g.Status()
}

func (s *simulation) arrival(on *Replay, participant int) Arrival {
	return Arrival{Connection: on, Time: s.now, CSRC: []uint32{s.room.Participants[participant].CSRC}}
}

func TestSwappedNamesFailAndChangeTheCode(t *testing.T) {
	s := meet("Ada", "Ben", "Cem")
	code := s.groups[0].Status().Code
	require.Len(t, code, 30)
	require.Equal(t, code, s.groups[2].Status().Code)

	status := s.show(s.groups[2], func(r []Participant) { r[0].Name, r[1].Name = r[1].Name, r[0].Name })
	require.Equal(
		t,
		[]Member{{"1", "Ada", NameFailed, 0}, {"2", "Ben", NameFailed, 0}, {"3", "Cem", NameVerified, CanChangeKey}},
		status.Members,
	)
	require.NotEqual(t, code, status.Code)
}

func TestADeclarationCannotBeRemovedMovedOrRolledBack(t *testing.T) {
	s := meet("Ada", "Ben", "Cem")
	before, ada := s.room.Participants[0], &s.room.Participants[0]
	ada.Name, ada.Declaration = "Ada L", s.groups[0].Declare(ada.User, " Ada \u00a0L ")
	s.run(0, nil)
	require.Equal(t, Member{"1", "Ada L", NameVerified, CanChangeKey}, s.groups[2].Status().Members[0])
	require.Equal(t, "Ada L", s.groups[0].Name())
	for name, alter := range map[string]func([]Participant){
		"removed":     func(r []Participant) { r[0].Name, r[0].Declaration = "Ben", "" },
		"moved":       func(r []Participant) { r[0].Name, r[0].Declaration = "Ben", r[1].Declaration },
		"rolled back": func(r []Participant) { r[0] = before },
		"user twice":  func(r []Participant) { r[1].User = r[0].User },
	} {
		require.Equal(t, Member{"1", "Ada L", NameFailed, 0}, s.show(s.groups[2], alter).Members[0], name)
	}
}

func TestAMemberNoticesThatTheServerRenamedIt(t *testing.T) {
	s := meet("Ada", "Ben")
	ada := s.groups[0]
	status := s.show(ada, func(r []Participant) { r[0].Name = "Ben" })
	require.Equal(t, "Ben", status.RenamedTo)
	require.Equal(t, "Ada", ada.Name())
	require.False(t, ada.NeedsDeclaration())
}

func TestMembersWithoutADeclarationAreReportedAndHeard(t *testing.T) {
	s := meet("Ada", "")
	ada, older := s.groups[0], s.groups[1]
	require.Equal(t, Member{"2", "Older", NameOlder, 0}, ada.Status().Members[1])
	require.True(t, hears(ada, older) && hears(older, ada))
	m, ok := ada.ReadChat(Envelope{"m1", "2", "Older", older.SealChat("2", "hi")})
	require.True(t, ok)
	require.Equal(t, Message{Text{Text: "hi"}, "Older", NameOlder}, m)
}

func TestMessagesKeepTheirNameAndAreReadOnce(t *testing.T) {
	s := meet("Ada", "Ben")
	ada, ben := s.leave(0), s.groups[0]
	s.run(0, nil)
	chat := Envelope{"m1", "1", "Ada", ada.SealChat("1", "yes")}
	for range 2 {
		m, _ := ben.ReadChat(chat)
		require.Equal(t, Message{Text{Text: "yes"}, "Ada", NameVerified}, m)
	}
	chat.ID = "m2"
	_, ok := ben.ReadChat(chat)
	require.False(t, ok)
	m, _ := ben.ReadChat(Envelope{"m3", "1", "Cem", ada.SealChat("1", "yes")})
	require.Equal(t, Message{Text{Text: "yes"}, UnknownName, NameFailed}, m)

	caption := Envelope{User: "1", Name: "Cem", Sealed: ada.SealCaption("1", "yes")}
	m, _ = ben.ReadCaption(caption)
	require.Equal(t, NameFailed, m.Check)
	_, ok = ben.ReadCaption(caption)
	require.False(t, ok)
}

// The server swaps senders, and drops, delays and repeats packets on any connection, also the listener's own.
func TestAudioIsPlayedAsItsSenderAndNeverReplayed(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := meet("Ada", "Ben", "Cem")
		type packet struct {
			sender int
			sealed []byte
			played []Arrival
		}
		var packets []*packet
		connections := []*Replay{{}, {}, {}}
		for range 60 {
			s.now = s.now.Add(time.Duration(rapid.IntRange(0, 900).Draw(t, "ms")) * time.Millisecond)
			if len(packets) == 0 || rapid.IntRange(0, 3).Draw(t, "speaks") == 0 {
				sender := rapid.IntRange(0, 2).Draw(t, "sender")
				packets = append(packets, &packet{sender: sender, sealed: must(s.groups[sender].EncryptAudio(voice))})
			}
			p, as := rapid.SampledFrom(packets).Draw(t, "packet"), rapid.IntRange(0, 2).Draw(t, "as")
			at := s.arrival(connections[rapid.IntRange(0, 2).Draw(t, "connection")], as)
			isCopy := len(p.played) == 1 && p.played[0].Connection != at.Connection &&
				s.now.Sub(p.played[0].Time) < handoverOverlap
			_, err := s.groups[0].OpenAudio(at, p.sealed)
			require.Equal(t, as == p.sender && as != 0 && (len(p.played) == 0 || isCopy), err == nil)
			if err == nil {
				p.played = append(p.played, at)
			}
		}
	})
}

func TestAnOldCommitDoesNotReopenItsAudio(t *testing.T) {
	s := meet("Ada", "Ben")
	ada, old := s.groups[0], s.room
	sealed := must(s.groups[1].EncryptAudio(voice))
	must(ada.OpenAudio(s.arrival(new(Replay), 1), sealed))
	r := ada.Rotation()
	s.room.Epoch, s.room.Commit = r.Epoch, r.Commit
	s.run(2*grace, nil)
	s.room = old
	s.run(time.Second, nil)
	require.True(t, hears(ada, s.groups[1]))
	_, err := ada.OpenAudio(s.arrival(new(Replay), 1), sealed)
	require.ErrorIs(t, err, ErrUndecryptable)
}

func TestUnresponsiveMembersDoNotSilenceTheRoom(t *testing.T) {
	names := make([]string, 18)
	for i := range names {
		names[i] = strconv.Itoa(i)
	}
	s := meet(names...)
	gone := s.leave(17)
	s.groups = s.groups[16:]
	last := s.groups[0]
	s.run(2*grace, func() { require.True(t, last.CanSend()) })
	require.False(t, hears(gone, last))
	require.Less(t, waitForTurn(maxMembers)+switchDelay+time.Second, grace)
}

func TestNameVectors(t *testing.T) {
	v, ada, ben := vectorGroups(t)
	room := Room{Epoch: v.CommitsByAda[0].Epoch, Commit: v.CommitsByAda[0].Commit}
	for i, g := range []*Group{ada, ben} {
		d := v.Declarations[i]
		g.sequence, g.capabilities = d.Sequence-1, d.Capabilities
		require.Equal(t, d.Declaration, g.Declare(d.User, d.Name))
		room.Participants = append(room.Participants,
			Participant{User: d.User, KeyPackage: v.Members[i].KeyPackage, Name: d.Name, Declaration: d.Declaration})
	}
	later := time.Unix(1, 0).Add(declarationWait)
	ben.Update(later, room)
	require.Equal(t, v.Codes.BothDeclared, ben.Status().Code)
	require.Equal(t, CanChangeKey, ben.Status().Members[0].Capabilities)
	room.Participants[1].Declaration = ""
	ada.Update(later, room)
	require.Equal(t, v.Codes.BenUndeclared, ada.Status().Code)

	name := v.Declarations[0].Name
	chat, _ := ben.ReadChat(Envelope{"m1", "ada", name, v.NamedChatByAda.Sealed})
	require.Equal(t, Message{Text{Text: v.NamedChatByAda.Text}, name, NameVerified}, chat)
	caption, _ := ben.ReadCaption(Envelope{"", "ada", name, v.NamedCaptionByAda.Sealed})
	require.Equal(t, Message{Text{Text: v.NamedCaptionByAda.Text}, name, NameVerified}, caption)
	older, _ := ben.ReadChat(Envelope{"m2", "ada", name, v.ChatByAda.Sealed})
	require.Equal(t, Message{Text{Text: v.ChatByAda.Text}, name, NameOlder}, older)
}
