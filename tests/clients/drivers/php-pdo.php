#!/usr/bin/env php
<?php
// SPDX-License-Identifier: MIT
// PHP's PDO: every statement is prepared under a name, and forgotten by DEALLOCATE.
$message = json_decode(file_get_contents("php://stdin"));
$id = $message->id;

function connect($settings = "")
{
	return new PDO("pgsql:$settings", null, null, [PDO::ATTR_ERRMODE => PDO::ERRMODE_EXCEPTION]);
}

function run($db, $sql, ...$parameters)
{
	global $id;
	$statement = $db->prepare($sql);
	$statement->execute([$id, ...$parameters]);
	return $statement;
}

function insert_order($db, $total)
{
	run($db, "INSERT INTO orders VALUES (?, ?)", $total);
}

function insert_line($db, $item)
{
	run($db, "INSERT INTO lines VALUES (?, ?)", $item);
}

function note($db, $what)
{
	run($db, "INSERT INTO notes VALUES (?, ?)", $what);
}

function transaction($db, $body)
{
	$db->beginTransaction();
	try {
		$body();
		$db->commit();
	} catch (Exception $e) {
		if ($db->inTransaction())
			$db->rollBack();
		throw $e;
	}
}

function order($db, $total, $item, $kind = null)
{
	transaction($db, function () use ($db, $total, $item, $kind) {
		if ($kind)
			$db->exec("SET TRANSACTION $kind");
		insert_order($db, $total);
		insert_line($db, $item);
	});
}

$db = connect($message->do == "settings" ? "options='-c TimeZone=Asia/Tokyo'" : "");
switch ($message->do) {
case "ok":
	order($db, 1, "a");
	break;
case "crash":
	order($db, 1, "a");
	exit(1);
case "redo":
	try {
		transaction($db, function () use ($db) {
			insert_order($db, 1);
			insert_order($db, 1);
		});
	} catch (PDOException $e) {
		order($db, 2, "b");
	}
	break;
case "caught":
	insert_order($db, 1);
	try {
		insert_order($db, 1);
	} catch (PDOException $e) {
		note($db, $e->getCode());
	}
	insert_line($db, "a");
	break;
case "copy":
	$db->pgsqlCopyFromArray("lines", ["$id\tx", "$id\ty", "$id\tz"]);
	break;
case "prepared":
	$line = $db->prepare("INSERT INTO lines VALUES (?, ?)");
	$line->execute([$id, "a"]);
	$line->execute([$id, "b"]);
	break;
case "own":
	order($db, 1, "a");
	note($db, run($db, "SELECT count(*) FROM orders WHERE id = ?")->fetchColumn());
	break;
case "second":
	transaction($db, function () use ($db) {
		insert_order($db, 1);
		insert_line(connect(), "a");
	});
	break;
case "pool":
	$pool = [connect(), connect(), connect()];
	foreach ($pool as $i => $one)
		transaction($one, fn() => insert_line($one, $i));
	break;
case "lock":
	$db->query("SELECT pg_advisory_lock(42)");
	insert_line($db, "a");
	$db->query("SELECT pg_advisory_unlock(42)");
	break;
case "settings":
	run($db, "INSERT INTO notes VALUES (?, current_setting('TimeZone'))");
	note($db, "é");
	break;
case "vacuum":
	try {
		$db->exec("VACUUM orders");
		note($db, "done");
	} catch (PDOException $e) {
		note($db, $e->getCode());
	}
	break;
case "deferred":
	try {
		transaction($db, fn() => run($db, "INSERT INTO kids VALUES (?, 'nobody')"));
	} catch (PDOException $e) {
		note($db, $e->getCode());
	}
	break;
case "serializable":
	try {
		order($db, 1, "a", "ISOLATION LEVEL SERIALIZABLE");
	} catch (PDOException $e) {
		note($db, $e->getCode());
	}
	break;
case "readonly":
	try {
		order($db, 1, "a", "READ ONLY");
	} catch (PDOException $e) {
		note($db, $e->getCode());
		order($db, 2, "b");
	}
	break;
}
