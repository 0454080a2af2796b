"""Scripts get the same replies as in Debian's Redis, byte for byte. That includes patterns and JSON, which are our own code."""

import hashlib
import json
import random
import unittest

import redis_test
from redis_test import request

# One on each line. They get two keys and two arguments.
SCRIPTS = r"""
return {KEYS[1], KEYS[2], ARGV[1], ARGV[2], #KEYS, #ARGV}
return
return 1, 2
return {1, {err = 'x y'}, {ok = 'z'}, true, false, 2.9, -2.9, 2^53, {{}}, type, nil, 3}
return {err = 'foo'}
return {ok = 1}
return {ok = 'a\r\nb'}
return {{double = 0.5}, {big_number = '12'}, {map = {a = {1}}}, {set = {a = true}}}
return {verbatim_string = {format = 'txt', string = 'hi'}}
return setmetatable({}, {__index = function() return 1 end})
redis.setresp(3) return {type(redis.call('get', 'missing')), true, false}
redis.setresp(4)
redis.setresp()
return x
x = 1
redis.call = 1
rawset(_G, 'a', 1)
setmetatable(_G, {})
getmetatable('').__index = 1
return (
return nil + 1
error('a')
error('a', 0)
error()
error({err = 'FOO bar'})
assert(false, 'why')
return redis.call('set', KEYS[1], ARGV[1])
return redis.call('set', KEYS[1], ARGV[1]).ok
return redis.call('mget', KEYS[1], KEYS[2])
return redis.call('get', KEYS[2]) == false
return redis.call('incr', KEYS[1])
return redis.pcall('incr', KEYS[1])
return redis.pcall('incr', KEYS[1]).err
redis.call('set', 'written', 1) redis.call('get')
return redis.call('get', 'written')
return redis.call('incr', 'a', 'b')
return redis.call()
return redis.pcall('get', {})
return redis.call('eval', 'return 1', 0)
return redis.call('script', 'flush')
return redis.call('multi')
return {redis.call('ping'), redis.call('echo', 5), redis.call('select', 0), redis.call('publish', 'a', 'b')}
redis.call('mset', 'n', 1e15, 'm', 0.5, 'o', -7) return redis.call('mget', 'n', 'm', 'o')
return {pcall(redis.call, 'incr', KEYS[1])}
return {pcall(function(...) return ... end, 1, 2)}
return {xpcall(function() redis.call('incr', KEYS[1]) end, function(e) return e.err end)}
return {xpcall(function() return 1, 2 end, error)}
return {redis.error_reply('foo'), redis.error_reply('-FOO bar'), redis.error_reply('a b\r\nc'), redis.error_reply(1)}
return {redis.status_reply('FINE'), redis.status_reply()}
return {redis.sha1hex(''), redis.sha1hex('piccolo'), redis.sha1hex(1)}
return redis.sha1hex()
redis.log(redis.LOG_DEBUG, 'a', 1) redis.set_repl(redis.REPL_ALL) return redis.replicate_commands()
redis.log(1)
math.randomseed(10) return {math.random(1000), math.random(-5, 5), tostring(math.random())}
return math.random(0)
return {math.floor(-1.5), math.ceil(1.5), math.max(1, 3), math.min(1, 3), math.fmod(7, 4), tostring(math.huge), 2^10}
return {tostring(nil), tostring(true), tostring(1.5), tostring(setmetatable({}, {__tostring = function() return 'mine' end}))}
return {tonumber('0x10'), tonumber('z', 36), select('#', 1, 2), select(-1, 'a', 'b'), unpack({1, 2, 3}, 2)}
local t = {3, 1, 2} table.sort(t) table.insert(t, 1, 9) table.insert(t, 8) table.remove(t, 2) return t
local t = {'b', 'c', 'a'} table.sort(t, function(a, b) return a > b end) return {table.concat(t, ', ', 2), table.maxn(t)}
return table.concat({1, {}, 3})
return {('ab'):rep(3), ('ab'):rep(-1), ('aB'):upper(), ('aB'):lower(), ('abc'):reverse(), ('abc'):sub(-2), ('abc'):byte(1, 2)}
return string.format('%5d %s %.2f %q', 1, 'a', 0.5, 'b"')
return {('a.b'):find('.', 1, true), ('abc'):find('', 10), ('abc'):find('c', -1), ('a\0b'):find('%z')}
return {(('a b'):gsub('%a', {a = 1})), (('a b'):gsub('%a', string.upper, 1)), (('a b'):gsub('%a', function() end))}
return ('a'):gsub('a', {a = {}})
return ('a'):gsub('a', true)
return {bit.band(7, 13, 5), bit.bor(1, 8), bit.bxor(5, 1), bit.bnot(0), bit.tobit(2^32 + 1.5), bit.bswap(1)}
return {bit.lshift(1, 31), bit.rshift(-1, 33), bit.arshift(-8, 1), bit.rol(-2, 1), bit.ror(1, 1)}
return {bit.tohex(255), bit.tohex(255, -3), table.getn({1})}
return cjson.encode({1, 2.5, 'a/\n\1\127', {}, true, cjson.null, {a = 1}, 1e20, {[1] = 1, [4] = 2}, {[0.5] = 1}})
return cjson.encode({[1] = 1, [40] = 2})
return cjson.encode({[true] = 1})
return cjson.encode(type)
local t = {} t[1] = t return cjson.encode(t)
return cjson.decode('{')
return {tostring(math.log(10)), tostring(math.exp(1)), tostring(math.sin(1)), math.deg(math.pi)}
return {struct.pack('Bc0I', 2, 'ab', 7), struct.pack('>i2hs!4d', -2, 300, 'x', 0.5)}
return {struct.pack('Lfx', 2^40, 1.5), struct.size('!bl')}
return {struct.unpack('Bc0I', struct.pack('Bc0I', 2, 'ab', 7))}
return {struct.unpack('>i2hs<dL', 'x' .. struct.pack('>i2hs<dL', -2, 300, 'x', 4, 2^40), 2)}
return struct.unpack('I', 'ab')
return struct.pack('c3', 'ab')
redis.call('hset', 'h', 'a', 1) redis.call('zadd', 'z', 1.5, 'a')
return {redis.call('hgetall', 'h'), redis.call('zscore', 'z', 'a')}
redis.setresp(3) return {redis.call('hgetall', 'h'), redis.call('zscore', 'z', 'a')}
redis.setresp(3) return redis.call('zrange', 'z', 0, -1, 'withscores')
return redis.pcall('get', 'h')
return cjson.decode(' [1, "\\u00e9\\u20ac\\ud83d\\ude00\\n", null, true] ')
""".strip().split("\n")

