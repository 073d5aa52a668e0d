package onlineusers

import (
	"sync"
	"time"

	"hubbub/api/wire"
)

const (
	// With at least cacheThreshold users online, the list is cached for cacheTTL.
	cacheThreshold = 200
	cacheTTL       = time.Second
)

// onlineList caches the encoded list of online users. Every client polls it, so encoding it for each
// request would cost the square of the number of users.
type onlineList struct {
	mu      sync.Mutex // held while other nodes are queried
	begun   time.Time
	maxAge  time.Duration // of encoded
	encoded *encodedUsers
}

// read returns the cached list, and calls list when that is too old.
func (l *onlineList) read(list func() ([]onlineObject, error)) (*encodedUsers, error) {
	asked := time.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.encoded != nil && l.begun.After(asked.Add(-l.maxAge)) {
		return l.encoded, nil
	}
	l.begun, l.maxAge, l.encoded = time.Now(), 0, nil
	listed, err := list()
	if err != nil {
		return nil, err
	}
	if len(listed) >= cacheThreshold {
		l.maxAge = cacheTTL
	}
	l.encoded = encodeUsers(listed)
	return l.encoded, nil
}

// encodedUsers is a [usersResult] as JSON, from which room names can be cut for each caller. It is
// immutable.
type encodedUsers struct {
	json  []byte
	rooms []roomField // in the order of json
}

// roomField locates `,"room":"NAME"` in the JSON.
type roomField struct {
	name       string
	start, end int
}

func encodeUsers(listed []onlineObject) *encodedUsers {
	e := &encodedUsers{json: []byte(`{"users":[`)}
	for i, user := range listed {
		if i > 0 {
			e.json = append(e.json, ',')
		}
		e.json = append(e.json, `{"id":`...)
		e.json = append(e.json, wire.Encode(user.ID)...)
		e.json = append(e.json, `,"name":`...)
		e.json = append(e.json, wire.Encode(user.Name)...)
		if user.Room != "" {
			start := len(e.json)
			e.json = append(e.json, `,"room":`...)
			e.json = append(e.json, wire.Encode(user.Room)...)
			e.rooms = append(e.rooms, roomField{user.Room, start, len(e.json)})
		}
		if user.Status != "" {
			e.json = append(e.json, `,"status":`...)
			e.json = append(e.json, wire.Encode(user.Status)...)
		}
		e.json = append(e.json, '}')
	}
	e.json = append(e.json, "]}"...)
	return e
}

// showing returns the list with only the room names that visible accepts. It calls visible once for
// each room.
func (e *encodedUsers) showing(visible func(room string) bool) wire.Encoded {
	var parts wire.Encoded
	decided, from := make(map[string]bool), 0
	for _, field := range e.rooms {
		shown, known := decided[field.name]
		if !known {
			shown = visible(field.name)
			decided[field.name] = shown
		}
		if !shown {
			parts, from = append(parts, e.json[from:field.start]), field.end
		}
	}
	return append(parts, e.json[from:])
}
