-- Renews an accepted call, and restores it if it is missing. Returns its state and data: it may be finished.
--
-- ARGV[2]  call id
-- ARGV[3]  call, in JSON
-- ARGV[4]  TTL of the call, in milliseconds
-- ARGV[5]  minimum TTL of the keys, in milliseconds
local record = redis.call('HGET', KEYS[1], ARGV[2])
if not record then
  record = 'accepted\n' .. ARGV[3]
  redis.call('SADD', KEYS[4], ARGV[2])
  redis.call('SADD', KEYS[5], ARGV[2])
end
if string.match(record, '^%l+') == 'accepted' then
  write(ARGV[2], record, tonumber(ARGV[4]))
  extend_keys(ARGV[5])
end
return record
