# A network behind a Gateway of the Gateway API. Replace posnet.example.com, gateway-system and the name of the Gateway.
#
# WARNING: posnet authenticates no client. Everyone who reaches this address can mint tokens from the faucet, spend
# those of the dev accounts, and fill the volumes with blocks. Expose it only to a network that you trust.
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: httproute
spec:
  validators:
    - {name: validator, stake: 25, replicas: 4}
  ledger:
    devAccounts: {count: 5}
  api:
    allowedHosts: [posnet.example.com] # browsers can use the API only under the names listed here
    networkPolicyPeers: # replaces the default, so add the namespace of Prometheus if it scrapes the nodes
      - podSelector: {} # the network's namespace
      - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: gateway-system}} # that of the Gateway's proxy
    service:
      # Some gateways forward websockets only with this. Remove it if the route reports UnsupportedProtocol.
      appProtocol: kubernetes.io/ws
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: posnet
spec: # with all defaults, or Argo CD can report a drift
  parentRefs:
    - {group: gateway.networking.k8s.io, kind: Gateway, name: example-gateway}
  hostnames: [posnet.example.com]
  rules:
    - matches:
        - path: {type: PathPrefix, value: /}
      backendRefs:
        - {group: "", kind: Service, name: httproute-api, port: 9000, weight: 1}
