apiVersion: v2
name: flags-mesh
description: Feature flags on a mesh of equal nodes. Any pod takes a write, every pod answers from memory.
type: application
version: 0.6.0
# Version of the server and tag of its image.
appVersion: 0.6.0
kubeVersion: '>=1.25.0-0'
