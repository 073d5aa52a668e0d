-- Common prelude of all inbox scripts.
--
-- The whispers of all users are spread over partitions. A partition's keys are in one Redis Cluster slot, so a script
-- updates whispers and their senders' quota accounts atomically. A partition has all four keys or none.
--
-- KEYS[1]  hash: whisper name → record. The name is the recipient's user id, a line feed, and the whisper's id. Names without a
--          line feed are numbers: total 'bytes' of all records, the 'last' sequence number, the byte 'limit' and when it was 'checked'
-- KEYS[2]  sorted set of queues, all scores 0. An entry starts with the name of its queue. An account's entries continue with the
--          sequence number and the whisper's name, an inbox's with the account, the sequence number and the whisper's id
-- KEYS[3]  sorted set: account → bytes of its whispers. Each sending network and user has an account
-- KEYS[4]  sorted set: name → expiry, in milliseconds since 1970
-- ARGV[1]  now, in milliseconds since 1970 by the node's clock
local now = tonumber(ARGV[1])

-- Returns a whisper, or nil if it does not exist. An expired whisper counts as absent but still takes space. The field
-- settled is the time of settling in milliseconds, or 0 while it is pending.
local function read(name)
  local record = redis.call('HGET', KEYS[1], name)
  if not record then
    return nil
  end
  local w = {name = name}
  w.sequence, w.size, w.deadline, w.settled, w.network, w.from, w.json =
    string.match(record, '^(%d+)\n(%d+)\n(%d+)\n(%d+)\n([^\n]*)\n([^\n]*)\n(.*)$')
  w.size, w.deadline, w.settled = tonumber(w.size), tonumber(w.deadline), tonumber(w.settled)
  return w
end

local function accounts(w)
  if w.network == '' then
    return {'user ' .. w.from}
  end
  return {'network ' .. w.network, 'user ' .. w.from}
end

-- Returns the queue name for an inbox's pending or settled whispers.
local function inbox(kind, to)
  return kind .. ' ' .. to .. '\n'
end

-- Returns a whisper's entries in KEYS[2]. In an account's queue, settled whispers sort before pending ones.
local function entries(w)
  local to, id = string.match(w.name, '^([^\n]*)\n(.*)$')
  local charged = accounts(w)
  local pending = w.settled == 0
  local all = {inbox(pending and 'waiting' or 'settled', to) .. charged[1] .. '\n' .. w.sequence .. '\n' .. id}
  for _, account in ipairs(charged) do
    all[#all + 1] = account .. '\n' .. (pending and 'waiting ' or 'settled ') .. w.sequence .. '\n' .. w.name
  end
  return all
end

-- HDEL comes first: a full Redis accepts all of a script's writes after one that frees memory.
local function remove(w)
  redis.call('HDEL', KEYS[1], w.name)
  redis.call('HINCRBY', KEYS[1], 'bytes', -w.size)
  redis.call('ZREM', KEYS[2], unpack(entries(w)))
  redis.call('ZREM', KEYS[4], w.name)
  for _, account in ipairs(accounts(w)) do
    if tonumber(redis.call('ZINCRBY', KEYS[3], -w.size, account)) <= 0 then
      redis.call('ZREM', KEYS[3], account)
    end
  end
end

local function drop(name)
  local w = read(name)
  if w then
    remove(w)
  else
    redis.call('DEL', unpack(KEYS)) -- the keys are inconsistent: losing them is better than wrong accounts
  end
end

-- HSET comes first: a full Redis rejects it before anything has changed.
local function add(w)
  redis.call('HSET', KEYS[1], w.name, table.concat({
    w.sequence, string.format('%d', w.size), string.format('%d', w.deadline), string.format('%d', w.settled), w.network, w.from, w.json,
  }, '\n'))
  redis.call('HINCRBY', KEYS[1], 'bytes', w.size)
  for _, entry in ipairs(entries(w)) do
    redis.call('ZADD', KEYS[2], 0, entry)
  end
  redis.call('ZADD', KEYS[4], w.deadline, w.name)
  for _, account in ipairs(accounts(w)) do
    redis.call('ZINCRBY', KEYS[3], w.size, account)
  end
  -- All keys expire with the last whisper.
  local ttl = redis.call('ZREVRANGE', KEYS[4], 0, 0, 'WITHSCORES')[2] - now
  for _, key in ipairs(KEYS) do
    redis.call('PEXPIRE', key, string.format('%d', ttl))
  end
end

local function count(queue)
  return redis.call('ZLEXCOUNT', KEYS[2], '[' .. queue, '(' .. queue .. '\255')
end

-- Returns a queue's first entry without the queue name, or '' if the queue is empty.
local function first(queue)
  local entry = redis.call('ZRANGEBYLEX', KEYS[2], '[' .. queue, '(' .. queue .. '\255', 'LIMIT', 0, 1)[1]
  return string.sub(entry or '', #queue + 1)
end

-- Returns the name of the oldest whisper of the account with the most whispers in an inbox queue. The queue is ordered by
-- account, so 16 evenly spaced samples find every account that holds at least a sixteenth of it.
local function eviction_candidate(queue, to, length)
  local offset = redis.call('ZLEXCOUNT', KEYS[2], '-', '(' .. queue)
  local largest, sequence, id = 0, '', ''
  local samples = math.min(length, 16)
  for i = 0, samples - 1 do
    local at = offset + math.floor(i * length / samples)
    local entry = redis.call('ZRANGE', KEYS[2], at, at)[1]
    local prefix = queue .. string.match(string.sub(entry, #queue + 1), '^[^\n]*\n')
    local n = count(prefix)
    local s, oldest = string.match(first(prefix), '^(%d+)\n(.*)$')
    if n > largest or n == largest and s < sequence then
      largest, sequence, id = n, s, oldest
    end
  end
  return to .. '\n' .. id
end

-- Redis may have evicted one of the keys. The others are useless without it.
local present = redis.call('EXISTS', unpack(KEYS))
if present > 0 and present < #KEYS then
  redis.call('DEL', unpack(KEYS))
end
