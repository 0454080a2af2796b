"""TCP on port 80 for the small Perl programs that tests simulate.

A campaign starts these programs hundreds of times, and loading IO::Socket would cost more than all their work. So they begin with
these few functions, which need no module.
"""

SOCKETS = r"""
my ($AF_INET, $SOCK_STREAM, $SOL_SOCKET, $SO_REUSEADDR) = (2, 1, 1, 2);
sub address { pack "S n a4 x8", $AF_INET, 80, shift }
# Connects to a host, or returns undef.
sub dial {
    $! = 0;
    my $ip = gethostbyname shift or return undef;
    socket my $s, $AF_INET, $SOCK_STREAM, 0 or return undef;
    connect($s, address($ip)) ? $s : undef;
}
sub listener {
    socket my $s, $AF_INET, $SOCK_STREAM, 0 or die "socket: $!\n";
    setsockopt $s, $SOL_SOCKET, $SO_REUSEADDR, 1;
    bind($s, address("")) && listen($s, 9) or die "listen: $!\n";
    $s;
}
# Sends text at once.
sub put { my ($s, $text) = @_; select $s; $| = 1; select STDOUT; print $s $text }
"""
