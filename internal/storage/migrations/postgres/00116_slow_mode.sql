-- +goose Up
ALTER TABLE rooms ADD COLUMN slow_mode BIGINT NOT NULL DEFAULT 0; -- seconds; 0: off

-- When each sender last posted in a room with slow mode.
CREATE TABLE cooldowns (
  key BIGINT PRIMARY KEY, -- a hash of the conversation, and of a user ID or a guest's network
  at  BIGINT NOT NULL
);
