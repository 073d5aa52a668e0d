-- +goose Up

-- Recordings that are running, or whose file is not posted yet.
CREATE TABLE recordings (
  id           TEXT NOT NULL PRIMARY KEY, -- also the ID of its file
  conversation INTEGER NOT NULL, -- of the room
  room         TEXT NOT NULL,    -- its name
  owner        TEXT NOT NULL,    -- ID of the user who started it
  name         TEXT NOT NULL,    -- that user's name
  guest        INTEGER NOT NULL,
  holder       TEXT NOT NULL,    -- the storage quota that it counts against
  space        INTEGER NOT NULL DEFAULT 0, -- bytes charged to that quota
  bytes        INTEGER NOT NULL DEFAULT 0, -- of its pieces
  began_at     INTEGER NOT NULL,
  heard_at     INTEGER NOT NULL, -- the last heartbeat of a recording node
  ended_at     INTEGER NOT NULL DEFAULT 0,
  cause        TEXT NOT NULL DEFAULT '', -- why it ended
  claimed_at   INTEGER NOT NULL DEFAULT 0 -- when a node started to assemble its file
) WITHOUT ROWID;
CREATE INDEX recordings_room ON recordings (conversation);

-- Chunks of recorded audio, from each node that recorded the room.
CREATE TABLE recording_pieces (
  recording TEXT NOT NULL REFERENCES recordings (id) ON DELETE CASCADE,
  at        INTEGER NOT NULL, -- milliseconds since the start of the recording
  writer    TEXT NOT NULL,    -- one period in which a node had participants in the room
  number    INTEGER NOT NULL, -- sequence number within the writer
  last      INTEGER NOT NULL, -- 1: the writer's final chunk
  content   BLOB NOT NULL,
  PRIMARY KEY (recording, at, writer, number)
);

-- The conversation whose quota a recording's file counts against.
ALTER TABLE files ADD COLUMN recorded INTEGER NOT NULL DEFAULT 0;
CREATE INDEX files_recorded ON files (recorded) WHERE recorded > 0;
