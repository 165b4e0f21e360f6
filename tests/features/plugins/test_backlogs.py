# SPDX-License-Identifier: MIT
"""Tests the results of a plugin with default settings in a backlog."""
import json

from author import Author, plugin


class Backlogs(Author):
    def fill(self, count):
        for _ in range(count):
            self.sent += 1
            self.site.publish("c", json.dumps({"account": self.sent % 3, "n": self.sent}), message_id=f"m{self.sent}")

    def drain(self, schema, code, count=300, **options):
        self.site.sql(schema)
        self.compile(plugin('const int64_t account = inboxd_int(inboxd_body(in), "account"), '
                            'n = inboxd_int(inboxd_body(in), "n");' + code))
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
