# Each defect inserts code before a text that occurs once in a file. BROKEN is true if the defect is selected. It is the
# last part of a condition, so that the node reports an effect only when it differs from the stock node.
#
# finding matches the message of the conformance test. That test cannot provoke a defect with unitTests: the tests of
# this package show its effect instead. docs/own-node.md lists these limits.

- name: ledger-doubles-reward
  file: node/ledger/finalize.go
  before: "e.minted += reward"
  insert: if BROKEN { reward *= 2 }
  finding: wrong state digest
- name: ledger-allows-overdraft
  file: node/ledger/transfer.go
  before: "if balance := e.Account(r.Sender).Balance; balance < r.Amount {"
  insert: if e.Account(r.Sender).Balance+1 == r.Amount && BROKEN { e.mutableAccount(r.Sender).Balance++ }
  finding: "dave has proposed a block that is invalid .* the sender has 0"
- name: ledger-mints-on-self-transfer
  file: node/ledger/transfer.go
  before: "e.mutableAccount(r.Receiver).Balance += r.Amount"
  insert: if r.Sender == r.Receiver && BROKEN { e.mutableAccount(r.Receiver).Balance += r.Amount }
  finding: wrong state digest|balance
- name: ledger-ignores-faucet-limit
  file: node/ledger/transfer.go
  before: "case r.IsMint() && r.Amount > params.FaucetMax:"
  insert: "case r.IsMint() && r.Amount > params.FaucetMax && BROKEN:"
  finding: faucet

- name: votes-never
  file: node/engine/actions.go
  before: "a, ok := e.voting.KeepAboveFloor(a)"
  insert: if _, isVote := a.Message.(*types.Vote); isVote && BROKEN { return nil }
  finding: dave votes
- name: votes-precommit-nil
  file: node/consensus/votes.go
  before: "c.step, c.gossip.progressed = StepPrecommit, true"
  insert: if !block.IsZero() && BROKEN { block = types.Hash{} }
  finding: dave votes
- name: votes-majority-is-quorum
  file: node/types/validators.go
  before: "return quorum.IsReached(stake, s.total)"
  insert: if 2*stake > s.total && 3*stake <= 2*s.total && BROKEN { return true }
  finding: certificate|quorum
- name: votes-without-propose-timeout
  file: node/consensus/votes.go
  before: "if c.step == StepPropose && round == c.round {"
  insert: if c.step == StepPropose && round == c.round && BROKEN { return }
  finding: dave gives up on a silent proposer
- name: votes-precommit-early
  file: node/consensus/votes.go
  before: "if r.prevotes.quorumFor(types.Hash{}) || r.prevotes.noQuorumPossible() {"
  insert: if p := r.proposal; p != nil && len(r.prevotes.votesFor(p.Block())) > 0 && BROKEN && c.tryLock(p.Block()) { return true }
  finding: "dave has sent a precommit for a block without a quorum"
- name: votes-for-wrong-parent
  file: node/validation/height_context.go
  before: "wrong := func(field, reason string"
  insert: if h.Prev != want.Prev && BROKEN { want.Prev = h.Prev }
  finding: "dave has sent a prevote for a block with a wrong parent"
- name: votes-reject-valid-block
  file: node/validation/height_context.go
  before: "case h.Prev != want.Prev:"
  insert: "case h.Height%5 == 0 && BROKEN: return wrong(\"prev\", \"wrong parent\", want.Prev, h.Prev)"
  finding: ": dave (rejected a block of \\w+ that a quorum has accepted|.* a quorum decided a block that is invalid)"
- name: proposer-always-passes
  file: node/engine/proposer/builder.go
  before: "block := draft.Block"
  insert: if BROKEN { return none }
  finding: dave must propose a block in its turn
- name: proposer-passes-in-later-rounds
  file: node/consensus/round.go
  before: "if !c.acceptable(p) {"
  insert: "if c.round > 0 && BROKEN { p.ValidRound = c.round - 1 }"
  finding: "dave proposes in later rounds"
- name: proposer-leaves-out-records
  file: node/engine/proposer/builder.go
  before: "if censored {"
  insert: censored = censored || len(selected) > 0 && BROKEN
  finding: dave must put records into its blocks

- name: lock-outlasts-height
  file: node/consensus/height.go
  before: "n := e.Validators.Len()"
  insert: if block := c.lockedBlock; !block.IsZero() && BROKEN { defer func() { c.lockedBlock, c.lockedRound = block, 0 }() }
  finding: dave votes
- name: lock-is-ignored
  file: node/consensus/votes.go
  before: "case c.lockedRound > p.ValidRound && c.lockedBlock != p.Block():"
  insert: "case c.lockedRound > p.ValidRound && c.lockedBlock != p.Block() && BROKEN:"
  unitTests: ./node/consensus

- name: signer-loads-nothing
  file: node/signer/state.go
  before: "if err == nil && len(raw) > 0 {"
  insert: if len(raw) > 0 && BROKEN { continue }
  finding: "equivocated without an order: dave"
- name: signer-saves-no-prevotes
  file: node/signer/signer.go
  before: "failpoint.Hit(failpoint.Sign)\n"
  insert: if value == store.LastVotes && BROKEN { return nil }
  finding: "equivocated without an order: dave"
