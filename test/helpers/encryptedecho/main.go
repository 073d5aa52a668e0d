// Command encryptedecho joins an end-to-end encrypted room with the Go client, and repeats the audio and messages that
// it decrypts. The browser tests use it to check the two implementations against each other.
//
//	encryptedecho URL ROOM KEY
package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"hubbub/signaling/client"
)

func main() {
	if err := run(context.Background(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	if len(args) != 3 {
		return errors.New("usage: encryptedecho URL ROOM KEY")
	}
	url, room, key := args[0], args[1], args[2]
	encryption, err := client.NewEncryption(room, key)
	if err != nil {
		return err
	}
	engine, err := client.NewEngine(client.EngineConfig{})
	if err != nil {
		return err
	}
	var media *client.Media
	media, err = engine.NewMedia(client.MediaConfig{Slots: 1, OnPacket: func(p client.Packet) {
		_ = media.Send(client.Frame{Payload: p.Payload, Level: p.Level, Voice: p.Voice}) // the test notices silence
	}})
	if err != nil {
		return err
	}
	messages := make(chan client.Message, 16)
	c, err := client.Dial(ctx, url, client.Options{OnNotification: func(n client.Notification) {
		var m client.Message
		if n.Method == "chat" && n.Decode(&m) == nil {
			messages <- m
		}
	}})
	if err != nil {
		return err
	}
	hello, err := c.Connect(ctx, client.ConnectParams{Name: "Echo"})
	if err != nil {
		return err
	}
	if _, err := media.Join(ctx, c, client.JoinParams{Room: room, Encryption: encryption}); err != nil {
		return err
	}
	for {
		select {
		case <-c.Done():
			return c.Err()
		case m := <-messages:
			if text, whisper, ok := encryption.Open(m); ok && m.User.ID != hello.User.ID {
				if _, err := c.Chat(
					ctx, map[bool]string{false: "message: ", true: "whisper: "}[whisper]+text, "",
				); err != nil {
					return err
				}
			}
		}
	}
}
