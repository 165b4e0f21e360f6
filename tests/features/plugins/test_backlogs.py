# SPDX-License-Identifier: MIT
"""Tests the results of a plugin with default settings in a backlog."""
import json

from author import Author, plugin


class Backlogs(Author):
    def fill(self, count):
        for _ in range(count):
            self.sent += 1
            self.site.publish("c", json.dumps({"account": self.sent % 3, "n": self.sent}), message_id=f"m{self.sent}")

    def drain(self, schema, code, count=300, flags=0, **options):
        self.site.sql(schema)
        self.compile(plugin('const int64_t account = inboxd_int(inboxd_body(in), "account"), '
                            'n = inboxd_int(inboxd_body(in), "n");' + code, more=f".flags = {flags}"))
        self.configure(**options)
        self.fill(count)
        self.start()
        self.site.settle(self.daemon, "c")

    def test_each_message_finds_the_newest_entry(self):
        self.drain("CREATE TABLE entry (account int, balance int, created_at timestamptz DEFAULT now());"
                   "INSERT INTO entry SELECT generate_series(0, 2), 0",
                   """inboxd_node last = inboxd_query_row(in,
                          "SELECT balance FROM entry WHERE account = $1 ORDER BY created_at DESC LIMIT 1", account);
                      inboxd_queue(in, "INSERT INTO entry VALUES ($1, $2)", account, inboxd_int(last, "balance") + 10);
                   """, workers=1)
        self.assertEqual(self.site.sql("SELECT max(balance) FROM entry GROUP BY account"), [(1000,)] * 3)

    def test_plain_inserts_have_their_order_in_time(self):
        self.drain("CREATE TABLE status (account int, n int, at timestamptz DEFAULT now(), PRIMARY KEY (account, at))",
                   'inboxd_queue(in, "INSERT INTO status VALUES ($1, $2) ON CONFLICT DO NOTHING", account, n);',
                   workers=1)
        self.assertEqual(self.site.value("SELECT array_agg(n ORDER BY at) FROM status"), list(range(1, 301)))

    def check_cached_lookup(self, flags):
        """The plugin reads a factor when it first meets a sensor, and keeps it whatever the query has returned."""
        self.drain("CREATE TABLE reading (n bigint, value bigint)",
                   """static int64_t factors[9] = {2};
                      static bool are_known[9] = {true};
                      if (!are_known[n / 150])
                          factors[n / 150] = inboxd_int(inboxd_query_row(in, "SELECT 2 + $1 AS f", n / 150), "f");
                      are_known[n / 150] = true;
                      inboxd_queue(in, "INSERT INTO reading VALUES ($1, $2)", n, n * factors[n / 150]);""",
                   600, flags, workers=1)
        self.assertEqual(self.site.value("SELECT count(*) FROM reading WHERE value = n * (2 + n / 150)"), 600)
        return self.site.value("SELECT count(DISTINCT xmin::text) FROM reading")

    def test_a_cached_lookup_is_right(self):
        self.assertEqual(self.check_cached_lookup(0), 600)

    def test_a_cached_lookup_is_right_among_joined_inserts(self):
        self.assertLess(self.check_cached_lookup("INBOXD_JOIN_INSERTS"), 300)
        self.assertFalse(self.json("status")["consumers"][0]["next"])

    def test_the_debug_log_says_that_a_table_uses_the_time(self):
        self.site.sql("CREATE TABLE timed (n int, at timestamptz DEFAULT now())")
        for more in "", ".statements = texts":
            with self.subTest(more):
                self.compile(plugin("inboxd_queue(in, texts[0], 1);",
                                    'static const char *const texts[] = {"INSERT INTO timed VALUES ($1)", NULL};',
                                    f".flags = INBOXD_JOIN_INSERTS, {more}"))
                self.site.configure({"handlers": {"directory": self.handlers}, "log": {"level": "debug"},
                                     "consumers": {"c": {"queue": "c", "handler": "p", "workers": 1}}})
                self.fill(50)
                self.start()
                self.site.settle(self.daemon, "c")
                self.assertIn("the table may use now()", str(self.events("not_joined")))
                self.daemon.stop()

    def test_the_flag_gives_no_two_messages_the_same_time(self):
        self.drain("CREATE TABLE plain (n int); CREATE TABLE timed (n int, at timestamptz DEFAULT now())",
                   """inboxd_queue(in, "INSERT INTO plain VALUES ($1)", n);
                      if (n % 50 < 3) inboxd_queue(in, "INSERT INTO timed VALUES ($1)", n);""",
                   flags="INBOXD_JOIN_INSERTS", workers=1)
        self.assertEqual(self.site.sql("SELECT array_agg(n ORDER BY at), count(DISTINCT at) FROM timed"),
                         [([n for n in range(1, 301) if n % 50 < 3], 18)])
        self.assertLess(self.site.value("SELECT count(DISTINCT xmin::text) FROM plain"), 300)

    def test_column_types_change_under_load(self):
        """Each row records its column's type and value at the time of its INSERT."""
        values = {"date": "2027-01-02", "timestamp without time zone": "2027-01-02 03:04:00",
                  "text": "2027-01-02 03:04"}
        self.drain("""CREATE TABLE visit (at date); CREATE TABLE stored (type text, value text);
                      CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                        EXECUTE 'INSERT INTO stored SELECT pg_typeof($1.at), $1.at' USING NEW; RETURN NULL; END $$;
                      CREATE TRIGGER note BEFORE INSERT ON visit FOR EACH ROW EXECUTE FUNCTION note()""",
                   """inboxd_queue(in, "INSERT INTO visit SELECT $1 FROM pg_sleep(0.005)", "2027-01-02 03:04");
                      if (account == 0) inboxd_query_row(in, "SELECT max(at) FROM visit");""", 0, workers=3)
        for name in [*values][1:] + [*values] * 2:
            self.fill(200)
            self.daemon.wait_for(lambda: self.site.count("stored") > self.sent - 100, "half a backlog", every_s=0.01)
            self.site.sql(f"ALTER TABLE visit ALTER at TYPE {name} USING NULL")
        self.site.settle(self.daemon, "c")
        self.assertCountEqual(self.site.sql("SELECT DISTINCT * FROM stored"), values.items())
        self.assertEqual((self.site.count("stored"), self.events("parked")), (self.sent, []))
        self.assertTrue(self.events("statements_outdated"))
