#!/bin/bash
# SPDX-License-Identifier: MIT
# psql: every statement is a Query of its own, but those of one -c, which go together.
message=$(cat)
field() { sed -E "s/.*\"$1\": *\"([^\"]*)\".*/\\1/" <<<"$message"; }
id=$(field id)
run() { psql -qXAt -v id="$id" "$@"; }

order() {
	run <<-'SQL'
		BEGIN;
		INSERT INTO orders VALUES (:'id', 1);
		INSERT INTO lines VALUES (:'id', 'a');
		COMMIT;
	SQL
}

case $(field "do") in
ok) order ;;
crash)
	order
	exit 1
	;;
redo)
	run 2>/dev/null <<-'SQL'
		BEGIN;
		INSERT INTO orders VALUES (:'id', 1);
		INSERT INTO orders VALUES (:'id', 1);
		ROLLBACK;
		BEGIN;
		INSERT INTO orders VALUES (:'id', 2);
		INSERT INTO lines VALUES (:'id', 'b');
		COMMIT;
	SQL
	;;
caught)
	run 2>/dev/null <<-'SQL'
		INSERT INTO orders VALUES (:'id', 1);
		INSERT INTO orders VALUES (:'id', 1);
		INSERT INTO notes VALUES (:'id', :'LAST_ERROR_SQLSTATE');
		INSERT INTO lines VALUES (:'id', 'a');
	SQL
	;;
copy) printf '%s\tx\n' "$id" "$id" "$id" | run -c '\copy lines FROM STDIN' ;;
prepared)
	run <<-'SQL'
		PREPARE line AS INSERT INTO lines VALUES ($1, $2);
		EXECUTE line (:'id', 'a');
		EXECUTE line (:'id', 'b');
	SQL
	;;
own)
	run <<-'SQL'
		BEGIN;
		INSERT INTO orders VALUES (:'id', 1);
		INSERT INTO lines VALUES (:'id', 'a');
		COMMIT;
		INSERT INTO notes SELECT :'id', count(*) FROM orders WHERE id = :'id';
	SQL
	;;
second)
	run <<-'SQL'
		BEGIN;
		INSERT INTO orders VALUES (:'id', 1);
		\setenv ID :id
		\! psql -qX -c "INSERT INTO lines VALUES ('$ID', 'a')"
		COMMIT;
	SQL
	;;
pool)
	for i in 1 2 3; do
		run -c "BEGIN; INSERT INTO lines VALUES ('$id', '$i'); COMMIT" &
	done
	wait
	;;
lock)
	run >/dev/null <<-'SQL'
		SELECT pg_advisory_lock(42);
		INSERT INTO lines VALUES (:'id', 'a');
		SELECT pg_advisory_unlock(42);
	SQL
	;;
settings)
	printf "%s;\n" "INSERT INTO notes VALUES (:'id', current_setting('TimeZone'))" \
		"INSERT INTO notes VALUES (:'id', '"$'\xe9'"')" | PGTZ=Asia/Tokyo PGCLIENTENCODING=LATIN1 run
	;;
vacuum)
	run 2>/dev/null <<-'SQL'
		VACUUM orders;
		INSERT INTO notes VALUES (:'id', replace(:'LAST_ERROR_SQLSTATE', '00000', 'done'));
	SQL
	;;
deferred)
	run 2>/dev/null <<-'SQL'
		BEGIN;
		INSERT INTO kids VALUES (:'id', 'nobody');
		COMMIT;
		INSERT INTO notes VALUES (:'id', :'LAST_ERROR_SQLSTATE');
	SQL
	;;
serializable)
	run 2>/dev/null <<-'SQL'
		BEGIN ISOLATION LEVEL SERIALIZABLE;
		INSERT INTO orders VALUES (:'id', 1);
		\if :ERROR
			ROLLBACK;
			INSERT INTO notes VALUES (:'id', :'LAST_ERROR_SQLSTATE');
		\else
			INSERT INTO lines VALUES (:'id', 'a');
			COMMIT;
		\endif
	SQL
	;;
readonly)
	run 2>/dev/null <<-'SQL'
		BEGIN READ ONLY;
		INSERT INTO orders VALUES (:'id', 1);
		ROLLBACK;
		INSERT INTO notes VALUES (:'id', :'LAST_ERROR_SQLSTATE');
		INSERT INTO orders VALUES (:'id', 2);
		INSERT INTO lines VALUES (:'id', 'b');
	SQL
	;;
esac
