flags:
  - key: a
    enabled: true
    rolloutPercentage: 25
    fallthrough: { variation: "on" }
  - key: b
    rolloutPercentage: 25
    fallthrough: { variation: "off" }
  - key: c
    enabled: true
    fallthrough: { variation: "on" }
    environments:
      qa: { rolloutPercentage: 30, fallthrough: { variation: "off" } }
