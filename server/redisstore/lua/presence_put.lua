-- Writes sessions to one group (the sessions of a user or of a node) and removes the expired ones.
-- Deadlines use the Redis server's clock, so node clocks need not agree.
--
-- KEYS[1]  hash: session id → record
-- KEYS[2]  sorted set: session id → deadline, in milliseconds since 1970
-- ARGV[1]  TTL of the sessions, in milliseconds
-- ARGV[2…] session id, record, session id, record, …
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local lifetime = tonumber(ARGV[1])

-- At most 1000 per call: unpack has a limit, and the next write follows soon.
local expired = redis.call('ZRANGEBYSCORE', KEYS[2], '-inf', now, 'LIMIT', 0, 1000)
if #expired > 0 then
  redis.call('HDEL', KEYS[1], unpack(expired))
  redis.call('ZREM', KEYS[2], unpack(expired))
end

for i = 2, #ARGV, 2 do
  redis.call('HSET', KEYS[1], ARGV[i], ARGV[i + 1])
  redis.call('ZADD', KEYS[2], now + lifetime, ARGV[i])
end

for _, key in ipairs(KEYS) do
  if redis.call('PTTL', key) < lifetime then
    redis.call('PEXPIRE', key, lifetime)
  end
end
return 1
