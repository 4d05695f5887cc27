# A user of 0.3.0 keeps flags in git.
flags:
  - key: summer
    enabled: true
    tags: [web, "2026"]
    rules:
      - if: { attribute: month, op: in, values: [06, 07, 08] }
        serve: { variation: "on" }
    fallthrough: { variation: "off" }
  - key: limit
    type: number
    enabled: true
    variations: { low: 05, high: 20 }
    offVariation: low
    fallthrough: { variation: low }
  - key: parts
    enabled: true
    fallthrough:
      rollout:
        weights:
          - { variation: "on", weight: 02500 }
          - { variation: "off", weight: 7500 }
  - key: zip
    enabled: true
    rules:
      - if: { attribute: zip, op: in, values: ["01067", 10115] }
        serve: { variation: "on" }
    fallthrough: { variation: "off" }
  - key: places
    environments:
      production: { enabled: true, rolloutPercentage: 10 }
      qa: { enabled: true }
segments:
  - key: beta
    included: [ann, "007"]
    if: { attribute: plan, op: eq, values: [pro] }
