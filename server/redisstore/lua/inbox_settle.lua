-- Settles a whisper in its recipient's inbox. Returns 1 if it was pending and not expired, otherwise 0.
--
-- ARGV[2]  name of the whisper
-- ARGV[3]  retention of a settled whisper, in milliseconds
-- ARGV[4]  maximum number of settled whispers retained per user
local w = read(ARGV[2])
if not w or w.settled > 0 or w.deadline <= now then
  return 0
end
remove(w)
w.settled, w.deadline = now, now + tonumber(ARGV[3])
add(w)
local to = string.match(w.name, '^[^\n]*')
local settled = count(inbox('settled', to))
if settled > tonumber(ARGV[4]) then
  drop(eviction_candidate(inbox('settled', to), to, settled))
end
return 1
