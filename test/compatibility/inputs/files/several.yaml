key: one
enabled: true
---
flags:
  - &base
    key: two
    enabled: true
    description: |
      Several
      lines
  - <<: *base
    key: three
