-- Appends a whisper to its recipient's inbox. Returns {'stored'}; {'waiting', time} or {'settled', time} for a duplicate,
-- with the original whisper's time as in its JSON; or {'full'} if there is no space for it.
--
-- ARGV[2]  name of the whisper
-- ARGV[3]  whisper, in JSON
-- ARGV[4]  network of the sender, or ''
-- ARGV[5]  user id of the sender
-- ARGV[6]  the whisper's size in Redis, in bytes
-- ARGV[7]  TTL while it is pending, in milliseconds
-- ARGV[8]  maximum number of pending whispers per user
-- ARGV[9]  maximum size of the partition, in bytes
-- ARGV[10] number of partitions
-- ARGV[11] 'true' to reject the whisper rather than evict one of the same account from a full inbox
local name, size, max_pending = ARGV[2], tonumber(ARGV[6]), tonumber(ARGV[8])

for _, old in ipairs(redis.call('ZRANGEBYSCORE', KEYS[4], '-inf', now, 'LIMIT', 0, 100)) do
  drop(old)
end
local existing = read(name)
if existing and existing.deadline > now then
  return {existing.settled > 0 and 'settled' or 'waiting', cjson.decode(existing.json).time}
elseif existing then
  remove(existing)
end

-- Returns the partition's byte limit. All partitions together get a quarter of Redis's maxmemory, and nothing while over three
-- quarters of it are in use. This leaves space for presence and calls. INFO is the costliest step, so it runs once a second.
local function limit()
  local cached = redis.call('HMGET', KEYS[1], 'limit', 'checked', 'bytes')
  if cached[1] and math.abs(now - cached[2]) < 1000 then
    return tonumber(cached[1])
  end
  local bytes = tonumber(ARGV[9])
  local info = redis.pcall('INFO', 'memory') -- the connection's user may lack the permission
  if type(info) == 'string' then
    local used = tonumber(string.match(info, '\nused_memory:(%d+)'))
    local max = tonumber(string.match(info, '\nmaxmemory:(%d+)'))
    if max > 0 then
      bytes = used > max * 3 / 4 and 0 or math.min(bytes, math.floor(max / 4 / tonumber(ARGV[10])))
    end
  end
  if cached[3] then
    redis.pcall('HSET', KEYS[1], 'limit', bytes, 'checked', ARGV[1])
  end
  return bytes
end

local new = {name = name, size = size, deadline = now + tonumber(ARGV[7]), settled = 0, network = ARGV[4], from = ARGV[5], json = ARGV[3]}
local to = string.match(name, '^[^\n]*')
local pending = count(inbox('waiting', to))
local old = pending >= max_pending and read(eviction_candidate(inbox('waiting', to), to, pending)) or nil
if old and ARGV[11] == 'true' and accounts(old)[1] == accounts(new)[1] then
  return {'full'}
end

-- Returns the partition's size in bytes once the new whisper has replaced the old one.
local function size_after()
  local bytes = tonumber(redis.call('HGET', KEYS[1], 'bytes') or 0) + size
  if old and redis.call('HEXISTS', KEYS[1], old.name) == 1 then
    return bytes - old.size
  end
  return bytes
end

-- If space is short, evict from the largest account, settled whispers first. If that is the sender's own account and all of
-- its whispers are pending, the new whisper is rejected.
local max_bytes = limit()
if size > max_bytes then
  return {'full'}
end
local admitted = false
while size_after() > max_bytes do
  local heaviest = redis.call('ZREVRANGE', KEYS[3], 0, 0, 'WITHSCORES')
  local state, victim = string.match(first(heaviest[1] .. '\n'), '^(%l+) %d+\n(.*)$')
  if state == 'waiting' and not admitted then
    for _, account in ipairs(accounts(new)) do
      if tonumber(redis.call('ZSCORE', KEYS[3], account) or 0) >= tonumber(heaviest[2]) then
        return {'full'}
      end
    end
    admitted = true
  end
  drop(victim or '')
end
if old and redis.call('HEXISTS', KEYS[1], old.name) == 1 then
  remove(old)
end

new.sequence = string.format('%015d', redis.call('HINCRBY', KEYS[1], 'last', 1))
add(new)
return {'stored'}
