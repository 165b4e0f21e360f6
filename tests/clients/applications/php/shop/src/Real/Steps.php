<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Shop\Real;

/** Has the steps of real_commits.py for both programs in PHP. */
final class Steps
{
    /** @var array<string, \PDOStatement> */
    private static array $prepared = [];

    public function __construct(
        private readonly \PDO $db,
        private readonly \Closure $send,
        private readonly \Closure $afterCommit,
        private readonly \Throwable $failure,
        private readonly \Throwable $retry,
    ) {
    }

    public function count(): void
    {
        flock($lock = fopen(getenv('SCRATCH') . '/lock', 'w'), LOCK_EX);
        $this->execute('UPDATE counter SET n = ?', $this->execute('SELECT n FROM counter') + 1);
        fclose($lock);
    }

    public function hook(): void
    {
        ($this->afterCommit)();
        $this->write('hook');
    }

    public function look(): void
    {
        $this->write('saw ' . (new \PDO('pgsql:' . getenv('DIRECT')))->query('SELECT id FROM orders')->rowCount());
    }

    public function sends(): void
    {
        foreach (['undone' => $this->db->rollBack(...), 'kept' => $this->db->commit(...)] as $word => $end) {
            $this->db->beginTransaction();
            $this->write($word);
            ($this->send)("<$word>");
            $end();
        }
        ($this->send)('<outside>');
    }

    public function fail(): never
    {
        $this->write('fail');
        ($this->send)('<failing>');
        throw $this->failure;
    }

    public function again(): void
    {
        $this->write('again');
        if ($this->execute('SELECT count(*) FROM orders') === 1) {
            throw $this->retry;
        }
    }

    public function pid(): void
    {
        $this->write('pid ' . getmypid());
    }

    private function write(string $word): void
    {
        $this->execute('INSERT INTO orders (id) VALUES (?)', $word);
    }

    private function execute(string $text, int|string ...$values): mixed
    {
        $statement = self::$prepared[$text] ??= $this->db->prepare($text);
        $statement->execute($values);
        return $statement->columnCount() > 0 ? $statement->fetchColumn() : null;
    }
}
