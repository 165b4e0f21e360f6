<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd;

// A program may load both the system's copy and that of Composer.
if (!function_exists('Inboxd\serve')) {
    /** Sends the handshake. serve() does that, too; call this earlier if the program loads anything slow. */
    function greet(): void
    {
        Channel::open();
    }

    /**
     * Calls $callback for each message, until inboxd ends the input.
     *
     * A return means done, and its value is the result if the consumer has the option `result`. Reject parks the
     * message as failed. After Retry and any other exception it runs again later. Under `commit: real`, only Retry
     * repeats a message that has committed something.
     *
     * @param callable(Message): mixed $callback
     * @param null|callable(string): mixed $probe runs this query on the program's connection, and returns its value
     */
    function serve(callable $callback, ?callable $probe = null): void
    {
        $channel = Channel::open();
        if ($probe !== null) {
            $channel->requireProbe($probe, 'connect with DATABASE_URL, or with new PDO("pgsql:")');
        }
        $channel->ready();
        while (($message = $channel->receive()) !== null) {
            try {
                $result = Message::finished($callback($message));
                $hooks = $message->takeHooks();
                $channel->done(result: $result, awaitCommit: $hooks !== []);
            } catch (\Throwable $error) {
                $channel->fail($error);
                continue;
            }
            if ($hooks === []) {
                continue;
            }
            $warning = null;
            while (($hook = array_shift($hooks)) !== null) {
                try {
                    Message::finished($hook());
                } catch (\Throwable $error) {
                    fwrite(STDERR, "$error\n");
                    $warning = 'an after-commit hook has raised ' . get_debug_type($error) . ': see the log';
                }
                array_push($hooks, ...$message->takeHooks());
            }
            $channel->done(warning: $warning);
        }
    }
}