SHEBANGS = ["#!lua\nreturn 1", "#!lua", "#!js\nreturn 1", "#!lua a=b\nreturn 1", "#!lua flags=foo\nreturn 1",
            "#!lua\n\nerror('x')", "#!lua flags=no-writes,allow-stale\nreturn redis.call('set', 'a', 'b')"]  # fmt: skip
SHA = hashlib.sha1(b"return 1").hexdigest()
COMMANDS = f"""
SCRIPT FLUSH
EVAL x
EVAL x -1
EVAL x 1
EVAL x y
EVALSHA x 0
EVALSHA {SHA} y
EVALSHA {SHA} 0
SCRIPT LOAD "return 1"
FLUSHALL
EVALSHA {SHA} 0
EVALSHA_RO {SHA.upper()} 0
SCRIPT EXISTS {SHA} x {SHA.upper()}
SCRIPT FLUSH ASYNC
SCRIPT EXISTS {SHA}
EVAL_RO "return 1" 0
EVALSHA {SHA} 0
EVAL_RO "return redis.call('del', 'a')" 0
SCRIPT LOAD (
SCRIPT LOAD
SCRIPT EXISTS
SCRIPT FLUSH x
SCRIPT KILL
SCRIPT NOSUCH
SCRIPT
""".strip().split("\n")

MATCHES = """
local text, pattern, from, replacement = unpack(ARGV)
local function all()
    local found = {}
    for first, second in text:gmatch(pattern) do found[#found + 1] = {first, second} end
    return found
end
return {{pcall(string.find, text, pattern, from)}, {pcall(string.match, text, pattern, from)},
        {pcall(string.gsub, text, pattern, replacement)}, {pcall(all)}}
"""
PATTERN_PARTS = r"""a a b . . %a %d %s %w %p %u %l %x %c %A %S %. %( [ab] [^a] [a-c] [%d-] []] [^]a] * * + - ? ^ $ ( ) () (a) (.-)
                    (%w+) %1 %2 %b() %f[%w] %f % [ %b""".split()
