<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

// Loads each class below a directory, which checks it against its parents, and prints what has no type.
require __DIR__ . '/shop/autoload.php';

$functions = [new ReflectionFunction('Inboxd\serve'), new ReflectionFunction('Inboxd\greet')];
$untyped = [];
foreach ([...glob("$argv[1]/[A-Z]*.php"), ...glob("$argv[1]/*/[A-Z]*.php")] as $file) {
    $class = new ReflectionClass('Inboxd' . strtr(substr($file, strlen($argv[1]), -strlen('.php')), '/', '\\'));
    $isOwn = fn (Reflector $member): bool => $member->class === $class->name;
    array_push($functions, ...array_filter($class->getMethods(), $isOwn));
    foreach (array_filter($class->getProperties(), $isOwn) as $property) {
        $untyped[] = $property->hasType() ? '' : "$class->name::\$$property->name\n";
    }
}
foreach ($functions as $function) {
    $untyped[] = $function->hasReturnType() || $function->name === '__construct' ? '' : "$function->name()\n";
    foreach ($function->getParameters() as $parameter) {
        $untyped[] = $parameter->hasType() ? '' : "$function->name(\$$parameter->name)\n";
    }
}
echo implode('', $untyped), count($functions), " functions\n";
