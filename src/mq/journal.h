/* SPDX-License-Identifier: MIT */
/* Names and declares the stream that is a consumer's journal, and waits for answers about it. */
#ifndef INBOXD_MQ_JOURNAL_H
#define INBOXD_MQ_JOURNAL_H

#include "mq/mq.h"

/* Returns the name of the stream, which the caller frees. */
char *mq_journal_name(const struct config_consumer *c);

/* Declares the stream, and turns on confirms.  If the broker refuses the declaration but has a
 * stream of that name, that one is used: then *ret_differs is true, and err has the refusal. */
enum rc mq_journal_open(struct mq_conn *mq, const struct config_consumer *c, bool *ret_differs,
	struct err *err) MUST_CHECK;
/* Finds out, without any effect, whether mq_journal_open would succeed.  Only mq_conn_close may
 * follow. */
enum rc mq_journal_check(
	struct mq_conn *mq, const struct config_consumer *c, struct err *err) MUST_CHECK;

/* Returns the Unix time of the oldest entry if the broker has deleted older ones, and otherwise or
 * after an error 0.  Only mq_conn_close may follow. */
uint64_t mq_journal_cut_at_s(struct mq_conn *mq, const struct config_consumer *c);

/* Waits for the next event until until_ms, or until interrupt_fd (unless -1) is readable; then the
 * event is MQ_NONE.  An event that ends the use of the channel becomes RC_UNAVAILABLE. */
enum rc mq_journal_wait(struct mq_conn *mq, uint64_t until_ms, int interrupt_fd,
	struct mq_event *ret, struct err *err) MUST_CHECK;
/* Skips events until one of this kind comes.  An alarm, or wait_ms without an event, is an error.
 */
enum rc mq_journal_await(struct mq_conn *mq, uint32_t wait_ms, enum mq_event_kind kind,
	struct mq_event *ret, struct err *err) MUST_CHECK;

struct mq_journal_page {
	struct buf bytes;
	int64_t offset; /* Says where the page stands in the stream. */
	uint64_t tag;
};
/* Replaces the page by the next one that the broker delivers, and does not acknowledge it. */
enum rc mq_journal_read_page(struct mq_conn *mq, uint32_t wait_ms, struct mq_journal_page *page,
	struct err *err) MUST_CHECK;

#endif
