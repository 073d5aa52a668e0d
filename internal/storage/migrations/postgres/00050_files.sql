-- +goose Up

-- Uploaded files. Their content is in the blob store: see internal/storage/blob.
CREATE TABLE files (
  id           TEXT NOT NULL PRIMARY KEY, -- unguessable
  owner        TEXT NOT NULL,    -- the uploader's user ID
  holder       TEXT NOT NULL,    -- the quota that it counts against: see file_space
  space        BIGINT NOT NULL, -- bytes charged to that quota
  length       BIGINT NOT NULL, -- the declared size, in bytes
  received     BIGINT NOT NULL DEFAULT 0, -- bytes received so far
  blobs        INTEGER NOT NULL DEFAULT 0, -- number of blobs created for it, numbered from 1
  parts        TEXT NOT NULL DEFAULT '',   -- the blobs with the received chunks, in order
  content      INTEGER NOT NULL DEFAULT 0, -- the blob with the complete file; 0: incomplete
  preview      INTEGER NOT NULL DEFAULT 0, -- the blob with the thumbnail; 0: none
  tidy         INTEGER NOT NULL DEFAULT 0, -- 1: all other blobs have been deleted
  metadata     TEXT NOT NULL,    -- the upload metadata, as the client sent it
  details      TEXT NOT NULL,    -- JSON, as sent to clients
  conversation BIGINT NOT NULL DEFAULT 0, -- of the message that it is attached to; 0: none
  seq          INTEGER NOT NULL DEFAULT 0,
  expires_at   BIGINT           -- NULL: it is deleted with its message
);
CREATE INDEX files_post ON files (conversation, seq) WHERE conversation > 0;
CREATE INDEX files_expiry ON files (expires_at) WHERE expires_at IS NOT NULL;
CREATE INDEX files_owner ON files (owner);
CREATE INDEX files_loose ON files (holder) WHERE conversation = 0;
CREATE INDEX files_untidy ON files (id) WHERE tidy = 0 AND content > 0;

-- File storage in use, in total ('') and per quota holder: a user, or a network of guests.
CREATE TABLE file_space (
  holder TEXT NOT NULL PRIMARY KEY,
  bytes  BIGINT NOT NULL
);
