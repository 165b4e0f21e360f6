# SPDX-License-Identifier: MIT
# Alerts for Prometheus.  inboxd-trouble(7) says for each what it means and what to do.
groups:
  - name: inboxd
    rules:
      - alert: InboxdDown
        expr: up == 0 and on (job, instance) last_over_time(inboxd_build_info[7d])
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "inboxd on {{ $labels.instance }} does not answer"
          next: "systemctl status inboxd"
      - alert: InboxdConsumerDown
        expr: inboxd_consumer_up == 0 unless inboxd_consumer_paused == 1 unless inboxd_consumer_breaker_open == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Consumer {{ $labels.consumer }} on {{ $labels.instance }} takes no messages"
          next: "inboxctl status says why"
      - alert: InboxdDatabaseDown
        expr: inboxd_database_up == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "inboxd on {{ $labels.instance }} does not reach the database {{ $labels.database }}"
          next: "inboxctl status says why; messages stay in the queue"
      - alert: InboxdCommitsLost
        expr: inboxd_gap_since_timestamp_seconds > 0
        labels: {severity: critical}
        annotations:
          summary: "The database {{ $labels.database }} has lost commits after {{ $value | humanizeTimestamp }}"
          next: "inboxctl database shows what is lost, and what waits for you"
      - alert: InboxdClockDiffers
        expr: inboxd_clock_difference_seconds > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clocks of {{ $labels.instance }} and the database {{ $labels.database }} disagree"
          next: "synchronize both; until then nothing old is deleted"
      - alert: InboxdBreakerOpen
        expr: inboxd_consumer_breaker_open == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Consumer {{ $labels.consumer }} has parked so many messages in a row that it tries one at a time"
          next: "inboxctl parked list --consumer {{ $labels.consumer }} --group shows their errors"
      - alert: InboxdMismatch
        expr: inboxd_parked{state="mismatch"} > 0
        labels: {severity: critical}
        annotations:
          summary: "Consumer {{ $labels.consumer }} got a known key with other content"
          next: "a publisher uses an id twice: inboxctl parked list --consumer {{ $labels.consumer }} --state mismatch"
      - alert: InboxdUnresolved
        expr: inboxd_parked{state="unresolved"} > 0
        labels: {severity: critical}
        annotations:
          summary: "Consumer {{ $labels.consumer }} does not know whether {{ $value }} effects outside happened"
          next: "inboxctl parked list --consumer {{ $labels.consumer }} --state unresolved names them"
      - alert: InboxdMessagesFailed
        expr: inboxd_parked{state="failed"} > 0
        labels: {severity: warning}
        annotations:
          summary: "Consumer {{ $labels.consumer }} has parked messages as failed"
          next: "inboxctl parked list --consumer {{ $labels.consumer }} --group shows their errors"
      - alert: InboxdFailing
        expr: >
          inboxd_consecutive_failures >= 10 and on (instance, consumer) inboxd_parked{state=~"failed|mismatch"} > 0
          unless inboxd_consumer_breaker_open == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Consumer {{ $labels.consumer }} parks every message"
          next: "inboxctl parked list --consumer {{ $labels.consumer }} --group shows their errors"
      - alert: InboxdRetrying
        expr: >
          (inboxd_parked{state="waiting"} > 0 unless on (instance, consumer) inboxd_parked{state="failed"} > 0)
          and on (instance, consumer) increase(inboxd_messages_total{outcome="retried"}[5m]) > 5
          unless on (instance, consumer) inboxd_consumer_breaker_open == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Retries of consumer {{ $labels.consumer }} have kept failing for 30 minutes"
          next: "inboxctl parked list --consumer {{ $labels.consumer }} --group shows their errors"
      - alert: InboxdWarning
        expr: inboxd_warnings > 0 unless on (job, instance) inboxd_database_up == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "inboxd on {{ $labels.instance }} has a lasting trouble"
          next: "inboxctl status names it"
      - alert: InboxdUnprotected
        expr: inboxd_unprotected_total > 0
        labels: {severity: warning}
        annotations:
          summary: "Work of consumer {{ $labels.consumer }} does not go through inboxd, and may be done twice"
          next: "the log has a line unprotected with the reason; if it is meant, set unprotected: allow"
      - alert: InboxdStreamGap
        expr: inboxd_stream_skipped_total > 0
        labels: {severity: critical}
        annotations:
          summary: "The stream of consumer {{ $labels.consumer }} deleted messages before they were read"
          next: "the log has a line stream_gap with their offsets; get them from their publisher"
      - alert: InboxdHeldBack
        expr: avg_over_time(inboxd_consumer_held_back[5m]) > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Consumer {{ $labels.consumer }} waits for a busy endpoint nearly all the time"
          next: "inboxctl status shows its answer; messages stay in the queue"
      - alert: InboxdStalled
        expr: >
          (inboxd_in_flight > 0 unless inboxd_consumer_paused == 1)
          and on (instance, consumer) sum by (instance, consumer) (rate(inboxd_messages_total[10m])) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Consumer {{ $labels.consumer }} holds messages and has finished none for 20 minutes"
          next: "look for locks in the database, or a handler that hangs"
      - alert: InboxdBacklog
        expr: >
          max by (job, consumer) (inboxd_queue_messages and inboxd_consumer_up == 1)
          > sum by (job, consumer) (increase(inboxd_deliveries_total[10m]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The queue of consumer {{ $labels.consumer }} holds more than ten minutes of work"
          next: "inboxctl status shows the rate; look for a slow handler or database, or raise workers"
      - alert: InboxdQueuedBacklog
        expr: >
          max by (job, consumer) (inboxd_queued and inboxd_consumer_up == 1 and inboxd_work_left > 0)
          > sum by (job, consumer) (increase(inboxd_messages_total{outcome!="delayed"}[10m]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Consumer {{ $labels.consumer }} has more than ten minutes of work in the database"
          next: "inboxctl status shows the groups that wait; raise workers, or the limits of group"
      - alert: InboxdGroupWaits
        expr: inboxd_group_wait_seconds > 3600 unless inboxd_consumer_paused == 1
        labels: {severity: warning}
        annotations:
          summary: "A group of consumer {{ $labels.consumer }} has waited for more than an hour"
          next: "inboxctl status names it; inboxctl parked retry ends its hold"
      - alert: InboxdBacklogAbandoned
        expr: inboxd_abandoned_messages > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Parked messages in database {{ $labels.database }} wait for a consumer that no daemon runs"
          next: "inboxctl doctor names it; configure it again, or discard them"
      - alert: InboxdLate
        expr: inboxd_late_seconds > 300 unless inboxd_consumer_paused == 1
        labels: {severity: warning}
        annotations:
          summary: "A parked message of consumer {{ $labels.consumer }} has been due for more than five minutes"
          next: "inboxctl status says why; raise workers, concurrency or rate"
      - alert: InboxdPausedLong
        expr: inboxd_consumer_paused == 1
        for: 60m
        labels: {severity: warning}
        annotations:
          summary: "An operator paused consumer {{ $labels.consumer }} more than an hour ago"
          next: "inboxctl status says who and why; inboxctl resume {{ $labels.consumer }} ends the pause"
      - alert: InboxdPluginRefused
        expr: inboxd_handler_refused == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Consumer {{ $labels.consumer }} on {{ $labels.instance }} runs an earlier build of {{ $labels.handler }}"
          next: "inboxctl status says why its file is refused"
      - alert: InboxdCrashing
        expr: increase(inboxd_restarts_total[10m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "Processes of consumer {{ $labels.consumer }} end again and again"
          next: "the log has a line process_died for each"
      - alert: InboxdOutboxStuck
        expr: inboxd_outbox_rows > 0 and time() - inboxd_outbox_oldest_timestamp_seconds > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Messages of the outbox in database {{ $labels.database }} wait to be published"
          next: "inboxctl status says why, below the consumers"
      - alert: InboxdPublisherStalled
        expr: inboxd_publisher_up == 0 unless on (job, instance) inboxd_database_up == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Publisher {{ $labels.publisher }} on {{ $labels.instance }} publishes nothing"
          next: "inboxctl status says why; messages stay in the outbox"
      - alert: InboxdOutboxRefused
        expr: inboxd_outbox_refused_rows > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The broker refuses messages of publisher {{ $labels.publisher }}, or cannot route them"
          next: "the view outbox_view has their destinations and errors"
      - alert: InboxdOutboxNotServed
        expr: inboxd_outbox_unserved_brokers > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Messages of the outbox in database {{ $labels.database }} have no publisher"
          next: "the view outbox_view has their broker; configure it, and set outbox: true"
