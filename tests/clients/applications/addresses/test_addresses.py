# SPDX-License-Identifier: MIT
"""Tests the addresses that a program gets, in the libraries that no shop uses."""
import json
import os
import unittest

import pika

from stage import Stage

JAVA = """
import java.sql.DriverManager;

class Order {
    public static void main(String[] arguments) throws Exception {
        try (var db = DriverManager.getConnection(System.getenv("JDBC_DATABASE_URL"))) {
            db.setAutoCommit(false);
            var insert = db.prepareStatement("INSERT INTO orders VALUES (?, ?)");
            insert.setString(1, System.getenv("INBOXD_KEY"));
            insert.setInt(2, Integer.parseInt(System.getenv("INBOXD_ATTEMPT")));
            insert.executeUpdate();
            db.commit();
        }
        System.exit(System.getenv("INBOXD_ATTEMPT").equals("1") ? 75 : 0);
    }
}
"""
RUBY = """
require 'active_record'
ActiveRecord::Base.establish_connection(ENV.fetch('DATABASE_URL'))
class Order < ActiveRecord::Base; end
Order.create!(id: ENV['INBOXD_KEY'], total: ENV['INBOXD_ATTEMPT'])
exit(ENV['INBOXD_ATTEMPT'] == '1' ? 75 : 0)
"""


class Addresses(unittest.TestCase):
    def only_the_second_attempt_stays(self, name, source, *command):
        with Stage() as stage:
            path = os.path.join(stage.directory, name)
            with open(path, "w", encoding="utf-8") as file:
                file.write(source)
            stage.deploy(f"handler: exec\nhandler_timeout: 2m\nretry: {{delays: [100ms]}}\nunprotected: fail\n"
                         f"options: {{command: {json.dumps([*command, path])}}}\n")
            with stage.broker() as broker:
                broker.channel().basic_publish("", stage.queue, "", pika.BasicProperties(message_id="a"))
            stage.start()
            stage.wait_for(lambda: stage.count("messaging.inbox") == 1, seconds=240)
            self.assertEqual(stage.sql("SELECT * FROM orders"), [("a", 2)])

    def test_jdbc(self):
        self.only_the_second_attempt_stays("Order.java", JAVA, "java", "-cp", "/usr/share/java/postgresql.jar")

    def test_rails(self):
        self.only_the_second_attempt_stays("order.rb", RUBY, "ruby")
