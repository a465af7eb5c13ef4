# writer.pl FILE: appends numbered records, and acknowledges each to the host once it is synced.
use strict;
use Fcntl;
use Socket;

socket(my $host, AF_INET, SOCK_DGRAM, 0) or die $!;
connect($host, pack_sockaddr_in(25, inet_aton('10.9.2.1'))) or die $!;
sysopen(my $file, $ARGV[0], O_WRONLY | O_APPEND | O_CREAT | O_SYNC) or die $!;
my $run = int rand 1e9;
for (my $number = 1; ; $number++) {
    my $record = sprintf "%09d %05d\n", $run, $number;
    syswrite($file, $record) == length $record or die $!;
    send $host, $record, 0;
    select undef, undef, undef, 0.1;
}
