-- +goose Up

-- These settings default to their open values. A database that has been used without them had the stricter ones.
INSERT INTO settings (name, value)
SELECT column1, column2 FROM (VALUES ('room creation', 'moderators'), ('transcription', 'members')) AS stricter
WHERE EXISTS (SELECT 1 FROM settings) OR EXISTS (SELECT 1 FROM people) OR EXISTS (SELECT 1 FROM rooms)
ON CONFLICT (name) DO NOTHING;
