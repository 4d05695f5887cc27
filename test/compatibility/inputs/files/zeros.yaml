flags:
  - key: agent
    enabled: true
    expectedUntil: 2027-03-04 09:00:00+00:00
    rules:
      - if: { attribute: targetingKey, op: in, values: [007] }
        serve: { variation: "on" }
    fallthrough: { variation: "off" }
  - key: office
    type: json
    enabled: true
    variations: { a: { zip: 01067 } }
    fallthrough: { variation: a }
