<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd;

/**
 * Converts values to and from the JSON of the protocol.
 *
 * @internal
 */
final class Json
{
    public static function encode(mixed $value): string
    {
        return json_encode($value, JSON_THROW_ON_ERROR | JSON_UNESCAPED_SLASHES | JSON_PRESERVE_ZERO_FRACTION);
    }

    public static function decode(string $text): mixed
    {
        return json_decode($text, true, flags: JSON_THROW_ON_ERROR | JSON_BIGINT_AS_STRING);
    }

    /** Returns whether JSON, and PostgreSQL's jsonb, can hold these bytes as a string. */
    public static function isText(string $bytes): bool
    {
        return !str_contains($bytes, "\0") && preg_match('//u', $bytes) === 1;
    }

    /** Converts a header to a plain PHP value. Bytes become a string, and a timestamp becomes a number. */
    public static function fromHeader(mixed $value): mixed
    {
        if (!is_array($value)) {
            return $value;
        }
        if (count($value) !== 2 || !isset($value['$type'], $value['$value'])) {
            return array_map(self::fromHeader(...), $value);
        }
        if ($value['$type'] === 'table') {
            return array_map(self::fromHeader(...), $value['$value']);
        }
        return str_ends_with($value['$type'], 'base64') ? base64_decode($value['$value']) : $value['$value'];
    }

    public static function toHeader(mixed $value): mixed
    {
        return match (true) {
            is_array($value) && array_key_exists('$type', $value)
                => ['$type' => 'table', '$value' => array_map(self::toHeader(...), $value)],
            // Some clients read a number of 64 bits without its sign.
            is_int($value) && $value < 0 && $value >= -2 ** 31 => ['$type' => 'int32', '$value' => $value],
            is_array($value) => array_map(self::toHeader(...), $value),
            is_string($value) && !self::isText($value)
                => ['$type' => 'string-base64', '$value' => base64_encode($value)],
            $value instanceof \DateTimeInterface => ['$type' => 'timestamp', '$value' => $value->getTimestamp()],
            $value instanceof \AMQPTimestamp => ['$type' => 'timestamp', '$value' => (int) $value->getTimestamp()],
            is_object($value) => throw new \InvalidArgumentException('a header cannot hold a ' . $value::class),
            default => $value,
        };
    }
}
