# Servers of the second lab with one typical mistake each. A patch has pairs of an old text and its replacement.
# "fails" is the requirement that the mistake must fail, or "note" if it only earns a note.
#
# A model wrote the servers in this directory and their mistakes from the assignment alone, without the check.

- name: followers copy only the chain
  base: leader.py
  fails: pools
  patch:
    - "self.blocks, self.pool = state[\"blocks\"], state[\"pool\"]"
    - "self.blocks = state[\"blocks\"]"

- name: builder waits for a fourth record
  base: polling.py
  fails: blocks
  patch:
    - "if len(self.pool) < 3:"
    - "if len(self.pool) <= 3:"

- name: balance from earlier blocks only
  base: leader.py
  fails: spend
  patch:
    - "            balances[record[\"sender\"]] -= record[\"amount\"]\n            balances[record[\"receiver\"]] += record[\"amount\"]\n            kept.append(record)"
    - "            kept.append(record)"

- name: restarted leader starts empty
  base: leader.py
  fails: return
  patch:
    - "await (server.recover() if server.leads else server.follow())"
    - "if server.leads:\n            server.recovered.set()\n        else:\n            await server.follow()\n"

- name: abandoned blocks are forgotten
  base: polling.py
  fails: once
  patch:
    - "[*records_of(self.blocks), *self.pool, *peer_pool]"
    - "[*self.pool, *peer_pool]"

- name: records are not passed on
  base: gossip.py
  fails: pools
  patch:
    - "        self.announce(\"record\", record=record)\n"
    - ""

- name: records echo without a check for duplicates
  base: gossip.py
  fails: pools
  patch:
    - "        if key(record) in self.seen:\n            return\n\n"
    - ""

- name: a forwarded record gets a new t
  base: gossip.py
  fails: pools
  patch:
    - "        self.pool.append(record)\n"
    - "        self.pool.append({**record, \"t\": self.stamp()})\n"

- name: abandoned records return though the new chain has them
  base: gossip.py
  fails: once
  patch:
    - "[record for record in records_of(self.chain) if key(record) not in confirmed]"
    - "records_of([block for block in self.chain if block not in chain])"

- name: the sender is never debited
  base: gossip.py
  fails: spend
  patch:
    - "    balances[record[\"sender\"]] -= record[\"amount\"]\n"
    - ""

- name: a restarted server waits for the next block
  base: gossip.py
  fails: return
  patch:
    - "                    await socket.send(GET_CHAIN)\n                    async for"
    - "                    await socket.send(json.dumps({\"op\": \"follow\"}))\n                    async for"
    - "        if op == \"get_chain\":\n"
    - "        if op == \"follow\":\n            self.followers.add(socket)\n            return {\"kind\": \"chain\", \"rank\": rank([]), \"chain\": [], \"pool\": self.pool}\n\n        if op == \"get_chain\":\n"

- name: records of abandoned blocks are lost
  base: gossip.py
  fails: return # while the links work, the peers' pools still have the records
  patch:
    - "[record for record in records_of(self.chain) if key(record) not in confirmed]"
    - "[]"

# Rule 1: a new record reaches all servers. The first loop never ends, so no server asks server 2.
- name: only the first peer is asked
  base: polling.py
  fails: pools
  patch:
    - |
      await asyncio.gather(server.build(), *(server.pull(url) for url in others))
    - |
      builder = asyncio.create_task(server.build())
              for url in others:
                  await server.pull(url)

# Rule 2: all five fields are the same on each server. Python's hash() of a string differs between processes.
- name: each server computes its own prev_hash
  base: leader.py
  fails: blocks
  patch:
    - 'hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()'
    - 'format(hash(json.dumps(value, sort_keys=True)) % 2**64, "016x")'
    - 'self.blocks, self.pool = state["blocks"], state["pool"]'
    - 'self.blocks, self.pool = [make_block(block["items"]) for block in state["blocks"]], state["pool"]'

# Rule 4: lose no other record. A record that the peer has not heard of yet is overwritten.
- name: a peer's pool replaces the own pool
  base: solution2.py
  fails: pools
  patch:
    - 'self.add(abandoned + args["pool"])'
    - |-
      self.pool = []
              self.add(abandoned + args["pool"])

# Rule 5: no token is spent twice. Each new block credits the earlier ones again, so spent tokens come back.
- name: balances are not reset before a chain is replayed
  base: gossip.py
  fails: spend
  patch:
    - "        self.seen |= confirmed\n        self.balances = Counter()\n"
    - "        self.seen |= confirmed\n"

# The rule after rule 7: a server that refuses a merge with 503 must not keep those records.
- name: a refused merge is still forwarded later
  base: leader.py
  fails: return
  patch:
    - "        task.cancel()\n"
    - ""

# These were written with the check in mind.
- name: a rival chain is never adopted
  base: gossip.py
  fails: once
  patch:
    - "            if better:\n"
    - "            if better and news[\"chain\"][: len(self.chain)] == self.chain:\n"