# The keys are sorted, because the order of a table is not specified.
DECODES = """
local function listed(value)
    -- Only the store keeps more than 14 digits of these.
    if type(value) == 'number' and math.abs(value) >= 1e14 then return string.format('%.14g', value) end
    if type(value) ~= 'table' then return cjson.encode(value) end
    local items = {}
    for key, item in pairs(value) do items[#items + 1] = key .. '=' .. listed(item) end
    table.sort(items)
    return '(' .. table.concat(items, ' ') .. ')'
end
local is_valid, value = pcall(cjson.decode, ARGV[1])
return is_valid and listed(cjson.decode(cjson.encode(value)))
"""


def random_match(draw):
    text = "".join(draw.choices("aaabbC1 .()]-\t", k=draw.randrange(9)))
    pattern = "".join(draw.choices(PATTERN_PARTS, k=draw.randrange(6)))
    replacement = draw.choice(["x", "%0%0", "<%1>", "%2", "%%"])
    return request("EVAL", MATCHES, "0", text, pattern, str(draw.randrange(-3, 5)), replacement)


def random_value(draw, depth):
    kind = draw.randrange(6 if depth else 4)
    if kind == 4:
        return [random_value(draw, depth - 1) for _ in range(draw.randrange(4))]
    if kind == 5:
        return {draw.choice(["a", "b", 'c"']): random_value(draw, depth - 1) for _ in range(draw.randrange(4))}
    text = "".join(draw.choices('a"\\/\n\x01é€😀', k=draw.randrange(4)))
    number = draw.uniform(-9, 9) * 10.0 ** draw.randrange(-9, 20)
    return [draw.choice([None, True, False]), draw.randrange(-99, 99), number, text][kind]


def random_json(draw):
    """Every other one has lost a character."""
    text = json.dumps(random_value(draw, 3), ensure_ascii=draw.random() < 0.5)
    lost = draw.randrange(2 * len(text))
    return request("EVAL", DECODES, "0", text[:lost] + text[lost + 1:])


def random_script(draw):
    """Commands whose arguments are the replies of earlier ones."""
    lines = ["local r = {'0'}"]
    for _ in range(draw.randrange(1, 6)):
        name, size = draw.choice([("get", 0), ("set", 1), ("del", 0), ("incr", 0), ("incrby", 1), ("append", 1), ("mget", 1),
                                  ("setnx", 1), ("getset", 1), ("strlen", 0), ("exists", 1), ("type", 0)])  # fmt: skip
        words = [f"'{name}'", f"KEYS[{draw.randint(1, 2)}]", *draw.choices(["ARGV[1]", "r[#r]", "5", "'x'"], k=size)]
        lines.append(f"r[#r + 1] = redis.{draw.choice(['call', 'pcall'])}({', '.join(words)})")
    script = "\n".join([*lines, "return r"])
    return request(draw.choice(["EVAL"] * 5 + ["EVAL_RO"]), script, "2", "a", "b", str(draw.randrange(9)))


class ScriptsTest(unittest.TestCase):
    setUpClass = classmethod(redis_test.RedisTest.setUpClass.__func__)
    tearDownClass = classmethod(redis_test.RedisTest.tearDownClass.__func__)
    compare = redis_test.RedisTest.compare

    def test_each_script(self):
        requests = [request("EVAL", script, "2", "a", "b", "x", "y") for script in SCRIPTS]
        requests += [request(name, script, "0") for script in SHEBANGS for name in ("EVAL", "EVAL_RO")]
        requests += [line.encode() + b"\r\n" for line in COMMANDS]
        for protocol in (2, 3):
            with self.subTest(protocol=protocol):
                self.compare(requests, protocol)

    def test_random_requests(self):
        for make in (random_match, random_json, random_script):
            with self.subTest(make.__name__):
                draw = random.Random(1)
                self.compare([make(draw) for _ in range(1500)], 2)


if __name__ == "__main__":
    unittest.main(verbosity=2)
