<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd;

/**
 * Speaks with inboxd on standard input and output: see docs/protocol.md.
 *
 * @internal
 */
final class Channel
{
    private const PROTOCOL = 2;
    private const EX_IOERR = 74;
    private const EX_CONFIG = 78;

    private static ?self $open = null;
    /** Holds the message for which inboxd awaits an answer. */
    private ?Message $message = null;
    /** @var list<string> Holds the outgoing messages, as JSON, that are published with the answer. */
    private array $outbox = [];
    private bool $isDeferring = false;

    /** @param array<string, mixed> $consumer is the decoded variable INBOXD_CONSUMER. */
    private function __construct(public readonly array $consumer)
    {
    }

    /** Returns the only channel. The first call sends the handshake. */
    public static function open(): self
    {
        if (self::$open !== null) {
            return self::$open;
        }
        if ((int) getenv('INBOXD_PROTOCOL') < self::PROTOCOL) {
            self::refuse('this program runs under inboxd: name it in options.command of a consumer'
                . ' with handler: exec and options.long_running: true');
        }
        self::write(Json::encode(['inboxd' => 'hello', 'protocol' => self::PROTOCOL]));
        $consumer = Json::decode((string) getenv('INBOXD_CONSUMER'));
        if (!isset($consumer['repeatable'])) {
            self::refuse('this library is newer than the inboxd that has started it: upgrade the daemon first');
        }
        // All that PHP prints, also its warnings, is redirected to standard error.
        ob_start(static function (string $text): string {
            fwrite(STDERR, $text);
            return '';
        }, 1);
        // PHP usually leaves $_ENV empty, and a file .env may have replaced inboxd's DATABASE_URL.
        if (($url = getenv('DATABASE_URL')) !== false) {
            $_ENV['DATABASE_URL'] = $_SERVER['DATABASE_URL'] = $url;
        }
        return self::$open = new self($consumer);
    }

    public static function isOpen(): bool
    {
        return self::$open !== null;
    }

    /** Ends a program that cannot start. inboxd shows its last line. */
    public static function refuse(string $reason): never
    {
        fwrite(STDERR, self::oneLine($reason) . "\n");
        exit(self::EX_CONFIG);
    }

    /**
     * Returns null if a connection goes through inboxd, and otherwise what is wrong with the connection.
     *
     * @param callable(string): mixed $probe
     */
    public function probe(callable $probe): ?string
    {
        try {
            $value = $probe((string) getenv('INBOXD_PROBE'));
        } catch (\Throwable $error) {
            return 'fails (' . $error->getMessage() . ')';
        }
        return $value === 1 || $value === '1' ? null : 'does not go through inboxd';
    }

    /** @param callable(string): mixed $probe */
    public function requireProbe(callable $probe, string $advice): void
    {
        if (($wrong = $this->probe($probe)) !== null) {
            self::refuse("$advice: the connection to the database $wrong");
        }
    }

    /** @param ?array<string, mixed> $application is the description for a check. */
    public function ready(?string $warning = null, ?array $application = null, bool $isFramework = false): void
    {
        if ($application !== null) {
            self::write(Json::encode(['inboxd' => 'application'] + $application));
        }
        $line = ['inboxd' => 'ready', 'warning' => $warning, 'framework' => $isFramework];
        self::write(Json::encode(array_filter($line)));
    }

    /** Returns whether the program runs in a check or under `inboxctl try`, where it must change nothing. */
    public function isDryRun(): bool
    {
        return $this->consumer['checking'] || $this->consumer['trial'];
    }

    /** Returns whether input, or its end, arrives within a second. A signal also ends the wait. */
    public function poll(): bool
    {
        [$read, $none] = [[STDIN], null];
        return (bool) @stream_select($read, $none, $none, 1);
    }

    /** Waits for the next message, and returns null when inboxd stops. */
    public function receive(): ?Message
    {
        $line = self::read();
        return $this->message = $line === null ? null : new Message($this, $line);
    }

    /** Returns the message that is not answered yet, if there is one. */
    public function message(): ?Message
    {
        return $this->message;
    }

    /** Returns whether the current message runs under `commit: real`. Between messages, all routes must do so. */
    public function hasRealCommits(): bool
    {
        return $this->message?->hasRealCommits ?? $this->consumer['commit'] === 'real';
    }

