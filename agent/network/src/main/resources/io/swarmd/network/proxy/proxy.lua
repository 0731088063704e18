-- What haproxy.cfg cannot express (docs/reference/route-requests.md). Each thread has its own copy of this script.

local FAILURES = "@DIR@/failures"
local VERIFY_TIMEOUT_SECONDS = 10
local SAFE_METHODS = {GET = true, HEAD = true, OPTIONS = true}
local failures = Map.new(FAILURES, Map._str)

-- HAProxy 2.6 fills these with objects for all 2,000 backends, which each garbage collection would visit.
core.register_init(function()
  core.proxies, core.backends = nil, nil
  collectgarbage()
end)

-- Read by BackendStats. Each thread has its own keys, so no update is lost.
local function count(txn, server)
  if txn:get_var("txn.connected") then
    local key = table.concat({txn.f:be_name(), server, core.thread}, "/")
    core.set_map(FAILURES, key, tostring(tonumber(failures:lookup(key) or "0") + 1))
  end
end

-- Replaces HAProxy's own line, which it omits for most of these requests.
local function log(txn, status)
  txn:set_loglevel(core.debug)
  core.log(core.err, ("peer=%s route=%s task=%s status=%d end=SH bytes=0 ms=-1 method=%s client=%s url=%s"):format(
    txn.sf:src(), txn:get_var("txn.route"), txn.f:srv_name():match("[^_]*"), status, txn.sf:capture_req_method(),
    txn:get_var("txn.client"), (txn:get_var("txn.url"):gsub("[^!-~]", "?"))))
end

-- The task may just have closed an idle connection. The second attempt comes on a new connection or with the same URL.
local function may_repeat(txn)
  return SAFE_METHODS[txn.sf:capture_req_method()] and txn:get_var("sess.used")
    and txn:get_var("sess.repeated") ~= txn:get_var("txn.url")
end

local function fail(txn, server)
  count(txn, server)
  -- Whether HAProxy has also counted it as a cut response. It tells since 2.9.
  if txn.f.txn_sess_term_state and txn.f:txn_sess_term_state():sub(1, 1) == "S" then
    count(txn, server .. ":aborted")
    count(txn, "BACKEND:aborted")
  end
  if may_repeat(txn) then
    txn:set_var("sess.repeated", txn:get_var("txn.url"))
    count(txn, "BACKEND")
    log(txn, -1)
  else
    log(txn, 502)
    txn:done({status = 502, headers = {["content-type"] = {"text/plain"}}, body = "The task did not respond.\n"})
  end
end

-- If a task closes its connection without a response, HAProxy closes the client's too, or sends REFUSED_STREAM. Clients take both
-- for "not processed" and repeat the request. No setting changes that, and only a filter still runs at that point.
local Unanswered = {id = "unanswered", flags = filter.FLT_CFG_FL_HTX}
local WAITING = {__index = Unanswered}

-- The filters of requests without a response. A request calls `new` and converters in the same coroutine, which is the key.
local waiting = setmetatable({}, {__mode = "v"})

function Unanswered.new()
  local self = setmetatable({}, WAITING)
  waiting[coroutine.running()] = self
  return self
end

-- Saves the call of end_analyze, for which HAProxy would create about 20 objects. For a converter it creates none.
core.register_converters("detach_filter", function(value)
  local request = coroutine.running()
  if waiting[request] then
    setmetatable(waiting[request], nil)
    waiting[request] = nil
  end
  return value
end)

function Unanswered:end_analyze(txn, channel)
  local server = not txn:get_var("txn.responded") and txn.f:srv_name()
  if server and not channel:is_resp() then
    -- HAProxy may still answer.
    return
  end
  -- No further calls for this request.
  setmetatable(self, nil)
  if not server then
    return
  end
  local status = txn:get_var("txn.status") or 0
  local client_left = txn.res:may_recv()
  if status == 502 or status == 504 then
    count(txn, server)
  elseif status < 200 and not client_left then
    fail(txn, server)
  end
end

core.register_filter("unanswered", Unanswered, function(class) return class end)

-- The variable holds NAME:VALUE pairs in Base64, separated by commas.
local function set_headers(txn, variable, delete, add)
  for encoded_name, value in txn:get_var(variable):gmatch("([^:,]+):([^,]*)") do
    local name = txn.c:b64dec(encoded_name)
    delete(txn.http, name)
    if value ~= "" then
      add(txn.http, name, txn.c:b64dec(value))
    end
  end
end

core.register_action("request_headers", {"http-req"}, function(txn)
  set_headers(txn, "req.headers", txn.http.req_del_header, txn.http.req_add_header)
end)

core.register_action("response_headers", {"http-res"}, function(txn)
  set_headers(txn, "txn.response_headers", txn.http.res_del_header, txn.http.res_add_header)
end)

-- Asks PasswordVerifier. Other requests continue meanwhile.
core.register_action("verify", {"http-req"}, function(txn)
  txn:set_var("req.verdict", "unknown")
  local question = txn:get_var("txn.lock") .. " " .. txn.f:req_fhdr("authorization", -1) .. "\n"
  local agent = core.tcp()
  agent:settimeout(VERIFY_TIMEOUT_SECONDS)
  if agent:connect("unix@/verify.sock") and agent:send(question) then
    txn:set_var("req.verdict", agent:receive("*l") or "unknown")
  end
  agent:close()
end)
