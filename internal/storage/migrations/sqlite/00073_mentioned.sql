-- +goose Up

-- Find the users to notify of a new message (those it mentions, and those subscribed to all messages) without scanning
-- a room's thousands of members.
CREATE INDEX mentions_post ON mentions (conversation, seq);
CREATE INDEX members_all ON members (conversation, person) WHERE notify = 'all';
