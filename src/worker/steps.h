/* SPDX-License-Identifier: MIT */
/* Changes a batch for another try, as recover.h has decided. */
#ifndef INBOXD_WORKER_STEPS_H
#define INBOXD_WORKER_STEPS_H

#include "worker/transact.h"

/* t: of the last try.  False: there is no other try, because the step is STEP_STOP, the session is
 * lost, or it would not help.  After true the batch may have no claims left. */
bool step_take(struct batch *b, enum step step, const struct tx_result *t);

#endif
