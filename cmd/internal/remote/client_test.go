package remote

import (
	"net/http"
	"net/url"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

type transport func(*http.Request) *http.Response

func (f transport) RoundTrip(r *http.Request) (*http.Response, error) { return f(r), nil }

func TestActionsAreStampedWithTheServersClock(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		serverTime := func() string { return strconv.FormatInt(time.Now().Add(-time.Hour).UnixMilli(), 10) }
		var sent []string
		c := Client{Server: &url.URL{Scheme: "http", Host: "hubbub.invalid"}, HTTP: &http.Client{
			Transport: transport(func(r *http.Request) *http.Response {
				sent = append(sent, r.URL.Query().Get("sent"))
				header := http.Header{"Hubbub-Time": {serverTime()}}
				return &http.Response{StatusCode: http.StatusNoContent, Header: header, Body: http.NoBody}
			}),
		}}
		require.NoError(t, c.Send(t.Context(), Press))
		time.Sleep(time.Minute)
		require.NoError(t, c.Send(t.Context(), Press))
		require.NoError(t, c.Send(t.Context(), Mute))
		require.Equal(t, []string{"", serverTime(), serverTime()}, sent)
	})
}
