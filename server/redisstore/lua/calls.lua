-- Common prelude of all call scripts.
--
-- All calls are in one Redis Cluster slot, because an operation on one depends on the calls of two users. The load is low: a
-- call is written a few times in its life, and every few seconds while it is active.
--
-- KEYS[1]  hash: call id → its state, a line feed, and the call in JSON
-- KEYS[2]  sorted set of unfinished calls: call id → expiry, in milliseconds since 1970
-- KEYS[3]  the same for finished calls
-- ARGV[1]  now, in milliseconds since 1970; 0 for the Redis server's clock
--
-- Scripts that change a call have additional keys:
-- KEYS[4]  set: ids of the caller's calls
-- KEYS[5]  set: ids of the callee's calls
-- KEYS[6]  like KEYS[2], for the calls from the caller's network
local now = tonumber(ARGV[1])
if now == 0 then
  local time = redis.call('TIME')
  now = time[1] * 1000 + math.floor(time[2] / 1000)
end

-- Returns a call's state and its whole record, or nil.
local function read(id)
  local deadline = redis.call('ZSCORE', KEYS[2], id) or redis.call('ZSCORE', KEYS[3], id)
  if not deadline or tonumber(deadline) <= now then
    return nil
  end
  local record = redis.call('HGET', KEYS[1], id)
  if not record then
    return nil
  end
  return string.match(record, '^%l+'), record
end

-- Writes an unfinished call with a TTL in milliseconds.
local function write(id, record, ttl)
  redis.call('HSET', KEYS[1], id, record)
  redis.call('ZADD', KEYS[2], now + ttl, id)
  redis.call('ZADD', KEYS[6], now + ttl, id)
end

-- Extends the TTL of all keys to at least the given milliseconds.
local function extend_keys(ttl)
  for _, key in ipairs(KEYS) do
    redis.call('PEXPIRE', key, ttl)
  end
end

-- Deletes the given calls of KEYS[2] or KEYS[3].
local function delete(key, ids)
  if #ids > 0 then
    redis.call('HDEL', KEYS[1], unpack(ids))
    redis.call('ZREM', key, unpack(ids))
  end
end