    /** @param array<string, mixed> $outgoing */
    public function publish(Message $cause, array $outgoing): void
    {
        if ($cause !== $this->message) {
            throw new \LogicException('publish() was called on a message that has already ended');
        }
        if (!$this->consumer['outbox']) {
            throw new Reject('set outbox: true for the consumer, so that its handler can publish');
        }
        if ($cause->hasRealCommits && !$this->isDeferring) {
            self::write(Json::encode(['inboxd' => 'publish', 'publish' => [$outgoing]]));
        } else {
            $this->outbox[] = Json::encode($outgoing);
        }
    }

    /** What $send publishes waits for the answer done, so it joins no open transaction under `commit: real`. */
    public function defer(callable $send): void
    {
        $this->isDeferring = true;
        try {
            $send();
        } finally {
            $this->isDeferring = false;
        }
    }

    /** Gives the message back, and holds back the consumer. This does not count as an attempt. */
    public function busy(string $reason, float $seconds): void
    {
        $delay = (int) max(1, ceil($seconds * 1000));
        self::write(Json::encode(['outcome' => 'busy', 'reason' => $reason, 'delay_ms' => $delay]));
        [$this->message, $this->outbox] = [null, []];
    }

    /** Answers done. With $awaitCommit it returns after the commit, and the message then needs a second answer. */
    public function done(mixed $result = null, ?string $warning = null, bool $awaitCommit = false): void
    {
        $members = Json::encode([
            'outcome' => 'done',
            'result' => $this->consumer['result'] ? $result : null,
            'warning' => $warning,
            'after_commit' => $awaitCommit,
        ]);
        self::write(substr($members, 0, -1) . ',"publish":[' . implode(',', $this->outbox) . ']}');
        $this->outbox = [];
        if (!$awaitCommit) {
            $this->message = null;
        } elseif (self::read() !== ['inboxd' => 'committed']) {
            exit(0);
        }
    }

    /** Answers as a Reject or a Wait says, and otherwise retry. Unexpected errors are logged with their trace. */
    public function fail(\Throwable $error, bool $countsForBreaker = true): void
    {
        $isMeant = $error instanceof Retry || $error instanceof Reject || $error instanceof Wait;
        if (($cause = $isMeant ? $error->getPrevious() : $error) !== null) {
            fwrite(STDERR, "$cause\n");
        }
        $delay = $error instanceof Retry ? $error->delay : null;
        $unexpected = !$isMeant && $this->hasRealCommits() ? ['unexpected' => true] : [];
        self::write(json_encode([
            'outcome' => $error instanceof Reject ? 'reject' : ($error instanceof Wait ? 'wait' : 'retry'),
            'name' => $error instanceof Wait ? $error->getMessage() : null,
            'reason' => self::oneLine($isMeant ? $error->getMessage() : self::describe($error)),
            'breaker' => $countsForBreaker,
            // The delay is at least 1 ms, because inboxd reads 0 as the default delay.
            'delay_ms' => $delay === null ? null : (int) min(max(1, ceil($delay * 1000)), 1e15),
        ] + $unexpected, JSON_THROW_ON_ERROR | JSON_INVALID_UTF8_SUBSTITUTE));
        [$this->message, $this->outbox] = [null, []];
    }

    public static function describe(\Throwable $error): string
    {
        return get_debug_type($error) . ': ' . $error->getMessage();
    }

    private static function oneLine(string $text): string
    {
        return trim((string) preg_replace('/[\x00-\x20]+/', ' ', substr($text, 0, 2000)));
    }

    /** @return ?array<string, mixed> */
    private static function read(): ?array
    {
        for ($line = ''; !str_ends_with($line, "\n"); $line .= (string) @fgets(STDIN)) {
            if (feof(STDIN)) {
                return null;
            }
        }
        return Json::decode($line);
    }

    private static function write(string $line): void
    {
        // Code that writes to STDOUT itself may have left a line without its end.
        for ($rest = "\n$line\n"; $rest !== ''; $rest = substr($rest, $written)) {
            if (($written = @fwrite(STDOUT, $rest)) === false) {
                exit(self::EX_IOERR);
            }
        }
    }
}
