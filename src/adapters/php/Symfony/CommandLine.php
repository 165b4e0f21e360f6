<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;

/**
 * Understands the usual command line of a worker, and derives the commands for inboxd.
 *
 * @internal
 */
final class CommandLine
{
    private const PHP_OPTIONS_WITH_VALUE = ['-c', '--php-ini', '-d', '--define', '-z'];
    private const OPTIONS_WITH_VALUE = '/^(-[beflmt]|--(bus|env|exclude-receivers|keepalive|queues|sleep|\S*limit))$/';
    private const OPTIONS_TO_DROP = '/^--(all|exclude-receivers|keepalive|queues|sleep|)(=|$)/';

    /** @var array<string, string> Holds the variables that the command line sets. */
    public array $variables = [];
    /** @var list<string> Holds the interpreter and its options. */
    public array $php = [PHP_BINARY];
    /** @var list<string> Holds the script and its arguments. */
    public readonly array $script;
    public readonly string $directory;

    /** @param list<string> $words */
    public function __construct(array $words)
    {
        // PWD keeps a symbolic link such as "current", which a deployment changes.
        $shown = (string) getenv('PWD');
        $this->directory = $shown !== '' && realpath($shown) === getcwd() ? $shown : (string) getcwd();
        $words = $this->takeInterpreter($this->takeVariables($words));
        $file = array_shift($words) ?? '';
        if (!is_file($file) || !preg_match('/\A(#!.*\n)?\s*<\?php/', (string) file_get_contents($file, length: 500))) {
            Channel::refuse("'$file' is not a PHP script: give a command such as"
                . ' php bin/console messenger:consume async, in the directory of the application');
        }
        $this->script = [$this->absolute($file), ...$words];
        if (basename($file) === 'console' && !$this->isConsume()) {
            Channel::refuse("give the worker's command, such as php bin/console messenger:consume async");
        }
    }

    public function isConsume(): bool
    {
        return preg_grep('/^(messenger|mess?|m):(consume|cons?|c)$/', $this->script) !== [];
    }

    /** @return list<string> the command that consumes only this transport under inboxd */
    public function consuming(string $transport): array
    {
        $words = $this->script;
        $command = [...$this->php, array_shift($words), 'inboxd:consume', $transport];
        while (($word = array_shift($words)) !== null) {
            $hasValue = preg_match(self::OPTIONS_WITH_VALUE, $word) && !str_starts_with($words[0] ?? '-', '-');
            $option = $hasValue ? [$word, array_shift($words)] : [$word];
            if (str_starts_with($word, '-') && !preg_match(self::OPTIONS_TO_DROP, $word)) {
                array_push($command, ...$option);
            }
        }
        return $command;
    }

    /**
     * @param list<string> $words
     * @return list<string> the remaining words
     */
    private function takeVariables(array $words): array
    {
        for (; preg_match('~^(?:exec|(?:/\S*/)?env|(\w+)=(.*))$~s', $words[0] ?? '', $found); array_shift($words)) {
            if (isset($found[1])) {
                $this->variables[$found[1]] = $found[2];
            }
        }
        return $words;
    }

    /**
     * @param list<string> $words
     * @return list<string> the remaining words
     */
    private function takeInterpreter(array $words): array
    {
        if (basename($words[0] ?? '') === 'symfony') {
            $words = ($words[1] ?? '') === 'console'
                ? ['bin/console', ...array_slice($words, 2)]
                : array_slice($words, 1);
        }
        if (!preg_match('/^php[\d.]*(-cli)?$/', basename($words[0] ?? ''))) {
            return $words;
        }
        $name = array_shift($words);
        $onPath = array_map(static fn (string $dir): string => "$dir/$name", explode(':', (string) getenv('PATH')));
        $found = current(array_filter(str_contains($name, '/') ? [$name] : $onPath, is_executable(...)));
        $this->php = [$this->absolute($found ?: Channel::refuse("the program $name was not found"))];
        while (str_starts_with($words[0] ?? '', '-')) {
            $option = array_splice($words, 0, in_array($words[0], self::PHP_OPTIONS_WITH_VALUE, true) ? 2 : 1);
            array_push($this->php, ...array_diff($option, ['-f']));
        }
        return $words;
    }

    private function absolute(string $path): string
    {
        return str_starts_with($path, '/') ? $path : "$this->directory/" . preg_replace('~^\./~', '', $path);
    }
}
