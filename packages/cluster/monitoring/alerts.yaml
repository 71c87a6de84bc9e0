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
          summary: 'The cluster {{ $labels.job }} has no leader, so it cannot serve requests.'
          description: 'Start the members that are down. Do not restart the running members.'
      # When a consensus module ends beside a driver that goes on, an exporter of that driver loses aeron_cluster_up.
      - alert: AeronMemberDown
        expr: 'up{job=~"aeron.*"} == 0 or (up == 0 and on (job, instance) last_over_time(aeron_up[1d])) or aeron_cluster_up == 0 or aeron_archive_up == 0 or aeron_up == 0 or ((last_over_time(aeron_cluster_up[1d]) unless aeron_cluster_up) and ignoring (cluster_id) aeron_up == 1)'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is down, or Prometheus cannot reach it.'
          description: 'Check the process logs, and restart the process. A cluster of three stops if a second member fails.'
      # It counts servers, because a pod that is replaced comes back at another address.
      - alert: AeronMembersGone
        expr: 'max_over_time(aeron:servers:count[1d]) unless aeron:servers:count >= max_over_time(aeron:servers:count[1h])'
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: 'Prometheus previously found {{ $value }} members or archives in {{ $labels.job }}, but now finds fewer or none.'
          description: 'Look for pods that are deleted, pending or failing to start. If you removed them on purpose, silence this alert.'
      - alert: AeronNoMetrics
        expr: 'absent_over_time(aeron_up[1d])'
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Prometheus has no Aeron metrics from the last day, so the other alerts cannot fire.'
          description: 'Start the members. If they are running, check the scrape job, the health port and the network policy.'
      - alert: AeronMemberNotReady
        expr: 'aeron_cluster_ready == 0 and aeron_cluster_up == 1'
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'The member {{ $labels.instance }} is running, but is not ready.'
          description: 'GET /ready on that member shows the reason; for a Java member, run ClusterTool errors. Do not take another member down in the meantime.'
      - alert: AeronFrequentElections
        expr: 'max by (job) (changes(aeron_cluster_leadership_term_id[15m])) > 3'
        labels: { severity: warning }
        annotations:
          summary: 'The cluster {{ $labels.job }} changed its leader more than 3 times in 15 minutes.'
          description: 'Look for "paused for" in the member logs, and check the network between them.'
      # A Java member counts no pauses, so its slow duty cycles stand in for them.
      - alert: AeronFrequentPauses
        expr: '(rate(aeron_cluster_pauses_total[5m]) or rate(aeron_cluster_cycle_time_threshold_exceeded_total[5m])) + max without (service_id) (rate(aeron_cluster_service_pauses_total[5m]) or rate(aeron_cluster_service_cycle_time_threshold_exceeded_total[5m])) > 0.1'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The member {{ $labels.instance }} pauses more than once every 10 seconds, so some calls are slow.'
          description: 'Log lines with "paused for" show the cause. For a Java member, read its garbage collection log.'
      - alert: AeronFilesCorrupt
        expr: 'aeron_cluster_service_corrupt_bytes > 0'
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'The member {{ $labels.instance }} has {{ $value | humanize1024 }}B of corrupt data that could not be repaired from another member.'
          description: 'Its logs list the files. Start the members that are down, or run the repair command with a backup.'
      - alert: AeronSnapshotsFailing
        expr: 'aeron_cluster_consecutive_snapshot_failures >= 2'
        labels: { severity: critical }
        annotations:
          summary: 'The last {{ $value }} snapshots of {{ $labels.instance }} failed, so its log grows and its restarts get slower.'
          description: 'Log lines with SNAPSHOT_FAILED show the cause. Fix it, and run the snapshot command on the leader.'
      # A member counts the loss of its leader as an error. The other alerts cover that.
      - alert: AeronErrors
        expr: '(increase(aeron_cluster_errors_total[5m]) > 0 unless increase(aeron_cluster_elections_total[10m]) > 0) or increase(aeron_cluster_service_errors_total[5m]) > 0 or increase(aeron_archive_errors_total[5m]) > 0'
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} logged an error in the last 5 minutes.'
          description: 'Check the process logs.'
  - name: aeron-progress
    rules:
      - alert: AeronLogPaused
        expr: 'max by (job) (aeron_cluster_consensus_module_state == 2 or aeron_cluster_consensus_module_state == 3)'
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'The cluster {{ $labels.job }} is not accepting messages, because it is suspended or waiting for a snapshot.'
          description: 'If it is suspended, run the resume command on the leader. Otherwise check the logs on the leader.'
      - alert: AeronFollowerUnreachable
        expr: 'aeron_cluster_follower_last_contact_seconds > 10'
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The leader of {{ $labels.job }} has no contact with member {{ $labels.follower_id }}.'
          description: 'Start that member, or check the network between them. Do not take another member down in the meantime.'
      - alert: AeronFollowerBehind
        expr: 'aeron_cluster_follower_lag_bytes > 64 * 1024 ^ 2 and aeron_cluster_follower_last_contact_seconds <= 10'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Member {{ $labels.follower_id }} of {{ $labels.job }} is {{ $value | humanize1024 }}B behind the leader.'
          description: 'Check the disk and the network of that member, unless its lag is shrinking.'
      - alert: AeronSlowCommits
        expr: 'histogram_quantile(0.9, rate(aeron_cluster_commit_latency_seconds_bucket[5m])) > 0.25'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The p90 commit latency of {{ $labels.job }} is above 250 ms.'
          description: 'Check the disk sync latency of the members, and the network between them.'
      - alert: AeronSlowSyncs
        expr: 'histogram_quantile(0.9, rate(aeron_archive_sync_latency_seconds_bucket[5m])) > 0.25'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The p90 disk sync latency of {{ $labels.instance }} is above 250 ms.'
          description: 'Use a faster or dedicated disk.'
      - alert: AeronArchiveNotReady
        expr: 'aeron_archive_ready == 0 and aeron_archive_up == 1'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The archive {{ $labels.instance }} is running, but makes no progress.'
          description: 'GET /ready shows which thread is stalled. Check the disk, and restart the archive if the disk is healthy.'
      - alert: AeronArchiveDiskFull
        expr: 'aeron_archive_storage_low == 1'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The archive of {{ $labels.instance }} rejects new recordings, because its disk is almost full.'
          description: 'Enlarge the disk, or purge recordings.'
      - alert: AeronClientsRejected
        expr: 'delta(aeron_counter{label=~"Limit reached: (cluster|control) sessions.*"}[5m]) > 0'
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} rejected clients, because it reached a session limit.'
          description: 'Close the clients that are not needed, or raise the limit.'
  - name: aeron-resources
    rules:
      - alert: AeronDiskLow
        expr: 'aeron_disk_free_bytes < 2 * 1024 ^ 3'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The disk of {{ $labels.instance }} has only {{ $value | humanize1024 }}B free. When a majority has less than 640 MiB, a cluster rejects commands.'
          description: 'Enlarge the disk, or lower the retention of a topic.'
      - alert: AeronMemberDiskFull
        expr: 'aeron_cluster_member_disk_level > 0'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The member {{ $labels.instance }} has less free disk space than its reserve, or too little space for its repair.'
          description: 'Enlarge its disk, or delete data. Do not take another member down in the meantime.'
      - alert: AeronClusterDisksFull
        expr: 'aeron_cluster_disk_level > 0'
        labels: { severity: critical }
        annotations:
          summary: 'The cluster {{ $labels.job }} rejects all writes that need space, because no majority has its reserved free disk space.'
          description: 'GET /ready on {{ $labels.instance }} lists the members. Delete a topic, lower a limit, or enlarge their disks.'
      - alert: AeronDiskFillsUp
        expr: 'predict_linear(aeron_disk_free_bytes[6h], 24 * 3600) < 0 and aeron_disk_free_bytes offset 1h'
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: 'At the current rate, the disk of {{ $labels.instance }} will be full within a day.'
          description: 'Enlarge the disk, or set an age or size limit on each topic.'
      - alert: AeronSharedMemoryLow
        expr: 'aeron_shared_memory_free_bytes < 32 * 1024 ^ 2'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has only {{ $value | humanize1024 }}B of shared memory left, so new clients may be rejected.'
          description: 'Enlarge /dev/shm, for example with the Docker option --shm-size.'
      - alert: AeronServiceLimitNear
        expr: 'max by (job, name) (aeron_service_used{name=~"tableMemoryBytes|topicDiskBytes|deadLetterDiskBytes|inFlightMemoryBytes|topicNames|consumerNames|topicConsumers|readers|grants"} / aeron_service_limit) > 0.8'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The service in {{ $labels.job }} uses more than 80 % of its limit {{ $labels.name }}.'
          description: 'The warning in the member logs shows who uses it, and what to delete or which limit to raise.'
      - alert: AeronBackupOld
        expr: 'time() - aeron_backup_success_timestamp_seconds > 26 * 3600 or (up{job="aeron-backup"} == 1 unless aeron_backup_success_timestamp_seconds)'
        labels: { severity: critical }
        annotations:
          summary: 'The last successful backup on {{ $labels.instance }} is more than 26 hours old, or there has been none.'
          description: 'Run the backup command manually, and read its error.'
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
          summary: 'The consumer {{ $labels.consumer }} has dead letters in the topic {{ $labels.topic }}.'
          description: '`aeron-topics dead` shows the messages, and `aeron-topics redrive` redelivers them.'
  - name: aeron-subjects
    rules:
      # The second part covers a subscriber that loses messages before its first scrape.
      - alert: AeronSubjectMessagesDropped
        expr: 'increase(aeron_subject_subscriber_dropped_messages_total[5m]) > 0 or (aeron_subject_subscriber_dropped_messages_total > 0 unless aeron_subject_subscriber_dropped_messages_total offset 5m)'
        labels: { severity: warning }
        annotations:
          summary: 'The subject publisher of stream {{ $labels.stream_id }} on {{ $labels.instance }} has dropped messages for {{ $labels.subscriber }}, so a reader has a gap.'
          description: 'Look for a slow or unread subscription in that process, or for a slow link. Read states with `latest`, or raise maxQueuedBytes for bursts.'