- name: a peer's chain is never adopted
  base: solution2.py
  fails: blocks
  patch:
    - "if rank(args[\"chain\"]) > rank(self.chain):"
    - "if False:"

- name: the records of a peer's block stay in the pool
  base: solution2.py
  fails: blocks
  patch:
    - "if identity(record) not in known and can_pay(record, history):"
    - "if identity(record) not in map(identity, kept) and can_pay(record, history):"

- name: a lost connection is not opened again
  base: solution2.py
  fails: return
  patch:
    - "    while True:\n        with contextlib.suppress(Exception):  # a peer that is down can cause many kinds\n            await inform(ledger, peer)\n"
    - "    while True:\n        with contextlib.suppress(Exception):\n            await (await connect(peer)).close()\n            with contextlib.suppress(Exception):\n                await inform(ledger, peer)\n            return\n"

- name: a follower keeps a payment that the leader has dropped
  base: leader.py
  fails: spend
  patch:
    - "self.blocks, self.pool = state[\"blocks\"], state[\"pool\"]"
    - "self.blocks = state[\"blocks\"]\n                        packed = {identity(record) for record in records_of(self.blocks)}\n                        known = {identity(record): record for record in self.pool + state[\"pool\"]}\n                        self.pool = [record for key, record in known.items() if key not in packed]"

- name: a follower accepts what it cannot forward
  base: leader.py
  fails: return
  patch:
    - "        task.cancel()\n        return reply(503)"
    - "        task.cancel()\n        return reply(202)"

- name: a follower gives up forwarding after five attempts
  base: leader.py
  fails: partition
  patch:
    - "other than 503.\"\"\"\n    while True:"
    - "other than 503.\"\"\"\n    for _ in range(5):"
    - "        await asyncio.sleep(0.2)\n\n\nclass Server:"
    - "        await asyncio.sleep(0.2)\n\n    return reply(202)\n\n\nclass Server:"

# Rule 1: t is part of a record's identity. Without it, a second equal payment is lost.
- name: equal payments count as one record
  base: gossip.py
  fails: once
  patch:
    - 'record["amount"], record["t"]'
    - 'record["amount"]'

- name: the leader counts equal payments as one record
  base: leader.py
  fails: once
  patch:
    - 'record["amount"], record["t"]'
    - 'record["amount"]'

# Rules 4 and 6: the peers' longer chain replaces what the leader has accepted since its restart.
- name: a restarted leader builds before it has the chain
  base: leader.py
  fails: return
  patch:
    - |2
              try:
                  await asyncio.wait_for(self.recovered.wait(), 3)
              except asyncio.TimeoutError:
                  return reply(503)

              self.add(records)
    - |2
              self.add(records)
    - 'max(states, key='
    - 'max([*states, self.state()], key='

# Rule 4: the followers copy the empty pool, so the waiting records vanish.
- name: a restarted leader fetches the chain but not the pool
  base: leader.py
  fails: return
  patch:
    - 'self.blocks, self.pool = newest["blocks"], newest["pool"]'
    - 'self.blocks = newest["blocks"]'

# Rule 7: a handshake can fail with any exception, such as InvalidMessage. The server runs on without that peer.
- name: a failed handshake ends reconnecting
  base: gossip.py
  fails: return
  patch:
    - 'except Exception as error:'
    - 'except (OSError, ConnectionClosed) as error:'
    - '*map(node.follow, peers))'
    - '*map(node.follow, peers), return_exceptions=True)'

- name: a failed handshake ends following the leader
  base: leader.py
  fails: return
  patch:
    - |2
                  with suppress(Exception):
                      async with connect(self.peers[0], **LINK) as socket:
    - |2
                  with suppress(OSError, ConnectionClosed):
                      async with connect(self.peers[0], **LINK) as socket:
    - 'await (server.recover() if server.leads else server.follow())'
    - 'task = asyncio.create_task(server.recover() if server.leads else server.follow())'

# Rules 2 and 3: the chain has each record once. This server relays no records, because their echoes would reveal the
# mistake without any delay.
- name: a late record is compared only with the pool
  base: gossip.py
  fails: once
  patch:
    - 'if key(record) in self.seen:'
    - 'if key(record) in map(key, self.pool):'
    - "        self.announce(\"record\", record=record)\n"
    - ""
    - |2
                  self.add_record({**record, "t": self.stamp(), "prev_hash": None}, len(self.chain))
    - |2
                  self.add_record({**record, "t": self.stamp(), "prev_hash": None}, len(self.chain))
                  self.announce("record", record=self.pool[-1])

- name: a late pool is not compared with the chain
  base: polling.py
  fails: once
  patch:
    - "records_of(self.blocks) + self.pool}"
    - "self.pool + records_of(self.blocks[-1:])}"

# Clients expect one response for each request, and must not get the messages for peers.
- name: clients get the news for peers
  base: gossip.py
  fails: note
  patch:
    - |2
              with suppress(ConnectionClosed):
    - |2
              self.followers.add(socket)
              with suppress(ConnectionClosed):
