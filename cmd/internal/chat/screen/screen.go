// Package screen is the full-screen terminal UI: a channel list on the left, messages on the right and an input line
// below.
package screen

import (
	"context"
	"io"
	"time"

	"charm.land/bubbles/v2/textarea"
	tea "charm.land/bubbletea/v2"
	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/x/ansi"

	"hubbub/cmd/internal/chat/plain"
	"hubbub/cmd/internal/chat/session"
	"hubbub/signaling/client"
)

const (
	requestTimeout = 20 * time.Second
	maxInputRows   = 6
	// maxEventBatch is how many events are handled per frame, so that a flood causes few redraws.
	maxEventBatch = 512
)

// Config configures the UI.
type Config struct {
	Session *session.Session
	Room    string // initial room, or "" for the most recently active channel
	// Visibly joins opened rooms as a participant, as guests must.
	Visibly bool
	In      io.Reader // nil: the terminal
	Out     io.Writer
}

// Run shows the UI until the user quits or the session ends.
func Run(ctx context.Context, cfg Config) error {
	m := newModel(ctx, cfg)
	options := []tea.ProgramOption{tea.WithContext(ctx)}
	if cfg.In != nil {
		options = append(options, tea.WithInput(cfg.In))
	}
	if cfg.Out != nil {
		options = append(options, tea.WithOutput(cfg.Out))
	}
	if _, err := tea.NewProgram(m, options...).Run(); err != nil && ctx.Err() == nil {
		return err
	}
	return m.ended
}

// action is an asynchronous command.
type action = tea.Cmd

// Model is the Bubble Tea model.
type Model struct {
	Config
	ctx   context.Context
	ended error

	width, height int
	cells         ansi.Method
	palette       palette
	focused       bool

	channel    string // ID of the visible channel
	channels   []session.Channel
	timelines  map[string]*timeline
	input      textarea.Model
	drafts     map[string]string // unsent input by channel
	history    []string          // input history, for ctrl+p
	recall     int               // position in history
	completion *completion

	reply   int // Seq of the message being replied to
	editing int // Seq of the message being edited
	outbox  []outgoing

	panel        *panel
	notice       string // shown until the next key
	disconnected bool   // disconnected
	retry        time.Time
	typing       map[string]typist // by user
	users        []client.User     // candidates for completion and mentions
	whisperer    client.User       // sender of the last private message
	typed        time.Time         // time of the last typing notification
}

type typist struct {
	name, channel string
	until         time.Time
}

// outgoing is a message waiting to be sent.
type outgoing struct {
	channel string
	draft   session.Draft
}

func newModel(ctx context.Context, cfg Config) *Model {
	m := &Model{
		Config:    cfg,
		ctx:       ctx,
		width:     80,
		height:    24,
		cells:     ansi.WcWidth,
		palette:   paletteFor(unknown),
		focused:   true,
		timelines: make(map[string]*timeline),
		drafts:    make(map[string]string),
		typing:    make(map[string]typist),
		input:     textarea.New(),
	}
	m.input.ShowLineNumbers = false
	m.input.Prompt = ""
	m.input.DynamicHeight, m.input.MinHeight, m.input.MaxHeight = true, 1, maxInputRows
	m.input.CharLimit = cfg.Session.Hello().Limits.Text
	m.input.SetVirtualCursor(false) // IMEs open their window at the real cursor
	m.input.KeyMap.InsertNewline.SetKeys("alt+enter", "shift+enter", "ctrl+j")
	m.input.KeyMap.LineNext.SetKeys("down")
	m.input.KeyMap.LinePrevious.SetKeys("up")
	m.styleInput()
	m.input.Focus()
	m.refresh()
	return m
}

func (m *Model) styleInput() {
	style := lipgloss.NewStyle()
	state := textarea.StyleState{
		Base:        style,
		Text:        style,
		CursorLine:  style,
		EndOfBuffer: style,
		Prompt:      style,
		Placeholder: m.palette.faint,
		Selection:   m.palette.selected,
	}
	m.input.SetStyles(
		textarea.Styles{
			Focused: state,
			Blurred: state,
			Cursor:  textarea.CursorStyle{Shape: tea.CursorBar, Blink: true},
		},
	)
}

