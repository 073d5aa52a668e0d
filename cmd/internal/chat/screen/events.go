package screen

import (
	"context"
	"fmt"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"hubbub/cmd/internal/chat/plain"
	"hubbub/cmd/internal/chat/session"
	"hubbub/internal/spoiler"
	"hubbub/signaling/client"
)

// handleEvents applies session events to the model.
func (m *Model) handleEvents(events []session.Event) action {
	var cmds []tea.Cmd
	alert := false
	for _, e := range events {
		switch e := e.(type) {
		case session.Message:
			alert = m.handleMessage(e) || alert
		case session.Renumbered:
			if m.timelines[e.Channel] != nil {
				m.timelines[e.Channel] = &timeline{}
				cmds = append(cmds, m.load(e.Channel))
			}
		case session.Typing:
			m.typing[e.User.ID] = typist{plain.Line(e.User.Name), e.Channel, time.Now().Add(5 * time.Second)}
		case session.Disconnected:
			if !m.disconnected {
				cmds = append(cmds, m.tick())
			}
			m.disconnected, m.retry = true, time.Now().Add(e.Again)
		case session.Reconnected:
			m.disconnected, m.notice = false, "Reconnected."
		case session.Note:
			m.notice = e.Text
		case session.Excluded:
			m.notice = e.Text
		}
	}
	m.refresh()
	if alert && !m.focused {
		cmds = append(cmds, tea.Raw("\a"))
	}
	return tea.Batch(append(cmds, m.markRead())...)
}

// handleMessage adds a message and reports whether it should alert the user.
func (m *Model) handleMessage(e session.Message) (alert bool) {
	self := m.Session.Hello().User.ID
	delete(m.typing, e.Post.From.ID)
	l := m.timelines[e.Channel]
	if l != nil {
		if !m.focused && e.Channel == m.channel && l.newAfter == 0 && l.last() > 0 {
			l.newAfter = l.last()
		}
		grown := l.put(e.Post)
		if grown && l.scrolled > 0 {
			l.scrolled += len(m.rowsOf(l, len(l.posts)-1)) // keep the scroll position
		}
	}
	if e.Post.From.ID == self || e.Post.Edited != 0 || len(e.Post.Reactions) > 0 {
		return false
	}
	p, known := m.Session.Channel(e.Channel)
	if !known || p.Muted {
		return false
	}
	if p.Kind == session.Direct {
		m.whisperer = e.Post.From
		if e.Channel != m.channel {
			m.notice = fmt.Sprintf("%s whispers: %s", e.Post.From.Name, plain.Line(spoiler.Hide(e.Post.Text)))
		}
		return true
	}
	return e.Post.MentionsUser(self)
}

// refresh reloads channels and known users from the session.
func (m *Model) refresh() {
	m.channels = m.Session.Channels()
	if m.channel != "" && !slices.ContainsFunc(m.channels, func(p session.Channel) bool { return p.ID == m.channel }) {
		m.channel = "" // the room was deleted, or the user left the group
	}
	known := make(map[string]bool)
	m.users = m.users[:0]
	add := func(u client.User) {
		if u.ID != "" && u.Name != "" && !known[u.ID] && u.ID != m.Session.Hello().User.ID {
			known[u.ID] = true
			m.users = append(m.users, u)
		}
	}
	if l := m.timelines[m.channel]; l != nil {
		for i := len(l.posts) - 1; i >= 0 && i >= len(l.posts)-200; i-- {
			add(l.posts[i].From)
		}
	}
	for _, p := range m.channels {
		for _, u := range p.Users {
			add(u)
		}
	}
}

// current returns the visible channel.
func (m *Model) current() session.Channel {
	for _, p := range m.channels {
		if p.ID == m.channel {
			return p
		}
	}
	return session.Channel{}
}

