-- Returns the state and data of one call, or of all of a user's calls.
--
-- KEYS[4]  set: ids of the user's calls; omitted if ARGV[2] is given
-- ARGV[2]  call id
local ids = {ARGV[2]}
if KEYS[4] then
  ids = redis.call('SMEMBERS', KEYS[4])
end
local records = {}
for _, id in ipairs(ids) do
  local _, record = read(id)
  records[#records + 1] = record
end
return records
