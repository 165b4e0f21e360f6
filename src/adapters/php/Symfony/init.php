<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

// `inboxctl init symfony` runs this program with the worker's usual command line. It runs that command with
// InitWorker in place of Symfony's worker, and prints the description that InitWorker writes to descriptor 3.

namespace Inboxd\Symfony;

use Inboxd\Channel;

require __DIR__ . '/../autoload.php';

$usual = new CommandLine(array_slice($_SERVER['argv'], 1));
$command = [...$usual->php, '-d', 'auto_prepend_file="' . __DIR__ . '/init_prepend.php"', ...$usual->script];
$variables = ['INBOXD_INIT' => base64_encode(serialize($usual))] + $usual->variables + getenv();
[$output, $description] = [tmpfile(), tmpfile()];
$descriptors = [['file', '/dev/null', 'r'], $output, $output, $description];
$status = proc_close(proc_open($command, $descriptors, $pipes, null, $variables));
rewind($output);
rewind($description);
if (($line = stream_get_contents($description)) === '') {
    fwrite(STDERR, trim(stream_get_contents($output)) . "\n");
    Channel::refuse("the command has ended with status $status before it started a worker of Symfony Messenger");
}
$answer = json_decode($line, true);
echo isset($answer['error']) ? Channel::refuse($answer['error']) : "$line\n";
