<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Message;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpStamp;
use Symfony\Component\Messenger\Envelope;

/**
 * Makes message ids. A received message that is sent again gets a suffix, which the application does not see.
 *
 * inboxd recognizes a resend only at the consumer that sent it. The suffix also covers a failure transport that
 * several subscribers share.
 *
 * @internal
 */
final class MessageId
{
    private static ?Message $cause = null;
    /** @var array<string, int> */
    private static array $counts = [];
    private static ?string $derived = null;

    /** Returns what a message and all its retries have in common. A hash of the body replaces a missing id. */
    public static function original(Message $message): string
    {
        $id = $message->properties['message_id'] ?? '';
        return is_string($id) && $id !== '' ? (string) preg_replace('/~[0-9a-f]{16}\z/', '', $id) : md5($message->body);
    }

    /** The suffix is random, so a message that an operator repeats gets new retries. $chosen may be empty. */
    public static function forResend(Message $message, string $chosen): string
    {
        $id = $chosen !== '' ? $chosen : self::original($message);
        return (strlen($id) > 200 ? md5($id) : $id) . '~' . bin2hex(random_bytes(8));
    }

    /**
     * The outbox numbers all messages of an attempt. Under `commit: real`, Paid would then get the id that Declined
     * had in the attempt before. So each kind of message is numbered by itself.
     */
    public static function forDispatch(Message $cause, string $transport, Envelope $envelope): ?string
    {
        if ($cause !== self::$cause) {
            [self::$cause, self::$counts] = [$cause, []];
        }
        $kind = $envelope->getMessage()::class . " $transport " . $envelope->last(AmqpStamp::class)?->getRoutingKey();
        $number = self::$counts[$kind] = (self::$counts[$kind] ?? 0) + 1;
        return self::$derived = $cause->idempotencyKey === null ? null : md5("$cause->idempotencyKey $kind $number");
    }

    /**
     * Returns the properties that inboxd takes where a derived id would drop the message.
     *
     * @return array<string, string>
     */
    public static function spareFor(int|string|null $id): array
    {
        return $id !== null && $id === self::$derived ? ['message_id' => bin2hex(random_bytes(16))] : [];
    }
}
