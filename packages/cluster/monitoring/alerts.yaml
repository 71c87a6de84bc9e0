# SPDX-License-Identifier: Apache-2.0
# Alert rules for Prometheus. The scrape job may have any name. The labels job, namespace and
# app_kubernetes_io_instance tell clusters apart, as far as the targets have them.
# The guide "Going to production" explains how to load them.
groups:
  - name: aeron-members
    rules:
      # The targets that have run a member or an archive within a day. A pod that is gone has no series at all.
      - record: aeron:servers:count
        expr: 'count by (job, namespace, app_kubernetes_io_instance) (up and on (job, instance) (last_over_time(aeron_cluster_up[1d]) or last_over_time(aeron_archive_up[1d])))'
      - alert: AeronNoLeader
        expr: 'sum by (job, namespace, app_kubernetes_io_instance) (aeron_cluster_role{role="LEADER"}) == 0'
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'The cluster {{ $labels.job }} has no leader, so it answers no calls.'
          description: 'Start the members that are down. Do not restart the members that run.'
      # When a consensus module ends beside a driver that goes on, an exporter of that driver loses aeron_cluster_up.
      - alert: AeronMemberDown
        expr: 'up{job=~"aeron.*"} == 0 or (up == 0 and on (job, instance) last_over_time(aeron_up[1d])) or aeron_cluster_up == 0 or aeron_archive_up == 0 or aeron_up == 0 or ((last_over_time(aeron_cluster_up[1d]) unless aeron_cluster_up) and ignoring (cluster_id) aeron_up == 1)'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is down, or Prometheus cannot reach it.'
          description: 'Read the output of the process, and start it again. A cluster of three stops if a second member fails.'
      # It counts servers, because a pod that is replaced comes back at another address.
      - alert: AeronMembersGone
        expr: 'max_over_time(aeron:servers:count[1d]) unless aeron:servers:count >= max_over_time(aeron:servers:count[1h])'
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: 'Prometheus has found {{ $value }} members or archives in {{ $labels.job }} before, and now finds fewer or none.'
          description: 'Look for pods that are deleted, pending or failing to start. If you have removed them on purpose, silence this alert.'
      - alert: AeronNoMetrics
        expr: 'absent_over_time(aeron_up[1d])'
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Prometheus has no metrics of Aeron from the last day, so the other alerts cannot fire.'
          description: 'Start the members. If they run, check the scrape job, the health port and the network policy.'
      - alert: AeronMemberNotReady
        expr: 'aeron_cluster_ready == 0 and aeron_cluster_up == 1'
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'The member {{ $labels.instance }} runs, but is not ready.'
          description: 'GET /ready on that member names the reason; for a Java member, run ClusterTool errors. Do not take another member down meanwhile.'
      - alert: AeronFrequentElections
        expr: 'max by (job) (changes(aeron_cluster_leadership_term_id[15m])) > 3'
        labels: { severity: warning }
        annotations:
          summary: 'The cluster {{ $labels.job }} has changed its leader more than 3 times in 15 minutes.'
          description: 'Look for lines with "has paused" in the output of the members, and check the network between them.'
      # A Java member counts no pauses, so its slow duty cycles stand in for them.
      - alert: AeronFrequentPauses
        expr: '(rate(aeron_cluster_pauses_total[5m]) or rate(aeron_cluster_cycle_time_threshold_exceeded_total[5m])) + max without (service_id) (rate(aeron_cluster_service_pauses_total[5m]) or rate(aeron_cluster_service_cycle_time_threshold_exceeded_total[5m])) > 0.1'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The member {{ $labels.instance }} pauses more often than every 10 seconds, so some calls are slow.'
          description: 'The lines with "has paused" in its output name the cause. For a Java member, read its garbage collection log.'
      - alert: AeronFilesCorrupt
        expr: 'aeron_cluster_service_corrupt_bytes > 0'
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'The member {{ $labels.instance }} has {{ $value | humanize1024 }}B of damaged data that no other member has replaced.'
          description: 'Its output names the files. Start the members that are down, or run the command repair with a backup.'
      - alert: AeronSnapshotsFailing
        expr: 'aeron_cluster_consecutive_snapshot_failures >= 2'
        labels: { severity: critical }
        annotations:
          summary: 'The last {{ $value }} snapshots of {{ $labels.instance }} have failed, so its log grows and its restarts get slower.'
          description: 'The lines with SNAPSHOT_FAILED in its output name the cause. Fix it, and run the command snapshot on the leader.'
      # A member counts the loss of its leader as an error. The other alerts cover that.
      - alert: AeronErrors
        expr: '(increase(aeron_cluster_errors_total[5m]) > 0 unless increase(aeron_cluster_elections_total[10m]) > 0) or increase(aeron_cluster_service_errors_total[5m]) > 0 or increase(aeron_archive_errors_total[5m]) > 0'
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has logged an error in the last 5 minutes.'
          description: 'Read the output of the process.'
  - name: aeron-progress
    rules:
      - alert: AeronLogPaused
        expr: 'max by (job) (aeron_cluster_consensus_module_state == 2 or aeron_cluster_consensus_module_state == 3)'
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'The cluster {{ $labels.job }} takes no messages, because it is suspended or waits for a snapshot.'
          description: 'If it is suspended, run the command resume on the leader. Otherwise read the output of the leader.'
      - alert: AeronFollowerUnreachable
        expr: 'aeron_cluster_follower_last_contact_seconds > 10'
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The leader of {{ $labels.job }} does not hear member {{ $labels.follower_id }}.'
          description: 'Start that member, or check the network between them. Do not take another member down meanwhile.'
      - alert: AeronFollowerBehind
        expr: 'aeron_cluster_follower_lag_bytes > 64 * 1024 ^ 2 and aeron_cluster_follower_last_contact_seconds <= 10'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Member {{ $labels.follower_id }} of {{ $labels.job }} lacks {{ $value | humanize1024 }}B of the log.'
          description: 'Check the disk and the network of that member, unless its lag is shrinking.'
      - alert: AeronSlowCommits
        expr: 'histogram_quantile(0.9, rate(aeron_cluster_commit_latency_seconds_bucket[5m])) > 0.25'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'A tenth of the commits of {{ $labels.job }} take more than 250 ms.'
          description: 'Look at the sync latency of the members, and at the network between them.'
      - alert: AeronSlowSyncs
        expr: 'histogram_quantile(0.9, rate(aeron_archive_sync_latency_seconds_bucket[5m])) > 0.25'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'A tenth of the syncs of {{ $labels.instance }} take more than 250 ms.'
          description: 'Give it a faster disk, or one that no other program uses.'
      - alert: AeronArchiveNotReady
        expr: 'aeron_archive_ready == 0 and aeron_archive_up == 1'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The archive {{ $labels.instance }} runs, but makes no progress.'
          description: 'GET /ready names the thread that hangs. Check the disk, and restart the archive if the disk works.'
      - alert: AeronArchiveDiskFull
        expr: 'aeron_archive_storage_low == 1'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The archive of {{ $labels.instance }} starts no recordings, because its disk is almost full.'
          description: 'Enlarge the disk, or purge recordings.'
      - alert: AeronClientsRejected
        expr: 'delta(aeron_counter{label=~"Limit reached: (cluster|control) sessions.*"}[5m]) > 0'
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has refused clients, because it is at a limit of sessions.'
          description: 'Close the clients that are not needed, or raise the limit.'
  - name: aeron-resources
    rules:
      - alert: AeronDiskLow
        expr: 'aeron_disk_free_bytes < 2 * 1024 ^ 3'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The disk of {{ $labels.instance }} has only {{ $value | humanize1024 }}B free. When a majority has less than 640 MiB, a cluster refuses commands.'
          description: 'Enlarge the disk, or lower the retention of a topic.'
      - alert: AeronMemberDiskFull
        expr: 'aeron_cluster_member_disk_level > 0'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The member {{ $labels.instance }} has less free disk space than its reserve, or no room for its repair.'
          description: 'Enlarge its disk, or delete data. Do not take another member down meanwhile.'
      - alert: AeronClusterDisksFull
        expr: 'aeron_cluster_disk_level > 0'
        labels: { severity: critical }
        annotations:
          summary: 'The cluster {{ $labels.job }} refuses all that needs space, because no majority has its reserve.'
          description: 'GET /ready on {{ $labels.instance }} names the members. Delete a topic, lower a limit, or enlarge their disks.'
      - alert: AeronDiskFillsUp
        expr: 'predict_linear(aeron_disk_free_bytes[6h], 24 * 3600) < 0 and aeron_disk_free_bytes offset 1h'
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: 'At its present rate, the disk of {{ $labels.instance }} is full within a day.'
          description: 'Enlarge the disk, or give each topic a limit on its age or size.'
      - alert: AeronSharedMemoryLow
        expr: 'aeron_shared_memory_free_bytes < 32 * 1024 ^ 2'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has only {{ $value | humanize1024 }}B of shared memory left, so new clients may be refused.'
          description: 'Enlarge /dev/shm, for example with the option --shm-size of Docker.'
      - alert: AeronServiceLimitNear
        expr: 'max by (job, name) (aeron_service_used{name=~"tableMemoryBytes|topicDiskBytes|deadLetterDiskBytes|inFlightMemoryBytes|topicNames|consumerNames|topicConsumers|readers|grants"} / aeron_service_limit) > 0.8'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The service in {{ $labels.job }} uses more than 80 % of its limit {{ $labels.name }}.'
          description: 'The warning in the output of a member says who uses it, and what to delete or which limit to raise.'
      - alert: AeronBackupOld
        expr: 'time() - aeron_backup_success_timestamp_seconds > 26 * 3600 or (up{job="aeron-backup"} == 1 unless aeron_backup_success_timestamp_seconds)'
        labels: { severity: critical }
        annotations:
          summary: 'The last successful backup on {{ $labels.instance }} is more than 26 hours old, or there has been none.'
          description: 'Run the backup command by hand, and read its error.'
  - name: aeron-topics
    rules:
      - alert: AeronConsumerBehind
        expr: 'max by (job, topic, consumer) (aeron_service_consumer_overdue_seconds) > 300'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The consumer {{ $labels.consumer }} of the topic {{ $labels.topic }} has a message that has been due for more than 5 minutes.'
          description: '`aeron-topics why` shows its instances and its oldest messages.'
      - alert: AeronDeadLetters
        expr: 'max by (job, topic, consumer) (aeron_service_consumer_dead_letters) > 0'
        labels: { severity: warning }
        annotations:
          summary: 'The consumer {{ $labels.consumer }} has given up on messages of the topic {{ $labels.topic }}.'
          description: '`aeron-topics dead` shows the messages, and `aeron-topics redrive` sends them back.'
