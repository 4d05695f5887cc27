# Alerts for Prometheus. Tests: test/e2e/deploy/prometheus-rules.test.yaml
groups:
  - name: flags-mesh
    rules:
      - alert: FlagsNodeNotReady
        expr: flags_node_ready == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is not ready'
          description: It cannot synchronize with a peer after the start. See its log and the hints in GET /mesh.
      - alert: FlagsNodeDown
        # A node that was removed is no target any more, so it has no series `up`. ALERTS has the alert itself, which
        # continues after a day.
        expr: |
          up == 0 and on (job, instance) (
            last_over_time(flags_node_ready[1d]) or ALERTS{alertname="FlagsNodeDown"}
          )
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} does not respond'
          description: The other nodes still evaluate flags and accept writes. Its log has the reason. flags-mesh members shows the others.
      - alert: FlagsStorageFailing
        expr: flags_storage_failing == 1
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} cannot store writes'
          description: The disk is full or faulty. The node rejects writes and still evaluates flags. GET /health shows the reason.
      - alert: FlagsDatabaseDamaged
        expr: flags_storage_damaged == 1
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has found a damaged or missing database'
          description: GET /health names the losses. Peers restore what they have. Otherwise, import a backup. The alert ends with the next restart.
      - alert: FlagsRulesetsDiffer
        # Meshes differ by name or key. Releases of the chart in several namespaces have the same job.
        expr: |
          count by (job, namespace, mesh, mesh_key) (
            count by (job, namespace, mesh, mesh_key, root) (flags_ruleset_info and flags_ruleset_info offset 1m)
          ) > 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Nodes of {{ $labels.job }} have had different rulesets for two minutes
          description: They cannot reach each other, or their --log-entries-max differs. flags-mesh members shows the nodes that differ.
      - alert: FlagsNodeIsolated
        expr: flags_mesh_isolated == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has lost all its peers'
          description: It still evaluates flags and accepts writes. The changes merge when the network recovers. If the peers are gone for good, remove them with flags-mesh forget.
      - alert: FlagsSeedsMissing
        # A node of another mesh key or name has the same symptom, but no ruleset to compare.
        expr: flags_mesh_seeds_missing == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} does not find the other nodes'
          description: No seed answers. If the node is new, it has no flags, and programs use their defaults. The hints in GET /mesh name the seeds and the possible causes.
      - alert: FlagsWritesRefused
        expr: rate(flags_replica_writes_refused_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} rejects writes'
          description: The disk fails, the clock is wrong, or too many writes are pending. See GET /health and the log.
      - alert: FlagsClockUntrusted
        expr: flags_clock_untrusted == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The clock of {{ $labels.instance }} is wrong
          description: It differs from the clocks of half of the peers. The node rejects writes, and still evaluates flags. Use NTP.
      - alert: FlagsClockAstray
        expr: flags_clock_lead_seconds > 86400
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has a write with a time more than a day in the future'
          description: The clock of a node was wrong, or the write is forged. Writes still work. A warning in the log names the register.
      - alert: FlagsStrangerAtTheMesh
        # Excludes announcements of other meshes in the same network. Nodes of earlier releases have only one metric.
        expr: |
          rate(flags_mesh_datagrams_with_unknown_key_total[5m]) > 0 or (
            rate(flags_mesh_dropped_bad_seal_total[5m]) > 0 unless flags_mesh_datagrams_with_unknown_key_total
          )
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} receives messages with an unknown mesh key'
          description: A key rotation is incomplete, a node with another key has this one as seed, or an attacker sends to it. The node drops these messages. The hints in GET /mesh have the addresses.
      - alert: FlagsNodeBusy
        expr: nodejs_eventloop_lag_p99_seconds > 0.1 and on (job, instance) flags_node_ready
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is overloaded'
          description: Requests wait for the processor. Add nodes, or threads with --workers.
      - alert: FlagsConnectionsNearlyFull
        # Beyond the limit, the system closes new connections, and the node does not learn about them.
        expr: process_open_fds > 0.8 * process_max_fds and on (job, instance) flags_node_ready
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has almost as many connections and files as the system allows'
          description: The system then closes new connections without a response. Increase LimitNOFILE, ulimit -n, or the number of nodes.
      - alert: FlagsRulesetFaults
        expr: flags_ruleset_faults > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has {{ $value }} invalid flags or segments'
          description: Concurrent writes merged into an invalid definition. See GET /mesh and the history of the flag.
      - alert: FlagsAuditLogNearlyFull
        expr: |
          flags_audit_log_entries > 0.8 * flags_audit_log_limit_entries
          or flags_audit_log_bytes > 0.8 * flags_audit_log_limit_bytes
        labels: { severity: warning }
        annotations:
          summary: The audit log of {{ $labels.instance }} needs more than 80 % of its limit
          description: A full log loses its oldest entries. Save it with flags-mesh audit export, or increase --log-entries-max and --log-mb-max on all nodes.
      - alert: FlagsAuditLogFull
        expr: increase(flags_replica_records_displaced_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: The audit log of {{ $labels.instance }} is full and loses its oldest entries
          description: It keeps them for less than --log-days. Save the remaining ones with flags-mesh audit export, or increase --log-entries-max and --log-mb-max on all nodes.
      - alert: FlagsRulesetNearlyFull
        expr: flags_ruleset_bytes > 0.8 * flags_ruleset_limit_bytes
        labels: { severity: warning }
        annotations:
          summary: The flags of {{ $labels.instance }} need more than 80 % of their limit
          description: Above 90 %, nodes reject new flags. Delete unused flags, or set a larger --ruleset-mb-max on all nodes.
      - alert: FlagsCertificateExpires
        # A week before the end, or later for certificates that are renewed every few days.
        expr: |
          flags_tls_certificate_end_timestamp_seconds - time() < clamp_max(
            (flags_tls_certificate_end_timestamp_seconds - flags_tls_certificate_start_timestamp_seconds) / 4, 7 * 86400
          )
        labels: { severity: warning }
        annotations:
          summary: The TLS certificate of {{ $labels.instance }} expires soon, or has expired
          description: Clients then reject the node. Replace the files of --tls-cert and --tls-key. The node loads them without a restart.
      - alert: FlagsChangesCombined
        expr: increase(flags_protected_changes_total{because="concurrent"}[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: A protected or frozen environment serves changes of separated nodes without approval
          description: They changed different parts of a flag, or did not know of the protection or the freeze. The log of {{ $labels.instance }} names the flag. Check it.
      - alert: FlagsEnvironmentUnknown
        # One request can come from a person who explains a flag.
        expr: increase(flags_unnamed_environment_total[15m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Programs use the environment {{ $labels.environment }}, which no flag has'
          description: They receive the settings of the environment default. Correct the name in the program or its API key, or create the environment.
      - alert: FlagsDataMissing
        expr: flags_comparison_data_missing == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'The {{ $labels.kind }} of {{ $labels.flag }} gets no data'
          description: A guard without data never stops a rollout. The hints in GET /mesh name what is missing.
      - alert: FlagsWebhookMessagesLost
        expr: increase(flags_webhooks_dropped_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has given up messages to a webhook'
          description: The receiver failed for a day and a half, or responded with 410. flags-mesh webhooks shows which one.
      - alert: FlagsHints
        # Includes problems that have no alert of their own, such as a network that loses large packets.
        expr: flags_mesh_hints > 0
        for: 1h
        labels: { severity: info }
        annotations:
          summary: '{{ $labels.instance }} has found {{ $value }} problems'
          description: flags-mesh members explains each one, with its solution.
