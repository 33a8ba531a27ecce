apiVersion: v2
name: posnet
description: Proof-of-stake test networks from one manifest
type: application
version: 0.11.0
appVersion: 0.11.0 # the default tag of the image
kubeVersion: ">=1.30.0-0"
home: https://github.com/posnet/posnet
sources: [https://github.com/posnet/posnet]
keywords: [blockchain, proof-of-stake, testnet, operator]
annotations:
  artifacthub.io/license: Apache-2.0
