apiVersion: v2
name: payer
description: An example of a posnet network with an application, a nightly reset and a test
version: 0.1.0
kubeVersion: ">=1.30.0-0"
