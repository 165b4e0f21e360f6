<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Inboxd\Message;
use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Middleware\MiddlewareInterface;
use Symfony\Component\Messenger\Middleware\StackInterface;
use Symfony\Component\Messenger\Stamp\DeduplicateStamp;
use Symfony\Component\Messenger\Stamp\ReceivedStamp;

/**
 * Wraps DeduplicateMiddleware. Under `commit: at_end` a failure undoes a dispatch but not its lock, which would then
 * suppress the dispatch of the next attempt. So each attempt uses the same token, and owns the lock of the earlier one.
 *
 * @internal
 */
final class Deduplication implements MiddlewareInterface
{
    /** Each of these stores looks for its token under its own class name. */
    private const STORES = [
        'Store\DoctrineDbal', 'Store\InMemory', 'Store\Memcached', 'Store\MongoDb', 'Store\Pdo', 'Store\Redis',
        'Store\Zookeeper', 'Bridge\DynamoDb\Store\DynamoDb',
    ];

    private ?Message $message = null;
    /** @var array<string, int> Counts the dispatches of the running attempt by their resources. */
    private array $dispatches = [];

    public function __construct(private readonly MiddlewareInterface $inner)
    {
    }

    public function handle(Envelope $envelope, StackInterface $stack): Envelope
    {
        if (Channel::isOpen() && Channel::open()->isDryRun()) {
            return $stack->next()->handle($envelope, $stack); // A lock would suppress a dispatch outside the trial.
        }
        $key = $envelope->last(DeduplicateStamp::class)?->getKey();
        $isDispatch = $key !== null && $envelope->last(ReceivedStamp::class) === null;
        if ($isDispatch && Channel::isOpen() && ($token = $this->token((string) $key)) !== null) {
            if (!self::hasKnownStore($this->inner, 4)) {
                throw new \LogicException(
                    "DeduplicateStamp with a lock store of the application's own could lose this message after a "
                    . "crash: use one of Symfony's stores, or set `commit: real`",
                );
            }
            foreach (self::STORES as $store) {
                if (!$key->hasState($class = "Symfony\\Component\\Lock\\{$store}Store")) {
                    $key->setState($class, $token);
                }
            }
        }
        return $this->inner->handle($envelope, $stack);
    }

    /** A store may extend or wrap one of Symfony's. */
    private static function hasKnownStore(mixed $holder, int $depth): bool
    {
        $classes = is_object($holder) ? [$holder::class, ...class_parents($holder)] : [];
        if (preg_grep('/^Symfony.Component.Lock.*Store.(?!Combined)\w+Store$/', $classes)) {
            return true;
        }
        foreach ($depth > 0 && (is_object($holder) || is_array($holder)) ? (array) $holder : [] as $member) {
            if (self::hasKnownStore($member, $depth - 1)) {
                return true;
            }
        }
        return false;
    }

    /** Returns null if nothing can undo this dispatch. */
    private function token(string $resource): ?string
    {
        $channel = Channel::open();
        $message = $channel->message();
        if ($message === null || $message->hasRealCommits) {
            return null;
        }
        if ($message !== $this->message) {
            [$this->message, $this->dispatches] = [$message, []];
        }
        $number = $this->dispatches[$resource] = ($this->dispatches[$resource] ?? 0) + 1;
        $owner = $message->idempotencyKey ?? MessageId::original($message);
        return md5("{$channel->consumer['name']} $owner $number");
    }
}
