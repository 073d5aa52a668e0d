package client_test

import (
	"context"
	"io"
	"log"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
)

func play(ctx context.Context, file io.Reader) error {
	engine, err := client.NewEngine(client.EngineConfig{})
	if err != nil {
		return err
	}
	media, err := engine.NewMedia(client.MediaConfig{Music: true})
	if err != nil {
		return err
	}
	defer media.Close() //nolint:errcheck // an example
	c, err := client.Dial(ctx, "ws://127.0.0.1:8080/v1/signal", client.Options{})
	if err != nil {
		return err
	}
	defer c.Leave() //nolint:errcheck // an example
	if _, err := c.Connect(ctx, client.ConnectParams{Name: "Ada"}); err != nil {
		return err
	}
	if _, err := media.Join(ctx, c, client.JoinParams{Room: "tea"}); err != nil {
		return err
	}
	return media.Play(ctx, file)
}

// A guest plays the Ogg Opus file on standard input in a room.
func Example() {
	if err := play(context.Background(), os.Stdin); err != nil {
		log.Fatal(err)
	}
}

func TestPackageCommentShowsCodeThatCompiles(t *testing.T) {
	source, err := os.ReadFile("client.go")
	require.NoError(t, err)
	example, err := os.ReadFile("example_test.go")
	require.NoError(t, err)
	var shown strings.Builder
	for line := range strings.Lines(string(source)) {
		if strings.HasPrefix(line, "//\t") {
			shown.WriteString(strings.TrimPrefix(line, "//"))
		}
	}
	require.NotEmpty(t, shown.String())
	require.Contains(t, strings.ReplaceAll(string(example), " //nolint:errcheck // an example", ""),
		"error {\n"+shown.String()+"}")
}
