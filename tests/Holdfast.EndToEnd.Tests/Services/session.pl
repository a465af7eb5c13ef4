#!/usr/bin/perl
# Echoes lines for as long as a client stays connected. Usage: session.pl ADDRESS:PORT
use strict;
use warnings;
use IO::Socket::INET;

my $server = IO::Socket::INET->new(LocalAddr => shift, Listen => 16, ReuseAddr => 1) or die "listen: $!\n";
while (my $client = $server->accept) {
    print $client $_ while <$client>;
}
