package records_test

import (
	"net/netip"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/records"
	"hubbub/internal/quota"
	"hubbub/test/helpers/testrecords"
)

func TestWriteEnforcesRules(t *testing.T) {
	t.Parallel()
	store := testrecords.New(t)
	write := func(all ...records.Record) error { return store.Write(t.Context(), netip.Prefix{}, all...) }
	member := func(n int) records.Record {
		return records.Record{Kind: "group_member", Owner: "group a", Subject: strconv.Itoa(n), Value: "moderator"}
	}
	group := records.Record{Kind: "group", Owner: "group a", Value: "Team"}
	require.ErrorContains(t, write(records.Record{Kind: "undeclared", Owner: "ada", Value: "x"}), "no entry")
	require.ErrorContains(t, write(member(0)), "group not found")

	full := []records.Record{group, {Kind: "room_group", Owner: "room 1", Subject: "a", Value: "host"}}
	for n := range records.MaxGroupMembers {
		full = append(full, member(n))
	}
	require.NoError(t, write(full...))
	require.ErrorContains(t, write(member(-1)), "limit reached")
	require.NoError(t, write(append(records.Deleted(member(0)), member(-1))...), "an exchange")

	require.NoError(t, write(records.Deleted(group)...))
	require.Empty(t, store.All("group_member"))
	require.Empty(t, store.All("room_group"))
	require.ErrorContains(t, store.Update(t.Context(), netip.Prefix{}, group, group), "group not found")
}

func TestSharedRecordLosesItsErasedWritersAddress(t *testing.T) {
	t.Parallel()
	store := testrecords.New(t)
	mute := records.Record{Kind: "server_mute", Owner: "room 1", Subject: "ben", Value: "{}"}
	by := quota.Key{Network: netip.MustParsePrefix("203.0.113.7/32"), User: "ada"}
	require.NoError(t, store.WriteShared(t.Context(), by, mute))
	require.NoError(t, store.EraseUser(t.Context(), "cleo"))
	require.Equal(t, by.Network.String(), store.All(mute.Kind)[0].Network)
	require.NoError(t, store.EraseUser(t.Context(), "ada"))
	require.Equal(t, []records.Record{mute}, store.All(mute.Kind))
}
