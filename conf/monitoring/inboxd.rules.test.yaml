# SPDX-License-Identifier: MIT
# promtool test rules inboxd.rules.test.yaml
rule_files: [inboxd.rules.yaml]
evaluation_interval: 1m
tests:
  - name: nothing fires while all is well
    interval: 1m
    input_series:
      - {series: 'up{instance="a"}', values: '1x90'}
      - {series: 'inboxd_build_info{instance="a"}', values: '1x90'}
      - {series: 'inboxd_consumer_up{consumer="orders", instance="a"}', values: '1x90'}
      - {series: 'inboxd_consumer_paused{consumer="orders", instance="a"}', values: '0x90'}
      - {series: 'inboxd_consumer_breaker_open{consumer="orders", instance="a"}', values: '0x90'}
      - {series: 'inboxd_database_up{database="default", instance="a"}', values: '1x90'}
      - {series: 'inboxd_messages_total{consumer="orders", instance="a", outcome="processed"}', values: '0+100x90'}
      - {series: 'inboxd_deliveries_total{consumer="orders", instance="a"}', values: '0+100x90'}
      - {series: 'inboxd_queue_messages{consumer="orders", instance="a"}', values: '500x90'}
      - {series: 'inboxd_parked{consumer="orders", instance="a", state="waiting"}', values: '3x90'}
      - {series: 'inboxd_parked{consumer="orders", instance="a", state="failed"}', values: '0x90'}
      - {series: 'inboxd_in_flight{consumer="orders", instance="a"}', values: '5x90'}
      - {series: 'inboxd_restarts_total{consumer="orders", instance="a"}', values: '1x90'}
      - {series: 'inboxd_outbox_rows{database="default", instance="a"}', values: '0x90'}
      - {series: 'inboxd_outbox_oldest_timestamp_seconds{database="default", instance="a"}', values: '0x90'}
      - {series: 'inboxd_outbox_unserved_brokers{database="default", instance="a"}', values: '0x90'}
      - {series: 'inboxd_publisher_up{publisher="default/default", instance="a"}', values: '1x90'}
      - {series: 'inboxd_outbox_refused_rows{publisher="default/default", instance="a"}', values: '0x90'}
    promql_expr_test:
      - {expr: &firing 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 90m, exp_samples: []}
  - name: a daemon that is gone, but no other target
    interval: 1m
    input_series:
      - {series: 'up{instance="a"}', values: '1 0x30'}
      - {series: 'up{instance="b"}', values: '0x30'}
      - {series: 'inboxd_build_info{instance="a"}', values: '1'}
    promql_expr_test:
      - {expr: *firing, eval_time: 2m, exp_samples: []}
      - {expr: *firing, eval_time: 20m, exp_samples: [{labels: '{alertname="InboxdDown"}', value: 1}]}
  - name: a consumer that takes no messages
    interval: 1m
    input_series:
      - {series: 'inboxd_consumer_up{consumer="orders", instance="a"}', values: '1 0x9'}
      - {series: 'inboxd_consumer_paused{consumer="orders", instance="a"}', values: '0x9'}
    promql_expr_test:
      - {expr: *firing, eval_time: 2m, exp_samples: []}
      - {expr: *firing, eval_time: 3m, exp_samples: [{labels: '{alertname="InboxdConsumerDown"}', value: 1}]}
  - name: a pause is no fault, until it is forgotten
    interval: 1m
    input_series:
      - {series: 'inboxd_consumer_up{consumer="orders", instance="a"}', values: '0x70'}
      - {series: 'inboxd_consumer_paused{consumer="orders", instance="a"}', values: '1x70'}
      - {series: 'inboxd_queue_messages{consumer="orders", instance="a"}', values: '900x70'}
      - {series: 'inboxd_late_seconds{consumer="orders", instance="a"}', values: '0+60x70'}
      - {series: 'inboxd_in_flight{consumer="orders", instance="a"}', values: '400x70'}
      - {series: 'inboxd_messages_total{consumer="orders", instance="a", outcome="processed"}', values: '7x70'}
      - {series: 'inboxd_deliveries_total{consumer="orders", instance="a"}', values: '0x70'}
    promql_expr_test:
      - {expr: *firing, eval_time: 59m, exp_samples: []}
      - {expr: *firing, eval_time: 61m, exp_samples: [{labels: '{alertname="InboxdPausedLong"}', value: 1}]}
  - name: a message that stays due is late
    interval: 1m
    input_series:
      - {series: 'inboxd_late_seconds{consumer="orders", instance="a"}', values: '0+60x9'}
      - {series: 'inboxd_consumer_paused{consumer="orders", instance="a"}', values: '0x9'}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: []}
      - {expr: *firing, eval_time: 6m, exp_samples: [{labels: '{alertname="InboxdLate"}', value: 1}]}
  - name: a backlog in the database is a backlog, unless it is being worked off
    interval: 1m
    input_series:
      - {series: 'inboxd_queued{consumer="orders", instance="a"}', values: '900x60'}
      - {series: 'inboxd_work_left{consumer="orders", instance="a"}', values: '900x60'}
      - {series: 'inboxd_consumer_up{consumer="orders", instance="a"}', values: '1x60'}
      - {series: 'inboxd_messages_total{consumer="orders", instance="a", outcome="delayed"}', values: '0+200x60'}
      - {series: 'inboxd_messages_total{consumer="orders", instance="a", outcome="processed"}', values: '0+200x30 6000+10x30'}
    promql_expr_test:
      - {expr: *firing, eval_time: 30m, exp_samples: []}
      - {expr: *firing, eval_time: 55m, exp_samples: [{labels: '{alertname="InboxdQueuedBacklog"}', value: 1}]}
  - name: a tenant is held back for a day
    interval: 1m
    input_series:
      - {series: 'inboxd_group_wait_seconds{consumer="orders", instance="a"}', values: '0+60x70'}
    promql_expr_test:
      - {expr: *firing, eval_time: 60m, exp_samples: []}
      - {expr: *firing, eval_time: 61m, exp_samples: [{labels: '{alertname="InboxdGroupWaits"}', value: 1}]}
  - name: a consumer is removed with its backlog
    interval: 1m
    input_series:
      - {series: 'inboxd_abandoned_messages{database="default", instance="a"}', values: '0 20x20'}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m, exp_samples: []}
      - {expr: *firing, eval_time: 12m, exp_samples: [{labels: '{alertname="InboxdBacklogAbandoned"}', value: 1}]}
  - name: an open breaker is one alert
    interval: 1m
    input_series:
      - {series: 'inboxd_consumer_up{consumer="orders", instance="a"}', values: '0x9'}
      - {series: 'inboxd_consumer_breaker_open{consumer="orders", instance="a"}', values: '1x9'}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="InboxdBreakerOpen"}', value: 1}]}
  - name: a database that is away
    interval: 1m
    input_series:
      - {series: 'inboxd_database_up{database="default", instance="a"}', values: '1 0x9'}
    promql_expr_test:
      - {expr: *firing, eval_time: 2m, exp_samples: []}
      - {expr: *firing, eval_time: 3m, exp_samples: [{labels: '{alertname="InboxdDatabaseDown"}', value: 1}]}
  - name: a message parked as mismatch, until somebody settles it
    interval: 1m
    input_series:
      - {series: 'inboxd_parked{consumer="orders", instance="a", state="mismatch"}', values: '1x30 0'}
    promql_expr_test:
      - {expr: *firing, eval_time: 30m, exp_samples: [{labels: '{alertname="InboxdMismatch"}', value: 1}]}
      - {expr: *firing, eval_time: 31m, exp_samples: []}
  - name: a message parked as unresolved, until somebody settles it
    interval: 1m
    input_series:
      - {series: 'inboxd_parked{consumer="orders", instance="a", state="unresolved"}', values: '1x30 0'}
    promql_expr_test:
      - {expr: *firing, eval_time: 30m, exp_samples: [{labels: '{alertname="InboxdUnresolved"}', value: 1}]}
      - {expr: *firing, eval_time: 31m, exp_samples: []}
  - name: a message parked as failed, until somebody settles it
    interval: 1m
    input_series:
      - {series: 'inboxd_parked{consumer="orders", instance="a", state="failed"}', values: '1x30 0'}
    promql_expr_test:
      - {expr: *firing, eval_time: 30m, exp_samples: [{labels: '{alertname="InboxdMessagesFailed"}', value: 1}]}
      - {expr: *firing, eval_time: 31m, exp_samples: []}
  - name: messages are held and none ends
    interval: 1m
    input_series:
      - {series: 'inboxd_in_flight{consumer="orders", instance="a"}', values: '5x30'}
      - {series: 'inboxd_messages_total{consumer="orders", instance="a", outcome="processed"}', values: '0 7x30'}
    promql_expr_test:
      - {expr: *firing, eval_time: 15m, exp_samples: []}
      - {expr: *firing, eval_time: 25m, exp_samples: [{labels: '{alertname="InboxdStalled"}', value: 1}]}
  - name: the queue is longer than ten minutes
    interval: 1m
    input_series:
      - {series: 'inboxd_consumer_up{consumer="orders", instance="a"}', values: '1x30'}
      - {series: 'inboxd_queue_messages{consumer="orders", instance="a"}', values: '5000x30'}
      - {series: 'inboxd_deliveries_total{consumer="orders", instance="a"}', values: '0+100x30'}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - {expr: *firing, eval_time: 25m, exp_samples: [{labels: '{alertname="InboxdBacklog"}', value: 1}]}
  - name: processes end again and again
    interval: 1m
    input_series:
      - {series: 'inboxd_restarts_total{consumer="orders", instance="a"}', values: '0+1x9'}
    promql_expr_test:
      - {expr: *firing, eval_time: 2m, exp_samples: []}
      - {expr: *firing, eval_time: 9m, exp_samples: [{labels: '{alertname="InboxdCrashing"}', value: 1}]}
  - name: the outbox is not emptied
    interval: 1m
    input_series:
      - {series: 'inboxd_outbox_rows{database="default", instance="a"}', values: '2x30'}
      - {series: 'inboxd_outbox_oldest_timestamp_seconds{database="default", instance="a"}', values: '1x30'}
    promql_expr_test:
      - {expr: *firing, eval_time: 12m, exp_samples: []}
      - {expr: *firing, eval_time: 20m, exp_samples: [{labels: '{alertname="InboxdOutboxStuck"}', value: 1}]}
  - name: a publisher is stalled, and is not named again when its database is away
    interval: 1m
    input_series:
      - {series: 'inboxd_publisher_up{publisher="default/default", instance="a"}', values: '1 0x30'}
      - {series: 'inboxd_database_up{database="default", instance="a"}', values: '1x10 0x20'}
    promql_expr_test:
      - {expr: *firing, eval_time: 2m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="InboxdPublisherStalled"}', value: 1}]}
      - {expr: *firing, eval_time: 20m, exp_samples: [{labels: '{alertname="InboxdDatabaseDown"}', value: 1}]}
  - name: the broker refuses messages for a moment, and then for good
    interval: 1m
    input_series:
      - {series: 'inboxd_outbox_refused_rows{publisher="default/default", instance="a"}', values: '3 3 0 0 3x30'}
    promql_expr_test:
      - {expr: *firing, eval_time: 7m, exp_samples: []}
      - {expr: *firing, eval_time: 10m, exp_samples: [{labels: '{alertname="InboxdOutboxRefused"}', value: 1}]}
  - name: messages have no publisher
    interval: 1m
    input_series:
      - {series: 'inboxd_outbox_unserved_brokers{database="default", instance="a"}', values: '0 1x30'}
    promql_expr_test:
      - {expr: *firing, eval_time: 2m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="InboxdOutboxNotServed"}', value: 1}]}
  - name: work has gone around inboxd, also long ago
    interval: 1m
    input_series:
      - {series: 'inboxd_unprotected_total{consumer="orders", instance="a"}', values: '0 0 1x90'}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 90m, exp_samples: [{labels: '{alertname="InboxdUnprotected"}', value: 1}]}
  - name: the database has lost commits, until an operator resolves the gap
    interval: 1m
    input_series:
      - {series: 'inboxd_gap_since_timestamp_seconds{database="default", instance="a"}', values: '0 0 1800000000x60 0x5'}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 2m, exp_samples: [{labels: '{alertname="InboxdCommitsLost"}', value: 1}]}
      - {expr: *firing, eval_time: 65m, exp_samples: []}
  - name: a clock stays wrong
    interval: 1m
    input_series:
      - {series: 'inboxd_clock_difference_seconds{database="default", instance="a"}', values: '0 86400x30'}
    promql_expr_test:
      - {expr: *firing, eval_time: 3m, exp_samples: []}
      - {expr: *firing, eval_time: 10m, exp_samples: [{labels: '{alertname="InboxdClockDiffers"}', value: 1}]}
  - name: every message is invalid
    interval: 1m
    input_series:
      - {series: 'inboxd_consecutive_failures{consumer="orders", instance="a"}', values: '9x4 50x9'}
      - {series: 'inboxd_parked{consumer="orders", instance="a", state="failed"}', values: '9x4 50x9'}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: [{labels: '{alertname="InboxdMessagesFailed"}', value: 1}]}
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="InboxdMessagesFailed"}', value: 1}
          - {labels: '{alertname="InboxdFailing"}', value: 1}
  - name: one message needs a missing column
    interval: 1m
    input_series:
      - {series: 'inboxd_parked{consumer="orders", instance="a", state="waiting"}', values: '1x50'}
      - {series: 'inboxd_messages_total{consumer="orders", instance="a", outcome="retried"}', values: '0+2x50'}
    promql_expr_test:
      - {expr: *firing, eval_time: 25m, exp_samples: []}
      - {expr: *firing, eval_time: 40m, exp_samples: [{labels: '{alertname="InboxdRetrying"}', value: 1}]}
  - name: a warning lasts
    interval: 1m
    input_series:
      - {series: 'inboxd_warnings{instance="a"}', values: '1x20'}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: []}
      - {expr: *firing, eval_time: 15m, exp_samples: [{labels: '{alertname="InboxdWarning"}', value: 1}]}
  - name: a stream had a gap, also long ago
    interval: 1m
    input_series:
      - {series: 'inboxd_stream_skipped_total{consumer="orders", instance="a"}', values: '0 0 45x90'}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 90m, exp_samples: [{labels: '{alertname="InboxdStreamGap"}', value: 1}]}
  - name: an endpoint is busy now and then, and later all the time
    interval: 1m
    input_series:
      - {series: 'inboxd_consumer_held_back{consumer="orders", instance="a"}', values: '0 1 0 1 0 1 0 1 0 1 0 1 0 1x30'}
    promql_expr_test:
      - {expr: *firing, eval_time: 14m, exp_samples: []}
      - {expr: *firing, eval_time: 40m, exp_samples: [{labels: '{alertname="InboxdHeldBack"}', value: 1}]}
  - name: a plugin's file is refused
    interval: 1m
    input_series:
      - {series: 'inboxd_handler_refused{consumer="orders", handler="orders", instance="a"}', values: '0x9 1x20'}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - {expr: *firing, eval_time: 20m, exp_samples: [{labels: '{alertname="InboxdPluginRefused"}', value: 1}]}
