# An HTTP server that answers its second request with status 404. With the argument `get`, a client that expects status 200.
use IO::Socket::INET;
$/ = "\r\n\r\n";
if (@ARGV) {
    my $server = IO::Socket::INET->new("web:80") or die "cannot connect: $!\n";
    print $server "GET / HTTP/1.1$/";
    exit(<$server> !~ / 200 /);
}
my $listener = IO::Socket::INET->new(LocalPort => 80, Listen => 8, ReuseAddr => 1) or die "cannot listen: $!\n";
while (my $client = $listener->accept) {
    defined <$client> or next;
    print $client "HTTP/1.1 ", ++$count == 2 ? 404 : 200, " X\r\nContent-Length: 0$/";
}
