# A verdict must not depend on the speed of the host, on the draws, on the poll interval, or on earlier tests of the
# network. What must happen has the default time limit of a minute. Shorter limits are for what can never happen.

# Any three validators are a quorum, and no two are.
network:
  validators:
    - {name: alice, stake: 30}
    - {name: bob, stake: 27}
    - {name: carol, stake: 23}
    - {name: dave, stake: 20}
  builder: {when: "pool.size >= 1 || idle >= duration('400ms')", interval: 100ms}
  consensus: {minBlockInterval: 500ms, proposeTimeout: 1s}
  faucet: {enabled: true}
  disruption: {allowDestructiveTests: true}

scenarios:
  # Expressions
  - name: healthy
    verdict: Passed
    steps: [{name: a, until: "blocks >= 2 && lag == 0 && onlineStake == 1.0", always: "equivocations == 0"}]
  - name: always-false
    verdict: Failed
    reason: always "blocks < 2" is false
    steps: [{name: a, always: "blocks < 2"}]
  - name: until-never
    verdict: Failed
    reason: did not become true within 1s
    steps: [{name: a, until: "blocks >= 1000", for: 1s}]
  - name: second-step-fails
    verdict: Failed
    reason: ^step "b".*height < 0
    steps:
      - {name: a, until: "blocks >= 1"}
      - {name: b, always: "height < 0"}
      - {name: c}
  - name: division-by-zero
    verdict: Error
    reason: division by zero
    steps: [{name: a, always: "1 / equivocations == 0", for: 1s}]
  - name: always-of-the-test
    verdict: Failed
    reason: always "blocks < 4" is false
    always: "blocks < 4"
    steps:
      - {name: a, until: "blocks >= 2"}
      - {name: b, until: "blocks >= 2"}
  - name: always-of-the-test-holds
    verdict: Passed
    always: "onlineStake > 0.67"
    steps:
      - {name: a, stop: [dave], until: "blocks >= 2"}
      - {name: b, until: "lag == 0"}
  - name: after
    verdict: Passed
    steps: [{name: a, disconnect: [dave], until: "blocks >= 3", after: "blocks >= 3 && heights.dave < height"}]
  - name: after-false
    verdict: Failed
    reason: after "blocks < 2" is false
    steps: [{name: a, until: "blocks >= 2", after: "blocks < 2"}]
  - name: balance-without-staking
    verdict: Passed
    network: {validators: [{name: alice, stake: 1}], ledger: {devAccounts: {count: 1, balance: 5000}}}
    steps: [{name: a, until: "balance.dev0 == 5000"}]

  # Quorums
  - name: one-stopped
    verdict: Passed
    steps:
      - {name: a, stop: [alice], until: "blocks >= 2", always: "onlineStake <= 0.7"}
      - {name: b, until: "lag == 0"}
  - name: two-stopped
    verdict: Failed
    reason: "no quorum: 57 of 100"
    steps: [{name: a, stop: [carol, dave], until: "blocks >= 5", for: 3s}]
  - name: all-stopped
    verdict: Passed
    steps:
      - {name: a, stop: [alice, bob, carol, dave], always: "blocks == 0 && onlineStake == 0.0", for: 1s}
      - {name: b, until: "blocks >= 2"}
  - name: one-disconnected
    verdict: Passed
    steps: [{name: a, disconnect: [dave], until: "lag >= 2 && heights.dave < heights.alice"}]
  - name: majority-disconnected
    verdict: Passed
    steps: [{name: a, disconnect: [bob, carol, dave], until: "blocks >= 3 && onlineStake == 0.7"}]
  - name: disconnected-lags
    verdict: Failed
    reason: always "lag < 2" is false
    steps: [{name: a, disconnect: [dave], always: "lag < 2"}]
  - name: halves
    verdict: Passed
    steps: [{name: a, disconnect: [alice, dave], always: "blocks <= 1", for: 3s}]
  - name: halt-is-a-block-time
    verdict: Failed
    reason: "maxBlockTime.*no quorum: 50 of 100"
    steps: [{name: a, disconnect: [alice, dave], always: "maxBlockTime < duration('2s')"}]
  - name: exactly-two-thirds
    verdict: Failed
    reason: "no quorum: 2 of 3"
    network: {validators: [{name: alice, stake: 1}, {name: bob, stake: 1}, {name: carol, stake: 1}]}
    steps: [{name: a, disconnect: [carol], until: "blocks >= 3", for: 3s}]
  - name: three-groups
    verdict: Failed
    reason: "no quorum: 43 of 100"
    steps: [{name: a, partition: [[alice], [bob], [carol, dave]], until: "blocks >= 3", for: 3s}]
  - name: partition-with-quorum
    verdict: Passed
    steps: [{name: a, partition: [[alice, bob, dave], [carol]], until: "blocks >= 3 && lag >= 1"}]
  - name: partition-changes
    verdict: Passed
    steps:
      - {name: a, partition: [[alice], [bob], [carol], [dave]], always: "onlineStake <= 0.3", for: 1s}
      - {name: b, partition: [[alice]], until: "blocks >= 3"}
  - name: delay
    verdict: Passed
    steps: [{name: a, delay: {by: 150ms}, until: "blocks >= 2"}]
  - name: delay-fails-rounds
    verdict: Failed
    reason: always "maxRound == 0" is false
    steps: [{name: a, delay: {by: 2s}, always: "maxRound == 0", for: 2m}]

  # Load
  - name: load
    verdict: Passed
    rate: 10
    steps: [{name: a, until: "load.committed >= 15 && load.p99 >= load.p50"}]
  - name: load-with-restart
    verdict: Passed
    rate: 5
    steps: [{name: a, stop: [alice], until: "load.committed >= 10"}]
  - name: load-follows-a-new-node
    verdict: Passed
    network: {validators: [{name: alice, stake: 10}]}
    rate: 5
    steps:
      - {name: a, apply: {validators: [{name: eve, stake: 90}]}, until: "won.eve >= 1", for: 3m}
      - {name: b, stop: [alice], until: "load.committed >= 10"}
  - name: load-outlasts-its-nodes
    verdict: Passed
    network: {validators: [{name: alice, stake: 10, replicas: 2}]}
    rate: 5
    steps:
      - {name: a, apply: {validators: [{name: eve, stake: 90}]}, until: "won.eve >= 1", for: 3m}
      - {name: b, apply: {validators: [{name: alice, stake: 10, replicas: 1}]}, until: "true", for: 3m}
      - {name: c, stop: [alice], until: "load.committed >= 10"}
  - name: load-without-nodes
    verdict: Failed
    reason: load.committed = 0.*no quorum
    rate: 5
    steps: [{name: a, stop: [alice, bob, carol, dave], until: "load.committed >= 1", for: 4s}]
  - name: load-fills-the-pool
    verdict: Passed
    rate: 10
    steps: [{name: a, disconnect: [carol, dave], until: "pool >= 10"}]
  - name: latency-during-halt
    verdict: Failed
    reason: load.p99.*no quorum
    rate: 5
    steps: [{name: a, disconnect: [carol, dave], always: "load.p99 < duration('3s')"}]
  - name: latency-after-halt
    verdict: Failed
    reason: ^step "b".*load.p99
    rate: 5
    steps:
      - {name: a, disconnect: [carol, dave], for: 4s}
      - {name: b, always: "load.p99 < duration('2s')"}
  - name: rate-not-reached
    verdict: Passed
    reason: rate|per second
    network:
      validators: [{name: alice, stake: 1}]
      builder: {when: "pool.size >= 1", maxRecords: 25}
      faucet: {enabled: true, maxAmount: 1}
    rate: 200
    steps: [{name: a, for: 8s}]

  # Misbehavior
  - name: equivocate
    verdict: Passed
    steps: [{name: a, equivocate: [dave], until: "blocks >= 2 && equivocations >= 1"}]
  - name: equivocation-counts
    verdict: Failed
    reason: always "equivocations == 0" is false
    network: {} # evidence can arrive after the verdict
    steps: [{name: a, equivocate: [dave], always: "equivocations == 0"}]
  - name: withhold
    verdict: Passed
    steps: [{name: a, withhold: [alice], until: "blocks >= 2 && missed.alice >= 1", for: 2m}]
  - name: two-withhold
    verdict: Failed
    reason: no quorum
    steps: [{name: a, withhold: [alice, bob], always: "maxBlockTime < duration('3s')"}]
  - name: censor
    verdict: Passed
    rate: 5
    steps: [{name: a, censor: [alice, bob], until: "load.committed >= 5"}]
  - name: all-censor
    verdict: Failed
    reason: load.p99
    rate: 5
    steps: [{name: a, censor: [alice, bob, carol, dave], always: "load.p99 < duration('3s')"}]
  - name: wipe
    verdict: Passed
    steps:
      - {name: a, until: "blocks >= 2"}
      - {name: b, wipe: [dave], until: "blocks >= 3 && lag == 0 && restarts.dave == 1", for: 2m}
      - {name: c, disconnect: [alice], until: "blocks >= 3"}
  - name: fault-without-effect
    verdict: Error
    reason: effect
    network: {validators: [{name: alice, stake: 3}, {name: bob, stake: 1}], builder: {when: "pool.size >= 1"}}
    steps: [{name: a, withhold: [bob], for: 2s}]

  # Other networks, and edits
  - name: idle
    verdict: Passed
    network: {validators: [{name: alice, stake: 1}], builder: {when: "pool.span >= duration('3m')"}}
    steps: [{name: a, always: "blocks == 0", for: 2s}]
  - name: full-node-lags
    verdict: Passed
    network: {validators: [{name: alice, stake: 1}, {name: api, stake: 0}]}
    steps: [{name: a, disconnect: [api], until: "lag >= 2 && onlineStake == 1.0"}]
  - name: join
    verdict: Passed
    network: {validators: [{name: alice, stake: 30}]}
    steps: [{name: a, apply: {validators: [{name: eve, stake: 30}]}, until: "won.eve >= 1", for: 3m}]
  - name: stake-while-away
    verdict: Passed
    network: {validators: [{name: alice, stake: 1}, {name: bob, stake: 10}]}
    steps:
      - {name: a, disconnect: [alice], until: "lag >= 1"}
      - {name: b, disconnect: [alice], apply: {validators: [{name: bob, stake: 20}]}, until: "blocks >= 1"}
  - name: new-stake-counts
    verdict: Failed
    reason: ^step "b".*onlineStake = 0.0196.*bob stopped
    network: {validators: [{name: alice, stake: 10}, {name: bob, stake: 1}]}
    steps:
      - {name: a, apply: {validators: [{name: bob, stake: 500}]}, until: "true", for: 3m}
      - {name: b, stop: [bob], always: "onlineStake > 0.67", for: 1s}
  - name: new-rule
    verdict: Passed
    network: {validators: [{name: alice, stake: 1}], builder: {when: "pool.size >= 1"}}
    steps: [{name: a, apply: {builder: {when: "true"}}, until: "blocks >= 2 && restarts.alice == 1", for: 3m}]
  - name: rollout-blocked
    verdict: Failed
    reason: allowQuorumLoss
    network: {validators: [{name: alice, stake: 1}], disruption: {allowQuorumLoss: false}}
    steps: [{name: a, apply: {builder: {when: "true"}}, until: "height >= 0", for: 10s}]

  # What happens between two polls
  - name: block-in-flight
    verdict: Failed
    reason: ^step "b".*did not become true
    network: {builder: {when: "true"}, consensus: {minBlockInterval: 20ms, proposeTimeout: 2s}}
    steps:
      - {name: a, delay: {by: 200ms}, until: "blocks >= 2"}
      - {name: b, delay: {by: 200ms}, withhold: [alice, bob], until: "blocks >= 1", for: 5s}
  - name: transfers-in-flight
    verdict: Failed
    reason: ^step "b".*load.committed = 0
    network: {builder: {when: "true"}, consensus: {minBlockInterval: 20ms, proposeTimeout: 2s}}
    rate: 10
    steps:
      - {name: a, delay: {by: 200ms}, until: "blocks >= 2"}
      - {name: b, delay: {by: 200ms}, censor: [alice, bob, carol, dave], until: "load.committed >= 1", for: 5s}
  - name: wipe-is-an-outage
    verdict: Failed
    reason: heights.dave = 0, onlineStake = 0.8
    network: {} # dave is not restored at the verdict
    steps:
      - {name: a, until: "heights.dave >= 1"}
      - {name: b, wipe: [dave], until: "true", always: "heights.dave >= 1 || onlineStake == 1.0"}
  - name: outages-take-turns
    verdict: Passed
    always: "onlineStake > 0.67"
    steps:
      - {name: a, stop: [dave], until: "blocks >= 1"}
      - {name: b, stop: [carol], until: "blocks >= 1", always: "onlineStake == 0.77"}
      - {name: c, disconnect: [bob], until: "blocks >= 1", always: "onlineStake == 0.73"}
      - {name: d, wipe: [dave], until: "blocks >= 1", always: "onlineStake >= 0.8"}
  - name: stopped-twice-stays-down
    verdict: Passed
    always: "onlineStake >= 0.53"
    steps:
      - {name: a, stop: [carol, dave], for: 1s}
      - {name: b, stop: [bob, dave], for: 1s, after: "restarts.dave == 0 && restarts.carol == 1"}
  - name: restart-into-a-fault
    verdict: Passed
    network: {builder: {when: "true"}}
    steps:
      - {name: a, stop: [dave], until: "blocks >= 6"}
      - {name: b, disconnect: [dave], for: 1s, always: "heights.dave + 6 <= height"}
  - name: edit-restarts-before-the-faults
    verdict: Failed
    reason: always "onlineStake > 0.67" is false
    network: {validators: [{name: alice, stake: 1}]}
    rate: 5
    steps: [{name: a, censor: [alice], apply: {builder: {maxRecords: 500}}, until: "true", always: "onlineStake > 0.67", for: 3m}]
  - name: block-time-below-limit
    verdict: Passed
    network: &steady
      validators: [{name: alice, stake: 1}]
      builder: {when: "true"}
      consensus: {minBlockInterval: 2s, proposeTimeout: 5s}
    steps: [{name: a, always: "maxBlockTime < duration('2800ms')", until: "blocks >= 5"}]
  - name: block-time-above-limit
    verdict: Failed
    reason: always "maxBlockTime < duration..1950ms.." is false
    network: *steady
    steps: [{name: a, always: "maxBlockTime < duration('1950ms')", until: "blocks >= 2"}]
  - name: restart-of-the-quorum
    verdict: Failed
    reason: always "onlineStake > 0.67" is false
    network: {validators: [{name: alice, stake: 1}]}
    steps:
      - {name: a, apply: {builder: {maxRecords: 500}}, until: "restarts.alice == 1", always: "onlineStake > 0.67", for: 3m}
  - name: rule-ends-the-chain
    verdict: Error
    reason: rule
    network: {builder: {when: "height <= 8"}}
    steps: [{name: a, stop: [dave], for: 6s}, {name: b, until: "height == 8"}]

  # Causes
  - name: isolated-equivocator
    verdict: Error
    mistake: true
    reason: dave is cut off
    steps: [{name: a, equivocate: [dave], disconnect: [dave], for: 4s}]
  - name: cause-is-the-block-size
    verdict: Failed
    reason: pool changed.*builder.maxRecords of 5
    network: {validators: [{name: alice, stake: 1}], builder: {when: "true", maxRecords: 5}}
    rate: 30
    steps: [{name: a, until: "blocks >= 2"}, {name: b, always: "pool < 100"}]
  - name: rule-starves-the-load
    verdict: Error
    neverStarts: true
    reason: load has not started.*builder rule
    network: {validators: [{name: alice, stake: 1}], builder: {when: "pool.size >= 1 && pool.size < 10"}}
    rate: 4
    steps: [{name: a, until: "blocks >= 6"}]

  # Mistakes
  - name: unknown-validator
    verdict: Error
    mistake: true
    reason: mallory
    steps: [{name: a, stop: [mallory]}]
  - name: unknown-variable
    verdict: Error
    mistake: true
    reason: undeclared reference to 'blokcs'
    steps: [{name: a, until: "blokcs >= 1"}]
  - name: unknown-winner
    verdict: Error
    mistake: true
    reason: alcie
    steps: [{name: a, until: "won.alcie >= 1"}]
  - name: unknown-field
    verdict: Error
    mistake: true
    reason: imgae
    steps: [{name: a, apply: {imgae: posnet}}]
  - name: invalid-rule
    verdict: Error
    mistake: true
    reason: pool.sise
    steps: [{name: a, apply: {builder: {when: "pool.sise >= 1"}}}]
  - name: missing-load
    verdict: Error
    mistake: true
    reason: requires spec.load
    steps: [{name: a, always: "load.rejected == 0"}]
  - name: slowdown-first
    verdict: Error
    mistake: true
    reason: add a step without faults
    rate: 5
    steps: [{name: a, always: "load.slowdown < 1.1"}]
  - name: third-equivocates
    verdict: Error
    mistake: true
    reason: equivocate.*third
    steps: [{name: a, equivocate: [carol, dave]}]
  - name: wipe-all
    verdict: Error
    mistake: true
    reason: wipe.*stake
    steps: [{name: a, wipe: [alice, bob, carol, dave]}]

  # Staking
  - name: delegation-returns
    verdict: Passed
    network: &staking
      validators: &bonds
        - {name: alice, stake: 3000}
        - {name: bob, stake: 2700}
        - {name: carol, stake: 2300}
        - {name: dave, stake: 2000}
      ledger: &funds {blockReward: 0, devAccounts: {count: 2, balance: 5000}}
      builder: {when: "true"}
      consensus: {minBlockInterval: 200ms, proposeTimeout: 1s}
      staking: &rules
        epochBlocks: 5
        unbondingBlocks: 20
        downtime: {windowBlocks: 20, slashPercent: 1, jailBlocks: 20}
    steps:
      - name: a
        delegate: [{account: dev0, validator: dave, amount: 300}, {account: dev0, validator: bob, amount: 100}]
        until: "stake.dave == 2300 && delegated.dev0 == 400 && balance.dev0 == 4600"
      - name: b
        undelegate: [{account: dev0, validator: dave}, {account: dev0, validator: bob, amount: 40}]
        until: "unbonding.dev0 + balance.dev0 == 4940 && stake.dave == 2000"
      - {name: c, until: "balance.dev0 == 4940 && delegated.dev0 == 60 && balance.dev1 == 5000"}
  - name: delegation-above-limit
    verdict: Error
    reason: rejected that dev0 delegates 2001 to dave.*maxDelegationPercent
    network: *staking
    steps: [{name: a, delegate: [{account: dev0, validator: dave, amount: 2001}], until: "true"}]
  - name: nothing-to-undelegate
    verdict: Error
    reason: rejected that dev1 undelegates all from dave
    network: *staking
    steps: [{name: a, undelegate: [{account: dev1, validator: dave}], until: "true"}]
  - name: delegation-without-quorum
    verdict: Error
    reason: delegate had no effect.*no quorum
    network: *staking
    steps:
      - {name: a, disconnect: [carol, dave], delegate: [{account: dev0, validator: bob, amount: 1}], until: "true", for: 3s}
  - name: delegation-makes-a-third
    verdict: Error
    reason: with delegations.*equivocate lists 4000 of 12000
    network: *staking
    steps:
      - {name: a, delegate: [{account: dev0, validator: dave, amount: 2000}], until: "stake.dave == 4000"}
      - {name: b, equivocate: [dave]}
  - name: edit-keeps-delegation-and-slash
    verdict: Passed
    network: *staking
    steps:
      - {name: a, delegate: [{account: dev0, validator: dave, amount: 1000}], until: "stake.dave == 3000 && blocks >= 5"}
      - {name: b, stop: [dave], until: "jailed.dave && burned == 30", for: 2m}
      - {name: c, until: "stake.dave == 2970", for: 2m}
      - {name: d, apply: {validators: [{name: dave, stake: 2500, commissionPercent: 7}]}, until: "true"}
      - {name: e, always: "stake.dave == 3470 && delegated.dev0 == 990 && burned == 30", for: 2s}
  - name: banned-is-replaced
    verdict: Passed
    network: *staking
    steps:
      - {name: a, delegate: [{account: dev0, validator: dave, amount: 1000}], until: "stake.dave == 3000"}
      - {name: b, equivocate: [dave], until: "burned == 150"}
      - name: c
        apply: {validators: [{name: dave, stake: 0}, {name: eve, stake: 2000}]}
        delegate: [{account: dev1, validator: eve, amount: 7}]
        until: "balance.dev0 == 4950 && stake.eve == 2007"
        for: 2m
  - name: stake-follows-a-ban
    verdict: Passed
    network: *staking
    steps: [{name: a, equivocate: [dave], until: "banned.dave"}, {name: b, until: "blocks >= 3", after: "stake.dave == 0"}]
  - name: banned-is-not-raised
    verdict: Failed
    reason: did not match its new spec
    network: *staking
    steps:
      - {name: a, equivocate: [dave], until: "banned.dave"}
      - {name: b, apply: {validators: [{name: dave, stake: 2500}]}, until: "true", for: 4s}
  - name: stop-jails
    verdict: Failed
    reason: "jailed for downtime: dave"
    network: *staking
    steps:
      - {name: a, until: "blocks >= 5"}
      - {name: b, stop: [dave], always: "!jailed.dave", for: 2m}
  - name: final-check-awaits-unjail
    verdict: Passed
    network: *staking
    steps: &jail
      - {name: a, until: "blocks >= 5"}
      - {name: b, withhold: [dave], until: "jailed.dave", for: 2m}
  - name: jailed-for-weeks
    verdict: Error
    reason: dave can return from jail after height
    network: {validators: *bonds, staking: {downtime: {windowBlocks: 10, jailBlocks: 5000000}}}
    steps: *jail
  - name: jailed-never-returns
    verdict: Failed
    reason: dave has not returned from jail.*the pool of dave is empty
    network: {validators: *bonds, staking: {downtime: {windowBlocks: 10, jailBlocks: 1, slashPercent: 100}}}
    steps: *jail
  - name: rollout-jails-no-one
    verdict: Passed
    network: &fast
      validators: *bonds
      ledger: *funds
      builder: {when: "true"}
      consensus: {minBlockInterval: 20ms, proposeTimeout: 1s}
      staking: *rules
    steps:
      - {name: a, until: "blocks >= 25"}
      - {name: b, apply: {builder: {maxRecords: 999}}, until: "restarts.alice == 1", always: "burned == 0", for: 3m}
      - {name: c, until: "blocks >= 25 && lag == 0", always: "burned == 0"}
      - {name: maintenance has ended, disconnect: [alice], until: "jailed.alice", for: 2m}
  - name: halt-jails-no-one
    verdict: Passed
    network: *fast
    steps:
      - {name: a, until: "blocks >= 25"}
      - {name: b, partition: [[alice], [bob], [carol]], always: "blocks <= 1", for: 15s}
      - {name: dave is late, disconnect: [dave], until: "blocks >= 25", always: "burned == 0"}
      - {name: d, until: "blocks >= 25 && lag == 0", always: "burned == 0"}
  - name: rollout-repairs-a-halt
    verdict: Passed
    network: {validators: *bonds, staking: *rules, builder: {when: "false"}}
    steps: [{name: a, apply: {builder: {when: "true"}}, until: "blocks >= 3", always: "burned == 0", for: 3m}]
  - name: short-jail
    verdict: Failed
    reason: always "!jailed.dave" is false
    network:
      validators: *bonds
      builder: {when: "true"}
      consensus: {minBlockInterval: 20ms, proposeTimeout: 1s}
      staking: {epochBlocks: 5, unbondingBlocks: 20, downtime: {windowBlocks: 10, slashPercent: 1, jailBlocks: 1}}
    steps:
      - {name: a, until: "blocks >= 15"}
      - {name: b, withhold: [dave], until: "burned > 0 && !jailed.dave", always: "!jailed.dave", for: 2m}
  - name: downtime-in-the-first-step
    verdict: Failed
    reason: always "burned == 0" is false.*dave
    network: *staking
    steps: [{name: a, stop: [dave], until: "blocks >= 45", always: "burned == 0", for: 2m}]
  - name: slash-outlasts-removal
    verdict: Failed
    reason: ^step "e".*slashed.dave == 0
    network: *staking
    steps:
      - {name: a, until: "blocks >= 5"}
      - {name: b, stop: [dave], until: "slashed.dave == 20", for: 2m}
      - {name: c, apply: {validators: [{name: dave, stake: 0}]}, until: "true", for: 2m}
      - {name: d, until: "blocks >= 30"}
      - {name: e, always: "slashed.dave == 0", for: 1s}
  - name: cause-is-the-slash
    verdict: Failed
    reason: ^step "b".*; .*(ban|slash).*dave|^step "b".*; .*dave.*(ban|slash)
    network: *staking
    steps:
      - {name: a, equivocate: [dave], until: "banned.dave"}
      - {name: b, partition: [[alice], [bob]], always: "burned == 0", for: 2s}
  - name: cause-is-the-ban
    verdict: Failed
    reason: ^step "c".*; .*ban
    network: *staking
    steps:
      - {name: a, equivocate: [dave], until: "banned.dave && stake.dave == 0"}
      - {name: b, until: "blocks >= 2"}
      - {name: c, until: "won.dave >= 1", for: 4s}
  - name: cause-is-the-changed-input
    verdict: Failed
    reason: "stake.dave = 0; stake.dave changed from 2000 to 0 [^;]*; [^;]*banned for double signing: dave[^;]*$"
    # If an epoch ended while dave waits to leave the set, the slash would be a change of its own.
    network: {validators: *bonds, ledger: *funds, staking: {epochBlocks: 1000, unbondingBlocks: 2000}}
    steps: [{name: a, equivocate: [dave], always: "3 * stake.alice < stake.alice + stake.bob + stake.carol + stake.dave"}]
  - name: cause-is-the-awaited-signer
    verdict: Failed
    reason: stake.alice stayed 3000.*changes of stake wait for alice to sign
    network: {validators: *bonds, ledger: *funds, staking: {epochBlocks: 5, downtime: {minSignedPercent: 0}}}
    steps:
      - {name: a, stop: [alice], delegate: [{account: dev0, validator: alice, amount: 2000}], until: "true"}
      - {name: b, stop: [alice], until: "blocks >= 12", after: "stake.alice == 5000"}
  - name: cause-is-a-free-downtime
    verdict: Failed
    reason: slashed.dave stayed 0.*downtime burns nothing, because staking.downtime.slashPercent is 0 \(the default\)
    network: {validators: *bonds, builder: {when: "true"}, staking: {downtime: {windowBlocks: 10}}}
    steps:
      - {name: a, until: "blocks >= 3"}
      - {name: b, stop: [dave], until: "jailed.dave", after: "slashed.dave > 0", for: 2m}
  - name: cause-is-a-free-double-signature
    verdict: Failed
    reason: double signing burns nothing, because staking.doubleSign.slashPercent is 0($|;)
    network: {validators: *bonds, staking: {doubleSign: {slashPercent: 0}}}
    steps: [{name: a, equivocate: [dave], until: "banned.dave", after: "burned > 0"}]
  - name: cause-is-the-window
    verdict: Failed
    reason: jail takes a full window.*staking.downtime.windowBlocks is 100 \(the default\)
    network: &defaults {validators: *bonds, ledger: *funds, staking: {}}
    steps: [{name: a, stop: [dave], until: "jailed.dave", for: 3s}]
  - name: cause-is-no-jail
    verdict: Failed
    reason: no validator is jailed, because staking.downtime.minSignedPercent is 0
    network: {validators: *bonds, staking: {downtime: {minSignedPercent: 0}}}
    steps: [{name: a, stop: [dave], until: "jailed.dave", for: 2s}]
  - name: cause-is-the-jail-term
    verdict: Failed
    reason: dave is jailed until height.*staking.downtime.jailBlocks is 60 \(the default\)
    network: {validators: *bonds, staking: {downtime: {windowBlocks: 10}}}
    steps:
      - {name: a, until: "blocks >= 3"}
      - {name: b, stop: [dave], until: "jailed.dave", for: 2m}
      - {name: c, until: "!jailed.dave", for: 2s}
  - name: cause-is-the-delay-of-weights
    verdict: Failed
    reason: punished validator keeps its stake for 3 blocks|stake of dave becomes 0 with the next block
    network: *staking
    steps: [{name: a, equivocate: [dave], always: "!banned.dave || stake.dave == 0"}]
  - name: cause-is-the-first-draw
    verdict: Failed
    reason: erin is a new validator, and takes part in the draw only from height \d+
    steps:
      - {name: a, apply: {validators: [{name: erin, stake: 10}]}, until: "stake.erin > 0", after: "won.erin >= 1000"}
  - name: cause-is-the-first-draw-with-staking
    verdict: Failed
    reason: erin is a new validator, and takes part in the draw only from height \d+
    network: {validators: *bonds, staking: {epochBlocks: 5}}
    steps:
      - {name: a, apply: {validators: [{name: erin, stake: 1000}]}, until: "stake.erin > 0", after: "rewards.erin >= 1000"}
  - name: cause-is-the-epoch
    verdict: Failed
    reason: rewards count as stake after the epoch ends with block 1001, and staking.epochBlocks is 1000
    network: {validators: [{name: alice, stake: 3000}], staking: {epochBlocks: 1000, unbondingBlocks: 1000}}
    steps: [{name: a, until: "rewards.alice > 0", after: "stake.alice > 3000"}]
  - name: cause-is-the-unbonding
    verdict: Failed
    reason: staking.unbondingBlocks is 200 \(the default\)
    network: {validators: *bonds, ledger: *funds, staking: {epochBlocks: 2}}
    steps:
      - {name: a, delegate: [{account: dev0, validator: dave, amount: 300}], until: "delegated.dev0 == 300"}
      - {name: b, undelegate: [{account: dev0, validator: dave}], until: "true", after: "balance.dev0 == 5000"}
  - name: cause-is-no-reward
    verdict: Failed
    reason: stake earns nothing, because ledger.blockReward is 0
    network: *defaults
    steps: [{name: a, until: "blocks >= 2", after: "rewards.alice > 0"}]
  - name: jailed-without-staking
    verdict: Error
    mistake: true
    reason: jailed requires staking
    steps: [{name: a, always: "!jailed.dave"}]
  - name: every-name-is-in-jailed
    verdict: Error
    mistake: true
    reason: every name is in jailed
    steps: [{name: a, until: "'dave' in jailed"}]
  - name: jailed-is-never-empty
    verdict: Error
    mistake: true
    reason: every name is in jailed
    network: *staking
    steps: [{name: a, until: "!jailed.bob && jailed != {}"}]
  - name: delegated-without-account
    verdict: Error
    mistake: true
    reason: every name is in delegated.*delegated.dev0
    network: *staking
    steps: [{name: a, until: "delegated == {}"}]
  - name: replica-is-no-subtraction
    verdict: Error
    mistake: true
    reason: stake.a-1 is a subtraction.*stake\['a-1'\]
    network: &replicas {validators: [{name: a, stake: 10, replicas: 2}]}
    steps: [{name: a, until: "stake.a-1 > 0"}]
  - name: replica-and-subtraction
    verdict: Passed
    network: *replicas
    steps: [{name: a, until: "stake['a-1'] == 10 && stake.a - 1 == 9 && stake.a-10 == 0"}]
  - name: edit-adds-staking
    verdict: Error
    mistake: true
    reason: staking is part of the genesis
    steps: [{name: a, apply: {staking: {}}}]
  - name: unknown-delegator
    verdict: Error
    mistake: true
    reason: dave is no dev account
    network: *staking
    steps: [{name: a, until: "delegated.dave > 0"}]
  - name: one-validator-outruns-its-peers
    verdict: Passed
    network:
      validators: [{name: alice, stake: 100000}, {name: bob, stake: 1}, {name: carol, stake: 1}]
      builder: {when: "height < 400 || pool.size > 0"}
      consensus: {minBlockInterval: 0s}
    steps: [{name: a, until: "height >= 399"}]
