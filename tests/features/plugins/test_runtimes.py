# SPDX-License-Identifier: MIT
"""A plugin may bring another C++ library, an interpreter, many threads, and memory that it never touches."""
from author import Author, booking, plugin
from harness import run

THROWS = """#include <inboxd/handler.h>
#include <stdexcept>
#include <string>
static const std::string name(100, 'x');
static int32_t handle(const inboxd_host *host, inboxd_call *call)
{
    try {
        const std::string copy = name;
        return std::stoi(copy);
    } catch (const std::invalid_argument &e) {
        return host->reject(call, e.what());
    }
}
INBOXD_HANDLER(.handle = handle)
"""
COPIES = """#include <inboxd/plugin.hpp>
static void handle(inboxd::Context &in)
{
    inboxd::Json first = inboxd::Json::array().push(1), second = first;
    const inboxd::Json outer = inboxd::Json::array().push(first);
    first.push(2).push(first);
    second.push(3);
    throw inboxd::Reject(first.text() + second.text() + outer.text());
}
INBOXD_PLUGIN(inboxd::Plugin(handle))
"""
HOARDS = """#include <pthread.h>
static void *rest(void *unused) { for (;;) pause(); }
static void *volatile kept;
static int hoard(inboxd_context *in)
{
    pthread_t thread;
    for (int i = 0; !kept && i < THREADS; i++)
        if (pthread_create(&thread, NULL, rest, NULL) != 0) abort();
    if (!kept && !(kept = malloc(MIB << 20))) abort();
    return INBOXD_DONE;
}"""

IMPORTS = """#include <Python.h>
static int imports(void)
{
    Py_InitializeEx(0);
    return PyRun_SimpleString("import _ssl, _decimal");
}"""


class Runtimes(Author):
    def test_an_embedded_python_imports_its_extension_modules(self):
        flags = run(["pkg-config", "--cflags", "--libs", "python3-embed"]).stdout.split()
        self.compile(booking("(long)imports()", "1", IMPORTS), *flags)
        self.attempt({}, "--query", "SELECT value FROM booked", "--value", 0)
        self.start()
        self.assertEqual(self.booked(), 0)

    def test_an_exception_of_llvms_library_is_caught(self):
        self.compile(THROWS, "-std=c++23", "-stdlib=libc++", "-Wno-deprecated", compiler="clang++-22")
        self.assertIn("stoi", self.attempt({}, "--expect", "reject")["reason"])

    def test_copies_of_json_in_cxx_change_independently(self):
        self.compile(COPIES, compiler="c++")
        self.assertIn("[1,2,[1,2]][1,3][[1]]", self.attempt({}, "--expect", "reject")["reason"].replace(" ", ""))

    def test_untouched_memory_replaces_no_worker(self):
        for threads, mib, more in (96, 1, ""), (300, 1, ""), (300, 1, ".open = hoard"), (0, 700, ""):
            with self.subTest(threads=threads, mib=mib, more=more):
                self.compile(booking("hoard(in) + getpid()", "1", HOARDS, more), f"-DTHREADS={threads}", f"-DMIB={mib}")
                self.start()
                self.assertEqual(len({self.booked() for _ in range(4)} - {None}), 1)
                self.assertEqual((self.events("worker_recycled"), self.site.count("messaging.parked")), ([], 0))
                self.daemon.stop()

    def test_threads_do_not_hide_a_leak_or_allow_a_huge_allocation(self):
        leak = "hoard(in); if (!(kept = malloc(50 << 20)) || (kept = malloc(1L << 30))) abort(); kept = in;"
        self.compile(plugin(leak, HOARDS), "-DTHREADS=200", "-DMIB=1")
        self.start()
        self.daemon.wait_for(lambda: self.send() and self.events("worker_recycled"))
        self.assertEqual(self.site.count("messaging.parked"), 0)
