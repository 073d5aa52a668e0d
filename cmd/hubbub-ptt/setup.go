package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"hubbub/cmd/hubbub-ptt/internal/keys"
	"hubbub/cmd/hubbub-ptt/internal/pairing"
	"hubbub/cmd/hubbub-ptt/internal/sender"
	"hubbub/cmd/internal/remote"
)

// setUp asks for what is missing, or for everything again, and saves each step.
func (p *program) setUp(ctx context.Context, again bool) error {
	if again || p.settings.Link == nil {
		if err := p.askForLink(ctx); err != nil {
			return err
		}
	}
	if p.device == nil || !again && len(p.settings.Keys[remote.Press]) > 0 {
		return nil
	}
	chosen := make(keys.Bindings)
	for _, action := range actions() {
		if err := p.askForKey(ctx, action, chosen); err != nil {
			return err
		}
	}
	p.settings.Keys = chosen
	return p.store.Save(p.settings)
}

func (p *program) askForLink(ctx context.Context) error {
	p.say("In Hubbub, open Settings > Voice and video > Push to talk from other apps, and create a pairing link.")
	prompt := "Paste the link and press Enter:"
	if p.settings.Link != nil {
		prompt = "Paste a new link, or press Enter to keep the present one:"
	}
	for {
		line, err := p.ask(ctx, prompt)
		if err != nil {
			return errors.New("not paired: start it in a terminal, and paste a pairing link")
		}
		if line == "" && p.settings.Link != nil {
			return nil
		}
		link, err := pairing.Parse(line)
		if err == nil {
			err = sender.New(link.Server, link.Token, p.say).Verify(ctx)
		}
		if err == nil {
			p.settings.Link = &link
			return p.store.Save(p.settings)
		}
		p.sayError(err)
	}
}

// askForKey adds an action's binding to those chosen so far, unless the user skips it.
func (p *program) askForKey(ctx context.Context, action remote.Action, chosen keys.Bindings) error {
	prompt := "Press the key, combination or mouse button for " + strings.ToLower(label(action))
	if action == remote.Mute {
		p.say("With push to talk, mute blocks the talk key until you press it again.")
	}
	if action != remote.Press {
		prompt += ", or Esc for none"
	}
	for {
		binding, err := keys.Capture(ctx, p.device, func(pressed keys.Binding) {
			if len(pressed) == 0 {
				p.say(prompt + ".")
			} else {
				p.show("  " + pressed.Name(p.device))
			}
		})
		if err != nil {
			return err
		}
		name, conflict := binding.Name(p.device), ""
		for other, taken := range chosen {
			if taken.Within(binding) || binding.Within(taken) {
				conflict = label(other)
			}
		}
		switch {
		case name == keys.Escape && action == remote.Press:
		case name == keys.Escape:
			return nil
		case conflict != "":
			p.say(fmt.Sprintf("%s overlaps with the key for %s.", name, strings.ToLower(conflict)))
		default:
			chosen[action] = binding
			p.say("  " + name)
			return nil
		}
	}
}

func actions() []remote.Action {
	return []remote.Action{remote.Press, remote.Mute, remote.Deafen, remote.Whisper}
}

func label(action remote.Action) string {
	return map[remote.Action]string{
		remote.Press: "Push to talk", remote.Mute: "Mute", remote.Deafen: "Deafen", remote.Whisper: "Voice whisper",
	}[action]
}

// summary lists the keys, and says how to change them.
func summary(names map[remote.Action]string, wayland bool) string {
	var text strings.Builder
	for _, action := range actions() {
		fmt.Fprintf(&text, "%s: %s. ", label(action), cmp.Or(names[action], "no key"))
	}
	text.WriteString("\nLeave this window open. To change the link")
	if wayland {
		return text.String() + `, type "setup" and press Enter. The keys are in your desktop's shortcut settings.`
	}
	return text.String() + ` or the keys, type "setup" and press Enter.`
}
