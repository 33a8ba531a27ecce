---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: postests.posnet.dev
spec:
  group: posnet.dev
  names:
    kind: PosTest
    listKind: PosTestList
    plural: postests
    singular: postest
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.network
      name: Network
      type: string
    - jsonPath: .status.verdict
      name: Verdict
      type: string
    - jsonPath: .status.step
      name: Step
      type: string
    - jsonPath: .status.conditions[?(@.type=="Finished")].message
      name: Message
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          PosTest tests a network once: it applies faults and load step by step, and reports a verdict.

          The name has at most 50 characters, because the names of pods that generate the load are longer.
        properties:
          apiVersion:
            description: 'APIVersion defines the versioned schema of this representation
              of an object. Servers should convert recognized schemas to the latest
              internal value, and may reject unrecognized values. More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources'
            type: string
          kind:
            description: 'Kind is a string value representing the REST resource this
              object represents. Servers may infer this from the endpoint the client
              submits requests to. Cannot be updated. In CamelCase. More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds'
            type: string
          metadata:
            type: object
          spec:
            description: spec is the test. It is immutable.
            properties:
              always:
                description: always is a CEL expression that must not become false
                  from the first step until the verdict, also between steps. Its counters,
                  such as blocks, cover that whole time.
                maxLength: 1024
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: a test runs once and is immutable; create a new one with
                    another name
                  rule: self == oldSelf
              load:
                description: load sends transfers from the first step until the last
                  one has ended.
                properties:
                  dataBytes:
                    description: dataBytes is the size of the random data in each
                      transfer. The network's ledger.maxDataBytes must allow it.
                    format: int32
                    maximum: 4096
                    minimum: 0
                    type: integer
                  image:
                    description: image of the load generator's pod. The default is
                      spec.image of the network. It has no effect on a laptop.
                    maxLength: 512
                    minLength: 1
                    type: string
                  rate:
                    description: rate is the number of transfers per second.
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                  resources:
                    description: resources of the load generator's container. The
                      default is spec.template.resources of the network. With {},
                      it requests 25m of CPU and 64Mi of memory. It has no effect
                      on a laptop.
                    properties:
                      claims:
                        description: |-
                          Claims lists the names of resources, defined in spec.resourceClaims, that are used by this container.

                          This field depends on the DynamicResourceAllocation feature gate.

                          This field is immutable. It can only be set for containers.
                        items:
                          description: ResourceClaim references one entry in PodSpec.ResourceClaims.
                          properties:
                            name:
                              description: Name must match the name of one entry in
                                pod.spec.resourceClaims of the Pod where this field
                                is used. It makes that resource available inside a
                                container.
                              type: string
                            request:
                              description: Request is the name chosen for a request
                                in the referenced claim. If empty, everything from
                                the claim is made available, otherwise only the result
                                of this request.
                              type: string
                          required:
                          - name
                          type: object
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      limits:
                        additionalProperties:
                          not:
                            maxLength: 0
                            maximum: 0
                            minLength: 1
                            minimum: 1
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                          x-kubernetes-preserve-unknown-fields: true
                        description: 'Limits describes the maximum amount of compute
                          resources allowed. More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/'
                        type: object
                      requests:
                        additionalProperties:
                          not:
                            maxLength: 0
                            maximum: 0
                            minLength: 1
                            minimum: 1
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                          x-kubernetes-preserve-unknown-fields: true
                        description: 'Requests describes the minimum amount of compute
                          resources required. If Requests is omitted for a container,
                          it defaults to Limits if that is explicitly specified, otherwise
                          to an implementation-defined value. Requests cannot exceed
                          Limits. More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/'
                        type: object
                    type: object
                required:
                - rate
                type: object
              measures:
                additionalProperties:
                  type: string
                description: measures are up to ten named CEL expressions, each with
                  a number as its result. They are evaluated at the end of each step
                  with the variables of "after", and never affect the verdict. A name
                  has up to 32 letters, digits and underscores, and begins with a
                  letter.
                maxProperties: 10
                minProperties: 1
                type: object
                x-kubernetes-validations:
                - message: the name of a measure has up to 32 letters, digits and
                    underscores, and begins with a letter, as in greedyShare
                  rule: self.all(name, name.matches('^[A-Za-z][A-Za-z0-9_]{0,31}$'))
                - message: a test runs once and is immutable; create a new one with
                    another name
                  rule: self == oldSelf
              network:
                description: network is the name of a PosNetwork in the same namespace.
                  On a laptop, one of the files that you pass to the command must
                  define it.
                maxLength: 24
                minLength: 1
                type: string
              steps:
                description: steps lists up to 50 steps, which run one after another.
                  Without steps, the test waits for some blocks.
                items:
                  description: TestStep is a state of the network, and what must hold
                    in it. Faults end with the step, unless the next one lists them,
                    too.
                  properties:
                    after:
                      description: after is a CEL expression that must be true at
                        the end of the step, while its faults still last.
                      maxLength: 1024
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: self == oldSelf
                    always:
                      description: always is a CEL expression that must not become
                        false during the step.
                      maxLength: 1024
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: self == oldSelf
                    apply:
                      description: apply is an edit of the network's spec. It is merged
                        as in server-side apply, and outlasts the step. A step with
                        "until" also waits for the network to match the new spec.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    censor:
                      description: censor lists validators that propose blocks without
                        records.
                      items:
                        maxLength: 27
                        type: string
                      maxItems: 100
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                      x-kubernetes-validations:
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: self == oldSelf
                    cut:
                      description: cut lists links that lose all messages in one direction.
                      items:
                        description: TestCut selects the messages from some validators
                          to others.
                        properties:
                          from:
                            description: from lists the senders. The default is all
                              validators that are not receivers.
                            items:
                              maxLength: 27
                              type: string
                            maxItems: 100
                            minItems: 1
                            type: array
                            x-kubernetes-list-type: atomic
                          to:
                            description: to lists the receivers. The default is all
                              validators that are not senders.
                            items:
                              maxLength: 27
                              type: string
                            maxItems: 100
                            minItems: 1
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                        x-kubernetes-validations:
                        - message: a cut needs from, to or both
                          rule: has(self.from) || has(self.to)
                      maxItems: 10
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                      x-kubernetes-validations:
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: self == oldSelf
                    delay:
                      description: delay delays messages between validators.
                      properties:
                        by:
                          description: by is how much later messages arrive; 1ms to
                            10s.
                          maxLength: 20
                          type: string
                          x-kubernetes-validations:
                          - message: by must be a duration from 1ms to 10s, such as
                              200ms
                            rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(us|µs|ms|s|m|h))+$')
                              && duration(self) >= duration('1ms') && duration(self)
                              <= duration('10s')
                          - message: a test runs once and is immutable; create a new
                              one with another name
                            rule: duration(self) == duration(oldSelf)
                        validators:
                          description: validators limits the delay to the messages
                            that these validators send or receive. By default, all
                            messages are delayed.
                          items:
                            maxLength: 27
                            type: string
                          maxItems: 100
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: set
                          x-kubernetes-validations:
                          - message: a test runs once and is immutable; create a new
                              one with another name
                            rule: self == oldSelf
                      required:
                      - by
                      type: object
                      x-kubernetes-validations:
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: has(self.validators) == has(oldSelf.validators)
                    delegate:
                      description: delegate lists delegations of dev accounts, which
                        stay in place. The step does not end before they are committed.
                        It requires a network with staking.
                      items:
                        description: TestDelegation moves tokens between a dev account
                          and the pool of a validator.
                        properties:
                          account:
                            description: account is the name of a dev account, such
                              as dev0.
                            maxLength: 5
                            type: string
                            x-kubernetes-validations:
                            - message: an account of a test is one of dev0 to dev99
                              rule: self.matches('^dev[1-9]?[0-9]$')
                          amount:
                            description: amount is the number of tokens. Without it,
                              "undelegate" withdraws everything.
                            format: int64
                            maximum: 9007199254740991
                            minimum: 1
                            type: integer
                          validator:
                            description: validator is the name of a validator.
                            maxLength: 27
                            minLength: 1
                            type: string
                        required:
                        - account
                        - validator
                        type: object
                      maxItems: 10
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                      x-kubernetes-validations:
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: self == oldSelf
                      - message: each delegation needs an amount
                        rule: self.all(d, has(d.amount))
                    disconnect:
                      description: disconnect lists validators that exchange messages
                        only with each other. Clients still reach them.
                      items:
                        maxLength: 27
                        type: string
                      maxItems: 100
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                      x-kubernetes-validations:
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: self == oldSelf
                    equivocate:
                      description: equivocate lists validators that sign conflicting
                        proposals and votes for different peers. Together they must
                        have less than a third of the stake. In a cluster, it requires
                        allowDestructiveTests.
                      items:
                        maxLength: 27
                        type: string
                      maxItems: 100
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                      x-kubernetes-validations:
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: self == oldSelf
                    for:
                      default: 1m
                      description: for is the duration of the step, from 1s to 24h.
                        In a step with "until", it is the time limit. The default
                        is 1m.
                      maxLength: 20
                      type: string
                      x-kubernetes-validations:
                      - message: for must be a duration from 1s to 24h, such as 30s
                          or 5m
                        rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(us|µs|ms|s|m|h))+$')
                          && duration(self) >= duration('1s') && duration(self) <=
                          duration('24h')
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: duration(self) == duration(oldSelf)
                    forge:
                      description: forge lists validators that propose invalid blocks,
                        each with another flaw. No validator may vote for them.
                      items:
                        maxLength: 27
                        type: string
                      maxItems: 100
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                      x-kubernetes-validations:
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: self == oldSelf
                    name:
                      description: name of the step, for reports.
                      maxLength: 64
                      minLength: 1
                      type: string
                    partition:
                      description: partition lists groups of validators that exchange
                        messages only within their group. Validators that are not
                        listed form one more group.
                      items:
                        items:
                          type: string
                        maxItems: 100
                        minItems: 1
                        type: array
                      maxItems: 100
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                      x-kubernetes-validations:
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: self == oldSelf
                    probe:
                      description: probe names a node to which the test sends valid
                        and invalid records. The node must reject the invalid ones,
                        exchange the valid ones with a peer, and respond to all operations
                        as that peer does. If it holds stake, it must also win a block
                        with records. A later probe also checks that the node still
                        has the results of the earlier one. The step's time limit
                        applies to each of these rules. A probe requires a load, and
                        a step without faults or "apply".
                      maxLength: 27
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: self == oldSelf
                    stop:
                      description: stop lists validators that are killed at the start
                        of the step, and restarted at its end.
                      items:
                        maxLength: 27
                        type: string
                      maxItems: 100
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                      x-kubernetes-validations:
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: self == oldSelf
                    undelegate:
                      description: undelegate lists delegations to withdraw. They
                        are sent once the step's new delegations are committed.
                      items:
                        description: TestDelegation moves tokens between a dev account
                          and the pool of a validator.
                        properties:
                          account:
                            description: account is the name of a dev account, such
                              as dev0.
                            maxLength: 5
                            type: string
                            x-kubernetes-validations:
                            - message: an account of a test is one of dev0 to dev99
                              rule: self.matches('^dev[1-9]?[0-9]$')
                          amount:
                            description: amount is the number of tokens. Without it,
                              "undelegate" withdraws everything.
                            format: int64
                            maximum: 9007199254740991
                            minimum: 1
                            type: integer
                          validator:
                            description: validator is the name of a validator.
                            maxLength: 27
                            minLength: 1
                            type: string
                        required:
                        - account
                        - validator
                        type: object
                      maxItems: 10
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                      x-kubernetes-validations:
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: self == oldSelf
                    until:
                      description: until is a CEL expression that ends the step. It
                        must become true within the time limit that "for" sets.
                      maxLength: 1024
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: self == oldSelf
                    wipe:
                      description: wipe lists validators that restart with an empty
                        data directory at the start of the step. The others must be
                        able to restore them. In a cluster, it requires allowDestructiveTests.
                      items:
                        maxLength: 27
                        type: string
                      maxItems: 100
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                      x-kubernetes-validations:
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: self == oldSelf
                    withhold:
                      description: withhold lists validators that stay connected,
                        but send no proposals or votes.
                      items:
                        maxLength: 27
                        type: string
                      maxItems: 100
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                      x-kubernetes-validations:
                      - message: a test runs once and is immutable; create a new one
                          with another name
                        rule: self == oldSelf
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - fieldPath: .stop
                    message: 'a stopped validator exchanges no messages: list it in
                      stop or in disconnect, not in both'
                    rule: '!has(self.stop) || !self.stop.exists(v, has(self.disconnect)
                      && v in self.disconnect)'
                  - message: a test runs once and is immutable; create a new one with
                      another name
                    rule: has(self.disconnect) == has(oldSelf.disconnect) && has(self.delay)
                      == has(oldSelf.delay) && has(self.stop) == has(oldSelf.stop)
                      && has(self.partition) == has(oldSelf.partition) && has(self.equivocate)
                      == has(oldSelf.equivocate) && has(self.withhold) == has(oldSelf.withhold)
                      && has(self.censor) == has(oldSelf.censor) && has(self.wipe)
                      == has(oldSelf.wipe) && has(self.delegate) == has(oldSelf.delegate)
                      && has(self.undelegate) == has(oldSelf.undelegate) && has(self.apply)
                      == has(oldSelf.apply) && has(self.until) == has(oldSelf.until)
                      && has(self.always) == has(oldSelf.always) && has(self.after)
                      == has(oldSelf.after) && has(self.cut) == has(oldSelf.cut) &&
                      has(self.probe) == has(oldSelf.probe) && has(self.forge) ==
                      has(oldSelf.forge) && (!has(self.apply) || self.apply == oldSelf.apply)
                maxItems: 50
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
            required:
            - network
            type: object
            x-kubernetes-validations:
            - message: a test runs once and is immutable; create a new one with another
                name
              rule: 'self.network == oldSelf.network && has(self.always) == has(oldSelf.always)
                && has(self.measures) == has(oldSelf.measures) && has(self.load) ==
                has(oldSelf.load) && (!has(self.load) || self.load == oldSelf.load)
                && (has(self.steps) ? self.steps.map(s, s.name) : []) == (has(oldSelf.steps)
                ? oldSelf.steps.map(s, s.name) : [])'
          status:
            default:
              observedGeneration: -1
            description: status is the progress and the result. Until the operator
              writes it, observedGeneration is -1.
            properties:
              cause:
                description: cause states in one line what was observed when the test
                  did not pass.
                type: string
              checks:
                description: checks lists everything that the test requires. The test
                  passes if all checks hold.
                items:
                  description: TestCheck is one requirement of a test.
                  properties:
                    description:
                      description: description says what is required. For "until"
                        and "always", it is the expression.
                      type: string
                    evidence:
                      description: evidence is the observation that decided the check,
                        or the reason why none did.
                      type: string
                    height:
                      description: height of the network at that time.
                      format: int64
                      type: integer
                    name:
                      description: name is a field of the step, such as "until" or
                        "stop", or a built-in check, such as "agreement".
                      type: string
                    result:
                      description: result of the check.
                      enum:
                      - Unknown
                      - Held
                      - Violated
                      type: string
                    step:
                      description: step is the name of the step. It is empty for a
                        check of the whole test.
                      type: string
                    time:
                      description: time of this observation.
                      format: date-time
                      type: string
                    zeroInputs:
                      description: zeroInputs names the variables of a violated expression
                        that were 0 or false, separated by commas.
                      type: string
                  required:
                  - name
                  - result
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              completionTime:
                description: completionTime is when the test finished.
                format: date-time
                type: string
              conditions:
                description: conditions lists Finished, Ready and Stalled.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: lastTransitionTime is the last time the condition
                        transitioned from one status to another. This should be when
                        the underlying condition changed.  If that is not known, then
                        using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: message is a human readable message indicating
                        details about the transition. This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: observedGeneration represents the .metadata.generation
                        that the condition was set based upon. For instance, if .metadata.generation
                        is currently 12, but the .status.conditions[x].observedGeneration
                        is 9, the condition is out of date with respect to the current
                        state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: reason contains a programmatic identifier indicating
                        the reason for the condition's last transition. Producers
                        of specific condition types may define expected values and
                        meanings for this field, and whether the values are considered
                        a guaranteed API. The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              events:
                description: events are up to 100 changes of processes and stakes
                  during the test, oldest first. If there are more, penalties are
                  dropped last.
                items:
                  description: TestEvent is something that happened during a test.
                  properties:
                    account:
                      description: 'account that owns the delegation: the name of
                        a dev account, or else its address.'
                      type: string
                    amount:
                      description: amount in tokens.
                      format: int64
                      type: integer
                    height:
                      description: height of the newest block at that time.
                      format: int64
                      type: integer
                    kind:
                      description: kind is stopped or started for a process, or that
                        of an event of the chain, such as jail.
                      type: string
                    node:
                      description: node is the name of the validator or full node.
                      type: string
                    reason:
                      description: reason of an event of the chain, such as downtime.
                      type: string
                    time:
                      description: time at which it happened.
                      format: date-time
                      type: string
                  required:
                  - kind
                  - time
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              network:
                description: network is the state of the network at the last observation.
                properties:
                  blockTime:
                    description: blockTime is when this block was committed.
                    format: date-time
                    type: string
                  chain:
                    description: chain is the state of the validators. It is removed
                      at the end.
                    properties:
                      burned:
                        description: burned tokens since the genesis.
                        format: int64
                        type: integer
                      height:
                        description: height of that block.
                        format: int64
                        type: integer
                      penalties:
                        additionalProperties:
                          description: ValidatorState says whether a validator may
                            vote. Later releases may add states.
                          type: string
                        description: penalties has the validators that are jailed
                          or banned.
                        type: object
                      rewards:
                        additionalProperties:
                          format: int64
                          type: integer
                        description: rewards of each validator since the genesis,
                          as last reported.
                        type: object
                      slashed:
                        additionalProperties:
                          format: int64
                          type: integer
                        description: slashed tokens of each validator since the genesis,
                          also after its removal.
                        type: object
                      weightChanges:
                        additionalProperties:
                          format: int64
                          type: integer
                        description: weightChanges are what that block adds to them.
                        type: object
                      weights:
                        additionalProperties:
                          format: int64
                          type: integer
                        description: weights are the effective stakes for the next
                          block, by name.
                        type: object
                    type: object
                  counted:
                    description: counted describes the blocks that were built under
                      the faults of the current step.
                    properties:
                      height:
                        description: height of the last block.
                        format: int64
                        type: integer
                      records:
                        description: records in all of them.
                        format: int64
                        type: integer
                    type: object
                  counters:
                    additionalProperties:
                      description: TestNodeCounters are the last observed counters
                        of a node.
                      properties:
                        crashes:
                          description: crashes of this instance.
                          format: int64
                          type: integer
                        evidenceHeight:
                          description: evidenceHeight is the height up to which evidence
                            against the validator is not new.
                          format: int64
                          type: integer
                        instance:
                          description: instance identifies its pod or process.
                          type: string
                        missed:
                          description: missed turns since the genesis.
                          format: int64
                          type: integer
                        uplink:
                          description: uplink is absent if the node has had no bandwidth.
                          properties:
                            busyTime:
                              description: busyTime is how long it was sending in
                                the current step, also before a restart of the node.
                              type: string
                            longestWait:
                              description: longestWait is that of a message in the
                                current step.
                              type: string
                            since:
                              description: since is when the node began to count,
                                by its own clock. Another value means that it has
                                begun again.
                              format: date-time
                              type: string
                            time:
                              description: time is when it read the counters, by the
                                same clock.
                              format: date-time
                              type: string
                            totalBusyTime:
                              description: totalBusyTime is how long the line was
                                sending between these two.
                              type: string
                          type: object
                        won:
                          description: won blocks since the genesis.
                          format: int64
                          type: integer
                      type: object
                    description: counters of each node, with which the next observation
                      is compared. They are removed at the end.
                    type: object
                  equivocations:
                    description: equivocations is the number of pieces of evidence
                      that were observed since the test began.
                    format: int64
                    type: integer
                  evidence:
                    description: evidence is the number of equivocations before the
                      test.
                    format: int64
                    type: integer
                  generation:
                    description: generation of the PosNetwork. Edits by others end
                      the test.
                    format: int64
                    type: integer
                  height:
                    description: height of the newest committed block.
                    format: int64
                    type: integer
                  inputs:
                    description: inputs are up to 64 values that expressions read,
                      with their last change. They are removed at the end.
                    items:
                      description: TestedInput is the last change of a value that
                        an expression reads.
                      properties:
                        changes:
                          description: changes is how often the value has changed.
                          format: int64
                          type: integer
                        first:
                          description: first is the value before the first change.
                          type: string
                        firstChangeTime:
                          description: firstChangeTime is the time of that change.
                          format: date-time
                          type: string
                        height:
                          description: height of the newest block at that time.
                          format: int64
                          type: integer
                        name:
                          description: name as in the expression, such as stake.dave.
                          type: string
                        previous:
                          description: previous is the value before the last change.
                          type: string
                        previousTime:
                          description: previousTime is when that was last read.
                          format: date-time
                          type: string
                        readTime:
                          description: readTime is when it was last read.
                          format: date-time
                          type: string
                        scope:
                          description: scope is step or test for a value that counts
                            from the start of one.
                          type: string
                        time:
                          description: time at which this value was first read.
                          format: date-time
                          type: string
                        value:
                          description: value as text.
                          type: string
                      required:
                      - name
                      - readTime
                      - time
                      - value
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  load:
                    description: load has the same for the load generator.
                    properties:
                      betweenSteps:
                        description: betweenSteps is the number of committed transfers
                          that the next step without faults will count.
                        format: int64
                        type: integer
                      instance:
                        description: instance identifies the generator.
                        type: string
                      latency:
                        description: latency is the encoded histogram of all committed
                          transfers.
                        format: byte
                        type: string
                      latencyBeforeStep:
                        description: latencyBeforeStep is the same at the end of the
                          previous step.
                        format: byte
                        type: string
                      regions:
                        additionalProperties:
                          format: byte
                          type: string
                        description: regions has the encoded histogram of each region.
                        type: object
                      regionsBeforeStep:
                        additionalProperties:
                          format: byte
                          type: string
                        description: regionsBeforeStep is the same when the current
                          step began to count.
                        type: object
                      total:
                        description: total counts transfers since it started.
                        properties:
                          committed:
                            description: committed is the number of transfers in blocks.
                            format: int64
                            type: integer
                          committedInStep:
                            description: committedInStep is the number of transfers
                              in the blocks after fromHeight, up to height. Unlike
                              committed, it has none from before the step. Divided
                              by duration, it is the step's rate. It is absent before
                              release 0.10.0.
                            format: int64
                            type: integer
                          due:
                            description: due is the number of transfers that the rate
                              required.
                            format: int64
                            type: integer
                          generatorFellBehind:
                            description: generatorFellBehind is true if too many transfers
                              were late, while the network kept up with those that
                              it got. The rate and the latencies of the step then
                              describe the generator, and not the network.
                            type: boolean
                          late:
                            description: late is the number of transfers that the
                              load generator itself has delayed by over 250 ms. The
                              time in which it has waited for the network does not
                              count.
                            format: int64
                            type: integer
                          p50:
                            description: p50 is the median time from when a transfer
                              was due until it was committed. Transfers that still
                              wait count with their age, if that raises the value.
                            type: string
                          p50IsLowerBound:
                            description: p50IsLowerBound is true if p50 is the age
                              of a transfer that still waits.
                            type: boolean
                          p99:
                            description: p99 is the 99th percentile of the latencies
                              of which p50 is the median.
                            type: string
                          p99IsLowerBound:
                            description: p99IsLowerBound is true if p99 is the age
                              of a transfer that still waits.
                            type: boolean
                          rejected:
                            description: rejected counts rejections because of overload.
                              These transfers are sent again.
                            format: int64
                            type: integer
                          sent:
                            description: sent is the number of transfers that were
                              sent for the first time.
                            format: int64
                            type: integer
                          waiting:
                            description: waiting is the number of transfers that were
                              due, also in earlier steps, and are not committed.
                            format: int64
                            type: integer
                        required:
                        - committed
                        - rejected
                        - sent
                        type: object
                    type: object
                  matches:
                    description: matches is the number of responses of nodes that
                      were compared with others, and were equal.
                    format: int64
                    type: integer
                  nonces:
                    additionalProperties:
                      format: int64
                      type: integer
                    description: nonces of the next records of the dev accounts that
                      the test has used.
                    type: object
                  overall:
                    description: overall has the counters of spec.always.
                    properties:
                      backfill:
                        description: backfill is the progress of the nodes that fetch
                          older blocks, while the step's wipe waits for them.
                        properties:
                          idle:
                            description: idle is true if no node has reported that
                              it fetches blocks.
                            type: boolean
                          position:
                            description: position is a number that falls with progress.
                            format: int64
                            type: integer
                          time:
                            description: time of the last progress.
                            format: date-time
                            type: string
                        required:
                        - time
                        type: object
                      blockSpan:
                        description: blockSpan is the time from the step's first block
                          to its last one. The mean block time follows from it.
                        type: string
                      busiestUplink:
                        description: busiestUplink is absent if no node has a bandwidth.
                        properties:
                          busyTime:
                            description: busyTime is how long its line was sending.
                              Divided by period, it is the used share of the capacity.
                            type: string
                          longestWait:
                            description: longestWait is the longest time from when
                              the node queued a message until its last byte had left.
                              A message that still waits counts with its age.
                            type: string
                          node:
                            description: node is the name of the validator or full
                              node.
                            type: string
                          period:
                            description: period is the time from the step's start
                              to its last observation. It is never less than busyTime.
                            type: string
                        required:
                        - node
                        type: object
                      confirmTime:
                        description: confirmTime is when the nodes last confirmed
                          the faults.
                        format: date-time
                        type: string
                      duration:
                        description: duration is the time since startTime.
                        type: string
                      endTime:
                        description: endTime is when the step got its verdict.
                        format: date-time
                        type: string
                      extension:
                        description: extension is the time that was added to the step's
                          "for". A step is extended while wiped nodes start, and while
                          it waits for the user's command. With --conformance, the
                          extension is the time from the step's start to its last
                          progress.
                        type: string
                      failedRounds:
                        description: failedRounds is the number of rounds that ended
                          without a block, also at a height that is not committed
                          yet.
                        format: int64
                        type: integer
                      finality:
                        description: finality is the time from the header of a block
                          to its first commit. It is absent if no node has reported
                          the commit of a block that counts.
                        properties:
                          blocks:
                            description: blocks is the number of blocks whose commit
                              a node has reported.
                            format: int64
                            type: integer
                          clocksDiffer:
                            description: clocksDiffer is true if a node has reported
                              a commit before the time in the block's header. The
                              step then has no percentiles.
                            type: boolean
                          histogram:
                            description: histogram has the encoded times. It is removed
                              at the end of the step.
                            format: byte
                            type: string
                          p50:
                            description: p50 is the median of these times.
                            type: string
                          p99:
                            description: p99 is their 99th percentile.
                            type: string
                        type: object
                      fromHeight:
                        description: fromHeight is the height at startTime.
                        format: int64
                        type: integer
                      generation:
                        description: generation of the PosNetwork that resulted from
                          apply.
                        format: int64
                        type: integer
                      height:
                        description: height is the height at the end of the step,
                          or the current height while it runs.
                        format: int64
                        type: integer
                      inFlight:
                        description: inFlight is the number of blocks after fromHeight
                          that do not count, because they had votes before the faults
                          took effect.
                        format: int64
                        type: integer
                      latencyByRegion:
                        description: latencyByRegion lists the latency of transfers
                          in each region that has a validator, if the test has a load.
                        items:
                          description: TestRegionLatency is the latency of the load
                            as a client of a region's nodes sees it. It lasts from
                            when a transfer was due until the node that first got
                            it has committed it.
                          properties:
                            committed:
                              description: committed is the number of transfers whose
                                latency has ended in this step.
                              format: int64
                              type: integer
                            p50:
                              description: p50 is the median latency. Transfers that
                                still wait count with their age, if that raises the
                                value. It is absent if the region has no transfer.
                              type: string
                            p50IsLowerBound:
                              description: p50IsLowerBound is true if p50 is the age
                                of a transfer that still waits.
                              type: boolean
                            p99:
                              description: p99 is the 99th percentile of the latencies
                                of which p50 is the median.
                              type: string
                            p99IsLowerBound:
                              description: p99IsLowerBound is true if p99 is the age
                                of a transfer that still waits.
                              type: boolean
                            region:
                              description: region is the name of the region.
                              type: string
                          required:
                          - region
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      load:
                        description: load is the load in this step.
                        properties:
                          committed:
                            description: committed is the number of transfers in blocks.
                            format: int64
                            type: integer
                          committedInStep:
                            description: committedInStep is the number of transfers
                              in the blocks after fromHeight, up to height. Unlike
                              committed, it has none from before the step. Divided
                              by duration, it is the step's rate. It is absent before
                              release 0.10.0.
                            format: int64
                            type: integer
                          due:
                            description: due is the number of transfers that the rate
                              required.
                            format: int64
                            type: integer
                          generatorFellBehind:
                            description: generatorFellBehind is true if too many transfers
                              were late, while the network kept up with those that
                              it got. The rate and the latencies of the step then
                              describe the generator, and not the network.
                            type: boolean
                          late:
                            description: late is the number of transfers that the
                              load generator itself has delayed by over 250 ms. The
                              time in which it has waited for the network does not
                              count.
                            format: int64
                            type: integer
                          p50:
                            description: p50 is the median time from when a transfer
                              was due until it was committed. Transfers that still
                              wait count with their age, if that raises the value.
                            type: string
                          p50IsLowerBound:
                            description: p50IsLowerBound is true if p50 is the age
                              of a transfer that still waits.
                            type: boolean
                          p99:
                            description: p99 is the 99th percentile of the latencies
                              of which p50 is the median.
                            type: string
                          p99IsLowerBound:
                            description: p99IsLowerBound is true if p99 is the age
                              of a transfer that still waits.
                            type: boolean
                          rejected:
                            description: rejected counts rejections because of overload.
                              These transfers are sent again.
                            format: int64
                            type: integer
                          sent:
                            description: sent is the number of transfers that were
                              sent for the first time.
                            format: int64
                            type: integer
                          waiting:
                            description: waiting is the number of transfers that were
                              due, also in earlier steps, and are not committed.
                            format: int64
                            type: integer
                        required:
                        - committed
                        - rejected
                        - sent
                        type: object
                      lostBlocks:
                        description: lostBlocks names the blocks and events that prevent
                          the step's wipe, because no other node has them or gets
                          them.
                        type: string
                      maxBlockTime:
                        description: maxBlockTime is the longest time without a block.
                        type: string
                      maxRound:
                        description: maxRound is the highest round of consensus. It
                          is 0 if every first proposal was committed.
                        format: int64
                        type: integer
                      measures:
                        additionalProperties:
                          type: string
                        description: measures are the values of spec.measures at the
                          end of the step, as decimal numbers such as 0.25 or 1e+06.
                          A measure is absent if it has no finite value, for example
                          after a division by zero.
                        type: object
                      message:
                        description: message says why the step did not pass.
                        type: string
                      messages:
                        description: messages between disconnected validators that
                          nodes have dropped. The faults are confirmed when this number
                          stops growing.
                        format: int64
                        type: integer
                      missed:
                        additionalProperties:
                          format: int64
                          type: integer
                        description: missed is the number of heights at which a validator
                          was drawn, but another one won.
                        type: object
                      name:
                        description: name of the step.
                        type: string
                      records:
                        description: records is the number of committed entries of
                          delegate and undelegate.
                        format: int64
                        type: integer
                      requestTime:
                        description: requestTime is when the faults of the step were
                          requested.
                        format: date-time
                        type: string
                      stake:
                        additionalProperties:
                          format: int64
                          type: integer
                        description: stake is the effective stake of each node at
                          the end of the step, or now while it runs.
                        type: object
                        x-kubernetes-map-type: atomic
                      startTime:
                        description: startTime is when the faults of the step had
                          taken effect.
                        format: date-time
                        type: string
                      verdict:
                        description: verdict of the step. It is empty while the step
                          lasts.
                        enum:
                        - Passed
                        - Failed
                        - Error
                        type: string
                      wiped:
                        description: wiped lists the validators whose data the step
                          has deleted.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      won:
                        additionalProperties:
                          format: int64
                          type: integer
                        description: won is the number of blocks that each validator
                          won.
                        type: object
                    required:
                    - confirmTime
                    - name
                    - requestTime
                    type: object
                  record:
                    description: record is the encoded delegation or undelegation
                      that is signed and not committed yet.
                    format: byte
                    type: string
                  returning:
                    description: returning are the nodes that the previous step took
                      away, and that the current one waits for.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  round:
                    description: round of consensus for the next block.
                    format: int64
                    type: integer
                  spared:
                    description: spared are the nodes that get the faults of the current
                      step only after that wait.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  stakeHeight:
                    description: stakeHeight is the height after which the stakes
                      of the last edit count, with staking.
                    format: int64
                    type: integer
                  termTime:
                    description: termTime is the time of the last block at which the
                      final check waited for stakeHeight, or for the end of a jail
                      term. It is also the last time at which it waited only for a
                      command, or at which a node was replaying the chain. The time
                      limits count from there.
                    format: date-time
                    type: string
                  time:
                    description: time of the observation.
                    format: date-time
                    type: string
                  uid:
                    description: uid of the PosNetwork.
                    type: string
                  won:
                    additionalProperties:
                      format: int64
                      type: integer
                    description: won is the number of blocks that each validator had
                      won before the current step.
                    type: object
                required:
                - blockTime
                - time
                type: object
              nodes:
                description: nodes are the validators and full nodes at the last observation.
                items:
                  description: TestedNode is the state of a validator or full node
                    in a test.
                  properties:
                    height:
                      description: height of its newest block.
                      format: int64
                      type: integer
                    name:
                      description: name of the node.
                      type: string
                    peers:
                      description: peers is the number of connected nodes.
                      format: int64
                      type: integer
                    replicaOf:
                      description: replicaOf is the name of its entry in spec.validators,
                        if that differs from its own.
                      type: string
                    responds:
                      description: responds is false if the node did not respond.
                        Height and round are then the last known ones.
                      type: boolean
                    restarts:
                      description: restarts since the test began, including those
                        that it caused.
                      format: int64
                      type: integer
                    round:
                      description: round of consensus for the next block.
                      format: int64
                      type: integer
                    stake:
                      description: stake on the chain.
                      format: int64
                      type: integer
                    staking:
                      description: staking describes its pool on a network with staking.
                      properties:
                        awaited:
                          description: awaited is true while changes of stake wait
                            for this validator to sign. Without its signature, the
                            new weights would halt the chain.
                          type: boolean
                        commissionPercent:
                          description: commissionPercent on the chain.
                          format: int64
                          type: integer
                        configuredStake:
                          description: configuredStake is the stake of the spec, as
                            the chain last received it.
                          format: int64
                          type: integer
                        countedBlocks:
                          description: countedBlocks is the number of blocks in the
                            downtime window. 0 means that the uptime is unknown.
                          format: int64
                          type: integer
                        delegatedStake:
                          description: delegatedStake is the rest of the pool.
                          format: int64
                          type: integer
                        jailedUntil:
                          description: jailedUntil is the first height at which a
                            jailed validator can return.
                          format: int64
                          type: integer
                        maintenance:
                          description: maintenance is true while the operator restarts
                            the node. Its absences do not count.
                          type: boolean
                        ownStake:
                          description: ownStake is the validator's part of its pool,
                            after rewards and slashing.
                          format: int64
                          type: integer
                        rewards:
                          description: rewards since the genesis, including the commission.
                          format: int64
                          type: integer
                        signedBlocks:
                          description: signedBlocks is how many of them the validator
                            has signed.
                          format: int64
                          type: integer
                        slashed:
                          description: slashed tokens since the genesis, own and delegated.
                          format: int64
                          type: integer
                        state:
                          description: state is Active, Jailed, Banned or Removed.
                          type: string
                      type: object
                    step:
                      description: step of consensus, such as prevote. Without a response,
                        it is stopped or unreachable.
                      type: string
                    voteHeight:
                      description: voteHeight is the newest height at which peers
                        were seen to have its prevote and precommit for a block.
                      format: int64
                      type: integer
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status refers to.
                format: int64
                type: integer
              results:
                description: results lists the numbers of each seed and step in a
                  report of `posnet test --seeds`. The operator ignores it.
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              skippedSteps:
                description: skippedSteps names the steps that have not begun. Once
                  the test has finished, they never will.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              startTime:
                description: startTime is when the test's turn came, and it began
                  to wait for the network to be ready.
                format: date-time
                type: string
              step:
                description: step is the name of the current or last step.
                type: string
              steps:
                description: steps lists the steps that have begun.
                items:
                  description: TestStepStatus is the result of a step. All numbers
                    count from when its faults had taken effect.
                  properties:
                    backfill:
                      description: backfill is the progress of the nodes that fetch
                        older blocks, while the step's wipe waits for them.
                      properties:
                        idle:
                          description: idle is true if no node has reported that it
                            fetches blocks.
                          type: boolean
                        position:
                          description: position is a number that falls with progress.
                          format: int64
                          type: integer
                        time:
                          description: time of the last progress.
                          format: date-time
                          type: string
                      required:
                      - time
                      type: object
                    blockSpan:
                      description: blockSpan is the time from the step's first block
                        to its last one. The mean block time follows from it.
                      type: string
                    busiestUplink:
                      description: busiestUplink is absent if no node has a bandwidth.
                      properties:
                        busyTime:
                          description: busyTime is how long its line was sending.
                            Divided by period, it is the used share of the capacity.
                          type: string
                        longestWait:
                          description: longestWait is the longest time from when the
                            node queued a message until its last byte had left. A
                            message that still waits counts with its age.
                          type: string
                        node:
                          description: node is the name of the validator or full node.
                          type: string
                        period:
                          description: period is the time from the step's start to
                            its last observation. It is never less than busyTime.
                          type: string
                      required:
                      - node
                      type: object
                    confirmTime:
                      description: confirmTime is when the nodes last confirmed the
                        faults.
                      format: date-time
                      type: string
                    duration:
                      description: duration is the time since startTime.
                      type: string
                    endTime:
                      description: endTime is when the step got its verdict.
                      format: date-time
                      type: string
                    extension:
                      description: extension is the time that was added to the step's
                        "for". A step is extended while wiped nodes start, and while
                        it waits for the user's command. With --conformance, the extension
                        is the time from the step's start to its last progress.
                      type: string
                    failedRounds:
                      description: failedRounds is the number of rounds that ended
                        without a block, also at a height that is not committed yet.
                      format: int64
                      type: integer
                    finality:
                      description: finality is the time from the header of a block
                        to its first commit. It is absent if no node has reported
                        the commit of a block that counts.
                      properties:
                        blocks:
                          description: blocks is the number of blocks whose commit
                            a node has reported.
                          format: int64
                          type: integer
                        clocksDiffer:
                          description: clocksDiffer is true if a node has reported
                            a commit before the time in the block's header. The step
                            then has no percentiles.
                          type: boolean
                        histogram:
                          description: histogram has the encoded times. It is removed
                            at the end of the step.
                          format: byte
                          type: string
                        p50:
                          description: p50 is the median of these times.
                          type: string
                        p99:
                          description: p99 is their 99th percentile.
                          type: string
                      type: object
                    fromHeight:
                      description: fromHeight is the height at startTime.
                      format: int64
                      type: integer
                    generation:
                      description: generation of the PosNetwork that resulted from
                        apply.
                      format: int64
                      type: integer
                    height:
                      description: height is the height at the end of the step, or
                        the current height while it runs.
                      format: int64
                      type: integer
                    inFlight:
                      description: inFlight is the number of blocks after fromHeight
                        that do not count, because they had votes before the faults
                        took effect.
                      format: int64
                      type: integer
                    latencyByRegion:
                      description: latencyByRegion lists the latency of transfers
                        in each region that has a validator, if the test has a load.
                      items:
                        description: TestRegionLatency is the latency of the load
                          as a client of a region's nodes sees it. It lasts from when
                          a transfer was due until the node that first got it has
                          committed it.
                        properties:
                          committed:
                            description: committed is the number of transfers whose
                              latency has ended in this step.
                            format: int64
                            type: integer
                          p50:
                            description: p50 is the median latency. Transfers that
                              still wait count with their age, if that raises the
                              value. It is absent if the region has no transfer.
                            type: string
                          p50IsLowerBound:
                            description: p50IsLowerBound is true if p50 is the age
                              of a transfer that still waits.
                            type: boolean
                          p99:
                            description: p99 is the 99th percentile of the latencies
                              of which p50 is the median.
                            type: string
                          p99IsLowerBound:
                            description: p99IsLowerBound is true if p99 is the age
                              of a transfer that still waits.
                            type: boolean
                          region:
                            description: region is the name of the region.
                            type: string
                        required:
                        - region
                        type: object
                      type: array
                      x-kubernetes-list-type: atomic
                    load:
                      description: load is the load in this step.
                      properties:
                        committed:
                          description: committed is the number of transfers in blocks.
                          format: int64
                          type: integer
                        committedInStep:
                          description: committedInStep is the number of transfers
                            in the blocks after fromHeight, up to height. Unlike committed,
                            it has none from before the step. Divided by duration,
                            it is the step's rate. It is absent before release 0.10.0.
                          format: int64
                          type: integer
                        due:
                          description: due is the number of transfers that the rate
                            required.
                          format: int64
                          type: integer
                        generatorFellBehind:
                          description: generatorFellBehind is true if too many transfers
                            were late, while the network kept up with those that it
                            got. The rate and the latencies of the step then describe
                            the generator, and not the network.
                          type: boolean
                        late:
                          description: late is the number of transfers that the load
                            generator itself has delayed by over 250 ms. The time
                            in which it has waited for the network does not count.
                          format: int64
                          type: integer
                        p50:
                          description: p50 is the median time from when a transfer
                            was due until it was committed. Transfers that still wait
                            count with their age, if that raises the value.
                          type: string
                        p50IsLowerBound:
                          description: p50IsLowerBound is true if p50 is the age of
                            a transfer that still waits.
                          type: boolean
                        p99:
                          description: p99 is the 99th percentile of the latencies
                            of which p50 is the median.
                          type: string
                        p99IsLowerBound:
                          description: p99IsLowerBound is true if p99 is the age of
                            a transfer that still waits.
                          type: boolean
                        rejected:
                          description: rejected counts rejections because of overload.
                            These transfers are sent again.
                          format: int64
                          type: integer
                        sent:
                          description: sent is the number of transfers that were sent
                            for the first time.
                          format: int64
                          type: integer
                        waiting:
                          description: waiting is the number of transfers that were
                            due, also in earlier steps, and are not committed.
                          format: int64
                          type: integer
                      required:
                      - committed
                      - rejected
                      - sent
                      type: object
                    lostBlocks:
                      description: lostBlocks names the blocks and events that prevent
                        the step's wipe, because no other node has them or gets them.
                      type: string
                    maxBlockTime:
                      description: maxBlockTime is the longest time without a block.
                      type: string
                    maxRound:
                      description: maxRound is the highest round of consensus. It
                        is 0 if every first proposal was committed.
                      format: int64
                      type: integer
                    measures:
                      additionalProperties:
                        type: string
                      description: measures are the values of spec.measures at the
                        end of the step, as decimal numbers such as 0.25 or 1e+06.
                        A measure is absent if it has no finite value, for example
                        after a division by zero.
                      type: object
                    message:
                      description: message says why the step did not pass.
                      type: string
                    messages:
                      description: messages between disconnected validators that nodes
                        have dropped. The faults are confirmed when this number stops
                        growing.
                      format: int64
                      type: integer
                    missed:
                      additionalProperties:
                        format: int64
                        type: integer
                      description: missed is the number of heights at which a validator
                        was drawn, but another one won.
                      type: object
                    name:
                      description: name of the step.
                      type: string
                    records:
                      description: records is the number of committed entries of delegate
                        and undelegate.
                      format: int64
                      type: integer
                    requestTime:
                      description: requestTime is when the faults of the step were
                        requested.
                      format: date-time
                      type: string
                    stake:
                      additionalProperties:
                        format: int64
                        type: integer
                      description: stake is the effective stake of each node at the
                        end of the step, or now while it runs.
                      type: object
                      x-kubernetes-map-type: atomic
                    startTime:
                      description: startTime is when the faults of the step had taken
                        effect.
                      format: date-time
                      type: string
                    verdict:
                      description: verdict of the step. It is empty while the step
                        lasts.
                      enum:
                      - Passed
                      - Failed
                      - Error
                      type: string
                    wiped:
                      description: wiped lists the validators whose data the step
                        has deleted.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    won:
                      additionalProperties:
                        format: int64
                        type: integer
                      description: won is the number of blocks that each validator
                        won.
                      type: object
                  required:
                  - confirmTime
                  - name
                  - requestTime
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              timeline:
                description: timeline describes the test from the request of its first
                  step, in at most 200 periods. The longer the test, the longer the
                  periods.
                items:
                  description: TestSample describes the period since the previous
                    sample.
                  properties:
                    committed:
                      description: committed is the number of transfers of the load
                        in blocks.
                      format: int64
                      type: integer
                    connectedStake:
                      description: connectedStake is the lowest stake of the largest
                        group of nodes that ran and were connected.
                      format: int64
                      type: integer
                    failedRounds:
                      description: failedRounds is the number of rounds that ended
                        without a block.
                      format: int64
                      type: integer
                    height:
                      description: height at that time.
                      format: int64
                      type: integer
                    offline:
                      description: offline lists the nodes that did not respond at
                        some time.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    p50:
                      description: p50 is the median latency of the transfers that
                        were committed or waiting. If periods were merged, it is the
                        highest of their medians.
                      type: string
                    p99:
                      description: p99 is the 99th percentile of the latencies of
                        which p50 is the median.
                      type: string
                    time:
                      description: time is the end of the period.
                      format: date-time
                      type: string
                    totalStake:
                      description: totalStake at that moment. It is 0 in the status
                        of earlier releases.
                      format: int64
                      type: integer
                    won:
                      additionalProperties:
                        format: int64
                        type: integer
                      description: won is the number of blocks of each validator that
                        won some.
                      type: object
                  required:
                  - time
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              verdict:
                description: verdict of the test. It is empty until the test has finished.
                enum:
                - Passed
                - Failed
                - Error
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'metadata.name: a test''s name is a DNS label of at most 50 characters:
            lower-case letters, digits and ''-'', beginning with a letter, ending
            with a letter or digit'
          rule: size(self.metadata.name) <= 50 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
    served: true
    storage: true
    subresources:
      status: {}
