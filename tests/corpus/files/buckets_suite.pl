# A correct test suite for buckets.pl that shuffles its cases. Each case has a bucket with a random name, and each request contains
# the time, as with S3. With $SHARED, they keep their order and share one connection, which is never opened again.
use IO::Socket::INET;
use List::Util qw(shuffle);
use Time::HiRes qw(time);
$SIG{PIPE} = "IGNORE";
sub open_connection { IO::Socket::INET->new(PeerAddr => "db:7000", Timeout => 1) }
my ($xml, $server) = ("", $ENV{SHARED} && open_connection);
my @cases = qw(PUT GET LIST COPY HEAD MOVE);
for my $name ($ENV{SHARED} ? @cases : shuffle @cases) {
    my ($begin, $bucket, $message) = (time, sprintf("%08x", rand 2**32));
    $server = open_connection unless $ENV{SHARED};
    for my $verb ("CREATE", $name, "DELETE") {
        my ($bits, $reply);
        $server and vec($bits, fileno $server, 1) = 1 and syswrite $server, sprintf("$verb $bucket %.6f\n", time)
            and select($bits, undef, undef, 1) and sysread $server, $reply, 100;
        undef $server unless $reply;
        $message = !$reply ? "ConnectionError" : "the new bucket $reply", last if $reply ne "ok\n";
    }
    $xml .= sprintf '<testcase name="%s" time="%f">%s</testcase>', $name, time - $begin, $message ? "<failure message=\"$message\"/>" : "";
}
open my $file, ">", "junit.xml";
print $file "<testsuite>$xml</testsuite>";
