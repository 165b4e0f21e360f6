/* SPDX-License-Identifier: MIT */
#include "points.h"

#include <stdlib.h>

const struct fault_at fault_points[] = {
	/* from the broker to a worker */
	{.point = "delivery-read"},
	{.point = "batch-formed"},
	{.point = "parking-formed"},
	{.point = "retry-formed"},
	{.point = "large-formed"},
	{.point = "large-ends"},
	{.point = "work-sent"},
	/* the work */
	{.point = "batch-read"},
	{.point = "claim-queued"},
	{.point = "claim-sent"},
	{.point = "claimed"},
	{.point = "before-handler"},
	{.point = "handled"},
	{.point = "gate-queued"},
	{.point = "commit-sent"},
	{.point = "committed"},
	{.point = "before-outcomes"},
	{.point = "answered"},
	{.point = "before-start", .via = "outcomes-read", .by = CUT_BROKER},
	{.point = "started", .via = "outcomes-read", .by = CUT_BROKER},
	/* parking */
	{.point = "parking-read"},
	{.point = "before-park"},
	{.point = "park-sent"},
	{.point = "parked"},
	{.point = "piece-read"},
	{.point = "before-large-commit"},
	{.point = "large-parked"},
	/* retries */
	{.point = "before-due-taken"},
	{.point = "own-commit-sent"},
	{.point = "due-taken"},
	{.point = "before-retry-announced"},
	{.point = "retry-noted"},
	{.point = "before-retry"},
	{.point = "retried"},
	{.point = "retry-answer-read"},
	{.point = "before-repay", .via = "before-retry", .by = CUT_DATABASE},
	{.point = "repaid", .via = "before-retry", .by = CUT_DATABASE},
	{.point = "crash-formed", .via = "before-retry", .by = KILL_STANDING},
	{.point = "crash-counted", .via = "before-retry", .by = KILL_STANDING},
	/* back to the broker */
	{.point = "outcomes-read"},
	{.point = "before-ack"},
	{.point = "ack-sent"},
	/* on to those who watch for what failed */
	{.point = "outbox-asked"},
	{.point = "outbox-taken"},
	{.point = "before-publish"},
	{.point = "publish-sent"},
	{.point = "publish-answered"},
	{.point = "outcomes-recorded"},
	/* connections */
	{.point = "database-connected", .via = "claimed", .by = CUT_DATABASE},
	{.point = "before-entry-committed", .via = "claimed", .by = CUT_DATABASE},
	{.point = "broker-connected", .via = "outcomes-read", .by = CUT_BROKER},
	{.point = "consume-sent", .via = "outcomes-read", .by = CUT_BROKER},
	/* deaths and births */
	{.point = "child-died", .via = "handled", .by = KILL_STANDING},
	{.point = "before-worker-end-reported", .via = "handled", .by = KILL_STANDING},
	{.point = "worker-end-reported", .via = "handled", .by = KILL_STANDING},
	{.point = "worker-gone", .via = "handled", .by = KILL_STANDING},
	{.point = "child-started", .via = "handled", .by = KILL_STANDING},
	{.point = "before-introduction", .via = "handled", .by = KILL_STANDING},
	{.point = "worker-met", .via = "handled", .by = KILL_STANDING},
	/* the end */
	{.point = "before-drain", .via = "handled", .by = TERMINATE},
	{.point = "before-give-back", .via = "handled", .by = TERMINATE},
	{.point = "given-back", .via = "handled", .by = TERMINATE},
};
const size_t n_fault_points = sizeof fault_points / sizeof fault_points[0];

const struct fault_at call_points[] = {
	{.point = "batch-formed"},
	{.point = "batch-read"},
	{.point = "before-lease"},
	{.point = "leased"},
	{.point = "before-call"},
	{.point = "performed"},
	{.point = "claimed"},
	{.point = "handled"},
	{.point = "commit-sent"},
	{.point = "committed"},
	{.point = "before-lease-ended"},
	{.point = "lease-ended"},
	{.point = "parked"},
	{.point = "due-taken"},
	{.point = "retried"},
	{.point = "before-outcomes"},
	{.point = "outcomes-read"},
	{.point = "reconciled", .via = "performed", .by = KILL_STANDING},
	{.point = "before-drain", .via = "before-call", .by = TERMINATE},
};
const size_t n_call_points = sizeof call_points / sizeof call_points[0];

const struct fault_at series_points[] = {
	{.point = "claimed"},
	{.point = "handled"},
	{.point = "commit-sent"},
	{.point = "committed"},
	{.point = "before-flush"},
	{.point = "before-outcomes"},
	{.point = "before-journal"},
	{.point = "before-ack"},
};
const size_t n_series_points = sizeof series_points / sizeof series_points[0];

size_t fault_turn(void)
{
	const char *v = getenv("INBOXD_TEST_TURN");
	return v != NULL ? strtoul(v, NULL, 10) : 0;
}

size_t fault_stride(void)
{
	const char *v = getenv("INBOXD_FAULT_STRIDE");
	int n = v != NULL ? atoi(v) : 1;
	return n > 1 ? (size_t)n : 1;
}
