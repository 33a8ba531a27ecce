apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: posnetworks.posnet.dev
spec:
  group: posnet.dev
  names:
    kind: PosNetwork
    listKind: PosNetworkList
    plural: posnetworks
    shortNames:
    - posnet
    - pn
    singular: posnetwork
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.readyValidators
      name: Ready
      type: integer
    - jsonPath: .status.validators
      name: Validators
      type: integer
    - jsonPath: .status.height
      name: Height
      type: integer
    - jsonPath: .status.headTime
      name: Last block
      type: date
    - jsonPath: .status.winners[0].validator
      name: Winner
      type: string
    - jsonPath: .status.onlineStake
      name: Online stake
      priority: 1
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          PosNetwork is one proof-of-stake chain and the validators that run it.

          A network's name has at most 24 characters, and so has a validator's: the
          StatefulSet NETWORK-VALIDATOR-REPLICA then keeps within the 52 that Kubernetes
          leaves a StatefulSet's name (63 of a label, less the hash it appends).
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: spec is the network as it should be.
            properties:
              api:
                description: api is the client API of the nodes (TCP port 9000).
                properties:
                  allowedHosts:
                    description: |-
                      allowedHosts are names by which web pages may use the API, such as that of an
                      Ingress, and hosts of such pages. IP addresses and localhost are always allowed.
                      "null" allows pages that are local files.
                    items:
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      type: string
                    maxItems: 100
                    type: array
                    x-kubernetes-list-type: set
                type: object
              builder:
                default: {}
                description: builder is the rule by which a validator makes a candidate
                  block of its pool.
                properties:
                  interval:
                    default: 3s
                    description: |-
                      interval at which the rule is evaluated, beside every change of the pool;
                      10ms to 1h.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: interval must be a duration from 10ms to 1h, such as
                        500ms or 3s
                      rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(us|µs|ms|s|m|h))+$')
                        && duration(self) >= duration('10ms') && duration(self) <=
                        duration('1h')
                  maxBytes:
                    default: 4194304
                    description: |-
                      maxBytes is the most bytes of a candidate block's records, in their canonical
                      encoding.
                    format: int64
                    maximum: 8388608
                    minimum: 256
                    type: integer
                  maxRecords:
                    default: 20000
                    description: maxRecords is the most records of a candidate block.
                    format: int64
                    maximum: 50000
                    minimum: 1
                    type: integer
                  when:
                    default: pool.size >= 3 || idle >= duration('10s')
                    description: |-
                      when is a CEL expression over pool.size, pool.bytes, pool.span, pool.age, idle
                      and height; true means: make a candidate block now.
                    maxLength: 1024
                    minLength: 1
                    type: string
                type: object
              consensus:
                default: {}
                description: consensus is the pace of the agreement.
                properties:
                  minBlockInterval:
                    default: 1s
                    description: minBlockInterval passes at least between two commits;
                      0s to 1h.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: minBlockInterval must be a duration from 0s to 1h,
                        such as 0s, 250ms or 1s
                      rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(us|µs|ms|s|m|h))+$')
                        && duration(self) <= duration('1h')
                  proposeTimeout:
                    default: 3s
                    description: |-
                      proposeTimeout is how long the others wait in round 0 for the drawn validator's
                      block; later rounds wait longer. 10ms to 10m.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: proposeTimeout must be a duration from 10ms to 10m,
                        such as 500ms or 3s
                      rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(us|µs|ms|s|m|h))+$')
                        && duration(self) >= duration('10ms') && duration(self) <=
                        duration('10m')
                type: object
              console:
                default: {}
                description: |-
                  console is the line console (TCP port 9090, for nc). What it says of guests is
                  part of the genesis and does not change while the network lives.
                properties:
                  enabled:
                    default: false
                    description: enabled opens the console.
                    type: boolean
                  guests:
                    default: false
                    description: guests lets people on the console take part in the
                      draw.
                    type: boolean
                    x-kubernetes-validations:
                    - message: guests is part of the genesis, which never changes;
                        to change it, make a new network
                      rule: self == oldSelf
                  maxBalance:
                    default: 1000000
                    description: maxBalance is the most tokens that a guest may weigh.
                    format: int64
                    maximum: 9007199254740991
                    minimum: 1
                    type: integer
                    x-kubernetes-validations:
                    - message: maxBalance is part of the genesis, which never changes;
                        to change it, make a new network
                      rule: self == oldSelf
                  maxGuests:
                    default: 100
                    description: maxGuests is the most guests in the draw at a time.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                    x-kubernetes-validations:
                    - message: maxGuests is part of the genesis, which never changes;
                        to change it, make a new network
                      rule: self == oldSelf
                type: object
                x-kubernetes-validations:
                - fieldPath: .guests
                  message: 'guests come in by the console: console.guests needs console.enabled
                    to be true'
                  rule: '!has(self.guests) || !self.guests || (has(self.enabled) &&
                    self.enabled)'
              disruption:
                default: {}
                description: disruption says what voluntary changes may cost the chain.
                properties:
                  allowQuorumLoss:
                    default: true
                    description: |-
                      allowQuorumLoss lets them pause the chain where that cannot be avoided, which
                      is where one validator holds a third of the stake or more. Nothing is lost.
                    type: boolean
                type: object
              faucet:
                default: {}
                description: |-
                  faucet lets anybody mint tokens: a transfer from the account GENESIS. It is
                  part of the genesis and does not change while the network lives.
                properties:
                  enabled:
                    default: true
                    description: enabled says whether a transfer from GENESIS is accepted.
                    type: boolean
                  maxAmount:
                    default: 1000000
                    description: maxAmount is the most that one such transfer may
                      mint.
                    format: int64
                    maximum: 9007199254740991
                    minimum: 1
                    type: integer
                type: object
                x-kubernetes-validations:
                - message: faucet is part of the genesis, which never changes; to
                    change it, make a new network
                  rule: self == oldSelf
              hibernate:
                default: false
                description: hibernate stops all nodes and keeps their data; set back,
                  the chain goes on.
                type: boolean
              image:
                description: image that the nodes run; by default the one of the operator's
                  own release.
                maxLength: 512
                minLength: 1
                type: string
              ledger:
                default: {}
                description: |-
                  ledger is what the chain starts with and pays out. It is part of the genesis
                  and does not change while the network lives.
                properties:
                  accounts:
                    description: |-
                      accounts that hold tokens from the start; each once, with at most
                      9007199254740991 (2^53 - 1) tokens together.
                    items:
                      description: AccountBalance is what an account holds from the
                        start.
                      properties:
                        account:
                          description: |-
                            account that holds the tokens: 64 hex digits of an ed25519 public key, or,
                            where openAccounts is true, a UUID.
                          maxLength: 64
                          type: string
                          x-kubernetes-validations:
                          - message: an account is an ed25519 public key (64 hex digits)
                              or, where ledger.openAccounts is true, a UUID (8-4-4-4-12
                              hex digits)
                            rule: self.matches('^([0-9a-fA-F]{64}|[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12})$')
                          - message: the account 00000000-0000-0000-0000-000000000000
                              is GENESIS, which mints and holds nothing; give any
                              other account
                            rule: self != '00000000-0000-0000-0000-000000000000'
                        balance:
                          description: balance that the account starts with, a whole
                            number of tokens.
                          format: int64
                          maximum: 9007199254740991
                          minimum: 1
                          type: integer
                      required:
                      - account
                      - balance
                      type: object
                    maxItems: 250
                    type: array
                    x-kubernetes-list-type: atomic
                    x-kubernetes-validations:
                    - message: the balances of all accounts together are more than
                        9007199254740991 (2^53 - 1), which is the most allowed
                      rule: self.map(a, a.balance).sum() <= 9007199254740991
                    - message: an account is there more than once; each is allowed
                        once, upper and lower case being the same
                      messageExpression: '''the account '' + [self.map(a, a.account.lowerAscii())].map(ids,
                        ids.filter(id, ids.indexOf(id) != ids.lastIndexOf(id)))[0][0]
                        + '' is there more than once; each account is allowed once,
                        upper and lower case being the same'''
                      rule: '[self.map(a, a.account.lowerAscii())].all(ids, ids.all(id,
                        ids.indexOf(id) == ids.lastIndexOf(id)))'
                  blockReward:
                    default: 1
                    description: blockReward is minted to the winner of each block.
                    format: int64
                    maximum: 9007199254740991
                    minimum: 0
                    type: integer
                  maxUnsignedPerSecond:
                    default: 100
                    description: |-
                      maxUnsignedPerSecond limits the records without a signature that enter the
                      chain: mints of the faucet, and records of open accounts. Every validator keeps
                      the id of each for two hours, which takes 210 bytes of memory: up to 150 MB with
                      the default.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  openAccounts:
                    default: false
                    description: |-
                      openAccounts allows accounts that have no key (UUIDs): anybody may spend from
                      them. For classrooms.
                    type: boolean
                type: object
                x-kubernetes-validations:
                - message: ledger is part of the genesis, which never changes; to
                    change it, make a new network
                  rule: self == oldSelf
                - fieldPath: .accounts
                  message: an open account (a UUID) can be spent from by anybody,
                    and is allowed only where ledger.openAccounts is true; a keyed
                    account is an ed25519 public key of 64 hex digits
                  rule: self.openAccounts || !has(self.accounts) || self.accounts.all(a,
                    size(a.account) == 64)
              paused:
                default: false
                description: |-
                  paused makes the operator leave the network's objects as they are. The chain
                  itself goes on.
                type: boolean
              storage:
                default: {}
                description: storage is the volume of each validator.
                properties:
                  keepBlocks:
                    default: 100000
                    description: |-
                      keepBlocks is the minimum number of newest blocks that each node keeps. Older blocks
                      are pruned. 0 keeps all blocks (an archive): only then can the chain be verified from
                      its genesis, and the volumes grow without end. Any other value is at least 1000, so
                      that a node finds the blocks of some minutes of downtime. Pruned blocks do not come
                      back when the value is raised.
                    format: int64
                    maximum: 9007199254740991
                    minimum: 0
                    type: integer
                    x-kubernetes-validations:
                    - message: keepBlocks must be 0, which keeps all blocks, or at
                        least 1000
                      rule: self == 0 || self >= 1000
                  size:
                    anyOf:
                    - type: integer
                    - type: string
                    default: 1Gi
                    description: |-
                      size of the volume, at least 64Mi. A larger size expands the volumes that exist, if
                      their storage class allows it; a smaller one applies to new volumes only.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: size must be a quantity of at least 64Mi, such as 1Gi
                      rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('64Mi'))
                        >= 0
                  storageClassName:
                    description: |-
                      storageClassName of the volume; by default the cluster's own. It does not
                      change while the network lives.
                    maxLength: 253
                    type: string
                  whenDeleted:
                    default: Retain
                    description: |-
                      whenDeleted says what becomes of the volumes with the network: Retain keeps
                      them, Delete deletes them.
                    enum:
                    - Retain
                    - Delete
                    type: string
                type: object
                x-kubernetes-validations:
                - fieldPath: .storageClassName
                  message: storageClassName is that of volumes that are there already,
                    and never changes; to change it, make a new network
                  rule: has(self.storageClassName) == has(oldSelf.storageClassName)
                    && (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName)
              template:
                default: {}
                description: template is what the pods of the validators have beside
                  the node itself.
                properties:
                  affinity:
                    description: affinity draws the pods to machines or keeps them
                      off.
                    properties:
                      nodeAffinity:
                        description: Describes node affinity scheduling rules for
                          the pod.
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              The scheduler will prefer to schedule pods to nodes that satisfy
                              the affinity expressions specified by this field, but it may choose
                              a node that violates one or more of the expressions. The node that is
                              most preferred is the one with the greatest sum of weights, i.e.
                              for each node that meets all of the scheduling requirements (resource
                              request, requiredDuringScheduling affinity expressions, etc.),
                              compute a sum by iterating through the elements of this field and adding
                              "weight" to the sum if the node matches the corresponding matchExpressions; the
                              node(s) with the highest sum are the most preferred.
                            items:
                              description: |-
                                An empty preferred scheduling term matches all objects with implicit weight 0
                                (i.e. it's a no-op). A null preferred scheduling term matches no objects (i.e. is also a no-op).
                              properties:
                                preference:
                                  description: A node selector term, associated with
                                    the corresponding weight.
                                  properties:
                                    matchExpressions:
                                      description: A list of node selector requirements
                                        by node's labels.
                                      items:
                                        description: |-
                                          A node selector requirement is a selector that contains values, a key, and an operator
                                          that relates the key and values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              Represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                            type: string
                                          values:
                                            description: |-
                                              An array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. If the operator is Gt or Lt, the values
                                              array must have a single element, which will be interpreted as an integer.
                                              This array is replaced during a strategic merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchFields:
                                      description: A list of node selector requirements
                                        by node's fields.
                                      items:
                                        description: |-
                                          A node selector requirement is a selector that contains values, a key, and an operator
                                          that relates the key and values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              Represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                            type: string
                                          values:
                                            description: |-
                                              An array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. If the operator is Gt or Lt, the values
                                              array must have a single element, which will be interpreted as an integer.
                                              This array is replaced during a strategic merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                  x-kubernetes-map-type: atomic
                                weight:
                                  description: Weight associated with matching the
                                    corresponding nodeSelectorTerm, in the range 1-100.
                                  format: int32
                                  type: integer
                              required:
                              - preference
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              If the affinity requirements specified by this field are not met at
                              scheduling time, the pod will not be scheduled onto the node.
                              If the affinity requirements specified by this field cease to be met
                              at some point during pod execution (e.g. due to an update), the system
                              may or may not try to eventually evict the pod from its node.
                            properties:
                              nodeSelectorTerms:
                                description: Required. A list of node selector terms.
                                  The terms are ORed.
                                items:
                                  description: |-
                                    A null or empty node selector term matches no objects. The requirements of
                                    them are ANDed.
                                    The TopologySelectorTerm type implements a subset of the NodeSelectorTerm.
                                  properties:
                                    matchExpressions:
                                      description: A list of node selector requirements
                                        by node's labels.
                                      items:
                                        description: |-
                                          A node selector requirement is a selector that contains values, a key, and an operator
                                          that relates the key and values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              Represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                            type: string
                                          values:
                                            description: |-
                                              An array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. If the operator is Gt or Lt, the values
                                              array must have a single element, which will be interpreted as an integer.
                                              This array is replaced during a strategic merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchFields:
                                      description: A list of node selector requirements
                                        by node's fields.
                                      items:
                                        description: |-
                                          A node selector requirement is a selector that contains values, a key, and an operator
                                          that relates the key and values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              Represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                            type: string
                                          values:
                                            description: |-
                                              An array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. If the operator is Gt or Lt, the values
                                              array must have a single element, which will be interpreted as an integer.
                                              This array is replaced during a strategic merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                  x-kubernetes-map-type: atomic
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - nodeSelectorTerms
                            type: object
                            x-kubernetes-map-type: atomic
                        type: object
                      podAffinity:
                        description: Describes pod affinity scheduling rules (e.g.
                          co-locate this pod in the same node, zone, etc. as some
                          other pod(s)).
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              The scheduler will prefer to schedule pods to nodes that satisfy
                              the affinity expressions specified by this field, but it may choose
                              a node that violates one or more of the expressions. The node that is
                              most preferred is the one with the greatest sum of weights, i.e.
                              for each node that meets all of the scheduling requirements (resource
                              request, requiredDuringScheduling affinity expressions, etc.),
                              compute a sum by iterating through the elements of this field and adding
                              "weight" to the sum if the node has pods which matches the corresponding podAffinityTerm; the
                              node(s) with the highest sum are the most preferred.
                            items:
                              description: The weights of all of the matched WeightedPodAffinityTerm
                                fields are added per-node to find the most preferred
                                node(s)
                              properties:
                                podAffinityTerm:
                                  description: Required. A pod affinity term, associated
                                    with the corresponding weight.
                                  properties:
                                    labelSelector:
                                      description: |-
                                        A label query over a set of resources, in this case pods.
                                        If it's null, this PodAffinityTerm matches with no Pods.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
                                                  merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      description: |-
                                        MatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                        Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      description: |-
                                        MismatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                        Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      description: |-
                                        A label query over the set of namespaces that the term applies to.
                                        The term is applied to the union of the namespaces selected by this field
                                        and the ones listed in the namespaces field.
                                        null selector and null or empty namespaces list means "this pod's namespace".
                                        An empty selector ({}) matches all namespaces.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
                                                  merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      description: |-
                                        namespaces specifies a static list of namespace names that the term applies to.
                                        The term is applied to the union of the namespaces listed in this field
                                        and the ones selected by namespaceSelector.
                                        null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      description: |-
                                        This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                        the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                        whose value of the label with key topologyKey matches that of any node on which any of the
                                        selected pods is running.
                                        Empty topologyKey is not allowed.
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  description: |-
                                    weight associated with matching the corresponding podAffinityTerm,
                                    in the range 1-100.
                                  format: int32
                                  type: integer
                              required:
                              - podAffinityTerm
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              If the affinity requirements specified by this field are not met at
                              scheduling time, the pod will not be scheduled onto the node.
                              If the affinity requirements specified by this field cease to be met
                              at some point during pod execution (e.g. due to a pod label update), the
                              system may or may not try to eventually evict the pod from its node.
                              When there are multiple elements, the lists of nodes corresponding to each
                              podAffinityTerm are intersected, i.e. all terms must be satisfied.
                            items:
                              description: |-
                                Defines a set of pods (namely those matching the labelSelector
                                relative to the given namespace(s)) that this pod should be
                                co-located (affinity) or not co-located (anti-affinity) with,
                                where co-located is defined as running on a node whose value of
                                the label with key <topologyKey> matches that of any node on which
                                a pod of the set of pods is running
                              properties:
                                labelSelector:
                                  description: |-
                                    A label query over a set of resources, in this case pods.
                                    If it's null, this PodAffinityTerm matches with no Pods.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  description: |-
                                    MatchLabelKeys is a set of pod label keys to select which pods will
                                    be taken into consideration. The keys are used to lookup values from the
                                    incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                    to select the group of existing pods which pods will be taken into consideration
                                    for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                    pod labels will be ignored. The default value is empty.
                                    The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                    Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  description: |-
                                    MismatchLabelKeys is a set of pod label keys to select which pods will
                                    be taken into consideration. The keys are used to lookup values from the
                                    incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                    to select the group of existing pods which pods will be taken into consideration
                                    for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                    pod labels will be ignored. The default value is empty.
                                    The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                    Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  description: |-
                                    A label query over the set of namespaces that the term applies to.
                                    The term is applied to the union of the namespaces selected by this field
                                    and the ones listed in the namespaces field.
                                    null selector and null or empty namespaces list means "this pod's namespace".
                                    An empty selector ({}) matches all namespaces.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  description: |-
                                    namespaces specifies a static list of namespace names that the term applies to.
                                    The term is applied to the union of the namespaces listed in this field
                                    and the ones selected by namespaceSelector.
                                    null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  description: |-
                                    This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                    the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                    whose value of the label with key topologyKey matches that of any node on which any of the
                                    selected pods is running.
                                    Empty topologyKey is not allowed.
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                      podAntiAffinity:
                        description: Describes pod anti-affinity scheduling rules
                          (e.g. avoid putting this pod in the same node, zone, etc.
                          as some other pod(s)).
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              The scheduler will prefer to schedule pods to nodes that satisfy
                              the anti-affinity expressions specified by this field, but it may choose
                              a node that violates one or more of the expressions. The node that is
                              most preferred is the one with the greatest sum of weights, i.e.
                              for each node that meets all of the scheduling requirements (resource
                              request, requiredDuringScheduling anti-affinity expressions, etc.),
                              compute a sum by iterating through the elements of this field and subtracting
                              "weight" from the sum if the node has pods which matches the corresponding podAffinityTerm; the
                              node(s) with the highest sum are the most preferred.
                            items:
                              description: The weights of all of the matched WeightedPodAffinityTerm
                                fields are added per-node to find the most preferred
                                node(s)
                              properties:
                                podAffinityTerm:
                                  description: Required. A pod affinity term, associated
                                    with the corresponding weight.
                                  properties:
                                    labelSelector:
                                      description: |-
                                        A label query over a set of resources, in this case pods.
                                        If it's null, this PodAffinityTerm matches with no Pods.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
                                                  merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      description: |-
                                        MatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                        Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      description: |-
                                        MismatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                        Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      description: |-
                                        A label query over the set of namespaces that the term applies to.
                                        The term is applied to the union of the namespaces selected by this field
                                        and the ones listed in the namespaces field.
                                        null selector and null or empty namespaces list means "this pod's namespace".
                                        An empty selector ({}) matches all namespaces.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
                                                  merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      description: |-
                                        namespaces specifies a static list of namespace names that the term applies to.
                                        The term is applied to the union of the namespaces listed in this field
                                        and the ones selected by namespaceSelector.
                                        null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      description: |-
                                        This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                        the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                        whose value of the label with key topologyKey matches that of any node on which any of the
                                        selected pods is running.
                                        Empty topologyKey is not allowed.
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  description: |-
                                    weight associated with matching the corresponding podAffinityTerm,
                                    in the range 1-100.
                                  format: int32
                                  type: integer
                              required:
                              - podAffinityTerm
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              If the anti-affinity requirements specified by this field are not met at
                              scheduling time, the pod will not be scheduled onto the node.
                              If the anti-affinity requirements specified by this field cease to be met
                              at some point during pod execution (e.g. due to a pod label update), the
                              system may or may not try to eventually evict the pod from its node.
                              When there are multiple elements, the lists of nodes corresponding to each
                              podAffinityTerm are intersected, i.e. all terms must be satisfied.
                            items:
                              description: |-
                                Defines a set of pods (namely those matching the labelSelector
                                relative to the given namespace(s)) that this pod should be
                                co-located (affinity) or not co-located (anti-affinity) with,
                                where co-located is defined as running on a node whose value of
                                the label with key <topologyKey> matches that of any node on which
                                a pod of the set of pods is running
                              properties:
                                labelSelector:
                                  description: |-
                                    A label query over a set of resources, in this case pods.
                                    If it's null, this PodAffinityTerm matches with no Pods.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  description: |-
                                    MatchLabelKeys is a set of pod label keys to select which pods will
                                    be taken into consideration. The keys are used to lookup values from the
                                    incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                    to select the group of existing pods which pods will be taken into consideration
                                    for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                    pod labels will be ignored. The default value is empty.
                                    The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                    Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  description: |-
                                    MismatchLabelKeys is a set of pod label keys to select which pods will
                                    be taken into consideration. The keys are used to lookup values from the
                                    incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                    to select the group of existing pods which pods will be taken into consideration
                                    for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                    pod labels will be ignored. The default value is empty.
                                    The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                    Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  description: |-
                                    A label query over the set of namespaces that the term applies to.
                                    The term is applied to the union of the namespaces selected by this field
                                    and the ones listed in the namespaces field.
                                    null selector and null or empty namespaces list means "this pod's namespace".
                                    An empty selector ({}) matches all namespaces.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  description: |-
                                    namespaces specifies a static list of namespace names that the term applies to.
                                    The term is applied to the union of the namespaces listed in this field
                                    and the ones selected by namespaceSelector.
                                    null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  description: |-
                                    This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                    the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                    whose value of the label with key topologyKey matches that of any node on which any of the
                                    selected pods is running.
                                    Empty topologyKey is not allowed.
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                    type: object
                  annotations:
                    additionalProperties:
                      type: string
                    description: annotations of the pods.
                    maxProperties: 64
                    type: object
                  imagePullPolicy:
                    description: imagePullPolicy of the node's container.
                    enum:
                    - Always
                    - IfNotPresent
                    - Never
                    type: string
                  imagePullSecrets:
                    description: imagePullSecrets to fetch the image with.
                    items:
                      description: |-
                        LocalObjectReference contains enough information to let you locate the
                        referenced object inside the same namespace.
                      properties:
                        name:
                          default: ""
                          description: |-
                            Name of the referent.
                            This field is effectively required, but due to backwards compatibility is
                            allowed to be empty. Instances of this type with an empty value here are
                            almost certainly wrong.
                            More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                          type: string
                      type: object
                      x-kubernetes-map-type: atomic
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  labels:
                    additionalProperties:
                      type: string
                    description: labels of the pods, beside the operator's own.
                    maxProperties: 64
                    type: object
                  nodeSelector:
                    additionalProperties:
                      type: string
                    description: nodeSelector names labels that a pod's machine must
                      have.
                    maxProperties: 64
                    type: object
                  priorityClassName:
                    description: priorityClassName of the pods.
                    maxLength: 253
                    type: string
                  resources:
                    description: |-
                      resources that a node asks for and is held to. Where nothing is said, it asks
                      for 25m of CPU and 64Mi of memory.
                    properties:
                      claims:
                        description: |-
                          Claims lists the names of resources, defined in spec.resourceClaims,
                          that are used by this container.

                          This field depends on the
                          DynamicResourceAllocation feature gate.

                          This field is immutable. It can only be set for containers.
                        items:
                          description: ResourceClaim references one entry in PodSpec.ResourceClaims.
                          properties:
                            name:
                              description: |-
                                Name must match the name of one entry in pod.spec.resourceClaims of
                                the Pod where this field is used. It makes that resource available
                                inside a container.
                              type: string
                            request:
                              description: |-
                                Request is the name chosen for a request in the referenced claim.
                                If empty, everything from the claim is made available, otherwise
                                only the result of this request.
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
                          anyOf:
                          - type: integer
                          - type: string
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                          x-kubernetes-int-or-string: true
                        description: |-
                          Limits describes the maximum amount of compute resources allowed.
                          More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                        type: object
                      requests:
                        additionalProperties:
                          anyOf:
                          - type: integer
                          - type: string
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                          x-kubernetes-int-or-string: true
                        description: |-
                          Requests describes the minimum amount of compute resources required.
                          If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                          otherwise to an implementation-defined value. Requests cannot exceed Limits.
                          More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                        type: object
                    type: object
                  runtimeClassName:
                    description: runtimeClassName of the pods.
                    maxLength: 253
                    type: string
                  tolerations:
                    description: tolerations let the pods onto tainted machines.
                    items:
                      description: |-
                        The pod this Toleration is attached to tolerates any taint that matches
                        the triple <key,value,effect> using the matching operator <operator>.
                      properties:
                        effect:
                          description: |-
                            Effect indicates the taint effect to match. Empty means match all taint effects.
                            When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                          type: string
                        key:
                          description: |-
                            Key is the taint key that the toleration applies to. Empty means match all taint keys.
                            If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                          type: string
                        operator:
                          description: |-
                            Operator represents a key's relationship to the value.
                            Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                            Exists is equivalent to wildcard for value, so that a pod can
                            tolerate all taints of a particular category.
                            Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                          type: string
                        tolerationSeconds:
                          description: |-
                            TolerationSeconds represents the period of time the toleration (which must be
                            of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                            it is not set, which means tolerate the taint forever (do not evict). Zero and
                            negative values will be treated as 0 (evict immediately) by the system.
                          format: int64
                          type: integer
                        value:
                          description: |-
                            Value is the taint value the toleration matches to.
                            If the operator is Exists, the value should be empty, otherwise just a regular string.
                          type: string
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  topologySpreadConstraints:
                    description: topologySpreadConstraints spread the pods over zones
                      or machines.
                    items:
                      description: TopologySpreadConstraint specifies how to spread
                        matching pods among the given topology.
                      properties:
                        labelSelector:
                          description: |-
                            LabelSelector is used to find matching pods.
                            Pods that match this label selector are counted to determine the number of pods
                            in their corresponding topology domain.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        matchLabelKeys:
                          description: |-
                            MatchLabelKeys is a set of pod label keys to select the pods over which
                            spreading will be calculated. The keys are used to lookup values from the
                            incoming pod labels, those key-value labels are ANDed with labelSelector
                            to select the group of existing pods over which spreading will be calculated
                            for the incoming pod. The same key is forbidden to exist in both MatchLabelKeys and LabelSelector.
                            MatchLabelKeys cannot be set when LabelSelector isn't set.
                            Keys that don't exist in the incoming pod labels will
                            be ignored. A null or empty list means only match against labelSelector.

                            This is a beta field and requires the MatchLabelKeysInPodTopologySpread feature gate to be enabled (enabled by default).
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        maxSkew:
                          description: |-
                            MaxSkew describes the degree to which pods may be unevenly distributed.
                            When `whenUnsatisfiable=DoNotSchedule`, it is the maximum permitted difference
                            between the number of matching pods in the target topology and the global minimum.
                            The global minimum is the minimum number of matching pods in an eligible domain
                            or zero if the number of eligible domains is less than MinDomains.
                            For example, in a 3-zone cluster, MaxSkew is set to 1, and pods with the same
                            labelSelector spread as 2/2/1:
                            In this case, the global minimum is 1.
                            | zone1 | zone2 | zone3 |
                            |  P P  |  P P  |   P   |
                            - if MaxSkew is 1, incoming pod can only be scheduled to zone3 to become 2/2/2;
                            scheduling it onto zone1(zone2) would make the ActualSkew(3-1) on zone1(zone2)
                            violate MaxSkew(1).
                            - if MaxSkew is 2, incoming pod can be scheduled onto any zone.
                            When `whenUnsatisfiable=ScheduleAnyway`, it is used to give higher precedence
                            to topologies that satisfy it.
                            It's a required field. Default value is 1 and 0 is not allowed.
                          format: int32
                          type: integer
                        minDomains:
                          description: |-
                            MinDomains indicates a minimum number of eligible domains.
                            When the number of eligible domains with matching topology keys is less than minDomains,
                            Pod Topology Spread treats "global minimum" as 0, and then the calculation of Skew is performed.
                            And when the number of eligible domains with matching topology keys equals or greater than minDomains,
                            this value has no effect on scheduling.
                            As a result, when the number of eligible domains is less than minDomains,
                            scheduler won't schedule more than maxSkew Pods to those domains.
                            If value is nil, the constraint behaves as if MinDomains is equal to 1.
                            Valid values are integers greater than 0.
                            When value is not nil, WhenUnsatisfiable must be DoNotSchedule.

                            For example, in a 3-zone cluster, MaxSkew is set to 2, MinDomains is set to 5 and pods with the same
                            labelSelector spread as 2/2/2:
                            | zone1 | zone2 | zone3 |
                            |  P P  |  P P  |  P P  |
                            The number of domains is less than 5(MinDomains), so "global minimum" is treated as 0.
                            In this situation, new pod with the same labelSelector cannot be scheduled,
                            because computed skew will be 3(3 - 0) if new Pod is scheduled to any of the three zones,
                            it will violate MaxSkew.
                          format: int32
                          type: integer
                        nodeAffinityPolicy:
                          description: |-
                            NodeAffinityPolicy indicates how we will treat Pod's nodeAffinity/nodeSelector
                            when calculating pod topology spread skew. Options are:
                            - Honor: only nodes matching nodeAffinity/nodeSelector are included in the calculations.
                            - Ignore: nodeAffinity/nodeSelector are ignored. All nodes are included in the calculations.

                            If this value is nil, the behavior is equivalent to the Honor policy.
                          type: string
                        nodeTaintsPolicy:
                          description: |-
                            NodeTaintsPolicy indicates how we will treat node taints when calculating
                            pod topology spread skew. Options are:
                            - Honor: nodes without taints, along with tainted nodes for which the incoming pod
                            has a toleration, are included.
                            - Ignore: node taints are ignored. All nodes are included.

                            If this value is nil, the behavior is equivalent to the Ignore policy.
                          type: string
                        topologyKey:
                          description: |-
                            TopologyKey is the key of node labels. Nodes that have a label with this key
                            and identical values are considered to be in the same topology.
                            We consider each <key, value> as a "bucket", and try to put balanced number
                            of pods into each bucket.
                            We define a domain as a particular instance of a topology.
                            Also, we define an eligible domain as a domain whose nodes meet the requirements of
                            nodeAffinityPolicy and nodeTaintsPolicy.
                            e.g. If TopologyKey is "kubernetes.io/hostname", each Node is a domain of that topology.
                            And, if TopologyKey is "topology.kubernetes.io/zone", each zone is a domain of that topology.
                            It's a required field.
                          type: string
                        whenUnsatisfiable:
                          description: |-
                            WhenUnsatisfiable indicates how to deal with a pod if it doesn't satisfy
                            the spread constraint.
                            - DoNotSchedule (default) tells the scheduler not to schedule it.
                            - ScheduleAnyway tells the scheduler to schedule the pod in any location,
                              but giving higher precedence to topologies that would help reduce the
                              skew.
                            A constraint is considered "Unsatisfiable" for an incoming pod
                            if and only if every possible node assignment for that pod would violate
                            "MaxSkew" on some topology.
                            For example, in a 3-zone cluster, MaxSkew is set to 1, and pods with the same
                            labelSelector spread as 3/1/1:
                            | zone1 | zone2 | zone3 |
                            | P P P |   P   |   P   |
                            If WhenUnsatisfiable is set to DoNotSchedule, incoming pod can only be scheduled
                            to zone2(zone3) to become 3/2/1(3/1/2) as ActualSkew(2-1) on zone2(zone3) satisfies
                            MaxSkew(1). In other words, the cluster can still be imbalanced, but scheduler
                            won't make it *more* imbalanced.
                            It's a required field.
                          type: string
                      required:
                      - maxSkew
                      - topologyKey
                      - whenUnsatisfiable
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              validators:
                description: |-
                  validators of the network at its start, 1 to 100 counting replicas. Names are
                  unique, also once replicas are spread out; the stakes of all together are at
                  most 9007199254740991 (2^53 - 1, what every JSON reader holds exactly).
                items:
                  description: Validator is a node with a key and a stake, or several
                    alike.
                  properties:
                    builder:
                      description: |-
                        builder sets what this validator does otherwise than spec.builder says; what
                        is left out here holds as there.
                      properties:
                        interval:
                          description: interval in place of spec.builder.interval;
                            10ms to 1h.
                          maxLength: 20
                          type: string
                          x-kubernetes-validations:
                          - message: interval must be a duration from 10ms to 1h,
                              such as 500ms or 3s
                            rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(us|µs|ms|s|m|h))+$')
                              && duration(self) >= duration('10ms') && duration(self)
                              <= duration('1h')
                        maxBytes:
                          description: maxBytes in place of spec.builder.maxBytes.
                          format: int64
                          maximum: 8388608
                          minimum: 256
                          type: integer
                        maxRecords:
                          description: maxRecords in place of spec.builder.maxRecords.
                          format: int64
                          maximum: 50000
                          minimum: 1
                          type: integer
                        when:
                          description: when is the rule of this validator, in place
                            of spec.builder.when.
                          maxLength: 1024
                          minLength: 1
                          type: string
                      type: object
                    name:
                      description: |-
                        name of the validator, a DNS label of at most 24 characters, so that the pods'
                        names keep within what Kubernetes allows.
                      maxLength: 24
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: 'a validator''s name is a DNS label of at most 24
                          characters: lower-case letters, digits and ''-'', beginning
                          and ending with a letter or digit'
                        rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                    replicas:
                      description: |-
                        replicas is the number of validators of this kind: NAME, NAME-1, NAME-2 and so
                        on, each with its own key and the full stake. The default is 1. Changing it never
                        changes the key of a validator that remains.
                      format: int32
                      maximum: 100
                      minimum: 1
                      type: integer
                    stake:
                      description: |-
                        stake of the validator (of each replica), a whole number of tokens: its weight
                        in the draw and in the quorum.
                      format: int64
                      maximum: 9007199254740991
                      minimum: 1
                      type: integer
                  required:
                  - name
                  - stake
                  type: object
                maxItems: 100
                minItems: 1
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
                x-kubernetes-validations:
                - message: there are more than 100 validators, counting replicas;
                    1 to 100 are allowed
                  rule: 'self.map(v, has(v.replicas) ? v.replicas : 1).sum() <= 100'
                - message: the stakes of all validators together, counting replicas,
                    are more than 9007199254740991 (2^53 - 1), which is the most allowed
                  rule: 'self.map(v, has(v.replicas) ? v.replicas : 1).sum() > 100
                    || self.map(v, v.stake * (has(v.replicas) ? v.replicas : 1)).sum()
                    <= 9007199254740991'
                - message: a validator has the name of another validator's replica;
                    replicas are named NAME, NAME-1, NAME-2, ...
                  messageExpression: '''the name '' + self.map(v, self.exists(r, has(r.replicas)
                    && v.name.startsWith(r.name + ''-'') && v.name.substring(size(r.name)).matches(''^-[1-9][0-9]?$'')
                    && int(v.name.substring(size(r.name) + 1)) < r.replicas), v.name)[0]
                    + '' is also that of a replica of another validator; replicas
                    are named NAME, NAME-1, NAME-2, ...'''
                  rule: self.all(v, !self.exists(r, has(r.replicas) && v.name.startsWith(r.name
                    + '-') && v.name.substring(size(r.name)).matches('^-[1-9][0-9]?$')
                    && int(v.name.substring(size(r.name) + 1)) < r.replicas))
            required:
            - validators
            type: object
          status:
            default:
              observedGeneration: -1
            description: |-
              status is the network as it was last seen. Until the operator writes it, its
              generation is none that an object has, so that no tool takes it for current.
            properties:
              conditions:
                description: 'conditions: Ready, Progressing, Stalled, Degraded, QuorumLost,
                  Diverged, LotteryFair.'
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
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
              endpoints:
                description: endpoints by which the network is reached.
                properties:
                  api:
                    description: api is the websocket URL of the client API.
                    type: string
                  console:
                    description: console is the host:port of the line console.
                    type: string
                type: object
              evidence:
                description: |-
                  evidence is how many times any validator, of now or of earlier, was caught
                  signing two votes that conflict.
                format: int64
                type: integer
              fairness:
                description: fairness of the lottery so far.
                properties:
                  draws:
                    description: draws that were audited.
                    format: int64
                    type: integer
                  fair:
                    description: |-
                      fair says whether every draw was recomputed alike and nothing speaks against
                      the lottery's being fair.
                    type: boolean
                  pValue:
                    description: |-
                      pValue of the goodness of fit over all draws, a decimal number from 0 to 1 such
                      as "0.53"; empty while there are too few draws for a test.
                    type: string
                type: object
              faultMargin:
                description: faultMargin is the stake that may yet fail without the
                  chain standing still.
                format: int64
                type: integer
              headHash:
                description: headHash is the newest committed block's hash.
                type: string
              headTime:
                description: headTime is the newest committed block's time, to the
                  second.
                format: date-time
                type: string
              height:
                description: height of the newest committed block; 0 is genesis.
                format: int64
                type: integer
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status goes by.
                format: int64
                type: integer
              onlineStake:
                description: onlineStake is the stake of the validators that are online.
                format: int64
                type: integer
              phase:
                description: phase is the network's state in one word.
                type: string
              readyValidators:
                description: readyValidators is the number of validators that are
                  online and caught up.
                format: int32
                type: integer
              totalStake:
                description: totalStake of all validators.
                format: int64
                type: integer
              validatorStatuses:
                description: validatorStatuses has one entry for each validator, as
                  it was last seen.
                items:
                  description: ValidatorStatus is a validator as it was last seen.
                  properties:
                    address:
                      description: address of its client API, host:port.
                      type: string
                    drawn:
                      description: drawn is how many heights drew it first.
                      format: int64
                      type: integer
                    effectiveStake:
                      description: effectiveStake is the stake that counts on the
                        chain at this height.
                      format: int64
                      type: integer
                    evidence:
                      description: evidence is how many times it was caught signing
                        two votes that conflict.
                      format: int64
                      type: integer
                    height:
                      description: height of its newest block.
                      format: int64
                      type: integer
                    missed:
                      description: missed is how many heights drew it while it had
                        a candidate and brought none.
                      format: int64
                      type: integer
                    name:
                      description: name of the validator, replicas spread out.
                      type: string
                    online:
                      description: online says whether it answers.
                      type: boolean
                    stake:
                      description: stake as the spec says.
                      format: int64
                      type: integer
                    won:
                      description: won is how many blocks it won.
                      format: int64
                      type: integer
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              validators:
                description: validators is the number of validators, replicas included.
                format: int32
                type: integer
              winners:
                description: winners of the newest ten blocks, newest first.
                items:
                  description: Winner tells who won a block.
                  properties:
                    hash:
                      description: hash of the block.
                      type: string
                    height:
                      description: height of the block.
                      format: int64
                      type: integer
                    records:
                      description: records in the block.
                      format: int64
                      type: integer
                    round:
                      description: round in which the block was agreed upon, from
                        0.
                      format: int64
                      type: integer
                    time:
                      description: time of the block, to the second.
                      format: date-time
                      type: string
                    validator:
                      description: validator that won, or guest.
                      type: string
                  required:
                  - hash
                  - height
                  - records
                  - round
                  - time
                  - validator
                  type: object
                maxItems: 10
                type: array
                x-kubernetes-list-type: atomic
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'metadata.name: a network''s name is a DNS label of at most 24
            characters: lower-case letters, digits and ''-'', beginning with a letter,
            ending with a letter or digit'
          rule: size(self.metadata.name) <= 24 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
    served: true
    storage: true
    subresources:
      status: {}
---
apiVersion: v1
kind: Namespace
metadata:
  name: posnet-system
  labels:
    app.kubernetes.io/part-of: posnet
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: posnet-operator
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: posnet
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: posnet-operator
rules:
- apiGroups:
  - ""
  resources:
  - configmaps
  - persistentvolumeclaims
  - secrets
  - serviceaccounts
  - services
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - ""
  resources:
  - events
  verbs:
  - list
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - apps
  resources:
  - statefulsets
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
- apiGroups:
  - networking.k8s.io
  resources:
  - networkpolicies
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - policy
  resources:
  - poddisruptionbudgets
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - posnet.dev
  resources:
  - posnetworks
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - posnet.dev
  resources:
  - posnetworks/finalizers
  verbs:
  - update
- apiGroups:
  - posnet.dev
  resources:
  - posnetworks/status
  verbs:
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: posnet-operator-webhook
rules:
- apiGroups:
  - admissionregistration.k8s.io
  resources:
  - validatingwebhookconfigurations
  verbs:
  - list
  - watch
- apiGroups:
  - admissionregistration.k8s.io
  resourceNames:
  - posnet-webhook
  resources:
  - validatingwebhookconfigurations
  verbs:
  - update
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: posnet-operator
  namespace: posnet-system
rules:
- apiGroups:
  - ""
  resources:
  - events
  verbs:
  - create
  - patch
- apiGroups:
  - ""
  resources:
  - secrets
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - ""
  resourceNames:
  - posnet-webhook-cert
  resources:
  - secrets
  verbs:
  - update
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
  - get
  - update
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: posnet-operator-webhook
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: posnet
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: posnet-operator-webhook}
subjects: [{kind: ServiceAccount, name: posnet-operator, namespace: posnet-system}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: posnet-operator
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: posnet
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: posnet-operator}
subjects: [{kind: ServiceAccount, name: posnet-operator, namespace: posnet-system}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: posnet-operator
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: posnet
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: posnet-operator}
subjects: [{kind: ServiceAccount, name: posnet-operator, namespace: posnet-system}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: posnet-edit
  labels:
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: posnet
rules:
  - apiGroups: [posnet.dev]
    resources: [posnetworks]
    verbs: [create, update, patch, delete, deletecollection]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: posnet-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: posnet
rules:
  - apiGroups: [posnet.dev]
    resources: [posnetworks, posnetworks/status]
    verbs: [get, list, watch]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: posnet-operator
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: posnet
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [""]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE, DELETE]
        resources: [configmaps, persistentvolumeclaims, pods, secrets, serviceaccounts, services]
        scope: "*"
      - apiGroups: [apps, networking.k8s.io, policy]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE, DELETE]
        resources: [networkpolicies, poddisruptionbudgets, statefulsets]
        scope: "*"
  matchConditions:
    - name: operator
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') && request.userInfo.username.endsWith(':posnet-operator')
    - name: not-the-webhook-certificate
      expression: >-
        request.resource.resource != 'secrets' || request.operation != 'UPDATE' || request.name != 'posnet-webhook-cert'
  variables:
    - name: pod
      expression: "request.resource.resource == 'statefulsets' && object != null ? object.spec.template.spec : null"
  validations:
    - expression: >-
        (object == null || 'posnet.dev/network' in object.metadata.?labels.orValue({})) &&
        (oldObject == null || 'posnet.dev/network' in oldObject.metadata.?labels.orValue({}) ||
        oldObject.metadata.?ownerReferences.orValue([]).exists(o, o.kind == 'PosNetwork'))
      message: the posnet operator may write only objects with the label posnet.dev/network
    - expression: request.resource.resource != 'secrets' || object == null || object.?type.orValue('Opaque') == 'Opaque'
      message: the posnet operator may create only Secrets of the type Opaque, so no tokens of ServiceAccounts
    - expression: >-
        variables.pod == null ||
        !variables.pod.?hostNetwork.orValue(false) && !variables.pod.?hostPID.orValue(false) && !variables.pod.?hostIPC.orValue(false) &&
        variables.pod.?securityContext.runAsNonRoot.orValue(false) && !variables.pod.?automountServiceAccountToken.orValue(true) &&
        (variables.pod.containers + variables.pod.?initContainers.orValue([])).all(c,
        !c.?securityContext.allowPrivilegeEscalation.orValue(true) && !c.?securityContext.privileged.orValue(false) &&
        c.?securityContext.runAsNonRoot.orValue(true) && c.?securityContext.runAsUser.orValue(1) != 0 &&
        c.?securityContext.capabilities.add.orValue([]).size() == 0)
      message: the posnet operator may create only pods of the Pod Security level restricted, without a token
    - expression: >-
        variables.pod == null ||
        variables.pod.?volumes.orValue([]).all(v, has(v.configMap) || has(v.secret) || has(v.emptyDir) || has(v.persistentVolumeClaim))
      message: the posnet operator may mount only ConfigMaps, Secrets, volume claims and empty directories
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: posnet-operator
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: posnet
spec:
  policyName: posnet-operator
  validationActions: [Deny]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: posnet-operator
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: posnet
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: posnet-operator
      app.kubernetes.io/instance: posnet
  template:
    metadata:
      labels:
        app.kubernetes.io/name: posnet-operator
        app.kubernetes.io/instance: posnet
      annotations:
        kubectl.kubernetes.io/default-container: operator
    spec:
      serviceAccountName: posnet-operator
      enableServiceLinks: false
      terminationGracePeriodSeconds: 15
      tolerations: # of a node that is lost for 30 s, in place of the cluster's 5 min
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: operator
          image: posnet/posnet:0.1.0
          imagePullPolicy: IfNotPresent
          command: [/usr/local/bin/operator]
          args:
            - --leader-elect
            - --log-level=info
            - --webhook=true
          env:
            - name: POSNET_IMAGE # what networks run that name no image
              value: posnet/posnet:0.1.0
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.namespace}}
          ports:
            - {name: metrics, containerPort: 8080, protocol: TCP}
            - {name: health, containerPort: 8081, protocol: TCP}
            - {name: webhook, containerPort: 9443, protocol: TCP}
          livenessProbe:
            httpGet: {path: /healthz, port: health}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6 # an operator that does not answer for a minute is stuck
          readinessProbe:
            httpGet: {path: /readyz, port: health}
            periodSeconds: 2
            timeoutSeconds: 5
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: webhook-cert, mountPath: /tmp/posnet-webhook}
      volumes:
        - name: webhook-cert # the certificate in use, as its Secret has it
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
---
apiVersion: v1
kind: Service
metadata:
  name: posnet-operator
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: posnet
spec:
  selector:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
  ports:
    - {name: metrics, port: 8080, targetPort: metrics, protocol: TCP}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: posnet-webhook
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: posnet
webhooks:
  - name: posnetworks.posnet.dev
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: posnet-webhook
        namespace: posnet-system
        path: /validate-posnet-dev-v1alpha1-posnetwork
    rules:
      - apiGroups: [posnet.dev]
        apiVersions: [v1alpha1]
        operations: [CREATE, UPDATE]
        resources: [posnetworks]
        scope: "*"
    failurePolicy: Ignore
    timeoutSeconds: 5
    sideEffects: None
---
apiVersion: v1
kind: Service
metadata:
  name: posnet-webhook
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: posnet
spec:
  selector:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
  ports:
    - {name: webhook, port: 443, targetPort: webhook, protocol: TCP}
---
apiVersion: v1
kind: Secret
metadata:
  name: posnet-webhook-cert
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: posnet
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: posnet-operator
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: posnet
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: posnet-operator
      app.kubernetes.io/instance: posnet
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: health, protocol: TCP}
        - {port: webhook, protocol: TCP}
    - from:
        - namespaceSelector: {}
      ports:
        - {port: metrics, protocol: TCP}
