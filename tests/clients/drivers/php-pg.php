#!/usr/bin/env php
<?php
// SPDX-License-Identifier: MIT
// PHP's pg_* functions: no exceptions, and several statements in one Query.
$message = json_decode(file_get_contents("php://stdin"));
$id = $message->id;
$state = ""; // SQLSTATE of the last failure

function connect($settings = "")
{
	return pg_connect($settings, PGSQL_CONNECT_FORCE_NEW);
}

function has_failed($result)
{
	global $state;
	$now = pg_result_error_field($result, PGSQL_DIAG_SQLSTATE);
	if ($now && $now != "25P02")
		$state = $now;
	return (bool)$now;
}

/* The result, or false. */
function run($db, $sql, ...$parameters)
{
	global $id;
	pg_send_query_params($db, $sql, [$id, ...$parameters]);
	$result = pg_get_result($db);
	while (pg_get_result($db))
		;
	return has_failed($result) ? false : $result;
}

/* One Query; whether all of it went well. */
function plain($db, $sql)
{
	$is_good = true;
	pg_send_query($db, $sql);
	while ($result = pg_get_result($db))
		if (has_failed($result))
			$is_good = false;
	return $is_good;
}

function insert_order($db, $total)
{
	return run($db, "INSERT INTO orders VALUES ($1, $2)", $total);
}

function insert_line($db, $item)
{
	return run($db, "INSERT INTO lines VALUES ($1, $2)", $item);
}

function note($db, $what)
{
	run($db, "INSERT INTO notes VALUES ($1, $2)", $what);
}

function order($db, $total, $item, $begin = "BEGIN")
{
	$is_good = plain($db, $begin) && insert_order($db, $total) && insert_line($db, $item);
	return plain($db, $is_good ? "COMMIT" : "ROLLBACK") && $is_good;
}

$db = connect($message->do == "settings" ? "options='-c TimeZone=Asia/Tokyo'" : "");
$quoted = pg_escape_literal($db, $id);
$insert = "INSERT INTO orders VALUES ($quoted, 1)";
switch ($message->do) {
case "ok":
	plain($db, "BEGIN; $insert; INSERT INTO lines VALUES ($quoted, 'a;b'); COMMIT");
	break;
case "crash":
	order($db, 1, "a");
	exit(1);
case "redo":
	if (!plain($db, "BEGIN; $insert; $insert; COMMIT")) {
		plain($db, "ROLLBACK");
		order($db, 2, "b");
	}
	break;
case "caught":
	insert_order($db, 1);
	if (!insert_order($db, 1))
		note($db, $state);
	insert_line($db, "a");
	break;
case "copy":
	pg_copy_from($db, "lines", ["$id\tx\n", "$id\ty\n", "$id\tz\n"]);
	break;
case "prepared":
	pg_prepare($db, "line", "INSERT INTO lines VALUES ($1, $2)");
	pg_execute($db, "line", [$id, "a"]);
	pg_execute($db, "line", [$id, "b"]);
	break;
case "own":
	order($db, 1, "a");
	note($db, pg_fetch_result(run($db, "SELECT count(*) FROM orders WHERE id = $1"), 0, 0));
	break;
case "second":
	plain($db, "BEGIN");
	insert_order($db, 1);
	insert_line(connect(), "a");
	plain($db, "COMMIT");
	break;
case "pool": // all of them open at once
	$pool = [connect(), connect(), connect()];
	foreach ($pool as $i => $one) {
		plain($one, "BEGIN");
		insert_line($one, $i);
	}
	foreach ($pool as $one)
		plain($one, "COMMIT");
	break;
case "lock":
	plain($db, "SELECT pg_advisory_lock(42)");
	insert_line($db, "a");
	plain($db, "SELECT pg_advisory_unlock(42)");
	break;
case "settings":
	run($db, "INSERT INTO notes VALUES ($1, current_setting('TimeZone'))");
	note($db, "é");
	break;
case "vacuum":
	note($db, plain($db, "VACUUM orders") ? "done" : $state);
	break;
case "deferred":
	plain($db, "BEGIN");
	run($db, "INSERT INTO kids VALUES ($1, 'nobody')");
	if (!plain($db, "COMMIT"))
		note($db, $state);
	break;
case "serializable":
	if (!order($db, 1, "a", "BEGIN ISOLATION LEVEL SERIALIZABLE"))
		note($db, $state);
	break;
case "readonly":
	if (!order($db, 1, "a", "BEGIN READ ONLY")) {
		note($db, $state);
		order($db, 2, "b");
	}
	break;
}
