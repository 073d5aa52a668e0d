-- Adds a ringing call. Returns 'created', or the reason for rejecting it:
-- 'busy', 'full', 'in call', 'exists' or 'too many'.
--
-- ARGV[2]  call id
-- ARGV[3]  call, in JSON
-- ARGV[4]  TTL of the call, in milliseconds
-- ARGV[5]  maximum number of retained calls placed by one user
-- ARGV[6]  maximum number of ringing calls per callee
-- ARGV[7]  maximum number of unfinished calls
-- ARGV[8]  minimum TTL of the keys, in milliseconds
for i = 2, 3 do
  delete(KEYS[i], redis.call('ZRANGEBYSCORE', KEYS[i], '-inf', now, 'LIMIT', 0, 1000))
end

-- Calls visit with the state and data of each of a user's calls.
local function each(key, visit)
  for _, id in ipairs(redis.call('SMEMBERS', key)) do
    local state, record = read(id)
    if state then
      visit(state, cjson.decode(string.sub(record, #state + 2)))
    else
      redis.call('SREM', key, id)
    end
  end
end

local new = cjson.decode(ARGV[3])
local busy, caller_busy, exists, placed, ringing, same_network = false, false, false, 0, 0, 0
each(KEYS[5], function(state, call)
  busy = busy or state == 'accepted'
  if state == 'ringing' and call.to == new.to then
    ringing = ringing + 1
    if new.network and call.network == new.network then
      same_network = same_network + 1
    end
  end
end)
each(KEYS[4], function(state, call)
  if state == 'accepted' then
    caller_busy = true
  elseif state == 'ringing' and (call.from == new.to or call.to == new.to) then
    exists = true
  elseif call.from == new.from then
    placed = placed + 1
  end
end)
if busy then
  return 'busy'
elseif caller_busy then
  return 'in call'
elseif exists then
  return 'exists'
elseif placed >= tonumber(ARGV[5]) then
  return 'too many'
elseif same_network >= tonumber(ARGV[6]) - ringing then
  return 'busy'
end

-- A network's quota is the remaining free capacity.
local held = 0
if new.network then
  redis.call('ZREMRANGEBYSCORE', KEYS[6], '-inf', now)
  held = redis.call('ZCARD', KEYS[6])
end
if held >= tonumber(ARGV[7]) - redis.call('ZCARD', KEYS[2]) then
  return 'full'
end

write(ARGV[2], 'ringing\n' .. ARGV[3], tonumber(ARGV[4]))
redis.call('SADD', KEYS[4], ARGV[2])
redis.call('SADD', KEYS[5], ARGV[2])
extend_keys(ARGV[8])
return 'created'