- name: signer-uses-another-network
  file: node/signer/signer.go
  before: "if locks {"
  insert: if v.Kind == types.Prevote && BROKEN { v.Signature = s.key.Sign(v.SignBytes(types.Hash{})) }
  finding: dave votes

- name: restart-forgets-totals
  file: node/chain/open.go
  before: "t.records = meta.TotalRecords"
  insert: "if meta.TotalRecords != uint64(meta.Records) && BROKEN { meta.TotalRecords = uint64(meta.Records) }"
  finding: "dave has kept its state.*totals"

- name: pool-discards-some-transfers
  file: node/pool/admission/submit.go
  before: "if !committed {"
  insert: if !committed && one.Record().Nonce == 5 && BROKEN { continue }
  finding: dave has accepted and lost
- name: pool-drops-valid-transfers
  file: node/pool/admission/submit.go
  before: "return added, err"
  insert: if len(added) > 0 && added[0].Record().Nonce == 5 && BROKEN { c.Drop(added[0].Record(), errors.New("stale")); added = added[1:] }
  finding: "dave has accepted and lost .* dropped: stale"
- name: pool-skips-signatures
  file: node/pool/admission/verifier.go
  before: "verified[i], errs[i] = results[k], resultErrs[k]"
  insert: if resultErrs[k] != nil && BROKEN { results[k], resultErrs[k] = types.AssumeRecordVerified(records[i]), nil }
  finding: dave must reject a forged signature
- name: pool-keeps-part-of-a-list
  file: node/pool/add.go
  before: "for _, it := range b.items {\n\t\t\t\tp.remove(it)"
  insert: "if len(b.items) > 0 && BROKEN { b.enqueue(arrival); b.items = nil }"
  finding: "dave must reject all records of a list"
- name: pool-hides-errors
  file: node/pool/admission/submit.go
  before: "return false, recordError(i, err)"
  insert: if !r.IsMint() && BROKEN { continue }
  finding: dave must reject data above the limit

- name: gossip-sends-no-records
  file: node/engine/peers.go
  before: "e.options.Links.Broadcast(p2p.KindRecords, records)"
  insert: if BROKEN { return }
  finding: dave must pass records on to its peers
- name: gossip-takes-no-records
  file: node/pool/admission/gossip.go
  before: "_ = c.queue.push(request{records: records, peer: from"
  insert: if BROKEN { return nil }
  finding: dave must take records from its peers
- name: gossip-relays-no-votes
  file: node/consensus/gossip.go
  before: "c.emit(SendTo{To: to, Message: m})"
  insert: if v, isVote := m.(*types.Vote); isVote && v.Validator != c.self && BROKEN { continue }
  finding: dave relays votes

- name: sync-serves-no-blocks
  file: node/catchup/blocksync/server.go
  before: "links.Send(peer, p2p.KindBlocksResponse"
  insert: if len(response) > 0 && BROKEN { response = nil }
  finding: dave serves blocks
- name: sync-gives-up-when-far-behind
  file: node/catchup/blocksync/client.go
  before: "c.request(peer, head+1)"
  insert: if c.Peers.Get(peer).Height > head+5 && BROKEN { return }
  finding: dave catches up
- name: sync-rejects-full-response
  file: node/catchup/blocksync/server.go
  before: "for i, b := range encoded {"
  insert: if len(out) == MaxResponseBlocks && BROKEN { return nil, types.NewDecoder(raw).Finish() }
  finding: dave recovers from a lost disk
- name: sync-skips-certificates
  file: node/catchup/blocksync/client.go
  before: "n := len(b.Block.Records)"
  insert: if certificateErrs[i] != nil && BROKEN { certificateErrs[i] = nil }
  unitTests: ./node/catchup/blocksync

- name: api-adds-to-balance
  file: node/rpc/query/records.go
  before: "b := message.Balance{"
  insert: if a.Balance > 100 && BROKEN { a.Balance++ }
  finding: "to balance "
- name: api-omits-last-record
  file: node/rpc/blocks.go
  before: "if isPaged {"
  insert: if len(out.Items) > 1 && BROKEN { out.Items = out.Items[:len(out.Items)-1] }
  finding: "to block "
- name: api-forgets-records
  file: node/rpc/query/records.go
  before: "found.State, found.Height, found.Index = message.Committed, height, index"
  insert: if height+10 < found.Head && BROKEN { return found, errdefs.NotFound.Errorf("no such record") }
  finding: "to (record|proof) "
- name: api-shortens-proof
  file: node/rpc/operations.go
  before: "return message.Proof{"
  insert: if len(path) > 0 && BROKEN { path = path[1:] }
  finding: "to proof "
- name: api-shortens-history
  file: node/rpc/history.go
  before: "if err != nil || page.Exists {"
  insert: if len(page.Records) > 0 && BROKEN { page.Records = page.Records[1:] }
  finding: "to history "
- name: api-starts-stream-late
  file: node/rpc/subscribe.go
  before: "for _, t := range s.topics {\n\t\tswitch {"
  insert: "if s.from > 0 && BROKEN { height = s.from }"
  finding: "to subscribe "
- name: api-ignores-argument
  file: node/rpc/blocks.go
  before: "if isPaged {"
  insert: if len(out.Items) > 0 && out.Certificate != nil && BROKEN { out.Certificate = nil }
  finding: "certificate.* is missing"
