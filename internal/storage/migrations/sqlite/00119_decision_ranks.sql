-- +goose Up

-- The rank of whoever banned the user or lowered their role: 2 host, 3 server moderator, 4 owner. A lower rank cannot
-- undo that. It is 0 for other decisions.
ALTER TABLE room_people ADD COLUMN by_rank INTEGER NOT NULL DEFAULT 0;
-- 1 if the role was given to a participant, and is no invitation to the room.
ALTER TABLE room_people ADD COLUMN visit_only INTEGER NOT NULL DEFAULT 0;
-- 1 if made_by is the role's issuer. A role from an earlier release has none, and so is never suspended.
ALTER TABLE room_people ADD COLUMN has_issuer INTEGER NOT NULL DEFAULT 0;

UPDATE room_people SET by_rank = 3 WHERE role = 'banned' AND made_by IN (
  SELECT person FROM accounts WHERE role = 'moderator' UNION SELECT key FROM people WHERE id LIKE 'key:%');
UPDATE room_people SET by_rank = 4 WHERE role = 'banned' AND made_by IN (SELECT person FROM accounts WHERE role = 'owner');