// Init queries the terminal's background and opens the first channel.
func (m *Model) Init() tea.Cmd {
	first := m.listen()
	if m.Room != "" {
		return tea.Batch(tea.RequestBackgroundColor, first, m.enter(m.Room))
	}
	latest := session.Channel{}
	for _, p := range m.channels {
		if p.LastAt > latest.LastAt {
			latest = p
		}
	}
	if latest.ID != "" {
		return tea.Batch(tea.RequestBackgroundColor, first, m.show(latest))
	}
	m.notice = "Type :j ROOM to join a room, :h for help."
	return tea.Batch(tea.RequestBackgroundColor, first)
}

type (
	eventsMsg []session.Event
	endedMsg  struct{}
	// enteredMsg reports that a channel has been opened.
	enteredMsg struct {
		channel session.Channel
		draft   string // sent immediately
		err     error
	}
	historyMsg struct {
		into  *timeline // discarded if its channel was renumbered meanwhile
		posts []session.Post
		err   error
	}
	sentMsg struct {
		outgoing
		post session.Post
		err  error
	}
	changedMsg struct {
		post session.Post
		err  error
	}
	panelMsg struct {
		rows func() []string // called on the update goroutine because it reads the Model
		err  error
	}
	tickMsg time.Time
)

// listen waits for the next batch of session events.
func (m *Model) listen() tea.Cmd {
	events := m.Session.Events()
	return func() tea.Msg {
		first, open := <-events
		if !open {
			return endedMsg{}
		}
		all := eventsMsg{first}
		for len(all) < maxEventBatch {
			select {
			case e, open := <-events:
				if !open {
					return all // the next call finds it closed too
				}
				all = append(all, e)
			default:
				return all
			}
		}
		return all
	}
}

// request runs f asynchronously. f may use only the Model's immutable Config.
func (m *Model) request(f func(ctx context.Context) tea.Msg) action {
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(m.ctx, requestTimeout)
		defer cancel()
		return f(ctx)
	}
}

// Update implements tea.Model.
func (m *Model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	next := m.update(msg)
	return m, next
}

func (m *Model) update(msg tea.Msg) action {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.width, m.height = msg.Width, msg.Height
		m.input.SetWidth(m.mainWidth() - promptWidth - 1)
		m.invalidateRows()
	case tea.BackgroundColorMsg:
		m.palette = paletteFor(light)
		if msg.IsDark() {
			m.palette = paletteFor(dark)
		}
		m.styleInput()
		m.invalidateRows()
	case tea.ModeReportMsg:
		if msg.Mode == ansi.ModeUnicodeCore &&
			(msg.Value == ansi.ModeReset || msg.Value == ansi.ModeSet || msg.Value == ansi.ModePermanentlySet) {
			m.cells = ansi.GraphemeWidth // matches Bubble Tea's renderer
			m.invalidateRows()
		}
	case tea.FocusMsg:
		m.focused = true
		return m.markRead()
	case tea.BlurMsg:
		m.focused = false
	case tea.KeyPressMsg:
		return m.handleKey(msg)
	case tea.PasteMsg:
		msg.Content = plain.Text(msg.Content)
		return m.edit(msg)
	case eventsMsg:
		return tea.Batch(m.handleEvents(msg), m.listen())
	case endedMsg:
		m.ended = m.Session.Err()
		return tea.Quit
	case tickMsg:
		if m.disconnected {
			return m.tick()
		}
	case enteredMsg, historyMsg, slashMsg, sentMsg, changedMsg, panelMsg:
		return m.handleResponse(msg)
	default:
		return m.edit(msg)
	}
	return nil
}

// tick updates the reconnect countdown.
func (m *Model) tick() action {
	return tea.Tick(time.Second, func(t time.Time) tea.Msg { return tickMsg(t) })
}

// edit passes msg to the input line.
func (m *Model) edit(msg tea.Msg) action {
	var cmd tea.Cmd
	m.input, cmd = m.input.Update(msg)
	return cmd
}
