<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Message;

/**
 * Adds a suffix to the id of a received message that is sent again, and hides that suffix from the application.
 *
 * inboxd recognizes a resend only at the consumer that sent it. The suffix also covers a failure transport that
 * several subscribers share, and a daemon of 0.2.0 on the same queue.
 *
 * @internal
 */
final class MessageId
{
    /** @var ?\WeakMap<Message, int> */
    private static ?\WeakMap $resends = null;

    /** Returns what a message and all its retries have in common. A hash of the body replaces a missing id. */
    public static function original(Message $message): string
    {
        $id = $message->properties['message_id'] ?? '';
        return is_string($id) && $id !== '' ? (string) preg_replace('/~[0-9a-f]{16}\z/', '', $id) : md5($message->body);
    }

    /** Under `commit: real` each attempt gets the same ids. $chosen is the application's id, or empty. */
    public static function forResend(Message $message, string $chosen): string
    {
        self::$resends ??= new \WeakMap();
        $number = self::$resends[$message] = (self::$resends[$message] ?? 0) + 1;
        $seed = ($message->hasRealCommits ? $message->idempotencyKey : null) ?? random_bytes(16);
        $id = $chosen !== '' ? $chosen : self::original($message);
        return (strlen($id) > 200 ? md5($id) : $id) . '~' . substr(hash('sha256', "$seed $number"), 0, 16);
    }
}
