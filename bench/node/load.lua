-- wrk script: sends random requests from a file, spread over the members of a cluster.
-- Arguments: the file, whose requests are separated by a zero byte, and the members' ports, the leader's first.

local at = 0

function setup(thread)
  at = at + 1
  thread:set("threadNumber", at)
end

function init(args)
  requests = {}
  for request in io.open(args[1], "rb"):read("*a"):gmatch("[^%z]+") do
    requests[#requests + 1] = request
  end
  -- The first thread connects to the leader, like a client that uses the first endpoint in its list.
  local port = args[2 + (threadNumber - 1) % (#args - 1)]
  wrk.thread.addr = wrk.lookup("127.0.0.1", port)[1]
  math.randomseed(threadNumber)
end

function request()
  return requests[math.random(#requests)]
end

function done(summary, latency)
  local errors = summary.errors
  io.write(string.format(
    '\n{"completed": %d, "seconds": %f, "p99Ms": %f, "errors": %d}\n',
    summary.requests, summary.duration / 1e6, latency:percentile(99) / 1e3,
    errors.connect + errors.read + errors.write + errors.status + errors.timeout
  ))
end
