# SPDX-License-Identifier: MIT
"""Records tests/unit/consumer/traces.txt: `make check-installation SUITES=record_traces`, on an idle machine."""
import itertools
import statistics
import time

import test_installation
import traces
from harness import ROOT

HEAD = """# SPDX-License-Identifier: MIT
# Made by tests/features/installation/record_traces.py.  A line has a load, a fixed number of workers, their messages
# per second, the mean number of those that wait for a lock, and the microseconds that some messages have taken.
"""
LOCKED = "pg_stat_activity WHERE wait_event_type = 'Lock' AND datname = current_database()"
TIMES = """SELECT us FROM (
SELECT at, (1e6 * extract(epoch FROM at - lag(at) OVER (PARTITION BY pid ORDER BY at)))::bigint
AS us FROM timed WHERE at > %s) t WHERE us IS NOT NULL ORDER BY at"""
SAMPLES = 60


class Record(test_installation.Case):
    def record(self, load, workers):
        self.site.sql(f"DROP TABLE IF EXISTS account, timed; DROP FUNCTION IF EXISTS work, note CASCADE; "
                      f"{traces.LOADS[load]}; CREATE TABLE timed "
                      "(pid integer DEFAULT pg_backend_pid(), at timestamptz DEFAULT clock_timestamp()); "
                      "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS "
                      "$$ BEGIN INSERT INTO timed DEFAULT VALUES; RETURN NULL; END $$; "
                      "CREATE TRIGGER work_done AFTER INSERT ON done FOR EACH ROW EXECUTE FUNCTION note()")
        self.configure({"q": {"workers": workers}})
        self.send("q", max(8000 - self.site.queued("q"), 0))
        daemon = self.site.start()
        daemon.wait_for(lambda: self.sessions() == {"q": workers}, "all workers")
        since, locked, until = self.site.value("SELECT now()"), [], time.monotonic() + 2
        daemon.wait_for(lambda: locked.append(self.site.count(LOCKED)) or time.monotonic() > until and
                        len(self.site.sql(TIMES, since)) >= max(SAMPLES, 2 * workers), "enough messages")
        times = [us for us, in self.site.sql(TIMES, since)]
        rate = self.site.value("SELECT count(*) / extract(epoch FROM now() - %s) FROM timed WHERE at > %s",
                               since, since)
        daemon.kill()
        self.site.sql("SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity "
                      "WHERE application_name = 'inboxd q' AND datname = current_database()")
        chosen = [times[i * len(times) // SAMPLES] for i in range(SAMPLES)]
        return f"{load} {workers} {rate:.2f} {statistics.mean(locked):.2f} {' '.join(map(str, chosen))}\n"

    def test_record(self):
        """Uneven jobs only sleep, so one number of workers stands for all."""
        lines = [self.record(load, workers) for load, workers in itertools.product(traces.LOADS, (1, 2, 4, 8, 16, 32))
                 if load != "uneven_jobs" or workers == 32]
        (ROOT / "tests/unit/consumer/traces.txt").write_text(HEAD + "".join(lines))
