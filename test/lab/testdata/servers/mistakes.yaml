# Servers of the second lab with one typical mistake each. A patch has pairs of an old text and its replacement.
# "fails" is the requirement that the mistake must fail.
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
  fails: partition # while the links work, the peers' pools still have the records
  patch:
    - "[record for record in records_of(self.chain) if key(record) not in confirmed]"
    - "[]"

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
  fails: partition
  patch:
    - "        task.cancel()\n        return reply(503)"
    - "        task.cancel()\n        return reply(202)"
