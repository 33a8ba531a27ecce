---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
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
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          PosNetwork is one proof-of-stake chain and the validators that run it.

          The names of networks and validators have at most 24 characters, because the name of a StatefulSet, NETWORK-VALIDATOR-REPLICA, can have 52.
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
            description: spec is the desired state of the network.
            properties:
              api:
                description: api is the client API of the nodes (TCP port 9000).
                properties:
                  allowedHosts:
                    description: allowedHosts lists further host names for the API.
                      For web pages, list both the API's own name, such as that of
                      an Ingress, and the hosts that serve the pages. Outside a cluster,
                      the node checks the name in the requests of all other clients
                      too, if it listens on loopback or this list is not empty. Clients
                      can always address it by an IP address or as localhost. "null"
                      admits pages in local files, but also every website.
                    items:
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      type: string
                    maxItems: 100
                    type: array
                    x-kubernetes-list-type: set
                  forwardTo:
                    description: forwardTo is the name of another PosNetwork in the
                      namespace. The Service NAME-api of this network then selects
                      the nodes of the other one. This redirects clients to a fork.
                    maxLength: 24
                    minLength: 1
                    type: string
                  networkPolicyPeers:
                    description: networkPolicyPeers lists the clients that can reach
                      the API, the console and the metrics. Write the items like "from"
                      in a NetworkPolicy. The operator and the load generators of
                      tests are always admitted. By default, the API and the console
                      admit the network's namespace, and the metrics admit all clients.
                      With a Service of the type NodePort or LoadBalancer, all three
                      do. It has no effect on a laptop.
                    items:
                      description: NetworkPolicyPeer describes a peer to allow traffic
                        to/from. Only certain combinations of fields are allowed
                      properties:
                        ipBlock:
                          description: ipBlock defines policy on a particular IPBlock.
                            If this field is set then neither of the other fields
                            can be.
                          properties:
                            cidr:
                              description: cidr is a string representing the IPBlock
                                Valid examples are "192.168.1.0/24" or "2001:db8::/64"
                              type: string
                            except:
                              description: except is a slice of CIDRs that should
                                not be included within an IPBlock Valid examples are
                                "192.168.1.0/24" or "2001:db8::/64" Except values
                                will be rejected if they are outside the cidr range
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          required:
                          - cidr
                          type: object
                        namespaceSelector:
                          description: |-
                            namespaceSelector selects namespaces using cluster-scoped labels. This field follows standard label selector semantics; if present but empty, it selects all namespaces.

                            If podSelector is also set, then the NetworkPolicyPeer as a whole selects the pods matching podSelector in the namespaces selected by namespaceSelector. Otherwise it selects all pods in the namespaces selected by namespaceSelector.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: A label selector requirement is a selector
                                  that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: operator represents a key's relationship
                                      to a set of values. Valid operators are In,
                                      NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: values is an array of string values.
                                      If the operator is In or NotIn, the values array
                                      must be non-empty. If the operator is Exists
                                      or DoesNotExist, the values array must be empty.
                                      This array is replaced during a strategic merge
                                      patch.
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
                              description: matchLabels is a map of {key,value} pairs.
                                A single {key,value} in the matchLabels map is equivalent
                                to an element of matchExpressions, whose key field
                                is "key", the operator is "In", and the values array
                                contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        podSelector:
                          description: |-
                            podSelector is a label selector which selects pods. This field follows standard label selector semantics; if present but empty, it selects all pods.

                            If namespaceSelector is also set, then the NetworkPolicyPeer as a whole selects the pods matching podSelector in the Namespaces selected by NamespaceSelector. Otherwise it selects the pods matching podSelector in the policy's own namespace.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: A label selector requirement is a selector
                                  that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: operator represents a key's relationship
                                      to a set of values. Valid operators are In,
                                      NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: values is an array of string values.
                                      If the operator is In or NotIn, the values array
                                      must be non-empty. If the operator is Exists
                                      or DoesNotExist, the values array must be empty.
                                      This array is replaced during a strategic merge
                                      patch.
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
                              description: matchLabels is a map of {key,value} pairs.
                                A single {key,value} in the matchLabels map is equivalent
                                to an element of matchExpressions, whose key field
                                is "key", the operator is "In", and the values array
                                contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                    x-kubernetes-validations:
                    - message: an empty list is ambiguous; list at least one peer,
                        or remove networkPolicyPeers to get the default
                      rule: size(self) > 0
                  service:
                    description: service configures the Service NAME-api, which exposes
                      the API and the console. It has no effect on a laptop.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: annotations of the Service, such as those that
                          select an internal load balancer.
                        maxProperties: 64
                        type: object
                      appProtocol:
                        description: appProtocol is the application protocol of the
                          API port, which serves HTTP and websockets. Some gateways
                          forward websockets only with kubernetes.io/ws. There is
                          no default, because other gateways reject that value.
                        maxLength: 317
                        minLength: 1
                        type: string
                      loadBalancerClass:
                        description: loadBalancerClass selects the implementation
                          of the load balancer. The default is that of the cluster.
                          It requires the type LoadBalancer. A change takes effect
                          when the Service is deleted.
                        maxLength: 317
                        minLength: 1
                        type: string
                      loadBalancerSourceRanges:
                        description: loadBalancerSourceRanges are the CIDRs of the
                          clients that the load balancer admits, such as 192.0.2.0/24,
                          if its provider supports that. The default is all clients.
                          It requires the type LoadBalancer.
                        items:
                          maxLength: 43
                          type: string
                        maxItems: 100
                        type: array
                        x-kubernetes-list-type: atomic
                      type:
                        description: 'type of the Service. The default is ClusterIP.
                          The other types expose the network outside the cluster.
                          Clients are not authenticated: each one can use the faucet
                          and the dev accounts.'
                        enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .loadBalancerSourceRanges
                      message: only a load balancer restricts its clients; remove
                        loadBalancerSourceRanges, or set type to LoadBalancer
                      rule: '!has(self.loadBalancerSourceRanges) || size(self.loadBalancerSourceRanges)
                        == 0 || has(self.type) && self.type == ''LoadBalancer'''
                    - fieldPath: .loadBalancerClass
                      message: only a load balancer has a class; remove loadBalancerClass,
                        or set type to LoadBalancer
                      rule: '!has(self.loadBalancerClass) || has(self.type) && self.type
                        == ''LoadBalancer'''
                type: object
              builder:
                default: {}
                description: builder determines when validators build a candidate
                  block from their pool of waiting records (transactions).
                properties:
                  interval:
                    default: 3s
                    description: interval is the longest time between two evaluations
                      of the rule, from 10ms to 1h. A validator that waits for its
                      rule also evaluates it about once per second, so only a value
                      below 1s makes it notice sooner that the rule is true. A change
                      of the pool, or a comparison of idle or pool.age with a constant,
                      takes effect at once. The default is 3s.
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
                    description: maxBytes limits the encoded size of all records in
                      a candidate block. The default is 4194304.
                    format: int64
                    maximum: 8388608
                    minimum: 256
                    type: integer
                  maxRecords:
                    default: 20000
                    description: maxRecords limits the number of records in a candidate
                      block. The default is 20000.
                    format: int64
                    maximum: 50000
                    minimum: 1
                    type: integer
                  when:
                    default: pool.size >= 3 || idle >= duration('10s')
                    description: when is a CEL expression over pool.size, pool.bytes,
                      pool.span, pool.age, idle and height. If it is true, the validator
                      builds a candidate block. The default is "pool.size >= 3 ||
                      idle >= duration('10s')".
                    maxLength: 1024
                    minLength: 1
                    type: string
                type: object
              consensus:
                default: {}
                description: consensus sets the timeouts of the consensus protocol.
                properties:
                  minBlockInterval:
                    default: 1s
                    description: minBlockInterval is the minimum time between two
                      commits; 0s to 1h. The default is 1s.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: minBlockInterval must be a duration from 0s to 1h,
                        such as 0s, 250ms or 1s
                      rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(us|µs|ms|s|m|h))+$')
                        && duration(self) <= duration('1h')
                  proposeTimeout:
                    default: 3s
                    description: proposeTimeout is how long validators wait for the
                      proposal in round 0; 10ms to 10m. It increases after each round
                      in which a timeout expired. The default is 3s.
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
                description: console is the line console for nc (TCP port 9090). Its
                  fields guests, maxGuests and maxBalance are part of the genesis,
                  so a change needs a reset.
                properties:
                  enabled:
                    default: false
                    description: enabled starts the console. The default is false.
                    type: boolean
                  guests:
                    default: false
                    description: guests allows users of the web page, the client API
                      and the console to take part in the lottery. It requires console.enabled.
                      The default is false.
                    type: boolean
                  guestsClosed:
                    description: guestsClosed removes all guests from the lottery,
                      and admits no new ones while it is true. A change restarts the
                      nodes. The default is false.
                    type: boolean
                  maxBalance:
                    default: 1000000
                    description: maxBalance is the maximum weight of a guest in the
                      lottery. The default is 1000000.
                    format: int64
                    maximum: 9007199254740991
                    minimum: 1
                    type: integer
                  maxGuests:
                    default: 100
                    description: maxGuests limits how many guests take part at the
                      same time. The default is 100.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                type: object
                x-kubernetes-validations:
                - fieldPath: .guests
                  message: 'guests use the console: console.guests requires console.enabled'
                  rule: '!has(self.guests) || !self.guests || (has(self.enabled) &&
                    self.enabled)'
              disruption:
                default: {}
                description: disruption limits the effect of voluntary changes on
                  the chain.
                properties:
                  allowDestructiveTests:
                    description: 'allowDestructiveTests allows two harmful faults
                      in a cluster: wipe deletes a validator''s data, and equivocate
                      leaves evidence against it. With staking, equivocate also gets
                      it slashed and banned. If the network slashes downtime, all
                      faults require this setting.'
                    type: boolean
                  allowQuorumLoss:
                    default: true
                    description: allowQuorumLoss allows rollouts, stake changes and
                      evictions to pause the chain if that is inevitable. For example,
                      the chain must pause to restart a validator that holds a third
                      of the stake or more. The default is true.
                    type: boolean
                  minReadySeconds:
                    description: minReadySeconds is how long a restarted node must
                      be ready without a break before a rollout restarts the next
                      one. By default, a rollout does not wait. It has no effect on
                      a laptop.
                    format: int32
                    maximum: 86400
                    minimum: 0
                    type: integer
                  podDisruptionBudgets:
                    description: podDisruptionBudgets makes evictions wait if they
                      would pause the chain. With false, they never wait. The default
                      is true, unless the operator is set up to create no budgets
                      at all. It has no effect on a laptop.
                    type: boolean
                  replaceOnDrain:
                    description: replaceOnDrain lets the operator move nodes with
                      local volumes off a host that is cordoned or drained. They get
                      empty volumes, one at a time, and fetch the chain. The drain
                      waits for that. If the field is unset, the operator's default
                      applies. Normally, the operator then moves no node, and a drain
                      waits only for a local volume with the last copy of some blocks.
                      With false, the drain does not wait for such a volume either.
                      It has no effect on a laptop.
                    type: boolean
                type: object
              faucet:
                default: {}
                description: faucet allows every client to mint tokens with a transfer
                  from the account GENESIS. It is part of the genesis, so a change
                  needs a reset.
                properties:
                  enabled:
                    default: true
                    description: enabled allows transfers from GENESIS. The default
                      is true.
                    type: boolean
                  maxAmount:
                    default: 1000000
                    description: maxAmount limits the amount of one transfer from
                      GENESIS. The default is 1000000.
                    format: int64
                    maximum: 9007199254740991
                    minimum: 1
                    type: integer
                type: object
              hibernate:
                default: false
                description: hibernate stops all nodes and keeps their data. The chain
                  continues when it is false again. A hibernated network has no pods
                  that make a drain wait, so a cluster upgrade can destroy its local
                  volumes. The default is false.
                type: boolean
              image:
                description: image of the nodes. The default is the image of the operator.
                  It has no effect on a laptop.
                maxLength: 512
                minLength: 1
                type: string
              inheritedMetadata:
                description: inheritedMetadata adds labels and annotations to all
                  objects of the network, including its pods. A change restarts no
                  pod. It has no effect on a laptop.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: annotations of all objects. Those of the operator,
                      of a template and of api.service take precedence.
                    maxProperties: 64
                    type: object
                  labels:
                    additionalProperties:
                      type: string
                    description: labels of all objects. Those of the operator and
                      of a template take precedence.
                    maxProperties: 64
                    type: object
                type: object
              ledger:
                default: {}
                description: ledger sets the accounts and rewards. It is part of the
                  genesis, so a change needs a reset.
                properties:
                  accounts:
                    description: accounts lists the initial balances. Their sum is
                      at most 9007199254740991 (2^53 - 1).
                    items:
                      description: AccountBalance is the initial balance of an account.
                      properties:
                        account:
                          description: account is an ed25519 public key (64 hex digits),
                            or a UUID if openAccounts is true.
                          maxLength: 64
                          type: string
                          x-kubernetes-validations:
                          - message: an account is an ed25519 public key (64 hex digits),
                              or a UUID if ledger.openAccounts is true
                            rule: self.matches('^([0-9a-fA-F]{64}|[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12})$')
                          - message: the account 00000000-0000-0000-0000-000000000000
                              is GENESIS, which has no balance; use another account
                            rule: self != '00000000-0000-0000-0000-000000000000'
                        balance:
                          description: balance is the number of tokens.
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
                    - message: an account is listed more than once, ignoring case
                      messageExpression: '''the account '' + [self.map(a, a.account.lowerAscii())].map(ids,
                        ids.filter(id, ids.indexOf(id) != ids.lastIndexOf(id)))[0][0]
                        + '' is listed more than once, ignoring case'''
                      rule: '[self.map(a, a.account.lowerAscii())].all(ids, ids.all(id,
                        ids.indexOf(id) == ids.lastIndexOf(id)))'
                  blockReward:
                    default: 1
                    description: blockReward is the number of tokens minted for the
                      winner of a block. With staking, only a block whose winner was
                      drawn first, for round 0, earns it. The default is 1.
                    format: int64
                    maximum: 9007199254740991
                    minimum: 0
                    type: integer
                  devAccounts:
                    description: 'devAccounts adds the accounts dev0, dev1 and so
                      on, which are the same on every network. Their private keys
                      are public: everyone can spend their tokens.'
                    properties:
                      balance:
                        default: 1000000
                        description: balance of each account in tokens. The default
                          is 1000000.
                        format: int64
                        maximum: 9007199254740991
                        minimum: 1
                        type: integer
                      count:
                        default: 5
                        description: count is the number of accounts. The default
                          is 5.
                        format: int32
                        maximum: 100
                        minimum: 1
                        type: integer
                    type: object
                  maxDataBytes:
                    description: maxDataBytes is the size limit of the signed data
                      in a transfer. The default, 0, allows none. Other values require
                      protocol version 2 or later.
                    format: int32
                    maximum: 4096
                    minimum: 0
                    type: integer
                  maxUnsignedPerSecond:
                    default: 100
                    description: 'maxUnsignedPerSecond limits the records without
                      a signature: mints of the faucet, and transfers from open accounts.
                      Validators remember each for two hours, which takes up to 150
                      MB of memory with the default. The default is 100.'
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  openAccounts:
                    default: false
                    description: openAccounts allows accounts without a key (UUIDs),
                      from which every client can transfer tokens. The default is
                      false.
                    type: boolean
                  snapshot:
                    description: snapshot is the name of a PosSnapshot in the same
                      namespace. The network starts with a copy of its accounts, so
                      only a reset needs the snapshot again. You can also add other
                      accounts. A dev account in the snapshot keeps its saved balance,
                      whatever devAccounts.balance is.
                    maxLength: 50
                    minLength: 1
                    type: string
                type: object
                x-kubernetes-validations:
                - fieldPath: .accounts
                  message: an open account (a UUID) has no key, and requires ledger.openAccounts;
                    a keyed account is an ed25519 public key of 64 hex digits
                  rule: self.openAccounts || !has(self.accounts) || self.accounts.all(a,
                    size(a.account) == 64)
                - fieldPath: .devAccounts
                  message: the balances of accounts and devAccounts together are more
                    than 9007199254740991 (2^53 - 1), which is the most allowed
                  rule: '!has(self.devAccounts) || (has(self.accounts) ? self.accounts.map(a,
                    a.balance).sum() : 0) + self.devAccounts.count * self.devAccounts.balance
                    <= 9007199254740991'
              logLevel:
                description: logLevel of the nodes. The default is info.
                enum:
                - debug
                - info
                - warn
                - error
                type: string
              paused:
                default: false
                description: paused prevents the operator from changing objects of
                  the network. The chain continues. A change of storage.whenDeleted
                  to Retain takes effect nevertheless, and the disruption budgets
                  still follow the chain. The default is false.
                type: boolean
              pprof:
                description: pprof serves Go profiles at /debug/pprof/ on the metrics
                  port (TCP port 9464), without authentication. A change restarts
                  the nodes. The default is false.
                type: boolean
              protocolVersion:
                description: protocolVersion selects the rules of a new network. The
                  default is 3 with staking, 2 with ledger.maxDataBytes, and otherwise
                  1. A chain keeps its version, so a value other than status.protocolVersion
                  needs a reset. If the field is unset and the spec names an image,
                  a reset in a cluster waits if that image may not implement the default.
                format: int32
                maximum: 3
                minimum: 1
                type: integer
              regions:
                description: regions adds at most 32 regions for the validators, or
                  overrides round trips of the built-in ones. Each pair of regions
                  with validators needs a round trip. A change restarts no node.
                items:
                  description: Region is a place, with its round trips to other places.
                  properties:
                    name:
                      description: name of the region, a DNS label of at most 24 characters.
                        With the name of a built-in region, the entry overrides the
                        round trips that it lists.
                      maxLength: 24
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: 'a region''s name is a DNS label of at most 24 characters:
                          lower-case letters, digits and ''-'', beginning and ending
                          with a letter or digit'
                        rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                    roundTrips:
                      additionalProperties:
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: a round trip must be a duration from 0s to 1s,
                            such as 40ms
                          rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ns|us|µs|ms|s|m|h))+$')
                            && duration(self) <= duration('1s')
                      description: roundTrips are the times to other regions and back,
                        by their names, from 0s to 1s. Each direction takes half.
                        Write a pair under one of its two regions. The region's own
                        name sets the round trip within it, which is 0s by default.
                      maxProperties: 32
                      type: object
                  required:
                  - name
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              reset:
                description: reset deletes the chain that it names, with all volumes
                  and keys, and starts a new one. The same edit may change the fields
                  of the genesis. The request acts once, so it can stay in the manifest.
                  It has no effect on a laptop.
                properties:
                  afterSnapshot:
                    description: afterSnapshot is the name of a PosSnapshot in the
                      same namespace. The reset waits until that snapshot exists and
                      has saved the chain, so that one commit can contain both. If
                      the chain has grown since, the reset accepts only a recent snapshot.
                      It must be saved at most a minute before the request, and within
                      the last 15 minutes. After the reset, the ConfigMap with the
                      accounts stays even if the PosSnapshot is deleted.
                    maxLength: 50
                    minLength: 1
                    type: string
                  networkId:
                    description: networkId is the id of the chain to delete. Copy
                      it from status.networkId. Any other value deletes nothing.
                    maxLength: 64
                    type: string
                    x-kubernetes-validations:
                    - message: 'networkId must be 64 hex digits: copy it from status.networkId'
                      rule: self.matches('^[0-9a-f]{64}$')
                  snapshot:
                    description: snapshot is the name of a PosSnapshot in the same
                      namespace. The new chain starts with exactly its accounts, instead
                      of those of ledger.
                    maxLength: 50
                    minLength: 1
                    type: string
                required:
                - networkId
                type: object
              staking:
                description: staking turns stakes into bonded tokens, with delegation,
                  rewards, slashing and jail. Write {} to use the defaults. It is
                  part of the genesis, so a change needs a reset. It requires protocol
                  version 2 or later.
                properties:
                  doubleSign:
                    default: {}
                    description: doubleSign is the penalty for signing two conflicting
                      messages. The validator is also banned.
                    properties:
                      slashPercent:
                        default: 5
                        description: slashPercent is the share of the validator's
                          own and delegated tokens that is burned. The default is
                          5.
                        format: int32
                        maximum: 100
                        minimum: 0
                        type: integer
                    type: object
                  downtime:
                    default: {}
                    description: downtime is the penalty for signing too few blocks.
                    properties:
                      jailBlocks:
                        default: 60
                        description: jailBlocks is the minimum time in jail. After
                          it, a node that has caught up unjails itself. The default
                          is 60.
                        format: int64
                        maximum: 10000000
                        minimum: 1
                        type: integer
                      minSignedPercent:
                        default: 50
                        description: minSignedPercent is the share of the last windowBlocks
                          blocks that a validator must sign to stay out of jail. With
                          0, no validator is jailed. The default is 50.
                        format: int32
                        maximum: 100
                        minimum: 0
                        type: integer
                      slashPercent:
                        default: 0
                        description: slashPercent is the share of the validator's
                          own and delegated tokens that is burned when it is jailed.
                          The default is 0.
                        format: int32
                        maximum: 100
                        minimum: 0
                        type: integer
                      windowBlocks:
                        default: 100
                        description: windowBlocks is the number of recent blocks in
                          which signatures are counted. The default is 100.
                        format: int64
                        maximum: 10000
                        minimum: 1
                        type: integer
                    type: object
                  epochBlocks:
                    default: 20
                    description: epochBlocks is the length of an epoch. Delegations,
                      rewards and edits of a stake change the weights at its end.
                      The default is 20.
                    format: int64
                    maximum: 10000000
                    minimum: 1
                    type: integer
                  maxDelegationPercent:
                    default: 100
                    description: maxDelegationPercent limits the delegations to a
                      validator, so that tokens from the faucet cannot buy the chain.
                      With 50, a validator whose own bond is 1000 tokens accepts 500
                      more. 0 allows no delegations. The default is 100.
                    format: int32
                    maximum: 1000000
                    minimum: 0
                    type: integer
                  unbondingBlocks:
                    default: 200
                    description: unbondingBlocks is how long withdrawn tokens wait
                      for their payout after they stop voting. They can still be slashed
                      during that time. It must be at least epochBlocks. The default
                      is 200.
                    format: int64
                    maximum: 10000000
                    minimum: 1
                    type: integer
                type: object
                x-kubernetes-validations:
                - fieldPath: .unbondingBlocks
                  message: an unbonding is shorter than an epoch; raise unbondingBlocks
                    (default 200) to at least epochBlocks (default 20)
                  rule: '!has(self.unbondingBlocks) || !has(self.epochBlocks) || self.unbondingBlocks
                    >= self.epochBlocks'
              storage:
                default: {}
                description: storage configures the volume of each validator.
                properties:
                  keepBlocks:
                    default: 0
                    description: 'keepBlocks is the number of newest blocks that each
                      node keeps, or 0 for all. With another value, nodes delete older
                      blocks for good: their records have no proofs, and the chain
                      cannot be verified from its genesis. Such a value must be at
                      least 1000, so that a node can catch up after some minutes of
                      downtime. After an increase, a node fetches the older blocks
                      that its peers still have. The default is 0.'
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
                    default: 10Gi
                    description: 'size limits the data of each node that keeps all
                      blocks, also on a laptop or on a larger disk. In a cluster,
                      it is also the size of the node''s volume. It is at least 64Mi.
                      A change restarts no node. An increase expands existing volumes,
                      if their storage class allows it. Volumes never shrink: a decrease
                      applies to new volumes, and to expansions that have failed.
                      A node with a full volume keeps its blocks, and waits for space.
                      The default is 10Gi.'
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: size must be a quantity of at least 64Mi, such as 1Gi
                      rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('64Mi'))
                        >= 0
                  storageClassName:
                    description: storageClassName is the class of new volumes. The
                      default is that of the cluster. Existing volumes keep their
                      class, so use "kubectl posnet replace" to give a validator a
                      new volume.
                    maxLength: 253
                    type: string
                  whenDeleted:
                    default: Retain
                    description: whenDeleted determines whether volumes, keys and
                      genesis are retained when the network is deleted. The default
                      is Retain.
                    enum:
                    - Retain
                    - Delete
                    type: string
                type: object
              template:
                default: {}
                description: template sets fields of the validators' pods. It has
                  no effect on a laptop.
                properties:
                  affinity:
                    description: affinity of the pods.
                    properties:
                      nodeAffinity:
                        description: Describes node affinity scheduling rules for
                          the pod.
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: The scheduler will prefer to schedule pods
                              to nodes that satisfy the affinity expressions specified
                              by this field, but it may choose a node that violates
                              one or more of the expressions. The node that is most
                              preferred is the one with the greatest sum of weights,
                              i.e. for each node that meets all of the scheduling
                              requirements (resource request, requiredDuringScheduling
                              affinity expressions, etc.), compute a sum by iterating
                              through the elements of this field and adding "weight"
                              to the sum if the node matches the corresponding matchExpressions;
                              the node(s) with the highest sum are the most preferred.
                            items:
                              description: An empty preferred scheduling term matches
                                all objects with implicit weight 0 (i.e. it's a no-op).
                                A null preferred scheduling term matches no objects
                                (i.e. is also a no-op).
                              properties:
                                preference:
                                  description: A node selector term, associated with
                                    the corresponding weight.
                                  properties:
                                    matchExpressions:
                                      description: A list of node selector requirements
                                        by node's labels.
                                      items:
                                        description: A node selector requirement is
                                          a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: Represents a key's relationship
                                              to a set of values. Valid operators
                                              are In, NotIn, Exists, DoesNotExist.
                                              Gt, and Lt.
                                            type: string
                                          values:
                                            description: An array of string values.
                                              If the operator is In or NotIn, the
                                              values array must be non-empty. If the
                                              operator is Exists or DoesNotExist,
                                              the values array must be empty. If the
                                              operator is Gt or Lt, the values array
                                              must have a single element, which will
                                              be interpreted as an integer. This array
                                              is replaced during a strategic merge
                                              patch.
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
                                        description: A node selector requirement is
                                          a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: Represents a key's relationship
                                              to a set of values. Valid operators
                                              are In, NotIn, Exists, DoesNotExist.
                                              Gt, and Lt.
                                            type: string
                                          values:
                                            description: An array of string values.
                                              If the operator is In or NotIn, the
                                              values array must be non-empty. If the
                                              operator is Exists or DoesNotExist,
                                              the values array must be empty. If the
                                              operator is Gt or Lt, the values array
                                              must have a single element, which will
                                              be interpreted as an integer. This array
                                              is replaced during a strategic merge
                                              patch.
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
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: integer
                              required:
                              - preference
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: If the affinity requirements specified by
                              this field are not met at scheduling time, the pod will
                              not be scheduled onto the node. If the affinity requirements
                              specified by this field cease to be met at some point
                              during pod execution (e.g. due to an update), the system
                              may or may not try to eventually evict the pod from
                              its node.
                            properties:
                              nodeSelectorTerms:
                                description: Required. A list of node selector terms.
                                  The terms are ORed.
                                items:
                                  description: A null or empty node selector term
                                    matches no objects. The requirements of them are
                                    ANDed. The TopologySelectorTerm type implements
                                    a subset of the NodeSelectorTerm.
                                  properties:
                                    matchExpressions:
                                      description: A list of node selector requirements
                                        by node's labels.
                                      items:
                                        description: A node selector requirement is
                                          a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: Represents a key's relationship
                                              to a set of values. Valid operators
                                              are In, NotIn, Exists, DoesNotExist.
                                              Gt, and Lt.
                                            type: string
                                          values:
                                            description: An array of string values.
                                              If the operator is In or NotIn, the
                                              values array must be non-empty. If the
                                              operator is Exists or DoesNotExist,
                                              the values array must be empty. If the
                                              operator is Gt or Lt, the values array
                                              must have a single element, which will
                                              be interpreted as an integer. This array
                                              is replaced during a strategic merge
                                              patch.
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
                                        description: A node selector requirement is
                                          a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: Represents a key's relationship
                                              to a set of values. Valid operators
                                              are In, NotIn, Exists, DoesNotExist.
                                              Gt, and Lt.
                                            type: string
                                          values:
                                            description: An array of string values.
                                              If the operator is In or NotIn, the
                                              values array must be non-empty. If the
                                              operator is Exists or DoesNotExist,
                                              the values array must be empty. If the
                                              operator is Gt or Lt, the values array
                                              must have a single element, which will
                                              be interpreted as an integer. This array
                                              is replaced during a strategic merge
                                              patch.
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
                            description: The scheduler will prefer to schedule pods
                              to nodes that satisfy the affinity expressions specified
                              by this field, but it may choose a node that violates
                              one or more of the expressions. The node that is most
                              preferred is the one with the greatest sum of weights,
                              i.e. for each node that meets all of the scheduling
                              requirements (resource request, requiredDuringScheduling
                              affinity expressions, etc.), compute a sum by iterating
                              through the elements of this field and adding "weight"
                              to the sum if the node has pods which matches the corresponding
                              podAffinityTerm; the node(s) with the highest sum are
                              the most preferred.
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
                                      description: A label query over a set of resources,
                                        in this case pods. If it's null, this PodAffinityTerm
                                        matches with no Pods.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: A label selector requirement
                                              is a selector that contains values,
                                              a key, and an operator that relates
                                              the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: operator represents a
                                                  key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists
                                                  and DoesNotExist.
                                                type: string
                                              values:
                                                description: values is an array of
                                                  string values. If the operator is
                                                  In or NotIn, the values array must
                                                  be non-empty. If the operator is
                                                  Exists or DoesNotExist, the values
                                                  array must be empty. This array
                                                  is replaced during a strategic merge
                                                  patch.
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
                                          description: matchLabels is a map of {key,value}
                                            pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions,
                                            whose key field is "key", the operator
                                            is "In", and the values array contains
                                            only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      description: MatchLabelKeys is a set of pod
                                        label keys to select which pods will be taken
                                        into consideration. The keys are used to lookup
                                        values from the incoming pod labels, those
                                        key-value labels are merged with `labelSelector`
                                        as `key in (value)` to select the group of
                                        existing pods which pods will be taken into
                                        consideration for the incoming pod's pod (anti)
                                        affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value
                                        is empty. The same key is forbidden to exist
                                        in both matchLabelKeys and labelSelector.
                                        Also, matchLabelKeys cannot be set when labelSelector
                                        isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      description: MismatchLabelKeys is a set of pod
                                        label keys to select which pods will be taken
                                        into consideration. The keys are used to lookup
                                        values from the incoming pod labels, those
                                        key-value labels are merged with `labelSelector`
                                        as `key notin (value)` to select the group
                                        of existing pods which pods will be taken
                                        into consideration for the incoming pod's
                                        pod (anti) affinity. Keys that don't exist
                                        in the incoming pod labels will be ignored.
                                        The default value is empty. The same key is
                                        forbidden to exist in both mismatchLabelKeys
                                        and labelSelector. Also, mismatchLabelKeys
                                        cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      description: A label query over the set of namespaces
                                        that the term applies to. The term is applied
                                        to the union of the namespaces selected by
                                        this field and the ones listed in the namespaces
                                        field. null selector and null or empty namespaces
                                        list means "this pod's namespace". An empty
                                        selector ({}) matches all namespaces.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: A label selector requirement
                                              is a selector that contains values,
                                              a key, and an operator that relates
                                              the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: operator represents a
                                                  key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists
                                                  and DoesNotExist.
                                                type: string
                                              values:
                                                description: values is an array of
                                                  string values. If the operator is
                                                  In or NotIn, the values array must
                                                  be non-empty. If the operator is
                                                  Exists or DoesNotExist, the values
                                                  array must be empty. This array
                                                  is replaced during a strategic merge
                                                  patch.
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
                                          description: matchLabels is a map of {key,value}
                                            pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions,
                                            whose key field is "key", the operator
                                            is "In", and the values array contains
                                            only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      description: namespaces specifies a static list
                                        of namespace names that the term applies to.
                                        The term is applied to the union of the namespaces
                                        listed in this field and the ones selected
                                        by namespaceSelector. null or empty namespaces
                                        list and null namespaceSelector means "this
                                        pod's namespace".
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      description: This pod should be co-located (affinity)
                                        or not co-located (anti-affinity) with the
                                        pods matching the labelSelector in the specified
                                        namespaces, where co-located is defined as
                                        running on a node whose value of the label
                                        with key topologyKey matches that of any node
                                        on which any of the selected pods is running.
                                        Empty topologyKey is not allowed.
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  description: weight associated with matching the
                                    corresponding podAffinityTerm, in the range 1-100.
                                  format: int32
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: integer
                              required:
                              - podAffinityTerm
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: If the affinity requirements specified by
                              this field are not met at scheduling time, the pod will
                              not be scheduled onto the node. If the affinity requirements
                              specified by this field cease to be met at some point
                              during pod execution (e.g. due to a pod label update),
                              the system may or may not try to eventually evict the
                              pod from its node. When there are multiple elements,
                              the lists of nodes corresponding to each podAffinityTerm
                              are intersected, i.e. all terms must be satisfied.
                            items:
                              description: Defines a set of pods (namely those matching
                                the labelSelector relative to the given namespace(s))
                                that this pod should be co-located (affinity) or not
                                co-located (anti-affinity) with, where co-located
                                is defined as running on a node whose value of the
                                label with key <topologyKey> matches that of any node
                                on which a pod of the set of pods is running
                              properties:
                                labelSelector:
                                  description: A label query over a set of resources,
                                    in this case pods. If it's null, this PodAffinityTerm
                                    matches with no Pods.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: A label selector requirement
                                          is a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: operator represents a key's
                                              relationship to a set of values. Valid
                                              operators are In, NotIn, Exists and
                                              DoesNotExist.
                                            type: string
                                          values:
                                            description: values is an array of string
                                              values. If the operator is In or NotIn,
                                              the values array must be non-empty.
                                              If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This
                                              array is replaced during a strategic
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
                                      description: matchLabels is a map of {key,value}
                                        pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions,
                                        whose key field is "key", the operator is
                                        "In", and the values array contains only "value".
                                        The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  description: MatchLabelKeys is a set of pod label
                                    keys to select which pods will be taken into consideration.
                                    The keys are used to lookup values from the incoming
                                    pod labels, those key-value labels are merged
                                    with `labelSelector` as `key in (value)` to select
                                    the group of existing pods which pods will be
                                    taken into consideration for the incoming pod's
                                    pod (anti) affinity. Keys that don't exist in
                                    the incoming pod labels will be ignored. The default
                                    value is empty. The same key is forbidden to exist
                                    in both matchLabelKeys and labelSelector. Also,
                                    matchLabelKeys cannot be set when labelSelector
                                    isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  description: MismatchLabelKeys is a set of pod label
                                    keys to select which pods will be taken into consideration.
                                    The keys are used to lookup values from the incoming
                                    pod labels, those key-value labels are merged
                                    with `labelSelector` as `key notin (value)` to
                                    select the group of existing pods which pods will
                                    be taken into consideration for the incoming pod's
                                    pod (anti) affinity. Keys that don't exist in
                                    the incoming pod labels will be ignored. The default
                                    value is empty. The same key is forbidden to exist
                                    in both mismatchLabelKeys and labelSelector. Also,
                                    mismatchLabelKeys cannot be set when labelSelector
                                    isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  description: A label query over the set of namespaces
                                    that the term applies to. The term is applied
                                    to the union of the namespaces selected by this
                                    field and the ones listed in the namespaces field.
                                    null selector and null or empty namespaces list
                                    means "this pod's namespace". An empty selector
                                    ({}) matches all namespaces.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: A label selector requirement
                                          is a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: operator represents a key's
                                              relationship to a set of values. Valid
                                              operators are In, NotIn, Exists and
                                              DoesNotExist.
                                            type: string
                                          values:
                                            description: values is an array of string
                                              values. If the operator is In or NotIn,
                                              the values array must be non-empty.
                                              If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This
                                              array is replaced during a strategic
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
                                      description: matchLabels is a map of {key,value}
                                        pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions,
                                        whose key field is "key", the operator is
                                        "In", and the values array contains only "value".
                                        The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  description: namespaces specifies a static list
                                    of namespace names that the term applies to. The
                                    term is applied to the union of the namespaces
                                    listed in this field and the ones selected by
                                    namespaceSelector. null or empty namespaces list
                                    and null namespaceSelector means "this pod's namespace".
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  description: This pod should be co-located (affinity)
                                    or not co-located (anti-affinity) with the pods
                                    matching the labelSelector in the specified namespaces,
                                    where co-located is defined as running on a node
                                    whose value of the label with key topologyKey
                                    matches that of any node on which any of the selected
                                    pods is running. Empty topologyKey is not allowed.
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
                            description: The scheduler will prefer to schedule pods
                              to nodes that satisfy the anti-affinity expressions
                              specified by this field, but it may choose a node that
                              violates one or more of the expressions. The node that
                              is most preferred is the one with the greatest sum of
                              weights, i.e. for each node that meets all of the scheduling
                              requirements (resource request, requiredDuringScheduling
                              anti-affinity expressions, etc.), compute a sum by iterating
                              through the elements of this field and subtracting "weight"
                              from the sum if the node has pods which matches the
                              corresponding podAffinityTerm; the node(s) with the
                              highest sum are the most preferred.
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
                                      description: A label query over a set of resources,
                                        in this case pods. If it's null, this PodAffinityTerm
                                        matches with no Pods.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: A label selector requirement
                                              is a selector that contains values,
                                              a key, and an operator that relates
                                              the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: operator represents a
                                                  key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists
                                                  and DoesNotExist.
                                                type: string
                                              values:
                                                description: values is an array of
                                                  string values. If the operator is
                                                  In or NotIn, the values array must
                                                  be non-empty. If the operator is
                                                  Exists or DoesNotExist, the values
                                                  array must be empty. This array
                                                  is replaced during a strategic merge
                                                  patch.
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
                                          description: matchLabels is a map of {key,value}
                                            pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions,
                                            whose key field is "key", the operator
                                            is "In", and the values array contains
                                            only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      description: MatchLabelKeys is a set of pod
                                        label keys to select which pods will be taken
                                        into consideration. The keys are used to lookup
                                        values from the incoming pod labels, those
                                        key-value labels are merged with `labelSelector`
                                        as `key in (value)` to select the group of
                                        existing pods which pods will be taken into
                                        consideration for the incoming pod's pod (anti)
                                        affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value
                                        is empty. The same key is forbidden to exist
                                        in both matchLabelKeys and labelSelector.
                                        Also, matchLabelKeys cannot be set when labelSelector
                                        isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      description: MismatchLabelKeys is a set of pod
                                        label keys to select which pods will be taken
                                        into consideration. The keys are used to lookup
                                        values from the incoming pod labels, those
                                        key-value labels are merged with `labelSelector`
                                        as `key notin (value)` to select the group
                                        of existing pods which pods will be taken
                                        into consideration for the incoming pod's
                                        pod (anti) affinity. Keys that don't exist
                                        in the incoming pod labels will be ignored.
                                        The default value is empty. The same key is
                                        forbidden to exist in both mismatchLabelKeys
                                        and labelSelector. Also, mismatchLabelKeys
                                        cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      description: A label query over the set of namespaces
                                        that the term applies to. The term is applied
                                        to the union of the namespaces selected by
                                        this field and the ones listed in the namespaces
                                        field. null selector and null or empty namespaces
                                        list means "this pod's namespace". An empty
                                        selector ({}) matches all namespaces.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: A label selector requirement
                                              is a selector that contains values,
                                              a key, and an operator that relates
                                              the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: operator represents a
                                                  key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists
                                                  and DoesNotExist.
                                                type: string
                                              values:
                                                description: values is an array of
                                                  string values. If the operator is
                                                  In or NotIn, the values array must
                                                  be non-empty. If the operator is
                                                  Exists or DoesNotExist, the values
                                                  array must be empty. This array
                                                  is replaced during a strategic merge
                                                  patch.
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
                                          description: matchLabels is a map of {key,value}
                                            pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions,
                                            whose key field is "key", the operator
                                            is "In", and the values array contains
                                            only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      description: namespaces specifies a static list
                                        of namespace names that the term applies to.
                                        The term is applied to the union of the namespaces
                                        listed in this field and the ones selected
                                        by namespaceSelector. null or empty namespaces
                                        list and null namespaceSelector means "this
                                        pod's namespace".
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      description: This pod should be co-located (affinity)
                                        or not co-located (anti-affinity) with the
                                        pods matching the labelSelector in the specified
                                        namespaces, where co-located is defined as
                                        running on a node whose value of the label
                                        with key topologyKey matches that of any node
                                        on which any of the selected pods is running.
                                        Empty topologyKey is not allowed.
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  description: weight associated with matching the
                                    corresponding podAffinityTerm, in the range 1-100.
                                  format: int32
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: integer
                              required:
                              - podAffinityTerm
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: If the anti-affinity requirements specified
                              by this field are not met at scheduling time, the pod
                              will not be scheduled onto the node. If the anti-affinity
                              requirements specified by this field cease to be met
                              at some point during pod execution (e.g. due to a pod
                              label update), the system may or may not try to eventually
                              evict the pod from its node. When there are multiple
                              elements, the lists of nodes corresponding to each podAffinityTerm
                              are intersected, i.e. all terms must be satisfied.
                            items:
                              description: Defines a set of pods (namely those matching
                                the labelSelector relative to the given namespace(s))
                                that this pod should be co-located (affinity) or not
                                co-located (anti-affinity) with, where co-located
                                is defined as running on a node whose value of the
                                label with key <topologyKey> matches that of any node
                                on which a pod of the set of pods is running
                              properties:
                                labelSelector:
                                  description: A label query over a set of resources,
                                    in this case pods. If it's null, this PodAffinityTerm
                                    matches with no Pods.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: A label selector requirement
                                          is a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: operator represents a key's
                                              relationship to a set of values. Valid
                                              operators are In, NotIn, Exists and
                                              DoesNotExist.
                                            type: string
                                          values:
                                            description: values is an array of string
                                              values. If the operator is In or NotIn,
                                              the values array must be non-empty.
                                              If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This
                                              array is replaced during a strategic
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
                                      description: matchLabels is a map of {key,value}
                                        pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions,
                                        whose key field is "key", the operator is
                                        "In", and the values array contains only "value".
                                        The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  description: MatchLabelKeys is a set of pod label
                                    keys to select which pods will be taken into consideration.
                                    The keys are used to lookup values from the incoming
                                    pod labels, those key-value labels are merged
                                    with `labelSelector` as `key in (value)` to select
                                    the group of existing pods which pods will be
                                    taken into consideration for the incoming pod's
                                    pod (anti) affinity. Keys that don't exist in
                                    the incoming pod labels will be ignored. The default
                                    value is empty. The same key is forbidden to exist
                                    in both matchLabelKeys and labelSelector. Also,
                                    matchLabelKeys cannot be set when labelSelector
                                    isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  description: MismatchLabelKeys is a set of pod label
                                    keys to select which pods will be taken into consideration.
                                    The keys are used to lookup values from the incoming
                                    pod labels, those key-value labels are merged
                                    with `labelSelector` as `key notin (value)` to
                                    select the group of existing pods which pods will
                                    be taken into consideration for the incoming pod's
                                    pod (anti) affinity. Keys that don't exist in
                                    the incoming pod labels will be ignored. The default
                                    value is empty. The same key is forbidden to exist
                                    in both mismatchLabelKeys and labelSelector. Also,
                                    mismatchLabelKeys cannot be set when labelSelector
                                    isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  description: A label query over the set of namespaces
                                    that the term applies to. The term is applied
                                    to the union of the namespaces selected by this
                                    field and the ones listed in the namespaces field.
                                    null selector and null or empty namespaces list
                                    means "this pod's namespace". An empty selector
                                    ({}) matches all namespaces.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: A label selector requirement
                                          is a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: operator represents a key's
                                              relationship to a set of values. Valid
                                              operators are In, NotIn, Exists and
                                              DoesNotExist.
                                            type: string
                                          values:
                                            description: values is an array of string
                                              values. If the operator is In or NotIn,
                                              the values array must be non-empty.
                                              If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This
                                              array is replaced during a strategic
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
                                      description: matchLabels is a map of {key,value}
                                        pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions,
                                        whose key field is "key", the operator is
                                        "In", and the values array contains only "value".
                                        The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  description: namespaces specifies a static list
                                    of namespace names that the term applies to. The
                                    term is applied to the union of the namespaces
                                    listed in this field and the ones selected by
                                    namespaceSelector. null or empty namespaces list
                                    and null namespaceSelector means "this pod's namespace".
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  description: This pod should be co-located (affinity)
                                    or not co-located (anti-affinity) with the pods
                                    matching the labelSelector in the specified namespaces,
                                    where co-located is defined as running on a node
                                    whose value of the label with key topologyKey
                                    matches that of any node on which any of the selected
                                    pods is running. Empty topologyKey is not allowed.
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
                  env:
                    description: env lists environment variables of the node's container,
                      such as GOMAXPROCS.
                    items:
                      description: EnvVar is an environment variable. It has no valueFrom,
                        with which the author of a network could read every Secret
                        of its namespace.
                      properties:
                        name:
                          description: name of the variable.
                          maxLength: 253
                          pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
                          type: string
                        value:
                          description: value of the variable.
                          maxLength: 4096
                          type: string
                      required:
                      - name
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  imagePullPolicy:
                    description: imagePullPolicy of the node's container.
                    enum:
                    - Always
                    - IfNotPresent
                    - Never
                    type: string
                  imagePullSecrets:
                    description: imagePullSecrets of the pods.
                    items:
                      description: LocalObjectReference contains enough information
                        to let you locate the referenced object inside the same namespace.
                      properties:
                        name:
                          default: ""
                          description: 'Name of the referent. This field is effectively
                            required, but due to backwards compatibility is allowed
                            to be empty. Instances of this type with an empty value
                            here are almost certainly wrong. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                            The default is "".'
                          type: string
                      type: object
                      x-kubernetes-map-type: atomic
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  labels:
                    additionalProperties:
                      type: string
                    description: labels of the pods, in addition to those of the operator.
                    maxProperties: 64
                    type: object
                  nodeSelector:
                    additionalProperties:
                      type: string
                    description: nodeSelector of the pods.
                    maxProperties: 64
                    type: object
                  priorityClassName:
                    description: priorityClassName of the pods.
                    maxLength: 253
                    type: string
                  resources:
                    description: resources of the node's container. The default is
                      to request 25m of CPU and 64Mi of memory.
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
                  runtimeClassName:
                    description: runtimeClassName of the pods.
                    maxLength: 253
                    type: string
                  tolerations:
                    description: tolerations of the pods.
                    items:
                      description: The pod this Toleration is attached to tolerates
                        any taint that matches the triple <key,value,effect> using
                        the matching operator <operator>.
                      properties:
                        effect:
                          description: Effect indicates the taint effect to match.
                            Empty means match all taint effects. When specified, allowed
                            values are NoSchedule, PreferNoSchedule and NoExecute.
                          type: string
                        key:
                          description: Key is the taint key that the toleration applies
                            to. Empty means match all taint keys. If the key is empty,
                            operator must be Exists; this combination means to match
                            all values and all keys.
                          type: string
                        operator:
                          description: Operator represents a key's relationship to
                            the value. Valid operators are Exists, Equal, Lt, and
                            Gt. Defaults to Equal. Exists is equivalent to wildcard
                            for value, so that a pod can tolerate all taints of a
                            particular category. Lt and Gt perform numeric comparisons
                            (requires feature gate TaintTolerationComparisonOperators).
                          type: string
                        tolerationSeconds:
                          description: TolerationSeconds represents the period of
                            time the toleration (which must be of effect NoExecute,
                            otherwise this field is ignored) tolerates the taint.
                            By default, it is not set, which means tolerate the taint
                            forever (do not evict). Zero and negative values will
                            be treated as 0 (evict immediately) by the system.
                          format: int64
                          type: integer
                        value:
                          description: Value is the taint value the toleration matches
                            to. If the operator is Exists, the value should be empty,
                            otherwise just a regular string.
                          type: string
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  topologySpreadConstraints:
                    description: topologySpreadConstraints of the pods. By default,
                      the stake is distributed over the hosts of the cluster if possible.
                    items:
                      description: TopologySpreadConstraint specifies how to spread
                        matching pods among the given topology.
                      properties:
                        labelSelector:
                          description: LabelSelector is used to find matching pods.
                            Pods that match this label selector are counted to determine
                            the number of pods in their corresponding topology domain.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: A label selector requirement is a selector
                                  that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: operator represents a key's relationship
                                      to a set of values. Valid operators are In,
                                      NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: values is an array of string values.
                                      If the operator is In or NotIn, the values array
                                      must be non-empty. If the operator is Exists
                                      or DoesNotExist, the values array must be empty.
                                      This array is replaced during a strategic merge
                                      patch.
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
                              description: matchLabels is a map of {key,value} pairs.
                                A single {key,value} in the matchLabels map is equivalent
                                to an element of matchExpressions, whose key field
                                is "key", the operator is "In", and the values array
                                contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        matchLabelKeys:
                          description: |-
                            MatchLabelKeys is a set of pod label keys to select the pods over which spreading will be calculated. The keys are used to lookup values from the incoming pod labels, those key-value labels are ANDed with labelSelector to select the group of existing pods over which spreading will be calculated for the incoming pod. The same key is forbidden to exist in both MatchLabelKeys and LabelSelector. MatchLabelKeys cannot be set when LabelSelector isn't set. Keys that don't exist in the incoming pod labels will be ignored. A null or empty list means only match against labelSelector.

                            This is a beta field and requires the MatchLabelKeysInPodTopologySpread feature gate to be enabled (enabled by default).
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        maxSkew:
                          description: |-
                            MaxSkew describes the degree to which pods may be unevenly distributed. When `whenUnsatisfiable=DoNotSchedule`, it is the maximum permitted difference between the number of matching pods in the target topology and the global minimum. The global minimum is the minimum number of matching pods in an eligible domain or zero if the number of eligible domains is less than MinDomains. For example, in a 3-zone cluster, MaxSkew is set to 1, and pods with the same labelSelector spread as 2/2/1: In this case, the global minimum is 1. | zone1 | zone2 | zone3 | |  P P  |  P P  |   P   |
                            - if MaxSkew is 1, incoming pod can only be scheduled to zone3 to become 2/2/2; scheduling it onto zone1(zone2) would make the ActualSkew(3-1) on zone1(zone2) violate MaxSkew(1).
                            - if MaxSkew is 2, incoming pod can be scheduled onto any zone. When `whenUnsatisfiable=ScheduleAnyway`, it is used to give higher precedence to topologies that satisfy it. It's a required field. Default value is 1 and 0 is not allowed.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        minDomains:
                          description: |-
                            MinDomains indicates a minimum number of eligible domains. When the number of eligible domains with matching topology keys is less than minDomains, Pod Topology Spread treats "global minimum" as 0, and then the calculation of Skew is performed. And when the number of eligible domains with matching topology keys equals or greater than minDomains, this value has no effect on scheduling. As a result, when the number of eligible domains is less than minDomains, scheduler won't schedule more than maxSkew Pods to those domains. If value is nil, the constraint behaves as if MinDomains is equal to 1. Valid values are integers greater than 0. When value is not nil, WhenUnsatisfiable must be DoNotSchedule.

                            For example, in a 3-zone cluster, MaxSkew is set to 2, MinDomains is set to 5 and pods with the same labelSelector spread as 2/2/2: | zone1 | zone2 | zone3 | |  P P  |  P P  |  P P  | The number of domains is less than 5(MinDomains), so "global minimum" is treated as 0. In this situation, new pod with the same labelSelector cannot be scheduled, because computed skew will be 3(3 - 0) if new Pod is scheduled to any of the three zones, it will violate MaxSkew.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        nodeAffinityPolicy:
                          description: |-
                            NodeAffinityPolicy indicates how we will treat Pod's nodeAffinity/nodeSelector when calculating pod topology spread skew. Options are:
                            - Honor: only nodes matching nodeAffinity/nodeSelector are included in the calculations.
                            - Ignore: nodeAffinity/nodeSelector are ignored. All nodes are included in the calculations.

                            If this value is nil, the behavior is equivalent to the Honor policy.
                          type: string
                        nodeTaintsPolicy:
                          description: |-
                            NodeTaintsPolicy indicates how we will treat node taints when calculating pod topology spread skew. Options are:
                            - Honor: nodes without taints, along with tainted nodes for which the incoming pod has a toleration, are included.
                            - Ignore: node taints are ignored. All nodes are included.

                            If this value is nil, the behavior is equivalent to the Ignore policy.
                          type: string
                        topologyKey:
                          description: TopologyKey is the key of node labels. Nodes
                            that have a label with this key and identical values are
                            considered to be in the same topology. We consider each
                            <key, value> as a "bucket", and try to put balanced number
                            of pods into each bucket. We define a domain as a particular
                            instance of a topology. Also, we define an eligible domain
                            as a domain whose nodes meet the requirements of nodeAffinityPolicy
                            and nodeTaintsPolicy. e.g. If TopologyKey is "kubernetes.io/hostname",
                            each Node is a domain of that topology. And, if TopologyKey
                            is "topology.kubernetes.io/zone", each zone is a domain
                            of that topology. It's a required field.
                          type: string
                        whenUnsatisfiable:
                          description: |-
                            WhenUnsatisfiable indicates how to deal with a pod if it doesn't satisfy the spread constraint.
                            - DoNotSchedule (default) tells the scheduler not to schedule it.
                            - ScheduleAnyway tells the scheduler to schedule the pod in any location,
                              but giving higher precedence to topologies that would help reduce the
                              skew. A constraint is considered "Unsatisfiable" for an incoming pod if and only if every possible node assignment for that pod would violate "MaxSkew" on some topology. For example, in a 3-zone cluster, MaxSkew is set to 1, and pods with the same labelSelector spread as 3/1/1: | zone1 | zone2 | zone3 | | P P P |   P   |   P   | If WhenUnsatisfiable is set to DoNotSchedule, incoming pod can only be scheduled to zone2(zone3) to become 3/2/1(3/1/2) as ActualSkew(2-1) on zone2(zone3) satisfies MaxSkew(1). In other words, the cluster can still be imbalanced, but scheduler won't make it *more* imbalanced. It's a required field.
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
                description: validators are the validators and full nodes of the network,
                  1 to 100 including replicas. Their names must be unique, and at
                  least one needs a stake. The sum of all stakes is at most 9007199254740991
                  (2^53 - 1).
                items:
                  description: Validator is a validator, or several with the same
                    stake. Without a stake it is a full node.
                  properties:
                    bandwidth:
                      description: bandwidth limits what the validator, and each replica,
                        sends to other nodes per second, on all its links together.
                        It is from 1Mbit to 100Gbit, such as 20Mbit. Clients are not
                        limited. A change does not restart the node.
                      maxLength: 20
                      type: string
                      x-kubernetes-validations:
                      - message: a bandwidth is a number with the unit kbit, Mbit
                          or Gbit, such as 20Mbit
                        rule: self.matches('^[0-9]{1,9}([.][0-9]{1,3})? ?[kMG](bit|bps|bit/s)$')
                    builder:
                      description: builder overrides fields of spec.builder for this
                        validator.
                      properties:
                        interval:
                          description: interval replaces spec.builder.interval; 10ms
                            to 1h.
                          maxLength: 20
                          type: string
                          x-kubernetes-validations:
                          - message: interval must be a duration from 10ms to 1h,
                              such as 500ms or 3s
                            rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(us|µs|ms|s|m|h))+$')
                              && duration(self) >= duration('10ms') && duration(self)
                              <= duration('1h')
                        maxBytes:
                          description: maxBytes replaces spec.builder.maxBytes.
                          format: int64
                          maximum: 8388608
                          minimum: 256
                          type: integer
                        maxRecords:
                          description: maxRecords replaces spec.builder.maxRecords.
                          format: int64
                          maximum: 50000
                          minimum: 1
                          type: integer
                        when:
                          description: when replaces spec.builder.when.
                          maxLength: 1024
                          minLength: 1
                          type: string
                      type: object
                    commissionPercent:
                      description: commissionPercent is the part of each reward that
                        the validator does not share with its delegators. It requires
                        staking. A change does not restart the node.
                      format: int32
                      maximum: 100
                      minimum: 0
                      type: integer
                    image:
                      description: image replaces spec.image for this validator, unless
                        it is empty. On a laptop, use the flag --node instead.
                      maxLength: 512
                      type: string
                    logLevel:
                      description: logLevel replaces spec.logLevel for this validator.
                      enum:
                      - debug
                      - info
                      - warn
                      - error
                      type: string
                    name:
                      description: name of the validator, a DNS label of at most 24
                        characters.
                      maxLength: 24
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: 'a validator''s name is a DNS label of at most 24
                          characters: lower-case letters, digits and ''-'', beginning
                          and ending with a letter or digit'
                        rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                    region:
                      description: 'region of the validator and its replicas: us-east,
                        europe, japan, brazil, australia, south-africa, or one of
                        spec.regions. A node delays what it sends by half the round
                        trip to the receiver''s region. Either all validators have
                        a region, or none. A change does not restart the node.'
                      maxLength: 24
                      type: string
                    replicas:
                      description: replicas is the number of validators NAME, NAME-1,
                        NAME-2 and so on, each with its own key and the full stake.
                        The default is 1. A change does not affect the keys of remaining
                        validators.
                      format: int32
                      maximum: 100
                      minimum: 1
                      type: integer
                    stake:
                      description: stake is the weight of the validator, and of each
                        replica, in the lottery and in votes. With staking, it is
                        the validator's own bond in tokens. A stake of 0 makes a full
                        node, which follows the chain and serves clients, but does
                        not vote. A change does not restart the node.
                      format: int64
                      maximum: 9007199254740991
                      minimum: 0
                      type: integer
                    storage:
                      description: storage overrides fields of spec.storage for this
                        validator.
                      properties:
                        archive:
                          description: 'archive keeps all blocks, even if spec.storage.keepBlocks
                            makes the other nodes prune. Its data grows up to its
                            size. Set it before they prune: pruned blocks are not
                            restored.'
                          type: boolean
                        size:
                          anyOf:
                          - type: integer
                          - type: string
                          description: size replaces spec.storage.size, at least 64Mi.
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                          x-kubernetes-int-or-string: true
                      type: object
                    template:
                      description: template overrides fields of spec.template for
                        this validator. Labels, annotations and env are merged by
                        name. Any other field that you set replaces that field as
                        a whole.
                      properties:
                        affinity:
                          description: affinity of the pods.
                          properties:
                            nodeAffinity:
                              description: Describes node affinity scheduling rules
                                for the pod.
                              properties:
                                preferredDuringSchedulingIgnoredDuringExecution:
                                  description: The scheduler will prefer to schedule
                                    pods to nodes that satisfy the affinity expressions
                                    specified by this field, but it may choose a node
                                    that violates one or more of the expressions.
                                    The node that is most preferred is the one with
                                    the greatest sum of weights, i.e. for each node
                                    that meets all of the scheduling requirements
                                    (resource request, requiredDuringScheduling affinity
                                    expressions, etc.), compute a sum by iterating
                                    through the elements of this field and adding
                                    "weight" to the sum if the node matches the corresponding
                                    matchExpressions; the node(s) with the highest
                                    sum are the most preferred.
                                  items:
                                    description: An empty preferred scheduling term
                                      matches all objects with implicit weight 0 (i.e.
                                      it's a no-op). A null preferred scheduling term
                                      matches no objects (i.e. is also a no-op).
                                    properties:
                                      preference:
                                        description: A node selector term, associated
                                          with the corresponding weight.
                                        properties:
                                          matchExpressions:
                                            description: A list of node selector requirements
                                              by node's labels.
                                            items:
                                              description: A node selector requirement
                                                is a selector that contains values,
                                                a key, and an operator that relates
                                                the key and values.
                                              properties:
                                                key:
                                                  description: The label key that
                                                    the selector applies to.
                                                  type: string
                                                operator:
                                                  description: Represents a key's
                                                    relationship to a set of values.
                                                    Valid operators are In, NotIn,
                                                    Exists, DoesNotExist. Gt, and
                                                    Lt.
                                                  type: string
                                                values:
                                                  description: An array of string
                                                    values. If the operator is In
                                                    or NotIn, the values array must
                                                    be non-empty. If the operator
                                                    is Exists or DoesNotExist, the
                                                    values array must be empty. If
                                                    the operator is Gt or Lt, the
                                                    values array must have a single
                                                    element, which will be interpreted
                                                    as an integer. This array is replaced
                                                    during a strategic merge patch.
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
                                              description: A node selector requirement
                                                is a selector that contains values,
                                                a key, and an operator that relates
                                                the key and values.
                                              properties:
                                                key:
                                                  description: The label key that
                                                    the selector applies to.
                                                  type: string
                                                operator:
                                                  description: Represents a key's
                                                    relationship to a set of values.
                                                    Valid operators are In, NotIn,
                                                    Exists, DoesNotExist. Gt, and
                                                    Lt.
                                                  type: string
                                                values:
                                                  description: An array of string
                                                    values. If the operator is In
                                                    or NotIn, the values array must
                                                    be non-empty. If the operator
                                                    is Exists or DoesNotExist, the
                                                    values array must be empty. If
                                                    the operator is Gt or Lt, the
                                                    values array must have a single
                                                    element, which will be interpreted
                                                    as an integer. This array is replaced
                                                    during a strategic merge patch.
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
                                        description: Weight associated with matching
                                          the corresponding nodeSelectorTerm, in the
                                          range 1-100.
                                        format: int32
                                        maximum: 2147483647
                                        minimum: -2147483648
                                        type: integer
                                    required:
                                    - preference
                                    - weight
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                requiredDuringSchedulingIgnoredDuringExecution:
                                  description: If the affinity requirements specified
                                    by this field are not met at scheduling time,
                                    the pod will not be scheduled onto the node. If
                                    the affinity requirements specified by this field
                                    cease to be met at some point during pod execution
                                    (e.g. due to an update), the system may or may
                                    not try to eventually evict the pod from its node.
                                  properties:
                                    nodeSelectorTerms:
                                      description: Required. A list of node selector
                                        terms. The terms are ORed.
                                      items:
                                        description: A null or empty node selector
                                          term matches no objects. The requirements
                                          of them are ANDed. The TopologySelectorTerm
                                          type implements a subset of the NodeSelectorTerm.
                                        properties:
                                          matchExpressions:
                                            description: A list of node selector requirements
                                              by node's labels.
                                            items:
                                              description: A node selector requirement
                                                is a selector that contains values,
                                                a key, and an operator that relates
                                                the key and values.
                                              properties:
                                                key:
                                                  description: The label key that
                                                    the selector applies to.
                                                  type: string
                                                operator:
                                                  description: Represents a key's
                                                    relationship to a set of values.
                                                    Valid operators are In, NotIn,
                                                    Exists, DoesNotExist. Gt, and
                                                    Lt.
                                                  type: string
                                                values:
                                                  description: An array of string
                                                    values. If the operator is In
                                                    or NotIn, the values array must
                                                    be non-empty. If the operator
                                                    is Exists or DoesNotExist, the
                                                    values array must be empty. If
                                                    the operator is Gt or Lt, the
                                                    values array must have a single
                                                    element, which will be interpreted
                                                    as an integer. This array is replaced
                                                    during a strategic merge patch.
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
                                              description: A node selector requirement
                                                is a selector that contains values,
                                                a key, and an operator that relates
                                                the key and values.
                                              properties:
                                                key:
                                                  description: The label key that
                                                    the selector applies to.
                                                  type: string
                                                operator:
                                                  description: Represents a key's
                                                    relationship to a set of values.
                                                    Valid operators are In, NotIn,
                                                    Exists, DoesNotExist. Gt, and
                                                    Lt.
                                                  type: string
                                                values:
                                                  description: An array of string
                                                    values. If the operator is In
                                                    or NotIn, the values array must
                                                    be non-empty. If the operator
                                                    is Exists or DoesNotExist, the
                                                    values array must be empty. If
                                                    the operator is Gt or Lt, the
                                                    values array must have a single
                                                    element, which will be interpreted
                                                    as an integer. This array is replaced
                                                    during a strategic merge patch.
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
                              description: Describes pod affinity scheduling rules
                                (e.g. co-locate this pod in the same node, zone, etc.
                                as some other pod(s)).
                              properties:
                                preferredDuringSchedulingIgnoredDuringExecution:
                                  description: The scheduler will prefer to schedule
                                    pods to nodes that satisfy the affinity expressions
                                    specified by this field, but it may choose a node
                                    that violates one or more of the expressions.
                                    The node that is most preferred is the one with
                                    the greatest sum of weights, i.e. for each node
                                    that meets all of the scheduling requirements
                                    (resource request, requiredDuringScheduling affinity
                                    expressions, etc.), compute a sum by iterating
                                    through the elements of this field and adding
                                    "weight" to the sum if the node has pods which
                                    matches the corresponding podAffinityTerm; the
                                    node(s) with the highest sum are the most preferred.
                                  items:
                                    description: The weights of all of the matched
                                      WeightedPodAffinityTerm fields are added per-node
                                      to find the most preferred node(s)
                                    properties:
                                      podAffinityTerm:
                                        description: Required. A pod affinity term,
                                          associated with the corresponding weight.
                                        properties:
                                          labelSelector:
                                            description: A label query over a set
                                              of resources, in this case pods. If
                                              it's null, this PodAffinityTerm matches
                                              with no Pods.
                                            properties:
                                              matchExpressions:
                                                description: matchExpressions is a
                                                  list of label selector requirements.
                                                  The requirements are ANDed.
                                                items:
                                                  description: A label selector requirement
                                                    is a selector that contains values,
                                                    a key, and an operator that relates
                                                    the key and values.
                                                  properties:
                                                    key:
                                                      description: key is the label
                                                        key that the selector applies
                                                        to.
                                                      type: string
                                                    operator:
                                                      description: operator represents
                                                        a key's relationship to a
                                                        set of values. Valid operators
                                                        are In, NotIn, Exists and
                                                        DoesNotExist.
                                                      type: string
                                                    values:
                                                      description: values is an array
                                                        of string values. If the operator
                                                        is In or NotIn, the values
                                                        array must be non-empty. If
                                                        the operator is Exists or
                                                        DoesNotExist, the values array
                                                        must be empty. This array
                                                        is replaced during a strategic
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
                                                description: matchLabels is a map
                                                  of {key,value} pairs. A single {key,value}
                                                  in the matchLabels map is equivalent
                                                  to an element of matchExpressions,
                                                  whose key field is "key", the operator
                                                  is "In", and the values array contains
                                                  only "value". The requirements are
                                                  ANDed.
                                                type: object
                                            type: object
                                            x-kubernetes-map-type: atomic
                                          matchLabelKeys:
                                            description: MatchLabelKeys is a set of
                                              pod label keys to select which pods
                                              will be taken into consideration. The
                                              keys are used to lookup values from
                                              the incoming pod labels, those key-value
                                              labels are merged with `labelSelector`
                                              as `key in (value)` to select the group
                                              of existing pods which pods will be
                                              taken into consideration for the incoming
                                              pod's pod (anti) affinity. Keys that
                                              don't exist in the incoming pod labels
                                              will be ignored. The default value is
                                              empty. The same key is forbidden to
                                              exist in both matchLabelKeys and labelSelector.
                                              Also, matchLabelKeys cannot be set when
                                              labelSelector isn't set.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          mismatchLabelKeys:
                                            description: MismatchLabelKeys is a set
                                              of pod label keys to select which pods
                                              will be taken into consideration. The
                                              keys are used to lookup values from
                                              the incoming pod labels, those key-value
                                              labels are merged with `labelSelector`
                                              as `key notin (value)` to select the
                                              group of existing pods which pods will
                                              be taken into consideration for the
                                              incoming pod's pod (anti) affinity.
                                              Keys that don't exist in the incoming
                                              pod labels will be ignored. The default
                                              value is empty. The same key is forbidden
                                              to exist in both mismatchLabelKeys and
                                              labelSelector. Also, mismatchLabelKeys
                                              cannot be set when labelSelector isn't
                                              set.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          namespaceSelector:
                                            description: A label query over the set
                                              of namespaces that the term applies
                                              to. The term is applied to the union
                                              of the namespaces selected by this field
                                              and the ones listed in the namespaces
                                              field. null selector and null or empty
                                              namespaces list means "this pod's namespace".
                                              An empty selector ({}) matches all namespaces.
                                            properties:
                                              matchExpressions:
                                                description: matchExpressions is a
                                                  list of label selector requirements.
                                                  The requirements are ANDed.
                                                items:
                                                  description: A label selector requirement
                                                    is a selector that contains values,
                                                    a key, and an operator that relates
                                                    the key and values.
                                                  properties:
                                                    key:
                                                      description: key is the label
                                                        key that the selector applies
                                                        to.
                                                      type: string
                                                    operator:
                                                      description: operator represents
                                                        a key's relationship to a
                                                        set of values. Valid operators
                                                        are In, NotIn, Exists and
                                                        DoesNotExist.
                                                      type: string
                                                    values:
                                                      description: values is an array
                                                        of string values. If the operator
                                                        is In or NotIn, the values
                                                        array must be non-empty. If
                                                        the operator is Exists or
                                                        DoesNotExist, the values array
                                                        must be empty. This array
                                                        is replaced during a strategic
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
                                                description: matchLabels is a map
                                                  of {key,value} pairs. A single {key,value}
                                                  in the matchLabels map is equivalent
                                                  to an element of matchExpressions,
                                                  whose key field is "key", the operator
                                                  is "In", and the values array contains
                                                  only "value". The requirements are
                                                  ANDed.
                                                type: object
                                            type: object
                                            x-kubernetes-map-type: atomic
                                          namespaces:
                                            description: namespaces specifies a static
                                              list of namespace names that the term
                                              applies to. The term is applied to the
                                              union of the namespaces listed in this
                                              field and the ones selected by namespaceSelector.
                                              null or empty namespaces list and null
                                              namespaceSelector means "this pod's
                                              namespace".
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          topologyKey:
                                            description: This pod should be co-located
                                              (affinity) or not co-located (anti-affinity)
                                              with the pods matching the labelSelector
                                              in the specified namespaces, where co-located
                                              is defined as running on a node whose
                                              value of the label with key topologyKey
                                              matches that of any node on which any
                                              of the selected pods is running. Empty
                                              topologyKey is not allowed.
                                            type: string
                                        required:
                                        - topologyKey
                                        type: object
                                      weight:
                                        description: weight associated with matching
                                          the corresponding podAffinityTerm, in the
                                          range 1-100.
                                        format: int32
                                        maximum: 2147483647
                                        minimum: -2147483648
                                        type: integer
                                    required:
                                    - podAffinityTerm
                                    - weight
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                requiredDuringSchedulingIgnoredDuringExecution:
                                  description: If the affinity requirements specified
                                    by this field are not met at scheduling time,
                                    the pod will not be scheduled onto the node. If
                                    the affinity requirements specified by this field
                                    cease to be met at some point during pod execution
                                    (e.g. due to a pod label update), the system may
                                    or may not try to eventually evict the pod from
                                    its node. When there are multiple elements, the
                                    lists of nodes corresponding to each podAffinityTerm
                                    are intersected, i.e. all terms must be satisfied.
                                  items:
                                    description: Defines a set of pods (namely those
                                      matching the labelSelector relative to the given
                                      namespace(s)) that this pod should be co-located
                                      (affinity) or not co-located (anti-affinity)
                                      with, where co-located is defined as running
                                      on a node whose value of the label with key
                                      <topologyKey> matches that of any node on which
                                      a pod of the set of pods is running
                                    properties:
                                      labelSelector:
                                        description: A label query over a set of resources,
                                          in this case pods. If it's null, this PodAffinityTerm
                                          matches with no Pods.
                                        properties:
                                          matchExpressions:
                                            description: matchExpressions is a list
                                              of label selector requirements. The
                                              requirements are ANDed.
                                            items:
                                              description: A label selector requirement
                                                is a selector that contains values,
                                                a key, and an operator that relates
                                                the key and values.
                                              properties:
                                                key:
                                                  description: key is the label key
                                                    that the selector applies to.
                                                  type: string
                                                operator:
                                                  description: operator represents
                                                    a key's relationship to a set
                                                    of values. Valid operators are
                                                    In, NotIn, Exists and DoesNotExist.
                                                  type: string
                                                values:
                                                  description: values is an array
                                                    of string values. If the operator
                                                    is In or NotIn, the values array
                                                    must be non-empty. If the operator
                                                    is Exists or DoesNotExist, the
                                                    values array must be empty. This
                                                    array is replaced during a strategic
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
                                            description: matchLabels is a map of {key,value}
                                              pairs. A single {key,value} in the matchLabels
                                              map is equivalent to an element of matchExpressions,
                                              whose key field is "key", the operator
                                              is "In", and the values array contains
                                              only "value". The requirements are ANDed.
                                            type: object
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      matchLabelKeys:
                                        description: MatchLabelKeys is a set of pod
                                          label keys to select which pods will be
                                          taken into consideration. The keys are used
                                          to lookup values from the incoming pod labels,
                                          those key-value labels are merged with `labelSelector`
                                          as `key in (value)` to select the group
                                          of existing pods which pods will be taken
                                          into consideration for the incoming pod's
                                          pod (anti) affinity. Keys that don't exist
                                          in the incoming pod labels will be ignored.
                                          The default value is empty. The same key
                                          is forbidden to exist in both matchLabelKeys
                                          and labelSelector. Also, matchLabelKeys
                                          cannot be set when labelSelector isn't set.
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                      mismatchLabelKeys:
                                        description: MismatchLabelKeys is a set of
                                          pod label keys to select which pods will
                                          be taken into consideration. The keys are
                                          used to lookup values from the incoming
                                          pod labels, those key-value labels are merged
                                          with `labelSelector` as `key notin (value)`
                                          to select the group of existing pods which
                                          pods will be taken into consideration for
                                          the incoming pod's pod (anti) affinity.
                                          Keys that don't exist in the incoming pod
                                          labels will be ignored. The default value
                                          is empty. The same key is forbidden to exist
                                          in both mismatchLabelKeys and labelSelector.
                                          Also, mismatchLabelKeys cannot be set when
                                          labelSelector isn't set.
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                      namespaceSelector:
                                        description: A label query over the set of
                                          namespaces that the term applies to. The
                                          term is applied to the union of the namespaces
                                          selected by this field and the ones listed
                                          in the namespaces field. null selector and
                                          null or empty namespaces list means "this
                                          pod's namespace". An empty selector ({})
                                          matches all namespaces.
                                        properties:
                                          matchExpressions:
                                            description: matchExpressions is a list
                                              of label selector requirements. The
                                              requirements are ANDed.
                                            items:
                                              description: A label selector requirement
                                                is a selector that contains values,
                                                a key, and an operator that relates
                                                the key and values.
                                              properties:
                                                key:
                                                  description: key is the label key
                                                    that the selector applies to.
                                                  type: string
                                                operator:
                                                  description: operator represents
                                                    a key's relationship to a set
                                                    of values. Valid operators are
                                                    In, NotIn, Exists and DoesNotExist.
                                                  type: string
                                                values:
                                                  description: values is an array
                                                    of string values. If the operator
                                                    is In or NotIn, the values array
                                                    must be non-empty. If the operator
                                                    is Exists or DoesNotExist, the
                                                    values array must be empty. This
                                                    array is replaced during a strategic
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
                                            description: matchLabels is a map of {key,value}
                                              pairs. A single {key,value} in the matchLabels
                                              map is equivalent to an element of matchExpressions,
                                              whose key field is "key", the operator
                                              is "In", and the values array contains
                                              only "value". The requirements are ANDed.
                                            type: object
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      namespaces:
                                        description: namespaces specifies a static
                                          list of namespace names that the term applies
                                          to. The term is applied to the union of
                                          the namespaces listed in this field and
                                          the ones selected by namespaceSelector.
                                          null or empty namespaces list and null namespaceSelector
                                          means "this pod's namespace".
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                      topologyKey:
                                        description: This pod should be co-located
                                          (affinity) or not co-located (anti-affinity)
                                          with the pods matching the labelSelector
                                          in the specified namespaces, where co-located
                                          is defined as running on a node whose value
                                          of the label with key topologyKey matches
                                          that of any node on which any of the selected
                                          pods is running. Empty topologyKey is not
                                          allowed.
                                        type: string
                                    required:
                                    - topologyKey
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                              type: object
                            podAntiAffinity:
                              description: Describes pod anti-affinity scheduling
                                rules (e.g. avoid putting this pod in the same node,
                                zone, etc. as some other pod(s)).
                              properties:
                                preferredDuringSchedulingIgnoredDuringExecution:
                                  description: The scheduler will prefer to schedule
                                    pods to nodes that satisfy the anti-affinity expressions
                                    specified by this field, but it may choose a node
                                    that violates one or more of the expressions.
                                    The node that is most preferred is the one with
                                    the greatest sum of weights, i.e. for each node
                                    that meets all of the scheduling requirements
                                    (resource request, requiredDuringScheduling anti-affinity
                                    expressions, etc.), compute a sum by iterating
                                    through the elements of this field and subtracting
                                    "weight" from the sum if the node has pods which
                                    matches the corresponding podAffinityTerm; the
                                    node(s) with the highest sum are the most preferred.
                                  items:
                                    description: The weights of all of the matched
                                      WeightedPodAffinityTerm fields are added per-node
                                      to find the most preferred node(s)
                                    properties:
                                      podAffinityTerm:
                                        description: Required. A pod affinity term,
                                          associated with the corresponding weight.
                                        properties:
                                          labelSelector:
                                            description: A label query over a set
                                              of resources, in this case pods. If
                                              it's null, this PodAffinityTerm matches
                                              with no Pods.
                                            properties:
                                              matchExpressions:
                                                description: matchExpressions is a
                                                  list of label selector requirements.
                                                  The requirements are ANDed.
                                                items:
                                                  description: A label selector requirement
                                                    is a selector that contains values,
                                                    a key, and an operator that relates
                                                    the key and values.
                                                  properties:
                                                    key:
                                                      description: key is the label
                                                        key that the selector applies
                                                        to.
                                                      type: string
                                                    operator:
                                                      description: operator represents
                                                        a key's relationship to a
                                                        set of values. Valid operators
                                                        are In, NotIn, Exists and
                                                        DoesNotExist.
                                                      type: string
                                                    values:
                                                      description: values is an array
                                                        of string values. If the operator
                                                        is In or NotIn, the values
                                                        array must be non-empty. If
                                                        the operator is Exists or
                                                        DoesNotExist, the values array
                                                        must be empty. This array
                                                        is replaced during a strategic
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
                                                description: matchLabels is a map
                                                  of {key,value} pairs. A single {key,value}
                                                  in the matchLabels map is equivalent
                                                  to an element of matchExpressions,
                                                  whose key field is "key", the operator
                                                  is "In", and the values array contains
                                                  only "value". The requirements are
                                                  ANDed.
                                                type: object
                                            type: object
                                            x-kubernetes-map-type: atomic
                                          matchLabelKeys:
                                            description: MatchLabelKeys is a set of
                                              pod label keys to select which pods
                                              will be taken into consideration. The
                                              keys are used to lookup values from
                                              the incoming pod labels, those key-value
                                              labels are merged with `labelSelector`
                                              as `key in (value)` to select the group
                                              of existing pods which pods will be
                                              taken into consideration for the incoming
                                              pod's pod (anti) affinity. Keys that
                                              don't exist in the incoming pod labels
                                              will be ignored. The default value is
                                              empty. The same key is forbidden to
                                              exist in both matchLabelKeys and labelSelector.
                                              Also, matchLabelKeys cannot be set when
                                              labelSelector isn't set.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          mismatchLabelKeys:
                                            description: MismatchLabelKeys is a set
                                              of pod label keys to select which pods
                                              will be taken into consideration. The
                                              keys are used to lookup values from
                                              the incoming pod labels, those key-value
                                              labels are merged with `labelSelector`
                                              as `key notin (value)` to select the
                                              group of existing pods which pods will
                                              be taken into consideration for the
                                              incoming pod's pod (anti) affinity.
                                              Keys that don't exist in the incoming
                                              pod labels will be ignored. The default
                                              value is empty. The same key is forbidden
                                              to exist in both mismatchLabelKeys and
                                              labelSelector. Also, mismatchLabelKeys
                                              cannot be set when labelSelector isn't
                                              set.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          namespaceSelector:
                                            description: A label query over the set
                                              of namespaces that the term applies
                                              to. The term is applied to the union
                                              of the namespaces selected by this field
                                              and the ones listed in the namespaces
                                              field. null selector and null or empty
                                              namespaces list means "this pod's namespace".
                                              An empty selector ({}) matches all namespaces.
                                            properties:
                                              matchExpressions:
                                                description: matchExpressions is a
                                                  list of label selector requirements.
                                                  The requirements are ANDed.
                                                items:
                                                  description: A label selector requirement
                                                    is a selector that contains values,
                                                    a key, and an operator that relates
                                                    the key and values.
                                                  properties:
                                                    key:
                                                      description: key is the label
                                                        key that the selector applies
                                                        to.
                                                      type: string
                                                    operator:
                                                      description: operator represents
                                                        a key's relationship to a
                                                        set of values. Valid operators
                                                        are In, NotIn, Exists and
                                                        DoesNotExist.
                                                      type: string
                                                    values:
                                                      description: values is an array
                                                        of string values. If the operator
                                                        is In or NotIn, the values
                                                        array must be non-empty. If
                                                        the operator is Exists or
                                                        DoesNotExist, the values array
                                                        must be empty. This array
                                                        is replaced during a strategic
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
                                                description: matchLabels is a map
                                                  of {key,value} pairs. A single {key,value}
                                                  in the matchLabels map is equivalent
                                                  to an element of matchExpressions,
                                                  whose key field is "key", the operator
                                                  is "In", and the values array contains
                                                  only "value". The requirements are
                                                  ANDed.
                                                type: object
                                            type: object
                                            x-kubernetes-map-type: atomic
                                          namespaces:
                                            description: namespaces specifies a static
                                              list of namespace names that the term
                                              applies to. The term is applied to the
                                              union of the namespaces listed in this
                                              field and the ones selected by namespaceSelector.
                                              null or empty namespaces list and null
                                              namespaceSelector means "this pod's
                                              namespace".
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          topologyKey:
                                            description: This pod should be co-located
                                              (affinity) or not co-located (anti-affinity)
                                              with the pods matching the labelSelector
                                              in the specified namespaces, where co-located
                                              is defined as running on a node whose
                                              value of the label with key topologyKey
                                              matches that of any node on which any
                                              of the selected pods is running. Empty
                                              topologyKey is not allowed.
                                            type: string
                                        required:
                                        - topologyKey
                                        type: object
                                      weight:
                                        description: weight associated with matching
                                          the corresponding podAffinityTerm, in the
                                          range 1-100.
                                        format: int32
                                        maximum: 2147483647
                                        minimum: -2147483648
                                        type: integer
                                    required:
                                    - podAffinityTerm
                                    - weight
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                requiredDuringSchedulingIgnoredDuringExecution:
                                  description: If the anti-affinity requirements specified
                                    by this field are not met at scheduling time,
                                    the pod will not be scheduled onto the node. If
                                    the anti-affinity requirements specified by this
                                    field cease to be met at some point during pod
                                    execution (e.g. due to a pod label update), the
                                    system may or may not try to eventually evict
                                    the pod from its node. When there are multiple
                                    elements, the lists of nodes corresponding to
                                    each podAffinityTerm are intersected, i.e. all
                                    terms must be satisfied.
                                  items:
                                    description: Defines a set of pods (namely those
                                      matching the labelSelector relative to the given
                                      namespace(s)) that this pod should be co-located
                                      (affinity) or not co-located (anti-affinity)
                                      with, where co-located is defined as running
                                      on a node whose value of the label with key
                                      <topologyKey> matches that of any node on which
                                      a pod of the set of pods is running
                                    properties:
                                      labelSelector:
                                        description: A label query over a set of resources,
                                          in this case pods. If it's null, this PodAffinityTerm
                                          matches with no Pods.
                                        properties:
                                          matchExpressions:
                                            description: matchExpressions is a list
                                              of label selector requirements. The
                                              requirements are ANDed.
                                            items:
                                              description: A label selector requirement
                                                is a selector that contains values,
                                                a key, and an operator that relates
                                                the key and values.
                                              properties:
                                                key:
                                                  description: key is the label key
                                                    that the selector applies to.
                                                  type: string
                                                operator:
                                                  description: operator represents
                                                    a key's relationship to a set
                                                    of values. Valid operators are
                                                    In, NotIn, Exists and DoesNotExist.
                                                  type: string
                                                values:
                                                  description: values is an array
                                                    of string values. If the operator
                                                    is In or NotIn, the values array
                                                    must be non-empty. If the operator
                                                    is Exists or DoesNotExist, the
                                                    values array must be empty. This
                                                    array is replaced during a strategic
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
                                            description: matchLabels is a map of {key,value}
                                              pairs. A single {key,value} in the matchLabels
                                              map is equivalent to an element of matchExpressions,
                                              whose key field is "key", the operator
                                              is "In", and the values array contains
                                              only "value". The requirements are ANDed.
                                            type: object
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      matchLabelKeys:
                                        description: MatchLabelKeys is a set of pod
                                          label keys to select which pods will be
                                          taken into consideration. The keys are used
                                          to lookup values from the incoming pod labels,
                                          those key-value labels are merged with `labelSelector`
                                          as `key in (value)` to select the group
                                          of existing pods which pods will be taken
                                          into consideration for the incoming pod's
                                          pod (anti) affinity. Keys that don't exist
                                          in the incoming pod labels will be ignored.
                                          The default value is empty. The same key
                                          is forbidden to exist in both matchLabelKeys
                                          and labelSelector. Also, matchLabelKeys
                                          cannot be set when labelSelector isn't set.
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                      mismatchLabelKeys:
                                        description: MismatchLabelKeys is a set of
                                          pod label keys to select which pods will
                                          be taken into consideration. The keys are
                                          used to lookup values from the incoming
                                          pod labels, those key-value labels are merged
                                          with `labelSelector` as `key notin (value)`
                                          to select the group of existing pods which
                                          pods will be taken into consideration for
                                          the incoming pod's pod (anti) affinity.
                                          Keys that don't exist in the incoming pod
                                          labels will be ignored. The default value
                                          is empty. The same key is forbidden to exist
                                          in both mismatchLabelKeys and labelSelector.
                                          Also, mismatchLabelKeys cannot be set when
                                          labelSelector isn't set.
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                      namespaceSelector:
                                        description: A label query over the set of
                                          namespaces that the term applies to. The
                                          term is applied to the union of the namespaces
                                          selected by this field and the ones listed
                                          in the namespaces field. null selector and
                                          null or empty namespaces list means "this
                                          pod's namespace". An empty selector ({})
                                          matches all namespaces.
                                        properties:
                                          matchExpressions:
                                            description: matchExpressions is a list
                                              of label selector requirements. The
                                              requirements are ANDed.
                                            items:
                                              description: A label selector requirement
                                                is a selector that contains values,
                                                a key, and an operator that relates
                                                the key and values.
                                              properties:
                                                key:
                                                  description: key is the label key
                                                    that the selector applies to.
                                                  type: string
                                                operator:
                                                  description: operator represents
                                                    a key's relationship to a set
                                                    of values. Valid operators are
                                                    In, NotIn, Exists and DoesNotExist.
                                                  type: string
                                                values:
                                                  description: values is an array
                                                    of string values. If the operator
                                                    is In or NotIn, the values array
                                                    must be non-empty. If the operator
                                                    is Exists or DoesNotExist, the
                                                    values array must be empty. This
                                                    array is replaced during a strategic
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
                                            description: matchLabels is a map of {key,value}
                                              pairs. A single {key,value} in the matchLabels
                                              map is equivalent to an element of matchExpressions,
                                              whose key field is "key", the operator
                                              is "In", and the values array contains
                                              only "value". The requirements are ANDed.
                                            type: object
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      namespaces:
                                        description: namespaces specifies a static
                                          list of namespace names that the term applies
                                          to. The term is applied to the union of
                                          the namespaces listed in this field and
                                          the ones selected by namespaceSelector.
                                          null or empty namespaces list and null namespaceSelector
                                          means "this pod's namespace".
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                      topologyKey:
                                        description: This pod should be co-located
                                          (affinity) or not co-located (anti-affinity)
                                          with the pods matching the labelSelector
                                          in the specified namespaces, where co-located
                                          is defined as running on a node whose value
                                          of the label with key topologyKey matches
                                          that of any node on which any of the selected
                                          pods is running. Empty topologyKey is not
                                          allowed.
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
                        env:
                          description: env lists environment variables of the node's
                            container, such as GOMAXPROCS.
                          items:
                            description: EnvVar is an environment variable. It has
                              no valueFrom, with which the author of a network could
                              read every Secret of its namespace.
                            properties:
                              name:
                                description: name of the variable.
                                maxLength: 253
                                pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
                                type: string
                              value:
                                description: value of the variable.
                                maxLength: 4096
                                type: string
                            required:
                            - name
                            type: object
                          maxItems: 64
                          type: array
                          x-kubernetes-list-map-keys:
                          - name
                          x-kubernetes-list-type: map
                        imagePullPolicy:
                          description: imagePullPolicy of the node's container.
                          enum:
                          - Always
                          - IfNotPresent
                          - Never
                          type: string
                        imagePullSecrets:
                          description: imagePullSecrets of the pods.
                          items:
                            description: LocalObjectReference contains enough information
                              to let you locate the referenced object inside the same
                              namespace.
                            properties:
                              name:
                                default: ""
                                description: 'Name of the referent. This field is
                                  effectively required, but due to backwards compatibility
                                  is allowed to be empty. Instances of this type with
                                  an empty value here are almost certainly wrong.
                                  More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                                  The default is "".'
                                type: string
                            type: object
                            x-kubernetes-map-type: atomic
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                        labels:
                          additionalProperties:
                            type: string
                          description: labels of the pods, in addition to those of
                            the operator.
                          maxProperties: 64
                          type: object
                        nodeSelector:
                          additionalProperties:
                            type: string
                          description: nodeSelector of the pods.
                          maxProperties: 64
                          type: object
                        priorityClassName:
                          description: priorityClassName of the pods.
                          maxLength: 253
                          type: string
                        resources:
                          description: resources of the node's container. The default
                            is to request 25m of CPU and 64Mi of memory.
                          properties:
                            claims:
                              description: |-
                                Claims lists the names of resources, defined in spec.resourceClaims, that are used by this container.

                                This field depends on the DynamicResourceAllocation feature gate.

                                This field is immutable. It can only be set for containers.
                              items:
                                description: ResourceClaim references one entry in
                                  PodSpec.ResourceClaims.
                                properties:
                                  name:
                                    description: Name must match the name of one entry
                                      in pod.spec.resourceClaims of the Pod where
                                      this field is used. It makes that resource available
                                      inside a container.
                                    type: string
                                  request:
                                    description: Request is the name chosen for a
                                      request in the referenced claim. If empty, everything
                                      from the claim is made available, otherwise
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
                                not:
                                  maxLength: 0
                                  maximum: 0
                                  minLength: 1
                                  minimum: 1
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                                x-kubernetes-preserve-unknown-fields: true
                              description: 'Limits describes the maximum amount of
                                compute resources allowed. More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/'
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
                              description: 'Requests describes the minimum amount
                                of compute resources required. If Requests is omitted
                                for a container, it defaults to Limits if that is
                                explicitly specified, otherwise to an implementation-defined
                                value. Requests cannot exceed Limits. More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/'
                              type: object
                          type: object
                        runtimeClassName:
                          description: runtimeClassName of the pods.
                          maxLength: 253
                          type: string
                        tolerations:
                          description: tolerations of the pods.
                          items:
                            description: The pod this Toleration is attached to tolerates
                              any taint that matches the triple <key,value,effect>
                              using the matching operator <operator>.
                            properties:
                              effect:
                                description: Effect indicates the taint effect to
                                  match. Empty means match all taint effects. When
                                  specified, allowed values are NoSchedule, PreferNoSchedule
                                  and NoExecute.
                                type: string
                              key:
                                description: Key is the taint key that the toleration
                                  applies to. Empty means match all taint keys. If
                                  the key is empty, operator must be Exists; this
                                  combination means to match all values and all keys.
                                type: string
                              operator:
                                description: Operator represents a key's relationship
                                  to the value. Valid operators are Exists, Equal,
                                  Lt, and Gt. Defaults to Equal. Exists is equivalent
                                  to wildcard for value, so that a pod can tolerate
                                  all taints of a particular category. Lt and Gt perform
                                  numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                                type: string
                              tolerationSeconds:
                                description: TolerationSeconds represents the period
                                  of time the toleration (which must be of effect
                                  NoExecute, otherwise this field is ignored) tolerates
                                  the taint. By default, it is not set, which means
                                  tolerate the taint forever (do not evict). Zero
                                  and negative values will be treated as 0 (evict
                                  immediately) by the system.
                                format: int64
                                type: integer
                              value:
                                description: Value is the taint value the toleration
                                  matches to. If the operator is Exists, the value
                                  should be empty, otherwise just a regular string.
                                type: string
                            type: object
                          maxItems: 64
                          type: array
                          x-kubernetes-list-type: atomic
                        topologySpreadConstraints:
                          description: topologySpreadConstraints of the pods. By default,
                            the stake is distributed over the hosts of the cluster
                            if possible.
                          items:
                            description: TopologySpreadConstraint specifies how to
                              spread matching pods among the given topology.
                            properties:
                              labelSelector:
                                description: LabelSelector is used to find matching
                                  pods. Pods that match this label selector are counted
                                  to determine the number of pods in their corresponding
                                  topology domain.
                                properties:
                                  matchExpressions:
                                    description: matchExpressions is a list of label
                                      selector requirements. The requirements are
                                      ANDed.
                                    items:
                                      description: A label selector requirement is
                                        a selector that contains values, a key, and
                                        an operator that relates the key and values.
                                      properties:
                                        key:
                                          description: key is the label key that the
                                            selector applies to.
                                          type: string
                                        operator:
                                          description: operator represents a key's
                                            relationship to a set of values. Valid
                                            operators are In, NotIn, Exists and DoesNotExist.
                                          type: string
                                        values:
                                          description: values is an array of string
                                            values. If the operator is In or NotIn,
                                            the values array must be non-empty. If
                                            the operator is Exists or DoesNotExist,
                                            the values array must be empty. This array
                                            is replaced during a strategic merge patch.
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
                                    description: matchLabels is a map of {key,value}
                                      pairs. A single {key,value} in the matchLabels
                                      map is equivalent to an element of matchExpressions,
                                      whose key field is "key", the operator is "In",
                                      and the values array contains only "value".
                                      The requirements are ANDed.
                                    type: object
                                type: object
                                x-kubernetes-map-type: atomic
                              matchLabelKeys:
                                description: |-
                                  MatchLabelKeys is a set of pod label keys to select the pods over which spreading will be calculated. The keys are used to lookup values from the incoming pod labels, those key-value labels are ANDed with labelSelector to select the group of existing pods over which spreading will be calculated for the incoming pod. The same key is forbidden to exist in both MatchLabelKeys and LabelSelector. MatchLabelKeys cannot be set when LabelSelector isn't set. Keys that don't exist in the incoming pod labels will be ignored. A null or empty list means only match against labelSelector.

                                  This is a beta field and requires the MatchLabelKeysInPodTopologySpread feature gate to be enabled (enabled by default).
                                items:
                                  type: string
                                type: array
                                x-kubernetes-list-type: atomic
                              maxSkew:
                                description: |-
                                  MaxSkew describes the degree to which pods may be unevenly distributed. When `whenUnsatisfiable=DoNotSchedule`, it is the maximum permitted difference between the number of matching pods in the target topology and the global minimum. The global minimum is the minimum number of matching pods in an eligible domain or zero if the number of eligible domains is less than MinDomains. For example, in a 3-zone cluster, MaxSkew is set to 1, and pods with the same labelSelector spread as 2/2/1: In this case, the global minimum is 1. | zone1 | zone2 | zone3 | |  P P  |  P P  |   P   |
                                  - if MaxSkew is 1, incoming pod can only be scheduled to zone3 to become 2/2/2; scheduling it onto zone1(zone2) would make the ActualSkew(3-1) on zone1(zone2) violate MaxSkew(1).
                                  - if MaxSkew is 2, incoming pod can be scheduled onto any zone. When `whenUnsatisfiable=ScheduleAnyway`, it is used to give higher precedence to topologies that satisfy it. It's a required field. Default value is 1 and 0 is not allowed.
                                format: int32
                                maximum: 2147483647
                                minimum: -2147483648
                                type: integer
                              minDomains:
                                description: |-
                                  MinDomains indicates a minimum number of eligible domains. When the number of eligible domains with matching topology keys is less than minDomains, Pod Topology Spread treats "global minimum" as 0, and then the calculation of Skew is performed. And when the number of eligible domains with matching topology keys equals or greater than minDomains, this value has no effect on scheduling. As a result, when the number of eligible domains is less than minDomains, scheduler won't schedule more than maxSkew Pods to those domains. If value is nil, the constraint behaves as if MinDomains is equal to 1. Valid values are integers greater than 0. When value is not nil, WhenUnsatisfiable must be DoNotSchedule.

                                  For example, in a 3-zone cluster, MaxSkew is set to 2, MinDomains is set to 5 and pods with the same labelSelector spread as 2/2/2: | zone1 | zone2 | zone3 | |  P P  |  P P  |  P P  | The number of domains is less than 5(MinDomains), so "global minimum" is treated as 0. In this situation, new pod with the same labelSelector cannot be scheduled, because computed skew will be 3(3 - 0) if new Pod is scheduled to any of the three zones, it will violate MaxSkew.
                                format: int32
                                maximum: 2147483647
                                minimum: -2147483648
                                type: integer
                              nodeAffinityPolicy:
                                description: |-
                                  NodeAffinityPolicy indicates how we will treat Pod's nodeAffinity/nodeSelector when calculating pod topology spread skew. Options are:
                                  - Honor: only nodes matching nodeAffinity/nodeSelector are included in the calculations.
                                  - Ignore: nodeAffinity/nodeSelector are ignored. All nodes are included in the calculations.

                                  If this value is nil, the behavior is equivalent to the Honor policy.
                                type: string
                              nodeTaintsPolicy:
                                description: |-
                                  NodeTaintsPolicy indicates how we will treat node taints when calculating pod topology spread skew. Options are:
                                  - Honor: nodes without taints, along with tainted nodes for which the incoming pod has a toleration, are included.
                                  - Ignore: node taints are ignored. All nodes are included.

                                  If this value is nil, the behavior is equivalent to the Ignore policy.
                                type: string
                              topologyKey:
                                description: TopologyKey is the key of node labels.
                                  Nodes that have a label with this key and identical
                                  values are considered to be in the same topology.
                                  We consider each <key, value> as a "bucket", and
                                  try to put balanced number of pods into each bucket.
                                  We define a domain as a particular instance of a
                                  topology. Also, we define an eligible domain as
                                  a domain whose nodes meet the requirements of nodeAffinityPolicy
                                  and nodeTaintsPolicy. e.g. If TopologyKey is "kubernetes.io/hostname",
                                  each Node is a domain of that topology. And, if
                                  TopologyKey is "topology.kubernetes.io/zone", each
                                  zone is a domain of that topology. It's a required
                                  field.
                                type: string
                              whenUnsatisfiable:
                                description: |-
                                  WhenUnsatisfiable indicates how to deal with a pod if it doesn't satisfy the spread constraint.
                                  - DoNotSchedule (default) tells the scheduler not to schedule it.
                                  - ScheduleAnyway tells the scheduler to schedule the pod in any location,
                                    but giving higher precedence to topologies that would help reduce the
                                    skew. A constraint is considered "Unsatisfiable" for an incoming pod if and only if every possible node assignment for that pod would violate "MaxSkew" on some topology. For example, in a 3-zone cluster, MaxSkew is set to 1, and pods with the same labelSelector spread as 3/1/1: | zone1 | zone2 | zone3 | | P P P |   P   |   P   | If WhenUnsatisfiable is set to DoNotSchedule, incoming pod can only be scheduled to zone2(zone3) to become 3/2/1(3/1/2) as ActualSkew(2-1) on zone2(zone3) satisfies MaxSkew(1). In other words, the cluster can still be imbalanced, but scheduler won't make it *more* imbalanced. It's a required field.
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
                - message: all nodes are full nodes, which commit no blocks; give
                    at least one of them a stake
                  rule: size(self) == 0 || self.exists(v, v.stake != 0)
            required:
            - validators
            type: object
            x-kubernetes-validations:
            - fieldPath: .staking
              message: guests have a weight without a stake; remove staking or console.guests
              rule: '!has(self.staking) || !self.console.guests'
            - fieldPath: .validators
              message: 'commissionPercent requires staking; remove it, or create a
                network with ''staking: {}'''
              rule: has(self.staking) || self.validators.all(v, !has(v.commissionPercent)
                || v.commissionPercent == 0)
            - fieldPath: .validators
              message: 'with staking, stakes are tokens: stakes and balances together
                are more than 9007199254740991 (2^53 - 1), which is the most allowed'
              rule: '!has(self.staking) || self.validators.map(v, has(v.replicas)
                ? v.replicas : 1).sum() > 100 || self.validators.map(v, v.stake *
                (has(v.replicas) ? v.replicas : 1)).sum() + (has(self.ledger.accounts)
                ? self.ledger.accounts.map(a, a.balance).sum() : 0) + (has(self.ledger.devAccounts)
                ? self.ledger.devAccounts.count * self.ledger.devAccounts.balance
                : 0) <= 9007199254740991'
            - fieldPath: .builder.maxBytes
              message: a record with data would fit in no block; raise maxBytes to
                at least 256 + ledger.maxDataBytes
              rule: '!has(self.ledger.maxDataBytes) || self.builder.maxBytes >= 256
                + self.ledger.maxDataBytes'
            - fieldPath: .validators
              message: a record with data would fit in no block of a validator; raise
                its builder.maxBytes to at least 256 + ledger.maxDataBytes
              rule: '!has(self.ledger.maxDataBytes) || self.validators.all(v, !has(v.builder)
                || !has(v.builder.maxBytes) || v.builder.maxBytes >= 256 + self.ledger.maxDataBytes)'
            - fieldPath: .protocolVersion
              message: version 1 has neither staking nor ledger.maxDataBytes; remove
                protocolVersion, or raise it to at least 2
              rule: '!has(self.protocolVersion) || self.protocolVersion >= 2 || !has(self.staking)
                && (!has(self.ledger.maxDataBytes) || self.ledger.maxDataBytes ==
                0)'
          status:
            default:
              observedGeneration: -1
            description: status is the last observed state of the network. Until the
              operator writes it, observedGeneration is -1.
            properties:
              accepted:
                description: accepted describes the last spec that was within the
                  operator's limits. If a network already exceeded a limit when the
                  operator introduced it, the network keeps running, but an edit must
                  not exceed the limit further.
                properties:
                  memoryBytes:
                    description: memoryBytes estimates how much of the operator's
                      memory the templates, the Service and the NetworkPolicy can
                      take.
                    format: int64
                    type: integer
                  unrestrictedAnnotations:
                    description: unrestrictedAnnotations lists the annotations that
                      the Pod Security level restricted forbids.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              conditions:
                description: conditions lists Ready, Progressing, Stalled, Degraded,
                  QuorumLost, Diverged, StorageLow, StakeConcentrated and LotteryFair.
                  Staking adds ValidatorJailed and ValidatorBanned, and replaceOnDrain
                  or a blocked drain adds DrainBlocked. Restored, retained or lost
                  blocks add ChainLost.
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
              discardedChains:
                description: discardedChains lists the last 32 chains that resets
                  have deleted, each by the first 16 digits of its id. If you restore
                  one of them from a backup, the old request in spec.reset does not
                  delete it again.
                items:
                  type: string
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
              endpoints:
                description: endpoints are the addresses of the network.
                properties:
                  api:
                    description: api is the websocket URL of the client API.
                    type: string
                  configMap:
                    description: configMap is the name of a ConfigMap for envFrom.
                      It has POSNET_URL and POSNET_URLS with the URL of the API, and
                      POSNET_NETWORK_ID with the id of the chain behind it. The field
                      is absent if the operator could not create it.
                    type: string
                  console:
                    description: console is the host:port of the line console.
                    type: string
                type: object
              evidence:
                description: evidence is the number of equivocations by all validators,
                  including former ones.
                format: int64
                type: integer
              fairness:
                description: fairness is the audit of the draws so far.
                properties:
                  draws:
                    description: draws is the number of audited draws.
                    format: int64
                    type: integer
                  fair:
                    description: fair is true if all draws were verified and match
                      the stakes.
                    type: boolean
                  pValue:
                    description: pValue is the p-value of the goodness-of-fit test,
                      a decimal number from 0 to 1 such as "0.53". It is empty if
                      there are too few draws.
                    type: string
                type: object
              faultMargin:
                description: faultMargin is the stake that can go offline without
                  loss of the quorum.
                format: int64
                type: integer
              faults:
                description: faults lists the faults from "kubectl posnet fault" that
                  have not ended.
                items:
                  description: FaultStatus is the state of a fault of a running network.
                  properties:
                    awaitsEvidence:
                      description: awaitsEvidence is true while no node has evidence
                        against a validator that this fault makes equivocate.
                      type: boolean
                    fault:
                      description: fault is the arguments of the command, such as
                        "delay 200ms dave".
                      type: string
                    gap:
                      description: gap explains why the fault was interrupted after
                        the nodes had confirmed it. The message repeats this text.
                      type: string
                    message:
                      description: message says what to expect of an active fault,
                        or why it is not active.
                      type: string
                    renewTime:
                      description: renewTime is when the operator last renewed the
                        fault, rounded down to ten seconds.
                      format: date-time
                      type: string
                    state:
                      description: state is the progress of the fault. It is Active
                        once all running nodes have confirmed it.
                      enum:
                      - Pending
                      - Active
                      - Rejected
                      - Ending
                      type: string
                    until:
                      description: until is the time at which the fault ends.
                      format: date-time
                      type: string
                  required:
                  - fault
                  - state
                  type: object
                maxItems: 10
                type: array
                x-kubernetes-list-type: atomic
              fullNodes:
                description: fullNodes is the number of full nodes, including replicas.
                format: int32
                type: integer
              headHash:
                description: headHash is the hash of the newest committed block.
                type: string
              headTime:
                description: headTime is the time of the newest committed block, in
                  seconds.
                format: date-time
                type: string
              height:
                description: height of the newest committed block. 0 is the genesis.
                format: int64
                type: integer
              lastHeartbeatTime:
                description: lastHeartbeatTime is when the operator last confirmed
                  this status. The operator renews it at least every 15 seconds, unless
                  the network is hibernated. After 30 seconds, the status may be outdated.
                format: date-time
                type: string
              mining:
                description: mining is the state of "kubectl posnet mine" while that
                  command runs.
                properties:
                  height:
                    description: height is the current height of the chain, at most
                      targetHeight.
                    format: int64
                    minimum: 0
                    type: integer
                  id:
                    description: id identifies the request.
                    maxLength: 64
                    type: string
                  message:
                    description: message says why the request has failed.
                    maxLength: 1024
                    type: string
                  state:
                    description: state is the progress of the request. It is Running
                      until all online nodes have the blocks, and then Succeeded.
                      After an error, it is Failed.
                    enum:
                    - Running
                    - Succeeded
                    - Failed
                    type: string
                  targetHeight:
                    description: targetHeight is the height of the last requested
                      block.
                    format: int64
                    minimum: 0
                    type: integer
                required:
                - state
                type: object
              networkId:
                description: networkId is the hash of the genesis.
                type: string
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status refers to.
                format: int64
                type: integer
              onlineStake:
                description: onlineStake is the stake of the validators that are online,
                  and neither behind nor silent.
                format: int64
                type: integer
              phase:
                description: phase summarizes the conditions in one word.
                type: string
              protocolVersion:
                description: protocolVersion is the version of the rules in the genesis.
                  It is absent for version 0.
                format: int32
                type: integer
              readyFullNodes:
                description: readyFullNodes is the number of full nodes that are online
                  and have caught up.
                format: int32
                type: integer
              readyValidators:
                description: readyValidators is the number of validators that are
                  online and have caught up, and are neither jailed nor banned.
                format: int32
                type: integer
              reset:
                description: reset is the state of the request in spec.reset.
                properties:
                  deadline:
                    description: deadline is when the operator removes a waiting request
                      of "kubectl posnet reset" or of the nightly Job. A request from
                      a manifest has none.
                    format: date-time
                    type: string
                  message:
                    description: message explains the state. The condition Progressing
                      says what a reset waits for.
                    type: string
                  networkId:
                    description: networkId is the id in the request.
                    maxLength: 64
                    type: string
                  state:
                    description: state is the progress of the reset. While it is Waiting,
                      nothing is deleted, and you can still remove the request. It
                      is Running while the operator deletes the chain, and then Complete.
                      Ignored means that the id names no chain of this network.
                    enum:
                    - Waiting
                    - Running
                    - Complete
                    - Ignored
                    type: string
                required:
                - networkId
                - state
                type: object
              staking:
                description: staking sums up the tokens of all validators on a network
                  with staking.
                properties:
                  bonded:
                    description: bonded counts the tokens in the pools of validators.
                    format: int64
                    type: integer
                  burned:
                    description: burned counts the tokens that were slashed since
                      the genesis.
                    format: int64
                    type: integer
                  pending:
                    description: pending counts the deposited tokens that wait for
                      the end of the epoch.
                    format: int64
                    type: integer
                  unbonding:
                    description: unbonding counts the tokens that have left the pools,
                      and wait for their payout.
                    format: int64
                    type: integer
                type: object
              totalStake:
                description: totalStake is the stake of all validators.
                format: int64
                type: integer
              validatorStatuses:
                description: validatorStatuses are the last observed states of the
                  validators and full nodes.
                items:
                  description: ValidatorStatus is the last observed state of a validator
                    or full node.
                  properties:
                    absence:
                      description: 'absence says why the peers of a validator that
                        is online do not count it: it stays Behind, or it is Silent.'
                      type: string
                    address:
                      description: address of the client API, host:port.
                      type: string
                    backfill:
                      description: 'backfill reports whether the node fetches older
                        blocks: Active, Idle, Blocked, or NoSpace if its volume holds
                        no more. It is absent if the node is offline, or does not
                        report it.'
                      type: string
                    backfillObstacle:
                      description: backfillObstacle is the reason that the node reports
                        while backfill is Blocked.
                      type: string
                    bandwidth:
                      description: bandwidth of the node, by the spec. The condition
                        Ready says whether all nodes apply theirs.
                      type: string
                    cannotRestart:
                      description: cannotRestart says why a new pod of the node would
                        not start, such as a lost key. The operator then protects
                        the running pod from rollouts, evictions and hibernation.
                      type: string
                    drawFrom:
                      description: drawFrom is the height from which a new validator
                        can propose blocks. It is absent once the chain has reached
                        it.
                      format: int64
                      type: integer
                    drawn:
                      description: drawn is the number of heights at which the validator
                        was drawn first.
                      format: int64
                      type: integer
                    effectiveStake:
                      description: effectiveStake is the stake on the chain at the
                        current height.
                      format: int64
                      type: integer
                    evidence:
                      description: evidence is the number of its equivocations.
                      format: int64
                      type: integer
                    executedFrom:
                      description: executedFrom is the height of the oldest block
                        that it stores with its events, as the node last reported
                        it. Older blocks are backfilled. It is absent until the node
                        has responded.
                      format: int64
                      type: integer
                    fullNode:
                      description: fullNode is true if the node has no stake, neither
                        in the spec nor on the chain.
                      type: boolean
                    height:
                      description: height of its newest block.
                      format: int64
                      type: integer
                    host:
                      description: host is the machine (a Node of Kubernetes) on which
                        the node runs, or has last run. A local volume stays there.
                      type: string
                    image:
                      description: image of the node's current pod.
                      type: string
                    missed:
                      description: missed is the number of heights at which it was
                        drawn, but another one won.
                      format: int64
                      type: integer
                    moving:
                      description: moving is true while the operator moves the node
                        off a draining host. It begins at least ten seconds before
                        the volume is deleted, so that a command that deletes another
                        volume can wait.
                      type: boolean
                    name:
                      description: name of the validator or replica.
                      type: string
                    oldestBlock:
                      description: oldestBlock is the height of the oldest block that
                        it stores. It is 1 if the node has the whole chain.
                      format: int64
                      type: integer
                    online:
                      description: online is true if the node responds.
                      type: boolean
                    region:
                      description: region of the node, by the spec. The condition
                        Ready says whether all nodes apply it.
                      type: string
                    stake:
                      description: stake is the stake that the spec asks for.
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
                    starting:
                      description: starting is true from the time that a change stops
                        or creates the node's pod until the new pod votes and is ready.
                        Meanwhile the network is Progressing. The field also becomes
                        false after an error, or if the node replays no block for
                        ten minutes.
                      type: boolean
                    version:
                      description: version of the node's program, as the node last
                        reported it.
                      type: string
                    voting:
                      description: voting is true if the node has caught up and signs
                        votes. A node with a new volume responds before it votes.
                      type: boolean
                    won:
                      description: won is the number of blocks that it won.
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
                description: validators is the number of validators, including replicas,
                  without full nodes.
                format: int32
                type: integer
              winners:
                description: winners lists who won the last ten blocks, newest first.
                items:
                  description: Winner is the winner of a block.
                  properties:
                    hash:
                      description: hash of the block.
                      type: string
                    height:
                      description: height of the block.
                      format: int64
                      type: integer
                    records:
                      description: records is the number of records in the block.
                      format: int64
                      type: integer
                    round:
                      description: round in which the block was committed, starting
                        at 0.
                      format: int64
                      type: integer
                    time:
                      description: time of the block, in seconds.
                      format: date-time
                      type: string
                    validator:
                      description: validator or guest that won.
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
        - fieldPath: .spec.protocolVersion
          message: protocolVersion is part of the genesis and immutable; to delete
            the chain and start a new one, set spec.reset.networkId to the value of
            status.networkId in the same edit
          rule: '!has(self.spec.protocolVersion) || (has(oldSelf.spec.protocolVersion)
            ? self.spec.protocolVersion == oldSelf.spec.protocolVersion : !has(oldSelf.status)
            || !has(oldSelf.status.protocolVersion) || self.spec.protocolVersion ==
            oldSelf.status.protocolVersion) || has(oldSelf.status) && (has(oldSelf.status.networkId)
            && (has(self.spec.reset) && self.spec.reset.networkId == oldSelf.status.networkId
            || has(oldSelf.spec.reset) && oldSelf.spec.reset.networkId == oldSelf.status.networkId)
            || has(oldSelf.status.conditions) && oldSelf.status.conditions.exists(c,
            c.reason == ''GenesisMismatch''))'
        - fieldPath: .spec.staking
          message: staking is part of the genesis and immutable; to delete the chain
            and start a new one, set spec.reset.networkId to the value of status.networkId
            in the same edit
          rule: has(self.spec.staking) == has(oldSelf.spec.staking) && (!has(self.spec.staking)
            || self.spec.staking == oldSelf.spec.staking) || has(oldSelf.status) &&
            (has(oldSelf.status.networkId) && (has(self.spec.reset) && self.spec.reset.networkId
            == oldSelf.status.networkId || has(oldSelf.spec.reset) && oldSelf.spec.reset.networkId
            == oldSelf.status.networkId) || has(oldSelf.status.conditions) && oldSelf.status.conditions.exists(c,
            c.reason == 'GenesisMismatch'))
        - fieldPath: .spec.ledger
          message: ledger is part of the genesis and immutable; to delete the chain
            and start a new one, set spec.reset.networkId to the value of status.networkId
            in the same edit
          rule: self.spec.ledger == oldSelf.spec.ledger || has(oldSelf.status) &&
            (has(oldSelf.status.networkId) && (has(self.spec.reset) && self.spec.reset.networkId
            == oldSelf.status.networkId || has(oldSelf.spec.reset) && oldSelf.spec.reset.networkId
            == oldSelf.status.networkId) || has(oldSelf.status.conditions) && oldSelf.status.conditions.exists(c,
            c.reason == 'GenesisMismatch'))
        - fieldPath: .spec.faucet
          message: faucet is part of the genesis and immutable; to delete the chain
            and start a new one, set spec.reset.networkId to the value of status.networkId
            in the same edit
          rule: self.spec.faucet == oldSelf.spec.faucet || has(oldSelf.status) &&
            (has(oldSelf.status.networkId) && (has(self.spec.reset) && self.spec.reset.networkId
            == oldSelf.status.networkId || has(oldSelf.spec.reset) && oldSelf.spec.reset.networkId
            == oldSelf.status.networkId) || has(oldSelf.status.conditions) && oldSelf.status.conditions.exists(c,
            c.reason == 'GenesisMismatch'))
        - fieldPath: .spec.console.guests
          message: guests is part of the genesis and immutable; to delete the chain
            and start a new one, set spec.reset.networkId to the value of status.networkId
            in the same edit
          rule: self.spec.console.guests == oldSelf.spec.console.guests || has(oldSelf.status)
            && (has(oldSelf.status.networkId) && (has(self.spec.reset) && self.spec.reset.networkId
            == oldSelf.status.networkId || has(oldSelf.spec.reset) && oldSelf.spec.reset.networkId
            == oldSelf.status.networkId) || has(oldSelf.status.conditions) && oldSelf.status.conditions.exists(c,
            c.reason == 'GenesisMismatch'))
        - fieldPath: .spec.console.maxGuests
          message: maxGuests is part of the genesis and immutable; to delete the chain
            and start a new one, set spec.reset.networkId to the value of status.networkId
            in the same edit
          rule: self.spec.console.maxGuests == oldSelf.spec.console.maxGuests || has(oldSelf.status)
            && (has(oldSelf.status.networkId) && (has(self.spec.reset) && self.spec.reset.networkId
            == oldSelf.status.networkId || has(oldSelf.spec.reset) && oldSelf.spec.reset.networkId
            == oldSelf.status.networkId) || has(oldSelf.status.conditions) && oldSelf.status.conditions.exists(c,
            c.reason == 'GenesisMismatch'))
        - fieldPath: .spec.console.maxBalance
          message: maxBalance is part of the genesis and immutable; to delete the
            chain and start a new one, set spec.reset.networkId to the value of status.networkId
            in the same edit
          rule: self.spec.console.maxBalance == oldSelf.spec.console.maxBalance ||
            has(oldSelf.status) && (has(oldSelf.status.networkId) && (has(self.spec.reset)
            && self.spec.reset.networkId == oldSelf.status.networkId || has(oldSelf.spec.reset)
            && oldSelf.spec.reset.networkId == oldSelf.status.networkId) || has(oldSelf.status.conditions)
            && oldSelf.status.conditions.exists(c, c.reason == 'GenesisMismatch'))
    served: true
    storage: true
    subresources:
      status: {}
