<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace App;

use Symfony\Component\Messenger\Stamp\StampInterface;

/** Each step is the name of a method of Handler, followed by its arguments. The subclass selects the route. */
abstract class Job
{
    public function __construct(public string $scenario, public array $steps)
    {
    }
}

final class Alone extends Job {}
final class Batched extends Job {}
final class Direct extends Job {}
final class Fanout extends Job {}
final class Foreign extends Job {}
final class Immediate extends Job {}
final class Limited extends Job {}
final class Out extends Job {}
final class Rejecting extends Job {}
final class Several extends Job {}
final class Stored extends Job {}
final class Sync extends Job {}
final class Topic extends Job {}
final class Twice extends Job {}
final class Unhandled extends Job {}

final class TenantStamp implements StampInterface
{
    public function __construct(public string $tenant)
    {
    }
}

/** Appends to a file, which no rollback undoes. */
function note(Job $job, mixed ...$facts): void
{
    file_put_contents(getenv('SCRATCH') . '/notes', json_encode([$job->scenario, ...$facts]) . "\n", FILE_APPEND);
}
