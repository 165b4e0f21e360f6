-- SPDX-License-Identifier: MIT
-- Lists what another client of a pooler has left in this session.  The caller's application_name is "application".
SELECT format('the setting %s = %s', name, setting) FROM pg_settings
WHERE source = 'session' AND setting <> CASE name WHEN 'application_name' THEN 'application' ELSE reset_val END
UNION ALL SELECT format('the setting %s = %s', name, current_setting(name, true))
FROM unnest('{inboxd.broker,inboxd.cause,inboxd.early,inboxd.entry,inboxd.held,inboxd.options,shop.tenant}'::text[]) name
WHERE current_setting(name, true) <> ''
UNION ALL SELECT 'the role ' || current_user WHERE current_user <> session_user
UNION ALL SELECT 'an advisory lock' FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()
UNION ALL SELECT 'the temporary table ' || relname FROM pg_class WHERE relnamespace = pg_my_temp_schema()
UNION ALL SELECT 'the statement ' || name FROM pg_prepared_statements WHERE from_sql OR name LIKE 'inboxd%'
UNION ALL SELECT 'the cursor ' || name FROM pg_cursors WHERE is_holdable
UNION ALL SELECT 'LISTEN ' || name FROM pg_listening_channels() name