// show switches to a channel.
func (m *Model) show(p session.Channel) action {
	if m.channel != p.ID {
		m.drafts[m.channel] = m.input.Value()
		m.input.SetValue(m.drafts[p.ID])
		if old := m.timelines[m.channel]; old != nil {
			old.newAfter, old.scrolled = 0, 0
		}
	}
	m.channel, m.reply, m.editing, m.panel = p.ID, 0, 0, nil
	l := m.timelines[p.ID]
	if l == nil {
		l = &timeline{}
		m.timelines[p.ID] = l
	}
	l.selected = 0
	if p.Unread > 0 && p.Read > 0 {
		l.newAfter = p.Read
	}
	m.refresh()
	if !l.loaded {
		return m.load(p.ID)
	}
	return m.markRead()
}

// load requests the next page of older messages.
func (m *Model) load(channel string) action {
	l := m.timelines[channel]
	if l == nil || l.loading || l.complete {
		return nil
	}
	l.loading = true
	before := l.first()
	if !l.loaded {
		before = 0
	}
	return m.request(func(ctx context.Context) tea.Msg {
		posts, err := m.Session.History(ctx, channel, before)
		return historyMsg{l, posts, err}
	})
}

// markRead sends the read position to the server.
func (m *Model) markRead() action {
	l, p := m.timelines[m.channel], m.current()
	if l == nil || !l.loaded || !m.focused || l.scrolled > 0 || p.Unread == 0 {
		return nil
	}
	last := l.last()
	if last == 0 {
		return nil
	}
	for i := range m.channels {
		if m.channels[i].ID == m.channel {
			m.channels[i].Unread, m.channels[i].Mentions = 0, 0
		}
	}
	return m.request(func(ctx context.Context) tea.Msg {
		_ = m.Session.Read(ctx, p.ID, last) // the next call catches up
		return nil
	})
}

// handleResponse applies the result of a request.
func (m *Model) handleResponse(msg tea.Msg) action {
	switch msg := msg.(type) {
	case enteredMsg:
		if msg.err != nil {
			m.notice = session.Explain(msg.err)
			return nil
		}
		m.refresh()
		if !msg.channel.Persistent() {
			m.notice = "Messages here are not saved."
		}
		if msg.draft == "" {
			return m.show(msg.channel)
		}
		return tea.Batch(m.show(msg.channel), m.send(msg.channel.ID, session.Draft{Text: msg.draft}))
	case historyMsg:
		l := msg.into
		l.loading = false
		if msg.err != nil {
			m.notice = session.Explain(msg.err)
			return nil
		}
		l.complete = len(msg.posts) == 0 || msg.posts[0].Seq <= 1
		l.loaded = true
		for _, p := range msg.posts {
			l.put(p)
		}
		m.refresh()
		return m.markRead()
	case slashMsg:
		return m.slashChecked(msg)
	case sentMsg:
		return m.sent(msg)
	case changedMsg:
		if msg.err != nil {
			m.notice = session.Explain(msg.err)
		} else if l := m.timelines[msg.post.Conversation]; l != nil {
			l.put(msg.post)
		}
	case panelMsg:
		if msg.err != nil {
			m.notice = session.Explain(msg.err)
		} else {
			m.panel = &panel{rows: msg.rows()}
		}
	}
	return nil
}

// send queues a message. The outbox is sent in order, one at a time, across reconnects.
func (m *Model) send(channel string, d session.Draft) action {
	m.outbox = append(m.outbox, outgoing{channel, d})
	if l := m.timelines[channel]; l != nil {
		l.newAfter, l.scrolled = 0, 0
	}
	if len(m.outbox) > 1 {
		return nil
	}
	return m.sendNext()
}

func (m *Model) sendNext() action {
	if len(m.outbox) == 0 {
		return nil
	}
	next := m.outbox[0]
	return func() tea.Msg {
		post, err := m.Session.Send(m.ctx, next.channel, next.draft)
		return sentMsg{next, post, err}
	}
}

func (m *Model) sent(msg sentMsg) action {
	m.outbox = m.outbox[1:]
	if msg.err != nil {
		m.notice = "Not sent: " + session.Explain(msg.err)
		if m.channel == msg.channel && m.input.Value() == "" {
			m.input.SetValue(msg.draft.Text)
		}
	} else if l := m.timelines[msg.channel]; l != nil && msg.post.Seq > 0 {
		l.put(msg.post)
	}
	m.refresh()
	return m.sendNext()
}
