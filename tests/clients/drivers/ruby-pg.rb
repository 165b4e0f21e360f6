#!/usr/bin/ruby
# SPDX-License-Identifier: MIT
# Ruby's pg: libpq's asynchronous calls; a block is a transaction.
require 'json'
require 'pg'

message = JSON.parse($stdin.read)
ID = message['id']

def insert_order(db, total) = db.exec_params('INSERT INTO orders VALUES ($1, $2)', [ID, total])
def insert_line(db, item) = db.exec_params('INSERT INTO lines VALUES ($1, $2)', [ID, item])
def note(db, what) = db.exec_params('INSERT INTO notes VALUES ($1, $2)', [ID, what])

def order(db, total, item)
  db.transaction do
    insert_order(db, total)
    insert_line(db, item)
  end
end

def sqlstate(error) = error.result.error_field(PG::Result::PG_DIAG_SQLSTATE)

CASES = {
  ok: ->(db) { order(db, 1, 'a') },

  crash: lambda do |db|
    order(db, 1, 'a')
    exit! 1
  end,

  redo: lambda do |db|
    db.transaction { 2.times { insert_order(db, 1) } }
  rescue PG::UniqueViolation
    order(db, 2, 'b')
  end,

  caught: lambda do |db|
    insert_order(db, 1)
    begin
      insert_order(db, 1)
    rescue PG::Error => e
      note(db, sqlstate(e))
    end
    insert_line(db, 'a')
  end,

  copy: ->(db) { db.copy_data('COPY lines FROM STDIN') { 3.times { db.put_copy_data("#{ID}\tx\n") } } },

  prepared: lambda do |db|
    db.prepare('line', 'INSERT INTO lines VALUES ($1, $2)')
    db.enter_pipeline_mode
    %w[a b].each { |item| db.send_query_prepared('line', [ID, item]) }
    db.pipeline_sync
    3.times { db.get_last_result }
    db.exit_pipeline_mode
  end,

  own: lambda do |db|
    order(db, 1, 'a')
    note(db, db.exec_params('SELECT count(*) FROM orders WHERE id = $1', [ID]).getvalue(0, 0))
  end,

  second: lambda do |db|
    db.transaction do
      insert_order(db, 1)
      other = PG.connect
      insert_line(other, 'a')
      other.close
    end
  end,

  pool: lambda do |_|
    %w[1 2 3].map { |item|
      Thread.new do
        db = PG.connect
        db.transaction do
          insert_line(db, item)
          db.exec_params('UPDATE lines SET item = item WHERE id = $1 AND item = $2', [ID, item])
        end
        db.close
      end
    }.each(&:join)
  end,

  lock: lambda do |db|
    db.exec('SELECT pg_advisory_lock(42)')
    insert_line(db, 'a')
    db.exec('SELECT pg_advisory_unlock(42)')
  end,

  settings: lambda do |_|
    db = PG.connect(options: '-c TimeZone=Asia/Tokyo', client_encoding: 'LATIN1')
    db.exec_params("INSERT INTO notes VALUES ($1, current_setting('TimeZone'))", [ID])
    note(db, 'é')
  end,

  vacuum: lambda do |db|
    db.exec('VACUUM orders')
    note(db, 'done')
  rescue PG::Error => e
    note(db, sqlstate(e))
  end,

  deferred: lambda do |db|
    db.transaction { db.exec_params("INSERT INTO kids VALUES ($1, 'nobody')", [ID]) }
  rescue PG::Error => e
    note(db, sqlstate(e))
  end,

  serializable: lambda do |db|
    db.exec('SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL SERIALIZABLE')
    order(db, 1, 'a')
  rescue PG::Error => e
    note(db, sqlstate(e))
  end,

  readonly: lambda do |db|
    db.exec('SET default_transaction_read_only = on')
    order(db, 1, 'a')
  rescue PG::Error => e
    db.exec('SET default_transaction_read_only = off')
    note(db, sqlstate(e))
    order(db, 2, 'b')
  end
}.freeze

db = PG.connect
CASES[message['do'].to_sym].call(db)
db.close
