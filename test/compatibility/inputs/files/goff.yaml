from-goff:
  variations: { A: 05, B: 10 }
  targeting:
    - name: pro
      query: plan eq "pro" and age ge 18
      variation: B
    - query: '{"==": [{"var": "country"}, "DE"]}'
      percentage: { A: 30, B: 70 }
  defaultRule: { percentage: { A: 050, B: 50 } }
  metadata: { issue: 007 }
