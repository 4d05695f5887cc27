# promtool test rules test/e2e/deploy/prometheus-rules.test.yaml
# Each alert fires for its problem, and not during normal operation. `a+bxn` means n more samples, each greater by b.
rule_files: [../../../scripts/deploy/helm/flags-mesh/prometheus-rules.yaml]
evaluation_interval: 30s

tests:
  - name: a mesh that is well, where people write and a node restarts
    interval: 30s
    input_series:
      - { series: 'flags_node_ready{job="flags", instance="a"}', values: 1x20 }
      - { series: 'flags_node_ready{job="flags", instance="b"}', values: 1x5 0x1 1x12 }
      - { series: 'up{job="flags", instance="b"}', values: 1x5 0x1 1x12 }
      # A node that was removed, and another program that has ended.
      - { series: 'flags_node_ready{job="flags", instance="removed"}', values: 1x3 stale }
      - { series: 'up{job="flags", instance="removed"}', values: 1x3 stale }
      - { series: 'up{job="another-program", instance="c"}', values: 0x20 }
      - { series: 'process_open_fds{job="another-program", instance="c"}', values: 900x20 }
      - { series: 'process_max_fds{job="another-program", instance="c"}', values: 1024x20 }
      - { series: 'flags_storage_failing{job="flags", instance="a"}', values: 0x20 }
      - { series: 'flags_mesh_isolated{job="flags", instance="a"}', values: 0x20 }
      - { series: 'flags_mesh_isolated{job="flags", instance="b"}', values: 0x5 1 0x13 }
      # With a write every half minute, each scrape of b is one version behind a.
      - { series: 'flags_ruleset_info{job="flags", instance="a", root="1"}', values: 1 stale }
      - { series: 'flags_ruleset_info{job="flags", instance="b", root="1"}', values: _ 1 stale }
      - { series: 'flags_ruleset_info{job="flags", instance="a", root="2"}', values: _ 1 stale }
      - { series: 'flags_ruleset_info{job="flags", instance="b", root="2"}', values: _ _ 1 stale }
      - { series: 'flags_ruleset_info{job="flags", instance="a", root="3"}', values: _ _ 1 stale }
      - { series: 'flags_ruleset_info{job="flags", instance="b", root="3"}', values: _ _ _ 1 stale }
      - { series: 'flags_ruleset_info{job="flags", instance="a", root="4"}', values: _ _ _ 1 stale }
      - { series: 'flags_ruleset_info{job="flags", instance="b", root="4"}', values: _ _ _ _ 1 stale }
      - { series: 'flags_ruleset_info{job="flags", instance="a", root="5"}', values: _ _ _ _ 1 stale }
      - { series: 'flags_ruleset_info{job="flags", instance="b", root="5"}', values: _ _ _ _ _ 1 stale }
      - { series: 'flags_ruleset_info{job="flags", instance="a", root="6"}', values: _ _ _ _ _ 1 stale }
      - { series: 'flags_ruleset_info{job="flags", instance="b", root="6"}', values: _ _ _ _ _ _ 1 stale }
      - { series: 'flags_ruleset_info{job="flags", instance="a", root="7"}', values: _ _ _ _ _ _ 1x13 }
      - { series: 'flags_ruleset_info{job="flags", instance="b", root="7"}', values: _ _ _ _ _ _ _ 1x13 }
      - { series: 'flags_replica_writes_refused_total{job="flags", instance="a"}', values: 3x20 }
      - { series: 'flags_replica_records_displaced_total{job="flags", instance="a"}', values: 9x20 }
      - { series: 'flags_clock_lead_seconds{job="flags", instance="a"}', values: 0.4x20 }
      - { series: 'flags_mesh_dropped_bad_seal_total{job="flags", instance="a"}', values: 7x20 }
      - { series: 'nodejs_eventloop_lag_p99_seconds{job="flags", instance="a"}', values: 0.01x5 0.4x2 0.01x12 }
      - { series: 'nodejs_eventloop_lag_p99_seconds{job="another-program", instance="c"}', values: 0.4x20 }
      - { series: 'flags_ruleset_faults{job="flags", instance="a"}', values: 0x20 }
      - { series: 'flags_audit_log_entries{job="flags", instance="a"}', values: 79x20 }
      - { series: 'flags_audit_log_limit_entries{job="flags", instance="a"}', values: 100x20 }
      - { series: 'flags_ruleset_bytes{job="flags", instance="a"}', values: 79x20 }
      - { series: 'flags_ruleset_limit_bytes{job="flags", instance="a"}', values: 100x20 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 2m, exp_samples: [] }
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 3m30s, exp_samples: [] }
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 9m, exp_samples: [] }

  - name: the alert about a node that is down lasts until the node is back
    interval: 1m
    input_series:
      - { series: 'up{job="flags", instance="a"}', values: 1x5 0x1600 1x60 }
      - { series: 'flags_node_ready{job="flags", instance="a"}', values: 1x5 _x1600 1x60 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 20h, exp_samples: [{ labels: '{}', value: 1 }] }
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 26h, exp_samples: [{ labels: '{}', value: 1 }] }
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 27h, exp_samples: [] }

  - name: situations that resemble a problem
    interval: 30s
    input_series:
      # Two releases of the chart.
      - { series: 'flags_ruleset_info{job="flags", namespace="staging", instance="a", root="1"}', values: 1x40 }
      - { series: 'flags_ruleset_info{job="flags", namespace="production", instance="b", root="2"}', values: 1x40 }
      # Two meshes with the same name, outside of Kubernetes, and one with another name.
      - { series: 'flags_ruleset_info{job="vm", instance="c", root="3", mesh="flags", mesh_key="0a"}', values: 1x40 }
      - { series: 'flags_ruleset_info{job="vm", instance="d", root="4", mesh="flags", mesh_key="0b"}', values: 1x40 }
      - { series: 'flags_ruleset_info{job="vm", instance="e", root="5", mesh="other", mesh_key="0b"}', values: 1x40 }
      # Another mesh announces itself in the same network.
      - { series: 'flags_mesh_dropped_bad_seal_total{job="vm", instance="c"}', values: 0+6x40 }
      - { series: 'flags_mesh_datagrams_with_unknown_key_total{job="vm", instance="c"}', values: 0x40 }
      # A new node receives its flags, and its peers are unreachable for a moment.
      - { series: 'flags_node_ready{job="vm", instance="c"}', values: 0x3 1x36 }
      - { series: 'flags_mesh_isolated{job="vm", instance="c"}', values: 0x5 1x1 0x33 }
      # The first node of a mesh waits for the second one.
      - { series: 'flags_mesh_seeds_missing{job="vm", instance="c"}', values: 1x8 0x32 }
      # A person explains a flag with a misspelled environment.
      - { series: 'flags_unnamed_environment_total{job="vm", instance="c", environment="qaa"}', values: 0x3 1x36 }
      # A write was rejected before, and the clock of a peer is an hour ahead.
      - { series: 'flags_replica_writes_refused_total{job="vm", instance="c"}', values: 9x40 }
      - { series: 'flags_clock_lead_seconds{job="vm", instance="c"}', values: 3600x40 }
      - { series: 'flags_storage_failing{job="vm", instance="c"}', values: 0x40 }
      - { series: 'flags_ruleset_faults{job="vm", instance="c"}', values: 0x40 }
      # The node compiles a large import.
      - { series: 'nodejs_eventloop_lag_p99_seconds{job="vm", instance="c"}', values: 0.4x8 0.01x31 }
      # Certificates for 90 days with 8 left, and for a day with a half left.
      - { series: 'flags_tls_certificate_start_timestamp_seconds{job="vm", instance="c"}', values: -7084800x40 }
      - { series: 'flags_tls_certificate_end_timestamp_seconds{job="vm", instance="c"}', values: 691200x40 }
      - { series: 'flags_tls_certificate_start_timestamp_seconds{job="vm", instance="d"}', values: -43200x40 }
      - { series: 'flags_tls_certificate_end_timestamp_seconds{job="vm", instance="d"}', values: 43200x40 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 1m30s, exp_samples: [] }
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 4m, exp_samples: [] }
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 15m, exp_samples: [] }

  - name: everything that can go wrong with one node does
    interval: 30s
    input_series:
      - { series: 'flags_node_ready{job="flags", instance="a"}', values: 0x20 }
      - { series: 'flags_storage_failing{job="flags", instance="a"}', values: 1x20 }
      - { series: 'flags_storage_damaged{job="flags", instance="a"}', values: 1x20 }
      - { series: 'flags_replica_records_displaced_total{job="flags", instance="a"}', values: 0+9x20 }
      - { series: 'process_open_fds{job="flags", instance="a"}', values: 900x20 }
      - { series: 'process_max_fds{job="flags", instance="a"}', values: 1024x20 }
      - { series: 'flags_mesh_isolated{job="flags", instance="a"}', values: 1x20 }
      - { series: 'flags_node_ready{job="flags", instance="ended"}', values: 1 stale }
      - { series: 'up{job="flags", instance="ended"}', values: 1 0x19 }
      - { series: 'flags_ruleset_info{job="flags", instance="a", root="1"}', values: 1x20 }
      - { series: 'flags_ruleset_info{job="flags", instance="b", root="2"}', values: 1x20 }
      - { series: 'flags_mesh_seeds_missing{job="flags", instance="a"}', values: 1x140 }
      - { series: 'flags_mesh_hints{job="flags", instance="a"}', values: 2x140 }
      - { series: 'flags_clock_untrusted{job="flags", instance="a"}', values: 1x20 }
      - { series: 'flags_comparison_data_missing{job="flags", instance="a", kind="guard", flag="f"}', values: 1x140 }
      - { series: 'flags_webhooks_dropped_total{job="flags", instance="a"}', values: 0+1x20 }
      - { series: 'flags_unnamed_environment_total{job="flags", instance="a", environment="prodction"}', values: 1+1x140 }
      - { series: 'flags_protected_changes_total{job="flags", instance="a", because="approved"}', values: 0+1x20 }
      - { series: 'flags_protected_changes_total{job="flags", instance="a", because="concurrent"}', values: 0 1x20 }
      - { series: 'flags_replica_writes_refused_total{job="flags", instance="a"}', values: 0+1x20 }
      - { series: 'flags_clock_lead_seconds{job="flags", instance="a"}', values: 90000x20 }
      - { series: 'flags_mesh_datagrams_with_unknown_key_total{job="flags", instance="a"}', values: 0+5x20 }
      - { series: 'flags_mesh_dropped_bad_seal_total{job="flags", instance="earlier-release"}', values: 0+5x20 }
      - { series: 'flags_tls_certificate_start_timestamp_seconds{job="flags", instance="a"}', values: -7257600x20 }
      - { series: 'flags_tls_certificate_end_timestamp_seconds{job="flags", instance="a"}', values: 518400x20 }
      - { series: 'nodejs_eventloop_lag_p99_seconds{job="flags", instance="a"}', values: 0.4x20 }
      - { series: 'flags_ruleset_faults{job="flags", instance="a"}', values: 2x20 }
      - { series: 'flags_audit_log_entries{job="flags", instance="a"}', values: 85x20 }
      - { series: 'flags_audit_log_limit_entries{job="flags", instance="a"}', values: 100x20 }
      - { series: 'flags_ruleset_bytes{job="flags", instance="a"}', values: 85x20 }
      - { series: 'flags_ruleset_limit_bytes{job="flags", instance="a"}', values: 100x20 }
    promql_expr_test:
      # Alerts for problems that can be temporary wait before they fire.
      - expr: 'count by (alertstate) (ALERTS)'
        eval_time: 30s
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 14 }
          - { labels: '{alertstate="pending"}', value: 9 }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="FlagsNodeNotReady"}', value: 1 }
          - { labels: '{alertname="FlagsNodeDown"}', value: 1 }
          - { labels: '{alertname="FlagsStorageFailing"}', value: 1 }
          - { labels: '{alertname="FlagsDatabaseDamaged"}', value: 1 }
          - { labels: '{alertname="FlagsRulesetsDiffer"}', value: 1 }
          - { labels: '{alertname="FlagsNodeIsolated"}', value: 1 }
          - { labels: '{alertname="FlagsSeedsMissing"}', value: 1 }
          - { labels: '{alertname="FlagsWritesRefused"}', value: 1 }
          - { labels: '{alertname="FlagsClockUntrusted"}', value: 1 }
          - { labels: '{alertname="FlagsClockAstray"}', value: 1 }
          - { labels: '{alertname="FlagsStrangerAtTheMesh"}', value: 2 }
          - { labels: '{alertname="FlagsNodeBusy"}', value: 1 }
          - { labels: '{alertname="FlagsConnectionsNearlyFull"}', value: 1 }
          - { labels: '{alertname="FlagsRulesetFaults"}', value: 1 }
          - { labels: '{alertname="FlagsAuditLogNearlyFull"}', value: 1 }
          - { labels: '{alertname="FlagsAuditLogFull"}', value: 1 }
          - { labels: '{alertname="FlagsRulesetNearlyFull"}', value: 1 }
          - { labels: '{alertname="FlagsCertificateExpires"}', value: 1 }
          - { labels: '{alertname="FlagsWebhookMessagesLost"}', value: 1 }
          - { labels: '{alertname="FlagsChangesCombined"}', value: 1 }
      - { expr: 'count(ALERTS{alertname="FlagsDataMissing", alertstate="firing"})', eval_time: 65m, exp_samples: [{ labels: '{}', value: 1 }] }
      - { expr: 'count(ALERTS{alertname="FlagsEnvironmentUnknown", alertstate="firing"})', eval_time: 65m, exp_samples: [{ labels: '{}', value: 1 }] }
      - { expr: 'count(ALERTS{alertname="FlagsHints", alertstate="firing"})', eval_time: 65m, exp_samples: [{ labels: '{}', value: 1 }] }
    alert_rule_test:
      - alertname: FlagsRulesetsDiffer
        eval_time: 6m
        exp_alerts:
          - exp_labels: { job: flags, severity: critical }
            exp_annotations:
              summary: Nodes of flags have had different rulesets for two minutes
              description: They cannot reach each other, or their --log-entries-max differs. flags-mesh members shows the nodes that differ.
