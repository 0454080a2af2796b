# Keeps named buckets. Each request is one line: a verb, a name, and the time at which it was signed.
use IO::Socket::INET;
use IO::Select;
$SIG{PIPE} = "IGNORE";
my $listener = IO::Socket::INET->new(LocalPort => 7000, Listen => 64, ReuseAddr => 1) or die "cannot listen: $!\n";
my ($all, %buckets) = IO::Select->new($listener);
for (;;) {
    for my $ready ($all->can_read) {
        if ($ready == $listener) { my $new = $listener->accept or next; $all->add($new); next }
        if (!sysread $ready, my $line, 1000) { $all->remove($ready); close $ready } else {
            my ($verb, $name) = split " ", $line;
            delete $buckets{$name} if $verb eq "DELETE";
            syswrite $ready, $verb eq "CREATE" && $buckets{$name}++ ? "exists\n" : "ok\n";
        }
    }
}
