package groups

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/records"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/test/helpers/testrecords"
)

func TestSyncProviderKeepsMembersThatModeratorsAdded(t *testing.T) {
	t.Parallel()
	ctx, key := t.Context(), keyOf("hosts")
	var audited []string
	s := &Service{Config{
		Records: testrecords.New(t), Audit: func(e auditdb.Event) { audited = append(audited, e.Target) },
	}}
	require.NoError(t, s.cfg.Records.Write(ctx, netip.Prefix{},
		records.Record{Kind: kindName, Owner: key, Value: "Hosts"},
		records.Record{Kind: kindClaim, Owner: key, Value: "staff"},
		records.Record{Kind: kindMember, Owner: key, Subject: "ada", Value: byModerator},
	))
	for _, step := range []struct {
		user         string
		values, want []string
	}{
		{"ben", []string{"other"}, []string{"ada"}},
		{"ben", []string{"other", "staff"}, []string{"ada", "ben"}},
		{"ada", nil, []string{"ada", "ben"}},
		{"ben", nil, []string{"ada"}},
	} {
		require.NoError(t, s.SyncProvider(ctx, step.user, step.values))
		require.Equal(t, step.want, s.Members("hosts"), "%+v", step)
	}
	require.Equal(t, []string{"ben", "ben"}, audited)
}
