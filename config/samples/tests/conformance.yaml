# Does another build of the node keep the rules of the protocol?
#
# dave is the canary among three stock nodes. The name of each step says what dave does in it. In a cluster, set the
# image of dave. On a laptop, this test is built in:
#
#   go run ./cmd/posnet test --conformance --node dave=bin/node
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: conformance
spec:
  # Any three are a quorum, and no two are. So without carol, no block is final unless dave votes for it.
  validators:
    - {name: alice, stake: 310000}
    - {name: bob, stake: 200000}
    - {name: carol, stake: 190000}
    - name: dave
      stake: 300000
      # image: registry.example.com/posnet:canary
  builder:
    when: "true"
  consensus:
    minBlockInterval: 100ms
    proposeTimeout: 1s
  ledger:
    blockReward: 10
    devAccounts: {count: 1, balance: 10000}
  disruption:
    allowDestructiveTests: true
  storage:
    whenDeleted: Delete
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata:
  name: conformance
spec:
  network: conformance
  load: {rate: 50}
  steps:
    - name: dave handles records
      probe: dave
      until: "blocks >= 10"
      for: 20s
    - name: dave votes
      disconnect: [carol]
      until: "blocks >= 10"
      for: 20s
    # alice cycles through 15 flaws. Without carol, each round needs dave's vote.
    - name: dave rejects invalid blocks
      forge: [alice]
      disconnect: [carol]
      until: "missed['alice'] >= 17"
      for: 2m
    - name: dave serves blocks to a peer
      disconnect: [carol, dave]
      until: "heights['carol'] >= heights['dave']"
      for: 20s
    - name: dave proposes in later rounds
      forge: [alice, bob, carol]
      until: "blocks >= 6"
      for: 30s
    - name: dave gives up on a silent proposer
      withhold: [alice]
      until: "missed['alice'] >= 1"
      for: 30s
    - name: dave relays votes
      cut:
        - {from: [alice], to: [bob, carol]}
        - {from: [bob], to: [alice, carol]}
        - {from: [carol], to: [alice, bob]}
      until: "blocks >= 2"
      for: 30s
    - name: dave falls behind
      disconnect: [dave]
      until: "blocks >= 10"
      for: 20s
    - name: dave catches up
      until: "blocks >= 3 && lag == 0"
      for: 20s

    # Only dave hears the proposer, so at least two validators prevote nil. dave must not precommit the block.
    - name: dave alone gets the proposal
      cut:
        - {from: [bob, carol, dave], to: [alice]}
        - {from: [alice, carol, dave], to: [bob]}
        - {from: [alice, bob, dave], to: [carol]}
      for: 2s
    - name: dave has waited for prevotes
      until: "blocks >= 3 && lag == 0"
      for: 30s

    # dave prevotes a block that gets no quorum, with any proposer. alice receives that vote in the next step. After its
    # restart, dave receives nothing. If it has forgotten its vote, it now prevotes nil, and alice has both votes.
    - name: dave prevotes without a quorum
      cut:
        - {from: [bob, carol, dave], to: [alice]}
        - {from: [alice, carol, dave], to: [bob]}
        - {from: [alice, bob, dave], to: [carol]}
      for: 2s
    - name: dave waits for a quorum
      cut: [{to: [bob, carol]}]
      always: "blocks <= 1"
      for: 2s
    - name: dave is killed
      stop: [dave]
      disconnect: [alice]
      for: 1s
    - name: dave remembers its vote
      cut: [{from: [alice]}, {to: [dave]}]
      for: 3s
    - name: dave keeps to its vote
      until: "blocks >= 3 && lag == 0"
      for: 30s

    # The restart that follows must keep the new stake.
    - name: dave follows a change of stake
      apply: {validators: [{name: bob, stake: 210000}]}
      until: "blocks >= 3 && lag == 0"
      for: 30s

    # If the cut comes in the middle of a round, dave can get no proposal, or a quorum. So the same is tried again.
    - name: dave prevotes again without a quorum
      cut:
        - {from: [bob, carol, dave], to: [alice]}
        - {from: [alice, carol, dave], to: [bob]}
        - {from: [alice, bob, dave], to: [carol]}
      for: 2s
    - name: dave waits again
      cut: [{to: [bob, carol]}]
      always: "blocks <= 1"
      for: 2s
    - name: dave is killed again
      stop: [dave]
      disconnect: [alice]
      for: 1s
    - name: dave remembers its second vote
      cut: [{from: [alice]}, {to: [dave]}]
      for: 3s
    - name: dave keeps to its second vote
      until: "blocks >= 3 && lag == 0"
      for: 30s

    - name: dave has kept its state
      probe: dave
      until: "blocks >= 3"
      for: 20s

    # A node sends at most 256 blocks in one response.
    - name: dave follows a long chain
      until: "height >= 300 && lag == 0"
      for: 2m
    - name: dave recovers from a lost disk
      wipe: [dave]
      until: "blocks >= 3 && lag == 0"
      for: 30s
    - name: dave has restored its state
      probe: dave
      until: "blocks >= 3"
      for: 20s
    - name: dave tolerates double signing
      equivocate: [carol]
      until: "blocks >= 5 && lag == 0"
      for: 20s
