/* SPDX-License-Identifier: MIT */
/* Stops the build if a field of inboxd/handler.h is inserted, moved or removed.
 *
 * Built handlers know these offsets, which are in bytes, for machines of 64 bits.  A new field goes
 * to the end of its struct, gets a line here, and increases the struct's size and INBOXD_ABI_MINOR.
 * An offset never changes. */
#include <inboxd/handler.h>

#define AT(type, field, offset)                                                                  \
	_Static_assert(sizeof(void *) != 8 || offsetof(struct inboxd_##type, field) == (offset), \
		#field " has moved, which breaks built handlers: add fields at the end only")

#define SIZE(type, size)                                                              \
	_Static_assert(sizeof(void *) != 8 || sizeof(struct inboxd_##type) == (size), \
		"struct inboxd_" #type " has other fields than this file lists")

AT(value, data, 0);
AT(value, size, 8);
SIZE(value, 16);

AT(option, name, 0);
AT(option, type, 8);
AT(option, flags, 12);
AT(option, min, 16);
AT(option, max, 24);
AT(option, words, 32);
AT(option, def, 40);
AT(option, help, 48);
AT(option, options, 56);
SIZE(option, 64);

AT(counter, name, 0);
AT(counter, help, 8);
SIZE(counter, 16);

AT(route_entry, name, 0);
AT(route_entry, callbacks, 8);
SIZE(route_entry, 16);

AT(tree, name, 0);
AT(tree, text, 16);
AT(tree, items, 32);
AT(tree, count, 40);
AT(tree, kind, 44);
SIZE(tree, 48);

AT(reading, node, 0);
AT(reading, text, 8);
AT(reading, integer, 24);
AT(reading, real, 32);
SIZE(reading, 40);

AT(host, abi_major, 0);
AT(host, abi_minor, 4);
AT(host, size, 8);
AT(host, get, 16);
AT(host, body, 24);
AT(host, header_kind, 32);
AT(host, header_int, 40);
AT(host, header_float, 48);
AT(host, header_name, 56);
AT(host, header_text, 64);
AT(host, property_int, 72);
AT(host, message_json, 80);
AT(host, key, 88);
AT(host, attempt, 96);
AT(host, redelivered, 104);
AT(host, idempotency_key, 112);
AT(host, batch_size, 120);
AT(host, batch_item, 128);
AT(host, exec, 136);
AT(host, queue, 144);
AT(host, rows_count, 152);
AT(host, rows_columns, 160);
AT(host, rows_affected, 168);
AT(host, rows_value, 176);
AT(host, bytea, 184);
AT(host, copy_begin, 192);
AT(host, copy_data, 200);
AT(host, copy_end, 208);
AT(host, conn, 216);
AT(host, transaction, 224);
AT(host, keep_session, 232);
AT(host, changed_limits, 240);
AT(host, end_batch, 248);
AT(host, lost, 256);
AT(host, failed, 264);
AT(host, retry, 272);
AT(host, reject, 280);
AT(host, duplicate, 288);
AT(host, mismatch, 296);
AT(host, unknown, 304);
AT(host, again, 312);
AT(host, is_failed, 320);
AT(host, set_result, 328);
AT(host, result, 336);
AT(host, publish, 344);
AT(host, log, 352);
AT(host, trace, 360);
AT(host, option, 368);
AT(host, option_number, 376);
AT(host, option_count, 384);
AT(host, option_name, 392);
AT(host, bad_option, 400);
AT(host, check_source, 408);
AT(host, prepare, 416);
AT(host, time_left, 424);
AT(host, watch, 432);
AT(host, consumer_option, 440);
AT(host, omit_entry, 448);
AT(host, set_state, 456);
AT(host, state, 464);
AT(host, unused_, 472);
AT(host, isolation, 496);
AT(host, repeat, 504);
AT(host, previous, 512);
AT(host, unprotected, 520);
AT(host, warn, 528);
AT(host, hold_back, 536);
AT(host, retry_after, 544);
AT(host, key_value, 552);
AT(host, body_label, 560);
AT(host, consumer_text, 568);
AT(host, suspend, 576);
AT(host, attach, 584);
AT(host, defer, 592);
AT(host, complete, 600);
AT(host, deferred, 608);
AT(host, is_batched, 616);
AT(host, short_wait, 624);
AT(host, raised, 632);
AT(host, failed_in, 640);
AT(host, open_session, 648);
AT(host, spare_breaker, 656);
AT(host, set_timeout, 664);
AT(host, cancel_timeout, 672);
AT(host, alloc, 680);
AT(host, json_tree, 688);
AT(host, rows_tree, 696);
AT(host, option_tree, 704);
AT(host, unexpected, 712);
AT(host, misuse, 720);
AT(host, sqlstate, 728);
AT(host, count, 736);
AT(host, backtrace, 744);
AT(host, blame_handler, 752);
AT(host, header_tree, 760);
AT(host, read, 768);
AT(host, execute, 776);
AT(host, json_text, 784);
AT(host, publish_value, 792);
AT(host, set_result_value, 800);
AT(host, waited, 808);
AT(host, get_node, 816);
AT(host, exec_values, 824);
AT(host, bypassed, 832);
AT(host, acknowledge, 840);
AT(host, wait, 848);
AT(host, route, 856);
AT(host, misfit, 864);
SIZE(host, 872);

AT(handler, abi_major, 0);
AT(handler, abi_minor, 4);
AT(handler, size, 8);
AT(handler, version, 16);
AT(handler, flags, 24);
AT(handler, check, 32);
AT(handler, open, 40);
AT(handler, handle, 48);
AT(handler, handle_batch, 56);
AT(handler, idle, 64);
AT(handler, close, 72);
AT(handler, options, 80);
AT(handler, after_commit, 88);
AT(handler, perform, 96);
AT(handler, reconcile, 104);
AT(handler, resume, 112);
AT(handler, collect, 120);
AT(handler, statements, 128);
AT(handler, counters, 136);
AT(handler, routes, 144);
SIZE(handler, 152);
