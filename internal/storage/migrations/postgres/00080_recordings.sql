-- +goose Up

-- Recordings that are running, or whose file is not posted yet.
CREATE TABLE recordings (
  id           TEXT NOT NULL PRIMARY KEY, -- also the ID of its file
  conversation BIGINT NOT NULL,  -- of the room
  room         TEXT NOT NULL,    -- its name
  owner        TEXT NOT NULL,    -- ID of the user who started it
  name         TEXT NOT NULL,    -- that user's name
  guest        SMALLINT NOT NULL,
  holder       TEXT NOT NULL,    -- the storage quota that it counts against
  space        BIGINT NOT NULL DEFAULT 0, -- bytes charged to that quota
  bytes        BIGINT NOT NULL DEFAULT 0, -- of its pieces
  began_at     BIGINT NOT NULL,
  heard_at     BIGINT NOT NULL,  -- the last heartbeat of a recording node
  ended_at     BIGINT NOT NULL DEFAULT 0,
  cause        TEXT NOT NULL DEFAULT '', -- why it ended
  claimed_at   BIGINT NOT NULL DEFAULT 0 -- when a node started to assemble its file
);
CREATE INDEX recordings_room ON recordings (conversation);

-- Chunks of recorded audio, from each node that recorded the room.
CREATE TABLE recording_pieces (
  recording TEXT NOT NULL REFERENCES recordings (id) ON DELETE CASCADE,
  at        BIGINT NOT NULL,  -- milliseconds since the start of the recording
  writer    TEXT NOT NULL,    -- one period in which a node had participants in the room
  number    INTEGER NOT NULL, -- sequence number within the writer
  last      SMALLINT NOT NULL, -- 1: the writer's final chunk
  content   BYTEA NOT NULL,
  PRIMARY KEY (recording, at, writer, number)
);

-- The conversation whose quota a recording's file counts against.
ALTER TABLE files ADD COLUMN recorded BIGINT NOT NULL DEFAULT 0;
CREATE INDEX files_recorded ON files (recorded) WHERE recorded > 0;
