# SPDX-License-Identifier: MIT
"""A plugin reads each item of a long list within the time of one message."""
import base64
import json

from author import Author, plugin

N = 60000
READS = plugin("""
long sum = 0;
for (int i = atoi(inboxd_get(in, "header:n").data); i-- > 0;) {
    char source[80];
    snprintf(source, sizeof source, inboxd_get(in, "header:source").data, i);
    sum += atol(inboxd_get(in, source).data);
}
if (sum != 7L * atoi(inboxd_get(in, "header:n").data))
    return INBOXD_REJECT;
""")


class Lists(Author):
    def test_each_format_is_read_once(self):
        self.compile(READS)
        self.configure(handler_timeout="10s")
        for source, body in [("json:/lines/%d/n", json.dumps({"lines": [{"n": 7}] * N}).encode()),
                             ("json:/%d", json.dumps(dict.fromkeys(range(N), 7)).encode()),
                             ("msgpack:/%d", b"\xdd" + N.to_bytes(4, "big") + b"\7" * N)]:
            with self.subTest(source):
                self.site.ctl("try", "c", self.message({
                    "properties": {"message_id": "m"}, "headers": {"n": N, "source": source},
                    "body_base64": base64.b64encode(body).decode()}))
