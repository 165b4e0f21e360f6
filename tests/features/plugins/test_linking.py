# SPDX-License-Identifier: MIT
"""A plugin runs its own functions, and all its workers have the same libraries."""
import os
import shutil
import signal

from author import Author, booking
from harness import run

# Each name is also exported by a library that inboxd has loaded.
NAMES = "crc32", "adler32", "compress", "error", "MD5", "SHA256", "PQclear", "warn", "index", "curl_version"
OWN = "".join(f"long {name}(void) {{ return {2**i}; }}\n" for i, name in enumerate(NAMES)) + "long optind = 1024;\n"
SUM = "total()"
TOTAL = "".join(f"long {name}(void);\n" for name in NAMES) + (
    "extern long optind;\nlong (*volatile pointer)(void) = crc32;\n"
    f"long total(void) {{ return {' + '.join(f'{name}()' for name in NAMES)} + optind + 2048 * pointer(); }}\n")


class Linking(Author):
    def file(self, name, text):
        path = self.site.directory / name
        path.write_text(text)
        return path

    def library(self, name, text, *flags):
        new = self.site.directory / f"lib{name}.so"
        run(["cc", "-w", "-fno-builtin", "-shared", "-fPIC", "-o", new, self.file(f"{name}.c", text), *flags])
        return new

    def check(self, status):
        done = run([self.site.build.inboxd, "-c", self.site.config, "--check"], status, env=self.site.environment)
        return done.stdout + done.stderr


class Symbols(Linking):
    def ship(self, *more):
        self.compile(booking(SUM, "1", "long total(void);"), "-w", "-fno-builtin", self.file("total.c", TOTAL), *more)

    def assert_own(self):
        self.attempt({}, "--query", "SELECT value FROM booked", "--value", 4095)
        self.start()
        self.assertEqual(self.booked(), 4095)

    def test_of_its_own_win(self):
        self.ship(self.file("own.c", OWN))
        self.assert_own()

    def test_of_its_library_win(self):
        self.library("own", OWN)
        self.ship(f"-L{self.site.directory}", "-lown", f"-Wl,-rpath,{self.site.directory}")
        self.assert_own()

    def test_that_a_constructor_may_have_used_are_refused(self):
        early = self.file("early.c", "long crc32(void), x; void *volatile p;\n"
                                     "__attribute__((constructor)) static void early(void) { p = crc32; }")
        self.ship(self.file("own.c", OWN), early)
        self.assertRegex(self.check(os.EX_CONFIG), r"crc32 \(libz.*-fvisibility=hidden")
        self.ship(self.file("own.c", OWN), early, "-fvisibility=hidden")
        self.assert_own()


class Libraries(Linking):
    def tariff(self, rate):
        return self.library("tariff", f"long rate(void) {{ return {rate}; }}")

    def ship(self, *flags):
        self.tariff(1).replace(self.handlers / "libtariff.so")
        self.compile(booking("rate()", "1", "long rate(void);"), *flags)
        self.configure(workers=2)
        self.start()

    def rates(self):
        self.site.sql("TRUNCATE booked")
        self.send(count=20)
        return self.site.sql("SELECT DISTINCT value FROM booked")

    def assert_replaced_as_one(self):
        self.assertEqual(self.rates(), [(1,)])
        shutil.copyfile(self.tariff(2), self.handlers / "libtariff.so")
        for _ in range(2):
            old = self.daemon.pids("worker")
            os.kill(min(old), signal.SIGKILL)
            self.daemon.wait_for(lambda: len(set(self.daemon.pids("worker")) - set(old)) == 1)
        self.site.ctl("restart", "c")
        self.assertEqual(self.rates(), [(1,)])
        self.daemon.wait_for(lambda: "a library has changed" in self.site.ctl("status", status=None).stdout)

        self.assertTrue(self.daemon.reload())
        self.daemon.wait_for(lambda: len(self.events("handler_loaded")) == 2)
        self.assertEqual(self.rates(), [(2,)])
        self.site.ctl("rollback", "p")
        self.assertEqual(self.rates(), [(1,)])
        self.assertEqual(self.site.count("messaging.parked"), 0)

    def test_beside_the_plugin(self):
        self.ship(f"-L{self.handlers}", "-ltariff", "-Wl,-rpath,$ORIGIN")
        self.assert_replaced_as_one()

    def test_in_a_directory_of_their_own(self):
        self.ship(f"-L{self.handlers}", "-ltariff", f"-Wl,--disable-new-dtags,-rpath,{self.handlers}")
        self.assert_replaced_as_one()

    def test_by_their_path(self):
        self.ship(self.handlers / "libtariff.so")
        self.assert_replaced_as_one()

    def test_that_change_end_no_rollback(self):
        flags = f"-L{self.handlers}", "-ltariff", "-Wl,-rpath,$ORIGIN"
        self.ship(*flags)
        self.compile(booking("100 * rate()", "2", "long rate(void);"), *flags)
        self.assertTrue(self.daemon.reload())
        self.daemon.wait_for(lambda: len(self.events("handler_loaded")) == 2)
        self.site.ctl("rollback", "p")
        self.tariff(2).replace(self.handlers / "libtariff.so")
        self.daemon.stop()
        self.start()
        self.assertEqual(self.booked(), 1)

    def test_that_are_missing(self):
        self.tariff(1)
        self.compile(booking("rate()", "1", "long rate(void);"), f"-L{self.site.directory}", "-ltariff")
        self.assertRegex(self.check(os.EX_CONFIG), "libtariff.so.*install that library")
