<?php
// locks.php PORT HOST...: takes locks with Symfony Lock over Predis. discovery_test.py describes the output.

use Symfony\Component\Lock\LockFactory;
use Symfony\Component\Lock\Store\RedisStore;

require 'Predis/autoload.php';
require 'Symfony/Component/Lock/autoload.php';

error_reporting(E_ALL & ~E_DEPRECATED);
$sentinels = array_map(fn ($host) => "tcp://$host:" . ($argv[1] + 1) . '?timeout=1&read_write_timeout=1', array_slice($argv, 2));
$parameters = ['password' => 'secret', 'timeout' => 1, 'read_write_timeout' => 2];

for ($number = 0; ; ++$number) {
    try {
        // As in a web application, each round has a new client.
        $client = new Predis\Client($sentinels, ['replication' => 'sentinel', 'service' => 'mymaster', 'parameters' => $parameters]);
        $factory = new LockFactory(new RedisStore($client));
        [$writer, $reader] = [$factory->createLock("symfony$number", 10, false), $factory->createLock("symfony$number", 10, false)];
        if ($writer->acquire()) {
            $isExclusive = !$reader->acquireRead();
            $writer->refresh();
            $writer->release();
            echo $isExclusive && $reader->acquireRead() ? "Symfony Lock: ok\n" : "Symfony Lock: wrong\n";
            $reader->release();
        }
    } catch (Exception $error) {
        echo 'Symfony Lock: failed ', ($error->getPrevious() ?? $error)->getMessage(), "\n";
    }
    usleep(50000);
}
