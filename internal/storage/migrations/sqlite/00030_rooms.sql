-- +goose Up

-- Persistent rooms.
CREATE TABLE rooms (
  key          INTEGER PRIMARY KEY AUTOINCREMENT,
  name         TEXT NOT NULL UNIQUE,
  topic        TEXT NOT NULL,
  enter        TEXT NOT NULL,    -- link, members or invited
  speak        TEXT NOT NULL,    -- all, members or hosts
  keep         INTEGER NOT NULL, -- message retention in days; -1: unlimited; 0: not stored
  places       INTEGER NOT NULL, -- participant limit; 0: the server's limit
  conversation INTEGER NOT NULL, -- holds its messages; 0: none yet
  locked       INTEGER NOT NULL,
  locked_at    INTEGER NOT NULL, -- when locked last changed; 0: never
  maker        INTEGER REFERENCES people ON DELETE SET NULL,
  network      TEXT NOT NULL,    -- the creator's network, whose room quota it counts against
  created_at   INTEGER NOT NULL,
  removed_at   INTEGER NOT NULL, -- 0: not deleted. The row remains as a tombstone until all nodes have seen it
  changed      INTEGER NOT NULL  -- room_changes.last at the row's last change
);
CREATE INDEX rooms_changed ON rooms (changed);

-- Role assignments and bans in a room.
CREATE TABLE room_people (
  room    INTEGER NOT NULL REFERENCES rooms ON DELETE CASCADE,
  person  INTEGER NOT NULL REFERENCES people ON DELETE CASCADE,
  role    TEXT NOT NULL,    -- host, speaker, listener or banned; '' if revoked
  network TEXT NOT NULL,    -- for guests, the network that it also applies to; '' for none
  made_by INTEGER REFERENCES people ON DELETE SET NULL,
  at      INTEGER NOT NULL,
  changed INTEGER NOT NULL, -- as in rooms
  PRIMARY KEY (room, person)
) WITHOUT ROWID;
CREATE INDEX room_people_person ON room_people (person);
CREATE INDEX room_people_changed ON room_people (changed);

-- The moderation log of each room.
CREATE TABLE room_log (
  key     INTEGER PRIMARY KEY AUTOINCREMENT,
  room    INTEGER NOT NULL REFERENCES rooms ON DELETE CASCADE,
  at      INTEGER NOT NULL,
  made_by INTEGER REFERENCES people ON DELETE SET NULL,
  action  TEXT NOT NULL,
  target  INTEGER REFERENCES people ON DELETE SET NULL,
  detail  TEXT NOT NULL
);
CREATE INDEX room_log_room ON room_log (room, key);

-- A single counter. Writers of rooms and room_people increment it first, so that changes commit in the order of their
-- numbers.
CREATE TABLE room_changes (last INTEGER NOT NULL);
INSERT INTO room_changes (last) VALUES (0);
