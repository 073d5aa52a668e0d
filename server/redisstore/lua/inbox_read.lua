-- Returns a user's pending whispers as JSON, in the order they were stored.
--
-- ARGV[2]  user id
local found = {}
local queue = inbox('waiting', ARGV[2])
for _, entry in ipairs(redis.call('ZRANGEBYLEX', KEYS[2], '[' .. queue, '(' .. queue .. '\255')) do
  local w = read(ARGV[2] .. string.match(string.sub(entry, #queue + 1), '^[^\n]*\n%d+(\n.*)$'))
  if w and w.deadline > now then
    found[#found + 1] = w
  end
end
table.sort(found, function(a, b) return a.sequence < b.sequence end)
for i, w in ipairs(found) do
  found[i] = w.json
end
return found
