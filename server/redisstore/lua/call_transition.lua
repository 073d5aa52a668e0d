-- Changes a call's state if it still has the expected one. Returns {'changed' or 'unchanged' or 'busy', state and call},
-- or {} if the call does not exist.
--
-- ARGV[2]  call id
-- ARGV[3]  expected state, ARGV[4] new state
-- ARGV[5]  TTL of the call in the new state, in milliseconds
-- ARGV[6]  maximum number of retained finished calls
-- ARGV[7]  minimum TTL of the keys, in milliseconds
-- ARGV[8]  call, in JSON, which replaces the stored one when it is placed, marked as offline, accepted or grown

-- Like Call.ringsAnew.
local function rings_anew(call, stored)
  if call.placed_by ~= stored.placed_by then
    return not stored.placed_by
  end
  return call.offline and not stored.offline
end

local id, from, to, ttl = ARGV[2], ARGV[3], ARGV[4], tonumber(ARGV[5])
local state, record = read(id)
if not state then
  return {}
elseif state ~= from then
  return {'unchanged', record}
elseif to == 'ringing' and not rings_anew(cjson.decode(ARGV[8]), cjson.decode(string.sub(record, #state + 2))) then
  return {'unchanged', record}
end
if to == 'accepted' or to == 'ringing' then
  for _, key in ipairs({KEYS[4], KEYS[5]}) do
    for _, other in ipairs(redis.call('SMEMBERS', key)) do
      if read(other) == 'accepted' then
        return {'busy', record}
      end
    end
  end
  record = to .. '\n' .. ARGV[8]
  write(id, record, ttl)
else
  if cjson.decode(ARGV[8]).grown then
    record = to .. '\n' .. ARGV[8]
  else
    record = to .. string.sub(record, #state + 1)
  end
  redis.call('ZREM', KEYS[2], id)
  redis.call('ZREM', KEYS[6], id)
  redis.call('HSET', KEYS[1], id, record)
  redis.call('ZADD', KEYS[3], now + ttl, id)
  local excess = redis.call('ZCARD', KEYS[3]) - tonumber(ARGV[6])
  if excess > 0 then
    delete(KEYS[3], redis.call('ZRANGE', KEYS[3], 0, math.min(excess, 1000) - 1))
  end
end
extend_keys(ARGV[7])
return {'changed', record}
