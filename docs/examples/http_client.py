# A client process for a server with PUT and GET /kv/KEY. In a system file: client: python3 {{here}}/http_client.py
import http.client, json, sys, threading

def handle(m):
    if m["type"] in ("init", "echo"):
        return {"type": m["type"] + "_ok"}
    if m["type"] not in ("read", "write"):
        return {"type": "error", "code": 10, "text": "not supported"}
    conn, code = http.client.HTTPConnection(address, timeout=10), 11  # nothing was sent yet
    try:
        conn.connect()
        code = 13  # from here on, the write may have been applied
        conn.request("PUT" if m["type"] == "write" else "GET", "/kv/" + m["key"], m.get("value"))
        reply = conn.getresponse()
        if reply.status == 200:
            return {"type": m["type"] + "_ok", "value": reply.read().decode()}
        return {"type": "error", "code": 20 if reply.status == 404 else code, "text": reply.reason}
    except (OSError, http.client.HTTPException) as e:
        return {"type": "error", "code": code, "text": str(e)}
    finally:
        conn.close()

def answer(m):
    line = json.dumps({**handle(m), "in_reply_to": m["msg_id"]})
    with lock:
        print(line, flush=True)

lock = threading.Lock()
for line in sys.stdin:
    m = json.loads(line)
    if m["type"] == "init":
        address = m["address"]
    threading.Thread(target=answer, args=(m,), daemon=True).start()
